package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
)

// clientWaits collects the waits that test clients and the proxy report.
type clientWaits struct {
	open    []admin.Event // their beginnings
	ended   []waits.Wait
	reasons waits.History
}

// maxWaits limits a story. Beyond it, the shorter half is dropped.
const maxWaits = 2000

// add takes the next event. Outside of a story, it only follows which waits are open, because they may last into the next one.
func (c *clientWaits) add(e *admin.Event, isInStory bool) {
	if isInStory {
		c.reasons.Add(e)
	}

	switch e.Kind {
	case admin.KindWriteStall, admin.KindReadStall:
		c.open = slices.DeleteFunc(c.open, func(o admin.Event) bool { return o.Kind == e.Kind && o.Subject == e.Subject && o.By == e.By })
		if w := waits.Of(*e); w.Open {
			c.open = append(c.open, *e)
		} else if isInStory {
			c.keep([]waits.Wait{w})
		}
	case admin.KindExit:
		c.open = slices.DeleteFunc(c.open, func(o admin.Event) bool {
			if o.By == e.Subject && isInStory {
				c.keep([]waits.Wait{unfinished(waits.Of(o), e.At)})
			}
			return o.By == e.Subject
		})
	}
}

// keep adds the waits that have ended.
func (c *clientWaits) keep(all []waits.Wait) {
	for _, w := range all {
		if !w.Open {
			c.ended = append(c.ended, w)
		}
	}
	if len(c.ended) > maxWaits {
		slices.SortStableFunc(c.ended, func(a, b waits.Wait) int { return cmp.Compare(b.Seconds, a.Seconds) })
		c.ended = c.ended[:maxWaits/2]
	}
}

func unfinished(w waits.Wait, at time.Time) waits.Wait {
	w.Open, w.Unfinished, w.Seconds = false, true, max(at.Sub(w.From).Seconds(), w.Seconds)
	return w
}

func (c *clientWaits) isOpen() bool { return len(c.open) > 0 }

// explained returns all waits, those that have ended with their causes.
func (c *clientWaits) explained(outages outage.History, asOf time.Time, isLast bool) []waits.Wait {
	var all []waits.Wait
	if len(c.ended) > 0 {
		all = c.reasons.With(outages).ExplainAll(c.ended)
	}
	for _, e := range c.open {
		w := waits.Of(e)
		if isLast {
			w = unfinished(w, asOf)
		}
		all = append(all, w)
	}
	return all
}

// giveWaits gives each wait to the fault whose outages explain it, or else to the latest one during it.
func (s Story) giveWaits(all []waits.Wait) {
	causes := make([]outage.Cause, len(s.Records))
	shares := make([]outage.History, len(s.Records))
	for i := range s.Records {
		causes[i], shares[i] = s.Records[i].Cause(), s.Records[i].Outages
	}

	for _, w := range all {
		during := Period{From: w.From}
		if !w.Open {
			during.To = w.End()
		}
		cause := outage.CauseOfWait(partitionOf(w), during.From, during.To, causes, shares)
		if cause < 0 { // another partition may hold up its connection
			cause = outage.CauseOfWait(admin.TopicPartition{}, during.From, during.To, causes, shares)
		}
		for i := len(causes) - 1; cause < 0 && i >= 0; i-- {
			if during.overlaps(causes[i].From, causes[i].To) {
				cause = i
			}
		}
		if cause >= 0 {
			s.Records[cause].Waits = append(s.Records[cause].Waits, w)
		}
	}
}

// WithWaits returns the story with the waits that clients have measured, instead of those on the timeline.
func (s Story) WithWaits(all []waits.Wait) Story {
	s.Records = slices.Clone(s.Records)
	for i := range s.Records {
		s.Records[i].Waits = nil
	}
	s.giveWaits(slices.DeleteFunc(slices.Clone(all), func(w waits.Wait) bool { return w.Cluster }))
	return s
}

func partitionOf(w waits.Wait) admin.TopicPartition {
	return admin.TopicPartition{Topic: w.Topic, Partition: w.Number}
}

// AllWaits returns the waits of all records. The partitions of a failed consumer wait, too, although it cannot report that.
func (s Story) AllWaits() (all []waits.Wait) {
	for i := range s.Records {
		r := &s.Records[i]
		all = append(all, r.Waits...)
		if r.Group != "" && r.Open() && r.Partitions > 0 {
			unread := max(r.AsOf.Sub(r.Fault.At), 0)
			all = append(all, waits.Wait{Client: r.Group, Does: waits.Read, From: r.Fault.At, Seconds: unread.Seconds(), Open: true})
		}
	}
	return all
}

// Worst returns the worst wait of each client for writes and for reads, the writers first, and then by name.
func Worst(all []waits.Wait) []waits.Wait {
	all = slices.Clone(all)
	slices.SortStableFunc(all, func(a, b waits.Wait) int {
		return cmp.Or(cmp.Compare(b.Does, a.Does), cmp.Compare(a.Client, b.Client), WorseFirst(a, b))
	})
	return slices.CompactFunc(all, func(a, b waits.Wait) bool { return a.Client == b.Client && a.Does == b.Does })
}

// WorseFirst sorts the open waits before the others, and then the longest first.
func WorseFirst(a, b waits.Wait) int {
	switch {
	case a.Open == b.Open:
		return cmp.Compare(b.Seconds, a.Seconds)
	case a.Open:
		return -1
	}
	return 1
}
