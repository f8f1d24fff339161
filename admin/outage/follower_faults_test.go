package outage

import (
	"slices"
	"testing"
	"time"

	"kdrill/admin"
)

func causedBy(s Span, nodes ...string) Span {
	s.Causes = nodes
	return s
}

// ownerOf returns the first fault that gets a span, or -1.
func ownerOf(s Span, faults ...Cause) int {
	return slices.IndexFunc(minuteOf(s).byFault(faults), func(h History) bool { return len(h.Spans) > 0 })
}

func TestAPausedFollowerOwnsOnlyWaitsOfItsPartitions(t *testing.T) {
	kill := Cause{Nodes: []string{"broker-3"}, From: after(0)}
	first := Cause{Nodes: []string{"broker-2"}, From: after(1), IsOfFollower: true, Partitions: []string{"bills/0"}}
	second := Cause{Nodes: []string{"broker-2"}, From: after(2), IsOfFollower: true, Partitions: []string{"bills/1", "bills/2"}}
	for name, tt := range map[string]struct {
		span Span
		want int
	}{
		"the first pause":          {causedBy(deadFollower(5, 9, 0), "broker-2"), 1},
		"the second pause":         {causedBy(deadFollower(5, 9, 2), "broker-2"), 2},
		"a partition of neither":   {causedBy(deadFollower(5, 9, 3), "broker-2"), 0},
		"a lost leader":            {causedBy(failover(5, 9, 2), "broker-2"), 0},
		"the later of two causes":  {causedBy(span(admin.TooFewInSync, 5, 9, 0), "broker-2", "broker-3"), 1},
		"the dead broker is alone": {causedBy(span(admin.TooFewInSync, 5, 9, 0), "broker-3"), 0},
	} {
		if got := ownerOf(tt.span, kill, first, second); got != tt.want {
			t.Errorf("%s: got fault %d, want %d", name, got, tt.want)
		}
	}
}

func TestAFaultThatIsNoticedLateOwnsOnlyRecentOutagesOfItsBroker(t *testing.T) {
	left := Cause{Nodes: []string{"broker-2"}, From: after(40), IsLate: true}
	stuck, ordered := left, left
	stuck.IsOfFollower, ordered.IsLate = true, false
	for name, tt := range map[string]struct {
		fault Cause
		span  Span
		want  int
	}{
		"it has just ended":             {left, causedBy(deadFollower(30, 39, 0), "broker-2"), 0},
		"it ended earlier":              {left, causedBy(deadFollower(30, 35, 0), "broker-2"), -1},
		"a stuck follower shows later":  {stuck, causedBy(deadFollower(30, 35, 0), "broker-2"), 0},
		"too early for that, too":       {stuck, causedBy(deadFollower(30, 32, 0), "broker-2"), -1},
		"a follower costs no leader":    {stuck, causedBy(failover(30, 39, 0), "broker-2"), -1},
		"it began long before":          {left, causedBy(deadFollower(5, 41, 0), "broker-2"), -1},
		"another broker":                {left, causedBy(deadFollower(30, 41, 0), "broker-3"), -1},
		"the time of an order is exact": {ordered, causedBy(deadFollower(30, 41, 0), "broker-2"), -1},
	} {
		if got := ownerOf(tt.span, tt.fault); got != tt.want {
			t.Errorf("%s: got fault %d, want %d", name, got, tt.want)
		}
	}
}

func TestAClientsWaitBelongsToTheFaultWithTheLongestOutageDuringIt(t *testing.T) {
	faults := []Cause{{Nodes: []string{"broker-1"}, From: after(0)}, {Nodes: []string{"broker-2"}, From: after(10)}}
	each := minuteOf(
		causedBy(span(admin.TooFewInSync, 0, 20, 0), "broker-1"), causedBy(span(admin.ConditionUnknown, 12, 40, 2), "broker-1"),
		causedBy(deadFollower(15, 30, 1), "broker-2"), causedBy(span(admin.TooFewInSync, 50, -1, 3), "broker-1"),
	).byFault(faults)
	bills := func(id int32) admin.TopicPartition { return admin.TopicPartition{Topic: "bills", Partition: id} }
	for name, tt := range map[string]struct {
		at       admin.TopicPartition
		from, to time.Time
		want     int
	}{
		"its own partition":             {bills(0), after(18), after(30), 0},
		"any partition, early":          {admin.TopicPartition{}, after(11), after(21), 0},
		"any partition, late":           {admin.TopicPartition{}, after(18), after(30), 1},
		"an unknown state is no outage": {bills(2), after(18), after(30), 1},
		"both still last":               {bills(3), after(55), time.Time{}, 0},
		"before the second fault":       {bills(1), after(5), after(6), 0},
		"in flight at the second fault": {bills(1), after(10).Add(-50 * time.Millisecond), after(11), 1},
		"before all faults":             {bills(1), after(-9), after(-8), -1},
	} {
		if got := CauseOfWait(tt.at, tt.from, tt.to, faults, each); got != tt.want {
			t.Errorf("%s: got fault %d, want %d", name, got, tt.want)
		}
	}
}

func TestASpanContinuesOnlyWhileOneOfItsCausesRemains(t *testing.T) {
	withISR := func(second int, isr ...int32) *admin.Snapshot {
		s := ledBy(second, 3, 4, isr...)
		s.Brokers = []admin.Broker{{ID: 1, Registered: true}, {ID: 3, Registered: true}, {ID: 11, Registered: true}}
		s.Topics[0].MinISR = 3
		s.Topics[0].Partitions[0].Replicas = []int32{3, 1, 11}
		return s
	}
	for name, tt := range map[string]struct {
		history History
		want    []string // the first cause of each span
	}{
		"a further cause": {replay(withISR(0, 3, 11), withISR(5, 3)), []string{"broker-1"}},
		"one of two ends": {replay(withISR(0, 3), withISR(5, 3, 1)), []string{"broker-1"}},
		"a swap at once":  {replay(withISR(0, 3, 11), withISR(5, 3, 1)), []string{"broker-1", "broker-11"}},
		"another broker":  {replay(withISR(0, 3, 11), withISR(3, 3), withISR(5, 3, 1)), []string{"broker-1", "broker-11"}},
	} {
		var got []string
		for _, s := range tt.history.Spans {
			got = append(got, s.Causes[0])
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestADroppedFollowersWaitIsCountedOnce(t *testing.T) {
	dropped := func(second int) *admin.Snapshot {
		s := ledBy(second, 1, 4, 1, 3)
		s.Topics[0].Partitions[0].ChangedAt = after(9)
		return comparedWith(s, admin.FollowerEnd{End: 90, BehindSince: after(5), WasInISR: true}, admin.Standstill{})
	}
	h := replay(ledBy(0, 1, 4, 1, 2, 3), dropped(10), dropped(11), dropped(12))
	if len(h.Spans) != 1 || h.Spans[0].Node != "broker-2" || !h.Spans[0].From.Equal(after(5)) || !h.Spans[0].To.Equal(after(9)) {
		t.Errorf("got %+v, want one wait for broker-2 from second 5 to 9", h.Spans)
	}
}
