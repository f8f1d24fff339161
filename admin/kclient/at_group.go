package kclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/security"
)

// AtGroup sends a request that changes a group to its coordinator. If the broker replies that it is not the coordinator,
// AtGroup looks up the coordinator and retries until a time limit. If the broker refused some items of the request,
// AtGroup returns the response with the first refusal.
func (c *Client) AtGroup(ctx context.Context, group string, req kmsg.Request) (kmsg.Response, error) {
	return c.atCoordinator(ctx, groupCoordinator, group, req)
}

// ToGroup returns the sender of a member of a group, for one goroutine. It remembers the coordinator until a request fails, and
// repeats nothing. The coordinator answers a join only when the other members have joined, too.
func (c *Client) ToGroup(group string) Sender {
	addr := ""
	return func(ctx context.Context, req kmsg.Request) (resp kmsg.Response, err error) {
		if addr == "" {
			if _, addr, err = c.FindCoordinator(ctx, group); err != nil {
				return nil, err
			}
		}
		limit := operationTimeout
		if key := kmsg.Key(req.Key()); key == kmsg.JoinGroup || key == kmsg.SyncGroup {
			limit = 6 * operationTimeout
		}
		if resp, err = c.askWithin(ctx, limit, addr, req); err == nil {
			if err = Outcome(resp); errors.Is(err, ErrEmptyAnswer) { // most of these responses have no items
				err = nil
			}
		}
		if kerr.IsRetriable(err) || IsUnanswered(err) {
			addr = ""
		}
		return resp, err
	}
}

// AtTransaction is [Client.AtGroup] for a transactional ID. It also waits while the coordinator ends a transaction.
func (c *Client) AtTransaction(ctx context.Context, id string, req kmsg.Request) (kmsg.Response, error) {
	resp, err := c.atCoordinator(ctx, transactionCoordinator, id, req)
	if errors.Is(err, ErrEmptyAnswer) { // the response is about the ID only, and has no items
		err = nil
	}
	return resp, err
}

// The kinds of coordinators.
const (
	groupCoordinator       int8 = 0
	transactionCoordinator int8 = 1
)

func (c *Client) atCoordinator(ctx context.Context, kind int8, name string, req kmsg.Request) (kmsg.Response, error) {
	if err := c.cfg.Allowed(); err != nil {
		return nil, err
	}
	deadline, stop := security.WithTimeout(context.WithoutCancel(ctx), 2*operationTimeout)
	defer stop()
	again := time.NewTicker(150 * time.Millisecond)
	defer again.Stop()
	for {
		var resp kmsg.Response
		_, addr, err := c.findCoordinator(ctx, kind, name)
		if err == nil {
			resp, err = c.askWithin(ctx, operationTimeout, addr, req)
		}
		if err == nil {
			err = Outcome(resp)
		}
		if !slices.ContainsFunc([]error{kerr.NotCoordinator, kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress, kerr.ConcurrentTransactions}, func(wait error) bool { return errors.Is(err, wait) }) {
			return resp, err
		}
		select {
		case <-ctx.Done():
			return resp, ctx.Err()
		case <-deadline.Done():
			return resp, err
		case <-again.C:
		}
	}
}

// AtLeader sends a request that changes partitions to their leader.
func (c *Client) AtLeader(ctx context.Context, leader int32, req kmsg.Request) (kmsg.Response, error) {
	if err := c.cfg.allowedTo(req); err != nil {
		return nil, err
	}
	addr := c.Addr(leader)
	if addr == "" {
		return nil, fmt.Errorf("%s has no address: it does not run", admin.NodeName(leader))
	}
	return c.askWithin(ctx, LeaderPatience+operationTimeout, addr, req)
}

// LeaderPatience limits how long a leader may wait for its followers to make the same change.
const LeaderPatience = 15 * time.Second

// FindCoordinator returns the coordinator of a group, which need not exist.
func (c *Client) FindCoordinator(ctx context.Context, group string) (id int32, addr string, err error) {
	return c.findCoordinator(ctx, groupCoordinator, group)
}

// noteCoordinators records which topics of coordinators a response shows to exist.
func (c *Client) noteCoordinators(resp kmsg.Response) {
	switch r := resp.(type) {
	case *kmsg.ListGroupsResponse:
		if len(r.Groups) > 0 {
			c.hasCoordinators[groupCoordinator].Store(true)
		}
	case *kmsg.ListTransactionsResponse:
		if len(r.TransactionStates) > 0 {
			c.hasCoordinators[transactionCoordinator].Store(true)
		}
	case *kmsg.MetadataResponse:
		if slices.ContainsFunc(r.Topics, isOffsetsTopic) {
			c.hasCoordinators[groupCoordinator].Store(true)
		}
	}
}

func isOffsetsTopic(t kmsg.MetadataResponseTopic) bool {
	return t.Topic != nil && *t.Topic == "__consumer_offsets" && len(t.Partitions) > 0
}

func (c *Client) findCoordinator(ctx context.Context, kind int8, name string) (id int32, addr string, err error) {
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorKey, req.CoordinatorKeys, req.CoordinatorType = name, []string{name}, kind
		return req
	}, func(r kmsg.Response) error {
		if r.GetVersion() < 4 { // before version 4, the whole answer was about one name
			return nil
		}
		return Outcome(r)
	})
	if err != nil {
		return -1, "", err
	}
	c.hasCoordinators[kind].Store(true)
	f := resp.(*kmsg.FindCoordinatorResponse)
	id, host, port := f.NodeID, f.Host, f.Port
	for _, answer := range f.Coordinators {
		id, host, port = answer.NodeID, answer.Host, answer.Port
	}
	return id, net.JoinHostPort(host, strconv.Itoa(int(port))), nil
}
