package overview

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// hasIncident reports whether the screen tells of a fault, observed or not.
func (s *Screen) hasIncident() bool {
	return s.data.Snapshot != nil && (s.data.Facts.HasFaults() || len(s.data.Facts.Unseen) > 0 || s.hasFailover())
}

func (s *Screen) incident() verbs.Result { return s.data.Incident() }

// showsFailover reports whether the Failover pane is on the screen.
func (s *Screen) showsFailover() bool {
	switch d := &s.data; {
	case d.Snapshot == nil || s.attention.fillsScreen():
		return false
	case d.Facts.HasFaults():
		return true
	}
	return s.data.Snapshot.Problem == "" && s.hasFailover() && (s.finding() == nil || !s.hasChosen)
}

// isOnIncident is false if the user has put the cursor on a finding or a group.
func (s *Screen) isOnIncident() bool {
	return s.showsFailover() && (s.focus() == nodesPane || s.focus() == partitionsPane || !s.hasChosen)
}

// withIncidentKeys adds the keys for the result in the Failover pane. Its d replaces that of the findings.
func (s *Screen) withIncidentKeys(keys []ui.Key) []ui.Key {
	save := verbs.SaveReportKey(s.incident)
	save.Hint = ""
	if !s.hasIncident() {
		save.Not = "the Overview shows no incident"
	}
	if !s.isOnIncident() {
		return append(keys, save)
	}

	return append(slices.DeleteFunc(keys, func(k ui.Key) bool { return k.Has("d") }),
		ui.Key{Keys: "c", Does: "copy the impact of the fault", Act: func() []ui.Request {
			return []ui.Request{ui.Copy{Text: s.incident().Paragraph()}}
		}},
		ui.Key{Keys: "d", Does: "show the report of the fault", Act: func() []ui.Request { return verbs.ShowReport(s.incident()) }},
		save,
	)
}

// incidentHints returns those keys for the frame of the pane.
func (s *Screen) incidentHints() ui.Line {
	if !s.isOnIncident() {
		return nil
	}
	return slices.Concat(ui.Hint("c", "copy").Gap(3), ui.Hint("d", "details").Gap(3))
}

// lookBack asks once for the absences in Kafka's logs.
func (s *Screen) lookBack() []ui.Request {
	if s.hasLookedBack || !s.data.MayLookBack() {
		return nil
	}
	s.hasLookedBack = true
	return []ui.Request{contract.ReadFaults{LookBack: s.data.Snapshot}}
}

// fillAbsences lists the brokers that led nothing before the console opened. Those that are still down have the Failover pane.
func (s *Screen) fillAbsences(faults contract.Faults) {
	s.earlier = nil
	for i := range faults.All {
		f := &faults.All[i]
		if f.Inferred == nil || f.State == history.Open {
			continue
		}

		a := &f.Inferred.Absence
		text := f.Absent() + " led nothing from " + s.minuteOf(a.Began.Earliest)
		if a.End == admin.LedAgain {
			text += " to " + s.minuteOf(a.Ended.At())
		}
		s.earlier = append(s.earlier, text)
	}

	var rows []ui.Row // the pane is one stop for the cursor
	if len(s.earlier) > 0 {
		rows = []ui.Row{{ID: "before this console", Cells: []ui.Cell{{}}}}
	}
	s.absences.table.SetRows(rows, s.data.Now, s.data.Page)
}

// minuteOf has no date, because the search covers one day.
func (s *Screen) minuteOf(at time.Time) string { return s.data.Local(at).Format("15:04") }

// drawEarlier draws what brokers have lost before the console opened, as long as it has seen no change itself.
func (s *Screen) drawEarlier(f contract.Frame, pane ui.Pane) string {
	width := f.Width - ui.Margin
	lines := unseenChanges(&f.Data, width)
	if len(s.earlier) == 0 {
		return pane.Lines(f.Area(), append(lines, ui.Wrap(themes.Faint, "No changes seen since.", width)...)...)
	}

	room := max(f.Height-ui.Border-len(lines), 1)
	pane.Focused, pane.Note = s.focus() == absencesPane, ui.FirstFitting(width-20, toTimeline, nil)
	for _, text := range s.earlier[:min(len(s.earlier), room)] {
		lines = append(lines, ui.Styled(themes.Dim, ui.Cut(text, width, true)))
	}
	if len(s.earlier) > room && room > 1 {
		lines[len(lines)-1] = ui.Styled(themes.Faint, human.More(len(s.earlier)-room+1, ""))
	}
	return f.Area().Clickable(pane.Lines(f.Area(), lines...), func() []ui.Request { return open(contract.TimelineScreen, "") })
}

// unseenChanges says what the brokers that are still down have lost.
func unseenChanges(d *contract.Data, width int) (lines []ui.Line) {
	for i := range d.Facts.Unseen {
		for _, id := range impact.BrokersOf(d.Facts.Unseen[i].Fault) {
			load := d.Snapshot.Loads()[id]
			text := "Earlier, " + admin.NodeName(id) + " was down."
			if load.Ceded > 0 {
				text = "Earlier, " + human.Counted(load.Ceded, "leader") + " moved from " + admin.NodeName(id) + "."
			}
			lines = append(lines, ui.Wrap(themes.Dim, text, width)...)
		}
	}
	return lines
}

// latePane returns the frame of a chart whose beginning nothing has observed.
func (s *Screen) latePane(d *contract.Data, width int) ui.Pane {
	pane := ui.Titled("Failover")
	pane.Note = append(s.incidentHints(), ui.Hint("w", "save a report")...)

	looked := d.Local(d.Snapshot.Looks.Last()).Format(time.TimeOnly)
	text := "observed since " + looked
	if unseen := d.Facts.Unseen; len(unseen) > 0 && unseen[0].Absence.Began.Kind == admin.Inferred {
		text += "; the failure is inferred from what Kafka remembers"
	}
	if !d.Snapshot.Looks.Last().IsZero() {
		pane.Footer = ui.FirstFitting(width-ui.Margin, ui.Styled(themes.Faint, text), nil)
	}
	return pane
}
