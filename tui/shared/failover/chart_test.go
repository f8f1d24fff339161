package failover

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/testkit/eventtest"
	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func TestOnlyAFaultThatIsOverIsCalledEarlier(t *testing.T) {
	for name, test := range map[string]struct {
		ended          time.Time
		isAtStep, want bool
	}{
		"over":      {ended: atSecond(5), want: true},
		"open":      {},
		"at a step": {ended: atSecond(5), isAtStep: true},
	} {
		kill := killedUntil(test.ended).with(outageOf(failure.AwaitsElection, faultTime, atSecond(1), 0)).first()
		if got := Headline(nil, kill, test.isAtStep, 120).String(); strings.HasPrefix(got, "Earlier") != test.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestFaultsWithoutRoomAreCounted(t *testing.T) {
	s := storyOf(faultAt(0, cluster.Kill, "broker-1"), faultAt(1, cluster.Kill, "broker-2"), faultAt(2, cluster.Kill, "broker-3"))
	c := Chart{Answers: s.Impacts}
	for rows, want := range map[int][]string{
		3: {"A broker-1", "B broker-2", "C broker-3"}, 2: {"2 earlier faults", "C broker-3"}, 1: {"C broker-3"},
	} {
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
	var spans failure.Spans
	for i, c := range conditions {
		spans = append(spans, outageOf(failure.State(c), faultTime, to, int32(i)))
	}
	var s States
	s.Fill(spans, atSecond(0))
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
		state         failure.State
		now           time.Duration
		isOfCut, want bool
	}{
		"its first moment": {state: failure.Unknown, now: time.Millisecond},
		"later":            {state: failure.Unknown, now: failure.NotablyUnknown, want: true},
		"behind a cut":     {state: failure.Unknown, now: time.Millisecond, isOfCut: true, want: true},
		"no leader":        {state: failure.Offline, now: time.Millisecond, want: true},
	} {
		span := outageOf(test.state, faultTime, time.Time{}, 0)
		span.IsSuspect = test.isOfCut
		var s States
		s.Fill(failure.Spans{span}, faultTime)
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

func TestTheRateIsNamedOnlyDuringADip(t *testing.T) {
	open, over := killedUntil(time.Time{}), killedUntil(atSecond(5))
	for name, test := range map[string]struct {
		story *Story
		rate  float64
		want  bool
	}{
		"a dip":              {open, 10, true},
		"without a fault":    {nil, 10, true},
		"the usual rate":     {open, 100, false},
		"after the recovery": {over, 10, false},
	} {
		rates := slices.Concat(slices.Repeat([]float64{test.rate}, 10), slices.Repeat([]float64{100}, 10))
		c := Chart{Story: test.story, States: statesOf(time.Time{}), Now: atSecond(10), Traffic: steadyTraffic(atSecond(10), rates...)}
		if got := c.writesLane(10 * time.Second).result; (len(got) > 0) != test.want {
			t.Errorf("%s: the result is %v", name, got)
		}
	}
}

// restart has the events of a broker that is killed, and then catches up.
var restart = []admin.Event{
	faultAt(0, cluster.Kill, "broker-1"), eventAt(0, admin.KindExit, "broker-1"), eventAt(1, admin.KindSession, "broker-1"),
	eventAt(2, admin.KindStarted, "broker-1"), eventAt(3, admin.KindJoined, "broker-1"),
}

func TestTheLaneOfANodeNamesARiskOfThePresent(t *testing.T) {
	for cursor, want := range map[*Step]bool{nil: true, {At: atSecond(1)}: false} {
		c := Chart{Story: storyOf(restart...), Now: atSecond(10)}
		c.Story.Cursor = cursor
		if got := c.nodesLanes()[0].result; (len(got) > 0) != want {
			t.Errorf("at the step %v: the result is %v", cursor, got)
		}
	}
}

func TestEachTurnOfARollingRestartHasAMark(t *testing.T) {
	for turn, want := range []int{1, 2} {
		s := storyOf(faultAt(0, cluster.Stop, "broker-1"))
		next := failure.Target{Event: faultAt(5, cluster.Stop, "broker-2")}
		eventtest.Edit(&next.Event, func(d *admin.Faulted) { d.Turn = turn })
		s.Faults[0].Targets = append(s.Faults[0].Targets, next)
		c := Chart{Story: s, States: statesOf(time.Time{})}
		got := c.drawLanes([]lane{s.nodesLane()}, 8*time.Second, 100)[0].String()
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
		isLate   bool
		observed int // since this second
		want     bool
	}{
		"recorded late":           {isLate: true, want: true},
		"it may hide an outage":   {observed: 5, want: true},
		"the supervisor has seen": {observed: -5},
	} {
		s := killedUntil(time.Time{}).with(failure.Span{State: failure.NotWatching, To: failure.At(atSecond(test.observed))})
		s.Faults[0].Main().IsLate = test.isLate
		var l lane
		if s.addUnseen(&l); (len(l.parts) > 0) != test.want {
			t.Errorf("%s: the lane has %v", name, l.parts)
		}
	}
}

func waitingAfterKill(all ...waits.Wait) *Story {
	s := killedUntil(time.Time{})
	for _, w := range all {
		s = s.with(failure.OfWait(w))
	}
	return s
}

func TestTheLaneOfAClientHasOnlyItsOwnWaits(t *testing.T) {
	wait := func(client, does string, second int) waits.Wait {
		return waits.Wait{Client: client, Does: does, From: atSecond(second), Seconds: 1}
	}
	worst, open := wait("shop", waits.Write, 1), wait("shop", waits.Write, 7)
	worst.Unfinished, open.Open = true, true
	s := waitingAfterKill(worst, wait("mail", waits.Write, 3), wait("shop", waits.Read, 5), open)
	s.Exits = map[string]time.Time{"shop": atSecond(9)}

	l := s.clientLane(worst)
	want := []lanePart{
		{period{7 * time.Second, forever}, stopped},
		{period{time.Second, 2 * time.Second}, waiting},
		{period{9 * time.Second, forever}, nothing},
	}
	if !slices.Equal(l.parts, want) || l.result[0].String() != "waited at least 1.0 s" {
		t.Errorf("got %v with %q, want %v and a lower limit", l.parts, l.result[0], want)
	}
}

func TestTheCommitsOfAGroupHaveALaneUnlessItWasMeasured(t *testing.T) {
	pause := func(name string, second int) failure.Span {
		s := outageOf(failure.NoCommit, atSecond(second), atSecond(second+2))
		s.Name, s.Nodes = name, []string{"broker-2"}
		return s
	}
	measured := waitingAfterKill(waits.Wait{Client: "measured", Does: waits.Read, From: faultTime, Seconds: 1})
	c := Chart{Story: measured.with(pause("measured", 0), pause("billing", 0), pause("billing", 5))}

	var got []string
	for _, l := range c.clientLanes() {
		got = append(got, fmt.Sprint(l.name, " ", len(l.parts)))
	}
	if want := []string{"measured 1", "billing 2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnElectionBeforeAKillIsNoStepOfIt(t *testing.T) {
	pause, kill := pausedFollower(0, "broker-1", "orders/0"), faultAt(5, cluster.Kill, "broker-2")
	for second, want := range map[int]int{2: 2, 7: 3} {
		election := admin.Event{At: atSecond(second), Subject: "pay/0", Detail: admin.LeaderChanged{From: 2, To: 3}}
		if got := storyOf(pause, kill, election).Steps(); len(got) != want {
			t.Errorf("an election after %d s: got %+v, want %d steps", second, got, want)
		}
	}
}

func TestTheLaneOfARecoveredNodeHasNoResult(t *testing.T) {
	recovered := eventAt(4, admin.KindRecovered, "broker-1")
	recovered.Fault, recovered.Detail = "f1", admin.Recovered{Took: "4.0 s"}
	c := Chart{Story: storyOf(append(slices.Clip(restart), recovered)...), Now: atSecond(10)}
	if got := c.nodesLanes()[0].result; len(got) > 0 {
		t.Errorf("the result is %v", got)
	}
}
