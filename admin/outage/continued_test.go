package outage

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

func TestAnOutageOfSeveralFaultsHasATotal(t *testing.T) {
	faults := []Cause{
		{Nodes: []string{"broker-3"}, From: after(0)},
		{Nodes: []string{"broker-1"}, From: after(1)},
		{Nodes: []string{"broker-2"}, From: after(2)},
		{Nodes: []string{"broker-4"}, From: after(20)},
	}
	h := minuteOf(deadFollower(0, 2, 0), failover(2, 5, 0), deadFollower(5, 8, 0), span(admin.TooFewInSync, 8, 10, 0), failover(20, 22, 0))
	for i, fault := range []int{0, 2, 1, 2, 3} {
		h.Spans[i].Causes = faults[fault].Nodes
	}

	each := h.byFault(faults)
	const inParts = "bills/0 for 10.0 s including other faults (this fault: 5.0 s in all)"
	for i, want := range []string{"", "bills/0 for 8.0 s including other faults", inParts, ""} {
		words := each[i].Answer(faults[i], start, h.To).Statements(h.To, false)
		if _, notes, _ := strings.Cut(words.String(), "; "); notes != want {
			t.Errorf("fault %d: got %q, want the note %q", i, words, want)
		}
	}
}

func TestTheTotalOfAnOutageEndsWhereALaterFaultTakesOver(t *testing.T) {
	faults := []Cause{
		{Nodes: []string{"broker-3"}, From: after(0)},
		{Nodes: []string{"broker-1"}, From: after(3), To: after(6), IsReplaced: true},
		{Nodes: []string{"broker-1"}, From: after(6)},
	}
	h := minuteOf(deadFollower(0, 3, 0), span(admin.Leaderless, 3, 20, 0))
	h.Spans[0].Causes = faults[0].Nodes
	h.Spans[1].Causes = faults[1].Nodes

	each := h.byFault(faults)
	for i, want := range []string{"", "bills/0 for 6.0 s including other faults", "bills/0 for 20.0 s including other faults"} {
		words := each[i].Answer(faults[i], start, h.To).Statements(h.To, false)
		if _, notes, _ := strings.Cut(words.String(), "; "); notes != want {
			t.Errorf("fault %d: got %q, want the note %q", i, words, want)
		}
	}
}

func TestATopicThatIsCreatedAfterAnOutageIsNotCounted(t *testing.T) {
	f := Cause{Nodes: []string{"broker-1"}, From: after(0)}
	for created, want := range map[int]int{1: 14, 30: 4} {
		h := minuteOf(failover(0, 2, 0, 1, 2, 3))
		h.sizes = append(h.sizes, Step{after(created), 14})
		if got := h.Answer(f, start, time.Time{}).Total; got != want {
			t.Errorf("with a new topic after %d s, the total is %d, want %d", created, got, want)
		}
	}
}

func TestAChartLacksTheHandoversThatNoAnswerCounts(t *testing.T) {
	handover := failover(1, 2, 0)
	handover.To = handover.From.Add(20 * time.Millisecond)
	if spans := minuteOf(handover, failover(5, 7, 1), failover(60, -1, 2)).WithoutHandovers().Spans; len(spans) != 2 {
		t.Errorf("got %+v, want the failover and the open span", spans)
	}
}
