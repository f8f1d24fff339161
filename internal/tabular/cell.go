package tabular

import (
	"strings"

	"kdrill/internal/human"
)

// Role is the meaning of a piece of text, which decides its colour. Package themes has the values.
type Role uint8

// Cell is one value.
type Cell struct {
	Text string
	Role Role
	// IsUnknown marks a value that could not be read, if its text is not [human.Unknown].
	IsUnknown bool
	// IsLowerLimit marks a figure that may be greater than its Order.
	IsLowerLimit bool
	// IsIncomparable marks a figure that passes no comparison, not even a negated one. Its Order only sorts.
	IsIncomparable bool
	// Count is the value for filters in a column of the unit [Rank].
	Count int32
	// Order sorts numbers; cells with the same Order are sorted by Text. In a figure, it is the value in the unit of its column.
	Order float64
}

// LacksValue reports whether the value could not be read.
func (c *Cell) LacksValue() bool { return c.IsUnknown || c.Text == human.Unknown }

// Presence is whether a row has a figure.
type Presence int

// The kinds of presence.
const (
	Known   Presence = iota
	Unknown          // it could not be read
	Absent           // the row has no such figure, as a running group has no time of inactivity
)

// Figure returns the value of a cell, in the unit of the column.
func (c Column) Figure(cell *Cell) (float64, Presence) {
	lacksOrder := cell.Order == 0 && !cell.IsLowerLimit && strings.ContainsAny(cell.Text, "123456789")
	isPlaceholder := cell.Text == "" || (cell.Order < 0 && !strings.ContainsAny(cell.Text, "0123456789"))
	switch {
	case cell.LacksValue(), lacksOrder:
		return 0, Unknown
	case cell.IsIncomparable, isPlaceholder:
		return 0, Absent
	case c.Unit == Rank:
		return float64(cell.Count), Known
	}
	return cell.Order, Known
}
