package filter

import (
	"errors"
	"strconv"

	"github.com/itchyny/gojq"
	"github.com/tidwall/gjson"

	"kdrill/admin/records"
)

// direct passes the results of a simple expression to yield, in the order of gojq. It reads them from the text of a valid object, because
// decoding the value and starting gojq would take most of the time of a search. It returns the error of yield, or errNeedsJQ.
type direct func(input gjson.Result, yield func(any) error) error

// errEnough ends the results early.
var errEnough = errors.New("enough")

// errNeedsJQ is returned where gojq fails, or has rules of its own.
var errNeedsJQ = errors.New("the expression needs gojq")

// compileDirect accepts fields, elements of arrays and constants, their comparisons, "and" and "or". It returns nil for any other
// query. It must be called after [replaceComparisons].
func (e *Expr) compileDirect(q *gojq.Query) direct {
	switch {
	case len(q.FuncDefs) > 0 || len(q.Patterns) > 0:
		return nil
	case q.Term != nil:
		return e.directTerm(q.Term)
	case q.Op == gojq.OpAnd || q.Op == gojq.OpOr:
		return directLogic(e.compileDirect(q.Left), e.compileDirect(q.Right), q.Op == gojq.OpOr)
	}
	return nil
}

func (e *Expr) directTerm(t *gojq.Term) direct {
	if path := pathOf(t); path != nil {
		return path.each
	}
	if len(t.SuffixList) > 0 {
		return nil
	}
	switch t.Type {
	case gojq.TermTypeQuery:
		return e.compileDirect(t.Query)
	case gojq.TermTypeFunc:
		return e.directComparison(t.Func)
	case gojq.TermTypeNumber, gojq.TermTypeString, gojq.TermTypeTrue, gojq.TermTypeFalse:
		return directConstant(t)
	}
	return nil
}

func directConstant(t *gojq.Term) direct {
	if !isConstant(t.Str) {
		return nil
	}
	value, _ := (&gojq.Query{Term: t}).Run(nil).Next()
	return func(_ gjson.Result, yield func(any) error) error { return yield(value) }
}

// valuePath has the steps of a term such as .items[].sku or .items[0].
type valuePath []pathStep

// pathStep is the name of a field, or else the index of an element, or eachElement.
type pathStep struct {
	field string
	index int
}

const eachElement = -1

// pathOf returns nil if a term is no such path.
func pathOf(t *gojq.Term) (path valuePath) {
	if t.Type != gojq.TermTypeIndex {
		return nil
	}
	for _, step := range append([]*gojq.Suffix{{Index: t.Index}}, t.SuffixList...) {
		switch {
		case step.Iter:
			path = append(path, pathStep{index: eachElement})
		case step.Index == nil || step.Index.IsSlice:
			return nil
		case step.Index.Name != "":
			path = append(path, pathStep{field: step.Index.Name})
		default:
			index, err := strconv.ParseUint(numberIn(step.Index.Start), 10, 31)
			if err != nil {
				return nil
			}
			path = append(path, pathStep{index: int(index)})
		}
	}
	return path
}

// numberIn returns the digits of a query that is only a number, or "".
func numberIn(q *gojq.Query) string {
	if q == nil || q.Term == nil || len(q.Term.SuffixList) > 0 {
		return ""
	}
	return q.Term.Number
}

// each is the [direct] of a path.
func (p valuePath) each(input gjson.Result, yield func(any) error) (err error) {
	switch {
	case len(p) == 0:
		value, err := parseField(input)
		if err != nil {
			return errNeedsJQ
		}
		return yield(value)
	case p[0].field != "":
		if input.IsObject() || input.Type == gjson.Null {
			return p[1:].each(lastField(input, p[0].field), yield)
		}
	case !input.IsArray():
	case p[0].index == eachElement:
		input.ForEach(func(_, element gjson.Result) bool {
			err = p[1:].each(element, yield)
			return err == nil
		})
		return err
	default:
		return p[1:].each(input.Get(strconv.Itoa(p[0].index)), yield)
	}
	return errNeedsJQ
}

// lastField returns a field of an object, or null. Of two fields with the same name, the last one counts.
func lastField(object gjson.Result, name string) (last gjson.Result) {
	object.ForEach(func(key, field gjson.Result) bool {
		if key.Str == name {
			last = field
		}
		return true
	})
	return last
}

func (e *Expr) directComparison(call *gojq.Func) direct {
	if call.Name != compareFunction || len(call.Args) != 3 {
		return nil
	}
	left, right, operator := e.compileDirect(call.Args[0]), e.compileDirect(call.Args[1]), call.Args[2].Term
	if left == nil || right == nil || operator == nil || operator.Str == nil {
		return nil
	}
	var sign any = operator.Str.Str
	return func(input gjson.Result, yield func(any) error) error {
		return right(input, func(b any) error {
			return left(input, func(a any) error { return yield(e.compare(nil, []any{a, b, sign})) })
		})
	}
}

// directLogic skips the right side if the left one has the decisive value: true for "or", false for "and".
func directLogic(left, right direct, decisive bool) direct {
	if left == nil || right == nil {
		return nil
	}
	return func(input gjson.Result, yield func(any) error) error {
		return left(input, func(a any) error {
			if isTrue(a) == decisive {
				return yield(decisive)
			}
			return right(input, func(b any) error { return yield(isTrue(b)) })
		})
	}
}

// runDirect passes results to yield, and returns their number. isComplete is false if gojq must compute the others.
func (e *Expr) runDirect(data []byte, yield func(any) bool) (results int, isComplete bool) {
	if e.direct == nil || !records.IsObject(data) {
		return 0, false
	}
	err := e.direct(parseLazily(data), func(value any) error {
		if results++; !yield(value) {
			return errEnough
		}
		return nil
	})
	return results, err != errNeedsJQ
}

func isTrue(value any) bool { return value != nil && value != false }
