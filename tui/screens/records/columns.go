package records

import (
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/tui/widgets/form"
	"kdrill/tui/widgets/ui"
)

// askColumns opens a form to choose parts of the values as columns.
func (s *Screen) askColumns() []ui.Request {
	var before []string
	for _, c := range s.list.table.Chosen {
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
				s.list.setColumns(all, s.filter.withoutProbes(s.session.Window.Records))
			}
			return nil, err
		},
	})}}
}

// setColumns shows the columns that the user has chosen, and measures them in the loaded records.
func (l *list) setColumns(chosen []records.Expr, loaded []records.Record) {
	l.table.Chosen, l.table.Problem, l.table.IsRaw = chosen, "", false
	l.table.Reshape(loaded, l.follow)
	for _, r := range l.rows {
		l.table.ExplainEmpty(r)
	}
}
