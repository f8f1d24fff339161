package source

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
)

// maxWaits limits the spans of clients. Beyond it, the shorter half is dropped.
const maxWaits = 2000

// addWait takes the events of test clients and of the proxy. They report a wait when it has lasted a moment, and again at its end.
func addWait(l *list, e *admin.Event) {
	if e.Kind() == admin.KindExit {
		endWaitsOf(l, e)
	}
	if e.Kind() != admin.KindWriteStall && e.Kind() != admin.KindReadStall {
		return
	}

	w := waits.Of(*e)
	if w.From.IsZero() { // the event has only its length
		w.From, w.Seconds = e.At.Add(-e.Waited().For), e.Waited().For.Seconds()
	}
	next := failure.OfWait(w)
	next.Nodes = []string{e.By} // the reporter, whose exit ends the wait
	isSameClient := func(s *failure.Span) bool {
		isSamePlace := slices.Equal(s.Partitions, next.Partitions) || e.Subject == w.Client // then one wait stands for all partitions
		return keyOf(s) == keyOf(&next) && isSamePlace && slices.Equal(s.Nodes, next.Nodes)
	}
	hasEnded := func(s failure.Span) bool {
		return isSameClient(&s) && !s.IsOpen() && !s.Begin().Before(w.From) && s.To.Moment().After(w.From)
	}
	if w.Open && slices.ContainsFunc(l.spans, hasEnded) {
		return
	}

	l.spans = slices.DeleteFunc(l.spans, func(s failure.Span) bool { return isSameClient(&s) && (s.IsOpen() || s.Begin().Equal(w.From)) })
	l.add(next)
	dropShortWaits(l)
}

func endWaitsOf(l *list, exit *admin.Event) {
	for i := range l.spans {
		if s := &l.spans[i]; s.Wait != nil && s.IsOpen() && slices.Contains(s.Nodes, exit.Subject) && exit.At.After(s.Begin()) {
			l.close(s, failure.After(exit.At))
		}
	}
}

func dropShortWaits(l *list) {
	if len(l.spans) <= maxWaits {
		return
	}
	isEnded := func(s *failure.Span) bool { return s.Wait != nil && !s.IsOpen() }
	ended := l.spans.Where(isEnded)
	if len(ended) <= maxWaits {
		return
	}
	slices.SortStableFunc(ended, func(a, b failure.Span) int { return cmp.Compare(b.Wait.Seconds, a.Wait.Seconds) })
	l.spans = append(l.spans.Where(func(s *failure.Span) bool { return !isEnded(s) }), ended[:maxWaits/2]...)
}
