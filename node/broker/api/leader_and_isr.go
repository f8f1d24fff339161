package api

import (
	"context"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
)

// leaderAndISR serves LeaderAndIsr. It first reads the configurations of the topics.
func (b *Broker) leaderAndISR(ctx context.Context, req *kmsg.LeaderAndISRRequest) *kmsg.LeaderAndISRResponse {
	topics := map[string]bool{}
	for _, p := range req.PartitionStates {
		topics[p.Topic] = true
	}
	for _, t := range req.TopicStates {
		topics[t.Topic] = true
	}
	maps.DeleteFunc(topics, func(name string, _ bool) bool { return check.TopicName(name) != nil }) // invalid names have no znode with a configuration
	limit, cancel := context.WithTimeout(ctx, b.Settings.ZooKeeper.SessionTimeout)
	defer cancel()
	if err := b.Configs.Load(limit, topics); err != nil {
		b.Log.Warn("cannot read topic configurations, using defaults until they can be read", "err", err)
		b.Configs.LoadLater(topics)
	}
	return b.Replicas.LeaderAndISR(ctx, req)
}
