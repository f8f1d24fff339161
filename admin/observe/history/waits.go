package history

import (
	"time"

	"kdrill/admin"
)

// waits measures how long records wait for a commit in one partition. That separates a consumer that is stuck from one
// that commits rarely.
type waits struct {
	admin.Rhythm
	last     waitReading
	restored bool // last comes from another observer

	held      time.Duration // see [admin.Trend.Held]
	longest   time.Duration
	confirmed time.Time // when a wait was last about as long as longest
	span      time.Duration
	commitAt  time.Time
	repeats   int // of the last step
}

// waitReading is one measurement of a partition.
type waitReading struct {
	at        time.Time
	committed int64
	unread    int64
	delay     time.Duration // -1 unknown
	condition condition
	restarted bool // a member has just joined the group
	isJump    bool // the offset has changed without evidence of a consumer
}

// condition says whether a member could commit in a partition.
type condition int

const (
	nothingToRead condition = iota
	noReader                // the wait pauses, because a consumer that crashes on a record is absent in between
	readable
)

// note adds a measurement.
func (w *waits) note(now waitReading) {
	gap := max(0, now.at.Sub(w.last.at))
	moved := !w.last.at.IsZero() && now.committed != w.last.committed
	switch {
	case w.last.condition != readable, moved && gap > QuarterMinute:
	case w.restored && now.condition == readable: // the time between two runs of a command
		w.held += gap
	default: // the own readings pause while a coordinator is unavailable, which is not the group's fault
		w.held += min(gap, QuarterMinute)
	}
	if moved && !now.isJump {
		w.noteCommit(now, gap)
	}
	if now.condition == nothingToRead || now.isJump {
		w.held = 0
	}
	w.Fresh = w.Commits > 0 && now.at.Sub(w.commitAt) < QuarterMinute
	w.last = now
	w.restored = false
}

// noteCommit learns from a commit, which happened within gap before the reading.
func (w *waits) noteCommit(now waitReading, gap time.Duration) {
	w.learnWait(now, gap)
	w.learnPromptness(now, gap)
	switch {
	case gap < w.Slack/4: // rare readings have shown nothing about shorter waits
		w.span = 0
	case !w.commitAt.IsZero():
		w.span = min(w.span+now.at.Sub(w.commitAt), time.Hour)
	}
	w.Slack = 0
	if gap > QuarterMinute {
		w.Slack = gap.Round(time.Second)
	}
	if step := now.committed - w.last.committed; step > 0 && w.last.committed >= 0 {
		w.learnUnit(step)
		w.Step = step
	}
	w.Usual = max(0, w.last.delay).Truncate(QuarterMinute)
	w.Commits = min(w.Commits+1, admin.EnoughCommits)
	w.held = 0
	w.commitAt = now.at
}

// learnUnit finds the number of records after which the consumer commits. If it commits exactly that many, the number divides all
// steps. Others commit all records that they have once there are enough, so a delay makes one step a little longer. Such a step
// must not erase a known number. If it came first, equal steps restore the number.
func (w *waits) learnUnit(step int64) {
	const minRepeats = 2
	w.repeats++
	if step != w.Step {
		w.repeats = 0
	}
	isKnown := w.Commits >= admin.EnoughCommits-1
	switch {
	case w.repeats >= minRepeats:
		w.Unit = step
	case !isKnown || step < w.Unit || step >= 2*w.Unit:
		w.Unit = gcd(w.Unit, step)
	}
}

// learnWait updates the longest wait. The length of a failure says nothing about the consumer's rhythm.
func (w *waits) learnWait(now waitReading, gap time.Duration) {
	wait := w.held
	if gap > RecordedLately {
		wait = max(wait, w.last.delay)
	}
	// A group that kept up committed about when its oldest unread record arrived. A pause of the readings since then is not its wait.
	if keptUp := w.last.delay >= 0 && w.last.delay < gap; keptUp && gap <= QuarterMinute && now.delay > w.last.delay {
		wait = max(0, wait-(now.delay-w.last.delay))
	}
	skipped := now.condition == noReader && now.committed <= w.last.committed+1
	repaired := (now.restarted || skipped) && wait > QuarterMinute
	forgotten := now.at.Sub(w.confirmed) > 6*w.longest+5*time.Minute
	switch {
	case repaired || w.inOutage():
	case forgotten || wait > w.longest:
		w.longest = wait
		w.confirmed = now.at
	case 2*wait >= w.longest:
		w.confirmed = now.at
	}
}

// inOutage reports whether the current wait contradicts a known rhythm.
func (w *waits) inOutage() bool {
	known := w.span >= admin.RhythmAfter && w.Commits >= admin.EnoughCommits
	overdue := w.held >= admin.CommitDeadline(w.longest)
	return known && overdue && w.last.unread > 2*w.Step
}

// learnPromptness forgets a long wait after which the group commits promptly. That wait was an outage, which began
// before the rhythm was known.
func (w *waits) learnPromptness(now waitReading, gap time.Duration) {
	rare := gap > RecordedLately
	prompt := now.delay >= 0 && now.delay < QuarterMinute
	if !prompt || !rare && max(w.held, w.last.delay) > QuarterMinute {
		w.Prompt = 0
		return
	}
	w.Prompt = min(w.Prompt+1, admin.EnoughCommits)
	if (rare || w.Prompt == admin.EnoughCommits) && w.longest >= admin.StuckAfter {
		w.longest = min(w.held, QuarterMinute)
		w.span = 0
	}
}

// restoreWaits returns the measurements of another observer, which read a partition at a time.
func restoreWaits(was *admin.GroupLag, last waitReading) waits {
	w := waits{
		Rhythm: was.Rhythm, last: last, restored: true,
		held: was.Trend.Held, longest: was.Trend.Longest, confirmed: last.at, span: was.Trend.Span,
	}
	switch {
	case was.Rhythm.Fresh:
		w.commitAt = last.at.Add(-max(was.Trend.Held, was.Trend.Still))
	case was.Rhythm.Commits > 0:
		w.commitAt = last.at.Add(-max(was.Trend.Held, QuarterMinute))
	}
	return w
}

func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// loss counts the deleted offsets that a group has jumped over. After the jump, the offsets show no loss any more.
type loss struct {
	committed int64
	step      int64 // of the last commit
	gap       int64 // deleted offsets behind committed
	passed    int64
	at        time.Time
}

// lossKept is how long a jump over deleted offsets is reported.
const lossKept = 15 * time.Minute

// note adds a measurement. deleted counts the unread offsets before the start of the log. empty reports that no record was unread.
func (l *loss) note(at time.Time, committed, deleted int64, empty bool) {
	if at.Sub(l.at) > lossKept {
		l.passed, l.at = 0, time.Time{}
	}
	if step := committed - l.committed; step != 0 {
		// A consumer may have fetched the records before they were deleted. It then continues in its usual steps.
		if l.gap > max(1, 2*l.step) && step >= l.gap {
			l.passed, l.at = l.passed+l.gap, at
		}
		if l.step = 0; l.committed > 0 && step < l.gap || l.committed > 0 && l.gap == 0 {
			l.step = max(step, 0)
		}
	} else if l.gap > 0 {
		l.step /= 2 // it has stopped, so it no longer works through fetched records
	}
	if l.committed, l.gap = committed, 0; committed >= 0 && !empty {
		l.gap = max(0, deleted)
	}
}
