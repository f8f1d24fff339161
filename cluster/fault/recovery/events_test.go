package recovery

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestElectionsBelongToTheLatestMarkOfANode(t *testing.T) {
	at := time.Unix(1000, 0)
	all := FromEvents([]admin.Event{
		{At: at, Kind: admin.KindFault, Subject: "broker-2", New: "mark", Fault: "f1"},
		{At: at.Add(time.Minute), Kind: admin.KindFault, Subject: "broker-2", New: "mark", Fault: "f2"},
		{At: at.Add(65 * time.Second), Kind: admin.KindSession, Subject: "broker-2", Fault: "f2"},
		{At: at.Add(65 * time.Second), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-2", New: "broker-1", Fault: "f2"},
	})[0].Clocks()
	if all[0].Outage != 0 || all[1].Outage != 5*time.Second {
		t.Errorf("the outages are %s and %s", all[0].Outage, all[1].Outage)
	}
}

func TestWhatALaterFaultDoesToARecord(t *testing.T) {
	of := func(id, node string, verb cluster.Verb, scope, by string) admin.Event {
		return admin.Event{Kind: admin.KindFault, Fault: id, Subject: node, New: string(verb), Scope: scope, By: by}
	}
	for name, test := range map[string]struct {
		first, second admin.Event
		want          string
	}{
		"another node": {of("f1", "broker-1", cluster.Kill, "", ""), of("f2", "broker-2", cluster.Kill, "", ""), "[f1] open, [f2] open"},
		"the same cut": {
			of("f1", "broker-1", cluster.Cut, "cut", ""), of("f2", "broker-1", cluster.Cut, "cut", ""), "[f1] ended by f2, [f2] open",
		},
		"a cut of an older release": {
			of("f1", "broker-1", cluster.Cut, "", ""), of("f2", "broker-1", cluster.Kill, "", ""), "[f1] abandoned, [f2] open",
		},
		"a mark explains a departure": {
			of("f1", "broker-1", cluster.Mark, "", byRecording), of("f2", "broker-1", cluster.Mark, "", "console"), "[f2] open",
		},
		"a kill does not explain it": {
			of("f1", "broker-1", cluster.Mark, "", byRecording), of("f2", "broker-1", cluster.Kill, "", ""), "[f1] ended by f2, [f2] open",
		},
		"a reset of an older release": {
			of("f1", "broker-1", cluster.Cut, "", ""), of("f2", "broker-1", cluster.Reset, "", ""), "[f1] open",
		},
		"applications fail again": {
			of("f1", admin.Applications, "fail", "", ""), of("f2", admin.Applications, "fail", "", ""), "[f1 f2] open",
		},
	} {
		test.first.At, test.second.At = start, after(5)
		var got []string
		for _, i := range Between(FromEvents([]admin.Event{test.first, test.second}), start, time.Time{}).Records {
			state := "open"
			if i.IsRenamed() {
				continue
			} else if i.EndedBy != "" {
				state = "ended by " + i.EndedBy
			} else if i.Abandoned != "" {
				state = "abandoned"
			}
			got = append(got, fmt.Sprint(i.IDs(), " ", state))
		}
		if got := strings.Join(got, ", "); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestWhatOnlyEventsShowOfAFailover(t *testing.T) {
	elected := func(at float64, partition string) admin.Event {
		return admin.Event{At: after(at), Kind: admin.KindLeader, Subject: partition, Old: "broker-1", New: "broker-2"}
	}
	const unobserved = "its effect on partitions was not observed"
	for name, test := range map[string]struct {
		verb  cluster.Verb
		event admin.Event
		want  string
	}{
		"a kill":              {cluster.Kill, elected(2, "orders/0"), "at least 1 partition had no leader, the longest for 2.0 s"},
		"internal partitions": {cluster.Kill, elected(2, "__consumer_offsets/0"), unobserved},
		"a quick election":    {cluster.Kill, elected(0.1, "orders/0"), unobserved},
		"a handover":          {cluster.Stop, elected(2, "orders/0"), unobserved},
	} {
		fault := admin.Event{At: start, Kind: admin.KindFault, Subject: "broker-1", New: string(test.verb)}
		recovered := admin.Event{At: after(9), Kind: admin.KindRecovered, Subject: "broker-1", New: "9 s"}
		if got := FromEvents([]admin.Event{fault, test.event, recovered})[0].Records[0].Result().Answer.String(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// ZooKeeper stores whole milliseconds, and a controller hands its partitions over in the millisecond of its stop.
func TestAHandoverInTheMillisecondOfAStopIsNoOutage(t *testing.T) {
	s := newStage()
	s.fault(0.0007, "broker-1", cluster.Stop)
	s.event(0, admin.KindLeader, "orders/0", "broker-1", "broker-2")
	if c := s.clock(t, "broker-1"); c.LedAgain != 1 || c.Outage > 0 || c.Detected == 0 {
		t.Errorf("got %+v and %+v", c.Times, c.Progress)
	}
}

func TestARepeatedCommandIsAnotherFault(t *testing.T) {
	var events []admin.Event
	for i, node := range []string{"broker-1", "broker-2", "broker-1", "broker-2"} {
		events = append(events, admin.Event{At: after(float64(i)), Kind: admin.KindFault, Subject: node, New: "kill", AllNodes: "rack:a"})
	}
	if got := FromEvents(events)[0].Records; len(got) != 2 || len(got[0].Nodes) != 2 || len(got[1].Nodes) != 2 {
		t.Errorf("got %+v", got)
	}
}
