package observe

import (
	"time"

	"kdrill/admin/observe/history"
)

// The limits for the records that probes fetch at the quiet pace.
const (
	rationPerMinute = 500_000
	mostSaved       = 200_000
	// A broker sends the first batch whole, which may take the ration of minutes. A group that may be stuck must not wait for that.
	mostOverdrawn = 1_000_000
	leastRequest  = 16 * history.ProbeBytes
)

// fetchRation limits the average traffic of probes.
type fetchRation struct {
	balance int // bytes
	at      time.Time
}

// choose returns the most urgent searches of a single leader that the ration allows now, or none.
func (r *fetchRation) choose(due map[int32][]history.Search, now time.Time) map[int32][]history.Search {
	if !r.at.IsZero() {
		r.balance = min(mostSaved, r.balance+int(now.Sub(r.at).Minutes()*rationPerMinute))
	}
	r.at = now
	var leader int32
	var first []history.Search
	for id, searches := range due {
		if len(searches) > 0 && (first == nil || history.ByUrgency(searches[0], first[0]) < 0) {
			leader = id
			first = searches
		}
	}
	switch {
	case first == nil:
	case r.balance >= leastRequest:
		return map[int32][]history.Search{leader: history.Affordable(first, int32(r.balance))}
	case first[0].Rank == history.RankMayBeStuck && r.balance > -mostOverdrawn:
		return map[int32][]history.Search{leader: history.Affordable(first[:1], leastRequest)}
	}
	return nil
}

// charge subtracts the bytes of a response.
func (r *fetchRation) charge(bytes int) { r.balance -= bytes }
