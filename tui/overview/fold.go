package overview

import (
	"kdrill/cluster/drill/lanes"
	"kdrill/internal/human"
)

// fold joins the lanes of several clients. It shows their waits, and when none of them ran.
func fold(all []lanes.Lane) []lanes.Lane {
	if len(all) < 2 {
		return all
	}
	one := lanes.Lane{Name: human.Plural(len(all), "ended client")}
	away := ranges(all[0], true)
	var names []string
	for _, l := range all {
		names = append(names, l.Name)
		one.Spans = append(one.Spans, ranges(l, false)...)
		away = overlap(away, ranges(l, true))
	}
	one.Spans = append(away, one.Spans...)
	one.Note = "u shows " + human.And(names)
	return []lanes.Lane{one}
}

// ranges returns the times in which a client was away, or the others.
func ranges(l lanes.Lane, away bool) (some []lanes.Span) {
	for _, s := range l.Spans {
		if (s.Is == lanes.Away) == away {
			some = append(some, s)
		}
	}
	return some
}

// overlap returns the times that are in both lists.
func overlap(all, others []lanes.Span) (both []lanes.Span) {
	for _, whole := range all {
		for _, b := range others {
			a := whole
			if b.From.After(a.From) {
				a.From = b.From
			}
			if b.To.Before(a.To) {
				a.To = b.To
			}
			if a.From.Before(a.To) {
				both = append(both, a)
			}
		}
	}
	return both
}
