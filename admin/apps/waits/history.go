package waits

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"kdrill/admin"
)

// History has the events that explain why the cluster made clients wait. Its zero value has none.
type History struct {
	timeline failures
	observed []Outage
	faults   []period // for applications
}

// period is a time with a cause.
type period struct {
	from time.Time // zero if it is unknown
	seen time.Time // when kdrill first knew of it
	to   time.Time // zero while it lasts
	Part
}

// Past returns the history in the events of a cluster.
func Past(events iter.Seq[admin.Event]) History {
	var h History
	for e := range events {
		h.Add(&e)
	}
	return h
}

// Add takes the next event. Copies of the history share it.
func (h *History) Add(e *admin.Event) {
	h.timeline.add(e)
	switch {
	case e.Faulted().Verb == "fail":
		part := Part{Cause: Injected, Why: "a fault was active: fail " + e.Faulted().Extent}
		h.faults = append(h.faults, period{from: e.At, seen: e.At, Part: part})
	case e.Kind() == admin.KindHealed && e.Subject == admin.Applications:
		for i := range h.faults {
			h.faults[i].to = cmp.Or(h.faults[i].to, e.At)
		}
	}
}

// ExplainAll explains waits. Those of the cluster among them also explain the others.
func (h History) ExplainAll(all []Wait) []Wait {
	probed := map[Partition][]period{}
	for _, w := range all {
		if w.Cluster {
			probed[w.Partition] = append(probed[w.Partition], period{from: w.From, seen: w.From, to: w.End(), Part: partOf(w.rest())})
		}
	}
	all = slices.Clone(all)
	observed := h.spansOf(all)
	outages := map[Partition][]period{}
	for i, w := range all {
		if len(w.Parts) > 0 {
			continue
		}
		if _, isReplayed := outages[w.Partition]; !isReplayed {
			outages[w.Partition] = h.outages(w.Partition, observed[w.Partition])
		}
		all[i] = h.explain(w, outages[w.Partition], probed[w.Partition])
	}
	return all
}
