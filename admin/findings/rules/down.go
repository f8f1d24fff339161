package rules

import (
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// hangsAfter is the silence from which a broker counts as hanging. The cluster gives up a dead broker sooner.
const hangsAfter = 30 * time.Second

// lateAtMost is the silence that an overloaded computer can cause. It is the deadline of "kdrill status".
const lateAtMost = 4 * time.Second

var down = Rule{
	Kind: admin.Down, broker: findDown,
	When: when("A broker is `down` if it has replicas and is no longer registered, or has not answered for %s. The problem is urgent "+
		"if partitions have stopped working, or may refuse writes. It is also urgent in these cases:\n"+
		"- The broker runs, but is cut off from ZooKeeper or the controllers.\n"+
		"- The broker still leads partitions, but has not answered, or has not received its usual writes, for %s.\n"+
		"- The broker still leads partitions, although other leaders have dropped it from their ISRs.\n"+
		"- The broker still leads partitions, and cannot be replaced, because ZooKeeper or the controllers have no quorum.",
		lateAtMost, hangsAfter),
	Twin: "a rolling restart, a broker that only kdrill cannot reach, and a pause of a broker with quiet topics, are risks",
}

func findDown(out *Report, s *admin.Snapshot, b *admin.Broker) {
	isGone := !b.Registered && s.Loads()[b.ID].Replicas > 0
	if !isGone && !s.IsSilent(b.ID) {
		return
	}
	h := harmOf(s, b)
	f := admin.Finding{Kind: admin.Down, Subject: admin.NodeName(b.ID), Urgent: len(h.failing)+h.doubtful > 0}
	if isGone {
		f.SetBeginning(s.DepartureOf(b))
		f.Summary = "it is no longer registered"
		replicas := human.Plural(s.Loads()[b.ID].Replicas, "replica")
		if len(health.InternalTopics(s)) > 0 {
			replicas += ", counting internal topics"
		}
		f.Evidence = []string{"The cluster no longer counts it as a member. It has " + replicas + "."}
		if b.IsStopped() { // without a quorum, the cluster may still count on it
			f.Summary = "not running"
			f.Evidence = []string{describeEnding(s.EndingOf(b.ID)) + " It has " + replicas + "."}
		}
		f.Advice = adviseReturn(s, b)
		if b.IsHalted() {
			f.Summary = "paused"
			f.Evidence = []string{"kdrill has paused its process. It has " + replicas + "."}
		}
		describeCutOff(s, &f, b, &h)
	} else {
		describeSilence(s, &f, b, &h)
	}
	if len(h.Partitions) > 0 {
		h.Coordinators[b.ID] = true
	} else if isGone && !b.IsCutOff() && h.unconfirmed == 0 {
		f.Summary += "; all its partitions still work"
	}
	h.describe(s, &f)
	f.Evidence = append(f.Evidence, describeLastDisk(b)...)
	if failure := s.FailureOf(b.ID); failure != nil {
		f.Evidence = append(f.Evidence, phrases.AbsenceSource(failure))
	}
	signal := out.add(f)
	signal.IsWeak = !f.Urgent && isOnlyLate(s, b)
	if f.Urgent { // otherwise it is not known to stop anything
		signal.Reach = h.Reach
	}
}

// isOnlyLate reports whether a member of the cluster has missed a deadline, but answered a moment ago.
func isOnlyLate(s *admin.Snapshot, b *admin.Broker) bool {
	return b.Registered && b.History.HasTimedOut && s.At.Sub(b.Answered) < lateAtMost
}

// describeCutOff corrects the finding about a broker that still runs.
func describeCutOff(s *admin.Snapshot, f *admin.Finding, b *admin.Broker, h *brokerHarm) {
	if !b.IsCutOff() {
		return
	}
	f.Summary = "it runs, but is cut off from " + s.MetadataStore()
	f.Urgent = f.Urgent || h.led > 0 || b.Error == admin.CutOff
	f.Evidence = append(f.Evidence, "It learns of no new leaders. Records that it accepts are lost if another broker takes over.")
	if !b.IsMissing() {
		f.Advice = "Restore its connection to " + s.MetadataStore() + ". It cannot start without one."
	}
}

// describeSilence fills in the finding about a member of the cluster that does not answer.
func describeSilence(s *admin.Snapshot, f *admin.Finding, b *admin.Broker, h *brokerHarm) {
	silentSince := b.History.FailingSince
	if !silentSince.Before(s.Looks.Last()) { // otherwise it may have answered between two calls of "status"
		f.Since = silentSince
	}
	f.Summary = "it does not answer"
	f.Evidence = []string{"The cluster still counts it as a member, but it " + b.Error + "."}
	f.Advice = adviseRestart(s, "Look at its log and its host. If it hangs, restart it.")
	isReached := !b.Answered.IsZero() || b.History.AcceptsConnections
	withoutWrite := s.At.Sub(b.History.WritesStoppedAt)
	haveWritesStopped := !b.History.WritesStoppedAt.IsZero() && withoutWrite >= hangsAfter
	hasStopped := haveWritesStopped || (isReached && !silentSince.IsZero() && s.At.Sub(silentSince) >= hangsAfter)
	isISRFrozen := s.Failover().State == admin.FailoverLost
	f.Urgent = f.Urgent || h.led > 0 && (h.outOfSync > 0 || hasStopped || isISRFrozen)
	switch {
	case h.outOfSync > 0 && !isISRFrozen:
		f.Evidence = append(f.Evidence, "Other leaders have dropped it from the ISR of "+human.Plural(h.outOfSync, "partition")+".")
	case isISRFrozen:
		f.Evidence = append(f.Evidence, "Without "+s.MetadataStore()+", it can neither leave an ISR nor be replaced as a leader.")
	case haveWritesStopped:
		stopped := "Its followers show that steady writes stopped " + human.Age(withoutWrite) + " ago."
		f.Evidence = append(f.Evidence, "It accepts connections. "+stopped)
		const advice = "Look at its disks and its log: a disk that stalls blocks its request threads. If it hangs, restart it."
		f.Advice = adviseRestart(s, advice)
	case b.History.AcceptsConnections:
		f.Evidence = append(f.Evidence, "It accepts connections, and no leader has dropped it from an ISR.")
	default:
		f.Evidence = append(f.Evidence, "No leader has dropped it from an ISR, so perhaps only this computer cannot reach it.")
	}
	if h.outOfSync == 0 && !isISRFrozen && !isReached {
		f.Advice = "Check that clients can reach its advertised address, " + b.Address() + " (advertised.listeners, kdrill doctor). " +
			"If it has died, the cluster drops it within a minute."
	}
	if b.IsHalted() {
		f.Advice = adviseReturn(s, b)
	} else if f.Urgent {
		f.Remedy = electAwayIfPossible(s, b.ID)
	}
}

// describeLastDisk returns a line if the disk of a broker was full when it last answered.
func describeLastDisk(b *admin.Broker) []string {
	n := len(b.History.Disk)
	if n == 0 || usedShare(b.History.Disk[n-1].Volume) < fullShare {
		return nil
	}
	used := human.Percent(int(100 * usedShare(b.History.Disk[n-1].Volume)))
	return []string{"Its disk was " + used + " full when it was last read."}
}
