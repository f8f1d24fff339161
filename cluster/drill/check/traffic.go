package check

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/waits"
	"kdrill/internal/human"
	"kdrill/node/proxy"
)

// traffic is what the requests of all processes of the program have shown.
type traffic struct {
	software     string
	groups       []string // in the order of their first use
	written      map[string]int64
	transactions bool
	internal     bool // it has topics as Kafka Streams has them
	committed    offsets
	furthest     offsets // the greatest that were ever committed
	unordered    bool    // a commit was behind an earlier one, as those of parallel workers are
	committer    string  // the group that has committed offsets of the input
	// commitDelay is the longest time from a fetch to its commit without a fault, 0 before the first commit.
	commitDelay  time.Duration
	neverCommits bool
}

func newTraffic() traffic {
	return traffic{written: map[string]int64{}, committed: offsets{}, furthest: offsets{}}
}

// seen is what the requests of one process have shown.
type seen struct {
	asked       time.Time // its last request
	joined      time.Time // its last request to join a group
	fetched     time.Time // its last fetch request
	ready       time.Time // when it first fetched the input, or accepted a record
	reads       map[waits.Partition]bool
	members     map[member]bool
	producers   map[string]offsets // by transactional id, the offsets in the open transaction
	uncommitted time.Time          // when it fetched the oldest record that it has not committed
}

func newSeen() seen {
	return seen{reads: map[waits.Partition]bool{}, members: map[member]bool{}, producers: map[string]offsets{}}
}

// offsets are the offsets of a commit.
type offsets map[waits.Partition]int64

// covers reports whether a program that continues at these offsets skips a record.
func (o offsets) covers(e *entry) bool { return e.state == accepted && o[e.at] > e.offset }

// advances reports whether a commit covers more records than earlier ones.
func (o offsets) advances(earlier offsets) bool {
	for at, offset := range o {
		if offset > earlier[at] {
			return true
		}
	}
	return false
}

// tap is the session as the proxy sees it.
type tap struct{ *Session }

// sender returns the process of a request, nil if it has ended. The caller holds the mutex.
func (s *Session) sender(r *proxy.Request) *process {
	for i := range s.instances {
		if in := &s.instances[i]; in.name == r.Application && in.process.runs() {
			return in.process
		}
	}
	return nil
}

// Request implements [proxy.Tap].
func (s tap) Request(r *proxy.Request) proxy.Decision {
	s.create(s.ctx, namedTopics(r.Body)...)
	s.mu.Lock()
	p, c := s.sender(r), s.now
	if p == nil || !s.observe(p, r) {
		s.mu.Unlock()
		return proxy.Decision{Drop: true}
	}
	to, count := r.Writes()
	if len(to) > 0 && c.refusal.follows(r) {
		defer s.mu.Unlock()
		return proxy.Decision{Error: c.refusal.err}
	}
	write := slices.ContainsFunc(to, func(at waits.Partition) bool { return s.isOutput(at.Topic) })
	commit := s.commitOf(p, r)
	concerns := commit != nil && slices.ContainsFunc(s.entries[c.first:], commit.covers)
	var held chan struct{}
	switch {
	case len(to) > 0 && c.holdWrites != nil:
		held, c.heldRecords = c.holdWrites, c.heldRecords+count
	case concerns && c.holdCommits != nil:
		held, c.heldCommit = c.holdCommits, true
		s.note(event{text: "kdrill held back the commit of " + commit.String()})
	case concerns && c.audit == armed && commit.advances(s.wire.furthest):
		c.audit, c.audited, c.auditedRequest, p.frozen = frozen, commit, r, true
		p.signal(syscall.SIGSTOP)
	}
	if write {
		c.writes++
	}
	overtake := c.overtakeUntil
	s.mu.Unlock()
	if held != nil {
		select {
		case <-held:
		case <-s.ctx.Done():
		}
		return proxy.Decision{Drop: !p.runs()}
	}
	if write && time.Now().Before(overtake) && r.AwaitSecondWrite(overtake, func(next *proxy.Request) bool { return s.reorders(c, r, next) }) && s.locked(func() bool {
		first := !c.overtaken
		if c.overtaken, c.overtakeUntil = true, (time.Time{}); first {
			s.note(event{text: fmt.Sprintf("a write of %s to %s got %s, while the next one passed", human.Plural(int(count), "record"), to[0], kerr.NotEnoughReplicas.Message)})
		}
		return first
	}) {
		return proxy.Decision{Error: kerr.NotEnoughReplicas.Message}
	}
	return proxy.Decision{}
}

// isOutput reports whether marked records must arrive in a topic.
func (s *Session) isOutput(topic string) bool { return slices.Contains(s.usual, topic) }

// observe notes what a request shows, and reports whether it may pass.
func (s *Session) observe(p *process, r *proxy.Request) bool {
	w, now := &s.wire, time.Now()
	p.asked, w.software = now, cmp.Or(w.software, r.Software)
	if w.software == "" && slices.Contains([]string{"sarama", "kafkajs", "rdkafka"}, strings.ToLower(r.Client)) { // old versions of requests name no software
		w.software = strings.ToLower(r.Client)
	}
	if m, ok := memberOf(r.Body); ok {
		if !slices.Contains(w.groups, m.group) {
			w.groups = append(w.groups, m.group)
		}
		if m.id != "" {
			p.members[m] = true
		}
	}
	switch b := r.Body.(type) {
	case *kmsg.JoinGroupRequest:
		p.joined = now
	case *kmsg.FetchRequest:
		p.fetched = now
		for _, t := range b.Topics {
			for _, q := range t.Partitions {
				at := waits.Partition{Topic: r.Topic(t.Topic, t.TopicID), Number: q.Partition}
				if at.Topic == s.input && !p.reads[at] {
					s.note(event{text: fmt.Sprintf("began to read %s at %d", at, q.FetchOffset), kind: began, at: at, from: q.FetchOffset})
				}
				if p.reads[at] = true; p.ready.IsZero() && (at.Topic == s.input || s.input == "") {
					p.ready = now
				}
			}
		}
	case *kmsg.ProduceRequest:
		to, count := r.Writes()
		for _, at := range to {
			w.written[at.Topic] += count
			w.internal = w.internal || internal(at.Topic)
		}
		w.transactions = w.transactions || b.TransactionID != nil
	case *kmsg.InitProducerIDRequest:
		if b.TransactionalID == nil {
			break
		}
		if first := s.instances[0].process; p != first && first.runs() && first.producers[*b.TransactionalID] != nil { // they would fence each other
			p.clashes = *b.TransactionalID
			return false
		}
		p.producers[*b.TransactionalID] = offsets{}
	case *kmsg.TxnOffsetCommitRequest:
		open := offsets{}
		maps.Copy(open, p.producers[b.TransactionalID])
		for _, t := range b.Topics {
			for _, q := range t.Partitions {
				s.addOffset(open, b.Group, waits.Partition{Topic: r.Topic(t.Topic, t.TopicID), Number: q.Partition}, q.Offset)
			}
		}
		p.producers[b.TransactionalID] = open
	}
	return true
}

// addOffset adds an offset to a commit if it concerns the input.
func (s *Session) addOffset(commit offsets, group string, at waits.Partition, offset int64) {
	if at.Topic == s.input && cmp.Or(s.Subject.Group, group) == group {
		commit[at], s.wire.committer = offset, group
	}
}

// commitOf returns the offsets of the input that a request commits, nil if there are none.
func (s *Session) commitOf(p *process, r *proxy.Request) offsets {
	commit := offsets{}
	switch b := r.Body.(type) {
	case *kmsg.OffsetCommitRequest:
		for _, t := range b.Topics {
			for _, q := range t.Partitions {
				s.addOffset(commit, b.Group, waits.Partition{Topic: r.Topic(t.Topic, t.TopicID), Number: q.Partition}, q.Offset)
			}
		}
	case *kmsg.EndTxnRequest:
		if b.Commit {
			commit = p.producers[b.TransactionalID]
		}
	}
	if len(commit) == 0 {
		return nil
	}
	return commit
}

func (o offsets) String() string {
	var parts []string
	for at, offset := range o {
		parts = append(parts, fmt.Sprintf("%s at %d", at, offset))
	}
	slices.Sort(parts)
	return human.And(parts)
}

// Response implements [proxy.Tap].
func (s tap) Response(r *proxy.Request, response kmsg.Response) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.sender(r)
	if p == nil {
		p = &process{seen: newSeen()} // its commit counts, although it has not seen the response
	}
	switch b := response.(type) {
	case *kmsg.JoinGroupResponse:
		if m, ok := memberOf(r.Body); ok && b.MemberID != "" {
			m.id = b.MemberID
			p.members[m] = true
		}
	case *kmsg.FetchResponse:
		for _, t := range b.Topics {
			for _, q := range t.Partitions {
				at := waits.Partition{Topic: r.Topic(t.Topic, t.TopicID), Number: q.Partition}
				if q.ErrorCode == kerr.OffsetOutOfRange.Code {
					s.note(event{text: fmt.Sprintf("a fetch of %s got %s", at, kerr.OffsetOutOfRange.Message), kind: began, at: at})
				}
				if from, end := proxy.Offsets(q.RecordBatches); end > from && at.Topic == s.input {
					s.note(event{text: fmt.Sprintf("fetched %s, offsets %d to %d", at, from, end-1), kind: fetched, at: at, from: from, end: end})
					if p.uncommitted.IsZero() {
						p.uncommitted = time.Now()
					}
				}
			}
		}
	case *kmsg.OffsetCommitResponse:
		s.confirm(p, r, !slices.ContainsFunc(b.Topics, func(t kmsg.OffsetCommitResponseTopic) bool {
			return slices.ContainsFunc(t.Partitions, func(q kmsg.OffsetCommitResponseTopicPartition) bool { return q.ErrorCode != 0 })
		}))
	case *kmsg.EndTxnResponse:
		s.confirm(p, r, b.ErrorCode == 0)
		if end, ok := r.Body.(*kmsg.EndTxnRequest); ok && b.ErrorCode == 0 {
			p.producers[end.TransactionalID] = offsets{}
		}
	}
}

// confirm notes the broker's response to a commit.
func (s *Session) confirm(p *process, r *proxy.Request, ok bool) {
	c, advanced := s.now, false
	if c.auditedRequest == r {
		if c.audit, c.auditedRequest = confirmed, nil; !ok {
			c.audit = armed
			s.thaw()
		}
	}
	if !ok {
		return
	}
	for at, offset := range s.commitOf(p, r) {
		if offset != s.wire.committed[at] {
			s.wire.unordered, s.wire.furthest[at] = s.wire.unordered || offset < s.wire.committed[at], max(offset, s.wire.furthest[at])
			s.wire.committed[at], advanced = offset, true
			s.note(event{text: fmt.Sprintf("committed %s at %d", at, offset), kind: committed, at: at, end: offset})
		}
	}
	if advanced && !p.uncommitted.IsZero() {
		if !c.disturbed {
			s.wire.commitDelay = max(s.wire.commitDelay, time.Since(p.uncommitted))
		}
		p.uncommitted = time.Time{}
	}
}

// Hit implements [proxy.Tap].
func (s tap) Hit(r *proxy.Request, f apps.Fault) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.now.faults[f.ID]; !known || f.Hits > 1 {
		return
	}
	delete(s.now.faults, f.ID)
	if (f.Error == kerr.UnknownServerError.Message || f.Error == kerr.TopicAuthorizationFailed.Message) && !f.After {
		s.now.refusal = refusal{f.Error, time.Now().Add(s.moment()), sequences(r)}
	}
	what := "a " + kmsg.NameForKey(r.Body.Key()) + " request"
	if to, count := r.Writes(); len(to) > 0 {
		what = fmt.Sprintf("a write of %s to %s", human.Plural(int(count), "record"), to[0])
	}
	switch {
	case f.Error != "":
		what += " got " + f.Error
	case f.After:
		what = "the broker handled " + what + ", and its response was lost"
	default:
		what += " was hit: " + f.String()
	}
	s.note(event{text: what})
}

// namedTopics returns the topics that a program is about to use.
func namedTopics(request kmsg.Request) (names []string) {
	switch r := request.(type) {
	case *kmsg.MetadataRequest:
		for _, t := range r.Topics {
			if t.Topic != nil {
				names = append(names, *t.Topic)
			}
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		names = r.SubscribedTopicNames
	}
	return slices.DeleteFunc(slices.Clone(names), internal)
}

// internal reports whether a topic belongs to Kafka, or holds the state of Kafka Streams, which creates it with settings of its own.
func internal(topic string) bool {
	return strings.HasPrefix(topic, "_") || strings.HasSuffix(topic, "-changelog") || strings.HasSuffix(topic, "-repartition") ||
		strings.Contains(topic, "-subscription-") && strings.HasSuffix(topic, "-topic")
}

// partitions is the number of partitions of a new topic.
const partitions = 3

// create creates the topics that do not exist yet. Several libraries never read a topic that was missing when they subscribed.
func (s *Session) create(ctx context.Context, topics ...string) {
	if len(topics) == 0 {
		return
	}
	s.creating.Lock()
	defer s.creating.Unlock()
	const mostTopics = 100
	topics = slices.DeleteFunc(topics, func(t string) bool { return s.created[t] })
	if len(topics) == 0 || len(s.created)+len(topics) > mostTopics {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	made, err := s.admin.CreateTopics(ctx, partitions, -1, nil, topics...)
	if err != nil {
		return // the next request tries again
	}
	for _, topic := range topics {
		if s.created[topic] = true; made[topic].Err == nil {
			_ = s.awaitPartitions(ctx, topic, partitions) // the program asks again
		}
	}
}
