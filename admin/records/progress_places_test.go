package records

import "testing"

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
