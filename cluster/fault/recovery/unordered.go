package recovery

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// On a cluster that kdrill did not start, only its symptom shows a fault: a broker leaves, falls silent, or stops fetching.

const (
	byRecording = "recording" // the source of these faults
	stuckScope  = "replication"
	silentNote  = "does not answer"
	silentAfter = 5 * time.Second // longer than a usual garbage collection
)

func unorderedFault(at time.Time, node, note string) admin.Event {
	return admin.Event{At: at, Kind: admin.KindFault, Subject: node, New: string(cluster.Mark), Note: note, By: byRecording}
}

func unordered(fault admin.Event) bool {
	return fault.New == string(cluster.Mark) && fault.By == byRecording
}

func (c *Clock) isStuckFollower() bool { return c.Fault.Scope == stuckScope }

// leaves returns a fault for a broker that leaves, unless one explains that. It comes before the event, so that this belongs to it.
func (t *Tracker) leaves(e admin.Event) (fault cluster.Event, unordered bool) {
	if e.Kind != admin.KindSession {
		return fault, false
	}
	status := t.supervisor.Status()
	_, known := status.Node(e.Subject)
	isExplained := slices.ContainsFunc(t.clocks, func(c *Clock) bool { return c.Open() && c.Fault.HasSameTarget(e) })
	return cluster.Event(unorderedFault(e.At, e.Subject, "left the cluster")), status.Attached != nil && !known && !isExplained
}

// findSymptoms returns a fault for each silent broker and each stuck follower without an open one.
func findSymptoms(s *admin.Snapshot, clocks []*Clock) (all []admin.Event) {
	for i := range s.Brokers {
		b := &s.Brokers[i]
		isExplained := slices.ContainsFunc(clocks, func(c *Clock) bool { return c.Open() && c.Broker == b.ID })
		switch {
		case isExplained, !b.Registered, s.Problem != "":
		case b.History.AcceptsConnections && s.At.Sub(b.History.FailingSince) >= silentAfter:
			all = append(all, unorderedFault(s.At, admin.NodeName(b.ID), silentNote))
		case s.HasStuckFollower(b.ID):
			e := unorderedFault(afterClocks(s.StuckSince(b.ID), b.ID, clocks), admin.NodeName(b.ID), "stopped fetching")
			e.Scope = stuckScope
			all = append(all, e)
		}
	}
	slices.SortStableFunc(all, func(a, b admin.Event) int { return a.At.Compare(b.At) })
	return all
}

// afterClocks limits how far a broker's fault is dated back. Clocks stay sorted, and those of one broker do not overlap.
func afterClocks(at time.Time, broker int32, clocks []*Clock) time.Time {
	for _, c := range clocks {
		at = later(at, c.Fault.At.Add(atOnce))
		if c.Broker == broker {
			at = later(at, c.OverAt)
		}
	}
	return at
}

// checkSymptom notes when a silent broker answers again, or a stuck follower fetches.
func (c *Clock) checkSymptom(s *admin.Snapshot, b *admin.Broker, since time.Duration) {
	hasEnded := unordered(c.Fault) && c.Fault.Note == silentNote && c.Gone == 0
	if c.isStuckFollower() {
		hasEnded = !s.HasStuckFollower(b.ID) && (c.Synced == c.ToSync || s.IsCatchingUp(b.ID))
	}
	if hasEnded && b.Serves() {
		first(&c.Resumed, since)
	}
}

func (t *Tracker) recordSymptoms(s *admin.Snapshot, status *cluster.Status) {
	if status.Attached == nil || s.At.Sub(t.symptomAt) < time.Second { // a clock starts when its event returns from the timeline
		return
	}
	for _, e := range findSymptoms(s, t.clocks) {
		t.symptomAt = s.At
		t.supervisor.Record(cluster.Event(e))
	}
}

// Symptoms has the clocks of silent brokers and stuck followers, for an observer without a supervisor.
type Symptoms []*Clock

// Add takes the next snapshot. It drops the clock of a broker that has left, which [Follow] continues from the events.
func (all *Symptoms) Add(s *admin.Snapshot) {
	for _, c := range *all {
		if c.Open() {
			c.onSnapshot(s, cluster.NodeStatus{})
		}
		if finished(c) {
			c.OverAt = c.Fault.At.Add(c.Took())
		}
	}

	*all = slices.DeleteFunc(*all, func(c *Clock) bool { return c.Gone > 0 || (!c.Open() && len(*all) > maxRemembered) })
	for _, e := range findSymptoms(s, *all) {
		*all = append(*all, newClock(e, s, cluster.NodeStatus{}))
	}
}
