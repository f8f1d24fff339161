package tabular

import (
	"cmp"
	"strings"
)

// Compare returns the ascending order of two cells. gravity ranks the colour of a verdict.
func (c Column) Compare(x, y *Cell, gravity func(Role) int) int {
	by := cmp.Compare(x.Order, y.Order)
	if c.sortsByColour() {
		by = cmp.Or(cmp.Compare(gravity(x.Role), gravity(y.Role)), by)
	}
	if by == 0 {
		by = CompareNaturally(x.Text, y.Text)
	}
	return by
}

func (c Column) sortsByColour() bool { return c.Kind == Verdict && !c.Ranked }

// StartsDownwards reports whether a column is first sorted with the greatest figure or the worst verdict at the top.
func (c Column) StartsDownwards() bool { return c.Kind == Figure || c.sortsByColour() }

// CompareNaturally compares texts, and the numbers in them by their value: broker-2 precedes broker-10.
func CompareNaturally(a, b string) int {
	const digits = "0123456789"
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	number := len(strings.TrimRight(a[:same], digits))
	x, y := a[number:], b[number:]
	xDigits, yDigits := len(x)-len(strings.TrimLeft(x, digits)), len(y)-len(strings.TrimLeft(y, digits))
	if xDigits > 0 && yDigits > 0 && xDigits != yDigits {
		return cmp.Compare(xDigits, yDigits)
	}
	return strings.Compare(x, y)
}
