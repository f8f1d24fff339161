package failover

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault/recovery"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func TestOnlyAFaultThatIsOverIsCalledEarlier(t *testing.T) {
	for name, test := range map[string]struct {
		ended          time.Time
		isAtStep, want bool
	}{
		"over":      {ended: faultTime, want: true},
		"open":      {},
		"at a step": {ended: faultTime, isAtStep: true},
	} {
		kill := recovery.Fault{Names: []string{"broker-2 killed"}, Ended: test.ended}
		kill.Answer = noWrites(statement.Named("orders/0"), statement.Exactly(time.Second))
		if got := Headline(nil, kill, test.isAtStep, 120).String(); strings.HasPrefix(got, "Earlier") != test.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestFaultsWithoutRoomAreCounted(t *testing.T) {
	c := Chart{Answers: []recovery.Fault{{Names: []string{"first"}}, {Names: []string{"second"}}, {Names: []string{"third"}}}}
	for rows, want := range map[int][]string{3: {"A first", "B second", "C third"}, 2: {"2 earlier faults", "C third"}, 1: {"C third"}} {
		isWanted := func(l ui.Line, text string) bool {
			return strings.Contains(l.String(), text) && l[0].Role != themes.Flash
		}
		if got := c.answerLines(rows, 80); !slices.EqualFunc(got, want, isWanted) {
			t.Errorf("in %d rows: got %v, want %q, and none selected", rows, got, want)
		}
	}
}

// statesOf returns the states of a minute in which a partition is in each condition, until a time or the present.
func statesOf(to time.Time, conditions ...admin.Condition) *States {
	h := outage.History{From: atSecond(0), To: atSecond(60)}
	for i, c := range conditions {
		at := admin.TopicPartition{Topic: "orders", Partition: int32(i)}
		h.Spans = append(h.Spans, outage.Span{Condition: c, From: atSecond(0), To: to, Partitions: []admin.TopicPartition{at}})
	}
	var s States
	s.Fill(h, atSecond(0))
	return &s
}

func TestOnlyPartitionsThatAreKnownToTakeNoWritesCountAsStopped(t *testing.T) {
	for want, conditions := range map[string][]admin.Condition{
		"2 stopped, 1 cut-off leader": {admin.Leaderless, admin.TooFewInSync, admin.StaleLeader},
		"1 stopped, 1 unknown":        {admin.Leaderless, admin.ConditionUnknown},
		"1 unknown":                   {admin.ConditionUnknown},
	} {
		var l lane
		statesOf(time.Time{}, conditions...).addTo(&l, time.Minute, atSecond(60))
		if _, got, _ := strings.Cut(l.result[1].String(), " "); got != want {
			t.Errorf("%v: got %q, want %q", conditions, got, want)
		}
	}
}

func TestAnUnknownStateIsLeftOutOnlyInItsFirstMoment(t *testing.T) {
	for name, test := range map[string]struct {
		look          ui.Span
		now           time.Duration
		isOfCut, want bool
	}{
		"its first moment": {look: unknown, now: time.Millisecond},
		"later":            {look: unknown, now: outage.NotablyUnknown, want: true},
		"behind a cut":     {look: unknown, now: time.Millisecond, isOfCut: true, want: true},
		"no leader":        {look: noLeader, now: time.Millisecond, want: true},
	} {
		steps := []outage.Step{{At: faultTime, Partitions: 1}}
		s := States{begin: faultTime, isHiddenByCut: test.isOfCut, seen: []state{{look: test.look, steps: steps}}}
		var l lane
		if s.addTo(&l, test.now, faultTime.Add(test.now)); (len(l.parts) > 0) != test.want {
			t.Errorf("%s: the lane has %v", name, l.parts)
		}
	}
}

func TestTheWritesCanBeSelectedOnlyWhilePartitionsFail(t *testing.T) {
	for name, test := range map[string]struct {
		to       time.Time
		selected string
		want     bool
	}{
		"they fail":            {time.Time{}, string(admin.Leaderless), true},
		"a fault is selected":  {time.Time{}, "f1", false},
		"they work again":      {atSecond(30), string(admin.Leaderless), false},
		"nothing can be named": {atSecond(30), "", false},
	} {
		c := Chart{States: statesOf(test.to, admin.Leaderless), Now: atSecond(60), Selected: test.selected}
		if got := c.Lines(80, 2)[0]; (got[0].Role == themes.Flash) != test.want {
			t.Errorf("%s: the name of the lane is %+v", name, got[0])
		}
	}
}

func storyOf(clocks ...recovery.Clock) *Story {
	return (*Story)(nil).Next(recovery.Tell(clocks, outage.History{From: atSecond(0)}, nil, atSecond(60)), nil)
}

func TestTheRateIsNamedOnlyDuringADip(t *testing.T) {
	open := clockOf(cluster.Kill, "broker-1", "", 0, recovery.Times{})
	over := open
	over.OverAt = atSecond(5)
	for name, test := range map[string]struct {
		story *Story
		rate  float64
		want  bool
	}{
		"a dip":              {storyOf(open), 10, true},
		"without a fault":    {nil, 10, true},
		"the usual rate":     {storyOf(open), 100, false},
		"after the recovery": {storyOf(over), 10, false},
	} {
		rates := slices.Concat(slices.Repeat([]float64{test.rate}, 10), slices.Repeat([]float64{100}, 10))
		c := Chart{Story: test.story, States: statesOf(time.Time{}), Now: atSecond(10), Traffic: steadyTraffic(atSecond(10), rates...)}
		if got := c.writesLane(10 * time.Second).result; (len(got) > 0) != test.want {
			t.Errorf("%s: the result is %v", name, got)
		}
	}
}

func TestTheLaneOfANodeNamesARiskOfThePresent(t *testing.T) {
	catchingUp := clockOf(cluster.Kill, "broker-1", "", 0, recovery.Times{Gone: time.Second, Returned: 3 * time.Second})
	catchingUp.ToSync = 4
	for cursor, want := range map[*Step]bool{nil: true, {At: atSecond(1)}: false} {
		c := Chart{Story: storyOf(catchingUp), Now: atSecond(10)}
		c.Story.Cursor = cursor
		if got := c.nodesLanes(10 * time.Second)[0].result; (len(got) > 0) != want {
			t.Errorf("at the step %v: the result is %v", cursor, got)
		}
	}
}

func TestEachTurnOfARollingRestartHasAMark(t *testing.T) {
	for turn, want := range []int{1, 2} {
		s := storyOf(clockOf(cluster.Stop, "broker-1", "", 0, recovery.Times{}))
		s.All = append(s.All, clockOf(cluster.Stop, "broker-2", "", 5, recovery.Times{}))
		s.All[1].Fault.Turn = turn
		c := Chart{Story: s, States: statesOf(time.Time{})}
		got := c.drawLanes([]lane{s.nodesLane(8 * time.Second)}, 8*time.Second, 100)[0].String()
		if strings.Count(got, themes.Mark) != want {
			t.Errorf("turn %d: want %d marks in %q", turn, want, got)
		}
	}
}

func TestTheAxisShowsOnlyTheTroubleOfWritesAndClients(t *testing.T) {
	for name, test := range map[string]struct {
		look      ui.Span
		isOfNodes bool
		want      int
	}{
		"a wait":            {waiting, false, 2},
		"a node is down":    {down, true, 1},
		"a client has gone": {nothing, false, 1},
	} {
		l := lane{isOfNodes: test.isOfNodes}
		l.add(time.Minute, 2*time.Minute, test.look)
		if got := scenesOf(nil, []lane{l}, time.Hour); len(got) != test.want {
			t.Errorf("%s: got %v, want %d scenes", name, got, test.want)
		}
	}
}

func TestTheUnobservedBeginningOfAFaultIsUnknown(t *testing.T) {
	for name, test := range map[string]struct {
		isLate, isPartial bool
		observed          int
		want              bool
	}{
		"recorded late":           {isLate: true, want: true},
		"it may hide an outage":   {isPartial: true, observed: 5, want: true},
		"the supervisor has seen": {observed: 5},
	} {
		s := storyOf(clockOf(cluster.Kill, "broker-1", "", 0, recovery.Times{}))
		s.Late, s.Together[0].Answer = test.isLate, outage.Answer{IsPartial: test.isPartial}
		var l lane
		if s.addUnseen(&l, atSecond(test.observed)); (len(l.parts) > 0) != test.want {
			t.Errorf("%s: the lane has %v", name, l.parts)
		}
	}
}

func TestTheLaneOfAClientHasOnlyItsOwnWaits(t *testing.T) {
	wait := func(client, does string, second int) waits.Wait {
		return waits.Wait{Client: client, Does: does, From: atSecond(second), Seconds: 1}
	}
	worst, open := wait("shop", waits.Write, 1), wait("shop", waits.Write, 7)
	worst.Unfinished, open.Open = true, true
	s := &Story{AllWaits: []waits.Wait{worst, wait("mail", waits.Write, 3), wait("shop", waits.Read, 5), open}}
	s.Begin, s.Exits = faultTime, map[string]time.Time{"shop": atSecond(9)}

	l := s.clientLane(worst, time.Minute)
	want := []lanePart{{period{time.Second, 2 * time.Second}, waiting}, {period{9 * time.Second, forever}, nothing}}
	if !slices.Equal(l.parts, want) || l.result[0].String() != "waited at least 1.0 s" {
		t.Errorf("got %v with %q, want %v and a lower limit", l.parts, l.result[0], want)
	}
}

func TestTheCommitsOfAGroupHaveALaneUnlessItWasMeasuredOrIdle(t *testing.T) {
	pause := func(name string, second int) recovery.GroupCost {
		return recovery.GroupCost{Name: name, From: atSecond(second), CommittedAt: atSecond(second + 2)}
	}
	s := &Story{Together: []recovery.Record{
		{Groups: []recovery.GroupCost{pause("measured", 0), pause("billing", 0), {Name: "idle"}}},
		{Groups: []recovery.GroupCost{pause("billing", 5)}},
	}}
	s.Begin = faultTime

	var got []string
	for _, l := range s.withPauses([]lane{{name: "measured"}}) {
		got = append(got, fmt.Sprint(l.name, " ", len(l.parts)))
	}
	if want := []string{"measured 0", "billing 2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnElectionBeforeAKillIsNoStepOfIt(t *testing.T) {
	clocks := []recovery.Clock{
		clockOf(cluster.PauseReplication, "broker-1", "orders/0", 0, recovery.Times{}),
		clockOf(cluster.Kill, "broker-2", "", 5, recovery.Times{}),
	}
	for second, want := range map[int]int{2: 2, 7: 3} {
		events := []admin.Event{{At: atSecond(second), Kind: admin.KindLeader, Subject: "pay/0", Old: "broker-2", New: "broker-3"}}
		if got := (*Story)(nil).Next(recovery.Tell(clocks, outage.History{}, nil, atSecond(9)), events).Steps(); len(got) != want {
			t.Errorf("an election after %d s: got %+v, want %d steps", second, got, want)
		}
	}
}

func TestTheLaneOfARecoveredNodeHasNoResult(t *testing.T) {
	recovered := clockOf(cluster.Kill, "broker-1", "", 0, recovery.Times{Gone: time.Second, Returned: 3 * time.Second})
	recovered.OverAt = atSecond(4)
	c := Chart{Story: storyOf(recovered), Now: atSecond(10)}
	if got := c.nodesLanes(10 * time.Second)[0].result; len(got) > 0 {
		t.Errorf("the result is %v", got)
	}
}
