package proxy

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps/waits"
)

// session contains the partitions that a consumer fetches on one connection.
type session struct {
	partitions map[waits.Partition]int64 // with the offsets that it requested
	asked      time.Time                 // time of the last request
	wait       time.Duration
	open       bool // the last request has no response yet
	shared     bool // of a share group, without offsets
	isolation  int8
	marked     time.Time // when all its partitions were last marked as wanted
	compared   time.Time // when its offsets were last compared with the ends of the partitions
}

// late reports whether a response is overdue.
func (s *session) late(now time.Time) bool { return now.Sub(s.asked) > s.wait+noticeable }

// overdue returns the partitions of a session whose last request got no response in time, unless the client reads them on another connection.
func (c *client) overdue(s *session, now time.Time) (all []waits.Partition) {
	if !s.open || !s.late(now) {
		return nil
	}
	for at := range s.partitions {
		elsewhere := false
		for _, other := range c.sessions {
			_, reads := other.partitions[at]
			elsewhere = elsewhere || reads && other.asked.After(s.asked) && !(other.open && other.late(now))
		}
		if !elsewhere {
			all = append(all, at)
		}
	}
	return all
}

// giveUp begins a wait for the partitions of a session whose last request got no response in time.
func (c *client) giveUp(s *session, now time.Time) {
	for _, at := range c.overdue(s, now) {
		waitFor(c.fetched, at).lose(s.asked)
		c.cannotRead = true
	}
}

// fetching returns the partitions that the client reads on a connection.
func (c *client) fetching(e *exchange) []waits.Partition {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.sessions[e]; s != nil {
		return slices.Collect(maps.Keys(s.partitions))
	}
	return nil
}

// fetches updates the partitions that a consumer fetches. After the first request of a connection, requests only
// contain the changes (KIP-227).
func (c *client) fetches(e *exchange, r *kmsg.FetchRequest, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.request(e, r.MaxWaitMillis, r.SessionID == 0 || r.SessionEpoch <= 0, now)
	s.isolation = r.IsolationLevel
	for _, t := range r.Topics {
		for _, q := range t.Partitions {
			p := waits.Partition{Topic: e.proxy.topic(t.Topic, t.TopicID), Number: q.Partition}
			s.partitions[p] = q.FetchOffset
			c.wants(p, s, now)
		}
	}
	for _, t := range r.ForgottenTopics {
		for _, q := range t.Partitions {
			delete(s.partitions, waits.Partition{Topic: e.proxy.topic(t.Topic, t.TopicID), Number: q})
		}
	}
	if now.Sub(s.marked) > steady {
		s.marked = now
		for p := range s.partitions {
			c.wants(p, s, now)
		}
	}
}

// loseSession records that the broker has ended the connection of a session.
func (c *client) loseSession(s *session, now time.Time) {
	for at := range s.partitions {
		if w := waitFor(c.fetched, at); s.open || now.Sub(s.asked) < s.wait+steady {
			w.lose(now)
			c.cannotRead = true
		} else {
			w.lost = now
		}
	}
}

// idle is the time without a request from which a client no longer counts as trying. franz-go asks for metadata every 5 s.
const idle = 6 * time.Second

// wants records that a consumer fetches a partition. After a pause, it has waited only for as long as it has looked for the leader.
func (c *client) wants(at waits.Partition, s *session, now time.Time) {
	w := waitFor(c.fetched, at)
	if w.from.IsZero() && (!w.lost.IsZero() || now.Sub(w.wanted) > s.wait+idle) {
		w.arrival = arrival{lag: w.lag}
		looked := now
		for _, step := range slices.Backward(c.steps) {
			if step.What == waits.AskedMetadata && !w.lost.IsZero() && step.At.After(w.lost) && looked.Sub(step.At) < idle {
				looked = step.At
			}
		}
		if looked != now {
			w.lose(looked)
			c.cannotRead = true
		}
	}
	w.interest = interest{wanted: now}
}

// request records a fetch request, and returns its session. A full request names all partitions. The caller holds the mutex.
func (c *client) request(e *exchange, waitMillis int32, full bool, now time.Time) *session {
	s := c.sessions[e]
	if s == nil {
		s = &session{partitions: map[waits.Partition]int64{}}
		c.sessions[e] = s
	}
	c.giveUp(s, now) // a client may repeat its request on the same connection
	s.asked, s.wait, s.open = now, time.Duration(waitMillis)*time.Millisecond, true
	if full {
		clear(s.partitions)
	}
	return s
}

// delivers records a fetch response.
func (c *client) delivers(e *exchange, a *asked, code int16, parts []delivered) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = now
	c.fetch(e, a, code, parts, now)
}

// delivered is the part of a fetch response for one partition.
type delivered struct {
	waits.Partition
	code int16
	batches
	again int64 // records that a share group got before
}

// deliveredBy returns the parts of a fetch response.
func (p *Proxy) deliveredBy(r *kmsg.FetchResponse) (all []delivered) {
	for _, t := range r.Topics {
		name := p.topic(t.Topic, t.TopicID)
		for _, q := range t.Partitions {
			all = append(all, delivered{waits.Partition{Topic: name, Number: q.Partition}, q.ErrorCode, countRecords(q.RecordBatches), 0})
		}
	}
	return all
}

// fetch records a fetch response. The caller holds the mutex.
func (c *client) fetch(e *exchange, a *asked, code int16, parts []delivered, now time.Time) {
	c.failed(code)
	if code != 0 {
		return
	}
	s := c.sessions[e]
	if s != nil {
		c.giveUp(s, now)
	}
	failed, empty := map[waits.Partition]bool{}, true
	for _, d := range parts {
		if d.records > 0 {
			c.read, c.again = c.read+d.records, c.again+d.again
			if s != nil && !s.shared {
				c.follow(e, d.Partition, d.first, d.end)
				e.proxy.clients.groups.reached(d.Partition, s.isolation, d.end, now)
			}
		}
		if d.records > 0 && d.code == 0 {
			empty, c.lastRecord = false, now
			w := waitFor(c.fetched, d.Partition)
			seemedOver := w.trouble
			from := w.arrives(d.created, d.latest, e.id, now)
			c.prolong(d.Partition, seemedOver, from, now)
		}
		if d.code != 0 {
			failed[d.Partition] = true
			c.refused("read", d.Partition, d.code, now)
			waitFor(c.fetched, d.Partition).fail(a.at, now)
			c.cannotRead = true
		}
	}
	if s == nil {
		return
	}
	s.open = false
	if !s.shared {
		c.takeOver(e, s, a.at)
		if empty {
			c.compare(e, s, failed, now)
		}
	}
	if !c.cannotRead { // the usual case
		return
	}
	for at := range s.partitions {
		if !failed[at] {
			c.over(waitFor(c.fetched, at).end(now), "read", at, now)
		}
	}
	c.cannotRead = false
	for _, w := range c.fetched {
		c.cannotRead = c.cannotRead || !w.from.IsZero()
	}
}

// compareEvery is the time between two comparisons of a consumer with the others.
const compareEvery = 100 * time.Millisecond

// compare looks at an empty response, although others have got or written records for it: the leader does not know that it has been replaced. It adds
// the partitions that the client still waits for to failed.
func (c *client) compare(e *exchange, s *session, failed map[waits.Partition]bool, now time.Time) {
	if now.Sub(s.compared) < compareEvery && !c.cannotRead {
		return
	}
	s.compared = now
	for at, offset := range s.partitions {
		if since := e.proxy.clients.groups.missing(at, s.isolation, offset, now); !since.IsZero() && !failed[at] {
			waitFor(c.fetched, at).lose(since)
			failed[at], c.cannotRead = true, true
		}
	}
}

// follow compares fetched records with the progress of the client's group. Requests to fetch do not name the group, so a
// client with several groups is not followed.
func (c *client) follow(e *exchange, at waits.Partition, first, end int64) {
	s := c.sessions[e]
	if len(c.groups) != 1 || s == nil {
		return
	}
	for group := range c.groups {
		again, skipped := e.proxy.clients.groups.fetched(place{group, at}, s.partitions[at], first, end)
		c.again, c.skipped = c.again+again, c.skipped+skipped
	}
}

// takeOver adds the time in which no member of the client's group fetched its partitions to the stalls.
func (c *client) takeOver(e *exchange, s *session, asked time.Time) {
	if len(c.groups) != 1 {
		return
	}
	for group := range c.groups {
		for at, from := range e.proxy.clients.groups.resumed(group, s.partitions, asked) {
			if w := waitFor(c.fetched, at); w.from.IsZero() { // otherwise it waits for another reason as well, and for longer
				c.note(waits.Step{At: asked, What: waits.Unread, Partition: &at})
				c.over(from, "read", at, asked)
				w.trouble, w.worked = from, asked
			}
		}
	}
}
