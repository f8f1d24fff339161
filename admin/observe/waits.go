package observe

import "time"

// waits measures how long records wait for a commit in one partition. That separates a consumer that is stuck from one
// that commits rarely.
type waits struct {
	read      time.Time // of the last measurement
	committed int64
	was       condition

	held      time.Duration // see [admin.Trend.Held]
	longest   time.Duration
	confirmed time.Time // when a wait was last about as long as longest
	span      time.Duration
	commitAt  time.Time
}

// condition says whether a member could commit in a partition.
type condition int

const (
	nothingToRead condition = iota
	noReader                // the wait pauses, because a consumer that crashes on a record is absent in between
	readable
)

// note adds a measurement. restarted reports that a member has just joined the group.
func (w *waits) note(at time.Time, committed int64, now condition, restarted bool) {
	if w.was == readable {
		w.held += min(at.Sub(w.read), quarter) // nothing is known about a longer pause
	}
	if !w.read.IsZero() && committed != w.committed {
		// A restart or a skipped record ends a failure, whose length says nothing about the consumer's rhythm.
		repaired := restarted || now == noReader && committed <= w.committed+1
		forgotten := at.Sub(w.confirmed) > 6*w.longest+5*time.Minute
		switch {
		case repaired && w.held > quarter:
		case forgotten || w.held > w.longest:
			w.longest, w.confirmed = w.held, at
		case 2*w.held >= w.longest:
			w.confirmed = at
		}
		if !w.commitAt.IsZero() {
			w.span = min(w.span+at.Sub(w.commitAt), time.Hour)
		}
		w.held, w.commitAt = 0, at
	}
	if now == nothingToRead {
		w.held = 0
	}
	w.read, w.committed, w.was = at, committed, now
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

// note adds a measurement. empty reports that no record was unread.
func (l *loss) note(at time.Time, committed, start int64, empty bool) {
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
		l.gap = max(0, start-committed)
	}
}
