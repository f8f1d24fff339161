package diff

import (
	"fmt"
	"slices"

	"kdrill/admin"
)

// diffTruncations adds the losses that were observed after prev.
func diffTruncations(prev, next *admin.Snapshot, add func(admin.Event)) {
	for _, t := range next.Truncations {
		if t.Lost() == 0 || t.At.Before(prev.At) || slices.ContainsFunc(prev.Truncations, t.SameLoss) {
			continue
		}
		add(LossEvent(t))
	}
}

// LossEvent returns the event of a truncation that has cost records.
func LossEvent(t admin.Truncation) admin.Event {
	why := fmt.Sprintf("the end went back from at least %d to %d under %s", t.To, t.From, admin.NodeName(t.Leader))
	return admin.Event{At: t.At, Subject: t.String(), Detail: admin.Lost{Records: t.Lost(), Why: why}}
}

// markLosses extends the events of replicas that return to a partition with a loss. "Back in sync" alone would read as a
// full recovery.
func markLosses(events []admin.Event, truncations []admin.Truncation) {
	lost := map[string]int64{}
	for _, t := range truncations {
		lost[t.String()] += t.Lost()
	}
	for i := range events {
		e := &events[i]
		if d, isOfISR := e.Detail.(admin.ISRChanged); isOfISR && lost[e.Subject] > 0 {
			d.Why += "; the partition has lost records"
			e.Detail = d
		}
	}
}
