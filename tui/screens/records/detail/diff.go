package detail

import (
	"math"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// Diff compares keys, headers and values. If they only look the same, it compares their bytes.
func Diff(before, after *records.Record) (diff []schemas.DiffLine) {
	const margin = 3
	for _, isRaw := range []bool{false, true} {
		if a, b := comparedText(before, isRaw), comparedText(after, isRaw); a != b {
			diff = schemas.Fold(schemas.Diff(a, b), margin)
			break
		}
	}

	isCut := func(r *records.Record) bool { return !r.IsWhole() || max(len(r.Key), len(r.Value)) > entry.MaxShown }
	switch {
	case isCut(before) || isCut(after):
		return append([]schemas.DiffLine{{Op: '=', Text: "A record is too large: only the beginnings are compared."}}, diff...)
	case diff == nil:
		return []schemas.DiffLine{{Op: '=', Text: "Their keys, headers and values are equal."}}
	}
	return diff
}

// comparedText returns the parts of a record as the open record shows them. Their sizes would only repeat a difference.
func comparedText(r *records.Record, isRaw bool) string {
	p := page{record: r, raw: isRaw, width: math.MaxInt32, height: math.MaxInt}
	var texts []string
	key, _ := p.block("Key", r.Key, r.KeyAs, r.Cut.Key)
	value, _ := p.block("Value", r.Value, r.ValueAs, r.Cut.Value)
	for _, part := range [][]ui.Line{key, p.headers(), value} {
		if len(part) > 1 {
			part[0] = part[0][:1]
		}
		for _, line := range part {
			texts = append(texts, line.String())
		}
	}
	return strings.Join(texts, "\n")
}
