package feed

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/statement"
	"kdrill/cluster/fault/history"
	"kdrill/cluster/fault/recovery"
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
	analyse("the statements about faults", d.Conclude, func() { d.Facts = recovery.Conclusions{} })
}

// FaultStatus describes a fault that lasts or has lost records, with the key that undoes one. Beside an answer, it has only the key.
func (f *Feed) FaultStatus(width int, offersUndo, hasAxis bool) ui.Line {
	const gaps = 3
	var line, undo ui.Line
	if offersUndo && f.UndoKey().Not == "" {
		undo = ui.Styled(themes.Flash, ui.Keyed(" {U} ")).Text(" " + f.nextRepair().describe() + " ")
	}
	if shown := f.data.Facts.Shown(); shown != nil && !hasAxis {
		hasLoss := !f.data.Facts.Loss.IsZero() && shown.Answer.IsOfLoss()
		if shown.IsOpen() || hasLoss || f.lasts(&f.data.Story.Clock) {
			if len(undo) > 0 && (hasLoss || ui.Width(shown.Line())+undo.Width()+gaps > width) { // the line names the node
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

// faultLine returns the line of a fault, and then as much of the present as fits.
func (f *Feed) faultLine(shown *recovery.Fault, width int) ui.Line {
	const gap, minWidth = 3, 30
	if width < minWidth {
		return nil
	}

	placed := *shown
	if shown.Answer.IsOfLoss() { // it names its partition, because the screen may show another topic
		placed.Answer.Main = shown.Loss
	}
	line := failover.Line(f.data.Names, &placed, width)
	if !shown.StandsAlone && !shown.Answer.IsOfLoss() {
		line = ui.Styled(themes.Strong, ui.Cut(ui.Clean(shown.What), width, true))
	}
	for _, fact := range presentFacts(shown, f.data.Facts.Waiting, f.data.Now) {
		if fact.Text != "" && line.Width()+gap+ui.Width(fact.Text) <= width {
			line = append(line.Gap(gap), fact)
		}
	}
	return append(ui.Line{}.Gap(1), line...)
}

// presentFacts returns what may follow the line of the shown fault, the most important first.
func presentFacts(f *recovery.Fault, waiting []statement.Statement, now time.Time) (all []ui.Span) {
	if len(waiting) > 0 && (!f.StandsAlone || !f.Impact().Main.IsOfClient()) {
		w := slices.MaxFunc(waiting, func(a, b statement.Statement) int { return cmp.Compare(a.Duration.Length, b.Duration.Length) })
		all = append(all, ui.Span{Role: themes.Bad, Text: ui.Clean(w.Long()) + " (" + human.Seconds(w.Duration.Length) + " so far)"})
	}
	if f.Wait.IsZero() {
		all = append(all, ui.Span{Role: themes.Warn, Text: f.Hang.Label()})
	}
	if progress := cmp.Or(f.Hindrance, f.Course); progress.Severity() == statement.Risk {
		all = append(all, ui.Span{Role: themes.Warn, Text: ui.Clean(progress.Long())})
	}
	if !f.Answer.Main.Duration.IsOpen { // otherwise the outage has that time
		all = append(all, ui.Span{Role: themes.Dim, Text: human.Ago(max(now.Sub(f.Began), 0))})
	}
	return all
}

// History returns the present story, the console's events and the time for the list of faults.
func (f *Feed) History() history.Source {
	d := &f.data
	return history.Source{Snapshot: d.Snapshot, Stories: []recovery.Story{storyOf(d)}, Events: d.Events, Now: d.Local(d.Now)}
}
