package panes

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/abbrev"
	"kdrill/tui/widgets/ui"
)

// recently limits how many events are searched for the latest ones.
const recently = 2000

// Recent has the latest events that match, in lines.
type Recent struct {
	events []admin.Event
	runs   []wording.Run
	texts  map[int]wording.EventText // of the runs that were shown
}

// text describes a run only once, because it may have thousands of events.
func (r Recent) text(run int) wording.EventText {
	t, ok := r.texts[run]
	if !ok {
		t = wording.DescribeAll(r.runs[run].Of(r.events))
		r.texts[run] = t
	}
	return t
}

// RecentOf folds the latest events that match. A screen that is often open keeps the result while [SameEvents] is true.
func RecentOf(events []admin.Event, meant func(admin.Event) bool) Recent {
	events = events[max(0, len(events)-recently):]
	runs := wording.Fold(events, meant)
	slices.SortStableFunc(runs, func(a, b wording.Run) int { return events[a.Dated(events)].At.Compare(events[b.Dated(events)].At) })
	return Recent{events, runs, map[int]wording.EventText{}}
}

// SameEvents reports whether two lists are the same, not only equal.
func SameEvents(a, b []admin.Event) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}

// Latest adds a pane with the recent events that match, the newest first.
func (d *Detail) Latest(meant func(admin.Event) bool) {
	const usualLines = 4
	d.Chart(ui.Titled("Events"), WidePane, usualLines, func(p *Sheet) { p.LatestLines("No events seen.", RecentOf(p.Events, meant)) })
}

// LatestLines adds recent events, the newest first. If there is none, it adds the text none.
func (p *Sheet) LatestLines(none string, r Recent) {
	notes := p.Width >= 72
	most := max(12, p.Width/4, min(p.Width-len("  12:00:00.000    coordinator broker-1 > broker-2 "), p.Width/2))
	runs := r.runs
	if len(runs) == 0 {
		p.Lines(ui.Line{}.Gap(ui.Indent).Add(themes.Faint, none))
	}
	clocks, subjects, changes := 0, 0, 0
	var inView []string
	for i := max(0, len(runs)-p.Left()); i < len(runs); i++ {
		clocks = max(clocks, len(p.ClockOf(r.events[runs[i].Dated(r.events)])))
		inView = append(inView, r.text(i).Subject)
		subjects = min(max(subjects, ui.Width(inView[len(inView)-1])), most)
		if t := r.text(i); t.Note != "" {
			changes = min(max(changes, ui.Width(t.What)), p.Width/3)
		}
	}
	names := p.Names.Among(inView...)
	for i, run := range slices.Backward(runs) {
		if p.Left() == 0 {
			return
		}
		e, t := r.events[run.Dated(r.events)], r.text(i)
		t.What = strings.TrimSuffix(t.What, phrases.Earlier) // its clock says that
		subject := themes.Text
		if e.Kind() == admin.KindFault {
			subject, t.Look = themes.Strong, themes.Dim
		}
		line := ui.Line{}.Gap(ui.Indent).Dim(ui.Fit(p.ClockOf(e), clocks, false)).Gap(2).Add(subject,
			ui.Fit(names.Short(t.Subject, subjects), subjects, false)).Gap(2).Add(t.Look, t.What)
		if e.Kind() == admin.KindFinding {
			line = p.Names.Shorten(line, p.Width-1)
		}
		line = line.CutOldValue(p.Width - 1)
		if t.Note != "" && notes {
			line = line.To(ui.Indent + clocks + 2 + subjects + 2 + changes + 2)
			line = withNote(line, t.Note, p.Width-line.Width()-len(" 100 older events "))
		}
		if p.Left() == 1 && i > 0 {
			line = ui.Justify(line, ui.Line{}.Add(themes.Faint, human.Count(int64(i))+" older events").Gap(1), p.Width)
		}
		p.Lines(line)
	}
}

// withNote appends the first clauses of a note that fit.
func withNote(line ui.Line, whole string, room int) ui.Line {
	switch note, fits := human.FirstClauses(whole, func(text string) bool { return ui.Width(text) <= room }); {
	case !fits:
		return line
	case note != whole:
		return line.Add(themes.Faint, note).Add(themes.Faint, " "+abbrev.Mark)
	}
	return line.Add(themes.Faint, whole)
}
