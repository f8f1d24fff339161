package history

import (
	"slices"
	"time"

	"kdrill/admin"
)

// A fetch or a search by time in a tiered topic may read an object store, which is slow and billed. Its old records do not change,
// so each fact about them is read once.

// remoteRetryAfter is the pause after probes that got nothing. The broker may have read the object store all the same.
const remoteRetryAfter = 5 * time.Minute

// PostponeFruitless delays the remote searches of a request if none has advanced. A broker may serve only one of them at a time.
func (h *Backlog) PostponeFruitless(searches []Search, results map[admin.Position]Probe, now time.Time) {
	hasAdvanced := func(s Search) bool {
		result := results[s.Position]
		return s.IsRemote && (result.State == admin.NextFound || result.Offset > s.From)
	}
	if slices.ContainsFunc(searches, hasAdvanced) {
		return
	}
	for _, s := range searches {
		if known := h.Probes[s.Position]; known != nil && s.IsRemote && known.State != admin.NextBlocked {
			known.notBefore = now.Add(remoteRetryAfter)
		}
	}
}
