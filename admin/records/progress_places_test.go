package records

import (
	"strings"
	"testing"
	"time"
)

func TestATailIsAtTheBeginningOnlyInAllPartitions(t *testing.T) {
	atStart, later := &cursor{isLocated: true, start: 3, first: 3}, &cursor{isLocated: true, start: 3, first: 4}
	unlocated := &cursor{first: 9}
	later.partition, unlocated.partition = 1, 2
	for name, test := range map[string]struct {
		cursors []*cursor
		want    bool
	}{
		"all at their start": {[]*cursor{atStart, unlocated}, true},
		"one behind it":      {[]*cursor{later, atStart}, false},
	} {
		var p Progress
		(&reading{cursors: test.cursors}).addPlaces(&p)
		if _, hasPlace := p.To[unlocated.partition]; p.Begins != test.want || hasPlace {
			t.Errorf("%s: begins: %v, with the place %v", name, p.Begins, p.To)
		}
	}
}

func TestTheFilterThatReplacesUntilKeepsTheStart(t *testing.T) {
	spec := Spec{Until: time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)}
	if got := new(Progress).UntilNotice(&spec); got != "" {
		t.Errorf("after all records: got %q", got)
	}

	spec.Start = Start{Kind: StartTime, Time: spec.Until.AddDate(0, 0, -1)}
	got := (&Progress{endedAt: "orders/0"}).UntilNotice(&spec)
	if !strings.Contains(got, `>= "2026-01-01T`) || !strings.Contains(got, `< "2026-01-02T`) {
		t.Errorf("got %q, want both times", got)
	}
}
