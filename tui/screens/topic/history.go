package topic

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

const historyLength = 2 * time.Minute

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

// lane draws phases on a time axis that ends now. Even the shortest one gets a cell.
func lane(phases []phase, now time.Time, width int, draw func(value string, cells int) ui.Span) (line ui.Line) {
	phases = slices.CompactFunc(phases, func(a, b phase) bool { return a.value == b.value })
	used := 0
	for _, p := range slices.Backward(phases) {
		if used >= width {
			break
		}
		age := min(now.Sub(p.from), historyLength)
		cells := max(int(age*time.Duration(width)/historyLength)-used, 1)
		line = append(line, draw(p.value, cells))
		used += cells
	}
	line = line.Add(themes.Border, strings.Repeat(themes.Dot, max(width-used, 0)))
	slices.Reverse(line)
	return line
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

// historyLines draws the phases of the last minutes.
func (s *Screen) historyLines(p *admin.Partition, width int) []ui.Line {
	leaders, sizes := s.phases(p)
	drawLeader := func(leader string, cells int) ui.Span { return s.leaderStroke(p, leader, cells) }
	drawSize := func(size string, cells int) ui.Span { return s.isrStroke(p, size, cells) }
	leader, size := leaders[len(leaders)-1].value, sizes[len(sizes)-1].value
	width -= laneNameWidth + len(" broker-10")
	return []ui.Line{
		append(laneName("leader"), withPresent(lane(leaders, s.data.Now, width, drawLeader), leader)...),
		append(laneName("ISR size"), withPresent(lane(sizes, s.data.Now, width, drawSize), size)...),
	}
}

// withPresent adds the present value after a lane whose last stroke is too short for it.
func withPresent(lane ui.Line, value string) ui.Line {
	if len(lane) > 0 && strings.Contains(lane[len(lane)-1].Text, value) {
		return lane
	}
	return lane.Gap(1).Dim(value)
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

// drawChanges lists the events of the topic, the newest first.
func (s *Screen) drawChanges(f contract.Frame) string {
	var lines []ui.Line
	for _, e := range slices.Backward(s.events) {
		if len(lines) >= f.Height {
			break
		}
		if change := describe(e, f.Names, f.Width/3); change != nil {
			lines = append(lines, append(ui.Styled(themes.Faint, s.timeOf(e.At)).Gap(2), change...).CutOldValue(f.Width-ui.Margin))
		}
	}
	if len(lines) == 0 {
		lines = ui.Wrap(themes.Faint, "No changes seen.", f.Width-ui.Margin)
	}
	pane := ui.Titled("Changes")
	return pane.Lines(f.Area(), lines...)
}

func describe(e admin.Event, names *ui.Names, nameWidth int) ui.Line {
	text := wording.Describe(e)
	line := ui.Plain(names.Short(text.Subject, nameWidth)).Gap(2)
	arrow := " " + themes.Arrow + " "
	switch e.Kind() {
	case admin.KindExit, admin.KindPaused, admin.KindResumed, admin.KindJoined:
		return nil
	case admin.KindFault:
		return ui.Styled(themes.Strong, text.Subject)
	case admin.KindLeader:
		return line.Dim("leader "+e.Former()+arrow).Add(themes.Changed, e.Next())
	case admin.KindISR:
		return line.Dim("ISR "+e.Words().Old+arrow).Add(text.Look, e.Words().New)
	case admin.KindGroup:
		if _, next := e.Leaders(); next >= 0 {
			return line.Dim("coordinator now ").Text(e.Next())
		}
		if d := e.GroupChanged(); text.What == d.From+arrow+d.To { // the names of two states do not fit
			return line.Add(text.Look, d.To)
		}
	}
	return line.Add(text.Look, text.What)
}
