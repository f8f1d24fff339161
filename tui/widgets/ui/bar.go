package ui

import (
	"math"
	"strings"

	"kdrill/themes"
)

// Bar is a horizontal bar of width cells, filled by a fraction between 0 and 1.
func Bar(width int, fraction float64) Line {
	full := max(0, min(int(fraction*float64(width)+0.5), width))
	if fraction > 0 && full == 0 && width > 0 {
		full = 1
	}
	return Line{{themes.Dim, strings.Repeat(themes.Filled, full)}, {themes.Border, strings.Repeat(themes.Rule, width-full)}}
}

var (
	levels = []rune(" " + themes.Levels)
	zero   = []rune(themes.Zero)[0]
)

// Bars draws a column for each of the latest values, in rows of width cells, the top row first. A negative value is unknown, and stays
// empty. The highest column stands for the greatest value, but at least for least, so that noise stays flat.
func Bars(values []float64, least float64, width, rows int) []string {
	width = max(width, 0)
	values = values[max(0, len(values)-width):]
	top := max(least, math.SmallestNonzeroFloat64)
	for _, v := range values {
		top = max(top, v)
	}
	steps := len(levels) - 1
	lines := make([]string, rows)
	cells := make([]rune, len(values))
	for row := range lines {
		for x, v := range values {
			height := 0
			if v > 0 {
				height = max(1, int(math.Round(v/top*float64(rows*steps-1))))
			}
			cells[x] = levels[max(0, min(height-(rows-1-row)*steps, steps))]
			if v == 0 && row == rows-1 {
				cells[x] = zero
			}
		}
		lines[row] = Spaces(width-len(values)) + string(cells)
	}
	return lines
}

// Trend is [Bars] in one row.
func Trend(values []float64, least float64, width int) string {
	return Bars(values, least, width, 1)[0]
}
