package observe

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listoffsets"
)

// dateSilentLeaders asks the followers of each broker that accepts connections, but does not answer, for their newest records. A single
// reading is too short to tell a pause from a stall, but the followers show since when the leader has served no write.
func (l *look) dateSilentLeaders(ctx context.Context, c *kclient.Client) {
	var s *admin.Snapshot
	l.post(func(w *world) {
		for _, b := range w.brokers {
			if s == nil && b.History.AcceptsConnections {
				s = w.snapshot(time.Now())
			}
		}
	})
	if s == nil {
		return
	}
	for _, b := range s.Brokers {
		if b.Registered && b.History.AcceptsConnections {
			newest := readNewestCopied(ctx, c, copiesOf(s, b.ID))
			l.post(func(w *world) { w.broker(b.ID).History.NewestCopied = newest })
		}
	}
}

// copiesOf returns the partitions of a leader by a follower that is in sync and answers.
func copiesOf(s *admin.Snapshot, leader int32) map[int32][]admin.TopicPartition {
	copies := map[int32][]admin.TopicPartition{}
	for at, p := range s.Replicas(leader) {
		i := slices.IndexFunc(p.ISR, func(id int32) bool { return id != leader && s.Serves(id) })
		if p.Leader == leader && i >= 0 && !p.Storage.Remote && len(copies[p.ISR[i]]) < admin.OffsetsAtOnce {
			copies[p.ISR[i]] = append(copies[p.ISR[i]], at)
		}
	}
	return copies
}

// readNewestCopied returns the greatest timestamp in some replicas, or zero if one of them is unknown.
func readNewestCopied(ctx context.Context, c *kclient.Client, copies map[int32][]admin.TopicPartition) (newest time.Time) {
	for follower, partitions := range copies {
		query := listoffsets.Query{Partitions: slices.Values(partitions), Time: listoffsets.Newest, OfReplica: true}
		results, err := query.Read(ctx, c.To(c.Addr(follower)))
		if err != nil {
			return time.Time{}
		}
		for r := range results.All {
			if r.ErrorCode != 0 {
				return time.Time{}
			}
			if r.Time().After(newest) {
				newest = r.Time()
			}
		}
	}
	return newest
}
