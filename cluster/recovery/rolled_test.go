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
		verb cluster.Verb
		want int
	}{"goes on": {7, cluster.Restart, 3}, "much later": {30, cluster.Restart, 1}, "another fault": {7, cluster.Kill, 1}} {
		s := newStage()
		s.fault(0, "broker-1", cluster.Restart)
		s.event(3, admin.KindRecovered, "broker-1", "", "")
		s.fault(4, "broker-2", cluster.Restart)
		s.event(6, admin.KindRecovered, "broker-2", "", "")
		s.fault(c.next, "broker-3", c.verb)
		s.show()
		clocks := Clocks(&cluster.Status{Faults: s.shown})
		if len(clocks) != c.want {
			t.Errorf("%s: %d clocks, want %d", name, len(clocks), c.want)
		}
		if _, rolled := Rolled(clocks); rolled {
			t.Errorf("%s: it is summed up while it runs", name)
		}
	}
}

func TestSumOfARollingRestart(t *testing.T) {
	restart := func(broker int32, at float64, outage, stall time.Duration, write time.Duration) Clock {
		return Clock{
			Fault: admin.Event{At: after(at), New: string(cluster.Restart), Subject: admin.NodeName(broker)}, Broker: broker, OverAt: after(at + 2),
			Times: Times{Outage: outage}, Progress: Progress{ToLead: 4}, Interruptions: Interruptions{Stall: stall, Applications: []Felt{{Name: "billing", Write: Interruption{Longest: write}}}},
		}
	}
	clocks := []Clock{restart(1, 0, 0, time.Second, 2*time.Second), restart(2, 3, 900*time.Millisecond, 5*time.Second, time.Second), restart(3, 6, 0, 0, 0)}
	sum, rolled := Rolled(clocks)
	what, effect := RolledWords(clocks, sum)
	if !rolled || what != "3 brokers restarted one at a time, in 8.0 s" || effect != "leaders were handed over 12 times, a partition had none for up to 900 ms" {
		t.Errorf("%v: %s; %s", rolled, what, effect)
	}
	if sum.Stall != 5*time.Second || len(sum.Applications) != 1 || sum.Applications[0].Write.Longest != 2*time.Second {
		t.Errorf("clients: %+v", sum.Interruptions)
	}
	if _, rolled := Rolled(clocks[:1]); rolled {
		t.Error("a single restart is summed up")
	}
}
