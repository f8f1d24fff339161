package e2e_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/shared/takeover"
)

func secondsAfterNoon(seconds float64) time.Time {
	return noon.Add(time.Duration(seconds * float64(time.Second)))
}

func eventOfMember(name string, at float64, kind admin.Kind, what string) admin.Event {
	return admin.EventJSON{At: secondsAfterNoon(at), Kind: kind, Subject: name, New: what, Fault: "f1"}.Event()
}

// withFailure returns some events with the failure of their faults.
func withFailure(events []admin.Event) (failure.Failure, []admin.Event) {
	return failure.Join(recovery.FromEvents(events), time.Time{}, time.Time{}), events
}

func TestADepartureHasOnlyTheFaultOfItsOwnMember(t *testing.T) {
	fault := func(at float64, verb string) admin.Event {
		e := eventOfMember("b", at, admin.KindFault, verb)
		e.Fault = fmt.Sprint("f", 2*at)
		return e
	}
	exit := func(status string) admin.Event { return eventOfMember("b", 3.5, admin.KindExit, status) }
	for name, test := range map[string]struct {
		events []admin.Event
		want   string
	}{
		"another member":     {[]admin.Event{eventOfMember("c", 3, admin.KindFault, "kill")}, "left"},
		"before it joined":   {[]admin.Event{fault(0.5, "kill")}, "left"},
		"while it joined":    {[]admin.Event{fault(1.5, "kill")}, "killed"},
		"after it left":      {[]admin.Event{fault(4.5, "kill")}, "left"},
		"a harmless fault":   {[]admin.Event{fault(3, "starve")}, "left"},
		"the first of two":   {[]admin.Event{fault(2, "pause"), fault(3, "kill")}, "paused, then killed"},
		"a failed exit":      {[]admin.Event{exit("status 1")}, "left"},
		"an earlier exit":    {[]admin.Event{eventOfMember("b", 0.5, admin.KindExit, "status 0")}, "left"},
		"a kill, its exit":   {[]admin.Event{fault(3, "kill"), exit("signal 9")}, "killed"},
		"two kills":          {[]admin.Event{fault(2, "kill"), fault(3, "kill")}, "killed"},
		"a late resumption":  {[]admin.Event{fault(2, "pause"), eventOfMember("b", 9, admin.KindResumed, "")}, "paused"},
		"an exit in a pause": {[]admin.Event{fault(2, "pause"), exit("status 0")}, "paused, then stopped"},
		"a second pause":     {[]admin.Event{fault(2, "pause"), fault(3, "pause")}, "paused"},
		"two ends":           {[]admin.Event{fault(2, "pause"), fault(3, "kill"), exit("status 0")}, "paused, then killed"},
		"an exit much later": {[]admin.Event{fault(2, "pause"), eventOfMember("b", 9, admin.KindExit, "status 0")}, "paused, then stopped"},
	} {
		all := readGroup(noon, "A01,A01,A0 B1,A0 B1,A01").Departures(withFailure(test.events))
		if len(all) != 1 || all[0].Verb() != test.want {
			t.Errorf("%s: the departures are %+v, want one that has %s", name, all, test.want)
		}
	}
}

func TestATakeoverHasTheTimeOfItsOwnRecovery(t *testing.T) {
	const taken = "A0 B1,A0 B1,A0 b1,A0 b1,A01"
	for name, test := range map[string]struct {
		readings string
		change   func(*admin.Event)
		want     string
	}{
		"its recovery":    {taken, func(*admin.Event) {}, "2.5 s"},
		"missed readings": {"A0 B1,A0 B1,?,?,A01", func(*admin.Event) {}, "2.5 s"},
		"another fault":   {taken, func(e *admin.Event) { e.Fault = "f2" }, "3.0 s"},
		"another member":  {taken, func(e *admin.Event) { e.Subject = "c" }, "3.0 s"},
		"another event":   {taken, func(e *admin.Event) { e.Detail = admin.Noted{Kind: admin.KindStarted} }, "3.0 s"},
		"no measurement":  {taken, func(e *admin.Event) { e.Detail = admin.Recovered{Text: "not measured"} }, "3.0 s"},
		"no successor":    {"A0 B1,A0 B1,A0 b1", func(*admin.Event) {}, "9.0 s"},
	} {
		recovered := eventOfMember("b", 3.5, admin.KindRecovered, "2.5 s")
		test.change(&recovered)
		all := readGroup(noon, test.readings).Departures(
			withFailure([]admin.Event{eventOfMember("b", 1, admin.KindFault, "kill"), recovered}))
		if got := all[0].Answer(secondsAfterNoon(10)); !strings.HasSuffix(got, test.want) {
			t.Errorf("%s: got %q, want %s", name, got, test.want)
		}
	}
}

func TestADepartureNamesItsSuccessorsBriefly(t *testing.T) {
	for readings, want := range map[string]string{
		"A0 B,A0":                  "no partitions",
		"A0 B123 C D,A01 C2 D3":    "3 members",
		"B0,,,A0":                  "a took over",
		"A0 B1,A0 B1,?,?,?,A0,A01": "partition$",
	} {
		if got := readGroup(noon, readings).Departures(failure.Failure{}, nil)[0].Answer(noon) + "$"; !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", readings, got, want)
		}
	}
}

func TestAMemberThatReturnsIsNotItsOwnSuccessor(t *testing.T) {
	h := readGroup(noon, "B0,B0,")
	g := admin.Group{State: "Stable", At: secondsAfterNoon(3), Members: []admin.Member{h[0].Members[0]}}
	g.Members[0].ID = "b-new"
	if got := h.With(&g, time.Minute).Departures(failure.Failure{}, nil)[0].Answer(g.At); !strings.Contains(got, "rejoined") {
		t.Errorf("got %q", got)
	}
}

func TestThePartitionsOfADroppedTopicAwaitNoMember(t *testing.T) {
	for subscribed, want := range map[string]string{
		"bills": "no member subscribes to orders now", "": "no member subscribes to orders now", "bills orders": "not yet reassigned",
	} {
		assigned := map[string][]int32{"bills": {0}}
		next := admin.Member{ID: "b-new", ClientID: "b", Assigned: assigned, Subscribed: strings.Fields(subscribed)}
		g := admin.Group{State: "Stable", At: secondsAfterNoon(3), Members: []admin.Member{next}}
		if got := readGroup(noon, "B01,B01,").With(&g, time.Minute).Departures(failure.Failure{},
			nil)[0].Answer(g.At); !strings.HasSuffix(got, want) {
			t.Errorf("subscribed to %q: got %q, want %q", subscribed, got, want)
		}
	}
}

// A static member does not leave its group when it stops.
func TestTheStopOfAStaticMemberWaitsForItsSession(t *testing.T) {
	h := readGroup(noon, "A0 B1,A0 B1,A0 B1")
	h[0].Members[1].InstanceID = "b"
	d := h.Departures(withFailure([]admin.Event{eventOfMember("b", 1, admin.KindExit, "status 0")}))[0]
	if got := d.Reason(45 * time.Second); !strings.Contains(got, "45") {
		t.Errorf("got %q, want the session timeout", got)
	}
}

func TestOnlyNewReadingsOfAConsumerGroupCount(t *testing.T) {
	for name, g := range map[string]admin.Group{
		"an error":      {At: secondsAfterNoon(2), Error: "no coordinator"},
		"a share group": {At: secondsAfterNoon(2), Type: admin.Share},
		"an old one":    {At: secondsAfterNoon(1)},
	} {
		if all := readGroup(noon, "A0,A0").With(&g, time.Minute).Departures(failure.Failure{}, nil); len(all) > 0 {
			t.Errorf("%s: the departures are %+v, want none", name, all)
		}
	}
}

func TestTheReasonOfAForeignDepartureRestsOnItsCommits(t *testing.T) {
	const calm = "A0 B1,A0 B1,A0 B1,"
	for readings, want := range map[string]string{
		calm + "A0 b1,A0 b1,a0,A01": "short session timeout",
		"A0 B1,A01":                 "unknown",
	} {
		if got := readGroup(noon, readings).Departures(failure.Failure{}, nil)[0].Reason(0); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", readings, got, want)
		}
	}
}

func TestAMemberWithTheSamePartitionsCanBeAnotherOne(t *testing.T) {
	if all := readGroup(noon, "A0,B0").Departures(failure.Failure{}, nil); len(all) != 1 || all[0].Name != "a" {
		t.Errorf("the departures are %+v, want only a", all)
	}
}

func TestTheLatestCommitOfAnyPartitionIsASignOfLife(t *testing.T) {
	lag := func(committed, lag int64, since float64) admin.GroupLag {
		return admin.GroupLag{Member: "a", Committed: committed, Lag: lag, Since: secondsAfterNoon(since)}
	}
	partitions := []admin.GroupLag{lag(5, 1, 2), lag(-1, 0, 19), lag(5, 0, 1)}
	g := admin.Group{At: secondsAfterNoon(20), Members: []admin.Member{{ID: "a"}}, Partitions: partitions}
	h := takeover.History{}.With(&g, time.Minute).With(&admin.Group{At: secondsAfterNoon(21)}, time.Minute)
	if got := h.Departures(failure.Failure{}, nil)[0].SilentSince(); !got.Equal(secondsAfterNoon(2)) {
		t.Errorf("silent since %s, want second 2", got)
	}
}

func TestAStaticMemberThatReturnsInTimeHasOnlyRestarted(t *testing.T) {
	h := readGroup(noon, "B0,B0")
	h[0].Members[0].InstanceID = "b"
	g := admin.Group{State: "Stable", At: secondsAfterNoon(2), Members: []admin.Member{h[0].Members[0]}}
	g.Members[0].ID = "b-new"
	d := h.With(&g, time.Minute).Departures(failure.Failure{}, nil)[0]
	if got := d.Verb() + ", " + d.Answer(g.At) + ". " + d.Reason(0); !strings.HasPrefix(got, "restarted, it kept its 1 partition. Static") {
		t.Errorf("got %q", got)
	}
}
