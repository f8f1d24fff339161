package failover

import (
	"fmt"
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

// rewound returns broker-1 and broker-2 at an earlier second. Both are serving now.
func rewound(second int, events ...admin.Event) []cluster.NodeStatus {
	status := &cluster.Status{}
	for id := 1; id <= 2; id++ {
		n := cluster.NodeStatus{Name: admin.NodeName(int32(id)), Role: cluster.Broker, ID: id, State: cluster.Serving, PID: 40 + id}
		status.Nodes = append(status.Nodes, n)
	}
	_, then := storyOf(events...).Rewind(Step{At: atSecond(second)}, &admin.Snapshot{}, status)
	return then.Nodes
}

func TestAStepShowsANodeAsItsFaultLeftIt(t *testing.T) {
	for _, test := range []struct {
		verb         cluster.Verb
		begins, ends admin.Kind
		state        cluster.State
		exit         string
	}{
		{cluster.Kill, admin.KindExit, admin.KindStarted, cluster.Exited, "signal 9"},
		{cluster.Stop, admin.KindExit, admin.KindStarted, cluster.Stopped, ""},
		{cluster.Restart, admin.KindExit, admin.KindStarted, cluster.Stopped, ""},
		{cluster.Pause, admin.KindPaused, admin.KindResumed, cluster.Paused, ""},
	} {
		c := []admin.Event{faultAt(0, test.verb, "broker-2"), eventAt(0, test.begins, "broker-2"), eventAt(5, test.ends, "broker-2")}
		during := rewound(4, c...)
		if n := during[1]; n.State != test.state || n.Exit != test.exit || (n.PID > 0) != (test.verb == cluster.Pause) {
			t.Errorf("%s: broker-2 is %s with the exit %q and the pid %d", test.verb, n.State, n.Exit, n.PID)
		}
		for when, n := range map[string]cluster.NodeStatus{
			"before": rewound(-1, c...)[1], "after": rewound(5, c...)[1], "during": during[0],
		} {
			if n.State != cluster.Serving {
				t.Errorf("%s the %s, %s is %s", when, test.verb, n.Name, n.State)
			}
		}
	}
}

func TestAStepShowsTheFollowersThatWerePausedThen(t *testing.T) {
	first, healed := pausedFollower(0, "broker-2", "orders/0"), eventAt(4, admin.KindHealed, "broker-2")
	healed.Scope = first.Scope
	events := []admin.Event{first, pausedFollower(2, "broker-2", "orders/1"), healed, pausedFollower(6, "broker-1", "")}
	for second, want := range map[int][]string{
		-1: nil,
		0:  {"2:orders/0"},
		3:  {"2:orders/0", "2:orders/1"},
		4:  {"2:orders/1"},
		6:  {"1:", "2:orders/1"},
	} {
		var got []string
		for _, n := range rewound(second, events...) {
			for _, pause := range n.PausedFollowers {
				got = append(got, fmt.Sprint(n.ID, ":", pause.Partition))
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("at second %d: got %q, want %q", second, got, want)
		}
	}
}

func TestAnEventLeadsToTheLogOfItsNode(t *testing.T) {
	for _, e := range []admin.Event{
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 1, To: 2}},
		{Subject: "controller", Detail: admin.ControllerChanged{From: "broker-1", To: "broker-2"}},
		{Subject: "orders/0", Detail: admin.LeaderChanged{From: 2, To: -1}},
		{Subject: "orders/0", By: "broker-2", Detail: admin.LogTruncated{}},
		{Subject: "orders/0", By: "broker-2", Detail: admin.Lost{}},
		{Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 2, 3}, After: []int32{1, 3}}},
		{Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 3}, After: []int32{1, 3, 2}}},
		{Subject: "orders/0", Detail: admin.ISRChanged{Before: []int32{1, 2}, After: []int32{1, 3}}},
		{Subject: "broker-2", Detail: admin.Noted{Kind: admin.KindSession}},
	} {
		if got := NodeOf(e); got != "broker-2" {
			t.Errorf("%s from %q to %q: got %q, want broker-2", e.Kind(), e.Words().Old, e.Words().New, got)
		}
	}
}

func TestABrokerThatIsKilledInAPauseWasPausedUntilThen(t *testing.T) {
	events := []admin.Event{
		faultAt(0, cluster.Pause, "broker-2"), eventAt(0, admin.KindPaused, "broker-2"),
		faultAt(5, cluster.Kill, "broker-2"), eventAt(5, admin.KindExit, "broker-2"), eventAt(10, admin.KindStarted, "broker-2"),
	}
	for second, want := range map[int]cluster.State{-1: cluster.Serving, 2: cluster.Paused, 7: cluster.Exited, 12: cluster.Serving} {
		if got := rewound(second, events...)[1].State; got != want {
			t.Errorf("after %d s, broker-2 is %s, want %s", second, got, want)
		}
	}
}
