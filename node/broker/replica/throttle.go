package replica

import (
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"kdrill/node/kafka/quota"
)

// The topic configurations that list throttled replicas.
const (
	leaderThrottled   = "leader.replication.throttled.replicas"
	followerThrottled = "follower.replication.throttled.replicas"
)

// throttles limit the replication of the partitions that a topic lists, separately for leaders and followers. Replicas
// in the isr are never delayed, because they would leave it, but their traffic counts.
type throttles struct{ leader, follower *quota.Throttle }

// throttled reports which throttles apply to a partition on this broker.
type throttled struct{ asLeader, asFollower atomic.Bool }

func (t *throttled) set(overrides map[string]string, k key, self int32) {
	t.asLeader.Store(lists(overrides[leaderThrottled], k.Partition, self))
	t.asFollower.Store(lists(overrides[followerThrottled], k.Partition, self))
}

// lists reports whether partition:broker,… or * includes a replica.
func lists(replicas string, partition, broker int32) bool {
	wanted := strconv.Itoa(int(partition)) + ":" + strconv.Itoa(int(broker))
	return strings.TrimSpace(replicas) == "*" ||
		slices.ContainsFunc(strings.Split(replicas, ","), func(item string) bool { return strings.TrimSpace(item) == wanted })
}

// SetThrottles limits replication of the listed partitions in bytes per second: from leaders on this broker, and to
// followers on it. Negative means no limit.
func (r *Replicas) SetThrottles(leader, follower int64) {
	r.throttles.leader.SetLimit(leader)
	r.throttles.follower.SetLimit(follower)
}

// ThrottledRates returns the recent replication rate of throttled partitions in bytes per second.
func (r *Replicas) ThrottledRates(now time.Time) (leader, follower float64) {
	return r.throttles.leader.Rate(now), r.throttles.follower.Rate(now)
}

// withholds reports whether a follower currently gets no records of this partition.
func (p *partition) withholds(s standing) bool {
	return s.outOfSync && p.throttled.asLeader.Load() && p.r.throttles.leader.Rest(time.Now()) > 0
}

// sent counts the bytes sent to a follower.
func (p *partition) sent(bytes int) {
	if p.throttled.asLeader.Load() {
		p.r.throttles.leader.Note(bytes, time.Now())
	}
}

// received counts the bytes copied from a leader.
func (p *partition) received(bytes int) {
	if p.throttled.asFollower.Load() {
		p.r.throttles.follower.Note(bytes, time.Now())
	}
}

// held returns how long to wait before a lagging partition is requested again, or 0. It returns at most
// replica.fetch.backoff.ms, because the limit may change.
func (q *pursuit) held(now time.Time) time.Duration {
	if q.level || !q.p.throttled.asFollower.Load() {
		return 0
	}
	return min(q.p.r.throttles.follower.Rest(now), q.p.r.cfg.Settings.FetchBackoff)
}
