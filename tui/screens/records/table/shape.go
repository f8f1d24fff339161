package table

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/internal/lazy"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// The expressions of the columns that are no part of the value.
const (
	KeyPath   = "$key"
	CausePath = "$cause"
)

// Column is a field in the list. It never shrinks, because the columns after it would move.
type Column struct {
	Path            string // in jq
	Title           string
	Heading         string // the title, or its end
	text            int    // cells of its widest text
	whole, fraction int    // cells of its numbers before and from the decimal point
	records         int    // how many measured records have it
	numbers         int    // how many of these have a number, with or without quotes
	hasValue        bool   // other than null

	index       int // in the order in which the fields were first seen
	depth       int
	part        records.Part
	sample      []string // its texts in the sampled records, empty where it is missing
	readability float64  // the sum of valueFactor over the sample
	prefix      string   // the beginning that all texts of the sample share
	hasMessages bool     // it gets most of the room
	isMinor     bool     // it only gets room that the others do not need
}

// TitleOf returns the title of the column for an expression.
func TitleOf(path string) string {
	if path == KeyPath || path == CausePath {
		return path[1:]
	}
	return entry.CellText(strings.TrimPrefix(path, "."))
}

func (c *Column) contentWidth() int { return max(c.text, c.whole+c.fraction) }

func (c *Column) width() int { return max(ui.Width(c.Heading), c.contentWidth()) }

// leastWidth returns the width without the end of long texts. A number would be wrong if it were cut.
func (c *Column) leastWidth() int {
	if c.width() <= mostColumn {
		return c.width()
	}
	return max(cutColumn, c.whole+c.fraction)
}

func (c *Column) isNumeric() bool {
	return c.whole > 0 && (c.text <= len("null") || 2*c.numbers > c.records)
}

// quotedNumber matches the strings in which amounts and 64-bit numbers are usually written.
var quotedNumber = lazy.Regexp(`^-?\d{1,20}(\.\d{1,18})?$`)

func isNumber(f records.Column) bool { return f.IsNumber || quotedNumber().MatchString(f.Text) }

func splitNumber(number string) (whole, fraction int) {
	before, _, _ := strings.Cut(number, ".")
	return len(before), len(number) - len(before)
}

func (c *Column) widen(f records.Column) {
	if !isNumber(f) {
		c.text = max(c.text, ui.Width(f.Text))
		return
	}
	whole, fraction := splitNumber(f.Text)
	c.whole = max(c.whole, whole)
	c.fraction = max(c.fraction, fraction)
}

// format returns a cell. Numbers align right. Texts without room lose their common beginning first.
func (c *Column) format(f records.Column, width int) string {
	if f.IsNumber {
		return ui.Fit(c.withZeros(f.Text, width), width, true)
	}
	if rest, ok := strings.CutPrefix(f.Text, c.prefix); ok && c.prefix != "" && c.text > width {
		return ui.Fit("~"+rest, width, false)
	}
	return ui.Fit(f.Text, width, c.isNumeric())
}

// withZeros gives a number the decimals of its column, so that the points of amounts align. Many zeros would suggest a precision.
func (c *Column) withZeros(number string, width int) string {
	whole, fraction := splitNumber(number)
	if fraction >= c.fraction || c.fraction > len(".000") || whole+c.fraction > width || strings.Trim(number, "-.0123456789") != "" {
		return number
	}
	return number + ".000"[fraction:c.fraction]
}

// shape has the fields that the records share.
type shape struct {
	columns    []*Column
	candidates []*Column
	byPath     map[string]*Column
	records    int
	isChosen   bool     // by the user
	keys       []string // of the sampled records
	order      int      // changes whenever the columns may have moved

	firstType  string // the first name of a type
	widestType int
	hasTypes   bool // there are several
}

const (
	mostCandidates = 400
	mostSampled    = 200 // records that decide the order of the columns
	// SettledAfter is the number of records after which new ones no longer move the columns.
	SettledAfter = 20
)

func (s *shape) add(r *records.Record, fields []records.Column) {
	s.records++
	s.noteType(r)
	for _, f := range fields {
		c := s.candidate(f)
		if c == nil {
			continue
		}
		c.records++
		if isNumber(f) {
			c.numbers++
		}
		c.hasValue = c.hasValue || f.Text != "null"
		c.widen(f)
	}
	if len(s.keys) < mostSampled && len(fields) > 0 {
		s.addSample(entry.Key(r), fields)
	}
}

func typeName(r *records.Record) string { return entry.CellText(r.TypeName()) }

func (s *shape) noteType(r *records.Record) {
	if name := typeName(r); name != "" {
		s.firstType = cmp.Or(s.firstType, name)
		s.hasTypes = s.hasTypes || name != s.firstType
		s.widestType = max(s.widestType, ui.Width(name))
	}
}

// typeWidth returns the width of the column for types, 0 if the records have only one.
func (s *shape) typeWidth() int {
	if !s.hasTypes {
		return 0
	}
	return max(min(s.widestType, mostColumn), len(s.ownTitle("type", "value")))
}

// ownTitle returns the title of a column that is no field. If a field has the same one, it names the owner, as in "record key".
func (s *shape) ownTitle(title, owner string) string {
	if slices.ContainsFunc(s.columns, func(c *Column) bool { return c.Heading == title }) {
		return owner + " " + title
	}
	return title
}

func (s *shape) addSample(key string, fields []records.Column) {
	s.keys = append(s.keys, key)
	for _, c := range s.candidates {
		c.sample = append(c.sample, "")
	}
	for _, f := range fields {
		if c := s.byPath[f.Path]; c != nil {
			c.sample[len(c.sample)-1] = f.Text
			c.readability += valueFactor(f.Text)
		}
	}
}

// candidate returns the column of a field, or nil if there are too many.
func (s *shape) candidate(f records.Column) *Column {
	if s.byPath == nil {
		s.byPath = map[string]*Column{}
	}
	if s.byPath[f.Path] == nil && len(s.candidates) < mostCandidates {
		title := entry.CellText(f.Title)
		if slices.ContainsFunc(s.candidates, func(c *Column) bool { return c.Title == title }) {
			title = entry.CellText(f.Path)
		}
		s.byPath[f.Path] = &Column{
			Path: f.Path, Title: title, Heading: title,
			index: len(s.candidates), depth: f.Depth, part: f.Part, sample: make([]string, len(s.keys)),
		}
		s.candidates = append(s.candidates, s.byPath[f.Path])
	}
	return s.byPath[f.Path]
}

// choose appends the fields that a fifth of the records has, if most records have a field in common.
func (s *shape) choose() {
	if !slices.ContainsFunc(s.candidates, func(c *Column) bool { return 2*c.records > s.records }) {
		return
	}
	for _, c := range s.candidates {
		isDue := s.isFrequent(c) && !slices.Contains(s.columns, c)
		if isDue && !s.isAbsentObject(c) {
			s.columns = append(s.columns, c)
		}
	}
}

// shortenHeadings drops the first names of titles that are much wider than their values, as long as the rest is unique.
func (s *shape) shortenHeadings() {
	const mostTitle = 16
	uses := map[string]int{}
	for _, c := range s.columns {
		for end, ok := c.Title, true; ok; _, end, ok = strings.Cut(end, ".") {
			uses[end]++
		}
	}
	for _, c := range s.columns {
		c.Heading = c.Title
		for ui.Width(c.Heading) > max(c.contentWidth(), mostTitle) {
			_, end, _ := strings.Cut(c.Heading, ".")
			if uses[end] != 1 || end == "" {
				break
			}
			c.Heading = end
		}
	}
}

func (s *shape) isFrequent(c *Column) bool { return 5*c.records >= s.records }

// isAbsentObject reports whether a column would only have the nulls of an optional object, whose fields are columns themselves.
func (s *shape) isAbsentObject(c *Column) bool {
	isInside := func(other *Column) bool { return s.isFrequent(other) && strings.HasPrefix(other.Path, c.Path+".") }
	return !c.hasValue && !s.isChosen && slices.ContainsFunc(s.candidates, isInside)
}
