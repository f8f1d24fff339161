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
)

// createTopics serves CreateTopics, versions 2 to 7.
func (t *term) createTopics(ctx context.Context, req *kmsg.CreateTopicsRequest) (*kmsg.CreateTopicsResponse, error) {
	resp := req.ResponseKind().(*kmsg.CreateTopicsResponse)
	count := map[string]int{}
	for _, topic := range req.Topics {
		count[topic.Topic]++
	}
	for _, asked := range req.Topics {
		n := count[asked.Topic]
		if n == 0 { // already answered
			continue
		}
		answer := kmsg.NewCreateTopicsResponseTopic()
		err := refusal.New(kerr.InvalidRequest, "topic %s occurs %d times", asked.Topic, n)
		if n == 1 {
			err = t.tryUnless(req.ValidateOnly, func() error { return t.createTopic(ctx, asked, &answer) })
		}
		count[asked.Topic] = 0
		if err != nil {
			answer = kmsg.NewCreateTopicsResponseTopic()
			answer.NumPartitions, answer.ReplicationFactor = -1, -1
		}
		answer.Topic, answer.ErrorCode, answer.ErrorMessage = asked.Topic, refusal.Code(err), refusal.Text(err)
		resp.Topics = append(resp.Topics, answer)
	}
	return resp, nil
}

func (t *term) createTopic(ctx context.Context, asked kmsg.CreateTopicsRequestTopic, answer *kmsg.CreateTopicsResponseTopic) error {
	configs, err := t.checkNewTopic(asked)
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
	if err := t.writePartitions(id, 0, replicas); err != nil {
		return err
	}
	answer.TopicID, answer.NumPartitions, answer.ReplicationFactor = id, int32(len(replicas)), int16(len(replicas[0]))
	for _, e := range t.settings.Values.DescribeTopic(configs) {
		c := kmsg.NewCreateTopicsResponseTopicConfig()
		c.Name, c.Value, c.Source = e.Name, e.Value, int8(e.Source)
		answer.Configs = append(answer.Configs, c)
	}
	return nil
}

// checkNewTopic returns the configuration of a new topic.
func (t *term) checkNewTopic(asked kmsg.CreateTopicsRequestTopic) (map[string]string, error) {
	switch err := check.TopicName(asked.Topic); {
	case err != nil:
		return nil, err
	case asked.Topic == check.MetadataTopic:
		return nil, refusal.New(kerr.InvalidRequest, "%s is reserved for the log of the controllers", asked.Topic)
	case t.ahead.Topic(asked.Topic) != nil:
		return nil, refusal.New(kerr.TopicAlreadyExists, "Topic '%s' already exists.", asked.Topic)
	}
	names := func(yield func(string) bool) {
		for name := range t.ahead.TopicIDs.All() {
			if !yield(name) {
				return
			}
		}
	}
	if err := check.Collision(asked.Topic, names); err != nil {
		return nil, err
	}
	configs := map[string]string{}
	for _, c := range asked.Configs {
		if c.Value == nil {
			return nil, refusal.New(kerr.InvalidConfig, "config %s has no value", c.Name)
		}
		configs[c.Name] = *c.Value
	}
	return configs, check.TopicConfigs(t.settings.Values.Topics(), configs)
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

func (t *term) checkReplicas(partition int, ids []int32) error {
	for _, id := range ids {
		if t.ahead.Brokers.Get(id) == nil {
			return refusal.New(kerr.InvalidReplicaAssignment, "partition %d: broker %d is not registered", partition, id)
		}
	}
	return nil
}

// candidates returns the brokers for new replicas: the active ones, and fenced ones if those are not enough.
func (t *term) candidates(factor int16) []int32 {
	var active, asleep []int32
	for id, b := range t.ahead.Brokers.All() {
		switch {
		case b.InControlledShutdown, len(b.LogDirs) > 0 && len(b.CordonedLogDirs) == len(b.LogDirs):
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
