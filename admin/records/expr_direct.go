package records

import "github.com/itchyny/gojq"

// direct computes the only result of a simple expression. Starting gojq for each record would take a third of a search.
// ok is false where gojq fails.
type direct func(input any) (result any, ok bool)

// compileDirect accepts fields and constants, their comparisons, "and" and "or". It returns nil for any other query. It must be called
// after [replaceComparisons].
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
	if t.Type == gojq.TermTypeIndex {
		return directPath(t)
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
	return func(any) (any, bool) { return value, true }
}

func directPath(t *gojq.Term) direct {
	var names []string
	for _, step := range append([]*gojq.Suffix{{Index: t.Index}}, t.SuffixList...) {
		if step.Index == nil || step.Index.Name == "" {
			return nil
		}
		names = append(names, step.Index.Name)
	}
	return func(value any) (any, bool) {
		for _, name := range names {
			object, isObject := value.(map[string]any)
			if !isObject {
				return nil, value == nil
			}
			value = object[name]
		}
		return value, true
	}
}

func (e *Expr) directComparison(call *gojq.Func) direct {
	var operands [3]direct
	if call.Name != compareFunction || len(call.Args) != len(operands) {
		return nil
	}
	for i, arg := range call.Args {
		if operands[i] = e.compileDirect(arg); operands[i] == nil {
			return nil
		}
	}
	return func(input any) (_ any, ok bool) {
		var values [len(operands)]any
		for i, operand := range operands {
			if values[i], ok = operand(input); !ok {
				return nil, false
			}
		}
		return e.compare(nil, values[:]), true
	}
}

// directLogic skips the right side if the left one has the decisive value: true for "or", false for "and".
func directLogic(left, right direct, decisive bool) direct {
	if left == nil || right == nil {
		return nil
	}
	return func(input any) (any, bool) {
		value, ok := left(input)
		if ok && isTrue(value) != decisive {
			value, ok = right(input)
		}
		return isTrue(value), ok
	}
}

func isTrue(value any) bool { return value != nil && value != false }
