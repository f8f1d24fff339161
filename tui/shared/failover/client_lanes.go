package failover

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// clientLanes has a lane for each client and group that has waited, the worst first.
func (c *Chart) clientLanes() (all []lane) {
	if c.late != nil {
		return c.late.pauseLanes(c.States.begin)
	}
	s := c.Story
	if s == nil {
		return nil
	}

	for _, w := range slices.SortedStableFunc(slices.Values(impact.Worst(waitsIn(s.Spans, s.AsOf))), impact.WorseFirst) {
		all = append(all, s.clientLane(w))
	}

	pauses := s.Spans.In(failure.NoCommit)
	slices.SortStableFunc(pauses, func(a, b failure.Span) int { return cmp.Compare(b.Length(s.AsOf).Likely, a.Length(s.AsOf).Likely) })
	for _, longest := range pauses {
		if !slices.ContainsFunc(all, func(l lane) bool { return l.name == longest.Name }) { // a measured wait says more than commits
			l := lane{name: longest.Name, usual: works}
			l.result = []ui.Line{ui.Plain("no commit ").Strong(longest.Length(s.AsOf).String()), ui.Plain("no commit")}
			l.addSpans(pauses.Of(longest.Name), s.Begin())
			all = append(all, l)
		}
	}
	return all
}

// clientLane draws all waits of a client. w is its worst.
func (s *Story) clientLane(w waits.Wait) lane {
	l := lane{name: cmp.Or(w.Client, "a client"), usual: works, result: timed(themes.Text, "waited", w.Took())}
	switch {
	case w.Open:
		l.result = append(timed(themes.Bad, "cannot "+w.Does+" for", w.Took()), plain(themes.Bad, "cannot "+w.Does)...)
	case w.Unfinished: // the proxy has lost sight of the client
		l.result = append(timed(themes.Text, "waited at least", w.Took()), timed(themes.Text, "at least", w.Took())...)
	}

	own := s.Spans.Of(w.Client).In(failure.CannotWrite)
	if w.Does == waits.Read {
		own = s.Spans.Of(w.Client).In(failure.CannotRead, failure.NoReader)
	}
	bars, overlapping := splitWaits(own, s.AsOf)
	l.addSpans(bars, s.Begin())
	first := len(l.parts)
	l.addSpans(overlapping, s.Begin())
	for i := first; i < len(l.parts); i++ {
		l.parts[i].look = catching
	}
	if exit, hasExited := s.Exits[w.Client]; hasExited {
		l.add(s.since(exit), forever, nothing)
	}
	return l
}

// splitWaits separates the waits that get a bar from those that would extend such a bar beyond its figure: a client waits for each of its
// partitions. The open waits come first, and then the longest.
func splitWaits(all failure.Spans, asOf time.Time) (bars, overlapping failure.Spans) {
	slices.SortStableFunc(all, func(a, b failure.Span) int { return cmp.Compare(b.Length(asOf).Likely, a.Length(asOf).Likely) })
	for _, wait := range slices.Concat(all.Open(), all.Where(func(s *failure.Span) bool { return !s.IsOpen() })) {
		if slices.ContainsFunc(bars, func(bar failure.Span) bool { return bar.Overlap(&wait, asOf) > 0 }) {
			overlapping = append(overlapping, wait)
		} else {
			bars = append(bars, wait)
		}
	}
	return bars, overlapping
}
