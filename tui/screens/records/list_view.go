package records

import (
	"strings"

	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/widgets/ui"
)

const columnGap = entry.ColumnGap

// draw draws the titles and the visible lines. It also returns the number of fields without room.
func (l *list) draw(f contract.Frame, visible []listLine, view table.View, onClick func(row int) []ui.Request) (drawn string, hidden int) {
	titles, rows, hidden := l.table.Draw(f, view)
	cursor := l.cursor()
	lines := []string{titles.Render(f.Theme, f.Width)}
	for _, line := range visible {
		if line.row < 0 {
			lines = append(lines, drawEvent(&f, line, f.Width).Render(f.Theme, f.Width))
			continue
		}
		theme := f.Theme
		if line.row == cursor {
			theme = theme.Selected()
		}
		lines = append(lines, f.Area().Clickable(rows[0].Render(theme, f.Width), func() []ui.Request { return onClick(line.row) }))
		rows = rows[1:]
	}
	return strings.Join(lines, "\n"), hidden
}

// view returns the rows among some lines, as the table needs them.
func (l *list) view(visible []listLine, ses *session.Session, filters filter.List) table.View {
	view := table.View{Filter: filters, Searched: ses.Filter, HasTopics: ses.Topic == "", Follows: l.follow}
	for _, line := range visible {
		if line.row < 0 {
			continue
		}
		r := l.rows[line.row]
		row := table.Row{Record: r, State: ses.Lost.StateOf(r), IsLost: ses.Lost.Has(r), IsMarked: l.marks.has(r)}
		if line.row > 0 {
			row.Previous = l.rows[line.row-1]
		}
		view.Rows = append(view.Rows, row)
	}
	return view
}

// extendFooter adds what the list leaves out, and the path of the selected field.
func (l *list) extendFooter(footer ui.Line, hiddenFields, width int) ui.Line {
	if l.hiddenProbes > 0 {
		footer = footer.Gap(min(len(footer), 1) * columnGap).Dim(l.describeHiddenProbes())
	}
	if hiddenFields > 0 {
		footer = append(footer.Gap(min(len(footer), 1)*columnGap), ui.Hint("left right", human.More(hiddenFields, "field"))...)
	}
	if l.table.Field > 0 && !l.table.IsRaw { // titles are short, but filters need the path
		path := ui.Cut(ui.Clean(l.table.SelectedPath()), width/2, true)
		footer = append(ui.Line{}.Dim(path).Gap(min(len(footer), 1)*columnGap), footer...)
	}
	return footer
}
