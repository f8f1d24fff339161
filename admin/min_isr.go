package admin

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ClampsMinISR reports whether a broker limits min.insync.replicas to the number of replicas of a partition. Apache's
// brokers do so since 3.7, with ZooKeeper and with KRaft (KAFKA-15583); before, a topic with fewer replicas refused
// every write with acks=all. The release is recognised by version 10 of Produce, which it also introduced.
func ClampsMinISR(offered *kmsg.ApiVersionsResponse) bool {
	const since = 10
	return slices.ContainsFunc(offered.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == int16(kmsg.Produce) && k.MaxVersion >= since
	})
}

// Needs returns how many replicas of a partition must be in sync for acks=all, or 0 if that is unknown.
func (t *Topic) Needs(p *Partition) int { return t.NeedsUnder(p.Leader, p) }

// NeedsUnder is [Topic.Needs] for another leader.
func (t *Topic) NeedsUnder(leader int32, p *Partition) int {
	minISR := t.MinISR
	if own, isKnown := t.MinISRByLeader[leader]; isKnown {
		minISR = own
	}
	switch {
	case p.Opaque():
		return 0
	case t.Strict:
		return minISR
	}
	return min(minISR, len(p.Replicas))
}

// WithTopics returns a snapshot in which a function has changed a copy of each topic.
func (s *Snapshot) WithTopics(change func(*Topic)) *Snapshot {
	next := *s
	next.Topics = make([]*Topic, len(s.Topics))
	for i, t := range s.Topics {
		changed := *t
		changed.sealed = false
		changed.Partitions = slices.Clone(t.Partitions)
		change(&changed)
		next.Topics[i] = &changed
	}
	next.Count()
	return &next
}

// ISRShortfall returns "1 of 2" if fewer replicas are in sync than acks=all needs, and otherwise "".
func (t *Topic) ISRShortfall(p *Partition) string {
	if needed := t.Needs(p); len(p.ISR) < needed {
		return fmt.Sprintf("%d of %d", len(p.ISR), needed)
	}
	return ""
}

// MayRefuseWrites reports whether a partition lacks replicas, and its min.insync.replicas could not be read.
func (s *Snapshot) MayRefuseWrites(t *Topic, p *Partition) bool {
	return t.MinISR == 0 && !p.Offline() && p.UnderReplicated() && s.Unread[UnreadMinISR] != ""
}

// KnowsMinISR reports whether min.insync.replicas is known for each topic that lacks replicas.
func (s *Snapshot) KnowsMinISR() bool {
	return !slices.ContainsFunc(s.Topics, func(t *Topic) bool { return t.MinISR == 0 && t.Totals().UnderReplicated > 0 })
}

// RecallMinISR returns a topic with the min.insync.replicas of a recent recording, or the topic itself if the value may have changed. It
// cannot change during one loss of the quorum.
func (s *Snapshot) RecallMinISR(t *Topic, recorded *Snapshot) *Topic {
	if recorded == nil || recorded.ClusterID != s.ClusterID || s.At.Sub(recorded.At) > time.Minute {
		return t
	}
	was, found := recorded.Topic(t.Name)
	if !found || was.ID != t.ID || s.Failover().State != FailoverLost || recorded.Failover().State != FailoverLost {
		return t
	}
	recalled := *t
	recalled.sealed = false
	recalled.MinISR = was.MinISR
	return &recalled
}

// Eligible lists the replicas that may lead a partition although they are not in sync (KIP-966). They left the isr when
// it was smaller than min.insync.replicas, so they have all records that acks=all has acknowledged.
type Eligible struct {
	Replicas []int32 `json:"replicas"` // the replicas that can become leader without a loss of records
	// LastLeader is the broker that last led the partition, or -1 while there is a leader. Kafka may elect it if no replica is eligible.
	LastLeader int32 `json:"last_leader"`
}

func (e *Eligible) same(other *Eligible) bool {
	if e == nil || other == nil {
		return e == other
	}
	return e.LastLeader == other.LastLeader && slices.Equal(e.Replicas, other.Replicas)
}

// EligibleReplicas returns the replicas outside of the ISR that may lead.
func (p *Partition) EligibleReplicas() []int32 {
	if p.Eligible == nil {
		return nil
	}
	return p.Eligible.Replicas
}
