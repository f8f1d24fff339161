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
