package recovery

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// suffers records a fault of a node that keeps running.
func (s *stage) suffers(node string, verb cluster.Verb, extent string) {
	s.onEvent(admin.Event{At: after(0), Kind: admin.KindFault, Subject: node, New: string(verb), Extent: extent})
}

func TestABrokerThatIsCutOffFromAnotherFailsOverNothing(t *testing.T) {
	s := newStage()
	s.suffers("broker-1", cluster.Cut, "broker-2")
	s.event(2, admin.KindLeader, "orders/0", "broker-1", "broker-3") // as a person asked
	s.look(3.1, func() { s.partition(0, 3, 1, 1, 3) })
	c := s.clock(t, "broker-1")
	const want = "fault still active"
	if c.What() != "broker-1 cut off from broker-2" || c.state() != want || c.Synced != 2 || c.Left(after(1)) != 0 {
		t.Errorf("%s: %s, left %s", c.What(), c.state(), c.Left(after(1)))
	}
	s.event(5, admin.KindHealed, "broker-1", "", "reaches all others")
	s.look(5.1, func() {})
	if s.recovery("broker-1") != "" {
		t.Errorf("recovered while a replica is missing: %s", s.recovery("broker-1"))
	}
	s.look(5.6, func() { s.partition(0, 5.2, 1, 1, 3, 2) })
	if want := "5.2 s: " + unseen + "healed after 5.0 s, in sync 200 ms later"; s.recovery("broker-1") != want {
		t.Errorf("%q, want %q", s.recovery("broker-1"), want)
	}
}

func TestAFaultEndsAlthoughAMoveHasRemovedAReplica(t *testing.T) {
	s := newStage()
	s.suffers("broker-1", cluster.Starve, "10%")
	s.look(3.1, func() {
		s.partition(0, 3, 1, 1, 3)
		s.now.Topics[0].Partitions[0].Replicas = []int32{1, 3}
	})
	s.event(5, admin.KindHealed, "broker-1", "", "runs at full speed")
	s.look(5.6, func() {})
	if got := s.recovery("broker-1"); !strings.HasPrefix(got, "5.0 s: ") {
		t.Errorf("%q", got)
	}
}

const unseen = "no outage was seen; only a client shows delays; "

func TestABrokerThatIsCutOffFromItsCoordinatorsIsGivenUpWhileItRuns(t *testing.T) {
	s := newStage()
	s.suffers("broker-1", cluster.Cut, "coordinators")
	if c := s.clock(t, "broker-1"); c.Left(after(0.5)).Seconds() != 1.5 {
		t.Errorf("its session is not counted down: %s left", c.Left(after(0.5)))
	}
	s.event(2, admin.KindSession, "broker-1", "", "")
	elected := s.withOutage(admin.Event{At: after(2.1), Kind: admin.KindLeader, Subject: "orders/0", Old: "broker-1", New: "broker-2"})
	if elected.Note != "" {
		t.Errorf("its clients still reached it, but the election says %q", elected.Note)
	}
	s.event(2.1, admin.KindLeader, "orders/0", "broker-1", "broker-2")
	s.look(2.2, func() {
		s.now.Brokers[0].Registered = false
		s.partition(0, 2.1, 2, 2, 3)
		s.partition(1, 2.1, 2, 2, 3)
		s.partition(2, 2.1, 3, 3, 2)
	})
	c := s.clock(t, "broker-1")
	if c.state() != "failure detected after 2.0 s" || !c.Open() || c.Resumed != 0 {
		t.Errorf("%q, open %v", c.state(), c.Open())
	}
	if fault.Missing(&s.status) != nil {
		t.Errorf("a broker that runs is missing: %v", fault.Missing(&s.status))
	}
	s.event(5, admin.KindHealed, "broker-1", "", "reaches all others")
	s.returns()
	const moved = "its leaders moved, but clients may have waited for the old ones; "
	if !strings.HasPrefix(s.recovery("broker-1"), "5.6 s: "+moved+"healed after 5.0 s, in sync 600 ms later") {
		t.Errorf("%q", s.recovery("broker-1"))
	}
}

func TestACoordinatorThatBrokersDoNotReachLeadsOn(t *testing.T) {
	s := newStage()
	s.suffers("coordinator-2", cluster.Cut, "brokers")
	s.look(1, func() {})
	if c := s.clock(t, "coordinator-2"); c.state() != "fault still active" || c.LedQuorum {
		t.Errorf("%q", c.state())
	}
	s.event(3, admin.KindHealed, "coordinator-2", "", "reaches all others")
	s.look(3.2, func() {
		for i := range s.now.Coordinators {
			s.now.Coordinators[i].Answered = after(3.1)
		}
	})
	if want := "3.0 s: " + unseen + "running again after 3.0 s"; s.recovery("coordinator-2") != want {
		t.Errorf("%q, want %q", s.recovery("coordinator-2"), want)
	}
}

func TestWordsOfFaultsThatHold(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"kill broker-1 broker-2":                 "[broker-1 broker-2] killed",
		"cut broker-1":                           "[broker-1] cut off from all others",
		"cut broker-1 broker-2 --one-way":        "[broker-1] unable to send to broker-2",
		"slow broker-3 100ms":                    "[broker-3] slowed by 100 ms",
		"slow broker-3 broker-1 broker-2 2s":     "[broker-3] slowed by 2.0 s between it and broker-1 and broker-2",
		"throttle leader:orders/0 brokers 1.5MB": "[leader:orders/0] throttled to 1.5 MB/s between it and brokers",
		"starve broker-1 broker-2":               "[broker-1 broker-2] limited to 10% of the CPU",
		"starve broker-1 50%":                    "[broker-1] limited to 50% of the CPU",
		"fill broker-1":                          "[broker-1] out of disk space",
		"slow broker-3":                          "slow: the delay is missing or wrong: write it last, such as kdrill slow broker-1 100ms",
		"slow 100ms":                             "slow: the delay is missing or wrong: write it last, such as kdrill slow broker-1 100ms",
		"throttle broker-3 fast":                 "throttle: the limit is missing or wrong: write the bytes per second last, such as kdrill throttle broker-1 1MB",
		"starve broker-1 100%":                   "starve: the share of the CPU must be between 1% and 99%, such as 10%",
	} {
		words := strings.Fields(line)
		f := fault.Of(cluster.Verb(words[0]))
		nodes, extent, err := f.Read(words[1:])
		got := strings.ReplaceAll(strings.Join(append([]string{"[" + strings.Join(nodes, " ") + "]"}, f.Became(extent)), " "), "  ", " ")
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
		if err != nil {
			continue
		}
		// The recorded extent means the same.
		if again := fault.ExtentOf(admin.Event{Subject: nodes[0], New: words[0], Extent: extent.String()}); f.Became(again) != f.Became(extent) {
			t.Errorf("%s: recorded as %q, which is %q", line, extent, f.Became(again))
		}
	}
}
