package replica

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// sessionIdle is how long a session must be silent before another one may replace it.
const sessionIdle = 2 * time.Minute

// mostSessions limits the memory of all sessions. An additional partition takes about wantBytes and its topic's name.
const (
	mostSessions = 128 << 20
	wantBytes    = 256
)

// The special session epochs (KIP-227).
const (
	sessionless = -1 // a full fetch without a session
	newSession  = 0  // a full fetch that begins a session
)

// sessions are fetches for which clients only send changes (KIP-227). A session has the requested partitions and the
// last answers.
type sessions struct {
	mu    sync.Mutex
	slots int
	most  int64 // limit for all sessions in bytes
	byID  map[int32]*session

	evicted int64
}

// session belongs to one client, and serves one fetch at a time, which the epoch ensures.
type session struct {
	id       int32
	mu       sync.Mutex
	epoch    int32 // expected in the next request
	byID     bool
	follower bool
	replica  int32 // id of a follower
	used     time.Time
	wants    []*sessionWant // in the order of service; for consumers
	index    map[wantKey]*sessionWant
	feed     *feed // for a follower, nil for consumers

	memory atomic.Int64
}

type wantKey struct {
	topic     string
	id        [16]byte
	partition int32
}

// sessionWant is a want, with the values that the client already knows.
type sessionWant struct {
	want
	hw, start int64
	reporter  *partition // the partition that reports news to the session's feed
	forgotten bool       // for a follower: also guarded by the feed's mu
	listed    bool       // listed in the feed; guarded by its mu
}

// turn is the use of a session by one request.
type turn struct {
	s     *session // nil: no session
	full  bool     // answer every partition
	wants []want
	items []*sessionWant // with a session: same indexes as wants
	news  []*sessionWant // for a follower's session: partitions to check
}

func newSessions(slots int) *sessions {
	return &sessions{slots: slots, most: mostSessions, byID: map[int32]*session{}}
}

// begin finds or creates the session of a request.
func (all *sessions) begin(req *kmsg.FetchRequest, follower bool, now time.Time) (*turn, *kerr.Error) {
	epoch := req.SessionEpoch
	if req.Version < 7 {
		epoch = sessionless
	}
	if epoch == sessionless || epoch == newSession {
		if req.SessionID != 0 {
			all.drop(req.SessionID)
		}
		t := &turn{full: true}
		eachWant(req, func(k wantKey, w want) { t.wants = append(t.wants, w) })
		if epoch == newSession && len(t.wants) > 0 {
			t.s = all.create(req.Version >= 13, follower, now)
		}
		if t.s != nil && follower {
			all.supersede(t.s, max(req.ReplicaID, req.ReplicaState.ID), t.wants[0].wantKey())
		}
		if t.s != nil {
			t.items = make([]*sessionWant, 0, len(t.wants))
			t.s.mu.Lock()
			eachWant(req, func(k wantKey, w want) { t.items = append(t.items, t.s.put(k, w)) })
			t.s.mu.Unlock()
			if all.crowded() {
				all.drop(t.s.id)
				t.s, t.items = nil, nil
			}
		}
		return t, nil
	}
	return all.resume(req, now)
}

func (all *sessions) resume(req *kmsg.FetchRequest, now time.Time) (*turn, *kerr.Error) {
	all.mu.Lock()
	s := all.byID[req.SessionID]
	if s != nil {
		s.used = now
	}
	all.mu.Unlock()
	if s == nil {
		return nil, kerr.FetchSessionIDNotFound
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.epoch != req.SessionEpoch:
		return nil, kerr.InvalidFetchSessionEpoch
	case s.byID != (req.Version >= 13):
		return nil, kerr.FetchSessionTopicIDError
	}
	s.epoch = nextEpoch(s.epoch)
	for _, t := range req.ForgottenTopics {
		for _, id := range t.Partitions {
			s.forget(wantKey{t.Topic, t.TopicID, id})
		}
	}
	before := s.memory.Load()
	var asked []*sessionWant
	eachWant(req, func(k wantKey, w want) { asked = append(asked, s.put(k, w)) })
	if s.memory.Load() > before && all.crowded() {
		all.drop(s.id)
		return nil, kerr.FetchSessionIDNotFound // the client continues with full fetches
	}
	t := &turn{s: s}
	if s.feed != nil { // partitions that just received records come last, so that all are served
		t.news = append(s.feed.request(now), asked...)
	} else {
		t.unfold()
	}
	if len(s.index) == 0 { // there is nothing left to fetch, so the session ends
		all.drop(s.id)
		t.s, t.items, t.full = nil, nil, true
	}
	return t, nil
}

// unfold lists the partitions of the session. The caller holds the session's mu.
func (t *turn) unfold() {
	s := t.s
	t.wants, t.items = make([]want, 0, len(s.wants)), make([]*sessionWant, 0, len(s.wants))
	for _, w := range s.wants {
		if !w.forgotten {
			t.wants, t.items = append(t.wants, w.want), append(t.items, w)
		}
	}
	s.wants = append(s.wants[:0], t.items...)
}

func nextEpoch(epoch int32) int32 {
	if epoch == math.MaxInt32 {
		return 1
	}
	return epoch + 1
}

// create creates a session, unless all slots are in use. A follower may replace any consumer's session, and a consumer
// only one that has been silent for long.
func (all *sessions) create(byID, follower bool, now time.Time) *session {
	all.mu.Lock()
	defer all.mu.Unlock()
	if len(all.byID) >= all.slots && !all.evict(follower, now) {
		return nil
	}
	id := int32(0)
	for id == 0 || all.byID[id] != nil {
		id = rand.Int32()
	}
	s := &session{id: id, epoch: nextEpoch(newSession), byID: byID, follower: follower, used: now, index: map[wantKey]*sessionWant{}}
	if follower {
		s.feed = &feed{woken: newPoll(), fetched: now}
	}
	all.byID[id] = s
	return s
}

// supersede ends earlier sessions of a follower for the same partitions. The follower may not know their ids, because
// it cancels requests when partitions are added.
func (all *sessions) supersede(by *session, replica int32, k wantKey) {
	by.mu.Lock()
	by.replica = replica
	by.mu.Unlock()
	all.mu.Lock()
	others := slices.Collect(maps.Values(all.byID))
	all.mu.Unlock()
	for _, s := range others {
		if s == by || !s.follower {
			continue
		}
		s.mu.Lock()
		same := s.replica == replica && s.index[k] != nil
		s.mu.Unlock()
		if same {
			all.drop(s.id)
		}
	}
}

// evict removes the least recently used session. The caller holds mu.
func (all *sessions) evict(follower bool, now time.Time) bool {
	var oldest *session
	for _, s := range all.byID {
		idle := now.Sub(s.used) > sessionIdle
		if (idle || follower && !s.follower) && (oldest == nil || s.used.Before(oldest.used)) {
			oldest = s
		}
	}
	if oldest == nil {
		return false
	}
	all.end(oldest)
	all.evicted++
	return true
}

// crowded reports whether sessions exceed their memory limit.
func (all *sessions) crowded() bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	sum := int64(0)
	for _, s := range all.byID {
		sum += s.memory.Load()
	}
	return sum > all.most
}

func (all *sessions) drop(id int32) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if s := all.byID[id]; s != nil {
		all.end(s)
	}
}

// end removes a session. The caller holds mu.
func (all *sessions) end(s *session) {
	delete(all.byID, s.id)
	if s.feed != nil {
		s.feed.close()
	}
}

func (s *session) put(k wantKey, w want) *sessionWant {
	if known := s.index[k]; known != nil {
		known.want = w
		return known
	}
	item := &sessionWant{want: w, hw: -1, start: -1}
	s.index[k] = item
	if s.feed == nil {
		s.wants = append(s.wants, item)
	}
	s.memory.Add(wantBytes + int64(len(w.Topic)))
	return item
}

func (s *session) forget(k wantKey) {
	if known := s.index[k]; known != nil {
		if s.feed != nil {
			s.feed.mu.Lock()
			defer s.feed.mu.Unlock()
		}
		known.forgotten = true
		delete(s.index, k)
		s.memory.Add(-wantBytes - int64(len(known.Topic)))
	}
}

// wantKey returns the name of a partition as used in requests.
func (w *want) wantKey() wantKey {
	if w.byID {
		return wantKey{id: w.topicID, partition: w.Partition}
	}
	return wantKey{topic: w.Topic, partition: w.Partition}
}

// eachWant calls do for every partition in a request.
func eachWant(req *kmsg.FetchRequest, do func(wantKey, want)) {
	byID := req.Version >= 13
	for i := range req.Topics {
		t := &req.Topics[i]
		for j := range t.Partitions {
			q := &t.Partitions[j]
			w := want{
				key: key{Topic: t.Topic, Partition: q.Partition}, topicID: t.TopicID, byID: byID,
				epoch: q.CurrentLeaderEpoch, offset: q.FetchOffset, lastEpoch: q.LastFetchedEpoch,
				logStart: q.LogStartOffset, maxBytes: q.PartitionMaxBytes,
			}
			do(w.wantKey(), w)
		}
	}
}

// answer sets the response: all partitions, or within a session those with news.
func (t *turn) answer(resp *kmsg.FetchResponse, f *fetch) {
	if t.s != nil {
		t.s.mu.Lock()
		defer t.s.mu.Unlock()
		resp.SessionID = t.s.id
	}
	for i := range f.wants {
		if t.s != nil && !f.items[i].news(&f.readings[i]) && !t.full {
			continue
		}
		w := &f.wants[i]
		if n := len(resp.Topics); n == 0 || resp.Topics[n-1].Topic != w.Topic || resp.Topics[n-1].TopicID != w.topicID {
			topic := kmsg.NewFetchResponseTopic()
			topic.Topic, topic.TopicID = w.Topic, w.topicID
			resp.Topics = append(resp.Topics, topic)
		}
		topic := &resp.Topics[len(resp.Topics)-1]
		topic.Partitions = append(topic.Partitions, kmsg.FetchResponseTopicPartition{})
		f.fill(i, &topic.Partitions[len(topic.Partitions)-1])
	}
	switch {
	case t.s == nil:
	case t.s.feed != nil:
		f.relist(t.s)
	default:
		t.s.rotate(t.items, f)
	}
}

// news reports whether a reading differs from the client's knowledge, and updates that knowledge.
func (w *sessionWant) news(got *reading) bool {
	changed := len(got.records) > 0 || got.err != nil || got.diverging.epoch >= 0 || got.nearer >= 0 || got.hw != w.hw || got.start != w.start
	w.hw, w.start = got.hw, got.start
	if got.err != nil {
		w.hw = -1 // report it again when the error is over
	}
	return changed
}

// rotate moves partitions that were answered with records to the end, so that all are served.
func (s *session) rotate(items []*sessionWant, f *fetch) {
	if len(s.wants) != len(items) {
		return
	}
	s.wants = s.wants[:0]
	for i, w := range items {
		if len(f.readings[i].records) == 0 {
			s.wants = append(s.wants, w)
		}
	}
	for i, w := range items {
		if len(f.readings[i].records) > 0 {
			s.wants = append(s.wants, w)
		}
	}
}

// FetchSessions returns the numbers of sessions, of partitions in them, and of evicted sessions.
func (r *Replicas) FetchSessions() (sessions, partitions int, evicted int64) {
	all := r.sessions
	all.mu.Lock()
	kept := slices.Collect(maps.Values(all.byID))
	evicted = all.evicted
	all.mu.Unlock()
	for _, s := range kept {
		s.mu.Lock()
		partitions += len(s.index)
		s.mu.Unlock()
	}
	return len(kept), partitions, evicted
}
