package kclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// SourceGroup is the source of a config that is set for a group.
const SourceGroup = "group"

// ErrNoGroupConfigs is the error of brokers before Kafka 4.0.
var ErrNoGroupConfigs = errors.New("these brokers have no configs for groups, which need Apache Kafka 4.0 or later")

// GroupConfigs returns all configs of a group, which need not exist.
func (c *Client) GroupConfigs(ctx context.Context, group string) ([]ConfigEntry, error) {
	all, err := c.ConfigsOfGroups(ctx, group)
	return all[group], err
}

// ConfigsOfGroups is [Client.GroupConfigs] for many groups, in one request. It leaves out the groups that have an error, and returns one
// of those errors, a denial only if there is no other. It does not ask older brokers, which would log an error.
func (c *Client) ConfigsOfGroups(ctx context.Context, groups ...string) (map[string][]ConfigEntry, error) {
	const metadataOfKafka4 = 13
	switch m, err := c.RecentBrokers(ctx); {
	case err != nil:
		return nil, err
	case m.Version < metadataOfKafka4:
		return nil, ErrNoGroupConfigs
	}
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrDescribeConfigsRequest()
		for _, group := range groups {
			resource := kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group}
			req.Resources = append(req.Resources, resource)
		}
		return req
	}, Answered)
	if err != nil {
		return nil, err
	}
	all := map[string][]ConfigEntry{}
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		failed := Permission(ProtocolError(r.ErrorCode, r.ErrorMessage), resp.Key(), r.ResourceName)
		if failed != nil && (err == nil || Denied(err)) {
			err = fmt.Errorf("read the configs of group %s: %w", r.ResourceName, failed)
		}
		for i := 0; failed == nil && i < len(r.Configs); i++ {
			all[r.ResourceName] = append(all[r.ResourceName], configEntry(r.Configs[i], sourceOf))
		}
	}
	return all, err
}
