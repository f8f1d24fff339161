package source

import (
	"slices"

	"kdrill/admin/failure"
)

// list collects spans. A subject is in each state at most once at a time.
type list struct {
	spans      failure.Spans
	hasChanged bool
}

// key names a subject in a state.
type key struct {
	name, scope string
	state       failure.State
}

func keyOf(s *failure.Span) key { return key{s.Name, s.Scope, s.State} }

// last returns the latest span with a key, or nil. The pointer is valid until the next change.
func (l *list) last(k key) *failure.Span {
	for i := range slices.Backward(l.spans) {
		if keyOf(&l.spans[i]) == k {
			return &l.spans[i]
		}
	}
	return nil
}

// open returns the span with a key that lasts, or nil.
func (l *list) open(k key) *failure.Span {
	if s := l.last(k); s != nil && s.IsOpen() {
		return s
	}
	return nil
}

// begin adds a span, and reports whether it is news. It is not if the subject is in that state already, or has been since.
func (l *list) begin(s failure.Span) bool {
	known := l.last(keyOf(&s))
	if known != nil && (known.IsOpen() || known.To.Moment().After(s.Begin()) || known.Begin().Equal(s.Begin())) {
		return false
	}
	l.add(s)
	return true
}

func (l *list) add(s failure.Span) {
	l.spans, l.hasChanged = append(l.spans, s), true
}

// end ends the open span with a key, and reports whether there was one. It ignores a time from before that span.
func (l *list) end(k key, to failure.Time) bool {
	s := l.open(k)
	if s == nil || to.Moment().Before(s.Begin()) {
		return false
	}
	l.close(s, to)
	return true
}

func (l *list) close(s *failure.Span, to failure.Time) {
	s.To, l.hasChanged = to, true
}

// withdraw removes the open span with a key, because better evidence has disproved it.
func (l *list) withdraw(k key) {
	if l.open(k) != nil {
		l.spans, l.hasChanged = l.spans.Where(func(s *failure.Span) bool { return keyOf(s) != k || !s.IsOpen() }), true
	}
}

// eachOpen calls a function for each open span in one of some states. It may change the list.
func (l *list) eachOpen(do func(failure.Span), states ...failure.State) {
	for _, s := range l.spans.Where(func(s *failure.Span) bool { return s.IsOpen() && slices.Contains(states, s.State) }) {
		do(s)
	}
}
