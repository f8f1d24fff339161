package inspect

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/optional"
)

// checkAllVisible returns why the cluster may hide transactional IDs from the user, or nil if it hides none. Brokers omit them from
// lists without an error, also for a user who administers the cluster. But they refuse to describe such an ID, before they look for it.
// All IDs that match the same rules get the same decision, so one ID for each pattern in the rules covers them all.
func checkAllVisible(ctx context.Context, c *kclient.Client) error {
	rules, unread := c.ACLsOfType(ctx, kmsg.ACLResourceTypeTransactionalId)
	if _, noAuthorizer := errors.AsType[*optional.OffError](unread); noAuthorizer {
		unread = nil
	}
	patterns := kclient.ExampleNames(rules)
	refused, err := findRefusedID(ctx, c, append([]string{kclient.ArbitraryName}, slices.Sorted(maps.Keys(patterns))...))
	switch {
	case err != nil:
		return fmt.Errorf("your permission to see all transactional IDs could not be checked: %w", err)
	case refused == kclient.ArbitraryName:
		return fmt.Errorf("you are not allowed to see all transactional IDs (%s)", GrantTransactions("*"))
	case refused != "":
		return fmt.Errorf("you are not allowed to see all transactional IDs: the access rules for %s exclude you (kdrill acls lists them)",
			patterns[refused])
	case unread != nil:
		return fmt.Errorf("access rules may hide transactional IDs from you, and they could not be read: %w", unread)
	}
	return nil
}

// findRefusedID returns the first of the transactional IDs that the user may not describe, or "".
func findRefusedID(ctx context.Context, c *kclient.Client, ids []string) (string, error) {
	for some := range slices.Chunk(ids, describedAtOnce) {
		resp, err := c.AskAny(ctx, func() kmsg.Request {
			req := kmsg.NewPtrDescribeTransactionsRequest()
			req.TransactionalIDs = some
			return req
		}, func(kmsg.Response) error { return nil })
		if err != nil {
			return "", err
		}
		for i, s := range resp.(*kmsg.DescribeTransactionsResponse).TransactionStates {
			if s.ErrorCode == kerr.TransactionalIDAuthorizationFailed.Code {
				return some[min(i, len(some)-1)], nil // brokers answer in the order of the request
			}
		}
	}
	return "", nil
}
