package kclient

import (
	"context"
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The functions in this file ask the brokers for the user's permissions (KIP-430), so that a change can be refused before the user has to
// do anything. They return a [PermissionError], or nil if the user has the permission or the brokers do not report it.

// MaySendForCluster checks the permission to send a request that is about the cluster.
func (c *Client) MaySendForCluster(ctx context.Context, key kmsg.Key) error {
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrDescribeClusterRequest()
		req.IncludeClusterAuthorizedOperations = true
		return req
	}, Answered)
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
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrMetadataRequest()
		req.IncludeTopicAuthorizedOperations = true
		for _, name := range topics {
			req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
		}
		return req
	}, func(kmsg.Response) error { return nil })
	if err != nil {
		return nil
	}
	for _, t := range resp.(*kmsg.MetadataResponse).Topics {
		if t.Topic != nil && lacksPermission(t.AuthorizedOperations, key) {
			return Permission(kerr.TopicAuthorizationFailed, int16(key), *t.Topic)
		}
	}
	return nil
}

// MaySendForGroups checks the permission to send a request that is about groups.
func (c *Client) MaySendForGroups(ctx context.Context, key kmsg.Key, groups ...string) error {
	for _, name := range groups {
		_, addr, err := c.FindCoordinator(ctx, name)
		if err != nil {
			return nil
		}
		req := kmsg.NewPtrDescribeGroupsRequest()
		req.Groups = []string{name}
		req.IncludeAuthorizedOperations = true
		resp, err := c.Ask(ctx, addr, req)
		if err != nil {
			return nil
		}
		for _, g := range resp.(*kmsg.DescribeGroupsResponse).Groups {
			if lacksPermission(g.AuthorizedOperations, key) {
				return Permission(kerr.GroupAuthorizationFailed, int16(key), name)
			}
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
