package kclient

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The configs of brokers for the size of a new topic.
const (
	DefaultPartitions = "num.partitions"
	DefaultReplicas   = "default.replication.factor"
)

// TopicDefaults returns the configs that a new topic would inherit, by their names for topics. It adds [DefaultPartitions] and
// [DefaultReplicas] if the cluster sets them.
func (c *Client) TopicDefaults(ctx context.Context) (map[string]string, error) {
	v, err := c.view(ctx)
	if err != nil {
		return nil, err
	}
	configs, err := c.topicDefaults(ctx, v)
	if err != nil {
		return nil, err
	}

	defaults := map[string]string{}
	for name, inherited := range configs {
		defaults[name] = valueOf(inherited)
	}

	sizes, err := c.configsOfAnyBroker(ctx, v, c.membersByResponse(v), DefaultPartitions, DefaultReplicas)
	for _, name := range []string{DefaultPartitions, DefaultReplicas} {
		if size := sizes[name]; size.Value != nil && !size.IsDefault && size.Source != kmsg.ConfigSourceDefaultConfig {
			defaults[name] = *size.Value
		}
	}
	return defaults, err
}

// withoutSynonym has the configs of topics that inherit no value from a broker. Source: LogConfig in Kafka 3.9.
var withoutSynonym = []string{
	"follower.replication.throttled.replicas", "leader.replication.throttled.replicas",
	"remote.log.copy.disable", "remote.log.delete.on.disable", "remote.storage.enable",
}

// TopicConfigNames returns the usual configs of topics, sorted. A cluster may have more.
func TopicConfigNames() []string {
	return slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(withoutSynonym), maps.Keys(brokerSynonyms))))
}
