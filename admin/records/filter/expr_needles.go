package filter

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/itchyny/gojq"

	"kdrill/admin/records"
)

// A search can skip most records without parsing them. .customer == "c-976" only holds if the value has a string c-976, and JSON writes
// that string either as it is, or with an escape. So a value with neither the text nor an escape cannot match.
//
// This needs three conditions. The other side of == is a part of the value, not a computed string. The string does not equal other values
// by its meaning, as "1h" equals "60m". And it has no U+FFFD, which also stands for invalid bytes.

// needle is a string that a value must have.
type needle struct {
	text   []byte // with its closing quote; the opening one would slow the search down, because JSON is full of quotes
	escape []byte // the beginning of each escape that can stand for one of its characters
	limit  *limit // nil unless the text is the name of a field that is compared with a number
}

// mayBeIn reports whether a value may have the needle.
func (n *needle) mayBeIn(data []byte) bool {
	for rest, found := data, true; found; {
		if _, rest, found = bytes.Cut(rest, n.text); found && (n.limit == nil || !n.limit.rejects(rest)) {
			return true
		}
	}
	return bytes.Contains(data, n.escape)
}

func newNeedle(text string) (_ needle, ok bool) {
	_, isTime := asTime(text)
	_, isDuration := asSeconds(text)
	_, notNumber := textAsNumber(text)
	mayBeTimeOfDay := beginsWithNumber(text) && strings.Contains(text, ":")
	hasMeaning := isTime || isDuration || notNumber == nil || mayBeTimeOfDay
	if hasMeaning || strings.ContainsRune(text, utf8.RuneError) {
		return needle{}, false
	}
	escape := `\u`
	if strings.ContainsAny(text, "\"\\/\b\f\n\r\t") {
		escape = `\`
	}
	return needle{text: []byte(text + `"`), escape: []byte(escape)}, true
}

// needlesOf returns strings of which the input must have at least one if a query has a true result. It returns nil if it knows none.
func needlesOf(q *gojq.Query) []needle {
	switch {
	case len(q.FuncDefs) > 0 || len(q.Patterns) > 0:
		return nil
	case q.Term != nil:
		return needlesOfTerm(q.Term)
	case needlesOfLimit(q) != nil:
		return needlesOfLimit(q)
	case q.Op == gojq.OpEq && isPart(q.Left):
		return needlesOfConstant(q.Right)
	case q.Op == gojq.OpEq && isPart(q.Right):
		return needlesOfConstant(q.Left)
	case q.Op == gojq.OpPipe && isPart(q.Left):
		return needlesOf(q.Right)
	case q.Op != gojq.OpAnd && q.Op != gojq.OpOr:
		return nil
	}
	left, right := needlesOf(q.Left), needlesOf(q.Right)
	switch {
	case q.Op == gojq.OpAnd && left != nil && (right == nil || left[0].limit == nil): // a string is usually rarer
		return left
	case q.Op == gojq.OpAnd:
		return right
	case left == nil || right == nil:
		return nil
	}
	return slices.Concat(left, right)
}

func needlesOfTerm(t *gojq.Term) []needle {
	switch {
	case len(t.SuffixList) > 0:
		return nil
	case t.Type == gojq.TermTypeQuery:
		return needlesOf(t.Query)
	case t.Type != gojq.TermTypeFunc:
		return nil
	}
	args := t.Func.Args
	switch {
	case len(args) == 1 && (t.Func.Name == "select" || t.Func.Name == "any"):
		return needlesOf(args[0])
	case len(args) == 2 && t.Func.Name == "any" && isPart(args[0]):
		return needlesOf(args[1])
	}
	return nil
}

func needlesOfConstant(q *gojq.Query) []needle {
	t := plainTerm(q)
	if t == nil || t.Type != gojq.TermTypeString || len(t.SuffixList) > 0 || !isConstant(t.Str) {
		return nil
	}
	if n, ok := newNeedle(t.Str.Str); ok {
		return []needle{n}
	}
	return nil
}

// isPart reports whether the results of a query are unchanged parts of its input, or null. An index is none: it can cut a string.
func isPart(q *gojq.Query) bool {
	t := plainTerm(q)
	if t == nil {
		return false
	}
	if path := pathOf(t); path != nil {
		last := path[len(path)-1]
		return last.field != "" || last.index == eachElement
	}
	return t.Type == gojq.TermTypeIdentity && len(t.SuffixList) == 0
}

func plainTerm(q *gojq.Query) *gojq.Term {
	if len(q.FuncDefs) > 0 {
		return nil
	}
	return q.Term
}

// cannotHold reports whether the text of a value proves that the expression is not true. It leaves values that are cut, or that do not look
// like an object, to [Expr.test], which reports them.
func (e *Expr) cannotHold(r *records.Record) bool {
	if e.needles == nil || r.Cut.Value > 0 || r.ValueAs.Problem != "" {
		return false
	}
	data := bytes.TrimSpace(r.ValueAs.Content(r.Value))
	if len(data) == 0 || data[0] != '{' || data[len(data)-1] != '}' {
		return false
	}
	for i := range e.needles {
		if e.needles[i].mayBeIn(data) {
			return false
		}
	}
	return true
}
