package tabular

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"unicode"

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
	// IsUpperLimit marks a figure that may be less than its Order. Filters compare the limit.
	IsUpperLimit bool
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

// Value returns a cell for CSV and JSON: a number for a figure, and nil for an unknown one. Any other cell stays its text, as does a
// figure that no number describes, such as "no limit". A limit keeps its mark.
func (c Column) Value(cell *Cell, text string) any {
	number, has := c.Figure(cell)
	lacksNumber := number == 0 && cell.Text != "" && cell.Text != human.Unknown && !meansZero(c.Unit, cell)
	switch {
	case c.Kind != Figure, has == Absent, number >= math.MaxInt64, lacksNumber:
		return text
	case has == Unknown:
		return nil
	case cell.IsLowerLimit:
		return strconv.FormatFloat(number, 'f', -1, 64) + "+"
	case cell.IsUpperLimit:
		return human.AtMost + strconv.FormatFloat(number, 'f', -1, 64)
	}
	return json.Number(strconv.FormatFloat(math.Round(number*1000)/1000, 'f', -1, 64))
}

// meansZero tells a figure of 0 from a cell that only has a text. Of the words, only an age ("now") and a rank ("none") are figures.
func meansZero(unit Unit, cell *Cell) bool {
	if strings.ContainsAny(cell.Text, "0123456789") {
		return !strings.ContainsAny(cell.Text, "123456789")
	}
	return (unit == Seconds || unit == Rank) && cell.Order >= 0 && strings.ContainsFunc(cell.Text, unicode.IsLetter)
}
