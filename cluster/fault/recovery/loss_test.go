package recovery

import (
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func (s *stage) truncate(at float64, partition, records, by string) {
	s.onEvent(admin.Event{At: after(at), Kind: admin.KindTruncated, Subject: partition, New: records, By: by})
}

// expectNote checks a loss that does not lead its answer, because no writer with acks=1 is known.
func (s *stage) expectNote(t *testing.T, node, want string) {
	t.Helper()
	if got := new(s.clock(t, node)).result(s.now.At).Answer.String(); !strings.Contains(got, "; "+want) {
		t.Errorf("%s: got %q, want the note %q", node, got, want)
	}
}

func TestOnlyTheAnswerHasAnExactCount(t *testing.T) {
	s := newStage()
	s.dies()
	s.truncate(4.9, "orders/0", "122 records", "broker-1")
	s.returns()
	if got := s.recovery("broker-1"); !strings.Contains(got, "; failover truncated at least 122 records") {
		t.Errorf("the timeline has %q, want a lower limit", got)
	}
	s.expectNote(t, "broker-1", "failover truncated 122 records (lost if acks=1)")
}

func TestTheCountOfAFormerFollowerIsALowerLimit(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.truncate(5, "orders/1", "7 records", "broker-1")
	s.expectNote(t, "broker-1", "failover truncated at least 7 records (lost if acks=1)")
}

func TestTheStepsOfOneTruncationAddUp(t *testing.T) {
	log := newTruncations("broker-1")
	for _, step := range [][3]string{
		{"00.100", "from=130 to=100", "30 records"},
		{"00.110", "from=100 to=80", "50 records"},
		{"09.000", "from=80 to=75", "5 records"},
	} {
		e, _ := log.read("time=2026-03-01T12:00:" + step[0] + `Z level=INFO msg="follower diverged" partition=orders/0 ` + step[1])
		if e.New != step[2] {
			t.Errorf("%s: got %q, want %q", step[1], e.New, step[2])
		}
	}
}

func TestLossesAreNamedByTheirPartitions(t *testing.T) {
	truncated, lost := admin.LostRecords{Records: 3}, admin.LostRecords{Records: 3, IsCommitted: true}
	for want, losses := range map[string]map[string]admin.LostRecords{
		"":                          nil,
		"pay/0 lost records":        {"pay/0": lost},
		"possible loss with acks=1": {"pay/0": truncated},
		"2 partitions lost records": {"pay/0": truncated, "pay/1": lost},
	} {
		evidence := View{Faults: []Record{{Clock: Clock{Losses: losses}}, {}}, Status: withWriter("pay", true)}
		if got := Conclude(evidence).Loss.Label(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Kafka writes its own topics with acks=all, so an uncommitted record was never acknowledged.
func TestAnInternalTopicLosesOnlyCommittedRecords(t *testing.T) {
	for note, want := range map[string]int64{"": 0, admin.CutsCommitted: 7} {
		s := newStage()
		s.fault(0, "broker-1", cluster.Kill)
		s.onEvent(admin.Event{
			At: after(5), Kind: admin.KindTruncated, Subject: admin.OffsetsTopic + "/0", New: "7 records", By: "broker-1", Note: note,
		})
		if got := new(s.clock(t, "broker-1")).Loss().Records; got != want {
			t.Errorf("note %q: %d records are lost, want %d", note, got, want)
		}
	}
}
