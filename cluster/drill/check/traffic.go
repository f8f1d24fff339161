package check

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/proxy"
)

// traffic is what the requests of all processes of the program have shown.
type traffic struct {
	software          string
	parallelGroups    map[string][]string // by topic, those in which one process has read it, if these are several
	committer         string              // the group that has committed offsets of the input
	listsAllTopics    bool
	transactions      bool
	transactional     []string // the topics that were written in transactions
	hasInternalTopics bool
	// owners has the process that has last initialised each transactional id.
	owners map[string]*process
	// commits has the greatest offsets that each group has sent.
	commits map[Subscription]offsets

	committed    offsets
	furthest     offsets       // the greatest that were ever committed
	commitsBack  bool          // a commit was behind an earlier one, as those of parallel workers are
	commitDelay  time.Duration // the longest time from a fetch to its commit without a fault, 0 before the first commit
	neverCommits bool

	unanswered *unansweredWrite // nil after its retry
}

func newTraffic() traffic {
	return traffic{
		committed: offsets{}, furthest: offsets{}, owners: map[string]*process{}, parallelGroups: map[string][]string{},
		commits: map[Subscription]offsets{},
	}
}

// activity is what the requests of one process have shown.
type activity struct {
	lastRequest, lastJoin, lastFetch time.Time

	readyAt          time.Time // when it first fetched the input, or accepted a record
	gotRecordsAt     time.Time // when it last got records of the input
	uncommittedSince time.Time // when it fetched the oldest record that it has not committed

	firstOffsets map[string]offsets  // by the topics that it reads
	groups       map[string][]string // by the same topics
	services     map[serviceID]*service
	consumers    map[string]consumer // by group
	fetched      offsetRanges
	members      map[member]bool
	transactions map[string]offsets // by transactional id, the offsets in the open transaction
}

func newActivity() activity {
	return activity{
		firstOffsets: map[string]offsets{}, fetched: offsetRanges{}, members: map[member]bool{}, transactions: map[string]offsets{},
		groups: map[string][]string{}, services: map[serviceID]*service{}, consumers: map[string]consumer{},
	}
}

// observeRequest records what a request shows.
func (s *state) observeRequest(p *process, r *proxy.Request) {
	p.lastRequest = time.Now()
	s.traffic.software = cmp.Or(s.traffic.software, r.Software)
	s.observeReaders(p, r)
	p.observeConsumer(r)
	if m, ok := memberOf(r.Body); ok {
		s.history.Groups = with(s.history.Groups, m.group)
		if r.PID > 0 {
			p.services[serviceID{group: m.group}] = &service{r.PID, p.lastRequest}
		}
		if m.id != "" {
			p.members[m] = true
		}
	}
	switch body := r.Body.(type) {
	case *kmsg.MetadataRequest:
		s.traffic.listsAllTopics = s.traffic.listsAllTopics || listsAllTopics(body)
	case *kmsg.JoinGroupRequest:
		p.lastJoin = p.lastRequest
	case *kmsg.ListOffsetsRequest:
		s.observeListOffsets(body)
	case *kmsg.FetchRequest:
		s.observeFetch(p, r, body)
	case *kmsg.ProduceRequest:
		s.observeProduce(r, body)
	case *kmsg.TxnOffsetCommitRequest:
		s.observeTransactionalOffsets(p, r, body)
	}
}

func (s *state) observeListOffsets(body *kmsg.ListOffsetsRequest) {
	const latest = -1
	for _, t := range body.Topics {
		for _, q := range t.Partitions {
			if t.Topic == s.input && q.Timestamp == latest {
				s.noteQuietly(Fact{Kind: latestRequested, Partition: q.Partition})
			}
		}
	}
}

func (s *state) observeFetch(p *process, r *proxy.Request, body *kmsg.FetchRequest) {
	p.lastFetch = p.lastRequest
	for _, t := range body.Topics {
		topic := r.Topic(t.Topic, t.TopicID)
		s.observeFetcher(p, r.Process, topic)
		for _, q := range t.Partitions {
			s.observeReading(p, topic, q.Partition, q.FetchOffset)
		}
	}
}

func (s *state) observeReading(p *process, topic string, partition int32, offset int64) {
	if _, known := p.firstOffsets[topic][partition]; known {
		return
	}
	if p.firstOffsets[topic] == nil {
		p.firstOffsets[topic] = offsets{}
		s.observeReader(p, topic)
	}
	p.firstOffsets[topic][partition] = offset
	s.traffic.hasInternalTopics = s.traffic.hasInternalTopics || isGokaState(topic)
	if topic == s.input {
		s.noteQuietly(Fact{Kind: readingBegan, Partition: partition, From: offset})
	}
	if p.readyAt.IsZero() && (topic == s.input || s.input == "") {
		p.readyAt = time.Now()
	}
}

func (s *state) observeProduce(r *proxy.Request, body *kmsg.ProduceRequest) {
	s.traffic.transactions = s.traffic.transactions || body.TransactionID != nil
	for _, b := range batchesOf(r) {
		w := Writer{Acks: body.Acks, Idempotent: b.isIdempotent()}
		if earlier, wrote := s.history.Writers[b.Topic]; wrote {
			w = w.weakest(earlier)
		}
		s.history.Writers[b.Topic] = w
		if body.TransactionID != nil {
			s.traffic.transactional = with(s.traffic.transactional, b.Topic)
		}
		s.traffic.hasInternalTopics = s.traffic.hasInternalTopics || isInternal(b.Topic)
	}
	if to, count := r.Writes(); len(to) > 0 {
		s.noteQuietly(Fact{Kind: recordsWritten, Topic: to[0].Topic, Records: count})
	}
}

func (s *state) observeTransactionalOffsets(p *process, r *proxy.Request, body *kmsg.TxnOffsetCommitRequest) {
	open := offsets{}
	maps.Copy(open, p.transactions[body.TransactionalID])
	for _, t := range body.Topics {
		if !s.observeCommitter(body.Group, r.Topic(t.Topic, t.TopicID)) {
			continue
		}
		s.history.CommitsInTransactions = true
		for _, q := range t.Partitions {
			open[q.Partition] = q.Offset
		}
	}
	p.transactions[body.TransactionalID] = open
}

// observeCommitter reports whether a commit concerns the input, and records its group if it does.
func (s *state) observeCommitter(group, topic string) bool {
	if topic != s.input || cmp.Or(s.subject.Group, group) != group {
		return false
	}
	chosen := cmp.Or(s.history.Profile.Group, group)
	if parallel := s.traffic.parallelGroups[topic]; group != chosen && slices.Contains(parallel, chosen) { // it is another stage
		return false
	}
	s.traffic.committer = group
	return true
}

// commitOf returns the offsets of the input that a request commits.
func (s *state) commitOf(p *process, r *proxy.Request) offsets {
	commit := offsets{}
	switch body := r.Body.(type) {
	case *kmsg.OffsetCommitRequest:
		for _, t := range body.Topics {
			if !s.observeCommitter(body.Group, r.Topic(t.Topic, t.TopicID)) {
				continue
			}
			for _, q := range t.Partitions {
				commit[q.Partition] = q.Offset
			}
		}
	case *kmsg.EndTxnRequest:
		if body.Commit {
			return p.transactions[body.TransactionalID]
		}
	}
	return commit
}

// observeResponse records what a response shows.
func (s *state) observeResponse(p *process, r *proxy.Request, response kmsg.Response) {
	s.traffic.software = cmp.Or(s.traffic.software, r.Software)
	switch body := response.(type) {
	case *kmsg.JoinGroupResponse:
		if m, ok := memberOf(r.Body); ok && body.MemberID != "" {
			m.id = body.MemberID
			p.members[m] = true
		}
	case *kmsg.FetchResponse:
		if p.lastFetch.IsZero() { // the broker answers a process that has ended, so nobody gets these records
			return
		}
		for _, t := range body.Topics {
			if r.Topic(t.Topic, t.TopicID) == s.input {
				s.observeRecords(p, t.Partitions)
			}
		}
	case *kmsg.ProduceResponse:
		if s.traffic.unanswered.isRepeatedBy(r) {
			s.traffic.unanswered = nil
		}
	case *kmsg.OffsetCommitResponse:
		s.observeCommit(p, r, commitSucceeded(body))
	case *kmsg.EndTxnResponse:
		s.observeCommit(p, r, body.ErrorCode == 0)
		if end, ok := r.Body.(*kmsg.EndTxnRequest); ok && body.ErrorCode == 0 {
			p.transactions[end.TransactionalID] = offsets{}
		}
	}
}

func commitSucceeded(response *kmsg.OffsetCommitResponse) bool {
	for _, t := range response.Topics {
		if slices.ContainsFunc(t.Partitions, func(q kmsg.OffsetCommitResponseTopicPartition) bool { return q.ErrorCode != 0 }) {
			return false
		}
	}
	return true
}

func (s *state) observeRecords(p *process, partitions []kmsg.FetchResponseTopicPartition) {
	for _, q := range partitions {
		if q.ErrorCode == kerr.OffsetOutOfRange.Code {
			s.noteQuietly(Fact{Kind: offsetOutOfRange, Partition: q.Partition})
		}
		from, end := fetchedOffsets(q.RecordBatches)
		if end <= from {
			continue
		}
		s.noteQuietly(Fact{Kind: recordsFetched, Partition: q.Partition, From: from, End: end})
		s.history.Fetched.add(q.Partition, offsetRange{from, end})
		p.fetched.add(q.Partition, offsetRange{from, end})
		p.gotRecordsAt = time.Now()
		if p.uncommittedSince.IsZero() {
			p.uncommittedSince = p.gotRecordsAt
		}
	}
}

// observeCommit records the broker's response to a commit.
func (s *state) observeCommit(p *process, r *proxy.Request, succeeded bool) {
	if s.traps.auditedRequest == r {
		s.traps.auditedRequest = nil
		s.traps.audit = auditConfirmed
		if !succeeded {
			s.traps.audit = auditArmed
			s.thaw()
		}
	}
	if !succeeded || !s.applyCommit(s.commitOf(p, r)) || p.uncommittedSince.IsZero() {
		return
	}
	if !s.traps.disturbed {
		s.traffic.commitDelay = max(s.traffic.commitDelay, time.Since(p.uncommittedSince))
	}
	p.uncommittedSince = time.Time{}
}

// applyCommit reports whether a commit has changed an offset.
func (s *state) applyCommit(commit offsets) (changed bool) {
	t := &s.traffic
	for partition, offset := range commit {
		if offset == t.committed[partition] {
			continue
		}
		changed = true
		t.commitsBack = t.commitsBack || offset < t.committed[partition]
		t.furthest[partition] = max(offset, t.furthest[partition])
		t.committed[partition] = offset
		s.noteQuietly(Fact{Kind: offsetCommitted, Partition: partition, End: offset})
	}
	return changed
}
