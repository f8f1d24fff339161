package history

import (
	"slices"
	"time"

	"kdrill/admin"
)

// pace measures how fast a group advances in a partition. A consumer does not report its position between two commits,
// so only the distance between commits reveals its speed.
type pace struct {
	offset  int64
	read    time.Time // of the last measurement
	changes []commit  // observed commits, oldest first
	still   bool      // no record was unread in the last two measurements
}

type commit struct {
	at     time.Time
	offset int64
	slack  time.Duration // since the measurement before: the commit may have happened that much earlier
}

// over is the period that a pace covers.
const over = 45 * time.Second

// note adds a measurement. For the first one, the time of the commit is unknown.
func (p *pace) note(at time.Time, lag, committed int64, first bool) {
	p.still = !first && lag == 0 && committed == p.offset
	switch {
	case first || committed < p.offset: // the offset was reset to an earlier one
		p.changes = nil
	case committed > p.offset:
		p.changes = append(p.changes, commit{at, committed, at.Sub(p.read)})
		for len(p.changes) > 2 && at.Sub(p.changes[0].at) > over && p.isPreciseFrom(p.changes[1], at) {
			p.changes = slices.Delete(p.changes, 0, 1)
		}
	}
	p.offset, p.read = committed, at
}

// isPreciseFrom reports whether the time from a commit to one that is observed now is long for the slack of both.
func (p *pace) isPreciseFrom(first commit, now time.Time) bool {
	slack := max(first.slack, min(now.Sub(p.read), QuarterMinute))
	return 5*slack <= max(now.Sub(first.at), over/2)
}

// perSecond returns the speed, or -1 before two commits were observed, unless no record is unread. It decreases when a
// commit is overdue.
func (p *pace) perSecond(now time.Time) float64 {
	n := len(p.changes)
	if n < 2 {
		if p.still {
			return 0
		}
		return -1
	}
	first, last := p.changes[0], p.changes[n-1]
	elapsed := last.at.Sub(first.at)
	if elapsed < first.slack && first.slack > 2*time.Second { // the speed could be several times too high
		return -1
	}
	usual, idle := elapsed/time.Duration(n-1), now.Sub(last.at)
	if idle > max(2*usual, admin.TrendOver) {
		return 0
	}
	return float64(last.offset-first.offset) / (elapsed + max(0, idle-2*usual)).Seconds()
}
