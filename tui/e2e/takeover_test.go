package e2e_test

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/shared/takeover"
)

// readGroup returns a history with one reading a second. A reading lists members with their partitions, such as "a01 b2". A capital
// letter has just committed, "~" marks a rebalance, and "?" is a missed reading.
func readGroup(begin time.Time, readings string) (h takeover.History) {
	committed := map[int32]time.Time{}
	for second, reading := range strings.Split(readings, ",") {
		g := admin.Group{State: "Stable", At: begin.Add(time.Duration(second) * time.Second)}
		reading, isRebalancing := strings.CutSuffix(reading, "~")
		if isRebalancing {
			g.State = "PreparingRebalance"
		}
		for word := range strings.FieldsSeq(reading) {
			name := strings.ToLower(word[:1])
			m := admin.Member{ID: name + "-5f0c", ClientID: name, Assigned: map[string][]int32{}}
			for _, digit := range word[1:] {
				p := digit - '0'
				if word[:1] != name || committed[p].IsZero() {
					committed[p] = g.At
				}
				m.Assigned["orders"] = append(m.Assigned["orders"], p)
				lag := admin.GroupLag{Topic: "orders", Partition: p, Member: m.ID, Lag: 1, Since: committed[p]}
				g.Partitions = append(g.Partitions, lag)
			}
			g.Members = append(g.Members, m)
		}
		if reading != "?" {
			h = h.With(&g, 2*time.Second)
		}
	}
	return h
}

func TestWhoTakesOver(t *testing.T) {
	const calm, silent = "A0 B12,A0 B12,A0 B12,", "A0 b12,A0 b12,A0 b12,A0 b12,"
	const tookOver = "a took over its 2 partitions "
	for name, test := range map[string]struct{ readings, fault, answer, reason string }{
		"a kill":                {calm + silent + "a~,A012", "kill", tookOver + "after 6.0 s", "waited for the session"},
		"before the timeout":    {calm + "A0 b12", "kill", "2 partitions not read for 8.0 s", "waits for the session"},
		"a stop":                {calm + "A012", "stop", tookOver + "after 1.0 s", "Clean stop:"},
		"the last member":       {"B0,B0,B0,b0,", "kill", "the group has no members left", "waited"},
		"a foreign crash":       {calm + silent + "a~,A012", "", tookOver + "6.0 s after its last commit", "a crash"},
		"a foreign stop":        {calm + "A012", "", tookOver + "within 1.0 s", "Probably a clean stop"},
		"a commit at the close": {calm + silent + "A0 B12," + silent + "A012", "", tookOver + "within 1.0 s", "Probably a clean stop"},
		"in two steps":          {calm + "A01 c~,A01 C2", "", "a and c took over its 2 partitions within 2.0 s", "clean stop"},
		"revoked before":        {calm + "a b~,a~,A012", "", tookOver + "within 2.0 s", "clean stop"},
		"not assigned yet":      {calm + "A0~", "", "its 2 partitions not yet reassigned", "clean stop"},
		"without commits":       {silent + "A012", "", tookOver + "within 1.0 s", "unknown"},
		"with missed readings":  {calm + "?,?,?,A012", "", "a took over its 2 partitions", "Time unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			begin := time.Unix(1e9, 0)
			events := []admin.Event{{Subject: "b", At: begin.Add(2 * time.Second), Detail: admin.Faulted{Verb: test.fault}}}
			if test.fault == "stop" { // it is no fault, so only the exit shows it
				events[0].Detail = admin.Exited{How: "status 0"}
			}
			all := readGroup(begin, test.readings).Departures(withFailure(events))
			if len(all) != 1 || all[0].Name != "b" {
				t.Fatalf("the departures are %+v, want only b", all)
			}

			answer, reason := all[0].Answer(begin.Add(10*time.Second)), all[0].Reason(0)
			if strings.TrimSuffix(answer, " of its leaving") != test.answer || !strings.Contains(reason, test.reason) {
				t.Errorf("got %q and %q, want %q and %q", answer, reason, test.answer, test.reason)
			}
		})
	}
}

func TestAJoinAndAShortPauseAreNoDeparture(t *testing.T) {
	begin := time.Unix(1e9, 0)
	events := []admin.Event{
		{Subject: "a", At: begin.Add(time.Second), Detail: admin.Faulted{Verb: "pause"}},
		{Subject: "a", At: begin.Add(time.Second), Detail: admin.Noted{Kind: admin.KindPaused}},
		{Subject: "a", At: begin.Add(2 * time.Second), Detail: admin.Noted{Kind: admin.KindResumed}},
	}
	if all := readGroup(begin, "A01,a01,A01,a b~,A0 B1").Departures(withFailure(events)); len(all) > 0 {
		t.Errorf("the departures are %+v, want none", all)
	}
}

func TestTheCleanExitOfAnOwnConsumerIsNoGuess(t *testing.T) {
	begin := time.Unix(1e9, 0)
	exit := admin.Event{Subject: "b", At: begin.Add(1500 * time.Millisecond), Detail: admin.Exited{How: "status 0"}}
	all := readGroup(begin, "A0 B1,A0 B1,A01").Departures(withFailure([]admin.Event{exit}))
	if len(all) != 1 || !strings.HasPrefix(all[0].Reason(0), "Clean stop:") {
		t.Errorf("the departures are %+v, want a clean stop", all)
	}
}
