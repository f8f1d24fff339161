package lanes

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/apps"
	"kdrill/admin/waits"
	"kdrill/internal/human"
)

// Clients returns a lane for each application that had to wait between two times, the longest wait first. Clients with the same name share a lane.
func Clients(all []apps.Client, from, to time.Time) (lanes []Lane) {
	named := map[string]*Lane{}
	most := map[string]waits.Wait{}
	for i := range all {
		c := &all[i]
		add := func(s waits.Wait, end time.Time) {
			if end.Before(from) || s.From.After(to) {
				return
			}
			name := c.Name()
			if named[name] == nil {
				named[name] = &Lane{Name: name}
			}
			is := ClientStall
			if s.Does == "read" {
				is = ReadStall
			}
			named[name].Spans = append(named[name].Spans, Span{From: later(s.From, from), To: end, Is: is})
			if s.Seconds = end.Sub(s.From).Seconds(); s.Seconds > most[name].Seconds {
				most[name] = s
			}
		}
		for _, s := range c.Stalls {
			add(s, s.End())
		}
		for _, s := range c.Waits {
			add(s, to)
		}
	}
	for name, l := range named {
		slices.SortStableFunc(l.Spans, func(a, b Span) int { return cmp.Or(cmp.Compare(rank(a.Is), rank(b.Is)), a.From.Compare(b.From)) })
		l.Note = most[name].Does + " " + human.Seconds(most[name].Took()) + "  " + most[name].Partition.String()
		lanes = append(lanes, *l)
	}
	slices.SortFunc(lanes, func(a, b Lane) int { return cmp.Or(cmp.Compare(longest(b), longest(a)), cmp.Compare(a.Name, b.Name)) })
	return lanes
}
