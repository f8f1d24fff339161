package feed

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// FollowFault puts the shown fault into the data of the screens.
func (f *Feed) FollowFault() {
	d := &f.data
	analyse("the story of a fault", func() {
		d.Story = d.Story.Next(f.visible(f.followDrill()), d.Events)
	}, func() { d.Story = nil })
	conclude(d)
}

func conclude(d *contract.Data) {
	analyse("the facts about faults", d.Conclude, func() { d.Facts = failover.Facts{} })
}

// FaultStatus describes a fault that lasts or has lost records, with the key that undoes one. Beside an answer, it has only the key.
func (f *Feed) FaultStatus(width int, offersUndo, hasAxis bool) ui.Line {
	const gaps = 3
	var line, undo ui.Line
	if offersUndo && f.UndoKey().Not == "" {
		undo = ui.Styled(themes.Flash, ui.Keyed(" {U} ")).Text(" " + f.nextRepair().describe() + " ")
	}
	if shown := f.data.Facts.Shown(); shown != nil && !hasAxis {
		hasLoss := !f.data.Facts.Loss.IsZero() && shown.Loss.IsHarmful
		if shown.Fault.IsOpen() || hasLoss || f.lasts(shown.Fault.Main()) {
			if len(undo) > 0 && (hasLoss || ui.Width(shown.Headline())+undo.Width()+gaps > width) { // the line names the node
				undo = ui.Line{undo[0]}.Text(" heal ")
			}
			line = f.faultLine(shown, width-undo.Width()-gaps)
		}
	}
	if len(undo) == 0 || undo.Width() > width {
		return line
	}
	return ui.Justify(line, undo, width)
}

// faultLine returns the headline of a fault, and then as much of the present as fits.
func (f *Feed) faultLine(shown *impact.Impact, width int) ui.Line {
	const gap, minWidth = 3, 30
	if width < minWidth {
		return nil
	}

	line := failover.Line(f.data.Names, shown, width)
	for _, fact := range presentFacts(shown, f.data.Facts.Waiting, f.data.Now) {
		if fact.Text != "" && line.Width()+gap+ui.Width(fact.Text) <= width {
			line = append(line.Gap(gap), fact)
		}
	}
	return append(ui.Line{}.Gap(1), line...)
}

// presentFacts returns what may follow the line of the shown fault, the most important first.
func presentFacts(f *impact.Impact, waiting []failover.Waiting, now time.Time) (all []ui.Span) {
	if len(waiting) > 0 && impact.IsOfCluster(f.Fault.Main()) {
		w := slices.MaxFunc(waiting, func(a, b failover.Waiting) int { return cmp.Compare(a.Took, b.Took) })
		all = append(all, ui.Span{Role: themes.Bad, Text: ui.Clean(w.Text) + " (" + human.Seconds(w.Took) + " so far)"})
	}
	if f.Hang() != "" {
		all = append(all, ui.Span{Role: themes.Warn, Text: failover.ClientsCanHang})
	}
	all = append(all, ui.Span{Role: themes.Warn, Text: ui.Clean(f.Course(now).Label)})
	if !f.IsSevere() || !f.Loss.IsZero() { // otherwise the headline has that time
		all = append(all, ui.Span{Role: themes.Dim, Text: human.Ago(max(now.Sub(f.Fault.Begin()), 0))})
	}
	return all
}

// History returns the present failure, the console's events and the time for the list of faults.
func (f *Feed) History() history.Source {
	d := &f.data
	return history.Source{Snapshot: d.Snapshot, Failures: []failure.Failure{d.Failure()}, Events: d.Events, Now: d.Local(d.Now)}
}
