package timelines

import (
	"slices"
	"time"
)

const (
	host      = "localhost"
	firstPort = 9091 // of broker 1
)

type broker struct {
	id      int32
	configs configs
	rack    string

	advertisedPort, diskBytes, otherBytes int64
	distance, certificateValid            time.Duration
	failedTopics                          []string

	isDown, hangs, isCutOff, isOutOfSync, isLate, isCleanerDead bool
}

func (b *broker) settings(s settings) configs {
	s.text("rack", &b.rack, "its rack")
	s.number("advertises", &b.advertisedPort, "a port; broker 1 listens on 9091, and so on")
	s.number("disk", &b.diskBytes, "the size of its disk")
	s.number("other-files", &b.otherBytes, "the bytes of other programs on its disk")
	s.duration("distance", &b.distance, "the delay of its responses to kdrill")
	s.duration("certificate-valid", &b.certificateValid, "the time left for its certificate")
	s.list("failed-directory", &b.failedTopics, "the topics in its second log directory, which has failed")
	s.toggle("down", &b.isDown, "it has left the cluster")
	s.toggle("hangs", &b.hangs, "it answers no client")
	s.toggle("cut-off", &b.isCutOff, "it reaches no other broker")
	s.toggle("out-of-sync", &b.isOutOfSync, "it copies nothing")
	s.toggle("late", &b.isLate, "replication to and from it takes two seconds")
	s.toggle("dead-cleaner", &b.isCleanerDead, "it compacts nothing")
	return b.configs
}

func (m *model) addBrokers(count int64) {
	for i := int64(len(m.brokers)); i < count; i++ {
		m.brokers = append(m.brokers, &broker{
			id: int32(i + 1), configs: configs{}, advertisedPort: firstPort + i, diskBytes: 1e12, certificateValid: 300 * 24 * time.Hour,
		})
	}
}

func (m *model) broker(id int32) *broker { return m.brokers[id-1] }

func (m *model) electPreferred() {
	for _, t := range m.topics {
		for _, p := range t.partitions {
			if p.leader != p.replicas[0] && slices.Contains(p.isr, p.replicas[0]) {
				p.elect(p.replicas[0])
			}
		}
	}
}

func (p *partition) isOnline(replica int32) bool {
	b := p.topic.model.broker(replica)
	return !b.isDown && !slices.Contains(b.failedTopics, p.topic.name)
}

func (p *partition) elect(leader int32) {
	p.leader = leader
	p.epochEnds = append(p.epochEnds, p.end)
}

func (p *partition) epoch() int32 { return int32(len(p.epochEnds)) }

// settle does the work of the controller.
func (p *partition) settle() {
	if p.leader < 0 || !p.isOnline(p.leader) {
		p.leader = -1
		if i := slices.IndexFunc(p.isr, p.isOnline); i >= 0 {
			p.elect(p.isr[i])
		}
	}
	if p.topic.isLeaderless {
		p.leader = -1
	}
	if p.leader < 0 {
		return
	}
	m := p.topic.model
	p.isr = slices.DeleteFunc(slices.Clone(p.replicas), func(id int32) bool {
		isLinked := !m.broker(id).isCutOff && !m.broker(p.leader).isCutOff
		copies := p.isOnline(id) && !m.broker(id).isOutOfSync && id != p.topic.movesTo
		follows := isLinked && copies
		return id != p.leader && !follows
	})
}

func (p *partition) isReadable() bool { return p.leader > 0 && !p.topic.model.broker(p.leader).hangs }

func (p *partition) isWritable() bool { return p.isReadable() && int64(len(p.isr)) >= p.topic.minISR }

// sizeOn returns the bytes of a replica.
func (p *partition) sizeOn(b *broker) int64 {
	const compactedBytes = 100_000
	switch t := p.topic; {
	case b.id == t.movesTo:
		return min(p.bytes, t.copiedBytes)
	case t.config("cleanup.policy") == "compact" && !b.isCleanerDead:
		return min(p.bytes, compactedBytes)
	}
	return p.bytes
}
