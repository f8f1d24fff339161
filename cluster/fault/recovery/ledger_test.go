package recovery

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/cluster"
)

func (s *stage) mainOfLast() string {
	all := s.Story().Records
	return all[len(all)-1].Result().Answer.Main.Long()
}

func TestNoGoodNewsComeBeforeTheReadings(t *testing.T) {
	const unknown = "its effect is not known yet"
	for node, want := range map[string][3]string{
		"coordinator-1": {unknown, unknown, "all 3 partitions stayed writable"},
		"broker-1":      {unknown, unknown, unknown}, // the status does not show the pause yet
	} {
		s := newStage()
		s.event(0, admin.KindFault, node, "", string(cluster.Pause))
		got := [3]string{s.mainOfLast()}
		for i, at := range []float64{0.5, 1.5} {
			s.look(at, nothing)
			got[i+1] = s.mainOfLast()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", node, got, want)
		}
	}
}

func TestAnOutageCountsOnlyUntilItsLastReading(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(1.2, nothing)
	facts := Conclude(View{Now: after(30), Faults: s.Story().Records})
	if got := facts.Faults[0].Answer.Main.Long(); got != "writes stopped for 1.2 s so far on all 3 partitions" {
		t.Error(got)
	}
}

// write takes a reading every quarter of a second, in which some partitions have grown.
func (s *stage) write(from, to float64, partitions ...int) {
	for at := from; at < to; at += 0.25 {
		s.look(at, func() {
			for i := range s.now.Brokers {
				s.now.Brokers[i].AllEndsAt = after(at)
			}
			for _, id := range partitions {
				s.now.Topics[0].Partitions[id].End += 5
			}
		})
	}
}

func TestPartitionsThatStandStillBeyondTheFailoverLead(t *testing.T) {
	const failover = "writes stopped for 2.1 s on all 3 partitions"
	for name, test := range map[string]struct {
		before  func(*stage)
		written []int // from the failover until second 9
		want    string
	}{
		"one producer hangs":   {func(s *stage) { s.write(-5, 0, 0, 1, 2) }, []int{1, 2}, "orders/0 got no records for 8.8 s"},
		"all producers hang":   {func(s *stage) { s.write(-5, 0, 0, 1, 2) }, nil, "3 partitions got no records for 8.8 s"},
		"all continue at once": {func(s *stage) { s.write(-5, 0, 0, 1, 2) }, []int{0, 1, 2}, failover},
		"nothing was written":  {func(s *stage) { s.write(-5, 0) }, nil, failover},
		"a burst": {func(s *stage) {
			s.write(-9, -1)
			s.write(-1, 0, 0, 1, 2)
		}, nil, failover},
		"the producer had ended": {func(s *stage) {
			s.write(-9, -1, 0, 1, 2)
			s.write(-1, 0)
		}, nil, failover},
		"kdrill has stopped it": {func(s *stage) {
			s.write(-5, 0, 0, 1, 2)
			s.status.StoppedWriters = map[string]time.Time{"orders": start}
		}, nil, failover},
	} {
		s := &stage{phases: map[*Clock]Phase{}}
		s.status, s.now = newStage().status, newStage().now
		s.restart()
		test.before(s)
		s.fault(0, "broker-1", cluster.Pause)
		s.write(0.25, 2)
		s.look(2.2, func() {
			s.replaceBroker1()
			s.now.Topics[0].Partitions[0].End += 3 // the old leader had confirmed them
		})
		s.write(2.25, 2.5, test.written...)
		s.write(2.5, 2.75, 0) // the new leader confirms what it had fetched
		s.write(2.75, 9, test.written...)
		s.write(9, 10, 0, 1, 2)
		if got := s.mainOfLast(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func stallEvent(from, at float64, hasEnded bool) admin.Event {
	w := waits.Wait{From: after(from), Seconds: at - from}
	e := admin.Event{
		At: after(at), Kind: admin.KindWriteStall, Subject: "orders/0", By: "writer-1", Wait: w.Details(),
		Old: w.Took().String(),
	}
	if hasEnded {
		e.Old, e.New = "", e.Old
	}
	return e
}

func TestWhichWaitsARecordHas(t *testing.T) {
	recovered := admin.Event{At: after(10), Kind: admin.KindRecovered, Subject: "broker-1", New: "10.0 s"}
	exit := admin.Event{At: after(4), Kind: admin.KindExit, Subject: "writer-1"}
	down := admin.Event{At: after(5), Kind: admin.KindDown}
	for want, events := range map[string][]admin.Event{
		"2.0":            {stallEvent(1, 2, false), stallEvent(1, 3, true)},
		"5.0":            {recovered, stallEvent(6, 11, true)},
		"1.0 open":       {stallEvent(1, 2, false)},
		"3.0 unfinished": {stallEvent(1, 2, false), exit},
		"4.0 unfinished": {stallEvent(1, 2, false), down},
		"":               {stallEvent(-3, -1, true), recovered, stallEvent(18, 20, true)},
	} {
		kill := admin.Event{At: start, Kind: admin.KindFault, Subject: "broker-1", New: "kill"}
		got := ""
		for _, w := range FromEvents(append([]admin.Event{kill}, events...))[0].Records[0].Waits {
			got += fmt.Sprintf("%.1f", w.Seconds) + map[bool]string{true: " open"}[w.Open] +
				map[bool]string{true: " unfinished"}[w.Unfinished]
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAStoryMeansTheSameInAStatusAndInAFile(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, nothing)
	s.onEvent(stallEvent(0, 1, false))
	s.look(2.2, s.replaceBroker1)
	s.fault(5, "broker-2", cluster.Kill)
	s.look(6, nothing)

	var status, later cluster.Status
	var fromFile Story
	want := s.Story()
	contents, _ := json.Marshal(want)
	if err := errors.Join(want.Publish(&status), json.Unmarshal(contents, &fromFile)); err != nil {
		t.Fatal(err)
	}
	describe := func(story Story) any {
		return new(Conclude(View{Faults: story.Records})).OfPartition("orders", firstPartition).Answer
	}
	for name, got := range map[string]Story{"status": StoryOf(&status), "file": fromFile} {
		if !reflect.DeepEqual(describe(got), describe(want)) || got.AllWaits()[0].Seconds != 6 || len(got.Records[0].Outages.Spans) == 0 {
			t.Errorf("%s: got %v and %+v, want %v", name, describe(got), got.AllWaits(), describe(want))
		}
	}

	s.look(6.5, nothing)
	if _ = s.Story().Publish(&later); string(later.Story) != string(status.Story) || !later.FaultsAt.Equal(after(6.5)) {
		t.Errorf("time alone has changed the story, at %v:\n%s\n%s", later.FaultsAt, status.Story, later.Story)
	}
}

func TestADamagedStoryIsRefused(t *testing.T) {
	for _, text := range []string{
		`{"records": [{}]}`,
		`{"records": [{"nodes": ["a", "b"], "clocks": [{}]}]}`,
		`{"outages": {"spans": [{"partitions": [[0, 1]]}]}}`,
		`{"outages": {"topics": ["a"], "spans": [{"partitions": [[-1, 1]]}]}}`,
	} {
		if json.Unmarshal([]byte(text), new(Story)) == nil {
			t.Errorf("%s was read", text)
		}
	}
}

func TestAnOutageThatHasEndedStaysExactAfterATakeover(t *testing.T) {
	first := newStage()
	first.fault(0, "broker-1", cluster.Kill)
	first.look(0.1, nothing)
	first.look(2.2, first.replaceBroker1)
	first.look(12, nothing)
	want := first.Story().Records[0].Result().Answer.String()

	s := first.resumeWith(first.Story(), admin.Event{At: start, Kind: admin.KindFault, Subject: "broker-1", New: "kill"})
	s.outages.History = s.outages.WithGap(admin.Gap{From: after(12), To: after(13)})
	s.event(13, admin.KindObserver, admin.RecordingInterrupted, "", "")
	s.look(14, nothing)
	if got := s.Story().Records[0].Result().Answer.String(); got != want || !strings.Contains(got, "for 2.1 s") {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnOutageIsALowerLimitIfItsStoryEndsFirst(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(1.5, nothing)
	s.ledger.Update(Evidence{Event: &admin.Event{At: after(9), Kind: admin.KindDown}})
	ended := s.Ended()
	got := ended[0].Records[0].Result().Answer.Main.Long()
	if got != "writes stopped for at least 1.5 s on all 3 partitions" || ended[0].IsOpen() {
		t.Error(got)
	}
}

func TestManyFaultsBesideAnOpenOneKeepTheirRecords(t *testing.T) {
	s := newStage()
	s.fault(0, "broker-1", cluster.Kill)
	s.look(0.1, nothing)
	s.look(2.2, s.replaceBroker1)
	want := s.mainOfLast()

	l := s.Ledger
	for i := range 2 * maxRecords {
		at := 10 + float64(i)
		l.Update(Evidence{Event: &admin.Event{At: after(at), Kind: admin.KindFault, Subject: "coordinator-1", New: "pause"}})
		l.Update(Evidence{Event: &admin.Event{At: after(at + 0.5), Kind: admin.KindRecovered, Subject: "coordinator-1", New: "0.5 s"}})
	}
	live := l.Story().Records
	if all := Between(l.all(), start, time.Time{}).Records; len(all) != 2*maxRecords+1 || len(live) > maxRecords {
		t.Errorf("%d records, and %d of them in the status", len(all), len(live))
	}
	if got := live[0].Result().Answer.Main.Long(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func (l *Ledger) addAll(events ...admin.Event) {
	for i := range events {
		l.Update(Evidence{Event: &events[i]})
	}
}

func recoveredAt(at float64, node string) admin.Event {
	return admin.Event{At: after(at), Kind: admin.KindRecovered, Subject: node, New: "measured"}
}

// A supervisor runs for days.
func TestALedgerCollectsNothingOutsideOfAStory(t *testing.T) {
	for name, earlier := range map[string][]admin.Event{
		"before any fault":       nil,
		"after a finished story": {killedAt(1, 0, 0).Fault, recoveredAt(10, "broker-1"), {At: after(100)}},
	} {
		var l Ledger
		l.addAll(earlier...)
		want := l.Story()
		l.addAll(groupEvent(200, "billing", "broker-1", "broker-2"), stallEvent(200, 203, true), stallEvent(210, 211, false))
		l.addAll(admin.Event{At: after(212), Kind: admin.KindExit, Subject: "writer-1"})
		if len(l.groupEvents)+len(l.waits.ended)+len(l.waits.open) > 0 || !l.Story().AsOf.Equal(want.AsOf) {
			t.Errorf("%s: it keeps %v and %+v, and its story lasts until %v", name, l.groupEvents, l.waits, l.Story().AsOf)
		}

		l.addAll(admin.Event{At: after(300), Kind: admin.KindDown})
		if got := Between(l.Ended(), start, time.Time{}); len(got.Records) != len(want.Records) || !got.AsOf.Equal(want.AsOf) {
			t.Errorf("%s: it ends with %d records until %v, want %v", name, len(got.Records), got.AsOf, want.AsOf)
		}
	}
}

func TestAStoryLastsWhileAClientWaitsOrAPartitionFails(t *testing.T) {
	offline := outage.Span{Condition: admin.Leaderless, From: start, Node: "broker-1", Partitions: []admin.TopicPartition{{Topic: "a"}}}
	for name, change := range map[string]func(*Ledger){
		"a wait":    func(l *Ledger) { l.waits.open = []admin.Event{stallEvent(1, 2, false)} },
		"an outage": func(l *Ledger) { l.outages.History = outage.History{From: after(-9), Spans: []outage.Span{offline}} },
	} {
		var l Ledger
		l.addAll(killedAt(1, 0, 0).Fault, recoveredAt(10, "broker-1"), admin.Event{At: after(100)})
		change(&l)
		l.Story()
		if l.addAll(admin.Event{At: after(200)}); !l.Story().AsOf.Equal(after(200)) {
			t.Errorf("%s: the story has ended at %v", name, l.Story().AsOf)
		}
	}
}

func TestWhichFaultsShareAStory(t *testing.T) {
	for name, test := range map[string]struct {
		secondAt  float64
		isWaiting bool
		want      int
	}{
		"after the recovery":      {30, false, 2},
		"dated back before it":    {9, false, 1},
		"while a client waits":    {30, true, 1},
		"a client hangs for good": {100, true, 2},
	} {
		events := []admin.Event{killedAt(1, 0, 0).Fault, stallEvent(1, 2, !test.isWaiting), recoveredAt(10, "broker-1")}
		if got := FromEvents(append(events, killedAt(2, test.secondAt, 0).Fault)); len(got) != test.want {
			t.Errorf("%s: got %d stories, want %d", name, len(got), test.want)
		}
	}
}

func TestALongStoryForgetsOnlyWhatNoOpenFaultNeeds(t *testing.T) {
	span := func(condition admin.Condition, node string, from float64, to time.Time) outage.Span {
		at := admin.TopicPartition{Topic: node}
		return outage.Span{Condition: condition, Node: node, From: after(from), To: to, Partitions: []admin.TopicPartition{at}}
	}
	l := Ledger{asOf: after(30), clocks: []*Clock{killedAt(1, 0, 0), killedAt(2, 10, 0)}}
	l.outages.History = outage.History{From: after(-60), To: after(30), Spans: []outage.Span{
		span(admin.Leaderless, "broker-7", -50, time.Time{}), span(admin.TooFewInSync, "broker-8", -30, after(2)),
		span(admin.AwaitsElection, "broker-1", 0, after(2)), span(admin.AwaitsElection, "broker-2", 10, after(12)),
	}}
	if l.endRecovered(); len(l.Ended()) > 0 || len(l.outages.Spans) != 4 {
		t.Fatalf("while both are open, only %d spans remain", len(l.outages.Spans))
	}

	l.clocks[1].OverAt = after(20)
	l.endRecovered()
	if got := l.outages.Spans; len(got) != 2 || got[0].Node != "broker-7" || got[1].Node != "broker-1" {
		t.Errorf("got %+v, want the open span and that of broker-1", got)
	}
}

func TestTheEarliestRecoveryIsDueFirst(t *testing.T) {
	recovered := func(at float64) *Clock {
		c := killedAt(1, 0, 0)
		c.recoveredSince, c.Applications = after(at), []Felt{{Name: "shop", Write: Interruption{Since: start}}}
		return c
	}
	l := Ledger{clocks: []*Clock{recovered(9), recovered(5), recovered(7), killedAt(2, 0, 0)}}
	if got, want := l.Due(), after(5).Add(settleTime); !got.Equal(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestARecordedRecoveryEndsOnlyItsOwnOpenFault(t *testing.T) {
	kill := accountOf(cluster.Kill, "coordinator-1", "").Fault
	own := recoveredAt(9, kill.Subject)
	if c := clockOf(kill, changed(own, func(e *admin.Event) { e.Fault = "f7" })); !c.Open() {
		t.Error("the recovery of another fault has ended it")
	}
	if c := clockOf(kill, own, recoveredAt(20, kill.Subject)); !c.OverAt.Equal(after(9)) {
		t.Errorf("a second recovery has moved its end to %v", c.OverAt)
	}

	abandoned := clockOf(kill, admin.Event{At: after(9), Kind: admin.KindDown})
	if abandoned.completeReturn(); abandoned.Returned != 0 {
		t.Errorf("a node of a stopped cluster has returned after %v", abandoned.Returned)
	}
}

func TestARecoveryNamesApplicationsOnlyIfNoOtherFaultExplainsThem(t *testing.T) {
	for _, isAlone := range []bool{true, false} {
		s := newStage()
		s.dies()
		if !isAlone {
			s.fault(3, "coordinator-1", cluster.Kill)
		}
		s.onEvent(admin.Event{At: after(4), Kind: admin.KindWriteStall, Subject: "shop", New: "3s", By: "proxy-1"})
		s.returns()
		if got := s.recovery("broker-1"); got == "" || strings.Contains(got, "shop could not write") != isAlone {
			t.Errorf("alone %v: got %q", isAlone, got)
		}
	}
}
