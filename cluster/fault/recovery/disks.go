package recovery

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/background"
)

// recordLossesOnDisks compares the logs once after each unclean election or loss, as soon as the observer has its own count.
func (t *Tracker) recordLossesOnDisks(status *cluster.Status, last, s *admin.Snapshot) {
	if last == nil || len(s.Truncations) == 0 || status.Attached != nil {
		return
	}

	before := verifiedTruncations(last)
	var news []admin.Truncation
	for at, loss := range verifiedTruncations(s) {
		if was, isKnown := before[at]; !isKnown || was.LeaderEpoch != loss.LeaderEpoch {
			news = append(news, loss)
		}
	}
	if len(news) == 0 {
		return
	}

	slices.SortFunc(news, func(a, b admin.Truncation) int { return a.Compare(b.TopicPartition) })
	background.Go(func() {
		for _, loss := range fault.FindGreaterLosses(status, s, news) {
			t.supervisor.Record(diff.LossEvent(loss))
		}
	})
}

// verifiedTruncations returns the latest truncation of each partition whose former ends the observer has checked.
func verifiedTruncations(s *admin.Snapshot) map[admin.TopicPartition]admin.Truncation {
	latest := map[admin.TopicPartition]admin.Truncation{}
	for _, loss := range s.Truncations {
		latest[loss.TopicPartition] = loss
	}
	for _, end := range s.FormerEnds {
		delete(latest, end.TopicPartition)
	}
	return latest
}
