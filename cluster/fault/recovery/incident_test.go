package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
)

func TestElectionsBelongToTheLatestMarkOfANode(t *testing.T) {
	at := time.Unix(1000, 0)
	all := Incidents([]admin.Event{
		{At: at, Kind: admin.KindFault, Subject: "broker-2", New: "mark", Fault: "f1"},
		{At: at.Add(time.Minute), Kind: admin.KindFault, Subject: "broker-2", New: "mark", Fault: "f2"},
		{At: at.Add(65 * time.Second), Kind: admin.KindSession, Subject: "broker-2", Fault: "f2"},
		{At: at.Add(65 * time.Second), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-2", New: "broker-1", Fault: "f2"},
	})
	if all[0].Outage != 0 || all[1].Outage != 5*time.Second {
		t.Errorf("the outages are %s and %s", all[0].Outage, all[1].Outage)
	}
}

func TestAPreferredElectionIsNoStepOfAPausedFollower(t *testing.T) {
	pause := playedFault{2, "orders/0"}.event(0, admin.KindFault)
	pause.Fault = "f1"
	all := Incidents([]admin.Event{
		pause,
		{At: after(2), Kind: admin.KindLeader, Subject: "orders/1", Old: "broker-2", New: "broker-1", Fault: "f1"},
		{At: after(4), Kind: admin.KindISR, Subject: "orders/0", Old: "1,2,3", New: "1,3", Fault: "f1"},
	})
	if got := all[0].Events; len(got) != 2 || got[1].Kind != admin.KindISR {
		t.Errorf("got the steps %v, want the pause and the smaller ISR", got)
	}
}
