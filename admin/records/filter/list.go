// Package filter is the language that selects records: regular expressions, and jq with comparisons by meaning.
//
// [Parse] turns a text into a [List], which a tail of package records applies. The result for a record is a match, a miss, or that
// the record could not be examined, with the reason. An [Expr] also computes columns, and the targets and values of a copy.
//
// A list belongs to one goroutine at a time. [List.Clone] returns one for another goroutine.
package filter

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin/records"
)

// List has the filters that a record must all match. It implements [records.Filters].
type List []Filter

// Len returns the number of filters.
func (l List) Len() int { return len(l) }

// Notes returns a sentence for each filter that may be read in another way than the user means it.
func (l List) Notes() (notes []string) {
	for _, f := range l {
		if f.ambiguity != nil {
			notes = append(notes, f.ambiguity.note())
		}
		if warning := cmp.Or(f.bracketWarning(), f.emptyWarning()); warning != "" {
			notes = append(notes, warning)
		}
	}
	return notes
}

// SeeksOnlyText reports whether each filter seeks one fixed text.
func (l List) SeeksOnlyText() bool {
	return !slices.ContainsFunc(l, func(f Filter) bool { return !f.isPlainText() })
}

// Clone returns a list for another goroutine. An expression notes the mismatches of its current record, so it cannot be shared.
func (l List) Clone() records.Filters {
	filters := slices.Clone(l)
	for i, f := range filters {
		if f.expr != nil {
			filters[i].expr, _ = ParseExpr(f.expr.text) // it has been parsed before
		}
	}
	return filters
}

// Examine applies the filters. A doubt only counts if no other filter rejects the record.
func (l List) Examine(r *records.Record, maySkip bool) records.Verdict {
	v := records.Verdict{Result: records.Match}
	passes, isOverLimit := true, false
	for i := range l {
		f := &l[i]
		isSkippable := f.expr != nil && !f.inverse && !f.forWrite // a copy reports the exact number of unexamined records
		if maySkip && isSkippable && f.expr.cannotHold(r) {
			return records.Verdict{Result: records.Miss, IsUnparsed: true, IsOverLimit: isOverLimit}
		}
		matches, d := f.test(r)
		isOverLimit = isOverLimit || d.kind == tooSlow
		if !matches && d.kind == certain {
			return records.Verdict{Result: records.Miss, IsOverLimit: isOverLimit}
		}
		passes = passes && matches
		if d.kind != certain && v.Result == records.Match {
			v = records.Verdict{Result: records.NotExamined, Doubt: records.Doubt{Kind: int(d.kind), Filter: i, Detail: d.detail}}
			v.Doubt.IsUnread = d.kind == truncated || d.kind == undecoded
		}
	}
	v.IsKept, v.IsOverLimit = passes && v.Result == records.NotExamined, isOverLimit
	return v
}

// RejectsAborted reports whether a filter with $aborted rejects a record, which has matched before its transaction ended.
func (l List) RejectsAborted(r *records.Record) bool {
	return slices.ContainsFunc(l, func(f Filter) bool { return f.expr != nil && strings.Contains(f.expr.text, "$aborted") && !f.Match(r) })
}

// Explain returns a sentence about a record that was not examined.
func (l List) Explain(r *records.Record, d records.Doubt) string {
	return doubt{doubtKind(d.Kind), d.Detail}.describe(l[d.Filter], r)
}
