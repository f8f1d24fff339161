package overview

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// resultWidth is the room for the result of a lane.
const resultWidth = 29

// faultHeight returns the lines that the pane of the fault needs for everything.
func (s *Screen) faultHeight(f parts.Frame) int {
	const axis, usualLanes = 1, 3
	lanes := len(lanesOf(&f.Data))
	if len(f.Story.Waits) == 0 {
		lanes++
	}
	return ui.Border + axis + max(lanes, usualLanes) + len(s.meaningLines(f)) + len(otherFaults(f.Data))
}

// drawFault draws the fault on a time axis of its own, and what the state of the cluster means.
func (s *Screen) drawFault(f parts.Frame) string {
	story := f.Story
	pane := ui.Pane{Title: ui.Styled(themes.Dim, "Failover: ").Strong(story.Title()), Note: ui.Hint("< >", "step")}
	if story.Cursor != nil {
		pane.Mood = themes.Accent
	}
	pane.Footer = append(ui.Line{down}.Dim(" down  "), noLeader).Dim(" no leader  ")
	pane.Footer = append(append(pane.Footer, waiting).Dim(" clients wait  "), works).Dim(" works")
	room := f.Height - ui.Border
	meaning := s.meaningLines(f)
	if most := max(room-2, 1); len(meaning) > most {
		meaning = append(meaning[:most-1], meaning[most-1].Dim(" ~"))
	}
	lines := laneLines(f, room-len(meaning))
	if slices.ContainsFunc(lines, hasUnknownCell) {
		pane.Footer = append(pane.Footer.Gap(2), unknown).Dim(" unknown")
	}
	others := otherFaults(f.Data)
	if len(lines)+len(meaning)+len(others) < room {
		lines = append(lines, nil)
	}
	return pane.Lines(f.Area(), slices.Concat(lines, meaning, others)...)
}

func hasUnknownCell(line ui.Line) bool {
	return slices.ContainsFunc(line, func(s ui.Span) bool { return s.Role == unknown.Role && strings.HasPrefix(s.Text, unknown.Text) })
}

func (s *Screen) meaningLines(f parts.Frame) []ui.Line {
	line := ui.Styled(parts.MoodRole(s.meaning.Mood, themes.Good), s.meaning.Name).Text(" " + s.meaning.Value)
	if why := f.Story.Reason(); why != "" && f.Story.Open() {
		line = line.Add(themes.Bad, " "+human.Sentence(why))
	}
	if s.meaning.Mood == fault.Plain && f.Story.Broker >= 0 && f.Access.NoWrites == "" && f.ShownDrill() == nil {
		if led := s.leaders[f.Story.Broker]; led.now < led.before {
			line = append(line.Gap(1), ui.Hint("E", "moves the leaders back.")...)
		}
	}
	lines := line.Wrap(f.Width - ui.Margin)
	if f.Troubles.Lasting() != nil && f.Story.Reason() == "" { // the sums have the reason
		lines = nil
	}
	safety := f.Story.Safety(f.Snapshot)
	if safety.Name == "" {
		return lines
	}
	line = ui.Styled(parts.MoodRole(safety.Mood, themes.Strong), safety.Name).Text(" " + safety.Value)
	return append(lines, line.Wrap(f.Width-ui.Margin)...)
}

// otherFaults has a line for each fault that is not on the axis, or the result of a rolling restart.
func otherFaults(d parts.Data) (lines []ui.Line) {
	if sum, isRolled := recovery.Rolled(d.Story.All); isRolled {
		what, effect := recovery.RolledWords(d.Story.All, sum)
		return []ui.Line{ui.Styled(themes.Good, what).Text(": " + effect)}
	}
	const most = 3
	for _, c := range slices.Backward(d.Story.Faults) {
		if !d.Story.Overlaps(&c.Clock) && len(lines) < most && d.Story.Cursor == nil {
			lines = append(lines, append(ui.Styled(themes.Dim, "also  "), d.FaultLine(&c.Clock)...))
		}
	}
	return lines
}

// laneLines draws the axis and the lanes in at most height lines.
func laneLines(f parts.Frame, height int) (lines []ui.Line) {
	story := f.Story
	now := max(f.Now.Sub(story.Begin), 1)
	all := lanesOf(&f.Data)
	nameWidth := 9
	for _, l := range all {
		nameWidth = min(max(nameWidth, ui.Width(l.name)), f.Width*2/9)
	}
	causeWidth := 0
	if f.Wide() {
		causeWidth = min(f.Width*3/10, 52)
	}
	a := newAxis(story, all, now, max(f.Width-ui.Margin-nameWidth-resultWidth-causeWidth-3, 6))
	cursor := -1
	if story.Cursor != nil {
		cursor = a.cellOf(story.Cursor.At.Sub(story.Begin))
	}
	if height > 2 {
		lines = append(lines, ui.Line{}.Gap(nameWidth+1).Add(themes.Faint, string(a.labels)))
	}
	shown, hidden := mostTelling(all, height-len(lines))
	if hidden > 0 && len(lines) > 0 {
		lines[0] = lines[0].Gap(2).Add(themes.Faint, human.Plural(hidden, "more row"))
	}
	for _, l := range shown {
		line := slices.Concat(ui.Plain(ui.Fit(l.name, nameWidth, false)+" "), a.draw(l, cursor).Gap(2), l.result)
		if causeWidth > 0 {
			line = line.Gap(max(resultWidth-l.result.Width(), 1)).Dim(l.cause)
		}
		lines = append(lines, line)
	}
	if len(story.Waits) == 0 && len(lines) < height {
		lines = append(lines, append(ui.Styled(themes.Dim, ui.Fit("clients", nameWidth+1, false)), explainNoWaits(f.Data)...))
	}
	return lines
}

// mostTelling leaves out lanes until n remain: by their ranks, and the shorter waits first. It counts those that no card repeats.
func mostTelling(all []lane, n int) (shown []lane, hidden int) {
	shown = slices.Clone(all)
	for len(shown) > max(n, 0) {
		least := 0
		for i, l := range shown {
			if cmp.Or(cmp.Compare(l.rank, shown[least].rank), cmp.Compare(shown[least].length(), l.length())) >= 0 {
				least = i
			}
		}
		if shown[least].rank != nodeRank {
			hidden++
		}
		shown = slices.Delete(shown, least, least+1)
	}
	return shown, hidden
}

func explainNoWaits(d parts.Data) ui.Line {
	isMeasuring := func(n cluster.NodeStatus) bool { return n.Role == cluster.Measuring && n.PID > 0 }
	switch {
	case len(d.Apps.Clients) > 0, d.Status != nil && slices.ContainsFunc(d.Status.Nodes, isMeasuring):
		return ui.Styled(themes.Dim, "none has reported a wait")
	case d.ShownDrill() != nil && d.Drill.Last() != nil && d.Drill.Last().Measured != nil:
		return ui.Styled(themes.Dim, "none has reported a wait")
	case d.Status != nil && d.Access.NoWrites == "" && d.ShownDrill() == nil:
		return append(ui.Styled(themes.Dim, "not measured: "), ui.Hint("W", "starts a writer and a reader")...)
	}
	return ui.Styled(themes.Dim, "not measured")
}
