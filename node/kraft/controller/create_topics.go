package controller

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/quota"
	"kdrill/node/kafka/record"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/respond"
)

// createTopics serves CreateTopics, versions 2 to 7.
func (t *term) createTopics(ctx context.Context, req *kmsg.CreateTopicsRequest) (*kmsg.CreateTopicsResponse, error) {
	return respond.CreateTopics(req, t.settings.Values, respond.InOrder, func(asked kmsg.CreateTopicsRequestTopic) (topic respond.NewTopic, err error) {
		err = t.tryUnless(req.ValidateOnly, func() error { return t.createTopic(ctx, asked, &topic) })
		return topic, err
	}), nil
}

func (t *term) createTopic(ctx context.Context, asked kmsg.CreateTopicsRequestTopic, created *respond.NewTopic) error {
	if err := check.NewTopicName(asked.Topic, t.ahead.Topic(asked.Topic) != nil, t.ahead.TopicIDs.All()); err != nil {
		return err
	}
	configs, err := check.NewTopicConfigs(t.settings.Values.Topics(), asked.Configs)
	if err != nil {
		return err
	}
	replicas, err := t.place(asked)
	if err != nil {
		return err
	}
	if err := quota.Change(ctx, len(replicas)); err != nil {
		return err
	}
	id := newID()
	t.write(&record.Topic{Name: asked.Topic, TopicID: id})
	var set []record.Record
	for _, key := range slices.Sorted(maps.Keys(configs)) {
		set = append(set, &record.Config{ResourceType: record.ResourceTopic, ResourceName: asked.Topic, Name: key, Value: new(configs[key])})
	}
	t.writeConfigs(set)
	*created = respond.NewTopic{ID: id, Replicas: replicas, Configs: configs}
	return t.writePartitions(id, 0, replicas)
}

// place assigns the partitions of a new topic. Fenced brokers get replicas if there are too few others.
func (t *term) place(asked kmsg.CreateTopicsRequestTopic) ([][]int32, error) {
	if asked.ReplicaAssignment != nil && len(asked.ReplicaAssignment) == 0 {
		asked.ReplicaAssignment = nil
	}
	partitions, factor := int32(t.settings.Values.Int("num.partitions")), int16(t.settings.Values.Int("default.replication.factor"))
	if asked.ReplicationFactor != -1 {
		factor = asked.ReplicationFactor
	}
	replicas, err := placement.Topic(asked, partitions, factor, t.candidates(factor), t.racks())
	if err != nil || asked.ReplicaAssignment == nil {
		return replicas, err
	}
	for i, ids := range replicas {
		if err := t.checkReplicas(i, ids); err != nil {
			return nil, err
		}
	}
	return replicas, nil
}

// checkReplicas checks the list of a new partition or a reassignment. As in Kafka 4.4, it must not name a cordoned broker, even one that
// already has the replica (ReplicationControlManager.validateManualPartitionAssignment).
func (t *term) checkReplicas(partition int, ids []int32) error {
	for _, id := range ids {
		b := t.ahead.Brokers.Get(id)
		switch {
		case b == nil:
			return refusal.New(kerr.InvalidReplicaAssignment, "partition %d: broker %d is not registered", partition, id)
		case isCordoned(b):
			return refusal.New(kerr.InvalidReplicaAssignment, "partition %d: all log directories of broker %d are cordoned", partition, id)
		}
	}
	return nil
}

// isCordoned reports whether all working log directories of a broker are cordoned.
func isCordoned(b *record.RegisterBroker) bool {
	isOpen := func(dir record.UUID) bool { return !slices.Contains(b.CordonedLogDirs, dir) }
	return len(b.LogDirs) > 0 && !slices.ContainsFunc(b.LogDirs, isOpen)
}

// candidates returns the brokers for new replicas: the active ones, and fenced ones if those are not enough.
func (t *term) candidates(factor int16) []int32 {
	var active, asleep []int32
	for id, b := range t.ahead.Brokers.All() {
		switch {
		case b.InControlledShutdown && !b.Fenced, isCordoned(b): // the flag outlasts the shutdown, until the next registration
		case b.Fenced:
			asleep = append(asleep, id)
		default:
			active = append(active, id)
		}
	}
	if missing := int(factor) - len(active); missing > 0 && missing <= len(asleep) && len(active) > 0 {
		rand.Shuffle(len(asleep), func(i, j int) { asleep[i], asleep[j] = asleep[j], asleep[i] })
		active = append(active, asleep[:missing]...)
		slices.Sort(active)
	}
	return active
}

func (t *term) racks() map[int32]string {
	racks := map[int32]string{}
	for id, b := range t.ahead.Brokers.All() {
		if b.Rack != nil && *b.Rack != "" {
			racks[id] = *b.Rack
		}
	}
	return racks
}

// writePartitions creates partitions. Their active replicas are in sync, and the first of those leads.
func (t *term) writePartitions(topic record.UUID, first int32, replicas [][]int32) error {
	var partitions []record.Record
	for i, ids := range replicas {
		isr := placement.Only(ids, t.ahead.Active)
		if len(isr) == 0 {
			return refusal.New(kerr.InvalidReplicationFactor, "partition %d: all its brokers are fenced or shutting down", first+int32(i))
		}
		p := &record.Partition{PartitionID: first + int32(i), TopicID: topic, Replicas: ids, ISR: isr, Leader: isr[0]}
		for _, id := range ids {
			p.Directories = append(p.Directories, t.onlyDirectory(id))
		}
		partitions = append(partitions, p)
	}
	if room := maxBatch - len(t.out); len(partitions) > room {
		return refusal.New(kerr.PolicyViolation, "at most %d partitions can be created at once", room)
	}
	t.write(partitions...)
	return nil
}
