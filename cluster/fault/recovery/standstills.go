package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

// A partition can work, and still get no records: its producer may wait for a paused leader long after the election. No state shows
// that, but the end offsets do. A partition counts as written steadily if its end has grown for some seconds without a pause. If it
// then stands still from the beginning of a fault of one of its replicas, the fault is the likely cause.
//
// Growth across an election proves nothing, and neither does the first one after it: the new leader confirms the records that it has
// fetched before.

// Standstill is a time in which a steadily written partition got no record. To is its last reading without one.
type Standstill struct {
	Partition admin.TopicPartition `json:"partition"`
	From      time.Time            `json:"from"`
	To        time.Time            `json:"to"`
	IsOpen    bool                 `json:"open,omitempty"`

	cause *Clock
}

const (
	steadyFor = 3 * time.Second
	// steadyPause is the longest time without a record in a steady flow.
	steadyPause = 1500 * time.Millisecond
)

// flows follows the ends of a cluster that is small enough to be read whole.
type flows struct {
	byPartition map[admin.TopicPartition]flow
	standstills []Standstill
}

type flow struct {
	leader                int32
	end                   int64
	readAt                time.Time
	steadySince, grewAt   time.Time
	stillFrom, stillUntil time.Time // the first and the last reading without growth
	electedAt             time.Time // zero after the first growth
}

// next takes a reading of the partition's leader.
func (f flow) next(p *admin.Partition, at time.Time) flow {
	switch {
	case f.readAt.IsZero():
	case p.Leader != f.leader:
		f.electedAt = at
	case p.End <= f.end && f.stillFrom.Before(f.grewAt):
		f.stillFrom, f.stillUntil = at, at
	case p.End <= f.end:
		f.stillUntil = at
	case at.Sub(f.electedAt) < steadyPause:
		f.electedAt = time.Time{}
	case f.grewAt.IsZero() || f.isStill():
		f.steadySince, f.grewAt = at, at
	default:
		f.grewAt = at
	}
	f.leader, f.end, f.readAt = p.Leader, p.End, at
	return f
}

func (f flow) isStill() bool { return f.stillUntil.Sub(f.grewAt) > steadyPause }

func (w *flows) add(s *admin.Snapshot, status *cluster.Status, clocks []*Clock) {
	if s.Large() {
		w.byPartition = nil
		return
	}

	before := w.byPartition
	w.byPartition = make(map[admin.TopicPartition]flow, len(before))
	for _, t := range s.Topics {
		for i := 0; !t.Internal && i < len(t.Partitions); i++ {
			p, at := &t.Partitions[i], admin.TopicPartition{Topic: t.Name, Partition: t.Partitions[i].ID}
			f := before[at]
			if b, isKnown := s.Broker(p.Leader); isKnown && b.Serves() && p.End >= 0 && b.AllEndsAt.After(f.readAt) {
				f = f.next(p, b.AllEndsAt)
				w.follow(at, p, f, status.StoppedWriters[t.Name], clocks)
			}
			w.byPartition[at] = f
		}
	}
}

// follow begins, extends or ends the standstill of a partition. It also ends when kdrill stops a writer of the topic.
func (w *flows) follow(at admin.TopicPartition, p *admin.Partition, f flow, writerStopped time.Time, clocks []*Clock) {
	isStill := f.isStill() && f.grewAt.Sub(f.steadySince) >= steadyFor && writerStopped.Before(f.steadySince)
	i := slices.IndexFunc(w.standstills, func(s Standstill) bool { return s.IsOpen && s.Partition == at })
	switch {
	case i >= 0 && isStill:
		w.standstills[i].To = f.stillUntil
	case i >= 0:
		w.standstills[i].IsOpen = false
	case isStill:
		for _, c := range slices.Backward(clocks) {
			if slices.Contains(p.Replicas, c.Broker) && c.mayHaveStopped(f) {
				w.standstills = append(w.standstills, Standstill{at, f.grewAt, f.stillUntil, true, c})
				return
			}
		}
	}
}

// mayHaveStopped reports whether a flow has lasted until the fault, and has ended by the end of its failover.
func (c *Clock) mayHaveStopped(f flow) bool {
	begin := c.Fault.At
	if c.Late {
		begin = begin.Add(-outage.BeforeLeaving)
	}
	isInFailover := f.grewAt.Sub(c.Fault.At) < cmp.Or(c.Detected, c.Session)+outage.Polled && (c.Open() || f.grewAt.Before(c.OverAt))
	return f.stillFrom.After(begin) && begin.Sub(f.grewAt) < 2*outage.Polled && isInFailover
}

func (s Story) giveStandstills(all []Standstill, isLast bool) {
	for _, still := range all {
		if i := slices.IndexFunc(s.Records, func(r Record) bool { return r.Includes(still.cause) }); i >= 0 {
			if !still.cause.Late {
				still.From = later(still.From, still.cause.Fault.At)
			}
			still.IsOpen = still.IsOpen && !isLast
			s.Records[i].Standstills = append(s.Records[i].Standstills, still)
		}
	}
}
