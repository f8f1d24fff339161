package parts

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// recently limits how many events are searched for the latest ones.
const recently = 2000

// Latest adds the latest events that match, the newest first. If none matches, it adds the text none.
func (p *Pane) Latest(none string, meant func(admin.Event) bool) {
	subjects, notes := 20, p.Width >= 72
	if !notes {
		subjects = 12
	}
	p.Head(ui.Line{}.Dim("Latest"))
	recent := p.Events[max(0, len(p.Events)-recently):]
	runs := Fold(recent, meant)
	if len(runs) == 0 {
		p.Lines(ui.Line{}.Gap(ui.Indent).Add(themes.Faint, none))
	}
	if p.Width >= 100 {
		for _, run := range runs[max(0, len(runs)-p.Left()):] {
			subjects = min(max(subjects, ui.Width(DescribeAll(run.Of(recent)).Subject)), 40)
		}
	}
	for i, run := range slices.Backward(runs) {
		if p.Left() == 0 {
			return
		}
		e, t := recent[run.Dated(recent)], DescribeAll(run.Of(recent))
		subject := themes.Text
		if e.Kind == admin.KindFault {
			subject, t.Look = themes.Accent, themes.Dim
		}
		line := ui.Line{}.Gap(ui.Indent).Dim(p.Clock(e.At)).Gap(2).Add(subject, ui.Fit(t.Subject, subjects, false)).Gap(2).Add(t.Look, t.What)
		if t.Note != "" && notes {
			line = line.To(43+subjects).Add(themes.Faint, t.Note)
		}
		if p.Left() == 1 && i > 0 {
			line = ui.Justify(line, ui.Line{}.Add(themes.Faint, human.Count(int64(i))+" earlier").Gap(1), p.Width)
		}
		p.Lines(line)
	}
}
