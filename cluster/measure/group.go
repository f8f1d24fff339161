package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/shell"
	"kdrill/internal/sleep"
)

// vacant returns an error if a consumer group of the clients already exists, because it would be deleted with them.
func vacant(ctx context.Context, client *brokers, clients []Client) error {
	groups, err := kadm.NewClient(client.Client).ListGroups(ctx)
	if err != nil {
		return fmt.Errorf("list groups: %w", err)
	}
	for _, c := range clients {
		name := c.ownGroup()
		if name == "" {
			continue
		}
		_, isListed := groups[name]
		offsets, err := committedOffsets(ctx, client, name) // some services do not list an idle group
		if isListed || len(offsets) > 0 {
			return groupExistsError{group: name, client: c.Name}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

type groupExistsError struct{ group, client string }

func (e groupExistsError) Error() string {
	const text = "group %s already exists: choose another one for %s, or delete it with %s"
	return fmt.Sprintf(text, e.group, e.client, shell.Command("kdrill group delete", e.group))
}

// begin commits the first offsets for the groups of the clients. A reader that looks for the end itself could miss the first records.
func begin(ctx context.Context, client *brokers, clients []Client, m mark) error {
	for _, c := range clients {
		if c.ownGroup() == "" || len(c.Consume)+len(c.Copy) == 0 {
			continue
		}
		if _, err := beginGroup(ctx, client, c, m); err != nil {
			return err
		}
	}
	return nil
}

// beginGroup commits the current end of a client's topics, or their beginning, and returns these offsets.
func beginGroup(ctx context.Context, client *brokers, c Client, m mark) (offsets kadm.ListedOffsets, err error) {
	admin := kadm.NewClient(client.Client)
	list := admin.ListEndOffsets
	if c.fromBeginning {
		list = admin.ListStartOffsets
	}
	err = settled(ctx, func() (err error) {
		offsets, err = list(ctx, slices.Concat(c.Consume, split(c.Copy))...)
		if err = cmp.Or(err, offsets.Error()); err != nil {
			return err
		}
		return admin.CommitAllOffsets(ctx, c.Joins(), markOffsets(offsets, m))
	})
	if err != nil {
		return nil, fmt.Errorf("commit the first offsets of group %s: %w", c.Joins(), err)
	}
	return offsets, nil
}

func markOffsets(ends kadm.ListedOffsets, m mark) kadm.Offsets {
	var marked kadm.Offsets
	ends.Offsets().Each(func(o kadm.Offset) {
		o.Metadata = m.value
		marked.Add(o)
	})
	return marked
}

// stable waits until the members of a group have their partitions.
func stable(ctx context.Context, client *brokers, name string) error {
	for {
		groups, err := kadm.NewClient(client.Client).ListGroups(ctx)
		if err == nil && groups[name].State == "Stable" {
			return nil
		}
		if err := sleep.For(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}

// evict removes killed clients from their group, which would otherwise keep them until their sessions end.
func evict(ctx context.Context, client *brokers, group string, clients []string) error {
	groups, err := kadm.NewClient(client.Client).DescribeGroups(ctx, group)
	if err != nil {
		return err
	}
	leave := kmsg.NewPtrLeaveGroupRequest()
	leave.Group = group
	for _, m := range groups[group].Members {
		if slices.Contains(clients, m.ClientID) {
			member := kmsg.NewLeaveGroupRequestMember()
			member.MemberID = m.MemberID
			leave.Members = append(leave.Members, member)
		}
	}
	if len(leave.Members) > 0 {
		_, err = leave.RequestWith(ctx, client)
	}
	return err
}

// removeGroup deletes a group when it is empty. It evicts the members of these stopped clients; others belong to it until their sessions end.
func removeGroup(ctx context.Context, client *brokers, name string, stopped ...string) error {
	for {
		if len(stopped) > 0 {
			_ = evict(ctx, client, name, stopped) // fails while a restarted coordinator loads the group
		}
		deleted, err := kadm.NewClient(client.Client).DeleteGroup(ctx, name)
		if err == nil {
			err = deleted.Err
		}
		if err == nil || errors.Is(err, kerr.GroupIDNotFound) {
			client.gated.NoteDeletedGroups(ctx, name)
			return nil
		}
		if sleep.For(ctx, 100*time.Millisecond) != nil {
			return fmt.Errorf("delete group %s: %w", name, err)
		}
	}
}
