package records

import (
	"cmp"
	"fmt"

	"kdrill/admin/records"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Title implements parts.Screen.
func (s *Screen) Title(f parts.Frame) (left, right ui.Line) {
	left = ui.Line{}.Dim("Records > ").Strong(ui.Cut(s.topic, f.Width-44, true)) // leave room for the rest of the title
	if r := s.selected(); s.open && r != nil {
		return left.Dim(fmt.Sprintf("/%d offset %d", r.Partition, r.Offset)), nil
	}
	if from := s.from(); from != "" {
		left = left.Gap(2).Dim(from)
	}
	if s.text != "" {
		left = left.Gap(2).Add(themes.Accent, "/"+s.text)
	}
	switch {
	case s.unfinished():
		left = append(left.Gap(2), s.searched()...)
	case s.problem != "":
		left = left.Gap(2).Add(themes.Bad, "ended")
	case s.follow:
		left = left.Gap(2).Add(themes.Good, "following")
	case s.stream == newer && s.progress.Live:
		left = left.Gap(2).Add(themes.Warn, "paused")
		if s.waiting > 0 {
			left = left.Dim(fmt.Sprintf(", %d new", s.waiting))
		}
	}
	if per := s.rate(f.Data); per >= 0 {
		right = right.Text(human.Rate(per)).Gap(2)
	}
	if s.searchedFilter != "" && !s.unfinished() {
		right = right.Text(human.Count(s.found)).Dim(" found")
		if s.start.Kind == records.StartLast && !s.window.begins {
			right = right.Dim(", older ones above")
		}
		return left, right
	}
	return left, right.Text(human.Count(int64(len(s.rows)))).Dim(" here")
}

// searched describes the progress of a search.
func (s *Screen) searched() ui.Line {
	passed, of := s.searchedBefore+s.progress.Searched, s.searchedBefore+s.progress.Of
	line := ui.Line{}.Add(themes.Warn, "searching")
	if of > 0 {
		line = ui.Line{}.Add(themes.Warn, fmt.Sprintf("searched %d %%", passed*100/of))
	}
	line = line.Gap(2).Text(human.Count(s.found)).Dim(" found")
	if s.stream == still {
		return line.Dim(", stopped: G searches the rest")
	}
	if of > 0 {
		line = line.Dim(fmt.Sprintf(" in %s of %s", human.Count(passed), human.Count(of)))
	}
	return line
}

// rate returns how many records are written per second to the topic, or to the only partition that is shown. It is
// negative if that is unknown.
func (s *Screen) rate(d parts.Data) float64 {
	if d.Snapshot == nil {
		return -1
	}
	topic, ok := d.Snapshot.Topic(s.topic)
	switch {
	case !ok:
		return -1
	case len(s.partitions) == 1 && int(s.partitions[0]) < len(topic.Partitions):
		return topic.Partitions[s.partitions[0]].PerSecond
	}
	return topic.PerSecond
}

// View implements parts.Screen.
func (s *Screen) View(f parts.Frame) string {
	if s.open && s.selected() != nil {
		lines := s.detail(f)
		from := min(s.scroll, max(len(lines)-f.Height, 0))
		return ui.Lines(f.Theme, f.Width, f.Height, lines[from:]...)
	}
	var lines []ui.Line
	for _, problem := range []string{s.reminder(), s.filterError, s.startNote, s.problem, cmp.Or(s.progress.Problem, s.columnsProblem)} {
		lines = append(lines, ui.Wrap(themes.Warn, problem, f.Width)...)
	}
	if len(s.rows) == 0 {
		lines = append(lines, nil)
		for _, l := range ui.Wrap(themes.Dim, s.empty(), f.Width-4) {
			lines = append(lines, append(ui.Line{}.Gap(2), l...))
		}
		return ui.Lines(f.Theme, f.Width, f.Height, lines...)
	}
	above := ""
	if len(lines) > 0 {
		above = ui.Lines(f.Theme, f.Width, len(lines), lines...) + "\n"
		f.Height = max(f.Height-len(lines), 2)
	}
	list := func(a ui.Area) string {
		f.Width = a.Width
		return s.list(f)
	}
	return above + parts.Beside(f, list, func(p *parts.Sheet) {
		inner := p.Frame
		inner.Width -= 2
		for _, l := range s.detail(inner) {
			p.Lines(append(ui.Line{}.Gap(2), l...))
		}
	})
}

func (s *Screen) empty() string {
	switch {
	case s.problem != "":
		return "Reading has stopped. Press b to start at another place."
	case s.searching() && s.restored != "":
		return "No match yet."
	case s.searching():
		return "No match yet. Press esc to stop the search."
	case s.text != "" && s.text != s.searchedFilter:
		return "No loaded record matches. Press enter to search the topic."
	case s.unfinished() && s.stream == still:
		return "No match before the search was stopped. Press j to continue it, esc to show all records."
	case s.searchedFilter != "":
		return "No record matches. New matches will appear here. Press esc to show all records."
	case !s.progress.Live && s.stream != still:
		return "Looking for records."
	}
	return "No records yet. New ones appear here. Press b to start at another place."
}
