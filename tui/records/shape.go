package records

import (
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/tui/ui"
)

// The expressions of the columns that are no part of the value.
const (
	keyPath   = "$key"
	causePath = "$cause"
)

// column is a field in the list. It never shrinks, because the columns after it would move.
type column struct {
	path            string // in jq
	title           string
	text            int  // cells of its widest text
	whole, fraction int  // cells of its numbers before and from the decimal point
	records         int  // how many measured records have it
	hasValue        bool // other than null
}

func titleOf(path string) string {
	if path == keyPath || path == causePath {
		return path[1:]
	}
	return cellText(strings.TrimPrefix(path, "."))
}

func (c *column) width() int { return max(ui.Width(c.title), c.text, c.whole+c.fraction) }

func (c *column) isNumeric() bool { return c.whole > 0 && c.text <= len("null") }

func splitNumber(number string) (whole, fraction int) {
	before, _, _ := strings.Cut(number, ".")
	return len(before), len(number) - len(before)
}

func (c *column) widen(f records.Field) {
	if !f.IsNumber {
		c.text = max(c.text, ui.Width(f.Text))
		return
	}
	whole, fraction := splitNumber(f.Text)
	c.whole = max(c.whole, whole)
	c.fraction = max(c.fraction, fraction)
}

// format returns a cell. Numbers align at their decimal points.
func (c *column) format(f records.Field, width int) string {
	if _, fraction := splitNumber(f.Text); f.IsNumber {
		return ui.Fit(f.Text+ui.Spaces(min(c.fraction-fraction, width-len(f.Text))), width, true)
	}
	return ui.Fit(f.Text, width, c.isNumeric())
}

// shape has the fields that the records share, in the order in which they were first seen.
type shape struct {
	columns    []*column
	candidates []*column
	byPath     map[string]*column
	records    int
	isChosen   bool // by the user
}

const (
	mostCandidates = 400
	// settledAfter is the number of records after which new ones only widen numbers, which would be wrong if they were cut.
	settledAfter = 20
)

func (s *shape) add(fields []records.Field, isNew bool) {
	s.records++
	isSettled := isNew && s.records > settledAfter
	for _, f := range fields {
		c := s.candidate(f.Path)
		if c == nil {
			continue
		}
		c.records++
		c.hasValue = c.hasValue || f.Text != "null"
		if f.IsNumber || !isSettled || !slices.Contains(s.columns, c) {
			c.widen(f)
		}
	}
}

// candidate returns the column of a path, or nil if there are too many.
func (s *shape) candidate(path string) *column {
	if s.byPath == nil {
		s.byPath = map[string]*column{}
	}
	if s.byPath[path] == nil && len(s.candidates) < mostCandidates {
		s.byPath[path] = &column{path: path, title: titleOf(path)}
		s.candidates = append(s.candidates, s.byPath[path])
	}
	return s.byPath[path]
}

// choose appends the fields that a fifth of the records has, if most records have a field in common.
func (s *shape) choose() {
	if !slices.ContainsFunc(s.candidates, func(c *column) bool { return 2*c.records > s.records }) {
		return
	}
	for _, c := range s.candidates {
		isDue := s.isFrequent(c) && !slices.Contains(s.columns, c)
		if isDue && !s.isAbsentObject(c) {
			s.columns = append(s.columns, c)
		}
	}
}

func (s *shape) isFrequent(c *column) bool { return 5*c.records >= s.records }

// isAbsentObject reports whether a column would only have the nulls of an optional object, whose fields are columns themselves.
func (s *shape) isAbsentObject(c *column) bool {
	isInside := func(other *column) bool { return s.isFrequent(other) && strings.HasPrefix(other.path, c.path+".") }
	return !c.hasValue && !s.isChosen && slices.ContainsFunc(s.candidates, isInside)
}

// learnShape measures a sample of the records, so that a busy topic costs no more than a quiet one.
func (s *Screen) learnShape(read []records.Record, isNew bool) {
	sample := 200
	if isNew {
		sample = settledAfter
	}
	for i := 0; i < len(read); i += len(read)/sample + 1 {
		if r := &read[i]; r.Value != nil || len(s.columns) > 0 {
			s.shape.add(s.fields(r), isNew)
		}
		if !s.hasDeadLetters {
			_, s.hasDeadLetters = read[i].DeadLetter()
		}
	}
	s.shape.isChosen = len(s.columns) > 0
	s.shape.choose()
}

// reshape measures the columns again, after the user has chosen others.
func (s *Screen) reshape() {
	s.shape = shape{}
	s.cells = nil
	s.field = 0
	s.learnShape(s.window.records, false)
}

// shownColumns returns the columns after the key.
func (s *Screen) shownColumns() []*column {
	if s.rawRows {
		return nil
	}
	return s.shape.columns
}

// selectedPath returns the expression of the selected column.
func (s *Screen) selectedPath() string {
	if columns := s.shownColumns(); s.field > 0 && s.field <= len(columns) {
		return columns[s.field-1].path
	}
	return keyPath
}

func (s *Screen) moveField(by int) []ui.Request {
	s.field = max(0, min(s.field+by, len(s.shownColumns())))
	if s.focus == onValues {
		s.countValues(s.selectedPath())
	}
	return nil
}

// widenFor makes room for a record that the user selects.
func (s *Screen) widenFor(r *records.Record) {
	for _, f := range s.fields(r) {
		if c := s.shape.byPath[f.Path]; c != nil {
			c.widen(f)
		}
	}
}
