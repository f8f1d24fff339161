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
func (l *Ledger) leaves(e admin.Event, status *cluster.Status) (fault admin.Event, unordered bool) {
	if e.Kind != admin.KindSession {
		return fault, false
	}
	_, known := status.Node(e.Subject)
	isExplained := slices.ContainsFunc(l.clocks, func(c *Clock) bool { return c.Open() && c.Fault.HasSameTarget(e) })
	return unorderedFault(e.At, e.Subject, LeftCluster), status.Attached != nil && !known && !isExplained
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

func (l *Ledger) reportSymptoms(s *admin.Snapshot, status *cluster.Status) {
	if status.Attached == nil || s.At.Sub(l.symptomAt) < time.Second { // a clock starts when its event returns from the timeline
		return
	}
	for _, e := range findSymptoms(s, l.clocks) {
		l.symptomAt = s.At
		l.report(e)
	}
}

// Observe is [Ledger.Update] for an observer without a timeline: the events that follow from the evidence come back at once.
func (l *Ledger) Observe(e Evidence) {
	var pending []admin.Event
	if e.Event != nil {
		pending = l.Explain(*e.Event, e.Status)
	} else {
		pending = l.Update(e)
	}
	for ; len(pending) > 0; pending = pending[1:] {
		pending = append(pending, l.Update(Evidence{Event: &pending[0], Status: e.Status, Now: e.Now})...)
	}
}
