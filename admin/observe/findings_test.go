package observe

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/findings"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
	"kdrill/admin/predict"
)

// day plays a topic with three partitions and one group through a world, second by second, without brokers.
type day struct {
	w          *world
	now        time.Time
	second     int
	start, end [3]int64
	committed  [3]int64
	members    []string // ids; the part before the colon is the client id
	markers    bool     // each partition ends with a transaction marker
	stable     int64    // last stable offset of partition 0, -1 for its end

	isStandalone bool

	last   *admin.Snapshot
	first  map[admin.FindingKind]int // the second of each kind's first finding
	events []admin.Event
}

func newDay() *day {
	d := &day{now: time.Date(2026, 5, 4, 12, 0, 7, 0, time.UTC), members: []string{"app:1"}, stable: -1}
	d.reopen(nil)
	return d
}

// reopen replaces the observer by a new one.
func (d *day) reopen(recorded *admin.Snapshot) {
	d.w, d.first, d.last = newWorld(kclient.Config{}), map[admin.FindingKind]int{}, nil
	w := d.w
	w.Observed, w.TopicsAt, w.quorum.controller, w.recorded = d.now, d.now, 1, recorded
	b := w.Broker(1)
	b.Registered, b.Answered, b.LogBytes = true, d.now, 0
	t := w.Topic("orders")
	t.MinISR, t.Retention = 1, admin.Retention{Known: true, Time: 24 * time.Hour, Bytes: -1}
	for i := range int32(3) {
		p := partitionOf(t, i)
		p.Leader, p.LeaderEpoch, p.Replicas, p.ISR = 1, 1, []int32{1}, []int32{1}
	}
}

// play lets seconds pass. step changes the cluster before each reading.
func (d *day) play(seconds int, step func(*day)) {
	for range seconds {
		d.second, d.now = d.second+1, d.now.Add(time.Second)
		step(d)
		d.read()
	}
}

func (d *day) read() {
	w := d.w
	g := admin.Group{ID: "billing", Type: admin.Classic, State: "Empty", IsStandalone: d.isStandalone}
	offsets := groupoffsets.Commits{Offsets: map[admin.TopicPartition]int64{}}
	for i, id := range slices.Sorted(slices.Values(d.members)) {
		client, _, _ := strings.Cut(id, ":")
		g.State, g.Members = "Stable", append(g.Members, admin.Member{ID: id, ClientID: client})
		if i == 0 {
			g.Members[0].Assigned = map[string][]int32{"orders": {0, 1, 2}}
		}
	}
	for i, offset := range d.committed {
		if offset >= 0 {
			offsets.Offsets[admin.TopicPartition{Topic: "orders", Partition: int32(i)}] = offset
		}
	}
	g.Partitions = groupoffsets.LagOf(offsets, g.Members)
	w.groupHistory.Apply(1, []admin.Group{g}, true, d.now)
	for i := range int32(3) {
		w.applyOffset("orders", i, latest, d.end[i], d.now)
		w.applyOffset("orders", i, earliest, d.start[i], d.now)
	}
	if d.stable >= 0 {
		w.transactions.ApplyStable(admin.TopicPartition{Topic: "orders"}, d.stable, d.now)
	}
	for _, s := range w.groupHistory.ProbesDue(d.now)[1] {
		switch p := w.backlog.Probes[s.Position]; {
		case s.Partition == 0 && d.stable >= 0 && s.From >= d.stable:
			p.State = admin.NextBlocked
		case d.markers && s.From == d.end[s.Partition]-1:
			p.State, p.Offset = admin.NextNone, d.end[s.Partition]
		default:
			p.State = admin.NextFound
		}
	}
	w.resume(d.now)
	w.partitionHistory.ClosePeriods()
	s := w.snapshot(d.now)
	w.judgement = findings.Judge(s, w.judgement)
	s.Judgement = w.judgement
	for _, f := range s.Judgement.Findings {
		if _, ok := d.first[f.Kind]; !ok {
			d.first[f.Kind] = d.second
		}
	}
	d.events = append(
		d.events, slices.DeleteFunc(diff.Between(d.last, s), func(e admin.Event) bool { return e.Kind() != admin.KindFinding })...,
	)
	d.last = s
}

func (d *day) write(n int64) {
	for i := range d.end {
		d.end[i] += n
	}
}

// commitEvery commits everything at an interval.
func (d *day) commitEvery(seconds int) {
	if d.second%seconds == 0 {
		d.committed = d.end
	}
}

func healthy(d *day) { d.write(10); d.commitEvery(5) }

func (d *day) finding(t *testing.T, kind admin.FindingKind, subject string) *admin.Finding {
	t.Helper()
	f := d.last.Judgement.Find(kind, subject)
	if f == nil {
		t.Fatalf("after %d s, %s is not %s: %+v", d.second, subject, kind, d.last.Judgement)
	}
	return f
}

func TestHealthyApplicationsCauseNoFinding(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]func(*day){
		"a consumer that keeps up":    healthy,
		"an idle topic":               func(*day) {},
		"Kafka Streams":               func(d *day) { d.write(10); d.commitEvery(30) },
		"a marker after the last one": func(d *day) { d.markers, d.end, d.committed = true, [3]int64{8, 8, 8}, [3]int64{7, 7, 7} },
		"a deleted marker":            func(d *day) { d.start, d.end, d.committed = [3]int64{8, 8, 8}, [3]int64{8, 8, 8}, [3]int64{7, 7, 7} },
		"a job every minute": func(d *day) {
			d.write(10)
			if d.members = nil; d.second%60 < 10 {
				d.members = []string{fmt.Sprint("job:a", d.second/60), fmt.Sprint("job:b", d.second/60)}[:1+min(d.second%60/3%3, 1)]
				if d.second%60 > 4 {
					d.commitEvery(3)
				}
			}
		},
		"a backlog, one partition after the other": func(d *day) {
			d.end = [3]int64{4000, 4000, 4000}
			if i := d.second / 401; i < 3 {
				d.committed[i] = min(4000, int64(d.second-400*i)*10)
			}
		},
		"a rolling restart": func(d *day) {
			healthy(d)
			d.members = nil
			for i := range 12 {
				d.members = append(d.members, fmt.Sprint("app:", i, d.second > 60+10*i))
			}
		},
		"scaling up and down": func(d *day) {
			healthy(d)
			d.members = nil
			for i := range max(1, 8-max(d.second/15-8, 8-d.second/15)) {
				d.members = append(d.members, fmt.Sprint("app:", i))
			}
		},
		"a few records, mostly in one partition": func(d *day) {
			d.end[0] += 4
			d.end[1] += int64(d.second % 5 / 4)
			d.commitEvery(5)
		},
		"records without keys": func(d *day) { d.end[d.second/100%3] += 8; d.commitEvery(5) },
		"records that are deleted after each commit": func(d *day) {
			d.write(10)
			if d.committed = d.start; d.second > 1 {
				d.start = d.end // the start is read after the commit
			}
		},
		"short transactions": func(d *day) {
			healthy(d)
			d.stable = int64(d.second/20) * 200
			d.committed[0] = min(d.committed[0], d.stable)
		},
	} {
		d := newDay()
		d.play(700, step)
		if len(d.first) > 0 {
			t.Errorf("%s: findings after these seconds: %v", name, d.first)
		}
	}
}

func stuckAt(offset int64) func(*day) {
	return func(d *day) { healthy(d); d.committed[1] = min(d.committed[1], offset) }
}

func TestAStuckPartitionIsFoundWithinAMinute(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.play(160, stuckAt(1000))
	f := d.finding(t, admin.Stuck, "billing")
	if f.Summary != "orders/1 at offset 1000, on member app" || !f.Urgent || d.now.Sub(f.Since).Round(10*time.Second) != time.Minute {
		t.Errorf("%+v", f)
	}
	if behind := d.last.Groups[0].Partitions[1].Delay(); behind < 59*time.Second || behind > 61*time.Second {
		t.Errorf("%s behind, want a minute", behind)
	}
	d.w.Broker(1).Error = "did not answer"
	d.play(2, stuckAt(1000))
	d.w.Broker(1).Error = ""
	d.play(200, func(d *day) { stuckAt(1000)(d); d.start[1] = 1000 })
	d.members = nil // to skip the record
	d.play(20, func(d *day) { d.write(10) })
	d.finding(t, admin.Stuck, "billing")
	d.members = []string{"app:2"}
	d.play(10, healthy)
	if len(d.events) != 2 || d.events[0].Words().New != "stuck" || d.events[1].Words().Old != "stuck" {
		t.Errorf("the timeline has %+v", d.events)
	}
	delete(d.first, admin.Stuck) // the repaired failure must not count as the group's rhythm
	d.play(60, stuckAt(d.committed[1]))
	d.finding(t, admin.Stuck, "billing")
}

// Many groups are read every 8 s, and a timer is never exact.
func TestAnEarlyReadingDoesNotDelayAStuckFinding(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.play(100, stuckAt(1000))
	for range time.Minute / slowestGroups {
		d.now = d.now.Add(slowestGroups - time.Second - 10*time.Millisecond)
		d.play(1, func(d *day) { d.write(80); d.committed[0], d.committed[2] = d.end[0], d.end[2] })
	}
	d.finding(t, admin.Stuck, "billing")
}

func TestANewObserverContinuesTheRecording(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.play(400, stuckAt(1000))
	since := d.finding(t, admin.Stuck, "billing").Since
	d.reopen(d.last)
	d.play(1, stuckAt(1000))
	if still := d.last.Groups[0].Partitions[0].Trend.Still; still > 10*time.Second {
		t.Errorf("a partition that moves has had no commit for %s", still)
	}
	d.play(2, stuckAt(1000))
	p := d.last.Groups[0].Partitions[1]
	words, _ := predict.OutlookOfPartition(&d.last.Groups[0], &p).Words()
	if !strings.HasPrefix(words, "no commit for 5 min") || !d.finding(t, admin.Stuck, "billing").Since.Equal(since) {
		t.Errorf("%s, %+v", words, d.last.Judgement)
	}
}

func TestDeletedRecordsAreNoRecovery(t *testing.T) {
	t.Parallel()
	d := newDay()
	slow := func(d *day) { d.write(10); d.committed = d.end; d.committed[0] = int64(d.second) }
	d.play(100, slow)
	d.start[0] = 600
	d.play(16, slow)
	g := d.last.Groups[0]
	if words, worse := predict.OutlookOfGroup(&g).Words(); g.Missed != 484 || words != "484 missed" || !worse {
		t.Errorf("missed %d: %s", g.Missed, words)
	}
	d.play(60, healthy) // the consumer resets its offset
	if f := d.finding(t, admin.Losing, "billing"); f.Summary != "484 records were deleted before it committed them" || !f.Urgent {
		t.Errorf("%+v", f)
	}
	if d.play(900, healthy); len(d.last.Judgement.Findings) > 0 {
		t.Errorf("long afterwards: %+v", d.last.Judgement.Findings)
	}
}

func TestTroubleIsFound(t *testing.T) {
	t.Parallel()
	half := func(d *day) {
		d.write(10)
		d.committed = [3]int64{d.end[0] / 2, d.end[1] / 2, d.end[2] / 2}
	}
	for _, c := range []struct {
		kind    admin.FindingKind
		subject string
		seconds int
		step    func(*day)
		want    string
	}{
		{admin.Behind, "billing", 180, half, "s more each minute"},
		{admin.Losing, "billing", 180, func(d *day) {
			d.w.Topic("orders").Retention.Time = time.Hour
			half(d)
		}, "unread records of orders/0 may be deleted in 58 min"},
		{admin.Unconsumed, "billing", 800, func(d *day) {
			if d.write(10); d.second <= 700 {
				d.commitEvery(5)
			} else {
				d.members = nil
			}
		}, "has not read orders for 1 min"},
		{admin.Restless, "billing", 60, func(d *day) {
			if healthy(d); d.second%10 < 5 {
				d.members = []string{"app:1", fmt.Sprint("web:", d.second/10)}
			} else {
				d.members = d.members[:1]
			}
		}, "web left and joined 5 times"},
		{admin.Hot, "orders", 100, func(d *day) { d.end[2] += 90; healthy(d) }, "partition 2 gets 10 times the records of the others"},
		{admin.Hanging, "orders/0", 200, func(d *day) { healthy(d); d.stable, d.committed[0] = 50, min(d.committed[0], 50) }, "open since offset 50, and hides 1,950 records from billing"},
	} {
		d := newDay()
		d.play(c.seconds, c.step)
		if f := d.finding(t, c.kind, c.subject); !strings.Contains(f.Summary, c.want) {
			t.Errorf("%s: %s, want %s", c.kind, f.Summary, c.want)
		}
		if _, ok := d.first[admin.Stuck]; ok || c.kind == admin.Hanging && len(d.first) > 1 {
			t.Errorf("%s: the group was blamed, too: %v", c.kind, d.first)
		}
	}
}

func TestSnapshotsShareGroupsThatAreReadRarely(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.w.groupHistory.Every = slowestGroups
	d.play(5, healthy)
	read := d.w.snapshot(d.now)
	if later := d.w.snapshot(d.now.Add(100 * time.Millisecond)); !admin.SameGroups(read, later) {
		t.Error("nothing has changed, but the groups were copied")
	}
	d.w.applyOffset("orders", 1, latest, d.end[1]+7, d.now.Add(200*time.Millisecond))
	if later := d.w.snapshot(d.now.Add(300 * time.Millisecond)); later.Groups[0].Lag != 7 || read.Groups[0].Lag != 0 {
		t.Errorf("the lag was %d, and is %d after a new end; want 0 and 7", read.Groups[0].Lag, later.Groups[0].Lag)
	}
	delete(d.w.Groups, "billing")
	if later := d.w.snapshot(d.now.Add(time.Second)); len(later.Groups) != 0 {
		t.Errorf("a deleted group stays: %+v", later.Groups)
	}
}

func TestStuckPartitionOfGoneMemberIsNamedWithoutExcuse(t *testing.T) {
	t.Parallel()
	d := newDay()
	d.play(10, healthy)
	stuck := d.committed[2]
	d.play(70, func(d *day) { healthy(d); d.committed[2] = stuck })
	d.members = nil
	d.play(8, func(d *day) { d.write(10) })

	got := d.finding(t, admin.Unconsumed, "billing").Summary
	if !strings.HasPrefix(got, "no member is left; orders/2 has had no commit for 1 min") || strings.Contains(got, "harmless") {
		t.Errorf("8 s after the last commit in the other partitions: %s", got)
	}
}
