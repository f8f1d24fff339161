package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/waits"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/failover"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// lane is one row on the time axis. It has either parts or columns.
type lane struct {
	name    string
	brief   string // a shorter name of a fault
	id      string // of a row that the cursor can reach
	rank    laneRank
	at      time.Duration // of the mark of a fault
	parts   []lanePart
	columns []column
	role    themes.Role // of the columns
	result  []ui.Line   // the longest variant first
	cause   string      // follows the result if there is room
	details []string    // follow the result, or get lines of their own
	below   []string    // those lines
	// detailRank is greater for details that get a line sooner.
	detailRank int
}

// column is a height for a time.
type column struct {
	period
	value int
}

// laneRank is greater for a lane that a small pane leaves out sooner.
type laneRank int

const (
	stateRank laneRank = iota
	faultRank
	quorumRank
	clientRank
)

func (l *lane) peak() (highest int) {
	for _, c := range l.columns {
		highest = max(highest, c.value)
	}
	return highest
}

func (l *lane) end() (last time.Duration) {
	for _, part := range l.parts {
		last = max(last, part.to)
	}
	return last
}

func (l *lane) length() (sum time.Duration) {
	for _, part := range l.parts {
		sum += part.to - part.from
	}
	return sum
}

// shifted moves a lane from the time of its own fault to that of the story.
func (l lane) shifted(by time.Duration) lane {
	l.at += by
	for i := range l.parts {
		l.parts[i].from += by
		l.parts[i].to += by
	}
	return l
}

type lanePart struct {
	period
	look ui.Span
}

// The looks of a lane's cells.
var (
	works    = ui.Span{Role: themes.Good, Text: themes.Works}
	down     = ui.Span{Role: themes.Bad, Text: themes.Dot}
	noLeader = ui.Span{Role: themes.Bad, Text: themes.Stopped}
	waiting  = ui.Span{Role: themes.Warn, Text: themes.Waits}
	catching = ui.Span{Role: themes.Warn, Text: themes.Rule}
	stopped  = ui.Span{Role: themes.Bad, Text: themes.Waits}
	mark     = ui.Span{Role: themes.Bad, Text: themes.Mark}
	nothing  = ui.Span{Text: " "}
	unknown  = ui.Span{Role: themes.Faint, Text: "?"}
)

func (l *lane) add(from, to time.Duration, look ui.Span) {
	if to > from {
		l.parts = append(l.parts, lanePart{period{from, to}, look})
	}
}

func timed(role themes.Role, text string, d time.Duration) []ui.Line {
	return []ui.Line{ui.Styled(role, text+" ").Strong(human.Seconds(d))}
}

func plain(role themes.Role, text string) []ui.Line { return []ui.Line{ui.Styled(role, text)} }

// lanesOf returns the lanes of the faults, of the states of the partitions, of the quorum and of the clients.
func (s *Screen) lanesOf(d *parts.Data) []lane {
	if d.Story == nil {
		return s.states.lanes(d)
	}
	var faults, quorum, clients []lane
	for _, j := range d.Story.Together {
		one := &failover.Story{Clock: j.Clock}
		now := max(d.Now.Sub(j.Fault.At), 1)
		delay := j.Fault.At.Sub(d.Story.Begin)
		faults = append(faults, faultLane(one, now).shifted(delay))
		if j.LedQuorum || j.Quorum > 0 {
			quorum = joinLane(quorum, electionLane(one, now).shifted(delay))
		}
	}
	if lost := minorityLane(d); len(lost.parts) > 0 {
		quorum = joinLane(quorum, lost)
	}
	if d.Snapshot.Failover().State == admin.FailoverLost { // the result of an earlier election is outdated
		quorum = slices.DeleteFunc(quorum, func(l lane) bool { return l.end() < d.Now.Sub(d.Story.Begin) })
	}
	for _, w := range d.Story.Waits {
		clients = append(clients, clientLane(d.Story, w, d.Now.Sub(d.Story.Begin)))
	}
	return slices.Concat(faults, unseenLanes(d), s.states.lanes(d), quorum, clients)
}

// unseenLanes has a lane for the beginning of a fault that nothing has observed, so that no empty row claims that all worked.
func unseenLanes(d *parts.Data) []lane {
	const moment = time.Second
	unseen := d.Outages.From.Sub(d.Story.Begin)
	if unseen < moment && !d.Story.Late {
		return nil
	}
	l := lane{name: "not seen", rank: clientRank, result: plain(themes.Dim, "earlier states are unknown")}
	if unseen < moment {
		l.result = plain(themes.Dim, "it may have failed earlier")
	}
	l.add(-2*time.Hour, max(unseen, 0), unknown)
	l.add(0, d.Now.Sub(d.Story.Begin)+time.Hour, nothing)
	return []lane{l}
}

// joinFaults returns one lane with the marks of several faults, and the progress of the last one.
func joinFaults(all []lane) lane {
	joined := lane{name: human.Plural(len(all), "fault"), rank: faultRank, result: all[len(all)-1].result}
	var others []lanePart
	for _, l := range all {
		joined.parts = append(joined.parts, l.parts[0])
		others = append(others, l.parts[1:]...)
	}
	joined.parts = append(joined.parts, others...)
	return joined
}

// joinLane adds the lane of a later fault, or continues the one with its name.
func joinLane(all []lane, later lane) []lane {
	i := slices.IndexFunc(all, func(l lane) bool { return l.name == later.name })
	if i < 0 {
		return append(all, later)
	}
	if len(later.parts) > 0 {
		later.parts = append(later.parts, all[i].parts...)
		all[i] = later
	}
	return all
}

// faultLane begins with the mark of a fault, and shows how long its node was away and caught up.
func faultLane(s *failover.Story, now time.Duration) lane {
	l := lane{name: s.What(), brief: s.WhatBriefly(), rank: faultRank}
	back := cmp.Or(s.Resumed, s.Returned)
	if s.Group != "" { // the group recovers without it
		back = cmp.Or(s.Resumed, s.Started)
	}
	l.add(0, 1, mark)
	if s.IsReplaced {
		l.add(0, s.OverAt.Sub(s.Fault.At), down)
		l.add(0, now+time.Hour, nothing)
		l.result = plain(themes.Dim, "until the next fault")
		return l
	}
	l.add(0, cmp.Or(back, now), down)
	if back > 0 && s.Broker >= 0 {
		l.add(back, cmp.Or(s.Took(), now), catching)
	}
	l.result = describeRecovery(s, back, now)
	if s.Unnoticed {
		l.cause = "no failover"
	}
	return l
}

func noticed(when string, d time.Duration) []ui.Line {
	return append(timed(themes.Text, "the cluster noticed it "+when, d), timed(themes.Text, "noticed "+when, d)...)
}

func describeRecovery(s *failover.Story, back, now time.Duration) []ui.Line {
	switch left := s.Left(s.Fault.At.Add(now)); {
	case s.InSync > 0:
		return timed(themes.Good, "in sync again after", s.InSync)
	case back > 0 && s.Open() && s.Broker >= 0:
		return plain(themes.Warn, s.DescribeReturn())
	case back > 0:
		return timed(themes.Good, "back after", back)
	case s.Started > 0:
		return plain(themes.Warn, "starting")
	case left > 0:
		return timed(themes.Warn, "its session ends in", left.Round(100*time.Millisecond))
	case s.Detected > 0 && !s.Late && (s.Heard || s.Group != ""): // kdrill has learnt it later
		return noticed("within", s.Detected)
	case s.Detected > 0 && !s.Late:
		return noticed("after", s.Detected)
	case s.Fault.Subject == admin.Applications:
		return plain(themes.Text, "the cluster is not affected")
	}
	return plain(themes.Text, "not repaired yet")
}

// clientLane draws all waits of a client. w is its worst.
func clientLane(s *failover.Story, w waits.Wait, now time.Duration) lane {
	l := lane{name: w.Client, rank: clientRank}
	if w.Open {
		from := w.From.Sub(s.Begin)
		l.add(from, now, stopped)
		l.result = timed(themes.Bad, "cannot "+w.Does+" for", max(now-from, 0))
		if share := failover.UnreadShare(&s.Clock, w); share != "" {
			l.cause = s.Fault.Subject + "'s" + share
		}
	} else {
		l.addWait(w, s.Begin)
		l.result = timed(themes.Text, "could not "+w.Does+" for", w.Took())
		l.cause = describeCauses(w)
	}
	hasFurtherWait := false
	for _, other := range s.EndedWaits {
		if other.Client == w.Client && other.Does == w.Does && s.Covers(other) {
			l.addWait(other, s.Begin)
			hasFurtherWait = hasFurtherWait || !other.Overlaps(w)
		}
	}
	if hasFurtherWait && !w.Open {
		l.result = append(timed(themes.Text, "could not "+w.Does+" for up to", w.Took()), timed(themes.Text, "longest wait", w.Took())...)
	}
	if exit, hasExited := s.Exits[w.Client]; hasExited {
		l.add(exit.Sub(s.Begin), now+time.Hour, nothing)
	}
	return l
}

func (l *lane) addWait(w waits.Wait, begin time.Time) {
	l.add(w.From.Sub(begin), w.End().Sub(begin), waiting)
}

// describeCauses divides a wait between its main cause in the cluster and the client's own delay.
func describeCauses(w waits.Wait) string {
	var own time.Duration
	var main waits.Part
	for _, part := range w.Parts {
		switch {
		case part.Cause == waits.MetadataAge, part.Cause == waits.RetryBackoff:
			own += part.Took()
		case part.Seconds > main.Seconds:
			main = part
		}
	}
	var causes []string
	if main.Seconds > 0 || own == 0 {
		causes = append(causes, cmp.Or(main.Cause.Words(), "cause unknown"))
	}
	if own > 0 {
		causes = append(causes, "client paused "+human.Seconds(own))
	}
	return strings.Join(causes, "; ")
}
