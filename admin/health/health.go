package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/values/connectstate"
	"kdrill/internal/human"
)

// Level is a level of health.
type Level string

// The levels of health.
const (
	Healthy  Level = "healthy"
	Degraded Level = "degraded" // works with less redundancy than configured, or is not fully visible
	Broken   Level = "broken"   // some data cannot be read or written now, or nothing can fail over
	Unjudged Level = "unknown"  // no problem is visible, but the brokers do not report enough for a judgement
)

// Health summarises the condition of a cluster in one line.
type Health struct {
	Level           Level  `json:"level"`            // healthy, degraded, broken or unknown
	Why             string `json:"why"`              // empty if healthy, otherwise one line such as "2 partitions offline"
	Offline         int    `json:"offline"`          // partitions without a leader
	BelowMinISR     int    `json:"below_min_isr"`    // partitions with fewer replicas in sync than min.insync.replicas
	UnderReplicated int    `json:"under_replicated"` // partitions with a replica that is out of sync
}

// Impaired reports whether a problem is visible.
func (h Health) Impaired() bool { return h.Level == Degraded || h.Level == Broken }

// Check returns the health of a snapshot.
func Check(s *admin.Snapshot) Health { return check(s, s.Brokers, true) }

// CheckPart returns the health of a snapshot that has only some topics. Of its nodes, only the given brokers and the quorum as a whole
// count.
func CheckPart(s *admin.Snapshot, brokers []int32) Health {
	isOther := func(b admin.Broker) bool { return !slices.Contains(brokers, b.ID) }
	return check(s, slices.DeleteFunc(slices.Clone(s.Brokers), isOther), false)
}

func check(s *admin.Snapshot, brokers []admin.Broker, isWhole bool) Health {
	h := Health{Level: Healthy}
	sum := s.Counted()
	h.Offline, h.BelowMinISR, h.UnderReplicated = sum.Offline, sum.BelowMinISR, sum.UnderReplicated
	h.Level, h.Why = h.judge(s, brokers, isWhole)
	return h
}

// judge returns only the most serious problem, which should be examined first.
func (h *Health) judge(s *admin.Snapshot, brokers []admin.Broker, isWhole bool) (Level, string) {
	var gone, cutOff, mute, paused []int32
	for _, b := range brokers {
		switch {
		case b.IsCutOff():
			cutOff = append(cutOff, b.ID)
		case s.Removed(&b):
		case !b.Registered:
			gone = append(gone, b.ID)
		case b.Error != "":
			mute = append(mute, b.ID)
		case b.HasPauses():
			paused = append(paused, b.ID)
		}
	}
	failover := s.Failover()
	misdirected := Misdirected(s)
	troubles := h.troubles(s)
	offline := troubles.Count(admin.Leaderless)
	lasting := troubles.Lasting()
	switch {
	case s.Problem != "":
		return Broken, s.Problem
	case failover.State == admin.FailoverLost:
		return Broken, s.DescribeLostFailover(failover, offline)
	case offline > 0:
		return Broken, admin.Leaderless.Count(offline) + neededBrokers(s, offline)
	case h.Offline > 0 && len(troubles) > 0:
		return Broken, troubles[0].String()
	case h.BelowMinISR > 0 && len(troubles) > 0 && troubles[0].Condition == admin.AwaitsFollower: // the ISR has not shrunk yet
		return Broken, troubles[0].String()
	case h.BelowMinISR > 0:
		return Broken, human.Plural(h.BelowMinISR, "partition") + " below min ISR: acks=all is refused"
	case lasting != nil && lasting.Condition.StopsReads():
		return Broken, lasting.String()
	case len(misdirected) > 0:
		return Broken, misdirected[0].String()
	case lasting != nil: // the leader will remove the follower from the ISR
		return Degraded, cmp.Or(describeStuck(s, lasting), lasting.String())
	case failover.State == admin.FailoverDoubtful:
		return Degraded, failover.Why
	case s.Controller < 0 && !s.Bare && !s.ControllerUnknown():
		return Degraded, "no controller"
	case len(gone) > 0 && !slices.ContainsFunc(gone, func(id int32) bool { return !new(admin.MustBroker(s, id)).IsHalted() }):
		return Degraded, brokersAre(s, gone) + "paused"
	case len(gone) > 0:
		return Degraded, brokersAre(s, gone) + "down"
	case len(cutOff) > 0:
		return Degraded, brokersAre(s, cutOff) + "cut off"
	case len(mute) > 0:
		return Degraded, fmt.Sprintf("%s %s", admin.NodeNames(mute), admin.MustBroker(s, mute[0]).Error)
	case h.UnderReplicated > 0:
		return Degraded, human.Plural(h.UnderReplicated, "partition") + " under-replicated"
	case len(paused) == 1:
		return Degraded, brokersAre(s, paused) + "paused as a follower"
	case len(paused) > 0:
		return Degraded, brokersAre(s, paused) + "paused as followers"
	case isWhole && s.FailedCoordinators() > 0:
		return Degraded, s.DescribeServing()
	case s.HasSilentZooKeeper():
		return Unjudged, s.FoundZooKeeper.Problem()
	case s.Counted().Opaque > 0 && slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.Storage.Replication != admin.ByISR }):
		return Unjudged, "Apache's rules for replicas do not apply to " + human.Plural(s.Counted().Opaque, "partition")
	case s.Counted().Opaque > 0:
		return Unjudged, "the brokers report no replicas of " + human.Plural(s.Counted().Opaque, "partition")
	}
	return Healthy, ""
}

// describeStuck returns "1 partition waits for broker-2", or "" if the followers of a trouble are unknown.
func describeStuck(s *admin.Snapshot, t *Trouble) string {
	stuck := map[int32]bool{}
	for _, at := range t.Partitions {
		p, _ := s.Partition(at)
		for _, id := range p.ISR {
			if id != p.Leader && s.IsNotFetching(at.Topic, p, id) {
				stuck[id] = true
			}
		}
	}
	if len(stuck) == 0 {
		return ""
	}

	verb := " wait for "
	if len(t.Partitions) == 1 {
		verb = " waits for "
	}
	return human.Counted(len(t.Partitions), "partition") + verb + NameBrokers(s, slices.Sorted(maps.Keys(stuck)))
}

// troubles reads only the partitions whose states can change the health.
func (h *Health) troubles(s *admin.Snapshot) Troubles {
	switch {
	case h.Offline > 0:
		hasLeaders := func(t *admin.Topic) bool { return t.Totals().Offline == 0 }
		return troublesAmong(s, slices.DeleteFunc(slices.Clone(s.Topics), hasLeaders), func(p *admin.Partition) bool {
			return p.Leader < 0
		})
	case s.Counted().Stalled > 0, slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return b.IsApart() }):
		return TroublesOf(s)
	case h.BelowMinISR > 0 && slices.ContainsFunc(s.Brokers, func(b admin.Broker) bool { return b.IsUnnoticed() }):
		return TroublesOf(s)
	}
	return nil
}

// neededBrokers names the brokers that must return before the offline partitions, or some of them, get leaders again.
func neededBrokers(s *admin.Snapshot, offline int) string {
	awaited, waiting := s.Awaited()
	brokers := slices.Sorted(maps.Keys(awaited))
	if len(brokers) == 0 || len(brokers) > 3 || slices.ContainsFunc(brokers, s.IsEmptied) { // the rescue of its records comes first
		return ""
	}
	words := ": " + admin.NodeNames(brokers) + " must return first"
	if waiting < offline {
		words += " for " + human.Count(int64(waiting)) + " of them"
	}
	return words
}

// With returns the health after an urgent finding. One about an application, Kafka Connect or the user's login changes nothing.
func (h Health) With(f *admin.Finding) Health {
	kind := f.Kind.Subject()
	isOfCluster := kind == admin.OfCluster || kind == admin.OfBroker || f.Kind == admin.Uncreatable
	if h.Impaired() || !f.Urgent || !isOfCluster || f.Subject == admin.Login || f.Subject == connectstate.ConnectSubject {
		return h
	}

	h.Level, h.Why = Degraded, f.Subject+": "+f.Summary
	if f.Stopped || f.Kind == admin.Uncreatable {
		h.Level = Broken
	}
	return h
}
