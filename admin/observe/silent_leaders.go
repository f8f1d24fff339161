package observe

import (
	"context"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
)

// dateSilentLeaders asks the followers of each broker that accepts connections, but does not answer, whether its writes have stopped. A
// single reading is too short to tell a pause from a stall, but the followers show since when the leader has served no write.
func (l *look) dateSilentLeaders(ctx context.Context, c *kclient.Client) {
	var s *admin.Snapshot
	l.post(func(w *world) {
		for _, b := range w.Brokers {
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
			stopped := copiesOf(s, b.ID).findStop(ctx, c, s.At)
			l.post(func(w *world) { w.Broker(b.ID).History.WritesStoppedAt = stopped })
		}
	}
}

// copies has the partitions of a leader by a follower that is in sync and answers.
type copies map[int32][]admin.TopicPartition

func copiesOf(s *admin.Snapshot, leader int32) copies {
	all := copies{}
	for at, p := range s.Replicas(leader) {
		i := slices.IndexFunc(p.ISR, func(id int32) bool { return id != leader && s.Serves(id) })
		if p.Leader == leader && i >= 0 && !p.Storage.Remote && len(all[p.ISR[i]]) < admin.OffsetsAtOnce {
			all[p.ISR[i]] = append(all[p.ISR[i]], at)
		}
	}
	return all
}

// findStop returns the time of the newest record if steady writes have ended with it. It returns zero for partitions that may just be
// quiet, and if a follower does not answer.
//
// It searches 1, 2, 4 and more seconds before the newest record, so each search covers the first half of its distance. Writes were steady
// if several of these periods have a record, which excludes a single burst, and if no search finds a pause of half the present silence,
// which excludes rare records and regular jobs. The first records of a log follow no pause.
func (all copies) findStop(ctx context.Context, c *kclient.Client, now time.Time) time.Time {
	const minWrittenPeriods = 3
	newest, ok := all.read(ctx, c, listoffsets.Newest)
	if !ok || len(newest) == 0 {
		return time.Time{}
	}
	last := slices.MaxFunc(newest, byTimestamp).Time()
	silence := now.Sub(last)
	if silence < admin.SuspectAfter || silence > admin.PastAtMost {
		return time.Time{}
	}
	written := 0
	for back := time.Second; back <= 2*max(admin.PastWindow, silence); back *= 2 {
		from := last.Add(-back)
		next, ok := all.read(ctx, c, from.UnixMilli())
		if !ok || len(next) == 0 {
			return time.Time{}
		}
		pause := slices.MinFunc(next, byTimestamp).Time().Sub(from)
		if pause < back/2 {
			written++
		}
		hasEarlier := len(next) < len(newest) || slices.ContainsFunc(next, func(r listoffsets.Result) bool { return r.Offset > 0 })
		if !hasEarlier {
			break
		}
		if pause >= silence/2 {
			return time.Time{}
		}
	}
	if written < minWrittenPeriods {
		return time.Time{}
	}
	return last
}

func byTimestamp(a, b listoffsets.Result) int { return a.Time().Compare(b.Time()) }

// read searches all copies, and returns the records that were found. ok is false if a part is unknown.
func (all copies) read(ctx context.Context, c *kclient.Client, at int64) (found []listoffsets.Result, ok bool) {
	for follower, partitions := range all {
		query := listoffsets.Query{Partitions: slices.Values(partitions), Time: at, OfReplica: true}
		results, err := query.Read(ctx, c.To(c.Addr(follower)))
		if err != nil {
			return nil, false
		}
		for r := range results.All {
			if r.ErrorCode != 0 {
				return nil, false
			}
			if !r.Time().IsZero() {
				found = append(found, r)
			}
		}
	}
	return found, true
}
