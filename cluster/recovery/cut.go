package recovery

import (
	"context"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/lazy"
)

// A follower truncates its log where it differs from the leader's. This is visible only in the log of the follower:
//
//	time=… level=INFO msg="follower diverged: its end is cut off" partition=orders/0 from=50 to=0 hw=0
//	[…] INFO [UnifiedLog partition=orders-0, dir=…] Truncating to offset 0 (kafka.log.UnifiedLog)
var (
	ownCut    = lazy.Regexp(`time=(\S+) .*msg="follower diverged[^"]*" partition=([\w.-]{1,249}/\d{1,9}) from=(\d{1,18}) to=(\d{1,18})`)
	apacheCut = lazy.Regexp(`partition=([\w.-]{1,249})-(\d{1,9}), dir=[^\]]*\] Truncating to offset (\d{1,18})\b`)
)

// truncation returns the event of a line in a broker's log. ok is false for all other lines.
func truncation(broker, line string) (e admin.Event, ok bool) {
	e = admin.Event{Kind: admin.KindTruncated, Note: "cut off by " + broker + ": at most acknowledged with acks=1"}
	switch {
	case strings.Contains(line, "follower diverged"):
		m := ownCut().FindStringSubmatch(line)
		if m == nil {
			return e, false
		}
		e.At, _ = time.Parse(time.RFC3339, m[1])
		from, _ := strconv.ParseInt(m[3], 10, 64)
		to, _ := strconv.ParseInt(m[4], 10, 64)
		e.Subject, e.New = m[2], human.Plural(int(from-to), "record")
		if strings.Contains(line, "below its high watermark") {
			e.Note = "cut off by " + broker + ": committed records, but the new leader did not have them"
		}
		return e, from > to
	case strings.Contains(line, "] Truncating to offset "):
		m := apacheCut().FindStringSubmatch(line)
		if m == nil || m[1] == "__cluster_metadata" {
			return e, false
		}
		e.Subject, e.New = m[1]+"/"+m[2], "records from offset "+m[3]+" on"
		return e, true
	}
	return e, false
}

// readLogs records truncations while a fault is open. Without a fault, no log is truncated.
func (t *Tracker) readLogs(ctx context.Context, open bool) {
	switch {
	case open == (t.stopLogs != nil):
		return
	case !open:
		t.stopLogs()
		t.stopLogs = nil
		return
	}
	ctx, t.stopLogs = context.WithCancel(ctx)
	for _, n := range t.supervisor.Status().Nodes {
		if n.Role != cluster.Broker {
			continue
		}
		go func() {
			for line, err := range t.supervisor.Log(ctx, n.Name, 0, true) {
				if e, ok := truncation(n.Name, line); ok && err == nil {
					t.supervisor.Record(cluster.Event(e))
				}
			}
		}()
	}
}
