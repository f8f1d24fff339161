package observe

import (
	"slices"
	"time"

	"kdrill/admin"
)

// A fetch or a search by time in a tiered topic may read an object store, which is slow and billed. Its old records do not change,
// so each fact about them is read once.

// remoteRetryAfter is the pause after probes that got nothing. The broker may have read the object store all the same.
const remoteRetryAfter = 5 * time.Minute

// postponeFruitless delays the remote searches of a request if none has advanced. A broker may serve only one of them at a time.
func (h *backlogHistory) postponeFruitless(searches []search, results map[admin.Position]probe, now time.Time) {
	hasAdvanced := func(s search) bool {
		result := results[s.Position]
		return s.isRemote && (result.state == admin.NextFound || result.offset > s.from)
	}
	if slices.ContainsFunc(searches, hasAdvanced) {
		return
	}
	for _, s := range searches {
		if known := h.probes[s.Position]; known != nil && s.isRemote && known.state != admin.NextBlocked {
			known.notBefore = now.Add(remoteRetryAfter)
		}
	}
}
