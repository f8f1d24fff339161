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
var ErrNoGroupConfigs = errors.New("groups have configs only since Kafka 4.0, and these brokers are older")

// GroupConfigs returns all configs of a group, which need not exist. It does not ask older brokers, which would log an error.
func (c *Client) GroupConfigs(ctx context.Context, group string) (entries []ConfigEntry, err error) {
	const metadataOfKafka4 = 13
	switch m, err := c.Brokers(ctx); {
	case err != nil:
		return nil, err
	case m.Version < metadataOfKafka4:
		return nil, ErrNoGroupConfigs
	}
	resp, err := c.AskAny(ctx, func() kmsg.Request {
		req := kmsg.NewPtrDescribeConfigsRequest()
		req.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group}}
		return req
	}, Answered)
	if err != nil {
		return nil, err
	}
	for _, r := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		if err := Permission(ProtocolError(r.ErrorCode, r.ErrorMessage), resp.Key(), group); err != nil {
			return nil, fmt.Errorf("read the configs of group %s: %w", group, err)
		}
		for _, config := range r.Configs {
			entries = append(entries, configEntry(config, sourceOf))
		}
	}
	return entries, nil
}
