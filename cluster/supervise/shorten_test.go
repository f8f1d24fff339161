package supervise

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// simulatedTimeline is a timeline with a clock of its own.
type simulatedTimeline struct {
	*timeline
	tb testing.TB
	at time.Time
}

func simulateTimeline(tb testing.TB, began time.Time, keep retention) *simulatedTimeline {
	tb.Helper()
	line, err := openTimeline(filepath.Join(tb.TempDir(), cluster.TimelineFile))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = line.close() })
	s := &simulatedTimeline{timeline: line, tb: tb, at: began}
	line.retention = keep
	line.now = func() time.Time { return s.at }
	return s
}

func (s *simulatedTimeline) add(kind, subject string) {
	s.tb.Helper()
	if err := s.append(admin.EventJSON{At: s.at, Kind: kind, Subject: subject, New: strconv.Itoa(s.length)}.Event()); err != nil {
		s.tb.Fatal(err)
	}
}

// rebalance adds events of groups. Each has its number in New.
func (s *simulatedTimeline) rebalance(count int, every time.Duration) {
	s.tb.Helper()
	for i := range count {
		s.at = s.at.Add(every)
		s.add(admin.KindGroup, fmt.Sprintf("job%d", i%10))
	}
}

var smallRetention = retention{age: time.Hour, least: 2 << 10, most: 40 << 10}

func TestTheTimelineKeepsWhatItsRetentionSays(t *testing.T) {
	for name, tt := range map[string]struct {
		every       time.Duration
		least, most int // events of about 87 bytes
	}{
		"a quiet cluster keeps old events": {time.Hour, 23, 35},
		"a busy one keeps an hour":         {20 * time.Second, 180, 240},
		"a flood is limited by size":       {time.Second, 448, 620},
	} {
		t.Run(name, func(t *testing.T) {
			line := simulateTimeline(t, time.Unix(0, 0).UTC(), smallRetention)
			line.rebalance(5000, tt.every)
			all := collect(t, cluster.ReadTimeline(line.path, 0))
			if len(all) < tt.least || len(all) > tt.most || all[0].Words().Note != "older ones were removed" {
				t.Errorf("%d events, the first is %v", len(all), all[0])
			}
			if last := collect(t, cluster.ReadTimeline(line.path, 4998)); len(last) != 2 || last[0].Words().New != "4998" {
				t.Errorf("the numbers have changed: %v", last)
			}
		})
	}
}

func TestAFollowerGetsEachEventOnceAcrossShortenings(t *testing.T) {
	line := simulateTimeline(t, time.Unix(0, 0), smallRetention)
	follower := cluster.NewTimelineReader(line.path, 0)
	defer follower.Close()
	recorded := recording.Of(filepath.Dir(line.path))
	defer recorded.Close()
	next := 0
	for range 100 {
		line.rebalance(30, time.Minute)
		for e, err := follower.Next(); !errors.Is(err, io.EOF); e, err = follower.Next() {
			if err != nil || e.Words().New != strconv.Itoa(next) {
				t.Fatalf("event %d is %v: %v", next, e, err)
			}
			next++
		}
		events, err := recorded.Events()
		if err != nil || len(events) > 100 || events[len(events)-1].Words().New != strconv.Itoa(next-1) {
			t.Fatalf("the recording has %d events: %v", len(events), err)
		}
	}
	if next != 3000 {
		t.Errorf("read %d events", next)
	}
}

func TestOpenFaultsAndIdsSurviveAShortening(t *testing.T) {
	line := simulateTimeline(t, time.Unix(0, 0), smallRetention)
	line.add(admin.KindFault, "broker-1")
	line.add(admin.KindExit, "broker-1")
	line.add(admin.KindFault, "broker-2")
	line.add(admin.KindRecovered, "broker-2")
	line.rebalance(5000, time.Minute)

	again, err := openTimeline(line.path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = again.close() }()
	if !again.isOpen("f1") || again.count != 2 || again.length != 5004 {
		t.Errorf("open: %v, %d faults, %d events", again.faults, again.count, again.length)
	}
	needed := collect(t, cluster.ReadTimeline(line.path, again.firstNeeded))
	if len(needed) > 2*mostCarried || !slices.Equal(kinds(needed[:3]), []string{"fault", "exit", "group"}) {
		t.Errorf("a tracker reads %d events, first %v", len(needed), needed[:3])
	}
	if notice := needed[mostCarried]; notice.Subject != admin.EventsMissed {
		t.Errorf("nothing marks the removed events: %v", notice)
	}
}

func TestALongTimelineOfAnOlderReleaseIsShortenedAtTheStart(t *testing.T) {
	path := filepath.Join(t.TempDir(), cluster.TimelineFile)
	const old = `{"at":"2020-01-01T00:00:00Z","kind":"group","subject":"job","old":"Empty","new":"Stable"}` + "\n"
	const fault = `{"at":"2020-01-01T00:00:00Z","kind":"fault","subject":"broker-1","fault":"f1"}` + "\n" + `{"kind":"down"}` + "\n"
	if err := os.WriteFile(path, append([]byte(fault), slices.Repeat([]byte(old), 100_000)...), 0o600); err != nil {
		t.Fatal(err)
	}
	line, err := openTimeline(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = line.close() }()
	if line.size > usualRetention.least+1000 || line.count != 1 || line.firstNeeded != 100_002 {
		t.Errorf("%d bytes, %d faults, a tracker starts at %d", line.size, line.count, line.firstNeeded)
	}
}

// BenchmarkMonth compares a month of two events a second with its first day. It times what "up" and the first "<" do with the timeline.
func BenchmarkMonth(b *testing.B) {
	steps := map[string]func(*simulatedTimeline) error{
		"up": func(line *simulatedTimeline) error { return (&timeline{path: line.path}).readFaults() },
		"look": func(line *simulatedTimeline) error {
			_, err := recording.Of(filepath.Dir(line.path)).Look(line.at, 0)
			return err
		},
	}
	for b.Loop() {
		day := simulateDays(b, 1)
		month := simulateDays(b, 30)
		b.ReportMetric(float64(month.size)/float64(day.size), "size-ratio")
		for name, step := range steps {
			times := map[*simulatedTimeline][]float64{}
			for _, line := range slices.Repeat([]*simulatedTimeline{day, month}, 20) { // in turns, so that other programs disturb both
				began := processorTime(b)
				if err := step(line); err != nil {
					b.Fatal(err)
				}
				times[line] = append(times[line], (processorTime(b)-began).Seconds()*1000)
			}
			b.ReportMetric(slices.Min(times[day]), "ms/"+name)
			b.ReportMetric(slices.Min(times[month])/slices.Min(times[day]), name+"-ratio")
		}
	}
}

// processorTime returns how long this process has computed. Unlike the clock, it leaves out the time of other programs.
func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// simulateDays returns a timeline with two events a second, and a recording of its last moment.
func simulateDays(b *testing.B, days int) *simulatedTimeline {
	line := simulateTimeline(b, time.Unix(1_780_000_000, 0).UTC(), usualRetention)
	line.rebalance(days*24*60*60*2, time.Second/2)
	writer := recording.NewWriter(filepath.Join(filepath.Dir(line.path), recording.Folder))
	defer writer.Close()
	if err := writer.Add(recording.Moment{Snapshot: &admin.Snapshot{At: line.at}}); err != nil {
		b.Fatal(err)
	}
	return line
}
