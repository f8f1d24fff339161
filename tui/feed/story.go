package feed

import (
	"strings"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
	"kdrill/themes"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// FollowFault puts the shown fault into the data of the screens.
func (f *Feed) FollowFault() {
	d := &f.data
	analyse("the story of a fault", func() {
		if d.Status == nil {
			f.stopwatch.observe(failover.Observed(d.Events, d.Snapshot), d.Now)
		}
		d.Story = d.Story.Next(f.stopwatch.visible(f.followDrill()), d.Events, d.Outages)
	}, func() { d.Story = nil })
}

// FaultStatus describes a fault that lasts or has lost records, with the key that undoes one. Beside an answer, it has only the key.
func (f *Feed) FaultStatus(width int, offersUndo, hasAxis bool) ui.Line {
	var line, undo ui.Line
	story := f.data.Story
	hasLoss := f.ShowsLoss() && !story.Loss().IsZero()
	if story != nil && !hasAxis && (story.Open() || f.lasts(&story.Clock) || hasLoss) {
		line = append(line.Gap(1), f.data.FaultLine()...)
	}
	if offersUndo && f.UndoKey().Not == "" {
		undo = ui.Styled(themes.Flash, ui.Keyed(" {U} ")).Text(" " + f.nextRepair().describe() + " ")
	}
	for i := len(line) - 1; i > 0 && line.Width()+undo.Width()+2 > width; i-- {
		if isGap := strings.TrimSpace(line[i].Text) == ""; isGap { // a fact is left out whole
			line = line[:i]
		}
	}
	if line.Width()+undo.Width()+2 > width {
		line = nil
	}
	if len(undo) == 0 || undo.Width() > width {
		return line
	}
	return ui.Justify(line, undo, width)
}

// ShowsLoss reports whether the shown faults have lost records of a topic that still exists, as far as that is known.
func (f *Feed) ShowsLoss() bool {
	d := &f.data
	if d.Story == nil {
		return false
	}

	isUnread := d.Snapshot == nil || d.Snapshot.Problem != ""
	for i := range d.Story.Together {
		for name := range d.Story.Together[i].Losses {
			if isUnread {
				return true
			}
			at, _ := admin.ParsePartition(name)
			if _, exists := d.Snapshot.Topic(at.Topic); exists {
				return true
			}
		}
	}
	return false
}

// OpenFaults names the open faults: broker-2 killed, broker-3 paused. It is empty if there is none.
func (f *Feed) OpenFaults() string { return f.stopwatch.what() }

// IsCounting reports whether a time on the screen changes every tenth of a second.
func (f *Feed) IsCounting() bool { return f.recorded() == nil && f.stopwatch.counting(f.data.Now) }

// Dismiss hides the results of faults, and reports whether there were any.
func (f *Feed) Dismiss() bool { return f.stopwatch.dismiss(f.data.Now) }

// History returns the clocks and the time for the list of faults.
func (f *Feed) History() history.Source {
	return history.Source{Clocks: f.stopwatch.clocks, Now: f.data.Local(f.data.Now)}
}
