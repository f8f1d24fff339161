package waits

import (
	"iter"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
)

// History has the periods in which the cluster made clients wait. Its zero value knows none.
type History struct {
	outages map[Partition][]period
	faults  []period // for applications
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
	h := History{outages: map[Partition][]period{}}
	away := map[string]time.Time{} // nodes that cannot lead, and since when
	for e := range events {
		switch e.Kind {
		case admin.KindExit, admin.KindPaused, admin.KindSession:
			if _, known := away[e.Subject]; known {
				break
			}
			if away[e.Subject] = e.At; e.Kind == admin.KindSession { // the node failed at some time before
				away[e.Subject] = time.Time{}
			}
		case admin.KindStarted, admin.KindResumed, admin.KindJoined:
			delete(away, e.Subject)
		case admin.KindOffline, admin.KindLeader, admin.KindISR:
			h.add(e, away)
		case admin.KindTopicDeleted, admin.KindDown:
			for at, all := range h.outages {
				if at.Topic == e.Subject || e.Kind == admin.KindDown {
					finish(all, e.At)
				}
			}
		case admin.KindFault:
			if e.New == "fail" {
				h.faults = append(h.faults, period{from: e.At, seen: e.At, Part: Part{Cause: Injected, Why: "a fault was active: fail " + e.Extent}})
			}
		case admin.KindHealed:
			if e.Subject == admin.Applications {
				finish(h.faults, e.At)
			}
		}
	}
	return h
}

// add adds a change of a partition.
func (h History) add(e admin.Event, away map[string]time.Time) {
	at := PartitionNamed(e.Subject)
	since, gone := away[e.Old]
	p := period{from: since, seen: e.At, to: e.At, Part: partOf(NoLeader)}
	switch e.Kind {
	case admin.KindOffline:
		if p.to = (time.Time{}); e.Note == admin.OnlyReplica {
			p.Part = Part{Cause: OneReplica, Why: "the partition has only one replica, and " + e.Old + " was away", Settings: "the replication factor of " + at.Topic}
		}
	case admin.KindLeader:
		if finish(h.outages[at], e.At) || !gone && e.Old != admin.NodeName(-1) { // a leader that only hands over leaves no gap
			return
		}
	default:
		left := slices.DeleteFunc(strings.Split(e.Old, ","), func(id string) bool { return slices.Contains(strings.Split(e.New, ","), id) })
		if len(left) == 0 || e.Old == "" || strings.Contains(e.Note, "no longer a replica") {
			return
		}
		p.from, p.Part = away["broker-"+left[0]], partOf(SlowReplica)
	}
	h.outages[at] = append(h.outages[at], p)
}

// finish ends the periods that still last, and reports whether there was one.
func finish(all []period, at time.Time) (found bool) {
	for i := range all {
		if all[i].to.IsZero() {
			all[i].to, found = at, true
		}
	}
	return found
}

// ExplainAll explains waits. Those of the cluster among them also explain the others.
func (h History) ExplainAll(all []Wait) []Wait {
	probed := map[Partition][]period{}
	for _, w := range all {
		if w.Cluster {
			probed[w.Partition] = append(probed[w.Partition], period{w.From, w.From, w.End(), partOf(w.rest())})
		}
	}
	all = slices.Clone(all)
	for i, w := range all {
		if len(w.Parts) == 0 {
			all[i] = h.explain(w, probed[w.Partition])
		}
	}
	return all
}
