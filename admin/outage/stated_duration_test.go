package outage

import (
	"testing"
	"time"
)

func TestTheStatedDurationHoldsForAllItsPartitions(t *testing.T) {
	exact := Share{Partitions: 1, Shortest: 2 * time.Second, Longest: 3 * time.Second}
	lowerLimit := Share{Partitions: 1, Shortest: 2 * time.Second, Longest: 3 * time.Second, IsAtLeast: true}
	for name, test := range map[string]struct {
		answer Answer
		want   time.Duration
	}{
		"an exact outage":      {Answer{Worst: exact}, 3 * time.Second},
		"a lower limit":        {Answer{Worst: lowerLimit}, 2 * time.Second},
		"a partial recording":  {Answer{Worst: exact, IsPartial: true}, 2 * time.Second},
		"an open outage":       {Answer{Worst: exact, Since: after(1)}, 9 * time.Second},
		"a longer one is over": {Answer{Worst: exact, Others: exact, Since: after(9)}, 3 * time.Second},
	} {
		if got := test.answer.Statements(after(10), false).LongestOutage(); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestTheTotalOfSeveralFaultsNamesTheLongestPartition(t *testing.T) {
	faults := []Cause{{Nodes: []string{"broker-3"}, From: after(0)}, {Nodes: []string{"broker-1"}, From: after(4)}}
	for name, test := range map[string]struct {
		spans []Span // the last one is of the second fault
		want  Continued
	}{
		"equal ones": {[]Span{deadFollower(0, 4, 2, 1), failover(4, 6, 2, 1)}, Continued{Partition: "bills/1", Length: 6 * time.Second}},
		"a longer one": {
			[]Span{deadFollower(0, 4, 2), deadFollower(2, 4, 1), failover(4, 6, 1, 2)},
			Continued{Partition: "bills/2", Length: 6 * time.Second},
		},
		"an interrupted one": {[]Span{deadFollower(0, 2, 1), failover(4, 6, 1)}, Continued{}},
		"an open one":        {[]Span{deadFollower(0, 4, 1), failover(4, -1, 1)}, Continued{}},
	} {
		h := minuteOf(test.spans...)
		for i := range h.Spans {
			h.Spans[i].Causes = faults[count(i == len(h.Spans)-1)].Nodes
		}
		if got := h.byFault(faults)[1].Answer(faults[1], start, h.To).Continued; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
