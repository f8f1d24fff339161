package records

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/sleep"
)

const (
	atOnce           = 8                      // concurrent requests to leaders: each answer stays in memory until it is read
	partitionsAtOnce = 1000                   // in a request for existing records
	longestWait      = 500 * time.Millisecond // for a leader without new records
	bytesWanted      = 4 << 20                // per request; a larger batch is still returned whole
	ofPartition      = 1 << 20
	betweenAsks      = 100 * time.Millisecond // between requests for leaders while one is missing
)

// source is the broker to read from. A leader returns committed and aborted records, but no records after the beginning
// of an open transaction.
type source struct {
	leader  int32
	pending bool
}

// answer is a leader's answer with records, or, from unknown, a survey.
type answer struct {
	from       source
	partitions []fetched
	version    int16
	at         time.Time
	delay      time.Duration // by a quota, before the next request
	quota      string        // see [reading.describeThrottle]
	survey     survey
	err        error
}

// fetched is one partition of a request, and then of its answer.
type fetched struct {
	cursor     *cursor // only for the goroutine of the tail
	topicID    [16]byte
	offset     int64
	hasRecords bool // they existed when the tail began

	sent   *kmsg.FetchResponseTopicPartition // nil from a broker that throttles the client
	check  epochCheck
	bounds *surveyed // set if the log lacks the offset
}

// ask sends a request for the next records to each leader without a pending one. A partition is never part of two
// requests at the same time.
func (r *reading) ask(ctx context.Context) {
	led := map[source][]*cursor{}
	for _, c := range r.open {
		if from := (source{c.leader, c.isPending}); r.needsRecords(c) && !r.asked[from] {
			led[from] = append(led[from], c)
		}
	}

	wait := longestWait * atOnce / time.Duration(max(atOnce, len(led)+len(r.asked))) // so that each leader is asked soon
	if r.spec.isSample() {                                                           // a leader would wait behind an open transaction
		wait = 0
	}
	for from, cursors := range led {
		if len(r.asked) > atOnce {
			break
		}
		// A leader fills its answer in the order of the request, so the partitions take turns.
		slices.SortStableFunc(cursors, func(a, b *cursor) int { return a.turn - b.turn })
		if r.phase != following {
			cursors = cursors[:min(len(cursors), partitionsAtOnce)]
		}
		request, partitions := r.request(cursors, from.pending, wait), r.reserve(cursors)
		r.send(ctx, from, func() answer { return r.fetch(ctx, from.leader, request, partitions) })
	}
	r.askForLeaders(ctx)
}

func (r *reading) needsRecords(c *cursor) bool {
	if c.isBusy || c.leader == unknown || c.isAbandoned || len(c.unread.data) > 0 {
		return false
	}
	const fewWaiting = 512 << 10 // more would only burden the garbage collector
	return r.phase == following || (!c.isDone() && c.waiting.weight <= min(r.share()/2, fewWaiting))
}

func (r *reading) askForLeaders(ctx context.Context) {
	anyBroker := source{leader: unknown}
	interval, isNeeded := r.surveyInterval()
	pause := interval - time.Since(r.surveyedAt)
	isDue := isNeeded && pause <= 0
	if r.asked[anyBroker] || (!isDue && len(r.asked) > 0) {
		return
	}

	s := r.newSurveyor()
	r.send(ctx, anyBroker, func() answer {
		_ = sleep.For(ctx, min(max(pause, betweenAsks), time.Second)) // the survey reports the end of ctx
		return answer{survey: s.survey(ctx)}
	})
}

func (r *reading) send(ctx context.Context, to source, question func() answer) {
	r.asked[to] = true
	r.underWay.Go(func() {
		a := question()
		a.from = to
		select {
		case r.answers <- a:
		case <-ctx.Done():
		}
	})
}

func (r *reading) request(cursors []*cursor, pending bool, wait time.Duration) *kmsg.FetchRequest {
	request := kmsg.NewPtrFetchRequest()
	if !pending {
		request.IsolationLevel = 1 // brokers list aborted transactions only at this level
	}
	request.MaxWaitMillis, request.MinBytes, request.MaxBytes = int32(wait.Milliseconds()), 1, bytesWanted

	wanted := kmsg.NewFetchRequestTopicPartition()
	wanted.PartitionMaxBytes = ofPartition
	if readsOn := r.phase == forwards && r.spec.Max == 0 && cursors[0].turn > 0; readsOn { // each response costs a round trip
		wanted.PartitionMaxBytes = int32(max(ofPartition, bytesWanted/len(cursors)))
	}
	if r.phase == forwards && r.getsWholeBatches && !r.areMatchesRare() { // the answers for all partitions may have to wait
		const minOfPartition = 32 << 10
		wanted.PartitionMaxBytes = int32(min(max(r.share(), minOfPartition), int(wanted.PartitionMaxBytes)))
	}

	at := map[string]int{}
	for _, c := range cursors {
		if _, isListed := at[c.topic]; !isListed {
			at[c.topic] = len(request.Topics)
			request.Topics = append(request.Topics, kmsg.FetchRequestTopic{Topic: c.topic, TopicID: c.topicID})
		}
		wanted.Partition, wanted.FetchOffset = c.partition, c.next
		topic := &request.Topics[at[c.topic]]
		topic.Partitions = append(topic.Partitions, wanted)
	}
	return request
}

// reserve marks cursors as busy, and copies what the goroutine of their request needs.
func (r *reading) reserve(cursors []*cursor) []fetched {
	partitions := make([]fetched, len(cursors))
	for i, c := range cursors {
		c.isBusy = true
		p := &partitions[i]
		*p = fetched{cursor: c, topicID: c.topicID, offset: c.next, hasRecords: r.phase != following}
		p.check = epochCheck{partitionName: c.partitionName, next: c.next, wasAbsent: c.checksLeft > 0}
		if r.phase != backwards {
			p.check.history = c.epochs
		}
	}
	return partitions
}

// fetch requests records. If the answer does not continue the known log, it asks the same leader for the reason.
func (r *reading) fetch(ctx context.Context, leader int32, request *kmsg.FetchRequest, partitions []fetched) answer {
	broker := r.client.Broker(int(leader))
	response, err := request.RequestWith(ctx, broker)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return answer{partitions: partitions, err: err}
	}

	var checks []*epochCheck
	var bounds []*surveyed
	for _, p := range assign(response, partitions) {
		if p.check.isDue(p.sent) {
			checks = append(checks, &p.check)
		}
		if p.lacksOffset() {
			p.bounds = &surveyed{partitionName: p.check.partitionName, topicID: p.topicID}
			bounds = append(bounds, p.bounds)
		}
	}
	checkEpochs(ctx, broker, checks)
	s := surveyor{client: r.client, spec: &r.spec, since: latest, until: latest, acceptsWatermark: r.spec.Follow || r.spec.Partial}
	s.locate(ctx, leader, bounds)
	delay := time.Duration(response.ThrottleMillis) * time.Millisecond
	return answer{partitions: partitions, version: response.Version, at: time.Now(), delay: delay, quota: r.describeThrottle(ctx, delay)}
}

// assign returns the partitions that a response has, by topic.
func assign(response *kmsg.FetchResponse, partitions []fetched) (answered []*fetched) {
	names := map[[16]byte]string{}
	asked := make(map[partitionName]*fetched, len(partitions))
	for i := range partitions {
		p := &partitions[i]
		names[p.topicID] = p.check.topic
		asked[p.check.partitionName] = p
	}

	for _, topic := range response.Topics {
		name := cmp.Or(topic.Topic, names[topic.TopicID])
		for i := range topic.Partitions {
			if p := asked[partitionName{name, topic.Partitions[i].Partition}]; p != nil && p.sent == nil {
				p.sent = &topic.Partitions[i]
				answered = append(answered, p)
			}
		}
	}
	return answered
}

func (p *fetched) lacksOffset() bool {
	if p.sent.ErrorCode != 0 {
		return p.sent.ErrorCode == kerr.OffsetOutOfRange.Code
	}
	return p.hasRecords && len(p.sent.RecordBatches) == 0 && p.sent.HighWatermark >= 0 && p.offset >= p.sent.HighWatermark
}

// read processes an answer.
func (r *reading) read(ctx context.Context, a answer) error {
	delete(r.asked, a.from)
	if a.from.leader == unknown {
		return r.learn(a.survey)
	}
	r.turns++
	r.noteThrottle(&a)
	r.getsWholeBatches = r.getsWholeBatches || a.version >= 3

	for i := range a.partitions {
		p := &a.partitions[i]
		c := p.cursor
		c.isBusy = false
		isOutdated := c.isAbandoned || c.leader != a.from.leader || c.topicID != p.topicID || c.next != p.offset
		switch {
		case isOutdated:
		case a.err != nil:
			r.lose(c, a.err)
		case p.sent != nil && r.applyCheck(c, &p.check):
			if err := r.readPartition(ctx, p, &a); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *reading) readPartition(ctx context.Context, p *fetched, a *answer) error {
	c, sent := p.cursor, p.sent
	if p.bounds != nil {
		if p.bounds.isEndAssumed && sent.ErrorCode == 0 { // the log has the offset, above the high watermark of a new leader
			p.bounds.err = kerr.OffsetNotAvailable
		}
		r.relocate(c, p.bounds)
		return nil
	}
	if err := kerr.ErrorForCode(sent.ErrorCode); err != nil {
		return r.skipRemote(ctx, c, err)
	}

	c.missing = absence{}
	c.logStart = max(c.logStart, sent.LogStartOffset)
	c.unread = fetchedBatches{isPending: a.from.pending, stable: sent.LastStableOffset, highWatermark: sent.HighWatermark, at: a.at}
	if len(sent.RecordBatches) == 0 {
		r.advance(c, c.next)
		return nil
	}
	c.turn = r.turns
	c.unread.data = sent.RecordBatches
	c.unread.aborted = newAborted(sent.AbortedTransactions)
	r.merger.unread += len(c.unread.data)
	return r.unpack(ctx, c)
}

// advance continues at an offset, or at the end of the range.
func (r *reading) advance(c *cursor, next int64) {
	if r.phase != following {
		next = min(next, c.until)
	}
	if r.phase != following || !r.spec.several() {
		r.counts.Searched += max(next-c.next, 0)
	}
	c.next = next

	stable := c.unread.stable // -1 from brokers without transactions
	c.isPending = !r.spec.Committed && stable >= 0 && stable <= next && next < c.unread.highWatermark
}
