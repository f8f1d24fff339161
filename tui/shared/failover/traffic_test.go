package failover

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/tui/shared/traffic"
)

// killedLeader is a cluster whose only partition gets 100 records a second, except during an outage. Its backlog arrives at the end.
type killedLeader struct {
	begin  time.Time
	length time.Duration
}

func (k killedLeader) snapshotAt(since time.Duration) *admin.Snapshot {
	at := k.begin.Add(since)
	p := admin.Partition{Leader: 1, Replicas: []int32{1}, ISR: []int32{1}, End: int64(20_000 + 100*since.Seconds()), PerSecond: 100}
	if since >= 0 && since < k.length {
		p.Leader, p.End = -1, 20_000
	}
	return &admin.Snapshot{
		At: at, EndsRead: admin.EndsRead{All: true}, Brokers: []admin.Broker{{ID: 1, Registered: true, EndsAt: at}},
		Topics: []*admin.Topic{{Name: "orders", MinISR: 1, Partitions: []admin.Partition{p}}},
	}
}

// chart returns the chart after readings at a pace, of which the first is at an offset.
func (k killedLeader) chart(pace, offset time.Duration) *Chart {
	c := &Chart{States: &States{}, Now: k.begin.Add(k.length + 3*time.Second)}
	var meter traffic.Meter
	for since := offset - 10*pace; since < k.length+3*time.Second; since += pace {
		if i, ok := meter.Next(k.snapshotAt(since), traffic.Fine); ok && i.To.After(i.From) {
			c.Traffic = append(c.Traffic, i.Sample(i.Total()))
		}
	}

	stopped := outageOf(failure.AwaitsElection, k.begin, k.begin.Add(k.length), 0)
	stopped.IsTransient = true
	c.Story = killedUntil(time.Time{}).with(stopped)
	c.Story.Faults[0].Partitions = 1
	c.States.Fill(c.Story.Spans, k.begin)
	return c
}

func TestTheWrittenLaneAgreesWithTheAnswer(t *testing.T) {
	const quick, usual, recorded = 220 * time.Millisecond, time.Second, 10 * time.Second
	for _, length := range []time.Duration{1700 * time.Millisecond, 4 * time.Second, 9 * time.Second} {
		for _, pace := range []time.Duration{quick, usual, recorded} {
			for step := range time.Duration(7) {
				c := killedLeader{time.Unix(1000, 0), length}.chart(pace, pace*step/7)
				checkWrittenLane(t, c, pace == quick)
			}
		}
	}
}

// checkWrittenLane allows no record within the outage of the answer, and no zero outside it. Rare readings may leave cells empty.
func checkWrittenLane(t *testing.T, c *Chart, mustShowZero bool) {
	t.Helper()
	const tolerance = 500 * time.Millisecond
	length := c.Story.first().Outage.Worst.Longest.Length().Likely
	now := c.Now.Sub(c.Story.Begin())
	writes := c.writesLane(now)
	a := newAxis(c.Story, []lane{writes}, now, 100)
	writes.parts = nil // a topic's screen shows the records that they cover
	cells := a.draw(writes)

	for x, cell := range a.cells {
		isWithin := cell.from >= tolerance && cell.to <= length-tolerance
		isOutside := cell.to <= 0 || cell.from >= length
		isAllowedEmpty := cells[x] == nothing && !mustShowZero
		if isWithin && cells[x] != zero && !isAllowedEmpty || isOutside && cells[x] == zero {
			t.Fatalf("%s after the fault, with an outage of %s, the lane has %q:\n%s", cell.from, length, cells[x].Text, cells.Line())
		}
	}
	if length < time.Second {
		t.Fatalf("the answer has an outage of only %s", length)
	}
}

func TestALeaderThatDoesNotAnswerHasNoRate(t *testing.T) {
	k := killedLeader{time.Unix(1000, 0), 0}
	var meter traffic.Meter
	for second, want := range []float64{0, 100, traffic.Unknown, traffic.Unknown, 100} {
		s := k.snapshotAt(time.Duration(second) * time.Second)
		if second == 2 {
			s.Brokers[0].Error = "timed out"
		}
		if i, _ := meter.Next(s, traffic.Fine); i.Total() != want {
			t.Errorf("after %d s: %v a second, want %v", second, i.Total(), want)
		}
	}
}

func TestAHiddenEndDoesNotRaiseTheRateOfASlowWriter(t *testing.T) {
	const reading = 250 * time.Millisecond
	begin := time.Unix(1000, 0)
	var meter traffic.Meter
	var samples []traffic.Sample
	for since := time.Duration(0); since <= 10*time.Second; since += reading {
		s := killedLeader{begin, 0}.snapshotAt(since)
		s.Topics[0].Partitions[0].End = int64(since / time.Second)
		hidden := admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, End: -1, PerSecond: -1, IsEndHidden: true}
		s.Topics = append(s.Topics, &admin.Topic{Name: "strict", MinISR: 2, Partitions: []admin.Partition{hidden}})
		if i, ok := meter.Next(s, traffic.Fine); ok && since > 0 {
			samples = append(samples, i.Sample(i.Total()))
		}
	}

	if got := traffic.Mean(samples, begin, begin.Add(10*time.Second)); got != 1 {
		t.Errorf("got %.1f records a second, want 1", got)
	}
}

func TestARateFromBeforeAStandstillIsInThePastTense(t *testing.T) {
	begin := time.Unix(1000, 0)
	samples := []traffic.Sample{{From: begin.Add(-beforeFault), At: begin.Add(-time.Millisecond), PerSecond: 100}}
	lanes := trafficLanes(samples, []period{{0, forever}}, begin, begin)
	if got := lanes[0].result[0].String(); got != "was 100/s" {
		t.Errorf("got %q", got)
	}
}

func TestASlowWriterHasALevelLaneAroundAStandstill(t *testing.T) {
	const reading, spacing = 220 * time.Millisecond, time.Second / 3
	begin := time.Unix(1000, 0)
	still := period{0, 10 * reading}
	var samples []traffic.Sample
	for from := -50 * reading; from < 50*reading; from += reading {
		records := (time.Hour+from+reading)/spacing - (time.Hour+from)/spacing
		if from >= still.from && from < still.to {
			records = 0
		}
		rate := float64(records) / reading.Seconds()
		samples = append(samples, traffic.Sample{From: begin.Add(from), At: begin.Add(from + reading), PerSecond: rate})
	}

	columns := trafficLanes(samples, []period{still}, begin, begin.Add(50*reading))[0].columns
	for _, c := range columns {
		isStill := c.from < still.to && still.from < c.to
		isWhole := c.to-c.from >= time.Second
		if isStill && c.value != 0 || !isStill && isWhole && (c.value < 2.5 || c.value > 4) {
			t.Errorf("%+v", c)
		}
	}
	if len(columns) > 30 {
		t.Errorf("%d columns for 20 s", len(columns))
	}
}

func TestAnUnreadEndBelowMinISRHasAnUnknownRate(t *testing.T) {
	var meter traffic.Meter
	for since := range 2 {
		s := killedLeader{time.Unix(1000, 0), 0}.snapshotAt(time.Duration(since) * time.Second)
		s.Topics[0].MinISR = 2
		s.Topics[0].Partitions[0] = admin.Partition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, End: -1, PerSecond: -1}
		if i, ok := meter.Next(s, traffic.Fine); !ok || i.Total() > 0 || since > 0 && i.Total() != traffic.Unknown {
			t.Errorf("reading %d: got %v, %v", since, i.Total(), ok)
		}
	}
}

func TestTheBacklogOfASlowWriterStaysOutOfAPartialOutage(t *testing.T) {
	const reading = 200 * time.Millisecond
	begin := time.Unix(1000, 0)
	some := period{0, 8 * reading}
	var samples []traffic.Sample
	for from := -50 * reading; from < 20*reading; from += reading {
		rate := 5.0
		if from >= some.from && from < some.to {
			rate = 0
		}
		samples = append(samples, traffic.Sample{From: begin.Add(from), At: begin.Add(from + reading), PerSecond: rate})
	}

	for _, c := range trafficLanes(samples, nil, begin, begin.Add(20*reading), some)[0].columns {
		if c.from < some.to && some.from < c.to && c.value != 0 {
			t.Errorf("%+v", c)
		}
	}
}
