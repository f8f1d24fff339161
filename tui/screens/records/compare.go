package records

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) compareKey() ui.Key {
	k := ui.Key{Keys: "=", Does: "compare two marked records", Hint: "compare", Act: s.compare}
	if len(s.marks) != 2 {
		k.Not = ui.Keyed("mark two records with {space} to compare them")
	}
	return k
}

// compare shows what has changed from the older marked record to the newer one.
func (s *Screen) compare() []ui.Request {
	pair := slices.SortedFunc(maps.Values(s.marked), func(a, b records.Record) int {
		if isSamePartition := a.Topic == b.Topic && a.Partition == b.Partition; isSamePartition || a.Time.Equal(b.Time) {
			return identify(&a).compare(identify(&b))
		}
		return a.Time.Compare(b.Time)
	})
	var diff []schemas.DiffLine
	for i, op := range []byte{'-', '+'} {
		r := &pair[i]
		place := fmt.Sprintf("%s/%d offset %d  %s", s.topicOf(r), r.Partition, r.Offset, s.data.Moment(r.At()))
		diff = append(diff, schemas.DiffLine{Op: op, Text: place})
	}
	diff = slices.Concat(diff, []schemas.DiffLine{{Op: ' '}}, diffRecords(&pair[0], &pair[1]))

	var text strings.Builder
	for _, l := range diff {
		fmt.Fprintf(&text, "%c %s\n", l.Op, l.Text)
	}
	roles := map[byte]themes.Role{'+': themes.Good, '-': themes.Bad, '=': themes.Dim, ' ': themes.Text}
	return ui.InOrder(ui.Ask{Overlay: &ui.Pager{Title: "Two records", Copy: text.String(), Lines: func(width int) (lines []ui.Line) {
		for _, l := range diff {
			lines = append(lines, breakLine(ui.Styled(roles[l.Op], string(l.Op)+" "+l.Text), width, 2)...)
		}
		return lines
	}}})
}

// diffRecords compares keys, headers and values. If they only look the same, it compares their bytes.
func diffRecords(before, after *records.Record) (diff []schemas.DiffLine) {
	const margin = 3
	for _, isRaw := range []bool{false, true} {
		if a, b := comparedText(before, isRaw), comparedText(after, isRaw); a != b {
			diff = schemas.Fold(schemas.Diff(a, b), margin)
			break
		}
	}

	isCut := func(r *records.Record) bool { return !r.IsWhole() || max(len(r.Key), len(r.Value)) > mostShown }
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
