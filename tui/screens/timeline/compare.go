package timeline

import (
	"cmp"
	"strings"

	"kdrill/cluster/fault/history"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) compareKey() ui.Key {
	marked := s.markedFaults()
	return ui.Key{Keys: "=", Does: "compare two marked faults", Hint: "compare", Act: func() []ui.Request {
		if len(marked) != 2 {
			return []ui.Request{ui.Warning(ui.Keyed("First mark two faults with {space}."))}
		}

		left, right := s.aspectsOf(marked[0]), s.aspectsOf(marked[1])
		pager := &ui.Pager{
			Title: marked[0].ID + " and " + marked[1].ID,
			Copy:  s.withPlace(s.inOrder(s.faultLines())),
			Lines: func(width int) []ui.Line { return sideBySide(left, right, width) },
		}
		return []ui.Request{ui.Ask{Overlay: pager}}
	}}
}

// aspect is one row of a comparison, for one fault.
type aspect struct {
	name, text string
	role       themes.Role
}

func (s *Screen) aspectsOf(f *history.Entry) []aspect {
	result, place, _ := strings.Cut(f.Paragraph(), "\n")
	return []aspect{
		{"fault", f.What, themes.Strong},
		{"began", f.Began(s.data.Local(s.data.Now)), themes.Text},
		{"impact", f.Impact(), themes.Text},
		{"clients", f.Affected(), themes.Text},
		{"client's wait", cmp.Or(f.ClientWait(), f.Affected()), themes.Text},
		{"fault lasted", f.Lasted(), look(f.State)},
		{"result", result, themes.Dim},
		{"where", place, themes.Dim},
	}
}

// sideBySide wraps the aspects of two faults into a column each.
func sideBySide(left, right []aspect, width int) (lines []ui.Line) {
	const nameWidth, gap = len("client's wait  "), 3
	column := max((width-nameWidth-gap)/2, 1)
	for i := range left {
		first, second := ui.Wrap(left[i].role, left[i].text, column), ui.Wrap(right[i].role, right[i].text, column)
		name := left[i].name
		for n := range max(len(first), len(second)) {
			line := ui.Styled(themes.Dim, ui.Fit(name, nameWidth, false))
			if n < len(first) {
				line = append(line, first[n]...)
			}
			if n < len(second) {
				line = append(line.Gap(nameWidth+column+gap-line.Width()), second[n]...)
			}
			lines = append(lines, line)
			name = ""
		}
	}
	return lines
}
