package waits

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
)

// History has the events that explain why the cluster made clients wait. Its zero value has none.
type History struct {
	events    []admin.Event
	bySubject map[string][]int // indices of events, by partition, topic or allPartitions
	faults    []period         // for applications
	starting  map[string]int   // the index of each broker's start, until it serves
	observed  outage.History
	premature map[int]bool // indices of the starts after which an event shows when the broker served
}

// allPartitions is the subject of events that may concern any partition.
const allPartitions = ""

// period is a time with a cause.
type period struct {
	from time.Time // zero if it is unknown
	seen time.Time // when kdrill first knew of it
	to   time.Time // zero while it lasts
	Part
}

// Past returns the history in the events of a cluster.
func Past(events iter.Seq[admin.Event]) History {
	h := History{bySubject: map[string][]int{}, starting: map[string]int{}, premature: map[int]bool{}}
	for e := range events {
		h.followStart(&e)
		switch subject, changesState := subjectOf(&e); {
		case changesState:
			h.bySubject[subject] = append(h.bySubject[subject], len(h.events))
			h.events = append(h.events, e)
		case e.Kind == admin.KindFault && e.New == "fail":
			part := Part{Cause: Injected, Why: "a fault was active: fail " + e.Extent}
			h.faults = append(h.faults, period{from: e.At, seen: e.At, Part: part})
		case e.Kind == admin.KindHealed && e.Subject == admin.Applications:
			for i := range h.faults {
				h.faults[i].to = cmp.Or(h.faults[i].to, e.At)
			}
		}
	}
	return h
}

// followStart finds the end of a broker's start, which may have to wait for its old session. In KRaft, a quick registration can go
// unseen, so the first answer becomes one.
func (h History) followStart(e *admin.Event) {
	start, isStarting := h.starting[e.Subject]
	switch {
	case e.Kind == admin.KindStarted && e.Broker() >= 0:
		h.starting[e.Subject] = len(h.events)
	case isStarting && (e.Kind == admin.KindJoined || e.Note == admin.AnswersAgain):
		e.Kind = admin.KindJoined
		h.premature[start] = true
		delete(h.starting, e.Subject)
	case e.Kind == admin.KindFault, e.Kind == admin.KindExit:
		delete(h.starting, e.Subject)
	}
}

// subjectOf returns the key of an event in History.bySubject.
func subjectOf(e *admin.Event) (subject string, changesState bool) {
	switch e.Kind {
	case admin.KindExit, admin.KindPaused, admin.KindSession, admin.KindStarted, admin.KindResumed, admin.KindJoined:
		return allPartitions, e.Broker() >= 0
	case admin.KindDown:
		return allPartitions, true
	case admin.KindObserver: // leaders may have changed unseen
		return allPartitions, e.Subject == admin.EventsMissed || e.Subject == admin.RecordingInterrupted
	case admin.KindOffline, admin.KindLeader, admin.KindISR, admin.KindTopicDeleted:
		return e.Subject, true
	}
	return "", false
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
