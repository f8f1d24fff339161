package lookback

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/phrases"
)

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

// change has the records per second that are written and can be read in six partitions, for the last 90 s. Before, they were 10 and 20.
type change struct{ writes, speeds [6]int64 }

// play returns a group with three members on two hosts, which commits every 5 s. Two brokers take turns as leaders.
func (c change) play() (*Result, *admin.Group) {
	topic := &admin.Topic{Name: "clicks"}
	log := &Log{From: noon.Add(-admin.PastWindow)}
	r := &Result{
		At: noon, Logs: map[string]*Log{"g": log}, Writes: map[admin.TopicPartition]Curve{},
		cluster: &admin.Snapshot{Topics: []*admin.Topic{topic}},
	}
	g := &admin.Group{ID: "g", At: noon}
	for i := range int32(3) {
		assigned := map[string][]int32{"clicks": {2 * i, 2*i + 1}}
		g.Members = append(g.Members, admin.Member{ID: fmt.Sprint("app-", i), Host: fmt.Sprint("/host-", i/2), Assigned: assigned})
	}
	for id := range int32(6) {
		topic.Partitions = append(topic.Partitions, admin.Partition{ID: id, Leader: 1 + id%2})
		g.Partitions = append(g.Partitions, c.playPartition(r, log, id))
	}
	slices.SortStableFunc(log.Entries, func(a, b Entry) int { return a.At.Compare(b.At) })
	return r, g
}

func (c change) playPartition(r *Result, log *Log, id int32) admin.GroupLag {
	row := admin.GroupLag{Topic: "clicks", Partition: id, Committed: 1, End: 1}
	for age := time.Duration(900); age >= 0; age -= 5 {
		writes, speed := int64(10), int64(20)
		if age < 90 {
			writes, speed = c.writes[id], c.speeds[id]
		}
		row.End += 5 * writes
		row.Committed = min(row.End, row.Committed+5*speed)
		at := noon.Add(-age * time.Second)
		position := admin.Position{TopicPartition: row.At(), Offset: row.Committed}
		log.Entries = append(log.Entries, Entry{At: at, Kind: Commit, Position: position})
		if age == 0 || slices.Contains(searchAges, age) {
			r.Writes[row.At()] = r.Writes[row.At()].with(at, row.End)
		}
	}
	row.Lag = row.End - row.Committed
	return row
}

func TestAChangeHasItsRatesTimeAndContrast(t *testing.T) {
	type six = [6]int64
	usual, quick := six{10, 10, 10, 10, 10, 10}, six{20, 20, 20, 20, 20, 20}
	for _, c := range []struct {
		change
		want     string
		diverges bool
		busiest  string
	}{
		{change{usual, quick}, "60/s, about as before reads    60/s, about as before", false, ""},
		{change{quick, quick}, "60/s -> 120/s at about 11:58:30, in all 6 partitions alike", false, ""},
		{change{usual, six{4, 4, 4, 4, 4, 4}}, "reads    60/s -> 24/s at about 11:58:30, in all 6 partitions alike", true, ""},
		{change{usual, six{20, 20, 4, 4, 20, 20}}, "20/s -> 8.0/s at about 11:58:30, only in the 2 partitions read by app-1", true, ""},
		{change{usual, six{4, 4, 4, 4, 20, 20}}, "only in the 4 partitions read on the host host-0", true, ""},
		{change{usual, six{20, 4, 20, 4, 20, 4}}, "only in the 3 partitions led by broker-2", true, ""},
		{change{usual, six{4, 20, 20, 4, 20, 20}}, "in 2 of 6 partitions, such as clicks/0", true, ""},
		{change{six{10, 10, 10, 10, 90, 10}, quick}, "10/s -> 90/s at about 11:58:30, in clicks/4 only, read by app-2", true, "clicks/4"},
		{change{six{20, 500, 20, 20, 20, 20}, six{900, 900, 900, 900, 900, 900}}, "with 83 % of the writes in partition 1", false, ""},
		{change{six{20, 60, 20, 20, 20, 20}, six{900, 900, 900, 900, 900, 900}}, "in 6 unevenly written partitions", false, ""},
		{change{six{}, quick}, "writes   60/s -> 0/s at about 11:58:30", false, ""},
	} {
		r, g := c.play()
		past := r.Group(g)
		got := fmt.Sprint(phrases.RateRows(past, time.Time.UTC))
		if !strings.Contains(got, c.want) || past.Diverges != c.diverges || past.Busiest != c.busiest {
			t.Errorf("%v: %s, diverges %v, busiest %q; want %q", c.change, got, past.Diverges, past.Busiest, c.want)
		}
	}
}

func TestAJumpAtARestartHidesNoStop(t *testing.T) {
	r, g := change{writes: [6]int64{10, 10, 10, 10, 10, 10}}.play()
	if past := r.Group(g); !past.InterruptedAt.IsZero() {
		t.Errorf("a plain stop was interrupted at %v", past.InterruptedAt)
	}
	restart := noon.Add(-55 * time.Second)
	for i, e := range r.Logs["g"].Entries {
		if !e.At.Before(restart) {
			r.Logs["g"].Entries[i].Offset += 300
		}
	}
	past := r.Group(g)
	if got := past.Reads.String(); got != "60/s -> 0/s" {
		t.Errorf("reads %s", got)
	}
	if !past.InterruptedAt.Equal(noon.Add(-90*time.Second)) || !past.LastCommit.Equal(restart) {
		t.Errorf("interrupted at %v, last commit at %v", past.InterruptedAt, past.LastCommit)
	}
}

func TestAPauseOfTheWritesDoesNotLowerTheReadsAfterIt(t *testing.T) {
	r, g := change{writes: [6]int64{10, 10, 10, 10, 10, 10}, speeds: [6]int64{20, 20, 20, 20, 20, 20}}.play()
	paused, resumed := noon.Add(-12*time.Minute), noon.Add(-30*time.Second)
	const beforePause, unwritten = 1 + 10*185, 10 * 690
	log := r.Logs["g"]
	log.Entries = those(log.Entries, func(e Entry) bool { return !e.At.After(paused) || e.At.After(resumed) })
	for i := range log.Entries {
		if e := &log.Entries[i]; e.At.After(resumed) {
			e.Offset -= unwritten
		}
	}
	for i := range g.Partitions {
		row := &g.Partitions[i]
		row.End, row.Committed = row.End-unwritten, row.Committed-unwritten
		r.Writes[row.At()] = Curve{{log.From, 51}, {paused, beforePause}, {resumed, beforePause}, {noon, row.End}}
	}
	if past := r.Group(g); past.Writes.String() != "0/s -> 60/s" || past.Reads.String() != "0/s -> 60/s" {
		t.Errorf("writes %s, reads %s", past.Writes, past.Reads)
	}
}

func TestTheHistoryBeginsWithTheFirstRecord(t *testing.T) {
	r, g := change{}.play()
	began := noon.Add(-6 * time.Minute)
	log := r.Logs["g"]
	log.Entries = those(log.Entries, func(e Entry) bool { return !e.At.Before(began) })
	for at := range r.Writes {
		r.Writes[at] = Curve{{log.From, 0}, {began, 0}, {began, 1}, {noon, 9000}}
	}
	if got := fmt.Sprint(phrases.GroupRows(r.Group(g), time.Time.UTC)); !strings.Contains(got, "writes of 6 min and commits of 6 min") {
		t.Error(got)
	}
	if got := r.Topic(r.cluster.Topics[0]).WritesFrom; !got.Equal(began) {
		t.Errorf("the topic's history begins at %v", got)
	}
}

func TestATopicNamesThePartitionThatStopped(t *testing.T) {
	r, _ := change{writes: [6]int64{10, 0, 10, 10, 10, 10}}.play()
	past := r.Topic(r.cluster.Topics[0])
	if got := phrases.TopicRows(&past, time.Time.UTC)[0].Text; got != "10/s -> 0/s at about 11:58:30, in clicks/1 only" {
		t.Error(got)
	}
}

func TestOddSearchesLeaveTheWritesUnknown(t *testing.T) {
	now := time.Now()
	early := now.Add(-admin.PastWindow)
	s := &search{known: &admin.Partition{Start: 500}, end: 900}
	s.add(early, listoffsets.Result{Offset: 500, Timestamp: now.Add(-time.Minute).UnixMilli()}, now)
	if s.curve.Covers(early) || !s.curve.Covers(now) {
		t.Errorf("deleted records look like a pause: %v", s.curve)
	}
	s.add(now.Add(-finestStep), listoffsets.Result{Offset: 600, Timestamp: now.Add(time.Hour).UnixMilli()}, now)
	if !errors.Is(s.err, errFuture) {
		t.Errorf("a record from the future: %v", s.err)
	}
}

func TestATieredTopicIsNotSearched(t *testing.T) {
	cold := &admin.Topic{Name: "cold", Storage: admin.Storage{Remote: true}, Partitions: []admin.Partition{{Leader: 1, End: 9}}}
	s := &admin.Snapshot{Topics: []*admin.Topic{cold}, Brokers: []admin.Broker{{ID: 1, Registered: true}}}
	past := Read(t.Context(), nil, s, nil, []string{"cold"}).Topic(cold) // a request would need a client
	if got := fmt.Sprint(phrases.TopicRows(&past, time.Time.UTC)); !strings.Contains(got, "object store") || past.Writes.Now >= 0 {
		t.Error(got)
	}
}

func TestALateGroupKeepsItsReadsIfTheWritesAreUnknown(t *testing.T) {
	for _, reason := range []error{errTiered, errFuture, errLate, errNoLeader, errTooMany, errSlow} {
		r, g := change{[6]int64{10, 10, 10, 10, 10, 10}, [6]int64{4, 4, 4, 4, 4, 4}}.play()
		for i := range g.Partitions {
			g.Partitions[i].Trend.Still = time.Minute
		}
		clear(r.Writes)
		r.unknownWrites = map[string]error{"clicks": reason}
		past := r.Group(g)
		if past.Writes != unknownRates || past.Reads.String() != "60/s -> 24/s" ||
			!strings.Contains(fmt.Sprint(past.Unknown), reason.Error()) {
			t.Errorf("%v: writes %v, reads %v, unknown %q", reason, past.Writes, past.Reads, past.Unknown)
		}
	}
}

func TestOneEarlyRecordMakesNoRiseLater(t *testing.T) {
	r, _ := change{}.play()
	first, steady := noon.Add(-74*time.Second), noon.Add(-62*time.Second)
	for at := range r.Writes {
		r.Writes[at] = Curve{{noon.Add(-admin.PastWindow), 0}, {first, 0}, {first, 1}, {steady, 1}, {noon, 1 + 62*20}}
	}
	if past := r.Topic(r.cluster.Topics[0]); past.Writes.Direction != 0 || past.Writes.Now != 120 {
		t.Errorf("%+v at %v", past.Writes, past.ChangedAt)
	}
}

func TestPartitionsAreAlikeOnlyIfTheirWritesAreKnown(t *testing.T) {
	written := func(topic string, records int64) *flow {
		return &flow{TopicPartition: admin.TopicPartition{Topic: topic}, writes: Curve{{noon.Add(-time.Minute), 0}, {noon, records}}}
	}
	for want, all := range map[string]flows{
		"in both partitions":                         {written("pay", 600), {}},
		"with 90 % of the writes in partition pay/0": {written("pay", 900), written("mail", 100)},
	} {
		if got := (&Result{At: noon}).describeSpread(all); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestABrokerWithoutTiersMayAnswerWithItsOldestRecord(t *testing.T) {
	for timestamp, want := range map[int64]error{-1: errTiered, noon.UnixMilli(): nil} {
		r := newReader(nil, &admin.Snapshot{})
		r.send = func(context.Context, int32, kmsg.Request) (kmsg.Response, error) {
			found := []kmsg.ListOffsetsResponseTopicPartition{{Offset: 50, Timestamp: timestamp}}
			return &kmsg.ListOffsetsResponse{Topics: []kmsg.ListOffsetsResponseTopic{{Topic: "orders", Partitions: found}}}, nil
		}
		s := &search{TopicPartition: firstOrders, known: &admin.Partition{}, mayBeTiered: true}
		if r.excludeTiered(t.Context(), 1, []*search{s}); !errors.Is(s.err, want) {
			t.Errorf("with the timestamp %d: got %v, want %v", timestamp, s.err, want)
		}
	}
}
