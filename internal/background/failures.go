package background

import (
	"maps"
	"slices"
	"time"
)

// Failures has the parts of a lasting job that a bug has stopped, by name. It belongs to one goroutine.
type Failures map[string]failure

type failure struct {
	err     error
	inARow  int
	retryAt time.Time
}

// forgetFailureAfter is how long a failure is reported after its part could have been tried again. The part may no longer be needed.
const forgetFailureAfter = time.Minute

// Note records the result of an attempt.
func (all Failures) Note(part string, err error) {
	if err == nil {
		delete(all, part)
		return
	}
	inARow := all[part].inARow + 1
	all[part] = failure{err: err, inARow: inARow, retryAt: time.Now().Add(Pause(inARow))}
}

// Rests reports whether it is too early to try a part again.
func (all Failures) Rests(part string) bool {
	f, hasFailed := all[part]
	return hasFailed && time.Now().Before(f.retryAt)
}

// Attempt calls f, unless its part rests.
func (all Failures) Attempt(part string, f func()) {
	if !all.Rests(part) {
		all.Note(part, Contain(part, f))
	}
}

// Lines returns a line for each current failure.
func (all Failures) Lines(now time.Time) (lines []string) {
	maps.DeleteFunc(all, func(_ string, f failure) bool { return now.Sub(f.retryAt) > forgetFailureAfter })
	for _, f := range all {
		lines = append(lines, f.err.Error())
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
