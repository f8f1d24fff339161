package fault

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/health"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// Rebuild returns the outages between two times. The history begins later if the recording does, or if the time exceeds
// [recording.MaxRebuilt].
func Rebuild(r recording.Source, from, to time.Time) (outage.History, error) {
	if to.Sub(from) > recording.MaxRebuilt {
		from = to.Add(-recording.MaxRebuilt)
	}
	var o Outages
	err := r.Moments(from, to, func(m recording.Moment) {
		seen := *m.Snapshot // the next moment overwrites its nodes
		seen.Brokers = slices.Clone(seen.Brokers)
		seen.Coordinators = slices.Clone(seen.Coordinators)
		o.Add(&seen, seen.Without(MissingIn(&seen, m.Status)...), m.Status)
	})
	return o.History, err
}

// OutagesDuring returns the recorded outages in the time of some waits, given the folder of a cluster. It returns none if the recording
// cannot be read, so that only the timeline explains the waits.
func OutagesDuring(dir string, all []waits.Wait) outage.History {
	if len(all) == 0 {
		return outage.History{}
	}
	r := recording.Of(dir)
	defer r.Close()
	from, to := waits.Extent(all)
	h, err := Rebuild(r, from, to)
	if err != nil {
		return outage.History{}
	}
	return h
}

// Outages collects the spans in which partitions took no writes. The supervisor, a console and a recording all feed one.
type Outages struct {
	outage.History
	paused    []string
	hindsight hindsight
}

// Add takes a snapshot as it was seen, and without its missing nodes.
func (o *Outages) Add(seen, s *admin.Snapshot, status *cluster.Status) {
	counted := outage.Counted(s)
	o.AddJudged(seen, counted, health.TroublesOf(counted), status, s.At)
}

// AddJudged is [Outages.Add] for a caller that has the result of [outage.Counted], and its troubles. The status dates the return of a
// paused node, which leaves no trace in the cluster.
func (o *Outages) AddJudged(seen, s *admin.Snapshot, troubles health.Troubles, status *cluster.Status, at time.Time) {
	o.History = o.hindsight.revise(o.History, seen, status)
	var paused []string
	for _, n := range cmp.Or(status, &cluster.Status{}).Nodes {
		if n.State == cluster.Paused {
			paused = append(paused, n.Name)
		} else if slices.Contains(o.paused, n.Name) && n.Since.Before(at) {
			at = n.Since
		}
	}
	o.paused = paused
	if at.Before(s.At) {
		at = afterChanges(s, at)
	}
	o.History = o.With(s, troubles, at)
}

// afterChanges moves a time behind the latest change of a leader or an ISR. A late snapshot shows more than the return of a paused node.
func afterChanges(s *admin.Snapshot, at time.Time) time.Time {
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if changed := t.Partitions[i].ChangedAt; changed.After(at) && changed.Before(s.At) {
				at = changed
			}
		}
	}
	return at
}
