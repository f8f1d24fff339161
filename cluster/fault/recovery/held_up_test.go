package recovery

import (
	"slices"
	"testing"

	"kdrill/admin"
	"kdrill/cluster"
)

func TestNoAnswerThatTouchesAGapIsExactOrCalm(t *testing.T) {
	const stopped, gap = "all 3 partitions took no writes for ", "; the recording has a gap"
	heldUp := func(s *stage, from, to float64) { s.now.Gap = admin.Gap{From: after(from), To: after(to)} }
	kill := func(s *stage) {
		s.fault(0, "broker-1", cluster.Kill)
		s.look(0.1, func() {})
	}
	elect := func(s *stage, seen, changedAt float64) {
		s.look(seen, func() {
			s.replaceBroker1()
			for id := range 3 {
				s.partition(id, changedAt, 2, 2, 3)
			}
		})
	}

	for name, c := range map[string]struct {
		play func(*stage)
		want string
	}{
		"only snapshots were rare": {func(s *stage) {
			kill(s)
			elect(s, 15, 15)
		}, stopped + "15.0 s" + why},
		"the end is dated by the next snapshot": {func(s *stage) {
			kill(s)
			heldUp(s, 0.1, 15)
			elect(s, 15, 15)
		}, stopped + "at most 15.0 s" + why + gap},
		"the end is dated by the cluster": {func(s *stage) {
			kill(s)
			heldUp(s, 0.1, 15)
			elect(s, 15, 2.1)
		}, stopped + "at least 2.1 s" + why + gap},
		"a second gap follows": {func(s *stage) {
			kill(s)
			heldUp(s, 0.1, 8)
			elect(s, 8, 8)
			heldUp(s, 10, 18)
			s.look(18, func() {})
		}, stopped + "at most 8.0 s" + why + gap},
		"the broker has died in a gap": {func(s *stage) {
			heldUp(s, -0.4, 8)
			elect(s, 8, 2.1)
			s.fault(8.1, "broker-1", cluster.Kill)
			s.look(8.2, func() {})
		}, "its effect on partitions was not observed" + gap},
	} {
		s := newStage()
		c.play(s)
		if got := new(s.clock(t, "broker-1")).result(after(20)).Answer.String(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestEachGapOfTheObserverIsRecordedOnce(t *testing.T) {
	s := newStage()
	for i, gap := range []admin.Gap{
		{From: after(0), To: after(8)},
		{From: after(0), To: after(8)},
		{}, // a new observer knows no gap
		{To: after(12)},
		{From: after(14), To: after(13)}, // the wall clock was set back
	} {
		s.look(float64(20+i), func() { s.now.Gap = gap })
		if s.last.Gap.To.IsZero() {
			t.Errorf("snapshot %d has lost the gap", i)
		}
	}

	var got []string
	for _, e := range s.recorded {
		got = append(got, e.At.Sub(start).String()+" "+e.Note)
	}
	const reason = ": its process was held up"
	want := []string{"8s was interrupted for up to 8s" + reason, "12s was interrupted" + reason, "13s was interrupted" + reason}
	if !slices.Equal(got, want) {
		t.Errorf("the timeline has %q, want %q", got, want)
	}
}

func TestOnlyAnInterruptedRecordingIsAGapOfAFault(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.event(1, admin.KindObserver, admin.RecordingInterrupted, "", "")
	s.event(2, admin.KindObserver, admin.EventsMissed, "", "")
	if got := s.clock(t, "broker-1").GapUntil; !got.Equal(after(1)) {
		t.Errorf("the gap ends at %v, want second 1", got)
	}
}
