package failover

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// state is one look of the lane of the writes, with the number of its partitions over time.
type state struct {
	label      string
	look       ui.Span
	conditions []admin.Condition
	steps      []outage.Step
}

// allStates has the worst state first. The steps of an ordinary failover are one.
var allStates = []state{
	{label: admin.Leaderless.Label(), look: noLeader, conditions: []admin.Condition{admin.Leaderless}},
	{label: admin.TooFewInSync.Label(), look: noLeader, conditions: []admin.Condition{admin.TooFewInSync}},
	{label: admin.StaleLeader.Label(), look: ui.Span{Role: themes.Bad, Text: "?"}, conditions: []admin.Condition{admin.StaleLeader}},
	{label: "stopped", look: waiting, conditions: []admin.Condition{admin.AwaitsElection, admin.UnawareLeader, admin.AwaitsFollower}},
	{label: admin.ConditionUnknown.Label(), look: unknown, conditions: []admin.Condition{admin.ConditionUnknown}},
}

// States has the states of the partitions over time, without internal topics. A dead rack has many partitions, so they are summed up only
// after a change. The zero value has none.
type States struct {
	seen          []state
	stopped       []outage.Step // the partitions that take no writes
	isHiddenByCut bool

	begin   time.Time
	outages outage.History
}

// Fill sets the states for the outages since a time.
func (s *States) Fill(outages outage.History, begin time.Time) {
	if outages.HasSameSpans(s.outages) && begin.Equal(s.begin) {
		return
	}
	*s = States{begin: begin, outages: outages}
	if begin.IsZero() {
		return
	}

	shown := outages.Since(begin).Notable().WithoutHandovers().OfUsers()
	for _, one := range allStates {
		if one.steps = shown.In(one.conditions...).Steps(); len(one.steps) > 0 {
			s.seen = append(s.seen, one)
		}
	}
	s.isHiddenByCut = slices.ContainsFunc(shown.Spans, func(span outage.Span) bool { return span.IsOfCut })
	s.stopped = stoppedSteps(shown)
}

// stoppedSteps leaves out a cut-off leader, which may accept writes.
func stoppedSteps(h outage.History) []outage.Step {
	return h.Where(func(s *outage.Span) bool { return s.Condition.Fails() && s.Condition != admin.StaleLeader }).Steps()
}

// Begin returns the beginning of the axis, or zero if there is nothing to show.
func (s *States) Begin() time.Time { return s.begin }

// OpenID returns the argument of the screen that lists the partitions which fail now, or "".
func (s *States) OpenID() string {
	var all []string
	for _, one := range s.seen {
		for i := 0; one.steps[len(one.steps)-1].Partitions > 0 && i < len(one.conditions); i++ {
			all = append(all, string(one.conditions[i]))
		}
	}
	return strings.Join(all, ",")
}

// addTo draws the states into a lane. Its result counts the partitions at the shown time, or else names the worst state so far. A state
// that is unknown is left out in its first moment, unless a cut has caused it.
func (s *States) addTo(l *lane, now time.Duration, shown time.Time) {
	var past []state
	for _, one := range s.seen {
		if one.look == unknown && now-one.steps[0].At.Sub(s.begin) < outage.NotablyUnknown && !s.isHiddenByCut {
			continue
		}
		for _, p := range standstills(one.steps, 1, s.begin) {
			l.add(max(p.from, 0), min(p.to, max(now, p.from+1)), one.look)
		}
		if !one.steps[0].At.After(shown) {
			past = append(past, one)
		}
	}

	present := slices.DeleteFunc(slices.Clone(past), func(one state) bool { return partitionsAt(one.steps, shown) == 0 })
	switch {
	case len(present) > 0:
		l.result = s.count(present, shown)
	case len(past) > 0:
		l.result = []ui.Line{ui.Line{past[0].look}.Dim(" " + past[0].label)}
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
		if each = append(each, text); one.look.Text == unknown.Text {
			summed = append(summed, text)
		}
	}

	look := present[0].look
	for _, texts := range [][]string{each, summed, summed[:min(len(summed), 1)]} {
		all = append(all, ui.Line{look}.Add(look.Role, " "+strings.Join(texts, ", ")))
	}
	return all
}

func partitionsAt(steps []outage.Step, at time.Time) int {
	until, _ := slices.BinarySearchFunc(steps, at.Add(1), func(s outage.Step, at time.Time) int { return s.At.Compare(at) })
	if until == 0 {
		return 0
	}
	return steps[until-1].Partitions
}
