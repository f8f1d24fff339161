package failure

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
)

// The tests of package cluster/fault/recovery play whole faults. These have the rules that need unusual spans.

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func after(seconds float64) time.Time {
	return start.Add(time.Duration(seconds*1000) * time.Millisecond)
}
func at(seconds float64) Time       { return At(after(seconds)) }
func between(from, to float64) Time { return Between(after(from), after(to)) }

// span returns one of orders/0. It lasts if it ends at 0.
func span(state State, from, to float64, nodes ...string) Span {
	s := Span{Subject: Subject{Partitions: []admin.TopicPartition{{Topic: "orders"}}}, State: state, From: at(from), Nodes: nodes}
	if to != 0 {
		s.To = at(to)
	}
	return s
}

// target returns a fault with its node as its id. It is open if it ends at 0.
func target(node string, from, to float64) *Target {
	t := &Target{Event: admin.Event{At: after(from), Subject: node, Fault: node}}
	if to != 0 {
		t.End.At = after(to)
	}
	return t
}

func TestTheWordsOfALength(t *testing.T) {
	for _, test := range []struct {
		from, to Time
		want     string
	}{
		{at(0), at(1.9), "1.9 s"},
		{at(0), at(0.25), "250 ms"},
		{between(0, 0.25), between(2, 2.25), "2.0 s"},
		{at(0), between(38, 40), "40.0 s"},
		{between(0, 5), between(40, 45), "about 40.0 s"},
		{between(-1, 0), at(2), "about 2.0 s"},
		{at(0), between(0, 1.2), "at most 1.2 s"},
		{between(0, 30), at(30), "at most 30.0 s"},
		{at(0), between(2, 40), "2.0 s to 40.0 s"},
		{between(-38, 0), at(2), "2.0 s to 40.0 s"},
		{Before(after(0)), at(12), "at least 12.0 s"},
		{at(0), After(after(12)), "at least 12.0 s"},
		{Before(after(0)), Before(after(5)), "an unknown time"},
	} {
		l := test.from.Until(test.to)
		if l.String() != test.want || l.Min > l.Likely || l.Likely > l.Max {
			t.Errorf("%#v reads %q, want %q", l, l, test.want)
		}
	}
}

func TestTheWorstOutageOfAPartition(t *testing.T) {
	transient := func(s Span) Span {
		s.IsTransient = true
		return s
	}
	for name, test := range map[string]struct {
		spans Spans
		want  string
	}{
		"spans that touch":          {Spans{span(AwaitsFollower, 0, 2), span(TooFewInSync, 2, 11)}, "11.0 s too_few_in_sync"},
		"a failover has no reason":  {Spans{transient(span(AwaitsElection, 0, 2))}, "2.0 s "},
		"the longest of two":        {Spans{span(Offline, 0, 5), span(TooFewInSync, 8, 9)}, "5.0 s no_leader"},
		"an open one comes first":   {Spans{span(Offline, 0, 5), span(TooFewInSync, 19, 0)}, "1.0 s too_few_in_sync"},
		"a short doubt in between":  {Spans{span(Offline, 0, 2), span(Unknown, 2, 2.25), span(Offline, 2.25, 5)}, "5.0 s no_leader"},
		"a doubt hides its end":     {Spans{span(Offline, 0, 2), span(Unknown, 2, 9)}, "at least 2.0 s no_leader"},
		"a doubt hides its start":   {Spans{span(Unknown, 0, 3), span(Offline, 3, 5)}, "at least 2.0 s no_leader"},
		"a silence follows its end": {Spans{span(Offline, 0, 2), span(Unknown, 2.5, 4)}, "at least 2.0 s no_leader"},
		"a much later doubt":        {Spans{span(Offline, 0, 2), span(Unknown, 9, 15)}, "2.0 s no_leader"},
		"only a doubt":              {Spans{span(Unknown, 0, 9)}, ""},
	} {
		got := ""
		for _, o := range test.spans.Outages(after(20)).Worst() {
			got += fmt.Sprint(o.Length(), " ", o.Reason)
		}
		if got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAnOutageLastsThroughAGapOnlyIfItsBrokerWasDead(t *testing.T) {
	before, next := span(AwaitsElection, 0, 2, "broker-1"), span(TooFewInSync, 5, 9, "broker-1")
	before.To, before.IsTransient, next.From = After(after(2)), true, between(0, 5)
	dead := func(until float64) Span {
		return Span{Subject: Subject{Name: "broker-1"}, State: Dead, From: at(0), To: at(until)}
	}
	for name, test := range map[string]struct {
		spans Spans
		want  int
	}{
		"it was dead":       {Spans{before, next, dead(8)}, 1},
		"it has returned":   {Spans{before, next, dead(3)}, 2},
		"that is unknown":   {Spans{before, next}, 2},
		"writes were shown": {Spans{before, span(TooFewInSync, 5, 9, "broker-1"), dead(8)}, 2},
	} {
		if got := len(test.spans.Outages(after(20))); got != test.want {
			t.Errorf("%s: got %d outages, want %d", name, got, test.want)
		}
	}
}

func TestTheCauseOfAnOutage(t *testing.T) {
	const b1, b2, voter = "broker-1", "broker-2", "coordinator-1"
	late, follower, cut := target(b1, 10, 0), target(b2, 1, 0), target(b2, 5, 0)
	late.IsLate, follower.IsOfFollower, follower.Followed, cut.Peers = true, true, []string{"orders/1"}, []string{b1}
	for name, test := range map[string]struct {
		targets []*Target
		spans   Spans
		want    string
	}{
		"the fault of its broker":  {[]*Target{target(b1, 0, 0), target(b2, 1, 0)}, Spans{span(Offline, 2, 4, b1)}, b1},
		"the later of two brokers": {[]*Target{target(b1, 0, 0), target(b2, 1, 0)}, Spans{span(TooFewInSync, 2, 4, b1, b2)}, b2},
		"a broker without a fault": {[]*Target{target(voter, 0, 0)}, Spans{span(Offline, 2, 4, b1)}, voter},
		"the outage that it follows": {
			[]*Target{target(b1, 0, 0), target(voter, 1, 0)}, Spans{span(AwaitsElection, 0, 2, b1), span(Offline, 2, 4)}, b1 + " " + b1,
		},
		"a cut from a failed broker": {[]*Target{target(b1, 0, 0), cut}, Spans{span(AwaitsFollower, 5, 9, b1)}, b2},
		"before the fault":           {[]*Target{target(b1, 5, 0)}, Spans{span(Offline, 2, 4, b1)}, ""},
		"after the recovery":         {[]*Target{target(b1, 0, 5)}, Spans{span(Offline, 8, 9, b1)}, ""},
		"it outlasts its fault":      {[]*Target{target(b1, 0, 5), target(b2, 3, 0)}, Spans{span(Offline, 0, 0, b1)}, b1 + " " + b2},
		"just before a symptom":      {[]*Target{late}, Spans{span(AwaitsElection, 4, 10, b1)}, b1},
		"long before a symptom":      {[]*Target{late}, Spans{span(AwaitsElection, 1, 3, b1)}, ""},
		"another paused replica":     {[]*Target{follower}, Spans{span(AwaitsFollower, 2, 4, b2)}, ""},
		"a fault in the proxy":       {[]*Target{target(admin.Applications, 0, 0)}, Spans{span(Offline, 2, 4)}, ""},
	} {
		var got []string
		for _, s := range Attribute(test.targets, test.spans, after(20)) {
			got = append(got, s.Cause)
		}
		if got := strings.Join(got, " "); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAPollIsOnlyABoundForAStallWithoutAKnownFault(t *testing.T) {
	stall := span(AwaitsFollower, 9, 15, "broker-1")
	stall.From = between(8, 9)
	for isLate, want := range map[bool]string{false: "about 6.0 s", true: "at least 6.0 s"} {
		cause := target("broker-1", 2, 0)
		cause.IsLate = isLate
		if got := Attribute([]*Target{cause}, Spans{stall}, after(20))[0].Length(after(20)).String(); got != want {
			t.Errorf("noticed late: %v: got %q, want %q", isLate, got, want)
		}
	}
}

func TestFailuresAreJoinedForAPeriod(t *testing.T) {
	of := func(node string, from float64) Failure {
		targets := []*Target{target(node, from, 0)}
		asOf := after(from + 5)
		spans := Attribute(targets, Spans{span(Offline, from, 0)}, asOf)
		return Failure{Faults: []Fault{{Targets: []Target{*targets[0]}}}, Spans: spans, AsOf: asOf}
	}
	joined := Join([]Failure{of("broker-1", 0), of("broker-2", 10), of("broker-3", 20), of("broker-4", 30)}, after(5), after(25))
	var got []string
	for _, s := range joined.Spans {
		got = append(got, s.Cause+" "+s.Length(joined.AsOf).String())
	}
	if got, want := strings.Join(got, ", "), "broker-2 at least 5.0 s, broker-3 5.0 s"; got != want || len(joined.Faults) != 2 {
		t.Errorf("got %q and %d faults, want %q", got, len(joined.Faults), want)
	}
}
