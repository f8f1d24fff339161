package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// brokerHarm counts the partitions of a broker that does not serve.
type brokerHarm struct {
	Reach
	failing        map[admin.Condition]int
	internal       map[admin.Condition]int // the failing partitions of internal topics
	led, outOfSync int
	doubtful       int // see [admin.Snapshot.MayRefuseWrites]
	unconfirmed    int // not known to work, for any reason
	example        admin.TopicPartition
	alsoOut        []int32 // the other brokers that all failing partitions lack
}

func newBrokerHarm() brokerHarm {
	return brokerHarm{failing: map[admin.Condition]int{}, internal: map[admin.Condition]int{}}
}

func harmOf(s *admin.Snapshot, b *admin.Broker) brokerHarm {
	h := newBrokerHarm()
	states := s.States()
	for _, t := range s.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			blamesLeader := b.Registered && p.Leader != b.ID && hasLostRunningFollower(s, p)
			if slices.Contains(p.Replicas, b.ID) && !blamesLeader && !awaitsOthers(states, t, p, b.ID) {
				h.count(s, t, p, states.Of(t, p), b.ID)
			}
		}
	}
	return h
}

// awaitsOthers reports whether a partition is in an ordinary failover that began after a broker had left its ISR.
func awaitsOthers(states admin.States, t *admin.Topic, p *admin.Partition, broker int32) bool {
	isOut := p.Offline() && p.LastLeader() >= 0 && !slices.Contains(p.ReportedISR(), broker)
	return isOut && states.Of(t, p).IsPassing
}

// hasLostRunningFollower reports whether a leader has dropped a broker that answers. Its ISR is then no evidence against a silent one.
func hasLostRunningFollower(s *admin.Snapshot, p *admin.Partition) bool {
	return !p.Offline() && slices.ContainsFunc(p.Replicas, func(id int32) bool { return p.Lacks(id) && runs(s, id) })
}

func (h *brokerHarm) count(s *admin.Snapshot, t *admin.Topic, p *admin.Partition, state admin.PartitionState, broker int32) {
	isOut := p.Lacks(broker) && p.UnderReplicated() && !p.Offline()
	if isOut {
		h.outOfSync++
	}
	if state.Condition != admin.Works {
		h.unconfirmed++
	}
	isStopped := state.Condition.Fails() && !state.IsPassing
	switch {
	case p.Offline() && state.Condition.Fails(), isOut && isStopped:
		h.noteOthers(s, p, broker)
		h.failing[state.Condition]++
		if t.Internal {
			h.internal[state.Condition]++
		}
	case p.Leader == broker:
		h.led++
	case isOut && s.MayRefuseWrites(t, p):
		h.doubtful++
	default:
		return
	}
	if len(h.Partitions) == 0 || !t.Internal && h.example.Topic == offsetsTopic {
		h.example = admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	}
	h.include(t.Name, p)
}

func (h *brokerHarm) noteOthers(s *admin.Snapshot, p *admin.Partition, broker int32) {
	if len(h.failing) == 0 {
		h.alsoOut = slices.Sorted(slices.Values(p.Replicas))
	}
	h.alsoOut = slices.DeleteFunc(h.alsoOut, func(id int32) bool {
		b, isListed := s.Broker(id)
		return id == broker || isListed && b.Registered || !slices.Contains(p.Replicas, id)
	})
}

// describeOthers shows that the findings of several brokers count the same partitions.
func (h *brokerHarm) describeOthers() string {
	if len(h.alsoOut) == 0 {
		return ""
	}
	names := make([]string, len(h.alsoOut))
	for i, id := range h.alsoOut {
		names[i] = admin.NodeName(id)
	}
	if len(names) == 1 {
		return " (" + names[0] + " is out too)"
	}
	return " (" + human.And(names) + " are out too)"
}

func (h *brokerHarm) describeFailing(c admin.Condition, partitions int) string {
	switch {
	case c != admin.TooFewInSync:
		return c.Count(partitions)
	case len(h.alsoOut) > 0: // their names need the room
		return partitionsThat(partitions, "refuses acks=all", "refuse acks=all")
	}
	return c.Count(partitions) + " with acks=all"
}

// describe adds the affected partitions and groups to a finding.
func (h *brokerHarm) describe(s *admin.Snapshot, f *admin.Finding) {
	switch worst := slices.IndexFunc(admin.Conditions, func(c admin.Condition) bool { return h.failing[c] > 0 }); {
	case h.failing[admin.Leaderless] > 0:
		n, internal := h.apart(admin.Leaderless)
		f.Summary += h.describeOthers() + "; " + partitionsThat(n, "is offline", "are offline") + internal
	case worst >= 0:
		n, internal := h.apart(admin.Conditions[worst])
		f.Summary += h.describeOthers() + "; " + h.describeFailing(admin.Conditions[worst], n) + internal
	case h.doubtful > 0:
		f.Summary += "; " + human.Plural(h.doubtful, "partition") + " may refuse writes"
		f.Evidence = append(f.Evidence, describeUnreadMinISR(s))
	case h.led > 0:
		f.Summary += "; it still leads " + human.Plural(h.led, "partition")
	default:
		return
	}
	partitions := human.Plural(len(h.Partitions), "partition")
	f.Evidence = append(f.Evidence, fmt.Sprintf("It stops or endangers %s, such as %s.", partitions, h.example))
	f.Evidence = append(f.Evidence, describeWaiting(s, &h.Reach)...)
}

// apart counts the partitions in a state, and names internal ones apart if there are others.
func (h *brokerHarm) apart(c admin.Condition) (partitions int, note string) {
	if h.internal[c] == 0 || h.internal[c] == h.failing[c] {
		return h.failing[c], ""
	}
	return h.failing[c] - h.internal[c], " (+" + human.Count(int64(h.internal[c])) + " internal)"
}
