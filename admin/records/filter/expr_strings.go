package filter

import (
	"errors"
	"reflect"

	"github.com/itchyny/gojq"
)

// An index into a string is an error in jq, but gojq selects a character. A filter such as .tags[0] == "a" would then match a record
// whose field is text instead of an array.

const indexableFunction = "_indexable"

var errIndexOfString = errors.New("cannot index a string: a slice such as .[0:1] selects characters")

// checkIndexable returns its input, unless that is a string.
func checkIndexable(value any, _ []any) any {
	if _, isString := value.(string); isString {
		return errIndexOfString
	}
	return value
}

// refuseIndexesOfStrings passes each indexed value of a syntax tree through [checkIndexable].
func refuseIndexesOfStrings(root *gojq.Query) {
	visit(reflect.ValueOf(root), func(node any) {
		if term, isTerm := node.(*gojq.Term); isTerm {
			*term = withCheckedIndexes(*term)
		}
	})
}

// withCheckedIndexes rewrites .a[0].b as (.a | _indexable)[0].b, which is still a path.
func withCheckedIndexes(t gojq.Term) gojq.Term {
	suffixes := t.SuffixList
	t.SuffixList = nil
	switch {
	case t.Type == gojq.TermTypeIndex && mayBeNumber(t.Index):
		suffixes = append([]*gojq.Suffix{{Index: t.Index}}, suffixes...)
		t = *identity().Term
	case t.Func != nil && selectsElement(t.Func):
		t = parenthesised(pipe(call(indexableFunction), &gojq.Query{Term: new(t)}))
	}

	for i, suffix := range suffixes {
		if mayBeNumber(suffix.Index) {
			check := call(indexableFunction)
			if isOptional := i+1 < len(suffixes) && suffixes[i+1].Optional; isOptional {
				check.Term.SuffixList = []*gojq.Suffix{{Optional: true}}
			}
			t = parenthesised(pipe(&gojq.Query{Term: new(t)}, check))
		}
		t.SuffixList = append(t.SuffixList, suffix)
	}
	return t
}

// mayBeNumber reports whether an index, which may be nil, is neither a name nor a slice.
func mayBeNumber(i *gojq.Index) bool { return i != nil && !i.IsSlice && i.Start != nil }

// selectsElement reports whether jq defines a function as an index into its input.
func selectsElement(f *gojq.Func) bool {
	return ((f.Name == "first" || f.Name == "last") && len(f.Args) == 0) || (f.Name == "nth" && len(f.Args) == 1)
}

func parenthesised(q *gojq.Query) gojq.Term { return gojq.Term{Type: gojq.TermTypeQuery, Query: q} }
