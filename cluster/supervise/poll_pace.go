package supervise

import (
	"slices"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/sleep"
)

// restingPollEvery is the time between two polls while the system reports every change of the nodes' processes.
const restingPollEvery = time.Second

// untilPoll returns the time to the next poll. Polls coincide with the observer's refreshes, which saves wake-ups.
func (s *Supervisor) untilPoll() time.Duration {
	if s.childChanged == nil || slices.ContainsFunc(s.local(), s.needsPolls) {
		return sleep.UntilMultiple(host.PollEvery)
	}
	return sleep.UntilMultiple(restingPollEvery)
}

// isResting reports whether a regular poll can omit the processes: all of them serve, and the system reports their changes.
func (s *Supervisor) isResting() bool {
	return s.childChanged != nil && !slices.ContainsFunc(s.local(), func(m *member) bool {
		return s.needsPolls(m) || m.State != cluster.Serving
	})
}

// needsPolls reports whether a node was adopted, or has a log that the supervisor must limit.
func (s *Supervisor) needsPolls(m *member) bool {
	if m.Process.IsZero() {
		return false
	}
	return !m.child || s.spec.Settings[m.Name][cluster.RunSetting] != ""
}
