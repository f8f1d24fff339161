package ui

import (
	"slices"
	"strings"
	"testing"

	"kdrill/internal/tabular"
)

func TestRowsOnlyMoveForAClearDifference(t *testing.T) {
	for _, isDescending := range []bool{true, false} {
		table := NewTable(Column{Title: "topic"}, Column{Title: "rate", Kind: tabular.Figure})
		table.SortBy(1, isDescending)
		for _, step := range []struct {
			story string
			rates []float64
			want  string
		}{
			{"unknown figures", []float64{-1, -2, -3}, "a b c"},
			{"the first figures are sorted exactly", []float64{1000, 1010, 1}, "b a c"},
			{"a wavering rate", []float64{1100, 990, 2}, "b a c"},
			{"a new row gets its place", []float64{1100, 990, 0, 2}, "b a d c"},
			{"few records", []float64{1100, 990, 3, 1}, "b a d c"},
			{"a clear rise", []float64{1100, 990, 5000, 1}, "c b a d"},
			{"a clear fall", []float64{1100, 20, 5000, 1}, "c a b d"},
			{"an unknown figure", []float64{1100, 20, -1, 0}, "a b d c"},
		} {
			var rows []Row
			for i, rate := range step.rates {
				name := string(rune('a' + i))
				rows = append(rows, Row{ID: name, Cells: []Cell{{Text: name}, {Text: "n/s", Order: rate}}})
			}
			table.SetRows(rows, noon, 5)
			got := slices.Collect(table.Shown())
			if !isDescending {
				slices.Reverse(got)
			}
			if strings.Join(got, " ") != step.want {
				t.Errorf("%s, descending: %t: got %q, want %q", step.story, isDescending, got, step.want)
			}
		}
	}
}
