// Package outage records how many partitions were in which condition, and for how long.
//
// [History.With] takes the snapshots of a cluster in their order. All values are immutable.
package outage

import (
	"slices"
	"time"

	"kdrill/admin"
)

// History has the latest outages, sorted by the time at which they were first seen.
type History []Outage

// keptOutages limits the outages that have ended.
const keptOutages = 32

// With returns the history after a snapshot with these troubles.
func (h History) With(s *admin.Snapshot, troubles admin.Troubles, now time.Time) History {
	h = h.trimmed()
	for i := range h {
		if h[i].IsOpen() && troubles.Count(h[i].Condition) == 0 && s.Problem == "" { // silence ends no outage
			h[i].end(s, now)
		}
	}
	for _, t := range troubles {
		i := slices.IndexFunc(h, func(o Outage) bool { return o.Condition == t.Condition && o.IsOpen() })
		if i < 0 {
			i = len(h)
			h = append(h, Outage{Condition: t.Condition, isPassing: true, earliest: h.lastEnd(t.Condition)})
		}
		h[i].follow(s, t, now)
	}
	return h
}

// trimmed returns a copy without the oldest outages that have ended.
func (h History) trimmed() History {
	excess := len(h) - keptOutages
	return slices.DeleteFunc(slices.Clone(h), func(o Outage) bool {
		if o.IsOpen() {
			return false
		}
		excess--
		return excess >= 0
	})
}

func (h History) lastEnd(c admin.Condition) time.Time {
	for _, o := range slices.Backward(h) {
		if o.Condition == c {
			return o.To
		}
	}
	return time.Time{}
}

// Notable returns the outages of a condition that were no steps of an ordinary failover, and had not ended at a time.
func (h History) Notable(c admin.Condition, at time.Time) (all []Outage) {
	const shortest = time.Second // kdrill learns of all steps of an election sooner
	for _, o := range h {
		isMeant := o.IsOpen() || o.To.After(at) && o.To.Sub(o.From) > shortest
		if o.Condition == c && o.IsNotable && isMeant {
			all = append(all, o)
		}
	}
	return all
}
