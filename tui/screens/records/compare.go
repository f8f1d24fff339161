package records

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/detail"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/widgets/ui"
)

func (m marks) compareKey(ses *session.Session, d *contract.Data) ui.Key {
	k := ui.Key{Keys: "=", Does: "compare two marked records", Hint: "compare", Act: func() []ui.Request { return m.compare(ses, d) }}
	if len(m) != 2 {
		k.Not = ui.Keyed("mark two records with {space} to compare them")
	}
	return k
}

// compare shows what has changed from the older marked record to the newer one.
func (m marks) compare(ses *session.Session, d *contract.Data) []ui.Request {
	pair := slices.SortedFunc(maps.Values(m), func(a, b records.Record) int {
		if isSamePartition := a.Topic == b.Topic && a.Partition == b.Partition; isSamePartition || a.Time.Equal(b.Time) {
			return entry.IDOf(&a).Compare(entry.IDOf(&b))
		}
		return a.Time.Compare(b.Time)
	})
	var diff []schemas.DiffLine
	for i, op := range []byte{'-', '+'} {
		r := &pair[i]
		place := fmt.Sprintf("%s/%d offset %d  %s", ses.TopicOf(r), r.Partition, r.Offset, d.Moment(r.At()))
		diff = append(diff, schemas.DiffLine{Op: op, Text: place})
	}
	diff = slices.Concat(diff, []schemas.DiffLine{{Op: ' '}}, detail.Diff(&pair[0], &pair[1]))

	var text strings.Builder
	for _, l := range diff {
		fmt.Fprintf(&text, "%c %s\n", l.Op, l.Text)
	}
	roles := map[byte]themes.Role{'+': themes.Good, '-': themes.Bad, '=': themes.Dim, ' ': themes.Text}
	return ui.InOrder(ui.Ask{Overlay: &ui.Pager{Title: "Two records", Copy: text.String(), Lines: func(width int) (lines []ui.Line) {
		for _, l := range diff {
			lines = append(lines, detail.BreakLine(ui.Styled(roles[l.Op], string(l.Op)+" "+l.Text), width, 2)...)
		}
		return lines
	}}})
}
