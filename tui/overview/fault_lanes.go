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

// lane is one row on the time axis of a fault.
type lane struct {
	name   string
	parts  []lanePart
	result ui.Line
	cause  string // follows the result if there is room
	rank   laneRank
}

// laneRank is greater for a lane that a small pane leaves out sooner.
type laneRank int

const (
	outageRank laneRank = iota
	reactionRank
	clientRank
	nodeRank // its card repeats it
)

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
	unknown  = ui.Span{Role: themes.Faint, Text: "?"}
)

func (l *lane) add(from, to time.Duration, look ui.Span) {
	if to > from {
		l.parts = append(l.parts, lanePart{period{from, to}, look})
	}
}

func timed(role themes.Role, text string, d time.Duration) ui.Line {
	return ui.Styled(role, text+" ").Strong(human.Seconds(d))
}

// lanesOf returns the lanes of the nodes, of the cluster's reaction, of the partitions that fail, and of the clients.
func lanesOf(d *parts.Data) []lane {
	var nodes, reactions, clients []lane
	for _, j := range d.Story.Together {
		one := &failover.Story{Clock: j.Clock}
		now := max(d.Now.Sub(j.Fault.At), 1)
		delay := j.Fault.At.Sub(d.Story.Begin)
		nodes = append(nodes, nodeLane(one, now).shifted(delay))
		if j.Broker >= 0 {
			reactions = joinLane(reactions, leadersLane(one, now, d).shifted(delay))
		}
		if j.LedQuorum || j.Quorum > 0 {
			reactions = joinLane(reactions, electionLane(one, now).shifted(delay))
		}
	}
	if lost := minorityLane(d); len(lost.parts) > 0 {
		reactions = joinLane(reactions, lost)
	}
	if d.Snapshot != nil && d.Snapshot.Failover().State == admin.FailoverLost { // the result of an earlier election is outdated
		reactions = slices.DeleteFunc(reactions, func(l lane) bool { return l.name == quorumLane && l.end() < d.Now.Sub(d.Story.Begin) })
	}
	outages := outageLanes(d)
	if len(outages) > 0 { // an unbroken lane would claim that all partitions have a leader
		reactions = slices.DeleteFunc(reactions, func(l lane) bool { return len(l.parts) == 0 })
	}
	if i := slices.IndexFunc(reactions, func(l lane) bool { return l.name == leadersName }); i >= 0 {
		reactions[i].addSilence(d)
	}
	for _, w := range d.Story.Waits {
		clients = append(clients, clientLane(d.Story, w, d.Now.Sub(d.Story.Begin)))
	}
	return slices.Concat(nodes, outages, reactions, clients)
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

func nodeLane(s *failover.Story, now time.Duration) lane {
	l := lane{name: s.Fault.Subject, rank: nodeRank}
	back := cmp.Or(s.Resumed, s.Returned)
	if s.Group != "" { // the group recovers without it
		back = cmp.Or(s.Resumed, s.Started)
	}
	l.add(0, cmp.Or(back, now), down)
	if back > 0 && s.Broker >= 0 {
		l.add(back, cmp.Or(s.Took(), now), catching)
	}
	switch left := s.Left(s.Fault.At.Add(now)); {
	case s.InSync > 0:
		l.result = timed(themes.Good, "in sync again after", s.InSync)
	case back > 0 && s.Open() && s.Broker >= 0:
		l.result = ui.Styled(themes.Warn, s.DescribeReturn())
	case back > 0:
		l.result = timed(themes.Good, "back after", back)
		if s.Unnoticed {
			l.cause = s.Verdict()
		}
	case s.Started > 0:
		l.result = ui.Styled(themes.Warn, "starting")
	case left > 0:
		l.result = timed(themes.Warn, "its session ends in", left.Round(100*time.Millisecond))
	case s.Detected > 0 && !s.Late && (s.Heard || s.Group != ""): // kdrill has learnt it later
		l.result = timed(themes.Text, "noticed within", s.Detected)
	case s.Detected > 0 && !s.Late:
		l.result = timed(themes.Text, "noticed after", s.Detected)
	case s.Fault.Subject == admin.Applications:
		l.result = ui.Plain("the cluster is not affected")
	default:
		l.result = ui.Plain("not back yet")
	}
	return l
}

const leadersName = "leaders"

// leadersLane has the partitions that another replica takes over. Those that wait for the node itself have an outage's lane.
func leadersLane(s *failover.Story, now time.Duration, d *parts.Data) lane {
	electing := d.Troubles.Count(admin.AwaitsElection)
	areSomeLed := d.Troubles.Count(admin.Leaderless)+d.Troubles.Count(admin.ConditionUnknown) < s.ToLead
	l := lane{name: leadersName, rank: reactionRank, result: ui.Styled(themes.Dim, "no leader has changed")}
	switch {
	case s.Unnoticed && s.ToLead > 0:
		l.add(0, s.Resumed, noLeader)
	case s.ToLead == 0:
	case s.Led > 0 && s.Late:
		l.add(-2*time.Hour, s.Led, unknown)
		l.result = ui.Plain(human.Counted(s.LedAgain, "new leader"))
		l.cause = "the time of the failure is unknown"
	case s.Led > 0 && s.Sooner > 0 && s.Returned > 0 && s.Led >= s.Started:
		l.add(0, max(s.Shorter, s.Detected), noLeader)
		l.result = timed(themes.Text, d.ElectionWords(), max(s.Shorter, s.Detected))
		l.cause = "for " + human.Counted(s.Sooner, "partition")
	case s.Led > 0:
		l.add(max(s.Led-s.Outage, 0), s.Led, noLeader)
		l.result = timed(themes.Text, d.ElectionWords(), s.Led)
	case electing > 0 && s.Gone == 0, electing > 0 && s.LedAgain == 0:
		l.add(0, now, noLeader)
		l.result = ui.Styled(themes.Bad, human.Counted(electing, "leader")+" missing")
	case s.LedAgain > 0 && !s.Late && areSomeLed:
		l.add(0, max(s.Outage, s.Detected), noLeader)
		l.result = timed(themes.Text, d.ElectionWords(), max(s.Outage, s.Detected))
		l.cause = "for " + human.Counted(s.LedAgain, "partition")
	}
	return l
}

// clientLane draws all waits of a client. w is its worst.
func clientLane(s *failover.Story, w waits.Wait, now time.Duration) lane {
	l := lane{name: w.Client, rank: clientRank}
	if w.Open {
		from := w.From.Sub(s.Begin)
		l.add(from, now, waiting)
		l.result = timed(themes.Bad, "cannot "+w.Does+" for", max(now-from, 0))
		if share := failover.UnreadShare(&s.Clock, w); share != "" {
			l.cause = s.Fault.Subject + "'s" + share
		}
	} else {
		l.addWait(w, s.Begin)
		l.result = timed(themes.Text, "could not "+w.Does+" for", w.Took())
		l.cause = describeCauses(w)
	}
	for _, other := range s.EndedWaits {
		if other.Client == w.Client && other.Does == w.Does && s.Covers(other) {
			l.addWait(other, s.Begin)
		}
	}
	return l
}

func (l *lane) addWait(w waits.Wait, begin time.Time) {
	at := w.From.Sub(begin)
	for _, part := range w.Parts {
		if part.Cause == waits.NoLeader || part.Cause == waits.OneReplica {
			l.add(at, at+part.Took(), noLeader)
		}
		at += part.Took()
	}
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
