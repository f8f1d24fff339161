package recovery

import (
	"context"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/internal/lazy"
)

// A follower truncates its log where it differs from the leader's. This is visible only in the log of the follower:
//
//	time=… level=INFO msg="follower diverged: its end is cut off" partition=orders/0 from=50 to=0 hw=0
//	[…] INFO [UnifiedLog partition=orders-0, dir=…] Truncating to offset 0 (kafka.log.UnifiedLog)
//
// If the records were committed, Kafka 4.3 warns before that line. Kafka 3.9 never does: it compares with the high watermark that the
// truncation has already lowered.
//
//	[…] WARN [UnifiedLog partition=orders-0, dir=…] Truncating orders-0 to offset 0 below high watermark 50
var (
	ownCut        = lazy.Regexp(`time=(\S+) .*msg="follower diverged[^"]*" partition=([\w.-]{1,249}/\d{1,9}) from=(\d{1,18}) to=(\d{1,18})`)
	apacheCut     = lazy.Regexp(`partition=([\w.-]{1,249})-(\d{1,9}), dir=[^\]]*\] Truncating to offset (\d{1,18})\b`)
	apacheWarning = lazy.Regexp(`\] Truncating ([\w.-]{1,249})-(\d{1,9}) to offset (\d{1,18}) below high watermark`)
)

// What a broker's log says about truncated records for which it has no warning. They may still have been committed, because the high
// watermark of a follower or a restarted broker lags.
const (
	uncommitted   = "it wrote them as leader, and had not acknowledged them with acks=all"
	unknownCommit = "unknown whether they were committed; a cut is usual after a change of leader, and a loss after an unclean election"
)

// truncations finds the truncations in the log of one broker.
type truncations struct {
	broker string
	warned map[string]string  // by partition, the offset in a warning of Apache's broker whose truncation has not been logged yet
	latest map[string]offsets // by partition
}

// offsets are the ends of a log before and after a truncation.
type offsets struct {
	from, to int64
	at       time.Time
}

func newTruncations(broker string) *truncations {
	return &truncations{broker: broker, warned: map[string]string{}, latest: map[string]offsets{}}
}

// read returns the event of the next line. ok is false for all other lines.
func (t *truncations) read(line string) (e admin.Event, ok bool) {
	switch {
	case strings.Contains(line, "follower diverged"):
		return t.readOwn(line)
	case strings.Contains(line, "] Truncating "):
		return t.readApache(line)
	}
	return e, false
}

func (t *truncations) readOwn(line string) (e admin.Event, ok bool) {
	m := ownCut().FindStringSubmatch(line)
	if m == nil {
		return e, false
	}
	from, _ := strconv.ParseInt(m[3], 10, 64)
	to, _ := strconv.ParseInt(m[4], 10, 64)
	doubt := unknownCommit
	if strings.Contains(line, "had not committed as leader") {
		doubt = uncommitted
	}
	at, _ := time.Parse(time.RFC3339, m[1])
	if step := t.latest[m[2]]; step.to == from && at.Sub(step.at) < time.Second { // a follower may need one step for each leader epoch
		from = step.from
	}
	t.latest[m[2]] = offsets{from, to, at}
	e = t.event(m[2], admin.LogTruncated{Records: from - to, IsCommitted: strings.Contains(line, "below its high watermark")}, doubt)
	e.At = at
	return e, from > to
}

func (t *truncations) readApache(line string) (e admin.Event, ok bool) {
	if m := apacheWarning().FindStringSubmatch(line); m != nil {
		t.warned[m[1]+"/"+m[2]] = m[3]
		return e, false
	}
	m := apacheCut().FindStringSubmatch(line)
	if m == nil || m[1] == "__cluster_metadata" {
		return e, false
	}
	partition := m[1] + "/" + m[2]
	d := admin.LogTruncated{Which: "records from offset " + m[3] + " on", IsCommitted: t.warned[partition] == m[3]}
	delete(t.warned, partition)
	return t.event(partition, d, unknownCommit), true
}

// event completes a truncation. doubt is its explanation unless the records are known to be committed.
func (t *truncations) event(partition string, d admin.LogTruncated, doubt string) admin.Event {
	if d.Why = "cut off by " + t.broker; !d.IsCommitted {
		d.Why += ": " + doubt
	}
	return admin.Event{Subject: partition, By: t.broker, Detail: d}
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
		background.Go(func() {
			background.Retry(ctx, "the search for truncations", func() { t.recordTruncations(ctx, n.Name) })
		})
	}
}

func (t *Tracker) recordTruncations(ctx context.Context, broker string) {
	found := newTruncations(broker)
	for line, err := range t.supervisor.Log(ctx, broker, 0, true) {
		if e, ok := found.read(line); ok && err == nil {
			t.supervisor.Record(e)
		}
	}
}
