package api

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/placement"
)

// racks returns the racks of the brokers that have one.
func (b *Broker) racks() map[int32]string {
	all := map[int32]string{}
	for id, broker := range b.Cache.Current().Brokers {
		if broker.Rack != nil && *broker.Rack != "" {
			all[id] = *broker.Rack
		}
	}
	return all
}

// placeTopic assigns the partitions of a topic to brokers, as requested or else distributed over all.
func (b *Broker) placeTopic(t kmsg.CreateTopicsRequestTopic, live []int32) ([][]int32, error) {
	partitions, factor := int32(b.Settings.Int("num.partitions")), int16(b.Settings.Int("default.replication.factor"))
	return placement.Topic(t, partitions, factor, live, b.racks())
}
