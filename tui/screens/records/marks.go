package records

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin/records"
	"kdrill/tui/screens/records/entry"
)

// marks has copies of the marked records, because these may leave the window.
type marks map[entry.ID]records.Record

func (m marks) has(r *records.Record) bool {
	_, isMarked := m[entry.IDOf(r)]
	return isMarked
}

func (m *marks) set(r *records.Record, isMarked bool) {
	if !isMarked {
		delete(*m, entry.IDOf(r))
		return
	}
	if *m == nil {
		*m = marks{}
	}
	(*m)[entry.IDOf(r)] = *r
}

// toggleAll marks some records, or unmarks them if all are marked.
func (m *marks) toggleAll(rows []*records.Record) {
	hasUnmarked := slices.ContainsFunc(rows, func(r *records.Record) bool { return !m.has(r) })
	for _, r := range rows {
		m.set(r, hasUnmarked)
	}
}

// sorted returns the records of each partition as they were written.
func (m marks) sorted() (all []records.Record) {
	for _, id := range slices.SortedFunc(maps.Keys(m), entry.ID.Compare) {
		all = append(all, m[id])
	}
	return all
}

// positionFilter returns a filter for exactly these records.
func (m marks) positionFilter() string {
	offsets := map[int32][]string{}
	for _, r := range m.sorted() {
		offsets[r.Partition] = append(offsets[r.Partition], strconv.FormatInt(r.Offset, 10))
	}
	var conditions []string
	for _, p := range slices.Sorted(maps.Keys(offsets)) {
		conditions = append(conditions, fmt.Sprintf("$partition == %d and ($offset | IN(%s))", p, strings.Join(offsets[p], ",")))
	}
	return strings.Join(conditions, " or ")
}
