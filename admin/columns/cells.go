package columns

import (
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Count returns the cell of a count, which is negative if it is unknown.
func Count(n int64, role themes.Role) tabular.Cell {
	return tabular.Cell{Text: human.Count(n), Role: role, Order: float64(n)}
}

func figure[T any](c tabular.Column, role themes.Role, of func(*T) int64) *tabular.Field[T] {
	return tabular.NewField(c, func(row *T) tabular.Cell { return Count(of(row), role) })
}
