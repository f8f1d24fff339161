// Package tabular describes the columns and cells of a table, for the code that fills it, filters it and draws it.
package tabular

import (
	"slices"
	"strings"
)

// Kind is what a column holds. It decides how the cells are aligned, shortened and sorted, and when the column is left out.
type Kind int

// The kinds of columns.
const (
	// Value is anything else, such as a time, a type or a record's data. It is cut at its end, with a mark.
	Value Kind = iota
	// Name loses whole words, and differs from the other names in view. It gets its share of the width before any optional column.
	Name
	// Verdict is the state of its row. It is never left out, it shrinks after the names, and it sorts the worst first.
	Verdict
	// Figure aligns right, shrinks last, and sorts the greatest first.
	Figure
	// Text is a sentence or a list, which loses its last phrases.
	Text
)

// Column describes the cells at one position.
type Column struct {
	Title string // in lower case
	// Aliases are the names that a filter may use beside the title, separated by spaces. None may suggest another value, as isr would for
	// min ISR.
	Aliases string
	// Values are all texts that a cell can have, separated by spaces. It is empty if a cell can have any text.
	Values string
	// Synonym is another word for one of the values in a filter, such as stalled=stuck.
	Synonym string
	// Prefix is what a filter may leave out before a number, as coordinator=1 does for broker-1.
	Prefix string

	Kind Kind
	Unit Unit // of a figure
	Min  int  // the least width
	Max  int  // the greatest width while another column lacks room, 0 for no limit
	Fill bool // the column gets the free space
	// Whole lets a name take the room of all optional columns before it loses a word.
	Whole bool
	// Yields lets a long name lose words before a column of at most this priority is left out.
	Yields int
	// Priority decides which columns are left out on a narrow terminal: the highest first. Columns with 0 always stay.
	Priority int
	// Ranked marks a verdict whose cells have their rank as their order: the worst is first in ascending order, whatever its colour.
	Ranked bool
	// Watch highlights a changed value and shows the old one next to it for a while.
	Watch bool
}

// IsOptional reports whether a narrow table may leave the column out.
func (c Column) IsOptional() bool { return c.Priority > 0 && c.Kind != Verdict }

// HasName reports whether a name is the title or an alias. Case does not count, and a dash, an underscore or a dot stands for a space.
func (c Column) HasName(name string) bool {
	isSame := func(own string) bool { return strings.EqualFold(asSpaces.Replace(own), asSpaces.Replace(name)) }
	return isSame(strings.TrimSpace(c.Title)) || slices.ContainsFunc(strings.Fields(c.Aliases), isSame)
}

var asSpaces = strings.NewReplacer("-", " ", "_", " ", ".", " ")

// Aliased returns the column with [Column.Aliases].
func (c Column) Aliased(aliases string) Column {
	c.Aliases = aliases
	return c
}

// Titled returns a column of this kind.
func (k Kind) Titled(title string) Column { return Column{Title: title, Kind: k} }

// Optional returns the column with a [Column.Priority].
func (c Column) Optional(priority int) Column {
	c.Priority = priority
	return c
}
