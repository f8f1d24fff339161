package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

func TestAnOldOutageLastsUntilItsClusterWasTakenDown(t *testing.T) {
	s := newStage()
	moments := []recording.Moment{{Snapshot: s.last, Status: new(newStage().status)}}
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.5, nothing)
	moments = append(moments, recording.Moment{Snapshot: s.last, Status: &s.status})
	source := sourceFunc(func(_, _ time.Time, each func(recording.Moment)) error {
		for _, m := range moments {
			each(m)
		}
		return nil
	})

	for down, want := range map[float64]string{
		1.4: "writes stopped for at least 1.4 s on all 3 partitions",
		60:  "writes stopped for at least 500 ms on all 3 partitions", // the recording has ended early
	} {
		events := []admin.Event{
			{At: start, Kind: admin.KindFault, Subject: "broker-1", New: "kill", Fault: "f1"}, {At: after(down), Kind: admin.KindDown},
		}
		all := convert(source, events, func(Record) bool { return true })
		if got := all[0].Records[0].Result().Answer.Main.Long(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAFaultThatEndsWithItsClusterIsNoGoodNewsBeforeTheReadings(t *testing.T) {
	const unobserved = "its effect on partitions was not observed"
	for name, test := range map[string]struct {
		play func(*stage)
		want string
	}{
		"no reading":  {func(s *stage) { s.fault(0, "broker-1", cluster.Kill) }, unobserved},
		"one reading": {func(s *stage) { s.fault(0, "broker-1", cluster.Kill); s.look(0.05, nothing) }, unobserved},
		"an outage that has just begun": {func(s *stage) {
			s.event(0, admin.KindFault, "broker-1", "", string(cluster.Kill))
			s.look(1.5, nothing)
			s.node("broker-1", cluster.Exited, 1.55)
			s.look(1.6, nothing)
		}, unobserved},
		"no outage": {func(s *stage) {
			s.fault(0, "coordinator-1", cluster.Kill)
			s.look(1.5, nothing)
		}, "all 3 partitions stayed writable"},
	} {
		s := newStage()
		test.play(s)
		s.ledger.Update(Evidence{Event: &admin.Event{At: after(2), Kind: admin.KindDown}})
		if got := s.Ended()[0].Records[0].Result().Answer.Main.Long(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
