package ui

import (
	"cmp"
	"iter"
	"math"
	"slices"
)

// Places has the earlier position of each row, by its ID.
type Places map[string]int

// PlacesOf returns the positions of the rows whose figure in a column is known.
func PlacesOf(rows iter.Seq[Row], column int) Places {
	places := Places{}
	for row := range rows {
		if cell := &row.Cells[column]; cell.Text != "" && cell.Order >= 0 {
			places[row.ID] = len(places)
		}
	}
	return places
}

// Steady takes items that are sorted by a figure, and restores their earlier order where the figures do not differ clearly. New items,
// and those whose figure is negative, keep their sorted positions.
//
// It walks the earlier order from its greatest end, and counts each figure as no greater than the least one so far, unless it is clearly
// greater. Unlike a comparison with a tolerance, that gives a consistent order, and a stable sort then moves only the clear cases.
func Steady[T any](sorted []T, earlier Places, isDescending bool, of func(T) (id string, figure float64)) {
	type held struct {
		item   T
		place  int
		figure float64
	}
	var all []held
	var positions []int
	for i, item := range sorted {
		id, figure := of(item)
		if place, isKnown := earlier[id]; isKnown && figure >= 0 {
			all, positions = append(all, held{item, place, figure}), append(positions, i)
		}
	}
	slices.SortFunc(all, func(a, b held) int { return a.place - b.place })
	if !isDescending {
		slices.Reverse(all)
		slices.Reverse(positions)
	}

	least := math.Inf(1)
	for i := range all {
		if figure := all[i].figure; figure-least <= noise(figure) {
			least = min(least, figure)
			all[i].figure = least
		}
	}
	slices.SortStableFunc(all, func(a, b held) int { return cmp.Compare(b.figure, a.figure) })
	for i, at := range positions {
		sorted[at] = all[i].item
	}
}

// noise returns by how much a figure may differ from its equal: a fifth, or for a small count of random events two standard deviations.
func noise(figure float64) float64 { return max(figure/5, 2*math.Sqrt(figure)) }
