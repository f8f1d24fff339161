package overview

import (
	"slices"
	"time"

	"kdrill/admin/operate"
	"kdrill/cluster/fault/impact"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// drawFailover draws the answers to the faults, and their chart.
func (s *Screen) drawFailover(f contract.Frame) string {
	pane := s.failoverPane(&f.Data, f.Width)
	if f.IsLate(&s.states) {
		pane = s.latePane(&f.Data, f.Width)
	}
	pane.Focused = s.focus() == partitionsPane

	c := f.Chart(&s.states)
	c.Warning, c.Meaning = warningLine(&f.Data), s.meaningLine(&f.Data)
	if pane.Focused {
		c.Selected = s.partitions.table.Selection()
	}

	lines := c.Lines(f.Width-ui.Margin, f.Height-ui.Border)
	return f.Area().Clickable(pane.Lines(f.Area(), lines...), func() []ui.Request {
		s.choose(partitionsPane)
		return nil
	})
}

// failoverPane returns the frame of the chart. A paused follower causes no failover.
func (s *Screen) failoverPane(d *contract.Data, width int) ui.Pane {
	shown := d.Facts.Shown()
	if shown == nil {
		return ui.Pane{Title: ui.Titled("Failover").Title, Note: s.incidentHints()}
	}

	pane := ui.Titled("Follower fault")
	if slices.ContainsFunc(d.Facts.Faults, func(f impact.Impact) bool { return !f.Fault.Main().IsOfFollower }) {
		pane = ui.Titled("Failover")
	}
	last := ui.Hint("< >", "replay")
	switch {
	case d.Facts.IsOfStep():
		pane.Mood = themes.Accent
	case !shown.Fault.IsOpen() && d.ShownDrill() == nil:
		pane.Title = pane.Title.Dim("  " + describeEnd(d))
		last = append(last.Gap(3), ui.Hint("esc", "close")...)
	}

	hints := s.incidentHints()
	pane.Note = ui.FirstFitting(width-pane.Title.Width()-2*ui.Margin, slices.Concat(hints, last), hints, nil)
	pane.Footer = failover.Footer(d.Facts.Timeout(), width, nil)
	return pane
}

// describeEnd returns when the last fault ended.
func describeEnd(d *contract.Data) string {
	last := slices.MaxFunc(d.Facts.Faults, func(a, b impact.Impact) int { return a.Fault.End().At.Compare(b.Fault.End().At) })
	at := d.Local(last.Fault.End().At).Format(time.TimeOnly)
	isOfConsumer := func(f impact.Impact) bool { return f.Fault.Main().Group != "" }
	if slices.ContainsFunc(d.Facts.Faults, isOfConsumer) { // its consumer may still be dead
		return "ended at " + at
	}
	return "all recovered at " + at
}

// warningLine has the sentences about records in danger, about a node that cannot return, and about clients that no answer covers.
func warningLine(d *contract.Data) ui.Line {
	line := d.Facts.Danger.Line()
	add := func(role themes.Role, sentence string) {
		if sentence != "" {
			line = line.Gap(min(len(line), 1)).Add(role, ui.Clean(sentence))
		}
	}

	if shown := d.Facts.Shown(); shown != nil && shown.Fault.IsOpen() {
		add(themes.Bad, shown.Exit())
		if impact.Hindrance(shown.Fault) != "" {
			add(themes.Bad, shown.Course(d.Now).Sentence)
		}
	}
	if i := slices.IndexFunc(d.Facts.Faults, func(f impact.Impact) bool { return f.Hang() != "" }); i >= 0 {
		add(themes.Warn, d.Facts.Faults[i].Hang())
	}
	return line
}

// meaningLine has the sentences about the state of the cluster, with the key that helps.
func (s *Screen) meaningLine(d *contract.Data) ui.Line {
	meaning := d.Facts.Meaning
	mayElect := s.canElect && d.Access.NoWrites == "" && d.ShownDrill() == nil
	switch line := meaning.Line(); {
	case meaning.IsZero():
		return nil
	case d.Facts.IsOfStep(): // the headlines above it stay final
		return append(ui.Styled(themes.Dim, "At this step: "), line...)
	case meaning.AwaitsWrite:
		return line.Text(ui.Keyed(" {+} starts a writer."))
	case meaning.Verdict.Role == themes.Good && mayElect:
		return append(line.Gap(1), ui.Hint("E", "moves the leaders back.")...)
	}
	return meaning.Line()
}

// fillStates lets the cursor reach the answers, and the writes while partitions fail.
func (s *Screen) fillStates() {
	d := &s.data
	d.FillStates(&s.states)

	var ids []string
	for i := range d.Facts.Faults {
		ids = append(ids, d.Facts.Faults[i].Fault.ID())
	}
	var rows []ui.Row
	for _, id := range append(ids, s.states.OpenID()) {
		if id != "" { // a fault that only this console has seen has no report
			rows = append(rows, ui.Row{ID: id, Cells: make([]ui.Cell, 1)})
		}
	}
	s.partitions.table.SetRows(rows, d.Now, d.Page)
}

// electsFormerLeader reports whether an election would return a leader to a broker that has lost some by the shown faults.
func (s *Screen) electsFormerLeader(d *contract.Data) bool {
	var former []int32
	for i := range d.Facts.Faults {
		if id := d.Facts.Faults[i].Fault.Main().Event.Broker(); s.leaders[id].now < s.leaders[id].before && d.Snapshot.Serves(id) {
			former = append(former, id)
		}
	}
	return len(former) > 0 && operate.MovesLeader(d.Snapshot, former)
}
