package lanes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/failure"
	"kdrill/admin/records"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

var noon = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

// scene has the lanes of orders in the healthy cluster, in which broker-1 leads partition 0.
type scene struct {
	Lanes
	source session.Source
	d      contract.Data
	orders *admin.Topic
	to     records.Place
}

// newScene shows one partition, or all.
func newScene(partition ...int32) *scene {
	c := &scene{source: session.Source{Topic: "orders", Partitions: partition}, d: uitest.Healthy(), to: records.Place{0: 0, 1: 0}}
	c.orders = c.source.Described(c.d.Snapshot)
	c.d.Events = nil
	return c
}

func (c *scene) subject() Subject {
	return Subject{Data: &c.d, Name: "orders", Topic: c.orders, Partitions: c.source.ShownPartitions(c.d.Snapshot)}
}

// receive adds a batch of n records one second after the previous one.
func (c *scene) receive(partition int32, n int64) {
	c.d.Now = c.d.Now.Add(time.Second)
	c.to[partition] += n
	c.Add(&records.Batch{At: c.d.Now, Progress: records.Progress{To: c.to}}, true)
}

func TestALaneShowsItsWorstState(t *testing.T) {
	for _, test := range []struct {
		state        laneState
		mark, remark string
	}{
		{laneState{leader: 1, former: 1}, themes.Leader, ""},
		{laneState{leader: 1, former: 1, margin: ui.Span{Text: "2 of 3 in sync"}}, themes.Leader, "2 of 3"},
		{laneState{leader: 1, former: 2, margin: ui.Span{Text: "2 of 3 in sync"}}, themes.NewLeader, "broker-2"},
		{laneState{leader: 1, former: -1}, themes.NewLeader, ""},
		{
			laneState{leader: 1, former: 2, condition: admin.TooFewInSync, trouble: ui.Span{Text: "below min ISR"}},
			themes.NewLeader, "min ISR",
		},
		{laneState{leader: 1, former: 1, condition: admin.Leaderless}, themes.Out + " broker-1", ""},
		{laneState{leader: -1, former: -1, condition: admin.Leaderless}, "no leader", ""},
		{laneState{isMixed: true}, "leaders vary", ""},
	} {
		l := lane{laneState: test.state}
		l.condition = cmp.Or(l.condition, admin.Works)
		leader, remark := l.describeLeader().String(), l.lastLabel().String()
		if !strings.Contains(leader, test.mark) || !strings.Contains(remark, test.remark) || (remark == "") != (test.remark == "") {
			t.Errorf("%+v: got %q and %q, want %q and %q", test.state, leader, remark, test.mark, test.remark)
		}
	}
}

func TestLanesAreJoinedOnlyWithoutRoom(t *testing.T) {
	c := newScene()
	c.orders.Partitions = uitest.Topic("orders", 6, 3, false).Partitions
	c.orders.Partitions[5].ISR = []int32{3, 1}
	for rows, want := range map[int]string{
		6: "[0][1][2][3][4][5]",
		5: "[5][0 3][1 4][2]",
		4: "[5][0 3][1 4][2]",
		3: "[5][0 3][1 4 2]",
	} {
		got := ""
		lanes := c.subject().lanes(rows)
		for _, l := range lanes {
			got += fmt.Sprint(l.partitions)
		}
		if isMixed := lanes[len(lanes)-1].isMixed; got != want || isMixed != (rows == 3) {
			t.Errorf("%d rows: got %s, mixed: %v; want %s", rows, got, isMixed, want)
		}
	}
}

func TestALaneShowsOnlyTheOutagesOfItsPartitions(t *testing.T) {
	const stopped, waits = themes.Stopped, themes.Waits
	cell := func(n int) time.Time { return noon.Add(time.Duration(n) * cellTime) }
	own := admin.TopicPartition{Topic: "orders"}
	for name, test := range map[string]struct {
		state failure.State
		at    admin.TopicPartition
		to    time.Time
		want  string
	}{
		"no leader":         {failure.Offline, own, cell(3), "." + stopped + stopped + "."},
		"an open outage":    {failure.AwaitsElection, own, time.Time{}, "." + waits + waits + waits},
		"another topic":     {failure.Offline, admin.TopicPartition{Topic: "pay"}, cell(3), "...."},
		"another partition": {failure.Offline, admin.TopicPartition{Topic: "orders", Partition: 1}, cell(3), "...."},
	} {
		c := newScene(0)
		c.fails(uitest.Outage(test.state, cell(1), test.to, test.at))
		drawn, _ := c.drawArrivals(c.subject(), c.subject().lanes(3), noon, 4)
		if got := outageCells(drawn[0]); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestAWorkingPartitionIsNotIdleWhileAProducerWaitsForIt(t *testing.T) {
	const awaited = themes.Delayed
	cell := func(n int) time.Time { return noon.Add(time.Duration(n) * cellTime) }
	c := newScene()
	c.orders.Partitions = uitest.Topic("orders", 6, 3, false).Partitions
	wait := func(partition string, from int, isOpen bool) failure.Span {
		at := waits.PartitionNamed(partition)
		return failure.OfWait(waits.Wait{
			Client: "writer-1", Does: waits.Write, Partition: at, From: cell(from), Seconds: 2 * cellTime.Seconds(),
			Open: isOpen,
		})
	}
	shown := uitest.Failure(c.d.Snapshot, uitest.CourseOf(admin.Event{At: noon, Subject: "broker-2", Detail: admin.Faulted{Verb: "kill"}}))
	shown.AsOf = c.d.Now
	uitest.Show(&c.d, uitest.With(shown, wait("orders/3", 2, true), wait("pay/2", 0, true), wait("orders/1", 1, false)))

	lanes := c.subject().lanes(4)
	drawn, legend := c.drawArrivals(c.subject(), lanes, noon, 4)
	var got []string
	for i, l := range lanes {
		got = append(got, fmt.Sprint(l.partitions, " ", outageCells(drawn[i]), " ", l.lastLabel()))
	}
	want := []string{"[3] .." + awaited + awaited + " producer waits", "[0] .... ", "[1 4] ." + awaited + awaited + ". ", "[2 5] .... "}
	if !slices.Equal(got, want) || legend.String() != awaited+" producer waits" {
		t.Errorf("got %q with the legend %q, want %q", got, legend, want)
	}

	if later, _ := c.drawArrivals(c.subject(), lanes, cell(10), 4); outageCells(later[2]) != "...." {
		t.Errorf("an old wait stays in its lane: %s", outageCells(later[2]))
	}
}

// fails shows an outage without a known fault.
func (c *scene) fails(outage failure.Span) {
	c.d.Failures = []failure.Failure{{Spans: failure.Spans{outage}, AsOf: c.d.Now}}
}

func outageCells(l ui.Lane) (cells string) {
	for _, cell := range l {
		if cell.Text != themes.Stopped && cell.Text != themes.Waits && cell.Text != themes.Delayed {
			cell.Text = "."
		}
		cells += cell.Text
	}
	return cells
}

func TestArrivalsAreDrawnOverAnOutage(t *testing.T) {
	c := newScene(0)
	from := c.d.Now.Truncate(cellTime)
	c.fails(uitest.Outage(failure.TooFewInSync, from, time.Time{}, admin.TopicPartition{Topic: "orders"}))
	c.receive(0, 0)
	c.receive(0, 1) // written with acks=1
	drawn, _ := c.drawArrivals(c.subject(), c.subject().lanes(3), from, 6)
	if got, want := outageCells(drawn[0]), strings.Repeat(themes.Stopped, 4)+"."+themes.Stopped; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestABacklogDoesNotFlattenTheLanes(t *testing.T) {
	lanes := [][]float64{{-1, 0, 0, 0, 10, 10, 900}, {1, 1, 1}, {0}}
	if top := clampPeaks(lanes); top != 20 || slices.Max(lanes[0]) != 20 {
		t.Errorf("got %v with the top %v, want 20", lanes, top)
	}
}

func TestOnlyTheTargetOfPossibleFaultsIsMarked(t *testing.T) {
	for noFaults, want := range map[string]int{"": 1, "read-only": 0} {
		c := newScene()
		c.d.Access.NoFaults = noFaults
		c.receive(1, 1)
		f := contract.Frame{Data: c.d, Theme: themes.New(themes.Plain), Width: 80, Height: 5}
		if got := c.draw(f, c.subject()); strings.Count(got, ">") != want {
			t.Errorf("%q: want %d marks:\n%s", noFaults, want, got)
		}
	}
}

func TestAnInterruptedTailCountsEachArrivalOrLeavesAGap(t *testing.T) {
	for pause, want := range map[time.Duration]struct {
		sum   float64
		since time.Duration
	}{
		cellTime:         {510 + 6, 0},
		time.Second:      {6, 6 * time.Second},
		10 * time.Second: {6, 15 * time.Second},
	} {
		c := newScene(0)
		reach := func(after time.Duration, end int64, areNew bool) {
			b := records.Batch{At: noon.Add(after)}
			b.To = records.Place{0: end}
			c.arrivals.add(&b, areNew)
		}
		reach(0, 100, false)
		reach(5*time.Second, 110, true)
		c.arrivals.leftAt = noon.Add(5 * time.Second)
		reach(5*time.Second+pause, 20, false) // older records
		reach(5*time.Second+pause, 610, false)
		reach(25*time.Second, 616, true)

		const length = 30 * time.Second
		got, since := 0.0, time.Duration(0)
		for cell, n := range c.arrivals.sums([]int32{0}, noon, int(length/cellTime)) {
			if got += n; n < 0 {
				got, since = 0, time.Duration(cell+1)*cellTime
			}
		}
		if got != want.sum || since != want.since {
			t.Errorf("a pause of %v: %.1f records since %v, want %+v", pause, got, since, want)
		}
	}
}

func TestTheTimeOnAnotherTabIsDrawnAsNotWatched(t *testing.T) {
	c := newScene(0)
	reach := func(cell int, end int64, areNew bool) {
		at := noon.Add(time.Duration(cell) * cellTime)
		c.arrivals.add(&records.Batch{At: at, Progress: records.Progress{To: records.Place{0: end}}}, areNew)
	}
	reach(2, 0, false)
	reach(2, 10, true)
	c.arrivals.leftAt = c.arrivals.latest
	reach(6, 50, false)
	reach(6, 60, true)

	drawn, legend := c.drawArrivals(c.subject(), c.subject().lanes(3), noon, 7)
	if got := drawn[0].Line().String(); !strings.HasPrefix(got, " ") || strings.Count(got, "?") != 3 || legend.String() != "? not watched" {
		t.Errorf("got %q with the legend %q", got, legend)
	}
}

func TestTheLegendSaysWhichWritesFail(t *testing.T) {
	c := newScene(0)
	c.fails(uitest.Outage(failure.TooFewInSync, noon, time.Time{}, admin.TopicPartition{Topic: "orders"}))
	if _, legend := c.drawArrivals(c.subject(), c.subject().lanes(3), noon, 4); legend.String() != themes.Stopped+" acks=all writes fail" {
		t.Errorf("got %q", legend)
	}
}

func TestASearchKeepsTheArrivalsAndLeavesAGapIfItTakesLongerThanACell(t *testing.T) {
	start := time.Unix(1000, 0)
	batch := func(end int64, after time.Duration) *records.Batch {
		return &records.Batch{Progress: records.Progress{To: records.Place{0: end}}, At: start.Add(after)}
	}
	for took, want := range map[time.Duration][]float64{cellTime: {4, 0, 0}, 2 * time.Second: {4, -1, -1}, 20 * time.Second: {4, -1, -1}} {
		var a arrivals
		a.add(batch(1, -time.Second), false)
		a.add(batch(5, 0), true)
		a.leftAt = start
		a.add(batch(5, took), false)
		if got := a.sums([]int32{0}, start, 3); !slices.Equal(got, want) {
			t.Errorf("after %s: %v, want %v", took, got, want)
		}
	}
}

func TestTimestampsFillTheTimeBeforeTheTail(t *testing.T) {
	cell := func(n int) time.Time { return noon.Add(time.Duration(n) * cellTime) }
	c := newScene(0)
	c.fails(uitest.Outage(failure.Offline, cell(1), cell(3), admin.TopicPartition{Topic: "orders"}))
	c.Add(&records.Batch{At: cell(7)}, true)
	s := c.subject()
	for _, n := range []int{0, 1, 3, 4, 5} { // the producer has dated the second record during the outage
		s.Records = append(s.Records, records.Record{Time: cell(n)})
	}

	drawn, _ := c.drawArrivals(s, s.lanes(3), noon, 6)
	bar := drawn[0][0].Text
	if got := drawn[0].Line().String(); bar == " " || got != bar+themes.Stopped+themes.Stopped+bar+bar+bar {
		t.Errorf("the lane is %q", got)
	}
}
