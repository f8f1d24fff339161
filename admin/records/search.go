package records

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// search is the state of a tail of several topics. Its requests grow with the leaders and the data, not with the topics.
// The goroutine of run owns it; other goroutines only query brokers and send their answers.
//
// It reads forwards and merges the records by time, or, for the last records, reads growing ranges backwards and keeps
// the newest matches.
type search struct {
	spec    Spec
	client  kafkaClient
	batches batchReader

	cursors  map[partitionName]*cursor
	open     []*cursor // those with records to read
	topics   map[string]bool
	names    map[[16]byte]string // of the topics, by id
	unread   map[string]int      // open cursors by topic, for the progress
	asked    map[source]bool
	answers  chan searchAnswer
	underWay background.Tasks
	opened   time.Time
	looked   time.Time

	held       matches
	keep       int // the number of newest matches to keep, 0 to deliver all of them
	dropped    bool
	changed    bool // held differs from the last report
	live       bool
	passed     int
	overweight bool // matches were dropped because of their size
	disordered bool // a match was delivered before its turn

	searched, of int64
	left         map[partitionName]string // abandoned partitions, with the reason
	problem      string                   // the last data that could not be read
	tell         func(problem string)
	deliver      func(Record) error
	seen         func()
	idle         func() // may be nil

	refusals refusals
	selector *selector
	pipeline *pipeline
}

// partitionName identifies a partition.
type partitionName struct {
	topic     string
	partition int32
}

func (n partitionName) String() string { return fmt.Sprintf("%s/%d", n.topic, n.partition) }

// cursor is the position of a search in one partition.
type cursor struct {
	partitionName
	topicID [16]byte
	leader  int32
	located bool
	added   bool // the partition was created after the search began

	start, end  int64 // the existing records
	from, until int64 // the range that is being read
	next        int64
	done        bool // the existing records are read
	busy        bool // it is part of a pending request
	pending     bool // the next record is after the beginning of an open transaction

	reached time.Time // the latest time of a record that was read
	oldest  time.Time // the earliest time in the range
	missing absence   // zero while it can be read
}

// searchAnswer is a leader's answer with records, or, from unknown, the current partitions.
type searchAnswer struct {
	from    source
	cursors []*cursor
	fetched *kmsg.FetchResponse
	survey  survey
	err     error
}

const (
	// partitionsAtOnce limits the partitions in a request for existing records.
	partitionsAtOnce = 1000
	// firstRange is the number of offsets that a backward search with a filter first reads in each partition.
	firstRange = 1 << 14
)

func (t *Tail) openSearch(ctx context.Context) (*search, error) {
	client, err := t.dial()
	if err != nil {
		return nil, err
	}
	s := &search{
		spec: t.spec, client: client, cursors: map[partitionName]*cursor{}, topics: map[string]bool{}, names: map[[16]byte]string{}, unread: map[string]int{}, asked: map[source]bool{},
		answers: make(chan searchAnswer), left: map[partitionName]string{}, tell: t.Lost, seen: func() {}, opened: time.Now(),
	}
	s.batches = batchReader{committed: t.spec.Committed, most: t.spec.Most, lost: s.lost, in: bufio.NewReaderSize(nil, 64<<10)}
	s.idle = t.Idle
	s.selector = newSelector(t.spec.Filters, s.lost)
	s.pipeline = newPipeline(&s.spec, s.selector)
	s.batches.headerLimit = t.spec.headerLimit
	if t.spec.HasFilters() {
		s.batches.most = max(t.spec.Most, filterBytes)
	}
	if t.spec.Start.Kind == StartLast {
		s.keep = t.spec.Start.Last
	}
	first := s.survey(ctx, nil, true)
	if first.err != nil {
		s.close()
		return nil, first.err
	}
	s.learn(first, false)
	s.looked = time.Now()
	return s, nil
}

func (s *search) close() {
	s.client.Close()
	s.batches.close()
}

func (s *search) lost(problem string) {
	s.problem = problem
	if s.tell != nil {
		s.tell(problem)
	}
}

// run reads the existing records and then, if the tail follows, the new ones.
func (s *search) run(ctx context.Context) error {
	defer s.underWay.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for s.sweep(); len(s.open) > 0; s.sweep() {
		if err := s.step(ctx); err != nil {
			return err
		}
	}
	if s.deliver != nil {
		s.keep = 0
		if err := s.release(); err != nil {
			return err
		}
	}
	if len(s.left) > 0 && !s.spec.Partial && !s.spec.Follow {
		return errors.New("records are missing: " + s.without())
	}
	if len(s.left) > 0 {
		s.lost(s.without())
	}
	s.live = true
	s.seen()
	if !s.spec.Follow {
		return nil
	}
	for _, c := range s.cursors {
		c.next, c.done = c.end, false
		s.open = append(s.open, c)
	}
	for {
		if err := s.step(ctx); err != nil {
			return err
		}
	}
}

// step processes the next answer of a broker.
func (s *search) step(ctx context.Context) error {
	s.ask(ctx)
	if s.idle != nil {
		s.idle()
	}
	select {
	case a := <-s.answers:
		delete(s.asked, a.from)
		if err := s.read(ctx, a); err != nil {
			return err
		}
		defer s.seen()
		return s.release()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sweep closes the cursors that are done, or whose partition has been missing for too long.
func (s *search) sweep() {
	s.open = slices.DeleteFunc(s.open, func(c *cursor) bool {
		limit := longestAbsence
		if !c.located && c.missing.why == noLeader {
			limit = election
		}
		if !c.done && !c.busy && c.missing.why != "" && time.Since(c.missing.since) > limit {
			s.left[c.partitionName], c.done = c.missing.why, true
		}
		if c.done {
			if s.unread[c.topic]--; s.unread[c.topic] == 0 {
				delete(s.unread, c.topic)
			}
		}
		return c.done
	})
}

// without describes the abandoned partitions in one sentence.
func (s *search) without() string {
	var first partitionName
	for name := range s.left {
		if first.topic == "" || name.compare(first) < 0 {
			first = name
		}
	}
	if len(s.left) == 1 {
		return fmt.Sprintf("%s cannot be read: %s", first, s.left[first])
	}
	return fmt.Sprintf("%d partitions cannot be read, such as %s: %s", len(s.left), first, s.left[first])
}

func (n partitionName) compare(other partitionName) int {
	return cmp.Or(cmp.Compare(n.topic, other.topic), cmp.Compare(n.partition, other.partition))
}

// ask sends a request to each leader without a pending one. Partitions that are behind in time come first. Those that are
// ahead wait while many matches do.
func (s *search) ask(ctx context.Context) {
	led := map[source][]*cursor{}
	lost := false
	crowded, mark := s.keep == 0 && !s.live && s.held.weight > mostHeld/2, s.watermark()
	for _, c := range s.open {
		switch from := (source{c.leader, c.pending}); {
		case c.busy || c.done:
		case c.leader == unknown:
			lost = true
		case !s.asked[from] && !(crowded && c.reached.After(mark)):
			led[from] = append(led[from], c)
		}
	}
	anyone := source{leader: unknown}
	if !s.asked[anyone] && (lost || s.live && (time.Since(s.looked) > 5*time.Second || len(led)+len(s.asked) == 0)) {
		pause := betweenAsks
		if s.live {
			pause = time.Second
		}
		s.looked = time.Now()
		known := s.known()
		s.send(ctx, anyone, func() searchAnswer {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
			}
			return searchAnswer{from: anyone, survey: s.survey(ctx, known, false)}
		})
	}
	wait := longestWait * atOnce / time.Duration(max(atOnce, len(led)+len(s.asked)))
	for from, cursors := range led {
		if len(s.asked) > atOnce {
			break
		}
		slices.SortFunc(cursors, func(a, b *cursor) int { return a.reached.Compare(b.reached) })
		if !s.live {
			cursors = cursors[:min(len(cursors), partitionsAtOnce)]
		}
		request := s.request(cursors, from.pending, wait)
		s.send(ctx, from, func() searchAnswer {
			response, err := request.RequestWith(ctx, s.client.Broker(int(from.leader)))
			return searchAnswer{from: from, cursors: cursors, fetched: response, err: err}
		})
	}
}

func (s *search) send(ctx context.Context, to source, question func() searchAnswer) {
	s.asked[to] = true
	s.underWay.Go(func() {
		select {
		case s.answers <- question():
		case <-ctx.Done():
		}
	})
}

func (s *search) request(cursors []*cursor, pending bool, wait time.Duration) *kmsg.FetchRequest {
	request := kmsg.NewPtrFetchRequest()
	if !pending {
		request.IsolationLevel = 1 // brokers list aborted transactions only at this level
	}
	request.MaxWaitMillis, request.MinBytes, request.MaxBytes = int32(wait.Milliseconds()), 1, bytesWanted
	at := map[string]int{}
	for _, c := range cursors {
		c.busy = true
		i, listed := at[c.topic]
		if !listed {
			topic := kmsg.NewFetchRequestTopic()
			topic.Topic, topic.TopicID = c.topic, c.topicID
			i, at[c.topic], request.Topics = len(request.Topics), len(request.Topics), append(request.Topics, topic)
		}
		wanted := kmsg.NewFetchRequestTopicPartition()
		wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = c.partition, c.next, ofPartition
		request.Topics[i].Partitions = append(request.Topics[i].Partitions, wanted)
	}
	return request
}

// lose starts the search for a partition's leader and offsets, and keeps the reason until records arrive.
func (c *cursor) lose(why error) {
	c.missing = absence{reason(why, c.leader), cmp.Or(c.missing.since, time.Now())}
	c.leader = unknown
}

func (s *search) read(ctx context.Context, a searchAnswer) error {
	if a.from.leader == unknown {
		s.learn(a.survey, true)
		return nil
	}
	if a.err == nil {
		a.err = kerr.ErrorForCode(a.fetched.ErrorCode)
	}
	if a.err != nil {
		s.refusals.report(a.err, s.tell)
		for _, c := range a.cursors {
			c.busy = false
			c.lose(a.err)
		}
		return nil
	}
	asked := make(map[partitionName]*cursor, len(a.cursors))
	for _, c := range a.cursors {
		asked[c.partitionName] = c
	}
	for _, topic := range a.fetched.Topics {
		for i := range topic.Partitions {
			name := partitionName{cmp.Or(topic.Topic, s.names[topic.TopicID]), topic.Partitions[i].Partition}
			if c := asked[name]; c != nil {
				delete(asked, name)
				c.busy = false
				if err := s.partition(ctx, c, &topic.Partitions[i], a.from.pending); err != nil {
					return err
				}
			}
		}
	}
	for _, c := range asked { // a broker that throttles the client answers without partitions
		c.busy = false
	}
	return nil
}

var errRangeEnds = errors.New("the range ends")

// partition processes the records of one partition.
func (s *search) partition(ctx context.Context, c *cursor, sent *kmsg.FetchResponseTopicPartition, pending bool) error {
	if err := kerr.ErrorForCode(sent.ErrorCode); err != nil {
		if s.skipRemote(ctx, c, err) {
			return nil
		}
		c.lose(err)
		if !kerr.IsRetriable(err) && !errors.Is(err, kerr.OffsetOutOfRange) { // one topic without a permission does not end the search
			s.abandon(c, err.Error())
		}
		return nil
	}
	c.missing = absence{}
	s.batches.topic, s.batches.aborted, s.batches.pending = c.topic, newAborted(sent.AbortedTransactions), pending
	next, err := s.pipeline.run(ctx, s.recordsOf(c, sent.RecordBatches), func(r *Record, isMatch bool) error {
		return s.examine(c, r, isMatch)
	})
	switch {
	case err == errRangeEnds:
		next = c.until
	case errors.Is(err, errNoBatch):
		s.abandon(c, fmt.Sprintf("from offset %d on: %v", next, err))
		return nil
	case err != nil:
		return err
	}
	s.advance(c, next)
	stable := sent.LastStableOffset // -1 from brokers without transactions
	c.pending = !s.spec.Committed && stable >= 0 && stable <= c.next && c.next < sent.HighWatermark
	if len(sent.RecordBatches) == 0 && !s.live && !c.done && sent.HighWatermark >= 0 && c.next >= sent.HighWatermark {
		c.lose(errors.New("its leader no longer has the last records")) // a survey finds its new end
	}
	return nil
}

// recordsOf returns the records in the range of a cursor.
func (s *search) recordsOf(c *cursor, batches []byte) recordSource {
	return func(add func(*Record) error) (int64, error) {
		return s.batches.eachInPlace(batches, c.partition, c.next, func(r *Record) error {
			if !s.live && r.Offset >= c.until {
				return errRangeEnds
			}
			return add(r)
		})
	}
}

func (s *search) abandon(c *cursor, why string) {
	if s.left[c.partitionName], c.done = why, true; s.live {
		s.lost(c.String() + " cannot be read: " + why)
	}
}

// eachOfSeveral is [Tail.Each] for several topics.
func (t *Tail) eachOfSeveral(ctx context.Context, f func(Record) error) error {
	s, err := t.openSearch(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	if s.deliver = f; t.Seen != nil {
		s.seen = func() { t.Seen(s.progress()) }
	}
	if err = s.run(ctx); errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// runSeveral is [Tail.Run] for several topics. Each batch has all the matches that are kept, so a slow reader misses
// nothing.
func (t *Tail) runSeveral(ctx context.Context) error {
	if t.spec.Start.Kind != StartLast || t.spec.Start.Last < 1 {
		return errors.New("batches of several topics need a number of last records")
	}
	s, err := t.openSearch(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	var last Batch
	report := func(force bool) {
		if !force && !s.live && time.Since(last.At) < 2*cadence {
			return
		}
		p := s.progress()
		if !force && s.live && last.Live && !s.changed && p.Problem == last.Problem {
			return
		}
		if s.changed {
			last.Records, s.changed = s.held.sorted(), false
		}
		last.Progress, last.At = p, time.Now()
		select {
		case <-t.batches: // the reader has not received it, and this one replaces it
		default:
		}
		t.batches <- last
		if s.live && s.spec.Follow { // new records gather at the brokers meanwhile
			_ = sleep.For(ctx, cadence)
		}
	}
	s.seen = func() { report(false) }
	report(true)
	return s.run(ctx)
}
