package observe

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/observe/history"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// A follower may stay in the ISR and still delay every write. Each replica reports the end of its own log to a client with
// a special replica id. If a follower lacks a record some time after its leader has reported it, it is late. The distance
// between kdrill and a broker only makes that time longer, so a far broker is never taken for a late one.

// askFollowers is the name of this query in observation.busy and due.
const askFollowers = "followers"

// The limits for comparing followers with their leaders.
const (
	followersEvery   = 15 * time.Second
	followersOften   = 3 * time.Second  // for followersEvery after a follower was late
	followersRarely  = 10 * time.Minute // if followers do not report their ends
	afterElection    = 5 * time.Second  // followers pause until they know the new leader
	comparedByLeader = 50               // partitions

	followersOftenQuiet = 5 * time.Second // at the quiet pace
)

// replicaSet is a partition with the replicas to compare.
type replicaSet struct {
	admin.TopicPartition
	leader   int32
	replicas []int32
}

// logEnds has the ends of replicas, by broker.
type logEnds map[int32]map[admin.TopicPartition]int64

// replicasToCompare returns some partitions of each leader with records. It prefers busy ones, but a stuck follower makes a
// partition look idle.
func (w *world) replicasToCompare() []replicaSet {
	busy := map[int32][]replicaSet{}
	others := map[int32][]replicaSet{}
	for _, t := range w.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if len(p.ISR) < 2 || p.Opaque() || p.End <= 0 {
				continue
			}
			list := others
			if p.PerSecond > 0 {
				list = busy
			}
			if len(list[p.Leader]) < comparedByLeader {
				at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
				list[p.Leader] = append(list[p.Leader], replicaSet{TopicPartition: at, leader: p.Leader, replicas: p.ISR})
			}
		}
	}
	var all []replicaSet
	for id := range w.Brokers {
		led := append(busy[id], others[id]...)
		all = append(all, led[:min(len(led), comparedByLeader)]...)
	}
	return slices.DeleteFunc(all, func(set replicaSet) bool {
		return slices.ContainsFunc(set.replicas, func(id int32) bool { return !w.Answers(id) })
	})
}

// compareFollowers looks for late followers now and then.
func (o *observation) compareFollowers(ctx context.Context, now time.Time) {
	h := &o.world.brokerHistory
	every := followersEvery
	switch {
	case h.FollowersHidden:
		every = followersRarely
	case now.Sub(h.LateAt) >= followersEvery:
	case o.quiet.pace.isQuiet:
		every = followersOftenQuiet
	default:
		every = followersOften
	}
	isSettled := now.Sub(h.ElectedAt) > afterElection && now.Sub(o.world.Observed) > followersOften
	if o.recorded == nil || !isSettled || !o.isDue(askFollowers, every, now) {
		return
	}
	if sets := o.world.replicasToCompare(); len(sets) > 0 {
		o.start(ctx, askFollowers, func(ctx context.Context, post func(func(*world))) { findLate(ctx, o.client, sets, post) })
	}
}

// compareFollowers looks for late followers in a single reading. It only takes long while one is late: three results,
// which are far enough apart to outlast the pause after an election.
func (l *look) compareFollowers(ctx context.Context, c *kclient.Client) {
	const results = 3
	sets := l.world.replicasToCompare()
	if !findLate(ctx, c, sets, l.post) {
		return
	}

	l.compareSuspects(ctx, c)
	stalledAt := time.Now().Add(admin.StalledAfter)
	for range results - 1 {
		if sleep.For(ctx, time.Second) != nil || !findLate(ctx, c, sets, l.post) {
			return
		}
	}

	l.compareSuspects(ctx, c)
	if slices.ContainsFunc(l.world.partitionHistory.Comparisons, hasStuckFollower) && sleep.For(ctx, time.Until(stalledAt)) == nil {
		unconfirmed := l.world.watchedWatermarks(nil)
		l.rounds(ctx, c, func(r *round) { r.offsets = unconfirmed[r.broker] })
	}
}

// findLate records the late followers, and reports whether there are any.
func findLate(ctx context.Context, c *kclient.Client, sets []replicaSet, post func(func(*world))) bool {
	first := readLogEnds(ctx, c, sets)
	behind, compared := linksBehind(sets, first, first)
	if len(first) > 1 {
		post(func(w *world) { w.brokerHistory.FollowersHidden = compared == 0 })
	}
	if len(behind) == 0 || sleep.For(ctx, admin.LateAfter) != nil {
		return false
	}
	late, _ := linksBehind(sets, first, readLogEnds(ctx, c, sets))
	now := time.Now()
	post(func(w *world) {
		w.brokerHistory.NoteLate(late, now)
		for _, link := range late {
			w.noteLogEnds(link.Leader, first[link.Leader], now)
		}
	})
	return len(late) > 0
}

// linksBehind returns the followers whose ends are before those of their leaders, and the number of compared replicas.
func linksBehind(sets []replicaSet, ofLeaders, ofFollowers logEnds) (behind []history.ReplicaLink, compared int) {
	found := map[history.ReplicaLink]bool{}
	for _, set := range sets {
		for _, id := range set.replicas {
			end, answered := ofFollowers[id][set.TopicPartition]
			if id == set.leader || !answered {
				continue
			}
			compared++
			if end < ofLeaders[set.leader][set.TopicPartition] {
				found[history.ReplicaLink{Leader: set.leader, Follower: id}] = true
			}
		}
	}
	return slices.Collect(maps.Keys(found)), compared
}

// readLogEnds asks all brokers at once. It leaves out those that do not answer.
func readLogEnds(ctx context.Context, c *kclient.Client, sets []replicaSet) logEnds {
	wanted := map[int32]history.PartitionList{}
	for _, set := range sets {
		for _, id := range set.replicas {
			wanted[id] = wanted[id].With(set.TopicPartition)
		}
	}
	all := logEnds{}
	var mu sync.Mutex
	var asking background.Group
	for id, partitions := range wanted {
		asking.Go(func() {
			ends, err := readLogEndsOf(ctx, c, id, partitions)
			mu.Lock()
			defer mu.Unlock()
			if err == nil || kclient.Refused(err) {
				all[id] = ends
			}
		})
	}
	asking.Wait()
	return all
}

func readLogEndsOf(
	ctx context.Context, c *kclient.Client, broker int32, partitions history.PartitionList,
) (map[admin.TopicPartition]int64, error) {
	results, err := listoffsets.Query{Partitions: partitions.Each, Time: latest, OfReplica: true}.Read(ctx, c.To(c.Addr(broker)))
	if err != nil {
		return nil, err
	}
	offsets := map[admin.TopicPartition]int64{}
	for r := range results.All {
		if r.ErrorCode == 0 && r.Offset >= 0 {
			offsets[r.TopicPartition] = r.Offset
		}
	}
	return offsets, nil
}
