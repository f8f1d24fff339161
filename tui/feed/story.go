package feed

import (
	"cmp"
	"slices"
	"strings"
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
	var line, undo ui.Line
	if shown := f.data.Facts.Shown(); shown != nil && !hasAxis {
		hasLoss := !f.data.Facts.Loss.IsZero() && shown.Answer.IsOfLoss()
		if shown.IsOpen() || hasLoss || f.lasts(&f.data.Story.Clock) {
			line = append(line.Gap(1), faultLine(&f.data.Facts, f.data.Now)...)
		}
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

// faultLine lays out the statements about the shown fault, the most important first.
func faultLine(facts *recovery.Conclusions, now time.Time) ui.Line {
	const gap = 3
	f := facts.Shown()
	age := max(now.Sub(f.Began), 0)
	if f.Answer.IsOfLoss() { // it names its partition, because the screen may show another topic
		return ui.Styled(themes.Bad, f.Loss.Long()).Gap(gap).Dim(f.Names[len(f.Names)-1] + " " + human.Ago(age))
	}

	ago := human.Ago(age)
	if f.Answer.Main.Duration.IsOpen { // as exact as the outage, which would otherwise seem older than its cause
		ago = human.Seconds(age) + " ago"
	}
	line := ui.Styled(themes.Bad, f.What).Dim(" " + ago)
	if !f.IsOpen() {
		line = append(ui.Styled(themes.Warn, f.What).Dim(", "), failover.CourseLine(f.Course)...)
	}

	if len(facts.Waiting) > 0 {
		w := slices.MaxFunc(facts.Waiting, func(a, b statement.Statement) int { return cmp.Compare(a.Duration.Length, b.Duration.Length) })
		line = line.Gap(gap).Add(themes.Bad, w.Long()).Dim(" (" + human.Seconds(w.Duration.Length) + " so far)")
	}
	switch {
	case !f.Hindrance.IsZero():
		return line.Gap(gap).Add(themes.Warn, f.Hindrance.Long())
	case f.IsOpen() && f.Course.Severity() == statement.Risk:
		return append(line.Gap(gap), failover.CourseLine(f.Course)...)
	}
	for _, fact := range resultFacts(f) {
		line = append(line.Gap(gap), fact)
	}
	return line
}

// resultFacts returns the result of a fault in parts, the most important first. A narrow line leaves out the last ones.
func resultFacts(f *recovery.Fault) (all []ui.Span) {
	add := func(role themes.Role, text string) {
		if text != "" {
			all = append(all, ui.Span{Role: role, Text: ui.Clean(text)})
		}
	}
	if !f.Answer.Main.IsOfClient() {
		add(themes.Warn, f.Hang.Label())
	}
	if groups := f.GroupsAnswer(); f.IsAimedAtGroup {
		add(themes.Text, groups.Main.Short())
		for _, s := range groups.Reasons {
			if s.Condition != statement.NewCoordinator {
				add(themes.Text, s.Long())
			}
		}
	}
	if f.StandsAlone {
		add(themes.Text, f.Answer.Main.Long())
		add(themes.Dim, f.Timeout.Short())
	}
	return all
}

// History returns the present story, the console's events and the time for the list of faults.
func (f *Feed) History() history.Source {
	d := &f.data
	return history.Source{Snapshot: d.Snapshot, Stories: []recovery.Story{storyOf(d)}, Events: d.Events, Now: d.Local(d.Now)}
}
