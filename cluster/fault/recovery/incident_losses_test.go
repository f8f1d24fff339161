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
	all := Incidents([]admin.Event{
		kill("f1", 0, "broker-1"),
		{At: after(2), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-3"},
		kill("f2", 4, "broker-2"),
		{At: after(6), Kind: admin.KindLeader, Subject: "orders/1", Old: "broker-2", New: "broker-3"},
		{At: after(7), Kind: admin.KindLost, Subject: "orders/0", New: "5 acknowledged records"},
		{At: after(8), Kind: admin.KindLost, Subject: "orders/1", New: "3 acknowledged records"},
		truncationBy("broker-1", 20, ""),
	})
	if got := describeLosses([]*Clock{all[0].Clock, all[1].Clock}); got != "7 3+" {
		t.Errorf("the losses are %s, want 7 3+", got)
	}
	if got := JoinIncidents(all).Loss(); got.Records != 10 || !got.IsAtLeast || got.Acknowledged != 8 {
		t.Errorf("together: got %#v", got)
	}
}

func TestOnlyFaultsOfTheUserCountAsOrdered(t *testing.T) {
	s := newStage()
	s.onEvent(admin.Event{At: after(0), Kind: admin.KindFault, Subject: "broker-1", New: string(cluster.KindExit), By: cluster.Itself})
	s.onEvent(admin.Event{At: after(1), Kind: admin.KindFault, Subject: "broker-3", New: string(cluster.Mark)})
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
