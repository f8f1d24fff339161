package records

import (
	"strconv"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// askColumns opens a form to choose parts of the values as columns.
func (s *Screen) askColumns() []ui.Request {
	var before []string
	for _, c := range s.columns {
		before = append(before, c.String())
	}
	parse := func(text string) (all []records.Expr, err error) {
		for word := range strings.FieldsSeq(text) {
			e, err := filter.ParseColumn(word)
			if err != nil {
				return nil, err
			}
			all = append(all, e)
		}
		return all, nil
	}
	return []ui.Request{ui.Ask{Overlay: form.New(form.Form{
		Title: "Columns", Verb: "show",
		Fields: []form.Field{{
			Name: "columns", Value: strings.Join(before, " "), Placeholder: "all fields",
			Help:  "jq, separated by spaces: .amount .customer.name $headers.source",
			Check: func(text string) error { _, err := parse(text); return err },
		}},
		Submit: func(v form.Values) ([]ui.Request, error) {
			all, err := parse(v.Raw("columns"))
			if err == nil {
				s.columns = all
				s.columnsProblem = ""
				s.rawRows = false
				s.reshape()
				for _, r := range s.rows {
					s.explainEmpty(r)
				}
			}
			return nil, err
		},
	})}}
}

func (s *Screen) toggleSizes() []ui.Request {
	s.showsSizes = !s.showsSizes
	return nil
}

// explainEmpty finds out why the columns of a record are empty.
func (s *Screen) explainEmpty(r *records.Record) {
	for _, c := range s.columns {
		if s.columnsProblem == "" {
			s.columnsProblem = c.Blind(r)
		}
	}
}

// mostInCell limits the bytes of a field in a row.
const mostInCell = 300

// mostCells limits how many records have cached columns.
const mostCells = 1000

// fields returns the cells of a record. They are cached, because a screen is drawn many times a second.
func (s *Screen) fields(r *records.Record) []records.Column {
	if fields, ok := s.cells[identify(r)]; ok {
		return fields
	}
	if s.cells == nil || len(s.cells) > mostCells {
		s.cells = map[identity][]records.Column{}
	}
	fields := s.readFields(r)
	for i := range fields {
		fields[i].Text = cellText(fields[i].Text)
	}
	s.cells[identify(r)] = fields
	return fields
}

func (s *Screen) readFields(r *records.Record) (fields []records.Column) {
	for _, c := range s.columns {
		text := c.Cell(r)
		_, err := strconv.ParseFloat(text, 64)
		field := records.Field{Path: c.String(), Text: text, IsNumber: err == nil}
		fields = append(fields, records.Column{Field: field, Title: titleOf(field.Path)})
	}
	if len(fields) > 0 || len(r.Value) > mostShown {
		return fields
	}
	if letter, ok := r.DeadLetter(); ok {
		fields = append(fields, records.Column{Field: records.Field{Path: causePath, Text: letter.Exception}, Title: titleOf(causePath)})
	}
	return append(fields, r.Columns()...)
}

// cellText returns a copy of the beginning of a text, so that the rest can be freed.
func cellText(text string) string { return ui.Clean(string(records.Head([]byte(text), mostInCell))) }
