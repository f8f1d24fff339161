package topic

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/phrases"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/widgets/ui"
)

// phase is a time in which a value has not changed. It lasts until the next one.
type phase struct {
	from  time.Time
	value string
}

// ownEvents returns the events of the topic, its groups and the brokers since the topic was created, the oldest first.
func (s *Screen) ownEvents() (own []admin.Event) {
	for _, e := range s.data.Events {
		topic, _, _ := strings.Cut(e.Subject, "/")
		isOwn := false
		switch e.Kind() {
		case admin.KindTopicCreated:
			if topic == s.name {
				own = []admin.Event{e}
			}
		case admin.KindFault, admin.KindExit, admin.KindPaused, admin.KindResumed, admin.KindJoined:
			isOwn = true
		case admin.KindGroup:
			isOwn = slices.ContainsFunc(s.readers, func(g *admin.Group) bool { return g.ID == e.Subject })
		case admin.KindLeader, admin.KindOffline, admin.KindISR, admin.KindTruncated, admin.KindLost, admin.KindConfig,
			admin.KindPartitions:
			isOwn = topic == s.name
		}
		if isOwn {
			own = append(own, e)
		}
	}
	slices.SortStableFunc(own, func(a, b admin.Event) int { return a.At.Compare(b.At) })
	return own
}

// knownSince returns the time before which the history of a partition is unknown.
func (s *Screen) knownSince(partition string) time.Time {
	const manyEvents = 4000 // the console may have dropped earlier ones
	since := s.data.Snapshot.Observed
	if since.IsZero() {
		since = s.data.Now
	}
	if len(s.data.Events) >= manyEvents {
		since = s.data.Events[0].At
	}
	for _, e := range s.events {
		if e.Kind() == admin.KindTopicCreated || e.Subject == partition && e.At.Before(since) {
			since = e.At
		}
	}
	return since
}

// leaderPhases returns the working leaders of a partition. A dead or paused leader counts as none, also before the cluster notices it.
func leaderPhases(events []admin.Event, partition, present string, since time.Time) []phase {
	none := admin.NodeName(-1)
	isChange := func(e admin.Event) bool {
		return e.Subject == partition && (e.Kind() == admin.KindLeader || e.Kind() == admin.KindOffline)
	}
	leader := present
	if first := slices.IndexFunc(events, isChange); first >= 0 {
		leader = events[first].Former()
	}
	phases := []phase{{since, leader}}
	for _, e := range events {
		switch {
		case isChange(e):
			leader = e.Next()
			phases = append(phases, phase{e.At, leader})
		case e.Subject != leader || e.At.Before(since):
		case e.Kind() == admin.KindExit || e.Kind() == admin.KindPaused:
			phases = append(phases, phase{e.At, none})
		case e.Kind() == admin.KindJoined || e.Kind() == admin.KindResumed:
			phases = append(phases, phase{e.At, leader})
		}
	}
	return phases
}

// isrPhases returns the numbers of replicas in sync.
func isrPhases(events []admin.Event, partition string, present int, since time.Time) []phase {
	phases := []phase{{since, strconv.Itoa(present)}}
	for _, e := range events {
		if e.Kind() != admin.KindISR || e.Subject != partition {
			continue
		}
		if len(phases) == 1 {
			phases[0].value = strconv.Itoa(len(e.ISRChanged().Before))
		}
		phases = append(phases, phase{e.At, strconv.Itoa(len(e.ISRChanged().After))})
	}
	return phases
}

// stroke draws a line with the first label that fits into its middle.
func stroke(role themes.Role, glyph string, cells int, labels ...string) ui.Span {
	for _, label := range labels {
		if rest := cells - ui.Width(label); rest >= 0 {
			return ui.Span{Role: role, Text: strings.Repeat(glyph, rest/2) + label + strings.Repeat(glyph, rest-rest/2)}
		}
	}
	return ui.Span{Role: role, Text: strings.Repeat(glyph, cells)}
}

const laneNameWidth = len("ISR size ")

func laneName(name string) ui.Line { return ui.Styled(themes.Dim, name).To(laneNameWidth) }

// phases returns the leaders of a partition, and the sizes of its ISR.
func (s *Screen) phases(p *admin.Partition) (leaders, sizes []phase) {
	name := s.at(p).String()
	since := s.knownSince(name)
	leaders = leaderPhases(s.events, name, admin.NodeName(s.lastLeader(p)), since)
	sizes = isrPhases(s.events, name, len(p.ReportedISR()), since)
	if read := s.data.Snapshot.TopicsAt; s.data.Stale(read) > 0 {
		leaders = append(leaders, phase{from: read})
		sizes = append(sizes, phase{from: read})
	}
	return leaders, sizes
}

// lastLeader returns the leader, or the last one that the screen has shown. A snapshot may lose a leader before an event names it.
func (s *Screen) lastLeader(p *admin.Partition) int32 {
	if leader, isKnown := s.leaders[p.ID]; isKnown {
		return leader
	}
	return p.Leader
}

func (s *Screen) leaderStroke(p *admin.Partition, leader string, cells int) ui.Span {
	role := themes.Accent
	switch former, _ := s.data.Leaders(s.topic(), p); {
	case leader == "":
		return stroke(themes.Border, themes.Dot, cells)
	case leader == admin.NodeName(-1):
		return stateStroke(failure.Offline, cells, " no leader ")
	case leader == admin.NodeName(p.Leader) && former != p.Leader:
		role = themes.Changed
	}
	if leader == admin.NodeName(p.Leader) { // its name follows a short stroke
		return stroke(role, themes.Works, cells, " "+leader+" ")
	}
	id := strings.TrimPrefix(leader, "broker-")
	return stroke(role, themes.Works, cells, " "+leader+" ", " id "+id+" ")
}

func (s *Screen) isrStroke(p *admin.Partition, size string, cells int) ui.Span {
	role, glyph := themes.Good, themes.Works
	switch n, err := strconv.Atoi(size); {
	case err != nil || p.Opaque():
		return stroke(themes.Border, themes.Dot, cells)
	case n < min(max(s.topic().MinISR, 1), len(p.Replicas)):
		look := failover.LookOf(failure.TooFewInSync)
		role, glyph = look.Role, look.Text
	case n < len(p.Replicas):
		role, glyph = themes.Warn, themes.Rule
	}
	return stroke(role, glyph, cells, " "+size+" of "+strconv.Itoa(len(p.Replicas))+" ", " "+size+" ")
}

func (s *Screen) timeOf(at time.Time) string { return s.data.Local(at).Format(time.TimeOnly) }

// drawEvents lists the events of the topic, the newest first, below a change of its writes that Kafka's logs show.
func (s *Screen) drawEvents(f contract.Frame) string {
	isListed := func(e admin.Event) bool {
		return !slices.Contains([]admin.Kind{admin.KindExit, admin.KindPaused, admin.KindResumed, admin.KindJoined}, e.Kind())
	}
	pane := ui.Titled("Events")
	var before []ui.Line
	if past := f.Snapshot.PastOf(s.name); past != nil && !f.Facts.HasFaults() { // a fault has its own chart
		if rows := phrases.TopicRows(past, f.Local); len(rows) > 0 && rows[0].IsChange {
			before = contract.PastLines(rows)
		}
	}
	return panes.Fill(f, pane, func(p *panes.Sheet) {
		p.Indented(before...)
		if len(before) == 0 || slices.ContainsFunc(s.events, isListed) {
			p.LatestLines("No events seen.", panes.RecentOf(s.events, isListed))
		}
	})
}
