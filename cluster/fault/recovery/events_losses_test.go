package recovery

import (
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestATimelineGivesEachKillItsOwnLosses(t *testing.T) {
	kill := func(id string, at float64, node string) admin.Event {
		return admin.Event{At: after(at), Kind: admin.KindFault, Fault: id, Subject: node, New: string(cluster.Kill)}
	}
	all := FromEvents([]admin.Event{
		kill("f1", 0, "broker-1"),
		{At: after(2), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-3"},
		kill("f2", 4, "broker-2"),
		{At: after(6), Kind: admin.KindLeader, Subject: "orders/1", Old: "broker-2", New: "broker-3"},
		{At: after(7), Kind: admin.KindLost, Subject: "orders/0", New: "5 acknowledged records"},
		{At: after(8), Kind: admin.KindLost, Subject: "orders/1", New: "3 acknowledged records"},
		truncationBy("broker-1", 20, ""),
	})[0].Clocks()
	if got := describeLosses([]*Clock{&all[0], &all[1]}); got != "7 3+" {
		t.Errorf("the losses are %s, want 7 3+", got)
	}
	if got := new(join(all)).Loss(); got.Records != 10 || !got.IsAtLeast || got.Acknowledged != 8 {
		t.Errorf("together: got %#v", got)
	}
}

func TestOnlyFaultsOfTheUserCountAsOrdered(t *testing.T) {
	s := newStage()
	s.onEvent(admin.Event{At: after(0), Kind: admin.KindFault, Subject: "broker-1", New: string(cluster.KindExit), By: cluster.Itself})
	s.onEvent(admin.Event{At: after(1), Kind: admin.KindFault, Subject: "broker-3", New: string(cluster.Mark)})
	s.withGroup()
	s.fault(1.2, "reader-1", cluster.Kill)
	s.event(1.4, admin.KindFault, admin.Applications, "", "fail")
	o := &overlap{stage: s}
	o.toggle(2, playedFault{2, "orders/1"})
	s.show()
	s.status.Faults = s.shown

	got := OrderedFaults(s.status)
	if len(got) != 1 || got[0].Broker != 2 || !got[0].From.Equal(after(2)) || len(got[0].Pauses) != 1 {
		t.Fatalf("got %+v, want only the pause of broker 2", got)
	}
	if pause := got[0].Pauses[0]; pause.ID != 2 || pause.Partition.String() != "orders/1" || pause.Since != after(2).UnixMilli() {
		t.Errorf("got %+v", pause)
	}
}

// A leader that hands its partition back truncates the writes that were under way, and so may its followers.
func TestTheReturnOfAPreferredLeaderIsNoLossOfAFailover(t *testing.T) {
	kill := admin.Event{At: after(0), Kind: admin.KindFault, Fault: "f1", Subject: "broker-1", New: string(cluster.Kill)}
	noticed := admin.Event{At: after(2), Kind: admin.KindSession, Subject: "broker-1"}
	deposed := admin.Event{At: after(2), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"}
	recovered := admin.Event{At: after(10), Kind: admin.KindRecovered, Fault: "f1", Subject: "broker-1"}
	byFollower := func(at float64) admin.Event { return truncationBy("broker-3", at, unknownCommit) }
	byLeader := func(at float64) admin.Event { return truncationBy("broker-2", at, uncommitted) }

	for name, test := range map[string]struct {
		events []admin.Event
		want   string
	}{
		"the leader after the recovery":     {[]admin.Event{noticed, deposed, recovered, byLeader(14)}, "0"},
		"its follower after the recovery":   {[]admin.Event{noticed, deposed, recovered, byFollower(11)}, "0"},
		"a partition that it has not led":   {[]admin.Event{noticed, byLeader(8)}, "0"},
		"a follower in the failover":        {[]admin.Event{noticed, deposed, byFollower(8)}, "7+"},
		"a log that precedes the election":  {[]admin.Event{noticed, byFollower(2.1), deposed}, "7+"},
		"a log that precedes the detection": {[]admin.Event{byFollower(9), noticed, deposed}, "7+"},
		"a log that is read late":           {[]admin.Event{noticed, deposed, recovered, byFollower(9)}, "7+"},
		"the killed broker":                 {[]admin.Event{noticed, deposed, recovered, truncationBy("broker-1", 11, "")}, "7"},
		"committed records":                 {[]admin.Event{noticed, deposed, recovered, truncationBy("broker-2", 11, committed)}, "7+"},
	} {
		if got := describeLosses([]*Clock{new(clockOf(kill, test.events...))}); got != test.want {
			t.Errorf("%s: the losses are %s, want %s", name, got, test.want)
		}
	}
}
