package source

import (
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/testkit/three"
)

// The leader coordinator-2 exits at second 0. Its event arrives after some readings, and one more reading follows at second 0.4.
func TestAnElectionIsFoundWheneverTheExitOfTheLeaderArrives(t *testing.T) {
	const nobody, successor = -1, 0
	for name, test := range map[string]struct {
		leaders map[float64]int // by the second of the reading
		want    string
	}{
		"before any reading":             {nil, "electing 0..0.4"},
		"after a reading without leader": {map[float64]int{-0.01: nobody}, "electing 0..0.4"},
		"after the election":             {map[float64]int{0.1: successor}, "electing 0..0.1"},
		"it has handed over":             {map[float64]int{-0.2: successor}, ""},
	} {
		var sources All
		status, s := three.Cluster(start)
		sources.AddSnapshot(new(s), &status)
		read := func(second float64, leader int) {
			s.At, s.Coordinators = after(second), slices.Clone(s.Coordinators)
			s.Coordinators[1].Role = ""
			if leader != nobody {
				s.Coordinators[leader].Role, s.Coordinators[leader].Answered = "leader", s.At
			}
			sources.AddSnapshot(new(s), &status)
		}
		for second, leader := range test.leaders {
			read(second, leader)
		}
		sources.AddEvent(&admin.Event{At: start, Subject: "coordinator-2", Detail: admin.Exited{}}, &status)
		read(0.4, successor)
		if got := describe(sources.Spans().In(failure.Electing)); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
