package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/security"
	pin "kdrill/admin/security/identity"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// The timestamps for the ends of a log.
const (
	latest   = listoffsets.Latest
	earliest = listoffsets.Earliest
)

// survey is the current state of the partitions of a tail.
type survey struct {
	partitions []*surveyed
	counts     map[string]int // the number of partitions of each topic
	err        error
}

// surveyed is a partition with its leader, and with its offsets if the tail lacks them.
type surveyed struct {
	partitionName
	topicID             [16]byte
	leader, leaderEpoch int32

	start, end int64
	endEpoch   int32
	watermark  int64 // only for [Spec.AwaitsTransactions]
	// since and until are the first offsets at or after the times at which the tail starts and ends, or else the end.
	since, until int64
	err          error // why the offsets are unknown
	isEndAssumed bool  // the leader hides the end; see [surveyor.assumeEnds]
}

// surveyor makes one survey. It shares no state with its tail, so it can run on another goroutine.
type surveyor struct {
	client       kafkaClient
	spec         *Spec
	start        Start                  // zero for partitions that the tail has begun to read
	known        map[partitionName]bool // they need no offsets
	since, until int64                  // times in milliseconds, or latest
	isFirst      bool                   // a topic that does not exist is an error

	acceptsWatermark bool                    // instead of a hidden end
	awaitsUntil      time.Time               // for open transactions; zero if they do not matter
	watermarks       map[partitionName]int64 // see [reading.beginAfterTransactions]
}

func (r *reading) newSurveyor() surveyor {
	s := surveyor{client: r.client, spec: &r.spec, known: make(map[partitionName]bool, len(r.cursors)), since: latest}
	s.start, s.until = r.spec.Start, latest
	if r.isFindingEnds {
		s.until = r.spec.until()
	}
	if r.spec.AwaitsTransactions && r.spec.Committed && !r.spec.Follow {
		s.awaitsUntil, s.watermarks = r.opened.Add(transactionWait), r.watermarks
	}
	s.acceptsWatermark = r.acceptsWatermark()
	for _, c := range r.cursors {
		s.known[c.partitionName] = c.isLocated || c.isAbandoned
	}

	switch {
	case r.spec.Start.Kind == StartTime:
		s.since = searchedTime(r.spec.Start.Time)
	case r.phase == following: // a partition that had no leader is read from the time when the tail began
		s.since = r.opened.UnixMilli()
	case !r.spec.Start.Time.IsZero():
		s.since = searchedTime(r.spec.Start.Time)
	}
	return s
}

// survey sends requests for each leader, not for each topic. A leader that does not answer only affects its own partitions.
func (s surveyor) survey(ctx context.Context) survey {
	ctx, cancel := security.WithTimeout(ctx, longestAbsence)
	defer cancel()
	first, err := s.metadata(ctx)
	if err != nil {
		return survey{err: err}
	}
	if !s.needsConfirmation() {
		return s.locateAll(ctx, first)
	}
	locate := func(ctx context.Context, m *kmsg.MetadataResponse) (_ survey, err error) {
		if m != first { // a topic may be missing now
			if m, err = s.metadata(ctx); err != nil {
				return survey{}, err
			}
		}
		return s.locateAll(ctx, m), nil
	}
	v, err := kclient.WhileConfirming(ctx, s.spec.Cluster, first, locate)
	v.err = cmp.Or(err, v.err)
	return v
}

// needsConfirmation reports whether the tail begins with the topics that its command names. Others come from compared metadata.
func (s surveyor) needsConfirmation() bool {
	return s.isFirst && s.spec.Cluster != nil && s.spec.Cluster.Config().HasTopics(s.topics()...)
}

func (s surveyor) topics() []string {
	if s.spec.several() {
		return s.spec.Topics
	}
	return []string{s.spec.Topic}
}

// locateAll requests the offsets that the tail lacks.
func (s surveyor) locateAll(ctx context.Context, m *kmsg.MetadataResponse) survey {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	v := s.list(m.Topics)
	led := map[int32][]*surveyed{}
	for _, p := range v.partitions {
		if p.leader < 0 {
			p.err = kerr.LeaderNotAvailable
		} else if !s.known[p.partitionName] {
			led[p.leader] = append(led[p.leader], p)
		}
	}

	began := time.Now()
	var asking background.Group
	for leader, partitions := range led {
		s.client.ConnectAhead(context.WithoutCancel(ctx), kmsg.Fetch, leader)
		asking.Go(func() {
			s.locate(ctx, leader, partitions)
			if s.spec.isSample() && partitions[0].err == nil { // on a slow link, all leaders are slow
				time.AfterFunc(max(sampleWait, time.Since(began)), cancel)
			}
		})
	}
	asking.Wait()
	if s.isFirst {
		v.err = s.mismatchIn(v.partitions)
	}
	return v
}

// mismatchIn returns an error if the address of a leader leads to another cluster. A partial tail only needs one partition.
func (s surveyor) mismatchIn(partitions []*surveyed) (mismatch error) {
	for _, p := range partitions {
		if p.err == nil && s.spec.Partial {
			return nil
		}
		mismatch = cmp.Or(mismatch, pin.Mismatch(p.err))
	}
	return mismatch
}

func (s surveyor) list(topics []kmsg.MetadataResponseTopic) survey {
	v := survey{counts: map[string]int{}}
	for _, t := range topics {
		if s.spec.AllTopics && t.IsInternal {
			continue
		}
		v.counts[*t.Topic] = len(t.Partitions)
		for _, p := range t.Partitions {
			if s.spec.selects(*t.Topic, p.Partition) {
				found := &surveyed{topicID: t.TopicID, leader: p.Leader, leaderEpoch: p.LeaderEpoch}
				found.partitionName = partitionName{*t.Topic, p.Partition}
				v.partitions = append(v.partitions, found)
			}
		}
	}
	return v
}

// metadata returns the topics of the tail. A broker that has just started, or a new topic, needs a moment.
func (s surveyor) metadata(ctx context.Context) (*kmsg.MetadataResponse, error) {
	work := "list the topics"
	if !s.spec.several() {
		work = "tail " + s.spec.Topic
	}
	request := kmsg.NewPtrMetadataRequest()
	for _, name := range s.topics() {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}

	for tries := 0; ; tries++ {
		response, err := request.RequestWith(ctx, s.client)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", work, err)
		}
		lacksPartitions := func(t kmsg.MetadataResponseTopic) bool { return len(t.Partitions) == 0 }
		if tries == 0 && slices.ContainsFunc(response.Topics, lacksPartitions) && s.needsConfirmation() {
			response = s.spec.Cluster.Confirmed(ctx, response)
		}
		response.Topics = slices.DeleteFunc(response.Topics, func(t kmsg.MetadataResponseTopic) bool { return t.Topic == nil })
		topics := response.Topics
		i := slices.IndexFunc(topics, lacksPartitions)
		if i < 0 || !s.isFirst || s.spec.AllTopics {
			return response, nil
		}

		switch err := kerr.ErrorForCode(topics[i].ErrorCode); {
		case err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition):
			return nil, fmt.Errorf("tail %s: %w", *topics[i].Topic, err)
		case tries == 5:
			return nil, kclient.NoSuchTopic(*topics[i].Topic)
		}
		_ = sleep.For(ctx, betweenAsks) // the next request reports the end of ctx
	}
}

// locate requests the offsets of partitions from their leader.
func (s surveyor) locate(ctx context.Context, leader int32, partitions []*surveyed) {
	times := slices.Compact([]int64{s.since, s.until})
	times = slices.DeleteFunc(times, func(at int64) bool { return at == latest })
	for some := range slices.Chunk(partitions, 2*partitionsAtOnce) {
		_ = kclient.InOrder(ctx, func(ctx context.Context) error {
			s.locateTime(ctx, leader, some, earliest)
			return nil // each partition has its own error
		}, func(ctx context.Context) error {
			s.locateEnds(ctx, leader, some)
			return nil
		})
		for _, at := range times {
			s.locateTime(ctx, leader, some, at)
		}
	}
}

func (s surveyor) locateTime(ctx context.Context, leader int32, partitions []*surveyed, at int64) {
	query := listoffsets.Query{Time: at, Committed: s.spec.Committed}
	s.askOffsets(ctx, leader, partitions, query, func(p *surveyed, sent listoffsets.Result) { s.note(ctx, p, at, sent) })
}

// askOffsets sends a query for the partitions without an error. Those that get no answer then have one.
func (s surveyor) askOffsets(
	ctx context.Context, leader int32, partitions []*surveyed, query listoffsets.Query, take func(*surveyed, listoffsets.Result),
) {
	asked := make(map[admin.TopicPartition]*surveyed, len(partitions))
	names := make([]admin.TopicPartition, 0, len(partitions))
	for _, p := range partitions {
		if p.err == nil {
			name := admin.TopicPartition{Topic: p.topic, Partition: p.partition}
			names = append(names, name)
			asked[name] = p
		}
	}

	query.Partitions = slices.Values(names)
	results, err := query.Read(ctx, s.client.Broker(int(leader)).Request)
	for sent := range results.All {
		if p := asked[sent.TopicPartition]; p != nil {
			delete(asked, sent.TopicPartition)
			if p.err == nil { // the response before may have arrived after this request was sent
				take(p, sent)
			}
		}
	}
	for _, p := range asked {
		p.err = cmp.Or(p.err, err, errNoOffset)
	}
}

// note takes the answer for a time. The ends of the log come first.
func (s surveyor) note(ctx context.Context, p *surveyed, at int64, sent listoffsets.Result) {
	switch p.err = kerr.ErrorForCode(sent.ErrorCode); {
	case at == earliest:
		p.start = sent.Offset
	case at == latest:
		p.end, p.since, p.until = sent.Offset, sent.Offset, sent.Offset
		p.endEpoch = sent.LeaderEpoch
	case p.isEndAssumed && errors.Is(p.err, kerr.OffsetNotAvailable): // no readable record is that late
		p.err = nil
	case p.err != nil:
		if gap, isRemote := findRemoteGap(ctx, s.client, p.leader, p.partitionName, p.start, p.err); isRemote {
			p.err = gap
		}
	case sent.Offset >= 0:
		if at == s.since {
			p.since = min(sent.Offset, p.end)
		}
		if at == s.until {
			p.until = min(sent.Offset, p.end)
		}
	}
}

// surveyInterval returns the time between two surveys. isNeeded is false if there is nothing to find.
func (r *reading) surveyInterval() (_ time.Duration, isNeeded bool) {
	interval, isNeeded := 5*time.Second, r.phase == following // for new partitions and leaders
	if !r.spec.several() {                                    // its metadata is small
		interval = 2 * time.Second
	}
	for _, c := range r.open {
		switch {
		case c.leader != unknown || c.isAbandoned:
		case r.phase == following && (r.spec.several() || !c.isLocated):
			interval = time.Second
		default:
			return 0, true
		}
	}
	return interval, isNeeded
}
