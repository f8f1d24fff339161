package ui

import (
	"math"
	"slices"
)

// Greatest returns the n elements with the greatest values. Of equal ones, it returns the first. It leaves out elements with the value [Never].
func Greatest[T any](all []T, n int, value func(T) float64) []T {
	best, values := make([]T, 0, n+1), make([]float64, 0, n+1)
	for _, x := range all {
		v := value(x)
		if v == Never {
			continue
		}
		at := len(best)
		for at > 0 && v > values[at-1] {
			at--
		}
		if at == n {
			continue
		}
		best, values = slices.Insert(best, at, x), slices.Insert(values, at, v)
		best, values = best[:min(len(best), n)], values[:min(len(values), n)]
	}
	return best
}

// Never is the value of elements that [Greatest] leaves out.
const Never = -math.MaxFloat64

// Pointers returns pointers to the elements of a slice.
func Pointers[T any](all []T) []*T {
	pointers := make([]*T, len(all))
	for i := range all {
		pointers[i] = &all[i]
	}
	return pointers
}
