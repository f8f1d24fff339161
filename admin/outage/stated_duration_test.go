package outage

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestTheStatedDurationHoldsForAllItsPartitions(t *testing.T) {
	exact := Share{Shortest: 2 * time.Second, Longest: 3 * time.Second}
	lowerLimit := Share{Shortest: 2 * time.Second, Longest: 3 * time.Second, IsAtLeast: true}
	for name, test := range map[string]struct {
		answer Answer
		want   time.Duration
	}{
		"an exact outage":      {Answer{Worst: exact}, 3 * time.Second},
		"a lower limit":        {Answer{Worst: lowerLimit}, 2 * time.Second},
		"a partial recording":  {Answer{Worst: exact, IsPartial: true}, 2 * time.Second},
		"an open outage":       {Answer{Worst: exact, Since: after(1)}, 9 * time.Second},
		"a longer one is over": {Answer{Others: exact, Since: after(9)}, 3 * time.Second},
	} {
		if got := test.answer.StatedDuration(after(10)); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestALossKeepsTheOutageAsItsFirstNote(t *testing.T) {
	words := Words{Main: "outage", Reason: "reason", Notes: []string{"note"}}
	if got := words.WithLoss(admin.LostRecords{}); got.IsOfLoss || got.String() != words.String() {
		t.Errorf("without a loss: got %+v", got)
	}
	got := words.WithLoss(admin.LostRecords{Records: 3})
	if !got.IsOfLoss || !slices.Equal(got.Notes, []string{"outage", "reason", "note"}) {
		t.Errorf("with a loss: got %+v", got)
	}
}

func TestTheTotalOfSeveralFaultsNamesTheLongestPartition(t *testing.T) {
	faults := []Fault{{Nodes: []string{"broker-3"}, From: after(0)}, {Nodes: []string{"broker-1"}, From: after(4)}}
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
		if got := h.ByFault(faults)[1].Answer(faults[1], start, h.To).Continued; got != test.want {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
