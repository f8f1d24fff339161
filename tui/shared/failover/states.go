package failover

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// state is one look of the lane of the writes, with the number of its partitions over time.
type state struct {
	label  string
	states []failure.State
	spans  failure.Spans
	steps  []failure.Step
}

func (s *state) look() ui.Span { return lookOf(&s.spans[0]) }

// allStates has the worst state first. The steps of an ordinary failover are one.
var allStates = []state{
	{label: admin.Leaderless.Label(), states: []failure.State{failure.Offline}},
	{label: admin.TooFewInSync.Label(), states: []failure.State{failure.TooFewInSync}},
	{label: admin.StaleLeader.Label(), states: []failure.State{failure.StaleLeader}},
	{label: "stopped", states: []failure.State{failure.AwaitsElection, failure.UnawareLeader, failure.AwaitsFollower}},
	{label: admin.ConditionUnknown.Label(), states: []failure.State{failure.Unknown}},
}

// States has the states of the partitions over time, without internal topics. A dead rack has many partitions, so they are summed up only
// after a change. The zero value has none.
type States struct {
	seen          []state
	stopped       []failure.Step // the partitions that take no writes
	isHiddenByCut bool

	begin time.Time
	spans failure.Spans
}

// Fill sets the states for the spans since a time.
func (s *States) Fill(spans failure.Spans, begin time.Time) {
	if (failure.Failure{Spans: spans}).IsSame(failure.Failure{Spans: s.spans}) && begin.Equal(s.begin) {
		return
	}
	*s = States{begin: begin, spans: spans}
	if begin.IsZero() {
		return
	}

	shown := spans.In(failure.Conditions...).During(begin, time.Time{}).Notable().WithoutInternal()
	for _, one := range allStates {
		one.spans = shown.In(one.states...)
		if len(one.spans) > 0 {
			one.steps = one.spans.Steps()
			s.seen = append(s.seen, one)
		}
	}
	s.isHiddenByCut = slices.ContainsFunc(shown, func(span failure.Span) bool { return span.IsSuspect })
	s.stopped = stoppedSteps(shown)
}

// stoppedSteps leaves out a cut-off leader, which may accept writes.
func stoppedSteps(spans failure.Spans) []failure.Step {
	return spans.Where(func(s *failure.Span) bool { return s.State.Fails() && s.State != failure.StaleLeader }).Steps()
}

// Begin returns the beginning of the axis, or zero if there is nothing to show.
func (s *States) Begin() time.Time { return s.begin }

// OpenID returns the argument of the screen that lists the partitions which fail now, or "".
func (s *States) OpenID() string {
	var all []string
	for _, one := range s.seen {
		for i := 0; one.steps[len(one.steps)-1].Partitions > 0 && i < len(one.states); i++ {
			all = append(all, string(one.states[i]))
		}
	}
	return strings.Join(all, ",")
}

// addTo draws the states into a lane. Its result counts the partitions at the shown time, or else names the worst state so far. A state
// that is unknown is left out in its first moment, unless a cut has caused it.
func (s *States) addTo(l *lane, now time.Duration, shown time.Time) {
	var past []state
	for _, one := range s.seen {
		if one.look() == unknown && now-one.steps[0].At.Sub(s.begin) < failure.NotablyUnknown && !s.isHiddenByCut {
			continue
		}
		l.addSpans(one.spans, s.begin)
		if !one.steps[0].At.After(shown) {
			past = append(past, one)
		}
	}

	present := slices.DeleteFunc(slices.Clone(past), func(one state) bool { return partitionsAt(one.steps, shown) == 0 })
	switch {
	case len(present) > 0:
		l.result = s.count(present, shown)
	case len(past) > 0:
		l.result = []ui.Line{ui.Line{past[0].look()}.Dim(" " + past[0].label)}
	}
}

// count returns the numbers of partitions in some states, the longest variant first. The shorter ones sum up those that take no writes.
func (s *States) count(present []state, at time.Time) (all []ui.Line) {
	var each, summed []string
	if stopped := partitionsAt(s.stopped, at); stopped > 0 {
		summed = append(summed, human.Count(int64(stopped))+" stopped")
	}
	for _, one := range present {
		text := human.Count(int64(partitionsAt(one.steps, at))) + " " + one.label
		if each = append(each, text); one.look() == unknown || one.look() == doubtful {
			summed = append(summed, text)
		}
	}

	look := present[0].look()
	for _, texts := range [][]string{each, summed, summed[:min(len(summed), 1)]} {
		all = append(all, ui.Line{look}.Add(look.Role, " "+strings.Join(texts, ", ")))
	}
	return all
}

func partitionsAt(steps []failure.Step, at time.Time) int {
	until, _ := slices.BinarySearchFunc(steps, at.Add(1), func(s failure.Step, at time.Time) int { return s.At.Compare(at) })
	if until == 0 {
		return 0
	}
	return steps[until-1].Partitions
}
