package controller

import (
	"slices"
	"strconv"
	"strings"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/placement"
	"kdrill/node/kafka/record"
)

// reason says which broker changed, so that partitions have to. The image may not know of the change yet.
type reason struct {
	removed int32 // leaves the ISR, and cannot lead
	added   int32 // can lead again
	unclean int32 // leaves the ISR and the eligible leaders, and cannot lead
}

func inISR(id int32) func(*record.Partition) bool {
	return func(p *record.Partition) bool { return slices.Contains(p.ISR, id) }
}

func inELR(id int32) func(*record.Partition) bool {
	return func(p *record.Partition) bool { return slices.Contains(p.EligibleLeaderReplicas, id) }
}

func leaderless(p *record.Partition) bool { return p.Leader == nobody }

// leads reports whether a broker leads any partition.
func (t *term) leads(id int32) bool {
	for _, topic := range t.ahead.Topics.All() {
		for _, p := range topic.Partitions.All() {
			if p.Leader == id {
				return true
			}
		}
	}
	return false
}

// adjust writes the changes that selected partitions need after a broker changed.
func (t *term) adjust(selected func(*record.Partition) bool, why reason) {
	active := func(id int32) bool {
		return id != why.removed && id != why.unclean && (id == why.added || t.ahead.Active(id))
	}
	var changes []record.Record
	for _, topic := range t.ahead.Topics.All() {
		for _, p := range topic.Partitions.All() {
			if !selected(p) {
				continue
			}
			a := t.adjustment(topic, p)
			a.mayLead = t.withDirectory(p, active)
			a.isr = placement.Without(p.ISR, []int32{why.removed, why.unclean})
			a.lostRecords = why.unclean
			if c := a.record(); c != nil {
				changes = append(changes, c)
			}
		}
	}
	t.write(changes...)
}

// adjustment returns one that changes nothing yet.
func (t *term) adjustment(topic *image.Topic, p *record.Partition) *adjustment {
	a := &adjustment{
		from: p, replicas: placement.Replicas{All: p.Replicas, Adding: p.AddingReplicas, Removing: p.RemovingReplicas},
		isr: p.ISR, recovery: p.LeaderRecoveryState, lostRecords: nobody,
		elr: t.elr(), minISR: t.minISR(topic), mayLead: t.withDirectory(p, t.ahead.Active), directoryOfNew: t.onlyDirectory,
	}
	if t.uncleanElection(topic.Name) {
		a.election = unclean
	}
	return a
}

// apply writes an adjustment, and reports whether it changes anything.
func (t *term) apply(a *adjustment) bool {
	c := a.record()
	if c == nil {
		return false
	}
	t.write(c)
	return true
}

// withDirectory returns a function that reports whether a broker is active and can use its directory for a partition.
func (t *term) withDirectory(p *record.Partition, active func(int32) bool) func(int32) bool {
	return func(id int32) bool {
		if !active(id) {
			return false
		}
		i := slices.Index(p.Replicas, id)
		if i < 0 { // a new replica
			return true
		}
		b := t.ahead.Brokers.Get(id)
		return b != nil && b.Online(p.Directories[i])
	}
}

// onlyDirectory returns the directory for a new replica. With several, the broker chooses and reports it.
func (t *term) onlyDirectory(id int32) record.UUID {
	if b := t.ahead.Brokers.Get(id); b != nil && len(b.LogDirs) == 1 {
		return b.LogDirs[0]
	}
	return record.DirUnassigned
}

// topicConfig returns the value that applies to a topic: its own, that for all brokers, or the controller's.
func (t *term) topicConfig(topic, key string) string {
	if value, ok := t.ahead.Configs.Find(image.ConfigKey{Type: record.ResourceTopic, Name: topic, Key: key}); ok {
		return value
	}
	if value, ok := t.ahead.Configs.Find(image.ConfigKey{Type: record.ResourceBroker, Key: key}); ok {
		return value
	}
	return t.settings.Values.TopicDefault(key)
}

// minISR returns min.insync.replicas of a topic, which cannot be more than its replicas.
func (t *term) minISR(topic *image.Topic) int {
	n, err := strconv.Atoi(t.topicConfig(topic.Name, "min.insync.replicas"))
	if err != nil {
		n = 1
	}
	if first := topic.Partitions.Get(0); first != nil {
		n = min(n, len(first.Replicas))
	}
	return n
}

func (t *term) uncleanElection(topic string) bool {
	return strings.EqualFold(t.topicConfig(topic, "unclean.leader.election.enable"), "true")
}

// clusterMinISR returns the setting of all brokers that eligible leader replicas need: a broker's own must not differ.
func (t *term) clusterMinISR() *record.Config {
	value := t.settings.Values.TopicDefault("min.insync.replicas")
	return &record.Config{ResourceType: record.ResourceBroker, Name: "min.insync.replicas", Value: &value}
}
