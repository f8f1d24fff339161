package filter

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/itchyny/gojq"
)

// limit is the comparison of a field with a number, such as .amount > 998. It only holds if the value has a field of that name. So a value
// cannot match if a number that fails the comparison follows the name wherever it occurs, at any depth.
type limit struct {
	number    float64
	isInteger bool
	orders    []int // those of the field against the number for which the comparison holds
}

var ordersByOperator = map[gojq.Operator][]int{
	gojq.OpEq: {0}, gojq.OpLt: {-1}, gojq.OpLe: {-1, 0}, gojq.OpGt: {1}, gojq.OpGe: {0, 1},
}

// needlesOfLimit returns the name of the field in a comparison with a number, or nil for any other query.
func needlesOfLimit(q *gojq.Query) []needle {
	orders := ordersByOperator[q.Op]
	if orders == nil {
		return nil
	}
	field, constant := plainTerm(q.Left), plainTerm(q.Right)
	if field == nil || constant == nil || constant.Type != gojq.TermTypeNumber || len(constant.SuffixList) > 0 {
		return nil
	}
	path := pathOf(field)
	number, isInteger, ok := parseNumber([]byte(constant.Number))
	if !ok || path == nil || path[len(path)-1].field == "" {
		return nil
	}
	return []needle{{text: []byte(path[len(path)-1].field + `"`), escape: []byte(`\u`), limit: &limit{number, isInteger, orders}}}
}

// parseNumber also reports whether a number is an integer that a float64 has exactly.
func parseNumber(text []byte) (number float64, isInteger, ok bool) {
	const exactDigits = 15
	number, err := strconv.ParseFloat(string(text), 64)
	return number, len(text) <= exactDigits && !slices.ContainsFunc(text, isNoDigit), err == nil
}

func isNoDigit(b byte) bool { return b < '0' || b > '9' }

// rejects reports whether the text after a name begins with a number that fails the comparison. Rounding keeps the order of two numbers,
// but can make them equal.
func (l *limit) rejects(rest []byte) bool {
	rest, hasColon := bytes.CutPrefix(rest, []byte(":"))
	rest = bytes.TrimPrefix(rest, []byte(" "))
	end := slices.IndexFunc(rest, func(b byte) bool { return isNoDigit(b) && b != '-' && b != '+' && b != '.' && b != 'e' && b != 'E' })
	if !hasColon || end <= 0 {
		return false
	}
	number, isInteger, ok := parseNumber(rest[:end])
	order := cmp.Compare(number, l.number)
	isCertain := order != 0 || isInteger && l.isInteger
	return ok && isCertain && !slices.Contains(l.orders, order)
}
