package lookback

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
)

// A search by time returns the first record from then on, with the leader epoch in which it was stored (KIP-320). Bisecting the time
// between two records of different epochs therefore finds the last record of the one, and the first of the other. The leader changed
// between both. This needs only Describe on the topic, and fetches no record.
//
// Most timestamps are those of producers, whose clocks may be wrong, and which may replay old events. A producer cannot have written its
// newest record in the future, so its clock is behind by at most the age of that record. Only partitions with recent records are
// sampled, and each range is widened by their pace.
//
// The same logs must give the same answer. So the sample depends on classes of paces and on names, and never on a measured age, and
// the bisection asks for multiples of the resolution, whenever it runs.

const (
	// perBroker is the number of sampled partitions that prefer a broker as their leader.
	perBroker = 6
	// maxCandidates limits the partitions of one leader that are searched for recent records.
	maxCandidates = 1000
	// maxRounds limits the requests to one leader. The end of an epoch takes 10 to 20.
	maxRounds = 300
	// resolution is how exactly the last record of an epoch is searched.
	resolution = 256 * time.Millisecond
	// maxFailover is the longest pause that a failover explains.
	maxFailover = time.Minute
	// steadyPause is the longest pause of steady writes.
	steadyPause = 2 * time.Second
)

// pace is a class of partitions that have a record in each of the last few periods. behind limits the error of their timestamps.
type pace struct {
	period, behind time.Duration
	periods        int
}

// paces has the best class first.
var paces = []pace{
	{3 * time.Second, time.Second, 4},
	{15 * time.Second, 15 * time.Second, 3},
	{2 * time.Minute, 2 * time.Minute, 1},
}

var (
	errNoEpochs   = errors.New("the brokers do not report the leader epochs of records, as before Kafka 2.1")
	errWrongEpoch = errors.New("a search by time does not return the leader epoch in which a record was stored")
	errOneReplica = errors.New("a partition with one replica shows no failover")
)

// sighting is the answer to a search: no record has a timestamp between asked and at.
type sighting struct {
	asked, at time.Time
	offset    int64
	epoch     int32
}

// track has the epochs of one partition over time.
type track struct {
	search
	pace          int  // index in paces
	hasBrokerTime bool // a broker sets its timestamps
	// behind and ahead limit the error of its timestamps.
	behind, ahead time.Duration
	sightings     []sighting     // by time. The last one is the present.
	steady        map[int32]bool // by epoch: its writes were steady until its end
	rest          int            // the sightings before this index were not compared
}

// readTracks samples the written partitions, and finds the ends of their epochs since a time, at most maxEnds for each.
func (r *reader) readTracks(ctx context.Context, since time.Time, maxEnds int, progress Progress) []*track {
	written := r.findWritten(ctx)
	sampled := sample(those(written, (*track).isReplicated)) // the others keep their leader
	if len(sampled) == 0 && len(written) > 0 {
		r.unknownWrites[written[0].Topic] = errOneReplica
	} else if bumpsFollowers(r.cluster) {
		sampled = append(sampled, sampleWitnesses(written)...)
	}

	done := 0
	eachBroker(byLeader(sampled), func(broker int32, all []*track) {
		r.bisectAt(ctx, broker, all, since, maxEnds)
		r.checkEpochs(ctx, broker, all)
		r.checkSteadiness(ctx, broker, all)
		r.mu.Lock()
		defer r.mu.Unlock()
		done += len(all)
		progress(done, len(sampled))
	})
	return r.withoutFailed(sampled)
}

// withoutFailed notes the reasons of the tracks that have failed, and returns the others.
func (r *reader) withoutFailed(all []*track) []*track {
	return those(all, func(t *track) bool {
		switch {
		case errors.Is(t.err, errSlow) || kclient.TimedOut(t.err):
			r.silent[t.known.Leader] = true
		case t.err != nil:
			r.unknownWrites[t.Topic] = t.err
		}
		return t.err == nil
	})
}

func byLeader(all []*track) map[int32][]*track {
	led := map[int32][]*track{}
	for _, t := range all {
		led[t.known.Leader] = append(led[t.known.Leader], t)
	}
	return led
}

// findWritten returns the partitions with a recent record.
func (r *reader) findWritten(ctx context.Context) (written []*track) {
	led := r.candidates()
	eachBroker(led, func(broker int32, all []*track) {
		searches := make([]*search, len(all))
		for i, t := range all {
			searches[i] = &t.search
		}
		r.excludeTiered(ctx, broker, searches)
		r.findNewest(ctx, broker, all)
	})
	for _, broker := range slices.Sorted(maps.Keys(led)) {
		written = append(written, those(r.withoutFailed(led[broker]), func(t *track) bool { return len(t.sightings) > 0 })...)
	}
	return written
}

// candidates returns the partitions that may be written, by leader.
func (r *reader) candidates() map[int32][]*track {
	var all []*track
	for _, t := range r.cluster.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			switch {
			case len(p.Replicas) == 0, p.End >= 0 && p.End == p.Start, !r.cluster.Serves(p.Leader):
			case t.Storage.Remote:
				r.unknownWrites[t.Name] = errTiered
			case t.Storage.Replication == admin.ByMajority: // redpanda-data/redpanda#30347
				r.unknownWrites[t.Name] = errWrongEpoch
			default:
				at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
				all = append(all, &track{
					search:        search{TopicPartition: at, known: p, mayBeTiered: t.MinISR == 0},
					hasBrokerTime: t.HasAppendTime || t.Name == OffsetsTopic,
				})
			}
		}
	}

	led := byLeader(all)
	for broker, own := range led {
		slices.SortStableFunc(own, func(a, b *track) int { // only matters for a leader with too many
			return cmp.Or(cmp.Compare(b.known.PerSecond, a.known.PerSecond), cmp.Compare(b.known.End, a.known.End))
		})
		own = own[:min(len(own), maxCandidates)]
		slices.SortFunc(own, func(a, b *track) int { return a.Compare(b.TopicPartition) })
		led[broker] = own
	}
	return led
}

// findNewest gives each track with a recent record its present, and the limits of its clock.
func (r *reader) findNewest(ctx context.Context, broker int32, all []*track) {
	r.searchEach(ctx, broker, all, func(*track) time.Time { return time.Now().Add(mostAhead) }, func(t *track, found sighting) {
		if !found.at.IsZero() {
			t.err = errFuture
		}
	})
	for n := range slices.Backward(paces) { // the first search leaves out the idle ones
		now, open := time.Now(), those(all, func(t *track) bool { return n == len(paces)-1 || len(t.sightings) > 0 })
		for _, t := range r.keepPace(ctx, broker, open, paces[n]) {
			t.pace, t.behind = n, paces[n].behind
			t.sightings = []sighting{{asked: now, at: now, offset: -1, epoch: t.known.LeaderEpoch}}
		}
	}

	recent := those(all, func(t *track) bool { return len(t.sightings) > 0 })
	r.searchEach(ctx, broker, recent, func(*track) time.Time { return time.Now().Add(time.Second) }, func(t *track, found sighting) {
		if !found.at.IsZero() {
			t.ahead = mostAhead
		}
	})
	for _, t := range those(recent, func(t *track) bool { return t.hasBrokerTime }) {
		t.behind = paces[0].behind
	}
}

// keepPace returns the tracks that have a record in each period of a pace.
func (r *reader) keepPace(ctx context.Context, broker int32, all []*track, p pace) []*track {
	now := time.Now()
	for ago := range time.Duration(p.periods) {
		var written []*track
		until := now.Add(-ago * p.period)
		r.searchEach(ctx, broker, all, func(*track) time.Time { return until.Add(-p.period) }, func(t *track, found sighting) {
			if !found.at.IsZero() && (ago == 0 || found.at.Before(until)) {
				written = append(written, t)
			}
		})
		all = written
	}
	return all
}

// searchEach sends one request, with a time for each track that has not failed. A sighting without a record has no time.
func (r *reader) searchEach(ctx context.Context, broker int32, all []*track, timeOf func(*track) time.Time, apply func(*track, sighting)) {
	all = those(all, func(t *track) bool { return t.err == nil })
	slices.SortFunc(all, func(a, b *track) int { return a.Compare(b.TopicPartition) })
	q := listoffsets.Query{TimeByPartition: map[admin.TopicPartition]int64{}}
	partitions := make([]admin.TopicPartition, len(all))
	for i, t := range all {
		partitions[i] = t.TopicPartition
		q.TimeByPartition[t.TopicPartition] = timeOf(t).UnixMilli()
	}
	q.Partitions = slices.Values(partitions)

	answers, err := r.list(ctx, broker, q)
	for _, t := range all {
		found, isAnswered := answers[t.TopicPartition]
		seen := sighting{asked: time.UnixMilli(q.TimeByPartition[t.TopicPartition]), epoch: found.LeaderEpoch}
		switch {
		case !isAnswered:
			t.err = cmp.Or(err, errNoLeader)
		case found.Offset < 0:
			apply(t, seen)
		case found.LeaderEpoch < 0:
			t.err = errNoEpochs
		default:
			seen.at, seen.offset = found.Time(), found.Offset
			apply(t, seen)
		}
	}
}

// sample returns a few partitions for each preferred leader, from as many topics as possible. It prefers those with steady writes, and
// those with a broker's timestamps.
func sample(written []*track) (sampled []*track) {
	type share struct {
		broker int32
		topic  string
	}
	rank := func(t *track) int {
		if t.hasBrokerTime {
			return max(t.pace-1, 0)
		}
		return t.pace
	}
	all := slices.Clone(written)
	slices.SortFunc(all, func(a, b *track) int { return cmp.Or(rank(a)-rank(b), a.Compare(b.TopicPartition)) })

	seen := map[share]int{}
	turns := make(map[*track]int, len(all))
	for _, t := range all {
		turns[t] = rank(t)*perBroker + seen[share{t.preferred(), t.Topic}]
		seen[share{t.preferred(), t.Topic}]++
		if !t.hasBrokerTime {
			turns[t]++
		}
	}
	slices.SortStableFunc(all, func(a, b *track) int { return cmp.Compare(turns[a], turns[b]) })

	taken := map[int32][]*track{}
	for _, t := range all {
		own := taken[t.preferred()]
		hasBetter := len(own) >= minEvidence && rank(own[minEvidence-1]) < rank(t) // vague changes would only blur theirs
		if len(own) < perBroker && !hasBetter {
			taken[t.preferred()] = append(own, t)
			sampled = append(sampled, t)
		}
	}
	return sampled
}

func (t *track) isReplicated() bool { return len(t.known.Replicas) > 1 }

func (t *track) preferred() int32 { return t.known.Replicas[0] }

// bisectAt completes the tracks of one leader, the newest ends first.
func (r *reader) bisectAt(ctx context.Context, broker int32, all []*track, since time.Time, maxEnds int) {
	slices.SortFunc(all, func(a, b *track) int { return a.Compare(b.TopicPartition) })
	r.searchEach(ctx, broker, all, func(*track) time.Time { return onGrid(since) }, (*track).add)
	for range maxRounds {
		open := those(all, func(t *track) bool { return t.err == nil && !t.nextSearch(maxEnds).IsZero() })
		if len(open) == 0 || ctx.Err() != nil {
			break
		}
		r.searchEach(ctx, broker, open, func(t *track) time.Time { return t.nextSearch(maxEnds) }, (*track).add)
	}
	for _, t := range all {
		if errors.Is(t.err, errSlow) { // the ends that were found still hold
			t.err = nil
		}
		t.nextSearch(maxEnds)
		t.sightings = t.sightings[t.rest:]
	}
}

func (t *track) add(found sighting) {
	i, _ := slices.BinarySearchFunc(t.sightings, found.asked, func(s sighting, at time.Time) int { return s.asked.Compare(at) })
	if i == len(t.sightings) {
		return
	}
	if next := &t.sightings[i]; found.at.IsZero() || !found.at.Before(next.at) {
		next.asked = found.asked
		return
	}
	t.sightings = slices.Insert(t.sightings, i, found)
}

// nextSearch returns the time that narrows the newest end which is not exact yet, or zero. It sets rest.
func (t *track) nextSearch(maxEnds int) time.Time {
	ends := 0
	for t.rest = len(t.sightings) - 1; t.rest > 0; t.rest-- {
		before, after := t.sightings[t.rest-1], t.sightings[t.rest]
		first, middle := onGrid(before.at).Add(resolution), onGrid(before.at.Add(after.asked.Sub(before.at)/2))
		switch {
		case before.epoch == after.epoch:
		case ends == maxEnds:
			return time.Time{}
		case first.Before(after.asked):
			return latest(first, middle)
		default:
			ends++
		}
	}
	return time.Time{}
}

func onGrid(at time.Time) time.Time { return at.Truncate(resolution) }

// checkEnds returns an error if the epochs of a track go backwards, or are older than its topic.
func (r *reader) checkEnds(t *track) error {
	topic, _ := r.cluster.Topic(t.Topic)
	for _, e := range t.ends() {
		switch {
		case e.NextEpoch < e.Epoch:
			return errWrongEpoch
		case e.First.Add(mostAhead).Before(topic.CreatedAt):
			return errLate
		}
	}
	return nil
}

// checkEpochs rejects the tracks whose epochs are implausible. If no epoch seems to end, the broker may answer each search with the
// current one. The end of the epoch before shows that.
func (r *reader) checkEpochs(ctx context.Context, broker int32, all []*track) {
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	req.ReplicaID = -1
	asked := map[admin.TopicPartition]*track{}
	for _, t := range all {
		t.err = cmp.Or(t.err, r.checkEnds(t))
		if t.err != nil || len(t.ends()) > 0 || t.known.LeaderEpoch <= 0 || t.sightings[0].offset < 0 {
			continue
		}

		wanted := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
		wanted.Partition, wanted.LeaderEpoch = t.Partition, t.known.LeaderEpoch-1
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != t.Topic {
			req.Topics = append(req.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: t.Topic})
		}
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions, asked[t.TopicPartition] = append(topic.Partitions, wanted), t
	}
	if len(asked) == 0 {
		return
	}

	resp, err := r.senderTo(broker)(ctx, req)
	if err != nil { // the searches have been answered, and nothing contradicts them
		return
	}
	for _, topic := range resp.(*kmsg.OffsetForLeaderEpochResponse).Topics {
		for _, p := range topic.Partitions {
			t := asked[admin.TopicPartition{Topic: topic.Topic, Partition: p.Partition}]
			if t != nil && p.ErrorCode == 0 && p.EndOffset > t.sightings[0].offset {
				r.mu.Lock()
				t.err, r.hasWrongEpochs = errWrongEpoch, true
				r.mu.Unlock()
			}
		}
	}
}

// checkSteadiness finds the epochs whose writes ended abruptly. With LogAppendTime, the first record of the next epoch is as late as the
// failover, but the end of steady writes dates the failure. Earlier pauses of half the length would show a producer that rests.
func (r *reader) checkSteadiness(ctx context.Context, broker int32, all []*track) {
	const maxPauses, checks = 3, 6
	for n := range maxPauses {
		pauseOf := func(t *track) *admin.EpochEnd { return t.pause(n) }
		open := those(all, func(t *track) bool { return pauseOf(t) != nil })
		for check := 1; check <= checks && ctx.Err() == nil; check++ {
			var steady []*track
			timeOf := func(t *track) time.Time {
				e := pauseOf(t)
				return e.Last.Add(-e.First.Sub(e.Last) * time.Duration(check) / 2)
			}
			r.searchEach(ctx, broker, open, timeOf, func(t *track, found sighting) {
				if !found.at.IsZero() && found.at.Sub(found.asked) <= steadyPause {
					steady = append(steady, t)
				}
			})
			open = steady
			if check == checks {
				markSteady(open, n)
			}
		}
	}
}

func markSteady(all []*track, n int) {
	for _, t := range all {
		if t.steady == nil {
			t.steady = map[int32]bool{}
		}
		t.steady[t.pause(n).Epoch] = true
	}
}

// pause returns the n-th newest end around which the records pause for as long as a failover may take, or nil.
func (t *track) pause(n int) *admin.EpochEnd {
	pauses := those(t.ends(), func(e admin.EpochEnd) bool {
		return e.First.Sub(e.Last) > steadyPause && e.First.Sub(e.Last) <= maxFailover
	})
	if n >= len(pauses) {
		return nil
	}
	return &pauses[len(pauses)-1-n]
}

// ends returns the ends of epochs, the oldest first.
func (t *track) ends() (all []admin.EpochEnd) {
	for i := 1; i < len(t.sightings); i++ {
		if before, after := t.sightings[i-1], t.sightings[i]; before.epoch != after.epoch {
			all = append(all, admin.EpochEnd{
				TopicPartition: t.TopicPartition, Replicas: t.known.Replicas,
				Epoch: before.epoch, NextEpoch: after.epoch, Last: before.at, First: after.at,
			})
		}
	}
	return all
}
