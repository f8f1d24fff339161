package filter

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/itchyny/gojq"

	"kdrill/internal/lazy"
)

// For jq, every result but false and null is true. So many typos are valid expressions that match every record.

var errAssignment = errors.New("= assigns a value, so every record would match: compare with ==")

// checkFilterExpr returns an error if an expression has a condition that cannot be false.
func checkFilterExpr(text string) error {
	query, err := parseQuery(text)
	if err != nil {
		return err
	}
	visit(reflect.ValueOf(query), func(node any) { err = cmp.Or(err, checkNode(node)) })
	if err = cmp.Or(err, checkCondition(query)); err != nil {
		return fmt.Errorf("filter %s: %w", text, err)
	}
	return nil
}

func checkNode(node any) error {
	switch node := node.(type) {
	case *gojq.Query:
		if node.Op == gojq.OpAssign {
			return errAssignment
		}
	case *gojq.If:
		return checkCondition(node.Cond)
	case *gojq.Func:
		if len(node.Args) > 0 && slices.Contains([]string{"select", "any", "all"}, node.Name) {
			return checkCondition(node.Args[len(node.Args)-1])
		}
	}
	return nil
}

// checkCondition checks a part of an expression whose result is taken for true or false.
func checkCondition(query *gojq.Query) error {
	if query.Term != nil {
		return checkTerm(query.Term)
	}
	switch query.Op {
	case gojq.OpPipe:
		if hasSelect(query.Left) { // it has no result for other records
			return nil
		}
		return checkCondition(query.Right)
	case gojq.OpAnd, gojq.OpOr, gojq.OpComma:
		return cmp.Or(checkCondition(query.Left), checkCondition(query.Right))
	case gojq.OpAdd, gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod, gojq.OpModify,
		gojq.OpUpdateAdd, gojq.OpUpdateSub, gojq.OpUpdateMul, gojq.OpUpdateDiv, gojq.OpUpdateMod, gojq.OpUpdateAlt:
		return neverFalse(query)
	}
	return nil
}

func checkTerm(term *gojq.Term) error {
	if len(term.SuffixList) > 0 {
		return nil
	}
	switch term.Type {
	case gojq.TermTypeQuery:
		return checkCondition(term.Query)
	case gojq.TermTypeNumber, gojq.TermTypeUnary, gojq.TermTypeString, gojq.TermTypeArray, gojq.TermTypeObject:
		return neverFalse(term)
	case gojq.TermTypeFunc:
		if term.Func.Name == "length" || term.Func.Name == "map" { // also 0 and [] are true
			return neverFalse(term)
		}
	}
	return nil
}

func hasSelect(query *gojq.Query) bool {
	if query.Op == gojq.OpPipe {
		return hasSelect(query.Left) || hasSelect(query.Right)
	}
	return query.Term != nil && query.Term.Func != nil && query.Term.Func.Name == "select"
}

func neverFalse(part fmt.Stringer) error {
	return fmt.Errorf("%s is never false in jq: write a whole comparison, such as .id == 2 or .id == 3", part)
}

// ParseForWrite is [Parse] for records that are written somewhere. It also refuses empty conditions, which a search accepts
// while the user types, and ambiguous ones that may select too much. Its filters reject a record that they cannot examine, even if
// they are inverted.
func ParseForWrite(text string) (List, error) {
	for part := range strings.SplitSeq(text, conjunction) {
		if strings.TrimSpace(part) == "" {
			return nil, fmt.Errorf("filter %q has an empty condition: complete it or leave it out", text)
		}
	}
	all, err := Parse(text)
	for i, f := range all {
		if f.ambiguity != nil && f.ambiguity.mayWiden() {
			return nil, f.ambiguity.refusal()
		}
		all[i].forWrite = true
	}
	if slices.ContainsFunc(all, Filter.needsNoText) {
		return nil, fmt.Errorf("filter %q matches every record, because a pattern or one side of a | can be empty", text)
	}
	if slices.ContainsFunc(all, func(f Filter) bool { return f.literal && f.inverse }) { // a typo would select every record
		return nil, fmt.Errorf(`filter %q is not a regular expression: after !, write \ before characters such as + and (`, text)
	}
	return all, err
}

// needsNoText reports whether a pattern matches without using a character, as "a|" does. A deliberate ".*" uses some.
func (f Filter) needsNoText() bool {
	if f.pattern == nil || f.inverse {
		return false
	}
	match := f.pattern.FindStringIndex("\x00")
	return match != nil && match[0] == match[1] && f.pattern.MatchString("")
}

// emptyWarning returns a sentence if the pattern excludes no record, as in key: without a text.
func (f Filter) emptyWarning() string {
	if !f.needsNoText() {
		return ""
	}
	filter := f.pattern.String()
	matched := "every record"
	if f.field != "" {
		filter = f.field + ":" + filter
	}
	if f.field == "header" {
		matched += " with a header"
	}
	return fmt.Sprintf("filter %q matches %s, because its pattern or one side of a | can be empty", filter, matched)
}

// bracketedWord matches [main] and [pool-worker], but no deliberate class such as [a-z] or [^x].
var bracketedWord = lazy.Regexp(`^\[\pL{2}[\pL\d_.:=/ -]*\]$`)

// bracketWarning returns a sentence if the pattern is a word in brackets, as logs have them. Such a class matches almost every record.
func (f Filter) bracketWarning() string {
	if f.pattern == nil || !bracketedWord().MatchString(f.pattern.String()) {
		return ""
	}
	const text = "the pattern %s matches any one of its characters: for the text with its brackets, write '%s'"
	return fmt.Sprintf(text, f.pattern, regexp.QuoteMeta(f.pattern.String()))
}
