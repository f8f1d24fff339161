package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/internal/human"
	"kdrill/internal/lazy"
	"kdrill/internal/tabular"
)

// match is the result of a filter for one row. Of several conditions, the least one counts.
type match uint8

const (
	noMatch match = iota
	unknownMatch
	isMatch
)

// query is a filter that is bound to the columns of a table.
type query struct {
	text        Filter // without the comparisons
	comparisons []comparison
	problem     string // why something that looks like a comparison is searched as text
}

// comparison is a condition such as lag>0.
type comparison struct {
	column  int
	value   float64
	accepts outcomes
}

// outcomes has the result for a figure that is below a value, equal to it, and above it.
type outcomes [3]bool

var operators = map[string]outcomes{
	"<": {true, false, false}, "<=": {true, true, false}, "=": {false, true, false}, "==": {false, true, false},
	"!=": {true, false, true}, ">=": {false, true, true}, ">": {false, false, true},
}

// comparisonPattern matches the last word of a title, an operator and a value.
var comparisonPattern = lazy.Regexp(`(?:^|\s)(!?[\pL#][\w-]*)\s*(<=|>=|==|!=|<|>|=)\s*(\S*)`)

// parseQuery takes the comparisons out of the filter. A filter stays text if one of them is wrong, or if a row has it as its text.
func (t *Table) parseQuery() query {
	var q query
	var words []string
	rest := t.filter.text
	for {
		at := comparisonPattern().FindStringSubmatchIndex(rest)
		if at == nil {
			break
		}
		operator, value := rest[at[4]:at[5]], rest[at[6]:at[7]]
		if t.hasText(strings.TrimPrefix(rest[at[2]:at[7]], "!"), operator) {
			return query{text: t.filter}
		}

		var c comparison
		var err error
		if c, words, err = t.findColumn(append(words, strings.Fields(rest[:at[3]])...), operators[operator]); err == nil {
			c.value, rest, err = parseValue(t.Columns[c.column].Unit, value, rest[at[1]:])
		}
		if err != nil {
			return query{text: t.filter, problem: human.Sentence(err.Error())}
		}
		q.comparisons = append(q.comparisons, c)
	}

	if q.comparisons == nil {
		return query{text: t.filter}
	}
	q.text = ParseFilter(strings.Join(append(words, strings.Fields(rest)...), " "))
	return q
}

// hasText reports whether a cell contains a text with an operator. Few cells have an operator, and that is quick to find.
func (t *Table) hasText(text, operator string) bool {
	text = strings.ToLower(text)
	for i := range t.rows {
		for column, cell := range t.rows[i].Cells {
			if t.Columns[column].Kind != tabular.Figure && strings.Contains(cell.Text, operator) &&
				strings.Contains(strings.ToLower(cell.Text), text) {
				return true
			}
		}
	}
	return false
}

// findColumn returns the comparison of the column that the last words name, and the words before them.
func (t *Table) findColumn(words []string, accepts outcomes) (_ comparison, before []string, _ error) {
	for first := range words {
		name, isInverse := strings.CutPrefix(strings.Join(words[first:], " "), "!")
		if column := t.columnNamed(name); column >= 0 {
			if isInverse {
				accepts = outcomes{!accepts[0], !accepts[1], !accepts[2]}
			}
			return comparison{column: column, accepts: accepts}, words[:first], nil
		}
	}

	var titles []string
	for _, c := range t.Columns {
		if c.IsComparable() {
			titles = append(titles, c.Title)
		}
	}
	name := strings.TrimPrefix(words[len(words)-1], "!")
	return comparison{}, nil, fmt.Errorf("there is no figure %q; this list has %s", name, cmp.Or(human.And(titles), "none"))
}

// columnNamed returns the figure with a title, or else the only one with such a word or such a beginning of a word, or -1.
func (t *Table) columnNamed(name string) int {
	spaces := strings.NewReplacer("_", " ", "-", " ")
	name = spaces.Replace(strings.ToLower(name))
	for _, fits := range []func(title string) bool{
		func(title string) bool { return title == name },
		func(title string) bool { return slices.Contains(strings.Fields(title), name) },
		func(title string) bool { return strings.Contains(" "+title, " "+name) },
	} {
		isNamed := func(c Column) bool { return c.IsComparable() && fits(spaces.Replace(strings.ToLower(c.Title))) }
		if i := slices.IndexFunc(t.Columns, isNamed); i >= 0 && !slices.ContainsFunc(t.Columns[i+1:], isNamed) {
			return i
		}
	}
	return -1
}

// parseValue reads a value, and takes its unit from the following text if it is written as in a cell: 1.5 GB.
func parseValue(unit tabular.Unit, value, after string) (_ float64, rest string, err error) {
	next, rest, _ := strings.Cut(strings.TrimSpace(after), " ")
	if isUnit := next != "" && !strings.ContainsAny(next, "0123456789"); isUnit {
		if number, err := unit.Parse(value + " " + next); err == nil {
			return number, " " + rest, nil
		}
	}
	number, err := unit.Parse(value)
	return number, after, err
}

// figure returns the value of a cell, and whether it has one.
func (t *Table) figure(column int, cell *Cell) (float64, match) {
	isUnread := cell.Text == "" && cell.Order == 0 && t.widest[column] == 0 // the screen has not filled the column
	lacksOrder := cell.Order == 0 && !cell.IsLowerLimit && strings.ContainsAny(cell.Text, "123456789")
	switch {
	case cell.Text == human.Unknown, isUnread, lacksOrder:
		return 0, unknownMatch
	case cell.IsAbsent, cell.Text == "", cell.Order < 0 && !strings.ContainsAny(cell.Text, "0123456789"): // the row has no such value
		return 0, noMatch
	case t.Columns[column].Unit == tabular.Rank:
		return float64(cell.Count), isMatch
	}
	return cell.Order, isMatch
}

// compareCell judges one figure. A lower limit only decides if all greater values would give the same result.
func (t *Table) compareCell(c comparison, cell *Cell) match {
	value, has := t.figure(c.column, cell)
	if has != isMatch {
		return has
	}
	outcome := cmp.Compare(value, c.value) + 1
	switch {
	case cell.IsLowerLimit && slices.Contains(c.accepts[outcome:], !c.accepts[outcome]):
		return unknownMatch
	case c.accepts[outcome]:
		return isMatch
	}
	return noMatch
}

// matchRow applies the filter. The figures come first, because they cost far less than a pattern.
func (t *Table) matchRow(row *Row) match {
	result := isMatch
	for _, c := range t.query.comparisons {
		if result = min(result, t.compareCell(c, &row.Cells[c.column])); result == noMatch {
			return noMatch
		}
	}
	if !t.matchesText(row) {
		return noMatch
	}
	return result
}

func (t *Table) matchesText(row *Row) bool {
	filter := &t.query.text
	if !filter.Active() {
		return true
	}
	if text, isInverse := strings.CutPrefix(strings.TrimSpace(filter.text), "!"); t.Related != nil && t.Related(row.ID, text) {
		return !isInverse
	}

	texts := make([]string, 0, 16) // it stays on the stack
	for _, c := range row.Cells {
		texts = append(texts, c.Text)
	}
	return filter.matchRow(texts[t.NameColumn], texts)
}

// applyFilter lists the rows that match, and counts those that lack a figure for it.
func (t *Table) applyFilter() {
	if t.filter.Active() && t.matches == nil {
		t.query = t.parseQuery()
		t.matches = make([]match, len(t.rows))
		for i := range t.rows {
			t.matches[i] = t.matchRow(&t.rows[i])
		}
	}

	t.shown, t.unknown = t.shown[:0], 0
	for i := range t.rows {
		switch {
		case !t.filter.Active() || t.matches[i] == isMatch:
			t.shown = append(t.shown, i)
		case t.matches[i] == unknownMatch:
			t.unknown++
		}
	}
}

// Compares reports whether the filter compares a column, so that a screen can read figures that it only shows on demand.
func (t *Table) Compares(column int) bool {
	return slices.ContainsFunc(t.query.comparisons, func(c comparison) bool { return c.column == column })
}

// FilterProblem returns why the filter is searched as plain text, or "".
func (t *Table) FilterProblem() string { return cmp.Or(t.query.problem, t.query.text.Problem()) }

// Undecided returns the IDs of the rows that lack a figure for the filter.
func (t *Table) Undecided() (ids []string) {
	for i, m := range t.matches {
		if m == unknownMatch {
			ids = append(ids, t.rows[i].ID)
		}
	}
	return ids
}

// explainNoMatch returns the sentence for a filter that hides all rows.
func (t *Table) explainNoMatch() string {
	why := "No row matches " + t.filter.String() + ". "
	switch {
	case t.query.problem != "":
		why += t.query.problem + " "
	case t.unknown > 0:
		why += "The figure is unknown in " + human.Counted(t.unknown, "row") + ". "
	}
	return why + "Press esc to see all " + human.Count(int64(len(t.rows))) + "."
}
