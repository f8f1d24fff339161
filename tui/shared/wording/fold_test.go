package wording

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func TestFoldJoinsWhatHappensToManyPartitionsAtOnce(t *testing.T) {
	at := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	event := func(kind admin.Kind, subject, old, note string, after time.Duration) admin.Event {
		return admin.EventJSON{At: at.Add(after), Kind: kind, Subject: subject, Old: old, New: "broker-1", Note: note}.Event()
	}
	many := func(n int, kind admin.Kind, topic, old, note string, after time.Duration) (events []admin.Event) {
		for i := range n {
			events = append(events, event(kind, fmt.Sprintf("%s/%d", topic, i), old, note, after))
		}
		return events
	}
	join := func(parts ...[]admin.Event) (events []admin.Event) {
		for _, p := range parts {
			events = append(events, p...)
		}
		return events
	}
	all := func(admin.Event) bool { return true }
	for name, c := range map[string]struct {
		events []admin.Event
		shown  func(admin.Event) bool
		want   string // lengths of the runs
	}{
		"nothing":        {nil, all, "[]"},
		"few stay lines": {many(3, admin.KindLeader, "a", "broker-2", "", 0), all, "[1 1 1]"},
		"many are one":   {many(4, admin.KindLeader, "a", "broker-2", "", 0), all, "[4]"},
		"two kinds": {
			join(many(5, admin.KindLeader, "a", "broker-2", "", 0), many(5, admin.KindISR, "a", "", "out", 0)),
			all, "[5 5]",
		},
		"not at once": {
			join(many(4, admin.KindISR, "a", "", "out", 0), many(4, admin.KindISR, "b", "", "out", time.Second)),
			all, "[4 4]",
		},
		"out of sync and back": {
			join(many(4, admin.KindISR, "a", "", "out", 0), many(4, admin.KindISR, "a", "", "back", 0)), all,
			"[4 4]",
		},
		"coordinators of many groups": {many(5, admin.KindGroup, "g", "broker-2", "", 0), all, "[5]"},
		"internal ones stay apart": {
			join(many(4, admin.KindLeader, "a", "broker-2", "", 0), many(4, admin.KindLeader, admin.OffsetsTopic, "broker-2", "", 0)),
			all, "[4 4]",
		},
		"a slow broker":        {unsteadily(6, time.Second), all, "[6]"},
		"all answer again":     {append(unsteadily(1, 0), slices.Repeat(unsteadily(2, 0)[1:], 5)...), all, "[1 1 1 1 1 1]"},
		"a seldom slow broker": {unsteadily(4, time.Hour), all, "[1 1 1 1]"},
		"what is hidden is left out": {
			many(6, admin.KindLeader, "a", "broker-2", "", 0), func(e admin.Event) bool { return e.Subject > "a/1" }, "[4]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			lengths := []int{}
			for _, run := range Fold(c.events, c.shown) {
				lengths = append(lengths, len(run))
			}
			if got := fmt.Sprint(lengths); got != c.want {
				t.Errorf("runs of %s, want %s", got, c.want)
			}
		})
	}
}

// unsteadily returns the events of two brokers that answer and do not answer in turn.
func unsteadily(n int, every time.Duration) (events []admin.Event) {
	at := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	for i := range n {
		detail := []admin.ReachChanged{{Text: "did not answer within 900 ms"}, {AnswersAgain: true}}[i%2]
		subject := fmt.Sprintf("broker-%d", 2+i/4)
		events = append(events, admin.Event{At: at.Add(time.Duration(i) * every), Subject: subject, Detail: detail})
	}
	return events
}

func TestASlowBrokerHasOneLine(t *testing.T) {
	for n, want := range map[int]string{
		4: "broker-2: no answer 2 times in 15 s. ",
		7: "several brokers: no answer 4 times in 30 s, silent now. broker-2 (2), broker-3 (2)",
	} {
		text := DescribeAll(unsteadily(n, 5*time.Second))
		if got := fmt.Sprintf("%s: %s. %s", text.Subject, text.What, text.Note); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestTheEventsOfARackFoldIntoAFewLines(t *testing.T) {
	var events []admin.Event
	for id := range 10 {
		node := fmt.Sprint("broker-", 20+id)
		events = append(events,
			admin.Event{Subject: node, Fault: node, Detail: admin.Faulted{Verb: "kill", Text: "kdrill kill " + node, AllNodes: "rack:c"}},
			admin.Event{Subject: node, Fault: node, Detail: admin.Exited{How: "signal 9"}})
	}
	for i := range 1000 {
		node, name := fmt.Sprint("broker-", 20+i%10), fmt.Sprint("orders/", i)
		if i == 500 {
			events = append(events, admin.Event{Subject: "controller", Detail: admin.ControllerChanged{To: "broker-1"}})
		}
		isr := fmt.Sprint("1,2,", 20+i%10)
		events = append(events,
			admin.Event{Subject: name, Fault: node, Detail: admin.LeaderChanged{From: admin.ParseBroker(node), To: 1}},
			admin.EventJSON{Kind: admin.KindISR, Subject: name, Old: isr, New: "1,2", Note: node + " is out of sync", Fault: node}.Event())
	}
	var got []string
	for _, run := range Fold(events, func(admin.Event) bool { return true }) {
		text := DescribeAll(run.Of(events))
		got = append(got, text.Subject+": "+text.What)
	}
	want := []string{
		"kill 10 brokers: kdrill kill rack:c", "10 brokers: exited (SIGKILL)",
		"1,000 partitions: leaders moved to broker-1",
		"1,000 partitions: replicas left the ISR", "active controller: broker-1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestFoldedISRChangesNameTheOnlyBrokerThatLeft(t *testing.T) {
	events := []admin.Event{
		{Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{2, 3}, Why: "broker-1 is out of sync"}},
		{Subject: "orders/1", Detail: admin.ISRChanged{Before: []int32{2, 1}, After: []int32{2}}},
	}
	if got := DescribeAll(events).What; got != "broker-1 left the ISR" {
		t.Errorf("got %q", got)
	}
}

func TestLeadersThatReturnAreNotFoldedIntoTheirFailover(t *testing.T) {
	var events []admin.Event
	add := func(kind admin.Kind, subject, from, to string) {
		at := time.Unix(int64(len(events)), 0)
		events = append(events, admin.EventJSON{At: at, Kind: kind, Subject: subject, Old: from, New: to, Fault: "f1"}.Event())
	}
	add(admin.KindLeader, "orders/0", "broker-2", "broker-1")
	add(admin.KindLeader, "orders/1", "broker-2", "broker-1")
	add(admin.KindJoined, "broker-2", "", "")
	add(admin.KindLeader, "orders/0", "broker-1", "broker-2")
	add(admin.KindLeader, "orders/1", "broker-1", "broker-2")

	if runs := Fold(events, func(e admin.Event) bool { return e.Kind() == admin.KindLeader }); len(runs) != 4 {
		t.Errorf("got the runs %v, want a line for each election", runs)
	}
}
