package records

import (
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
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
	if path == keyPath && r.Key != nil {
		return filter.ForKey(r), ui.Cell{Text: key(r)}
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
	return path + " == " + literal, ui.Cell{Text: cellText(text)}
}

func (s *Screen) countValues(path string) {
	e, err := filter.ParseColumn(path)
	if err != nil {
		s.columnsProblem = err.Error()
		return
	}
	if path != s.values.path {
		s.values = distribution{path: path, table: ui.NewTable(
			ui.Column{Title: "records", Kind: tabular.Figure},
			ui.Column{Title: "share", Kind: tabular.Figure, Unit: tabular.Share, Priority: 2},
			ui.Column{Title: "", Priority: 4},
			ui.Column{Title: titleOf(path), Kind: tabular.Name, Min: 20, Fill: true},
			ui.Column{Title: "first", Priority: 3},
			ui.Column{Title: "last", Priority: 1},
		)}
	}
	var rows []ui.Row
	filterOf := func(r *records.Record) string {
		filter, _ := valueOf(e, r)
		return filter
	}
	for _, c := range countBy(s.rows, filterOf) {
		_, name := valueOf(e, c.newest)
		first := ui.Cell{Text: s.data.Moment(c.oldest.At()), Role: themes.Dim}
		last := ui.Cell{Text: s.data.Moment(c.newest.At()), Role: themes.Dim}
		rows = append(rows, ui.Row{ID: c.id, Cells: append(c.shareCells(len(s.rows)), name, first, last)})
	}
	if e.Limit != nil { // the remaining records would count as another format
		s.columnsProblem = path + ": " + e.Limit.Error()
		rows = nil
	}
	s.values.records = len(s.rows)
	s.values.table.SetRows(rows, s.data.Now, s.page)
}

// recount updates the distribution. New records do not change a large one, because counting it would delay the keys.
func (s *Screen) recount(isNew bool) {
	const quickToCount = 300
	switch {
	case isNew && len(s.rows) > quickToCount:
	case s.focus == onValues:
		s.countValues(s.values.path)
	case s.hasDeadLetters:
		s.countValues(causePath)
	default:
		s.values = distribution{}
	}
}

// openValues counts the selected field. For dead letters, it begins with their causes.
func (s *Screen) openValues() []ui.Request {
	s.focus = onValues
	if !s.hasDeadLetters || s.field > 0 {
		s.countValues(s.selectedPath())
		return s.loadSample()
	}
	s.field = 1 + slices.IndexFunc(s.shownColumns(), func(c *column) bool { return c.path == causePath })
	s.countValues(causePath)
	return s.loadSample()
}

// loadSample reads older records, because the first few say little about shares.
func (s *Screen) loadSample() []ui.Request {
	isSmall := !s.window.begins && len(s.rows) < pageful
	if isSmall && s.progress.Live && s.searchedFilter == "" && !s.readsNewest() {
		return s.readOlder()
	}
	return nil
}

func (s *Screen) focusList() []ui.Request {
	s.focus = onList
	s.recount(false)
	return nil
}

// narrowed returns the filter of the list with one more condition.
func (s *Screen) narrowed(condition string) string {
	if s.searchedFilter == "" || s.searchedFilter == condition {
		return condition
	}
	return s.searchedFilter + " && " + condition
}

func (s *Screen) searchFor(filter string) []ui.Request {
	s.focus = onList
	s.SetFilter(filter)
	requests, _ := s.Search() // the list shows the error of a filter
	return requests
}

func (s *Screen) valueKeys() []ui.Key {
	filter := s.narrowed(s.values.table.Selection())
	keys := []ui.Key{
		{Keys: "enter", Does: "show the records with this value", Hint: "filter", Act: func() []ui.Request { return s.searchFor(filter) }},
		{Keys: "esc q %", Does: "back from the counts to the list", Hint: "back", Act: s.focusList},
	}
	if s.hasDeadLetters && s.values.records > 0 {
		keys = append(keys, s.sendBackKey(func() []ui.Request { return s.sendBack(filter) }))
	}
	return slices.Concat(keys, s.fieldKeys(), s.values.table.Keys())
}

func (s *Screen) valuesSlot(f contract.Frame) ui.Slot {
	if s.values.records == 0 {
		return ui.Slot{}
	}
	const around = ui.Border + 1
	_, values := s.values.table.Counts()
	slot := ui.Slot{Least: min(values+around, max(f.Height/3, around+1)), Rank: 1, Draw: f.Draws(s.drawValues)}
	if s.focus == onValues {
		slot.Least = max(f.Height*2/5, around+2)
		slot.Rank = -1
	}
	return slot
}

func (s *Screen) drawValues(f contract.Frame) string {
	table := s.values.table
	table.Blurred = s.focus != onValues
	_, values := table.Counts()
	pane := ui.Titled(human.Plural(values, "distinct value"))
	if s.values.path == causePath {
		pane = ui.Titled("Dead letters: " + human.Plural(values, "cause"))
	}
	pane.Note = ui.Styled(themes.Dim, "in "+human.Plural(s.values.records, "loaded record"))
	if !s.window.begins {
		pane.Note = pane.Note.Dim(" (the newest)")
	}
	pane.Focused = !table.Blurred
	if pane.Focused {
		pane.Footer = ui.Hint("enter", "filters")
		return pane.Around(f.Area(), s.values.table.View(f.Area().Inside()))
	}
	pane.Footer = ui.Hint("%", "selects one")
	return f.Area().Clickable(pane.Around(f.Area(), table.View(f.Area().Inside())), s.openValues)
}
