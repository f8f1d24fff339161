package recovery

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
	"kdrill/internal/stored"
)

// Archive is a recording, or the folder of a cluster.
type Archive interface {
	recording.Source
	// Stories returns the contents that the tracker has stored.
	Stories() ([][]byte, error)
}

// Load returns the stories of the faults in some events, the oldest first. The archive and the status may be nil. The status has the
// time until which the latest story is known.
func Load(a Archive, events []admin.Event, status *cluster.Status) (all []Story, err error) {
	isListed := map[string]bool{}
	for i := range events {
		if events[i].Kind == admin.KindFault {
			isListed[events[i].Fault] = false
		}
	}
	add := func(s Story) {
		s = s.Where(func(r *Record) bool {
			wasListed, exists := isListed[r.ID()]
			return exists && !wasListed
		})
		for _, c := range s.Clocks() {
			for _, id := range c.IDs() {
				isListed[id] = true
			}
		}
		if !s.IsZero() {
			all = append(all, s)
		}
	}

	saved, err := storedStories(a)
	for i, s := range saved {
		if i == 0 && status != nil && status.FaultsAt.After(s.AsOf) && slices.ContainsFunc(Clocks(status), s.Records[0].Clocks[0].isSame) {
			s = s.KnownUntil(status.FaultsAt)
		}
		add(s)
	}
	if slices.Contains(slices.Collect(maps.Values(isListed)), false) {
		for _, s := range convert(a, events, func(r Record) bool { return !isListed[r.ID()] }) {
			add(s)
		}
	}

	slices.SortStableFunc(all, func(a, b Story) int { return a.Begin().Compare(b.Begin()) })
	return all, err
}

// storedStory is the content of a file.
type storedStory struct {
	Story Story `json:"story"`
}

// storedStories returns the latest one first. It leaves out a damaged one, whose faults the timeline still has.
func storedStories(a Archive) (all []Story, err error) {
	if a == nil {
		return nil, nil
	}

	contents, err := a.Stories()
	for _, data := range contents {
		var file storedStory
		switch failed := stored.DecodeJSON(data, &file); {
		case stored.IsNewer(failed):
			err = failed
		case failed == nil && !file.Story.IsZero():
			all = append(all, file.Story)
		}
	}
	slices.SortStableFunc(all, func(a, b Story) int {
		return cmp.Or(b.AsOf.Compare(a.AsOf), b.Records[len(b.Records)-1].Fault.At.Compare(a.Records[len(a.Records)-1].Fault.At))
	})
	return all, err
}

// Resume continues the story of another process. The events give the clocks their private state again, and the story has all that only
// snapshots showed.
func (l *Ledger) Resume(s Story, events []admin.Event, status *cluster.Status) {
	former := s.Clocks()
	for _, e := range events {
		isOwn := slices.ContainsFunc(former, func(c Clock) bool { return slices.Contains(c.IDs(), e.Fault) })
		if e.Kind != admin.KindFault || isOwn {
			l.addEvent(e, cmp.Or(status, unsupervised))
		}
	}
	l.adopt(former)
	l.outages, l.asOf, l.ended = fault.Outages{History: s.Outages}, s.AsOf, nil

	for i := range s.Records {
		r := &s.Records[i]
		for _, still := range r.Standstills {
			still.cause, still.IsOpen = &r.Clocks[0], false
			l.flows.standstills = append(l.flows.standstills, still)
		}
		for _, p := range r.NoQuorum {
			if n := len(l.noQuorum); n == 0 || p.From.After(l.noQuorum[n-1].From) {
				l.noQuorum = append(l.noQuorum, p)
			}
		}
	}
}

// adopt takes from another process what it has measured. The figures of a fault that has ended there are final.
func (l *Ledger) adopt(former []Clock) {
	for _, c := range l.clocks {
		i := slices.IndexFunc(former, c.isSame)
		if i < 0 {
			continue
		}

		f := &former[i]
		c.Session, c.Idleness = cmp.Or(f.Session, c.Session), f.Idleness
		c.Late, c.Heard, c.Unseen = f.Late, f.Heard, f.Unseen
		c.Detected, c.Gone = cmp.Or(f.Detected, c.Detected), cmp.Or(f.Gone, c.Gone)
		if f.Group != "" {
			c.Consumer, c.ReadStall = f.Consumer, max(c.ReadStall, f.ReadStall)
		}
		if !f.Open() && !c.Open() && f.IsReplaced == c.IsReplaced {
			c.Times, c.Progress, c.Answer, c.gaps = f.Times, f.Progress, f.Answer, nil
			c.isFinal = f.Answer != outage.Answer{} && !f.Answer.IsOpen()
			c.completeReturn()
		}
	}
}

// latest returns the story of the last fault in some events.
func latest(a Archive, events []admin.Event) Story {
	var id string
	for i := range events {
		if events[i].Kind == admin.KindFault {
			id = events[i].Fault
		}
	}
	isLast := func(r Record) bool {
		return slices.ContainsFunc(r.Clocks, func(c Clock) bool { return slices.Contains(c.IDs(), id) })
	}

	all, _ := storedStories(a) // the timeline has the faults, too
	if len(all) == 0 || !slices.ContainsFunc(all[0].Records, isLast) {
		all = append(convert(a, events, isLast), Story{})
	}
	return all[0]
}
