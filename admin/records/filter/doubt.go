package filter

import (
	"bytes"
	"fmt"
	"slices"

	"kdrill/admin/records"
	"kdrill/internal/lazy"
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
	tooSlow
	namesField // a pattern such as status=paid does not match the field that it names
)

// describe returns a sentence about the filter and the record.
func (d doubt) describe(f Filter, r *records.Record) string {
	record := fmt.Sprintf("record %d in %s/%d", r.Offset, r.Topic, r.Partition)
	switch {
	case d.kind == truncated:
		return "some records are too large to be searched whole, such as " + record
	case d.kind == mismatched:
		return fmt.Sprintf("%s %s", f.expr, d.detail)
	case d.kind == namesField:
		return fmt.Sprintf("%s is read as text, but %s has such a field: to compare it, write !%s", f.pattern, record, d.detail)
	case f.expr != nil:
		if d.kind == notJSON && bytes.Contains(r.ValueAs.Searched(r.Value), []byte(f.expr.text)) {
			d.detail += textAdvice(f.expr.text, f.inverse)
		}
		return fmt.Sprintf("%s cannot be applied to all values, for example not to %s: %s", f.expr, record, d.detail)
	}
	return fmt.Sprintf("some records cannot be searched whole, such as %s: %s", record, d.detail)
}

// doubtOfMiss returns why a pattern may not have found a text that a record has.
func (f Filter) doubtOfMiss(r *records.Record) doubt {
	inKey := f.field == "" || f.field == "key"
	inValue := f.field == "" || f.field == "value"
	inHeaders := f.field == "" || f.field == "header"
	switch {
	case inKey && r.Cut.Key > 0, inValue && r.Cut.Value > 0, inHeaders && r.Cut.Headers > 0:
		return doubt{kind: truncated}
	case inValue && hides(r.ValueAs, r.Value):
		return doubt{undecoded, r.ValueAs.Problem}
	case inKey && hides(r.KeyAs, r.Key):
		return doubt{undecoded, r.KeyAs.Problem}
	case inKey && packed.HasMark(r.Key):
		return doubt{undecoded, "its key is compressed"}
	case inHeaders && slices.ContainsFunc(r.Headers, func(h records.Header) bool { return packed.HasMark(h.Value) }):
		return doubt{undecoded, "one of its headers is compressed"}
	case f.comparison != nil:
		return doubtOfField(f.comparison, r)
	}
	return doubt{}
}

// hides reports whether some content of data is not searched, because it could not be decoded.
func hides(d records.Decoded, data []byte) bool {
	_, isNumber := records.Integer(data)
	return d.Problem != "" && !isNumber
}

// doubtOfField checks a pattern that has the name, the operator and the value of a comparison.
func doubtOfField(parts []string, r *records.Record) doubt {
	field, ok := findField(r.Fields(), "."+parts[1])
	if !ok {
		return doubt{}
	}
	return doubt{namesField, correctComparison(field, parts[2], parts[3], nil)}
}

// aboutNull matches the errors of gojq for a missing field.
var aboutNull = lazy.Regexp(`(: |and )null( and |$)`)
