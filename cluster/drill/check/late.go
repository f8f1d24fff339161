package check

import "time"

// lateWait is the wait for the missing records of all cases. Its methods expect the mutex of the state to be held.
type lateWait struct {
	*state
	missing []*SentRecord
	quiet   quietTime
}

// newLateWait collects the records that keep the verdict open. The wait does not count the time of later cases, whose restarts may
// have reset the program's timers.
func newLateWait(s *state) *lateWait {
	w := &lateWait{state: s}
	for _, e := range gatherEvidence(&s.history) {
		if e.owner > 0 && e.applyRules().Pending > 0 {
			w.missing = append(w.missing, filter(e.missing(), e.mayArriveLate)...)
		}
	}
	return w
}

// isOver also records the wait in the history.
func (w *lateWait) isOver(now time.Time) bool {
	if missing := filter(w.missing, w.isMissing); len(missing) < len(w.missing) {
		w.missing = missing
		w.quiet.restart(now)
	}
	w.quiet.advance(w.reading.began)
	wait := &Wait{Ended: now, Quiet: w.quiet.total, Limit: w.pace.lateLimit()}
	if w.reading.problem != nil && now.Sub(w.reading.began) > w.pace.stallLimit() {
		wait.Unreadable = w.reading.problem.Error()
	}
	w.history.LateWait = wait
	return len(w.missing) == 0 || wait.timedOut() || wait.Unreadable != ""
}
