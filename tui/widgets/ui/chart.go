package ui

import (
	"math"
	"unicode/utf8"

	"kdrill/themes"
)

// Chart draws values as an area of braille dots in rows of cells, the top row first. Each cell has two values. A negative one is unknown
// and stays empty, while 0 has one dot. top is the value of the highest dot.
func Chart(values []float64, top float64, rows int) []string {
	// The dots of a braille cell from the bottom up, for its left and its right column.
	dots := [2][4]rune{{0x40, 0x04, 0x02, 0x01}, {0x80, 0x20, 0x10, 0x08}}
	cells := make([][]rune, rows)
	for i := range cells {
		cells[i] = make([]rune, (len(values)+1)/2)
	}
	for x, v := range values {
		if v < 0 {
			continue
		}
		y := 0
		if top > 0 {
			y = int(math.Round(min(v/top, 1) * float64(4*rows-1)))
		}
		for dot := range y + 1 {
			cells[rows-1-dot/4][x/2] |= 0x2800 | dots[x%2][dot%4]
		}
	}
	lines := make([]string, rows)
	for i, row := range cells {
		empty := 0 // most rows begin with many empty cells
		for x := range row {
			if row[x] == 0 && x == empty {
				empty++
			}
			row[x] = max(row[x], ' ')
		}
		lines[i] = Spaces(empty) + string(row[empty:])
	}
	return lines
}

// Scale is the column of numbers at the left of a [Chart].
type Scale struct {
	Width         int // of the numbers
	Numbers, Rule themes.Role
	Dimmed        int // the first cells of the chart, whose values were not observed
}

// Left returns the first column of the chart.
func (s Scale) Left() int { return s.Width + 2 }

// Cells returns the width of the chart within a total width.
func (s Scale) Cells(width int) int { return max(width-s.Left()-1, 1) }

// Plot draws values with the scale. label stands for top.
func (s Scale) Plot(values []float64, top float64, label string, rows int) (lines []Line) {
	labels := make([]string, rows)
	labels[rows-1] = "0"
	labels[0] = label
	for i, row := range Chart(values, top, rows) {
		scale := Styled(s.Numbers, Fit(labels[i], s.Width, true)).Add(s.Rule, " "+themes.Upright)
		dimmed := 0 // in bytes
		for range s.Dimmed {
			_, size := utf8.DecodeRuneInString(row[dimmed:])
			dimmed += size
		}
		if dimmed > 0 {
			scale = scale.Add(themes.Faint, row[:dimmed])
			row = row[dimmed:]
		}
		lines = append(lines, scale.Add(themes.Dim, row))
	}
	return lines
}

// Below indents the line of an [Axis], so that it is below the chart.
func (s Scale) Below(axis *Axis) Line { return append(Line{}.Gap(s.Left()), axis.Line()...) }
