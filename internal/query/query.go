// Package query is the language of the filters of lists, for the shell and the console.
//
//	filter     = all { ("or" | "||") all }
//	all        = term { ["and" | "&&"] term }
//	term       = ["!" | "not"] ( comparison | word )
//	comparison = COLUMN OPERATOR VALUE
//	word       = a regular expression without spaces | a text in quotes | "-f" LETTERS
//
// A parser knows the columns of a list, but no row, so a filter means the same on every cluster. [Parse] is for scripts, and refuses
// each text that has a second reading. [Search] is for a person who sees the result while typing, and never fails.
//
// A [Query] is immutable, and safe for concurrent use.
package query

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/internal/tabular"
)

// Result is the answer of a query for one row. The order of the values makes "and" their minimum, and "or" their maximum.
type Result uint8

// The results.
const (
	False   Result = iota
	Unknown        // it depends on a value that could not be read
	True
)

func resultOf(isTrue bool) Result {
	if isTrue {
		return True
	}
	return False
}

// Query is a parsed filter. The zero value selects every row.
type Query struct {
	alternatives [][]term
	name         int   // the column with the names
	searched     []int // the columns in which a word may also match
}

// term is a comparison or a word.
type term struct {
	isNegated bool

	column  int // -1 for a word
	of      tabular.Column
	number  float64
	accepts outcomes

	word    string                 // as the user typed it
	matches func(text string) bool // for a word, and for the comparison of a text
	isFuzzy bool
}

// outcomes has the result for a value that is below another one, equal to it, and above it.
type outcomes [3]bool

var operators = map[string]outcomes{
	"<": {true, false, false}, "<=": {true, true, false}, "=": {false, true, false}, "==": {false, true, false},
	"!=": {true, false, true}, ">=": {false, true, true}, ">": {false, false, true},
}

// IsEmpty reports whether the query selects every row.
func (q Query) IsEmpty() bool { return len(q.alternatives) == 0 }

// Compares reports whether the query compares a column, so that its caller can read the values of that column on demand.
func (q Query) Compares(column int) bool {
	return column >= 0 && slices.ContainsFunc(q.alternatives, func(all []term) bool {
		return slices.ContainsFunc(all, func(t term) bool { return t.column == column })
	})
}

// Match evaluates the query for a row. isRelated reports whether a word selects the row although no cell shows it, and may be nil.
func (q Query) Match(cells []tabular.Cell, isRelated func(word string) bool) Result {
	result := resultOf(q.IsEmpty())
	for _, all := range q.alternatives {
		own := True
		for i := 0; i < len(all) && own != False; i++ {
			own = min(own, q.matchTerm(&all[i], cells, isRelated))
		}
		result = max(result, own)
	}
	return result
}

func (q Query) matchTerm(t *term, cells []tabular.Cell, isRelated func(string) bool) Result {
	var result Result
	switch {
	case t.column < 0:
		result = resultOf((isRelated != nil && isRelated(t.word)) || q.matchWord(t, cells))
	case cells[t.column].IsIncomparable:
		return False
	case t.matches != nil:
		result = t.compareText(&cells[t.column])
	default:
		result = t.compareFigure(&cells[t.column])
	}

	if t.isNegated {
		return True - result
	}
	return result
}

// matchWord searches the other cells as one line, so that ^ does not match the beginning of each of them.
func (q Query) matchWord(t *term, cells []tabular.Cell) bool {
	if t.matches(cells[q.name].Text) {
		return true
	}
	texts := make([]string, 0, 16) // it stays on the stack
	for _, column := range q.searched {
		if column < len(cells) {
			texts = append(texts, cells[column].Text)
		}
	}
	if t.isFuzzy { // letters from several cells would match almost every row
		return slices.ContainsFunc(texts, t.matches)
	}
	return len(texts) > 0 && t.matches(strings.Join(texts, " "))
}

func (t *term) compareText(cell *tabular.Cell) Result {
	if t.of.Kind != tabular.Name && cell.LacksValue() {
		return Unknown
	}
	wantsEqual := t.accepts[1]
	return resultOf(t.matches(cell.Text) == wantsEqual)
}

func (t *term) compareFigure(cell *tabular.Cell) Result {
	value, presence := t.of.Figure(cell)
	switch presence {
	case tabular.Unknown:
		return Unknown
	case tabular.Absent:
		return False
	}

	// A lag of at least 5 passes lag>3 and fails lag<3, but may or may not pass lag>9.
	outcome := cmp.Compare(value, t.number) + 1
	if cell.IsLowerLimit && slices.Contains(t.accepts[outcome:], !t.accepts[outcome]) {
		return Unknown
	}
	return resultOf(t.accepts[outcome])
}
