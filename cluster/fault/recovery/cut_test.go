package recovery

import (
	"context"
	"iter"
	"slices"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/internal/testkit/synctest"
)

func TestWhatAFollowerCutsOffIsReadFromItsLog(t *testing.T) {
	const apache = `[2026-12-17 10:16:22,801] INFO [UnifiedLog partition=`
	const embedded = `time=2026-12-17T10:16:22.801Z level=INFO msg="follower diverged: its end is cut off" `
	const fromOffset = "my-orders/12: records from offset 1000 on"
	for line, want := range map[string]string{
		embedded + `partition=orders/0 from=50 to=0 hw=0`:                                                      "orders/0: 50 records",
		embedded + `partition=../x from=50 to=0 hw=0`:                                                          "",
		apache + `my-orders-12, dir=/data] Truncating to offset 1000 (kafka.log.UnifiedLog)`:                   fromOffset,
		apache + `orders-0, dir=/data] Truncating to 1000 has no effect as the largest offset in the log is 9`: "",
		apache + `__cluster_metadata-0, dir=/data] Truncating to offset 1000 (kafka.log.UnifiedLog)`:           "",
	} {
		got := ""
		if e, ok := newTruncations("broker-1").read(line); ok {
			got = e.Subject + ": " + e.Words().New
		}
		if got != want {
			t.Errorf("%s\ngives %q, want %q", line, got, want)
		}
	}
}

func TestATruncationSaysOnlyWhatTheLogProves(t *testing.T) {
	const (
		own     = `time=2026-12-17T10:16:22.801Z level=INFO msg="follower diverged`
		apache  = `[2026-12-17 10:16:22,801] INFO [UnifiedLog partition=pay-eu-3, dir=/data] Truncating `
		cut     = apache + "to offset 40 (org.apache.kafka.storage.internals.log.UnifiedLog)"
		warning = apache + "pay-eu-3 to offset 40 below high watermark 90 (org.apache.kafka.storage.internals.log.UnifiedLog)"
		details = `" partition=pay-eu/3 from=90 to=40 hw=40`
	)
	const committed = "they include committed records, so writes with acks=all may be lost"
	tests := []struct {
		name  string
		lines []string
		want  string // about the last line
	}{
		{"above a high watermark that may lag", []string{own + ": its end is cut off" + details}, unknownCommit},
		{"a former leader", []string{own + ": its end is cut off, which it had not committed as leader" + details}, uncommitted},
		{"below the high watermark", []string{own + " below its high watermark: committed records are lost" + details}, committed},
		{"Apache without a warning", []string{cut}, unknownCommit},
		{"Apache with a warning", []string{warning, cut}, committed},
		{"a warning counts once", []string{warning, cut, cut}, unknownCommit},
		{"a warning for another partition", []string{strings.ReplaceAll(warning, "eu-3", "eu-4"), cut}, unknownCommit},
	}
	for _, test := range tests {
		found := newTruncations("broker-2")
		got := ""
		for _, line := range test.lines {
			e, _ := found.read(line)
			got = e.Words().Note
		}
		if want := "cut off by broker-2: " + test.want; got != want {
			t.Errorf("%s: %q, want %q", test.name, got, want)
		}
	}
}

// logging is a supervisor in whose logs each node truncates 50 records, and then stays silent.
type logging struct {
	*stage
	found chan string
}

func (l logging) Record(e admin.Event) { l.found <- e.By + ": " + e.Words().New }

func (l logging) Log(ctx context.Context, node string, _ int, _ bool) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		yield(`time=2026-03-01T12:00:00Z level=INFO msg="started"`, nil)
		yield(`time=2026-03-01T12:00:01Z level=INFO msg="follower diverged" partition=orders/0 from=50 to=0`, nil)
		<-ctx.Done()
		l.found <- node + " is closed"
	}
}

func TestTheLogsOfBrokersAreReadOnceAndOnlyDuringAFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := logging{newStage(t, ""), make(chan string, 100)}
		tracker := NewTracker(l, l.tracker.log)
		const truncated = "broker-1: 50 records, broker-2: 50 records, broker-3: 50 records"
		const closed = "broker-1 is closed, broker-2 is closed, broker-3 is closed"
		for i, step := range []struct {
			isOpen bool
			want   string
		}{{false, ""}, {true, truncated}, {true, ""}, {false, closed}, {true, truncated}, {false, closed}} {
			tracker.readLogs(t.Context(), step.isOpen)
			synctest.Wait()

			var got []string
			for len(l.found) > 0 {
				got = append(got, <-l.found)
			}
			if slices.Sort(got); strings.Join(got, ", ") != step.want {
				t.Errorf("step %d: got %q, want %q", i, got, step.want)
			}
		}
	})
}

func TestTheStepsOfOneTruncationAddUp(t *testing.T) {
	log := newTruncations("broker-1")
	for _, step := range [][3]string{
		{"00.100", "from=130 to=100", "30 records"},
		{"00.110", "from=100 to=80", "50 records"},
		{"09.000", "from=80 to=75", "5 records"},
	} {
		e, _ := log.read("time=2026-03-01T12:00:" + step[0] + `Z level=INFO msg="follower diverged" partition=orders/0 ` + step[1])
		if e.Words().New != step[2] {
			t.Errorf("%s: got %q, want %q", step[1], e.Words().New, step[2])
		}
	}
}
