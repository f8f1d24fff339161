package failover

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/tui/widgets/ui"
)

// OfWorst returns the story of the partition that the latest fault of a topic has hit hardest, or nil. Among equals, it prefers one.
func (s *Story) OfWorst(topic string, partitions []admin.Partition, preferred int32, outages outage.History) *PartitionStory {
	for i := len(s.Together) - 1; i >= 0; i-- {
		a := &s.Together[i]
		harm := harmIn(topic, a.Outages)
		harm[preferred]++

		var hit []*admin.Partition
		for n := range partitions {
			if p := &partitions[n]; hits(a, admin.TopicPartition{Topic: topic, Partition: p.ID}, p.Replicas) {
				hit = append(hit, p)
			}
		}
		if len(hit) > 0 {
			worst := slices.MaxFunc(hit, func(p, q *admin.Partition) int { return cmp.Compare(harm[p.ID], harm[q.ID]) })
			return s.OfPartition(admin.TopicPartition{Topic: topic, Partition: worst.ID}, worst.Replicas, outages)
		}
	}
	return nil
}

// PrecedesTopic reports whether the topic was created after the fault began, which then says nothing about it.
func (p *PartitionStory) PrecedesTopic(events []admin.Event) bool {
	for _, e := range slices.Backward(events) {
		if e.At.Before(p.account.Fault.At) {
			break
		}
		if e.Kind == admin.KindTopicCreated && e.Subject == p.at.Topic {
			return true
		}
	}
	return false
}

// harmIn ranks the partitions of a topic. The lowest bit stays free for a preference.
func harmIn(topic string, outages outage.History) map[int32]int {
	const failed, lostLeader, stillFails = 2, 4, 8
	harm := map[int32]int{}
	for _, span := range outages.Spans {
		if !span.Condition.Fails() {
			continue
		}
		bits := failed
		if span.Condition.StopsReads() {
			bits |= lostLeader
		}
		if span.IsOpen() {
			bits |= stillFails
		}

		for _, at := range span.Partitions {
			if at.Topic == topic {
				harm[at.Partition] |= bits
			}
		}
	}
	return harm
}

// Headline returns the most important part of the answer, for the title of a pane.
func (p *PartitionStory) Headline(now time.Time, width int) ui.Line {
	line := p.Answer(now, width)[0]
	for len(line) > 0 && strings.TrimSpace(line[len(line)-1].Text) == "" {
		line = line[:len(line)-1]
	}
	return line
}
