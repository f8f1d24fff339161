package table

import (
	"strings"
	"testing"

	"kdrill/admin/records"
)

func TestTheColumnOfGroupsNeedsItsCellsWhileItIsShown(t *testing.T) {
	read := []records.Record{record(0, 0, "k", `{"n":1}`)}
	var table Table
	table.Measure(read, false, true)
	f := frame(90, 20)
	view := View{Rows: []Row{{Record: &read[0]}}, HasTopics: true, Follows: true}

	for i, step := range []struct {
		searched string
		want     bool
	}{{"", false}, {"k", true}, {"", true}} {
		view.Searched = step.searched
		isNeeded := table.NeedsPending(f, view)
		titles, _, _ := table.Draw(f, view)
		if isShown := strings.Contains(titles.String(), pendingTitle); isNeeded != step.want || isShown != step.want {
			t.Errorf("step %d: the cells are needed: %t, and shown: %t; want %t", i, isNeeded, isShown, step.want)
		}
	}
}
