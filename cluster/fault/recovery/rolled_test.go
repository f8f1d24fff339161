package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// The clocks of a rolling restart stay until another fault, so that their times can be summed up.
func TestRollingRestart(t *testing.T) {
	for name, c := range map[string]struct {
		next float64 // the begin of the third fault
		turn int
		want int
	}{"goes on": {7, 3, 3}, "much later": {400, 3, 1}, "another fault": {7, 0, 1}} {
		s := newStage()
		restart := func(at float64, node string, turn int) {
			s.onEvent(admin.Event{At: after(at), Kind: admin.KindFault, Subject: node, New: "restart", AllNodes: "brokers", Turn: turn})
		}
		restart(0, "broker-1", 1)
		s.event(3, admin.KindRecovered, "broker-1", "", "")
		restart(4, "broker-2", 2)
		s.event(6, admin.KindRecovered, "broker-2", "", "")
		restart(c.next, "broker-3", c.turn)
		s.show()
		clocks := Clocks(&cluster.Status{Faults: s.shown})
		if len(clocks) != c.want {
			t.Errorf("%s: %d clocks, want %d", name, len(clocks), c.want)
		}
	}
}

func TestARollingRestartIsOneFault(t *testing.T) {
	var clocks []Clock
	for i, at := range []float64{0, 8, 16} {
		id := int32(i + 1)
		order := admin.Event{At: after(at), New: string(cluster.Restart), Subject: admin.NodeName(id), AllNodes: "brokers", Turn: i + 1}
		clocks = append(clocks, Clock{Fault: order, Broker: id, OverAt: after(at + 7)})
	}
	all := Join(clocks)
	if len(all) != 1 || all[0].What() != "3 brokers restarted" || all[0].OverAt.Sub(all[0].Fault.At) != 23*time.Second {
		t.Errorf("%+v", all)
	}
}

func TestARollBeginsWithItsFirstNodeAndEndsBeforeTheNextCommand(t *testing.T) {
	var clocks []Clock
	for i, node := range []string{"controller-101", "broker-1", "controller-101", "broker-1"} {
		at := float64(40 * i) // much longer than an older timeline may pause
		order := admin.Event{At: after(at), New: string(cluster.Restart), Subject: node, AllNodes: "coordinators brokers", Turn: i%2 + 1}
		times := Times{Exited: time.Second, Returned: 5 * time.Second, InSync: 7 * time.Second}
		clocks = append(clocks, Clock{Fault: order, Broker: order.Broker(), Times: times, OverAt: after(at + 7)})
	}
	all := Join(clocks)
	if len(all) != 2 || all[1].What() != "2 nodes restarted" || all[1].Took() != 47*time.Second || !all[1].Fault.At.Equal(after(80)) {
		t.Errorf("%+v", all)
	}
}
