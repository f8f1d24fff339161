package filter

import (
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// A [budget] only acts between two steps of gojq, and a built-in function is one step. Guards keep each step short:
//
//   - Most functions take time in proportion to their values. So each part of an expression that can build a value passes it to
//     [checkSize]. A shared part counts each time, as it does for a comparison: 40 rounds of [., .] describe a terabyte.
//   - The other functions multiply their operands, as "x" * 1e9 does. So [checkCost] sees their operands first.
const (
	sizeFunction    = "_check_size"
	costFunction    = "_check_cost"
	maxSizeVariable = "$_max_size"

	maxDepth = 10_000 // as in encoding/json
	// stepsPerByte relates the limit for work to the one for sizes. For a small record, it allows 100 million comparisons.
	stepsPerByte = 100
)

// maxSizeFor returns the largest size of a computed value, for a record with a number of bytes.
func maxSizeFor(recordBytes int) int { return 1<<20 + 8*recordBytes }

var errTooLarge = fmt.Errorf("it builds a value of more than %d MB, and many times the size of the record", maxSizeFor(0)>>20)

// The guards end a run with these, because try and ? catch all other errors.
var haltTooLarge, haltTooSlow = new(gojq.HaltError), new(gojq.HaltError)

// neverGrow are frequent functions that build nothing. Their guards would only slow a search down.
var neverGrow = []string{
	compareFunction, numberFunction, "select", "not", "length", "type", "has", "any", "all", "test", "contains", "startswith", "endswith",
	"first", "last", "empty", "recurse", indexableFunction,
}

// addGuards adds the guards to a syntax tree.
func addGuards(root *gojq.Query) {
	visit(reflect.ValueOf(root), func(node any) {
		query, ok := node.(*gojq.Query)
		if !ok || !mayGrow(query) && !isCall(query) && query.Op != gojq.OpSub {
			return
		}

		guarded := guardCost(&gojq.Query{Term: query.Term, Left: query.Left, Op: query.Op, Right: query.Right})
		if mayGrow(query) {
			guarded = guardSize(guarded)
		}
		query.Term, query.Left, query.Op, query.Right = guarded.Term, guarded.Left, guarded.Op, guarded.Right
	})
}

func isCall(q *gojq.Query) bool { return q.Term != nil && q.Term.Func != nil }

// mayGrow reports whether the result of a query can be larger than those of its parts.
func mayGrow(q *gojq.Query) bool {
	switch t := q.Term; {
	case t == nil:
		return q.Op == gojq.OpAdd || q.Op == gojq.OpMul || isAssignment(q.Op)
	case t.Func != nil:
		return t.Func.Name[0] != '$' && !slices.Contains(neverGrow, t.Func.Name)
	default:
		return t.Array != nil || t.Object != nil || t.Format != "" || !isConstant(t.Str)
	}
}

func isAssignment(op gojq.Operator) bool {
	return slices.Contains([]gojq.Operator{
		gojq.OpAssign, gojq.OpModify, gojq.OpUpdateAdd, gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod,
		gojq.OpUpdateAlt,
	}, op)
}

func guardSize(q *gojq.Query) *gojq.Query { return pipe(q, call(sizeFunction, call(maxSizeVariable))) }

// guardCost returns a query that checks the operands of a costly operator or function first.
func guardCost(q *gojq.Query) *gojq.Query {
	switch {
	case isCall(q):
		return guardCall(q)
	case q.Op == gojq.OpMul || q.Op == gojq.OpSub:
		return pipe(operands(q.Op.String(), q.Left, q.Right), &gojq.Query{Left: element("0"), Op: q.Op, Right: element("1")})
	case q.Op == gojq.OpUpdateMul:
		return after(operands("*", q.Left, q.Right), q)
	case q.Op == gojq.OpUpdateSub:
		return after(operands("-", q.Left, q.Right), q)
	case isAssignment(q.Op):
		return after(operands("setpath", identity(), call("path", q.Left)), q)
	}
	return q
}

func guardCall(q *gojq.Query) *gojq.Query {
	f := q.Term.Func
	switch {
	case f.Name == "transpose":
		return after(operands(f.Name, identity(), identity()), q)
	case len(f.Args) == 0:
	case f.Name == "pick":
		return after(operands("setpath", identity(), call("path", f.Args[0])), q)
	case f.Name == "add": // it collects the results of its argument, as the next ones do
		return after(guardSize(&gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeArray, Array: &gojq.Array{Query: f.Args[0]}}}), q)
	case slices.Contains([]string{"sort_by", "group_by", "unique_by", "min_by", "max_by"}, f.Name):
		return after(guardSize(call("map", f.Args[0])), q)
	case mayMatchAll(f):
		f.Args[0] = pipe(operands("scan", identity(), f.Args[0]), element("1"))
	case costs[f.Name] != nil:
		f.Args[0] = pipe(operands(f.Name, identity(), f.Args[0]), element("1"))
	}
	return q
}

// mayMatchAll reports whether a call that usually takes one match, or plain text, may take all matches of a regular expression.
func mayMatchAll(f *gojq.Func) bool {
	flagsAt, hasFlags := map[string]int{"match": 1, "capture": 1, "split": 1, "sub": 2}[f.Name]
	if !hasFlags || len(f.Args) <= flagsAt {
		return false
	}
	flags := plainTerm(f.Args[flagsAt])
	isKnown := flags != nil && flags.Str != nil && isConstant(flags.Str)
	return f.Name == "split" || !isKnown || strings.Contains(flags.Str.Str, "g")
}

// operands returns a query for the checked pair of two results.
func operands(function string, left, right *gojq.Query) *gojq.Query {
	return call(costFunction, left, right, textQuery(function), call(maxSizeVariable))
}

// after returns a query that runs a check, and then has the results of q. Only q reports a mistake that both have.
func after(check, q *gojq.Query) *gojq.Query {
	silent := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeTry, Try: &gojq.Try{Body: pipe(check, call("empty"))}}}
	return &gojq.Query{Left: silent, Op: gojq.OpComma, Right: q}
}

func call(name string, args ...*gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

func pipe(left, right *gojq.Query) *gojq.Query {
	return &gojq.Query{Left: left, Op: gojq.OpPipe, Right: right}
}

func identity() *gojq.Query { return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeIdentity}} }

func element(index string) *gojq.Query {
	start := &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeNumber, Number: index}}
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeIndex, Index: &gojq.Index{Start: start}}}
}

// checkSize returns its input, unless that is larger than its argument.
func checkSize(value any, args []any) any {
	if limit, _ := args[0].(int); roomAfter(value, limit, maxDepth) < 0 {
		return haltTooLarge
	}
	return value
}

// roomAfter subtracts the size of a value from room: 1 for each value, plus the length of each text. It stops below 0.
func roomAfter(value any, room, depth int) int {
	if room--; depth < 0 {
		return -1
	}
	switch v := value.(type) {
	case string:
		room -= len(v)
	case json.Number:
		room -= len(v)
	case *big.Int:
		room -= v.BitLen() // more than its digits, because printing them takes more than linear time
	case []any:
		for i := 0; i < len(v) && room >= 0; i++ {
			room = roomAfter(v[i], room, depth-1)
		}
	case map[string]any:
		for name, member := range v {
			if room = roomAfter(member, room-len(name), depth-1); room < 0 {
				break
			}
		}
	}
	return room
}

// checkCost returns its first two arguments as a pair, unless they are too costly for the function that the third one names.
func checkCost(_ any, args []any) any {
	name, _ := args[2].(string)
	limit, _ := args[3].(int)
	if estimate := costs[name]; estimate != nil {
		switch c := estimate(operand{args[0], limit}, operand{args[1], limit}); {
		case c.size > float64(limit):
			return haltTooLarge
		case c.steps > float64(limit)*stepsPerByte:
			return haltTooSlow
		}
	}
	return []any{args[0], args[1]}
}
