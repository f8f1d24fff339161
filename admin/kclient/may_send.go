package kclient

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/internal/background"
)

// The functions in this file ask the brokers for the user's permissions (KIP-430), so that a change can be refused before the user has to
// do anything. They return a [PermissionError], or nil if the user has the permission or the brokers do not report it.

// MaySendForCluster checks the permission to send a request that is about the cluster.
func (c *Client) MaySendForCluster(ctx context.Context, key kmsg.Key) error {
	resp, err := c.AskAny(ctx, describeRights, Answered)
	if err == nil && lacksPermission(resp.(*kmsg.DescribeClusterResponse).ClusterAuthorizedOperations, key) {
		return Permission(kerr.ClusterAuthorizationFailed, int16(key), "")
	}
	return nil
}

// MaySendForTopics checks the permission to send a request that is about topics.
func (c *Client) MaySendForTopics(ctx context.Context, key kmsg.Key, topics ...string) error {
	if len(topics) == 0 {
		return nil
	}
	if c.isDialed(topics) && c.cfg.hasOnlyTopic(topics) {
		return refusalIn(c.dialed, key)
	}
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := metadataOf(topics)
		req.IncludeTopicAuthorizedOperations = true
		return req
	}, func(kmsg.Response) error { return nil })
	if err != nil {
		return nil
	}
	return refusalIn(resp.(*kmsg.MetadataResponse), key)
}

func refusalIn(m *kmsg.MetadataResponse, key kmsg.Key) error {
	for _, t := range m.Topics {
		if t.Topic != nil && lacksPermission(t.AuthorizedOperations, key) {
			return Permission(kerr.TopicAuthorizationFailed, int16(key), *t.Topic)
		}
	}
	return nil
}

// permission is the answer to a check, with its time.
type permission struct {
	at      time.Time
	refusal error
}

// MayFetchCommits checks the permission to read the topic of the offsets. It keeps the answer for a moment, so a reading can ask ahead.
func (c *Client) MayFetchCommits(ctx context.Context) error {
	const kept = 10 * time.Second
	if last := c.fetchOfCommits.Load(); last != nil && time.Since(last.at) < kept {
		return last.refusal
	}
	refusal := c.MaySendForTopics(ctx, kmsg.Fetch, admin.OffsetsTopic)
	if ctx.Err() == nil {
		c.fetchOfCommits.Store(&permission{time.Now(), refusal})
	}
	return refusal
}

// MaySendForGroups checks the permission to send a request that is about groups.
func (c *Client) MaySendForGroups(ctx context.Context, key kmsg.Key, groups ...string) error {
	byCoordinator := c.coordinatorsOf(ctx, groups)
	addrs := slices.Sorted(maps.Keys(byCoordinator))
	refusals := make([]error, len(addrs))
	var asking background.Group
	for i, addr := range addrs {
		asking.Go(func() { refusals[i] = c.maySendToCoordinator(ctx, key, addr, byCoordinator[addr]) })
	}
	asking.Wait()
	return cmp.Or(refusals...)
}

// coordinatorsOf returns groups by the address of their coordinator, as far as it is found. The first search goes alone, because with
// ZooKeeper it can keep a thread of the broker.
func (c *Client) coordinatorsOf(ctx context.Context, groups []string) map[string][]string {
	const atOnce = 100
	addrs := make([]string, len(groups))
	for from, to := 0, 1; from < len(groups) && (from == 0 || addrs[0] != ""); from, to = to, min(to+atOnce, len(groups)) {
		var asking background.Group
		for i := from; i < to; i++ {
			asking.Go(func() { _, addrs[i], _ = c.FindCoordinator(ctx, groups[i]) }) // the change reports a failure
		}
		asking.Wait()
	}
	byCoordinator := map[string][]string{}
	for i, addr := range addrs {
		if addr != "" {
			byCoordinator[addr] = append(byCoordinator[addr], groups[i])
		}
	}
	return byCoordinator
}

func (c *Client) maySendToCoordinator(ctx context.Context, key kmsg.Key, addr string, groups []string) error {
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Groups = groups
	req.IncludeAuthorizedOperations = true
	resp, err := c.Ask(ctx, addr, req)
	if err != nil {
		return nil
	}
	for _, g := range resp.(*kmsg.DescribeGroupsResponse).Groups {
		if lacksPermission(g.AuthorizedOperations, key) {
			return Permission(kerr.GroupAuthorizationFailed, int16(key), g.Group)
		}
	}
	return nil
}

// lacksPermission reports whether a set of authorized operations certainly lacks the one that a request needs.
func lacksPermission(authorized int32, key kmsg.Key) bool {
	operation, err := kmsg.ParseACLOperation(requests[key].need.operation)
	unreported := authorized == 0 || authorized == math.MinInt32
	return err == nil && !unreported && authorized&(1<<operation) == 0
}
