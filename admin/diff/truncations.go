package diff

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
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
	return admin.Event{
		At: t.At, Kind: admin.KindLost, Subject: t.String(), New: human.Plural(int(t.Lost()), "acknowledged record"),
		Note: fmt.Sprintf("the end went back from at least %d to %d under %s", t.To, t.From, admin.NodeName(t.Leader)),
	}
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
		if e.Kind == admin.KindISR && lost[e.Subject] > 0 {
			e.Note += "; the partition has lost records"
		}
	}
}
