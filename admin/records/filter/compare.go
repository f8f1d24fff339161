package filter

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"

	"github.com/itchyny/gojq"

	"kdrill/internal/lazy"
)

// JSON has times, durations, NaN and many decimals as strings or objects. For jq, every string is greater than every
// number, null is less, "10s" is less than "9s", and a fraction has 16 digits. So the operators call a function that
// compares values by their meaning.
const (
	compareFunction = "_compare_by_meaning"
	numberFunction  = "_exact_number"
)

// replaceComparisons replaces the operators in a syntax tree.
func replaceComparisons(root reflect.Value) {
	visit(root, func(node any) {
		switch part := node.(type) {
		case *gojq.Query:
			replaceComparison(part)
		case *gojq.Term:
			keepDigits(part)
		}
	})
}

// visit calls do for each node in a syntax tree of gojq, which offers no such function. Children come before their parent.
func visit(node reflect.Value, do func(node any)) {
	switch node.Kind() {
	case reflect.Pointer:
		if node.IsNil() {
			return
		}
		visit(node.Elem(), do)
		do(node.Interface())
	case reflect.Slice:
		for _, item := range node.Seq2() {
			visit(item, do)
		}
	case reflect.Struct:
		for field, value := range node.Fields() {
			if field.IsExported() {
				visit(value, do)
			}
		}
	}
}

func replaceComparison(query *gojq.Query) {
	switch query.Op {
	case gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe, gojq.OpEq, gojq.OpNe:
		if isNull(query.Left) || isNull(query.Right) { // .a > null asks whether .a is set
			return
		}
		call := &gojq.Func{Name: compareFunction, Args: []*gojq.Query{query.Left, query.Right, textQuery(query.Op.String())}}
		term := &gojq.Term{Type: gojq.TermTypeFunc, Func: call}
		*query = gojq.Query{Meta: query.Meta, Imports: query.Imports, FuncDefs: query.FuncDefs, Term: term}
	}
}

func isNull(query *gojq.Query) bool { return query.Term != nil && query.Term.Type == gojq.TermTypeNull }

func textQuery(text string) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeString, Str: &gojq.String{Str: text}}}
}

// compare is the function for the operators. A comparison of values without an order is false.
func (e *Expr) compare(_ any, args []any) any {
	left, right := args[0], args[1]
	if len(e.times) > 0 {
		left, right = e.resolveTime(left, right, args[2]), e.resolveTime(right, left, args[2])
	}
	switch args[2] {
	case "==":
		return isEqual(left, right)
	case "!=":
		return !isEqual(left, right)
	}
	order, err := orderOf(left, right)
	if err != nil {
		if !errors.Is(err, errNoValue) {
			e.mismatch.CompareAndSwap(nil, new(err.Error()))
			e.mismatches.Add(1)
		}
		return false
	}
	switch args[2] {
	case "<":
		return order < 0
	case "<=":
		return order <= 0
	case ">":
		return order > 0
	}
	return order >= 0
}

// errNoValue is not reported, because optional fields are usual.
var errNoValue = errors.New("null and NaN have no order")

// isEqual keeps the rule of jq that a text never equals a number.
func isEqual(left, right any) bool {
	leftType := gojq.TypeOf(left)
	rightType := gojq.TypeOf(right)
	switch {
	case leftType == "number" && rightType == "number":
		return orderOfNumbers(left, right) == 0
	case gojq.Compare(left, right) == 0:
		return true
	case leftType == "string" && rightType == "string", (leftType == "object") != (rightType == "object"):
		order, err := orderOf(left, right)
		return err == nil && order == 0
	}
	return false
}

func orderOf(left, right any) (int, error) {
	if haveDifferentCurrencies(left, right) {
		return 0, errors.New("compares amounts in different currencies")
	}
	left = meaningOf(left)
	right = meaningOf(right)
	leftType := gojq.TypeOf(left)
	rightType := gojq.TypeOf(right)
	switch {
	case left == nil || right == nil:
		return 0, errNoValue
	case leftType == "object" || rightType == "object":
		return 0, errors.New("compares an object, which has no order: name one of its fields")
	case leftType == "number" || rightType == "number":
		one, err := asNumber(left)
		other, failed := asNumber(right)
		if err := cmp.Or(err, failed); err != nil {
			return 0, err
		}
		return orderOfNumbers(one, other), nil
	case leftType != rightType:
		return 0, fmt.Errorf("compares the types %s and %s, which have no order", leftType, rightType)
	case leftType == "string":
		return orderOfTexts(left.(string), right.(string))
	}
	return gojq.Compare(left, right), nil
}

var (
	timePrefix = lazy.Regexp(`^(\d{4}(-|-\d\d-?|-\d\d-\d\dT)?)?$`)
	datePrefix = lazy.Regexp(`^\d{4}-\d\d-\d\d`)
)

// sortsAsText reports whether the order of texts is right for a time and another text: for a beginning such as
// "2026-05", or for a date and a name such as "2026-05-04-0017".
func sortsAsText(moment, other string) bool {
	isDate := len(moment) == len(time.DateOnly)
	return timePrefix().MatchString(other) || isDate && datePrefix().MatchString(other)
}

func orderOfTexts(left, right string) (int, error) {
	leftTime, leftIsTime := asTime(left)
	rightTime, rightIsTime := asTime(right)
	switch {
	case leftIsTime && rightIsTime:
		return leftTime.Compare(rightTime), nil
	case leftIsTime && !sortsAsText(left, right), rightIsTime && !sortsAsText(right, left):
		return 0, errors.New(`compares a time with another text: write a time such as "2006-01-02T15:04:05Z"`)
	}
	leftSeconds, leftIsDuration := asSeconds(left)
	rightSeconds, rightIsDuration := asSeconds(right)
	switch {
	case leftIsDuration && rightIsDuration:
		return cmp.Compare(leftSeconds, rightSeconds), nil
	case leftIsDuration && isFaultyDuration(right, left), rightIsDuration && isFaultyDuration(left, right):
		return 0, errors.New(`compares a duration or a time of day with another text: write one such as "1h30m" or "08:30"`)
	}
	return strings.Compare(left, right), nil
}

// isFaultyDuration reports whether a text was probably meant as a duration, as "2 days" or "8am". An hour such as "08"
// has the right order as text if the other value is a time such as "08:30".
func isFaultyDuration(text, other string) bool {
	isHour := len(text) == 2 && strings.IndexByte(other, ':') == 2
	return beginsWithNumber(text) && !isHour
}

var numberText = lazy.Regexp(`^-?\d+(\.\d+)?([eE][+-]?\d+)?$`)

// asNumber returns the number that a value means, for a comparison with a number.
func asNumber(value any) (any, error) {
	if text, ok := value.(string); ok {
		return textAsNumber(text)
	}
	if kind := gojq.TypeOf(value); kind != "number" {
		return nil, fmt.Errorf("compares the types %s and number, which have no order", kind)
	}
	return value, nil
}

func textAsNumber(text string) (any, error) {
	switch text {
	case "NaN":
		return nil, errNoValue
	case "Infinity", "+Inf":
		return math.Inf(1), nil
	case "-Infinity", "-Inf":
		return math.Inf(-1), nil
	}
	if numberText().MatchString(text) {
		return json.Number(text), nil
	}
	if _, ok := asTime(text); ok {
		return nil, errors.New(`compares a time with a number: write a time in quotes, such as "2006-01-02T15:04:05Z"`)
	}
	if _, ok := asSeconds(text); ok {
		return nil, errors.New(`compares a duration with a number: write a duration in quotes, such as "1.5s"`)
	}
	return nil, errors.New("compares a text with a number")
}
