package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault/source"
	"kdrill/internal/human"
)

// Explain returns the events for the timeline that stand for one of the observer. It changes nothing.
//
// A broker that leaves without a fault gets one first, so that the event belongs to it. An election gets the time without a leader,
// which begins with the fault, and not with its detection.
func (l *Ledger) Explain(e admin.Event, status *cluster.Status) []admin.Event {
	status = cmp.Or(status, unsupervised)
	if d, isElection := e.Detail.(admin.LeaderChanged); isElection && d.To >= 0 && d.Why == "" {
		if since := l.sources.LeaderlessSince(&e); !since.IsZero() && e.At.After(since) {
			d.Why = human.Seconds(e.At.Sub(since)) + " without a leader"
			e.Detail = d
		}
	}
	if e.Kind() != admin.KindSession || status.Attached == nil {
		return []admin.Event{e}
	}

	_, isSupervised := status.Node(e.Subject)
	if isSupervised || slices.ContainsFunc(l.faults.open(), func(t *failure.Target) bool { return t.Event.HasSameTarget(e) }) {
		return []admin.Event{e}
	}
	return []admin.Event{source.Symptom(e.At, e.Subject, source.Left), e}
}

// reportSymptoms returns a fault for each silent broker and each stuck follower without an open one.
func (l *Ledger) reportSymptoms(s *admin.Snapshot, status *cluster.Status) (news []admin.Event) {
	if status.Attached == nil || s.At.Sub(l.symptomAt) < time.Second { // a fault is listed when its event returns from the timeline
		return nil
	}

	for i := range s.Brokers {
		e, hasOne := source.SymptomOf(s, &s.Brokers[i])
		if hasOne && !slices.ContainsFunc(l.faults.open(), func(t *failure.Target) bool { return t.Node() == e.Subject }) {
			e.At, l.symptomAt = l.faults.after(e.At, e.Subject), s.At
			news = append(news, e)
		}
	}
	slices.SortStableFunc(news, func(a, b admin.Event) int { return a.At.Compare(b.At) })
	return news
}

// after limits how far a symptom is dated back. Faults stay sorted, and those of one node do not overlap.
func (all faults) after(at time.Time, node string) time.Time {
	for _, t := range failure.TargetsOf(all) {
		at = failure.Later(at, t.Event.At.Add(time.Nanosecond))
		if t.Node() == node {
			at = failure.Later(at, t.End.At)
		}
	}
	return at
}
