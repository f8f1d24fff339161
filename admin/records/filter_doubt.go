package records

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"kdrill/internal/packed"
)

// doubt is the reason why the result of a filter for a record may be wrong. It is zero if the result is certain.
type doubt struct {
	kind   doubtKind
	detail string
}

// doubtKind groups doubts, because a tail reports one example of each kind.
type doubtKind int

const (
	certain doubtKind = iota
	truncated
	undecoded
	notJSON
	mismatched // a comparison of values without an order
	exprFailed
	namesField // a pattern such as status=paid does not match the field that it names
)

// describe returns a sentence about the filter and the record.
func (d doubt) describe(f Filter, r *Record) string {
	record := fmt.Sprintf("record %d in %s/%d", r.Offset, r.Topic, r.Partition)
	switch {
	case d.kind == truncated:
		return "some records are too large to be searched whole, such as " + record
	case d.kind == mismatched:
		return fmt.Sprintf("%s %s", f.expr, d.detail)
	case d.kind == namesField:
		return fmt.Sprintf("%s is read as text, but %s has such a field: to compare it, write !%s", f.pattern, record, d.detail)
	case f.expr != nil:
		if d.kind == notJSON && bytes.Contains(r.ValueAs.searched(r.Value), []byte(f.expr.text)) {
			d.detail += textAdvice(f.expr.text, f.inverse)
		}
		return fmt.Sprintf("%s cannot be applied to all values, for example not to %s: %s", f.expr, record, d.detail)
	}
	return fmt.Sprintf("some records cannot be searched whole, such as %s: %s", record, d.detail)
}

// doubtOfMiss returns why a pattern may not have found a text that a record has.
func (f Filter) doubtOfMiss(r *Record) doubt {
	inKey := f.field == "" || f.field == "key"
	inValue := f.field == "" || f.field == "value"
	inHeaders := f.field == "" || f.field == "header"
	switch {
	case inKey && r.Cut.Key > 0, inValue && r.Cut.Value > 0, inHeaders && r.Cut.Headers > 0:
		return doubt{kind: truncated}
	case inValue && r.ValueAs.hides(r.Value):
		return doubt{undecoded, r.ValueAs.Problem}
	case inKey && r.KeyAs.hides(r.Key):
		return doubt{undecoded, r.KeyAs.Problem}
	case inKey && packed.HasMark(r.Key):
		return doubt{undecoded, "its key is compressed"}
	case inHeaders && slices.ContainsFunc(r.Headers, func(h Header) bool { return packed.HasMark(h.Value) }):
		return doubt{undecoded, "one of its headers is compressed"}
	case f.comparison != nil:
		return doubtOfField(f.comparison, r)
	}
	return doubt{}
}

// hides reports whether some content of data is not searched, because it could not be decoded.
func (d Decoded) hides(data []byte) bool {
	_, isNumber := Integer(data)
	return d.Problem != "" && !isNumber
}

// doubtOfField checks a pattern that has the name, the operator and the value of a comparison.
func doubtOfField(parts []string, r *Record) doubt {
	field, ok := findField(r.Fields(), "."+parts[1])
	if !ok {
		return doubt{}
	}
	return doubt{namesField, correctComparison(field, parts[2], parts[3], nil)}
}

// aboutNull matches the errors of gojq for a missing field.
var aboutNull = regexp.MustCompile(`(: |and )null( and |$)`)

// selector applies the filters of a tail, and reports what they cannot decide.
type selector struct {
	matcher
	report   func(problem string)
	reported []doubtKind
	skipped  Skipped
}

// newSelector returns a selector, and reports how it reads ambiguous filters.
func newSelector(filters []Filter, report func(problem string)) *selector {
	for _, f := range filters {
		if f.ambiguity != nil {
			report(f.ambiguity.note())
		}
		if warning := cmp.Or(f.bracketWarning(), f.emptyWarning()); warning != "" {
			report(warning)
		}
		if f.expr != nil && f.expr.zoneNote != "" {
			report(f.expr.zoneNote)
		}
	}
	return &selector{matcher: matcher{filters: filters}, report: report}
}

// selects reports whether a record passes all filters.
func (s *selector) selects(r *Record) bool { return s.accept(r, s.test(r)) }

// accept counts a record and reports its doubt. It returns whether the record passes.
func (s *selector) accept(r *Record, v verdict) bool {
	if v.doubt.kind != certain && !slices.Contains(s.reported, v.doubt.kind) {
		s.reported = append(s.reported, v.doubt.kind)
		s.report(v.doubt.describe(s.filters[v.filter], r))
	}
	if !v.passes {
		s.skipped.add(r)
		if v.doubt.kind != certain {
			s.skipped.Undecided++
		}
	}
	return v.passes
}

// verdict is the result of all filters for a record.
type verdict struct {
	passes bool
	doubt  doubt // the first one
	filter int   // the one with the doubt
}

// matcher applies filters. It belongs to one goroutine at a time.
type matcher struct {
	filters []Filter
	tested  int
}

// parsedFirst is the number of records that are parsed even if they cannot match. They reveal a filter that does not fit the topic.
const parsedFirst = 1000

// clone returns a matcher for another goroutine. An expression notes the mismatches of its current record, so it cannot be shared.
func (m *matcher) clone() *matcher {
	filters := slices.Clone(m.filters)
	for i, f := range filters {
		if f.expr != nil {
			filters[i].expr, _ = ParseExpr(f.expr.text) // it has been parsed before
		}
	}
	return &matcher{filters: filters}
}

// test applies the filters. A doubt only counts if no other filter rejects the record.
func (m *matcher) test(r *Record) verdict {
	m.tested++
	v := verdict{passes: true}
	for i := range m.filters {
		f := &m.filters[i]
		maySkip := m.tested > parsedFirst && f.expr != nil && !f.inverse
		if maySkip && f.expr.cannotHold(r) {
			return verdict{}
		}
		matches, d := f.test(r)
		if !matches && d.kind == certain {
			return verdict{}
		}
		v.passes = v.passes && matches
		if v.doubt.kind == certain {
			v.doubt, v.filter = d, i
		}
	}
	return v
}
