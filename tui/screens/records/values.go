package records

import (
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/table"
	"kdrill/tui/widgets/ui"
)

// distribution has the values of one field among the loaded records. The ID of a row is the filter for its value.
type distribution struct {
	path    string // empty while there is none
	table   ui.Table
	records int
}

// valueOf returns the filter for records with the same value as r, and the name of that value.
func valueOf(e records.Expr, r *records.Record) (condition string, name ui.Cell) {
	path := e.String()
	if path == table.KeyPath && r.Key != nil {
		return filter.ForKey(r), ui.Cell{Text: entry.Key(r)}
	}
	value, ok := e.First(r)
	if strings.ContainsAny(path, "/,=<>") { // these operators do not bind more tightly than ==
		path = ". | (" + path + ")"
	}
	literal := records.Literal(value)
	text, isText := value.(string)
	switch {
	case !ok:
		return "!. | (" + e.String() + ") | true", ui.Cell{Text: "other format", Role: themes.Faint}
	case value == nil:
		return path + " == null", ui.Cell{Text: "missing", Role: themes.Faint}
	case !isText || text == "":
		text = literal
	}
	return path + " == " + literal, ui.Cell{Text: entry.CellText(text)}
}

// count counts the values of a field. It returns why that failed, or "".
func (v *distribution) count(path string, listed []*records.Record, d *contract.Data, page int) (problem string) {
	e, err := filter.ParseColumn(path)
	if err != nil {
		return err.Error()
	}
	if path != v.path {
		*v = distribution{path: path, table: ui.NewTable(
			ui.Column{Title: "records", Kind: tabular.Figure},
			ui.Column{Title: "share", Kind: tabular.Figure, Unit: tabular.Share, Priority: 2},
			ui.Column{Title: "", Priority: 4},
			ui.Column{Title: table.TitleOf(path), Kind: tabular.Name, Min: 20, Fill: true},
			ui.Column{Title: "first", Priority: 3},
			ui.Column{Title: "last", Priority: 1},
		)}
	}
	var rows []ui.Row
	filterOf := func(r *records.Record) string {
		filter, _ := valueOf(e, r)
		return filter
	}
	for _, c := range countBy(listed, filterOf) {
		_, name := valueOf(e, c.newest)
		first := ui.Cell{Text: d.Moment(c.oldest.At()), Role: themes.Dim}
		last := ui.Cell{Text: d.Moment(c.newest.At()), Role: themes.Dim}
		rows = append(rows, ui.Row{ID: c.id, Cells: append(c.shareCells(len(listed)), name, first, last)})
	}
	if e.Limit != nil { // the remaining records would count as another format
		problem = path + ": " + e.Limit.Error()
		rows = nil
	}
	v.records = len(listed)
	v.table.SetRows(rows, d.Now, page)
	return problem
}

// slot returns the pane. hasOldest is true if the counted records begin where the topic does.
func (v *distribution) slot(f contract.Frame, isFocused, hasOldest bool, onClick func() []ui.Request) ui.Slot {
	if v.records == 0 {
		return ui.Slot{}
	}
	const around = ui.Border + 1
	_, values := v.table.Counts()
	draw := func(f contract.Frame) string { return v.draw(f, isFocused, hasOldest, onClick) }
	slot := ui.Slot{Least: min(values+around, max(f.Height/3, around+1)), Rank: 1, Draw: f.Draws(draw)}
	if isFocused {
		slot.Least = max(f.Height*2/5, around+2)
		slot.Rank = -1
	}
	return slot
}

func (v *distribution) draw(f contract.Frame, isFocused, hasOldest bool, onClick func() []ui.Request) string {
	shown := v.table
	shown.Blurred = !isFocused
	_, values := shown.Counts()
	pane := ui.Titled(human.Plural(values, "distinct value"))
	if v.path == table.CausePath {
		pane = ui.Titled("Dead letters: " + human.Plural(values, "cause"))
	}
	pane.Note = ui.Styled(themes.Dim, "in "+human.Plural(v.records, "loaded record"))
	if !hasOldest {
		pane.Note = pane.Note.Dim(" (the newest)")
	}
	pane.Focused = isFocused
	if pane.Focused {
		pane.Footer = ui.Hint("enter", "filters")
		return pane.Around(f.Area(), v.table.View(f.Area().Inside()))
	}
	pane.Footer = ui.Hint("%", "selects one")
	return f.Area().Clickable(pane.Around(f.Area(), shown.View(f.Area().Inside())), onClick)
}
