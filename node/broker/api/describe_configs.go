package api

import (
	"context"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
	"kdrill/node/kafka/settings"
)

func (b *Broker) describeConfigs(ctx context.Context, req *kmsg.DescribeConfigsRequest) *kmsg.DescribeConfigsResponse {
	plain := sync.OnceValue(func() []settings.Entry { return b.Values().DescribeTopic(nil) })
	return respond.DescribeConfigs(req, func(kind kmsg.ConfigResourceType, name string) ([]settings.Entry, error) {
		return b.entries(ctx, kind, name, plain)
	})
}

// entries returns the configurations of a resource. plain returns the shared entries for topics without overrides.
func (b *Broker) entries(ctx context.Context, kind kmsg.ConfigResourceType, name string, plain func() []settings.Entry) ([]settings.Entry, error) {
	switch kind {
	case kmsg.ConfigResourceTypeTopic:
		if err := check.TopicName(name); err != nil {
			return nil, err
		}
		if b.Cache.Current().Topics[name] == nil {
			return nil, refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", name)
		}
		overrides, err := b.State.Overrides(ctx, "topics/"+name)
		switch {
		case err != nil:
			return nil, err
		case len(overrides) == 0:
			return plain(), nil
		}
		return b.Values().DescribeTopic(overrides), nil
	case kmsg.ConfigResourceTypeBroker:
		if name == "" {
			return b.Values().DescribeDefault(), nil
		}
		if err := b.isOwnName(name); err != nil {
			return nil, err
		}
		return b.Values().DescribeBroker(), nil
	case kmsg.ConfigResourceTypeBrokerLogger:
		if err := b.isOwnLogger(name); err != nil {
			return nil, err
		}
		return b.describeLoggers(), nil
	case kmsg.ConfigResourceTypeGroupConfig, kmsg.ConfigResourceTypeClientMetrics:
		if b.Shares == nil {
			break // with ZooKeeper neither has configurations
		}
		if kind == kmsg.ConfigResourceTypeClientMetrics {
			overrides, err := b.State.Overrides(ctx, "client-metrics/"+name)
			return b.Values().DescribeClientMetrics(overrides), err
		}
		overrides, err := b.State.Overrides(ctx, "groups/"+name)
		return b.Values().DescribeGroup(overrides), err
	}
	return nil, refusal.New(kerr.InvalidRequest, "resources of type %v have no configuration here", kind)
}
