package recovery

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/internal/human"
)

const (
	// heartbeatEvery is how often the tracker wakes during a fault. Snapshots may be rarer, so they cannot show that it was held up.
	heartbeatEvery = time.Second
	// heldUpAfter is the time without a heartbeat or a snapshot that counts as a gap in the recording.
	heldUpAfter = 4 * time.Second
	// backlogTime is how long an observer needs to read the changes that it has missed.
	backlogTime = 2 * time.Second
)

func (t *Tracker) scheduleHeartbeat() {
	if t.heartbeat == nil && slices.ContainsFunc(t.clocks, (*Clock).Open) {
		t.heartbeat = time.After(heartbeatEvery)
	}
}

// noteAwake records a gap if the tracker was held up during a fault. It publishes no further answer to that fault, because a console may
// have seen more.
func (t *Tracker) noteAwake(now time.Time) {
	now = now.Round(0) // the monotonic clock stops while the computer sleeps
	previous := t.awakeAt
	t.awakeAt = later(previous, now)
	wasMissed := func(c *Clock) bool { return c.Open() && now.Sub(later(previous, c.Fault.At)) > heldUpAfter }
	if previous.IsZero() || !slices.ContainsFunc(t.clocks, wasMissed) {
		return
	}
	t.publishesFrom = now
	note := "was interrupted for up to " + human.Age(now.Sub(previous)) + ": its process was held up"
	t.supervisor.Record(cluster.Event{At: now, Kind: admin.KindObserver, Subject: admin.RecordingInterrupted, Note: note})
}

// doubtGap marks the durations that rest on a change which was only noticed after a gap.
func (a *Account) doubtGap() {
	if a.GapUntil.IsZero() {
		return
	}
	isLate := func(at time.Time) bool { return at.Sub(a.GapUntil).Abs() < backlogTime }
	failures := a.Outages.OfUsers().Where(func(s *outage.Span) bool { return s.Condition.Fails() }).Periods()
	for _, p := range failures {
		a.Answer.IsPartial = a.Answer.IsPartial || isLate(p.From)
		a.Answer.IsEndUnseen = a.Answer.IsEndUnseen || isLate(p.To)
	}
	a.Answer.IsPartial = a.Answer.IsPartial || len(failures) == 0
}
