package observe

import (
	"maps"
	"slices"
	"time"

	"kdrill/internal/background"
)

// failures has the parts of an observation that a bug has stopped, by name. It belongs to the goroutine that owns the world.
type failures map[string]failure

type failure struct {
	err     error
	inARow  int
	retryAt time.Time
}

// forgetFailureAfter is how long a failure is reported after its part could have been tried again. The part may no longer be needed.
const forgetFailureAfter = time.Minute

// note records the result of an attempt.
func (all failures) note(part string, err error) {
	if err == nil {
		delete(all, part)
		return
	}
	inARow := all[part].inARow + 1
	all[part] = failure{err: err, inARow: inARow, retryAt: time.Now().Add(background.Pause(inARow))}
}

// rests reports whether it is too early to try a part again.
func (all failures) rests(part string) bool {
	f, hasFailed := all[part]
	return hasFailed && time.Now().Before(f.retryAt)
}

// attempt calls f, unless its part rests.
func (all failures) attempt(part string, f func()) {
	if !all.rests(part) {
		all.note(part, background.Contain(part, f))
	}
}

// lines returns a line for each current failure.
func (all failures) lines(now time.Time) (lines []string) {
	maps.DeleteFunc(all, func(_ string, f failure) bool { return now.Sub(f.retryAt) > forgetFailureAfter })
	for _, f := range all {
		lines = append(lines, f.err.Error())
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}
