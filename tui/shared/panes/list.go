package panes

import (
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// List is the layout of a screen with a table, and panes about its selected row. The panes are below the table if it leaves lines.
// They are beside it only in width that no cell needs, so a wider terminal never shows less of the table.
type List struct {
	Pane     ui.Pane
	Above    []ui.Line // in the pane of the table
	Below    []ui.Line
	Table    *ui.Table
	Detail   func(*Detail)
	Reserved int // the lines that even a long table leaves to the detail
}

const (
	leastPane     = ui.Border + 1
	leastBeside   = 52 // cells for a detail beside the table
	tallScreen    = 40 // lines from which every table leaves a third to its detail
	listWidthStep = 8  // so that the border stays while numbers grow
)

// MainPane returns the focused pane of a screen, with its title.
func MainPane(f contract.Frame, s contract.Screen) ui.Pane {
	pane := ui.Pane{Focused: true}
	pane.Title, pane.Note = s.Title(f.In(f.Area().Inside()))
	return pane
}

// Notice draws a [Paned] screen that has only a sentence to show.
func Notice(f contract.Frame, s contract.Screen, role themes.Role, sentence string) string {
	return MainPane(f, s).Around(f.Area(), ui.Note(f.Area().Inside(), role, sentence))
}

// Draw fills the frame.
func (l List) Draw(f contract.Frame) string {
	width, height := l.size(f)
	if width == f.Width && height == f.Height {
		return l.drawTable(f)
	}
	detail := &Detail{Frame: f, Cut: l.Table.Cut(width - ui.Border)}
	detail.Hides = func(title string) bool { return l.Table.Hides(title, width-ui.Border) }
	l.Detail(detail)
	if len(detail.sections) == 0 {
		return l.drawTable(f)
	}
	if width < f.Width {
		return ui.Columns(f.Area(), ui.Slot{Least: width, Draw: f.Draws(l.drawTable)}, ui.Slot{Draw: detail.Draw})
	}
	rows := l.Table.Lines()
	if hidden := countShown(height-l.around(), rows); hidden != nil && l.Pane.Footer == nil && f.Focus == nil {
		l.Pane.Footer = append(hidden.Gap(3), ui.Hint("_", "enlarges")...)
	}
	return ui.Rows(f.Area(), ui.Slot{Least: height, Draw: f.Draws(l.drawTable)}, ui.Slot{Draw: detail.Draw})
}

// around returns the number of lines in the table's pane that are no rows.
func (l List) around() int { return ui.Border + len(l.Above) + len(l.Below) + 1 }

// size returns the size of the table's pane.
func (l List) size(f contract.Frame) (width, height int) {
	rows := l.Table.Lines()
	around := l.around()
	free := f.Height - around - max(rows, 2) // a table without rows has a sentence
	width = max(l.Table.Uncut(), l.Pane.Title.Width()+l.Pane.Note.Width()+2*ui.Margin, f.Width/2)
	for _, line := range l.Above {
		width = max(width, ui.Indent+line.Width())
	}
	width = (width + ui.Border + listWidthStep - 1) / listWidthStep * listWidthStep
	if free < f.Height/3 && f.Width-width >= leastBeside {
		return width, f.Height
	}
	below := max(free, l.Reserved)
	if f.Height >= tallScreen {
		below = max(below, f.Height/3)
	}
	below = min(below, f.Height-around-2)
	if below < leastPane {
		return f.Width, f.Height
	}
	return f.Width, f.Height - below
}

func (l List) drawTable(f contract.Frame) string {
	rows := l.Table.Lines()
	if l.Pane.Footer == nil {
		l.Pane.Footer = countShown(f.Height-l.around(), rows)
	}
	return Fill(f, l.Pane, func(p *Sheet) {
		p.Indented(l.Above...)
		p.Draw(l.Table.View(p.Area().Sized(p.Width, max(p.Left()-len(l.Below), 1))))
		p.Indented(l.Below...)
	})
}

// countShown returns a footer for a table whose rows do not all fit.
func countShown(room, rows int) ui.Line {
	if rows <= room {
		return nil
	}
	return ui.Styled(themes.Faint, human.More(rows-max(room, 0), ""))
}

// Views returns the views of a screen as tabs for its title, with the key that switches.
func Views(current int, names ...string) (line ui.Line) {
	for i, name := range names {
		if i == current {
			line = line.Add(themes.Flash, "["+name+"]")
		} else {
			line = line.Dim(" " + name + " ")
		}
	}
	return append(line.Gap(1), ui.Hint("v", "switch")...)
}
