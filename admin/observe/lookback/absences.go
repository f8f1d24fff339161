package lookback

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

// The budget of a look for absences.
const (
	// MaxSince is the longest time that can be searched for absences.
	MaxSince = 30 * 24 * time.Hour
	// downAtMost is how far back the failure of a broker that is still down is searched, and downEnds through how many epochs.
	downAtMost = 7 * 24 * time.Hour
	downEnds   = 6

	absencesTimeout = 20 * time.Second
)

const turnedOff = "KDRILL_WITHOUT_PAST turns off reading it from Kafka's logs"

// Progress gets the number of partitions that were searched.
type Progress func(done, all int)

// ReadAbsences finds the absences of brokers since a time, with their costs. It includes each broker that is still down.
func ReadAbsences(ctx context.Context, c *kclient.Client, s *admin.Snapshot, since time.Time, progress Progress) admin.Absences {
	if c.Config().WithoutPast {
		return admin.Absences{To: time.Now(), Unseen: []string{turnedOff}}
	}

	searching, cancel := context.WithTimeout(ctx, absencesTimeout)
	defer cancel()
	found := newReader(c, s).readAbsences(searching, since, maxRounds, progress)
	found.All = WithPauses(ctx, c, s, found.All)
	for i := range found.All {
		addFailedPartitions(&found.All[i], s)
		addDoubts(&found.All[i], found.All[:i])
	}
	return found
}

// ReadStillDown dates the absences of some brokers that are still down.
func ReadStillDown(ctx context.Context, c *kclient.Client, s *admin.Snapshot, brokers []int32) []admin.Absence {
	ctx, cancel := context.WithTimeout(ctx, 2*stepTimeout)
	defer cancel()
	found := newReader(c, s).readAbsences(ctx, time.Now().Add(-downAtMost), downEnds, func(int, int) {})
	return those(found.All, func(a admin.Absence) bool { return a.End == admin.StillDown && slices.Contains(brokers, a.Broker) })
}

func (r *reader) readAbsences(ctx context.Context, since time.Time, maxEnds int, progress Progress) admin.Absences {
	sampled := r.readTracks(ctx, since, maxEnds, progress)
	if r.hasWrongEpochs { // the other partitions only seem right, because their leaders have not changed
		sampled = nil
	}
	in := infer(sampled, bumpsFollowers(r.cluster))
	leftOut := those(sampled, func(t *track) bool { return t.isReplicated() && !slices.Contains(in.tracks, t) })
	for _, t := range leftOut {
		r.unknownWrites[t.Topic] = errContradicts
	}

	found := admin.Absences{From: reachOf(in.tracks), To: r.At, Sampled: len(in.tracks), Unseen: r.describeUnseen(in.tracks)}
	found.All, found.Unexplained = in.absences(r.cluster, r.At)
	for i := range found.All {
		widen(&found.All[i], leftOut)
	}
	for i := range r.cluster.Brokers {
		if b := &r.cluster.Brokers[i]; !b.Registered && r.cluster.Loads()[b.ID].Replicas > 0 {
			found.All = r.withStillDown(found.All, b)
		}
	}
	slices.SortStableFunc(found.All, func(a, b admin.Absence) int { return a.Began.At().Compare(b.Began.At()) })
	return found
}

// widen extends the beginning of an absence to the time that a broker's clock has for it. A few such partitions cannot name a broker,
// but they show that the other writers may have lagged.
func widen(a *admin.Absence, leftOut []*track) {
	for _, t := range those(leftOut, func(t *track) bool { return t.hasBrokerTime && t.preferred() == a.Broker && !a.HasBrokerTime }) {
		ends := t.ends()
		i := slices.IndexFunc(ends, func(e admin.EpochEnd) bool { return e.First.After(a.Began.Earliest) })
		if i >= 0 && ends[i].Last.After(a.Began.Latest) {
			a.Began.Latest = ends[i].First
		}
	}
	if !a.Ended.Latest.IsZero() && a.Ended.Latest.Before(a.Began.Latest) {
		a.End, a.Ended = admin.EndUnknown, admin.Beginning{}
	}
}

var errContradicts = errors.New("its epochs contradict other topics, as after a move or while a writer lags")

// bumpsFollowers is false if the loss of a follower is known to keep the leader epoch. Confluent Server may report the level 0.
func bumpsFollowers(s *admin.Snapshot) bool {
	const keepsEpochOnShrink = 12 // metadata.version 3.6-IV0
	isNew := func(f admin.Feature) bool { return f.Name == phrases.MetadataVersion && f.Level >= keepsEpochOnShrink }
	return !slices.ContainsFunc(s.Features, isNew)
}

// reachOf returns the time from which most tracks are known, or zero.
func reachOf(sampled []*track) time.Time {
	starts := make([]time.Time, len(sampled))
	for i, t := range sampled {
		starts[i] = t.sightings[0].at
	}
	if len(starts) == 0 {
		return time.Time{}
	}
	slices.SortFunc(starts, time.Time.Compare)
	return starts[len(starts)/2]
}

// describeUnseen returns what the sample cannot show.
func (r *reader) describeUnseen(sampled []*track) (clauses []string) {
	counts := countByPreferred(sampled)
	var uncovered []string
	for i := range r.cluster.Brokers {
		switch id := r.cluster.Brokers[i].ID; {
		case r.silent[id] || r.cluster.IsSilent(id):
			clauses = append(clauses, admin.NodeName(id)+" does not answer, so the partitions that it leads were not searched")
		case counts[id] < minEvidence && len(sampled) > 0:
			uncovered = append(uncovered, admin.NodeName(id))
		}
	}
	if len(uncovered) > 0 {
		clauses = append(clauses, "too few written partitions prefer "+human.Some(uncovered, 3)+" as their leader")
	}
	return append(clauses, r.describeUnread()...)
}

// describeUnread returns a clause for each reason why topics were left out.
func (r *reader) describeUnread() (clauses []string) {
	topics := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(r.unknownWrites)) {
		why := r.unknownWrites[name].Error()
		topics[why] = append(topics[why], name)
	}
	for _, why := range slices.Sorted(maps.Keys(topics)) {
		clauses = append(clauses, "left out "+human.Some(topics[why], 2)+": "+why)
	}
	if slices.Contains(r.cluster.Hidden, admin.HiddenTopics) {
		clauses = append(clauses, "topics may be hidden: Describe on them would show more")
	}
	return clauses
}

// withStillDown makes sure that a broker which is down has an absence, with the best time that is known.
func (r *reader) withStillDown(all []admin.Absence, b *admin.Broker) []admin.Absence {
	missedAt := cmp.Or(b.DownSince(), r.cluster.Looks.Last(), r.At)
	i := slices.IndexFunc(all, func(a admin.Absence) bool { return a.Broker == b.ID && a.End == admin.StillDown })
	if i < 0 {
		why := append([]string{"no written partition shows when it lost its leaders"}, r.describeUnread()...)
		i, all = len(all), append(all, admin.Absence{Broker: b.ID, Began: admin.BeganBefore(missedAt), Unknown: strings.Join(why, "; ")})
	}

	a := &all[i]
	if a.Began.Latest.After(missedAt) && missedAt.After(a.Began.Earliest) {
		a.Began.Latest = missedAt
	}
	if n := slices.IndexFunc(r.cluster.Observers, func(o admin.Coordinator) bool { return o.ID == b.ID && o.HasStoppedFetching }); n >= 0 {
		addLastFetch(a, r.cluster.Observers[n].Answered)
	}
	return all
}

// addLastFetch checks an absence against the last fetch that the KRaft controller remembers. The broker ran until then, whatever the
// timestamps of records say. It may have run longer, without the controller.
func addLastFetch(a *admin.Absence, at time.Time) {
	const betweenFetches = time.Second
	a.LastFetch, a.HasBrokerTime = at, true
	switch logs, fetched := a.Began, admin.InferredBetween(at, at.Add(betweenFetches)); {
	case logs.Kind == admin.Inferred && fetched.Latest.Before(logs.Earliest):
		a.Began.Earliest = at
	case logs.Kind == admin.Inferred && logs.IsExact() && at.Sub(logs.Earliest) <= betweenFetches:
		// Both agree. The time from the logs stays the same when the controller has forgotten the fetch.
	default:
		a.Began = fetched
	}
}
