package overview

import (
	"slices"
	"time"

	"kdrill/admin"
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
		ui.Key{Keys: "c", Does: "copy the result of the fault", Act: func() []ui.Request {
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

// unseenChanges says what brokers have lost before the console opened.
func unseenChanges(d *contract.Data, width int) (lines []ui.Line) {
	for i := range d.Facts.Unseen {
		for _, id := range d.Facts.Unseen[i].Brokers {
			load := d.Snapshot.Loads()[id]
			text := "Earlier, " + admin.NodeName(id) + " left the cluster."
			if load.Ceded > 0 {
				text = "Earlier, " + human.Counted(load.Ceded, "leader") + " moved from " + admin.NodeName(id) + "."
			}
			lines = append(lines, ui.Wrap(themes.Dim, text, width)...)
		}
	}
	return append(lines, ui.Wrap(themes.Faint, "No changes seen since.", width)...)
}

// latePane returns the frame of a chart whose beginning nothing has observed.
func (s *Screen) latePane(d *contract.Data, width int) ui.Pane {
	pane := ui.Titled("Failover")
	pane.Note = append(s.incidentHints(), ui.Hint("w", "save a report")...)

	looked := d.Local(d.Snapshot.Looks.Last()).Format(time.TimeOnly)
	text := "observed since " + looked
	if unseen := d.Facts.Unseen; len(unseen) > 0 && len(unseen[0].Failure.Writes) > 0 {
		text = "before " + looked + ": inferred from timestamps, which can hide a dip"
	} else if len(unseen) > 0 && unseen[0].Since.Kind == admin.Inferred {
		text += "; the failure is inferred from what Kafka remembers"
	}
	if !d.Snapshot.Looks.Last().IsZero() {
		pane.Footer = ui.FirstFitting(width-ui.Margin, ui.Styled(themes.Faint, text), nil)
	}
	return pane
}
