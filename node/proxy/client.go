package proxy

import (
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/library"
	"kdrill/admin/apps/waits"
	"kdrill/node/kafka/wire"
	"kdrill/node/proxy/owner"
)

// client is an application or a part of one, as identified by its requests.
type client struct {
	apps.Identity

	mu            sync.Mutex
	since, seen   time.Time
	lastRecord    time.Time // when it last wrote or read one
	connections   int
	lost          int                    // connections that ended unexpectedly
	cut           time.Time              // when a connection last ended unexpectedly, or an attempt to connect
	groups        map[string]wire.Header // with the last request about the membership
	produced      map[waits.Partition]*wait
	fetched       map[waits.Partition]*wait
	written, read int64           // records
	again         int64           // records that its group had fetched before
	skipped       int64           // records that its group did not fetch
	twice         int64           // records that it wrote again, although a broker had stored them
	hasWeakAcks   bool            // a leader has confirmed a write with acks=1
	stored        map[batch]int64 // records that a broker has stored without the client's knowledge
	errors        map[string]int
	unread        int64        // requests
	stalls        []waits.Wait // the newest ones
	steps         []waits.Step // the newest ones
	latency       latencies
	sessions      map[*exchange]*session
	shares        bool // it reads in a share group
	cannotRead    bool // some partitions may have a wait
}

// joins records the group of a member.
func (c *client) joins(group string, h wire.Header) {
	if group == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if group = cut(group); len(c.groups) < mostNames && (h.Key != keyOffsetCommit || c.groups[group].Key == 0) {
		c.groups[group] = h
	}
}

// mostNames limits the number of names and errors that are kept for a client.
const mostNames = 10_000

// writes records the partitions of a produce request.
func (c *client) writes(e *exchange, a *asked, to ...waits.Partition) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = a.at
	for _, p := range to {
		w := waitFor(c.produced, p)
		if a.noResponse {
			continue
		}
		w.begin(a.at)
		w.through = e
	}
}

// holds records the timestamp of the first record for a partition in a produce request.
func (c *client) holds(a *asked, at waits.Partition, created time.Time) {
	if a.noResponse {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if w := c.produced[at]; w != nil {
		w.holds(created, a.at)
	}
}

// sends counts the records of a produce request without a response: nothing confirms that they are written.
func (c *client) sends(a *asked) {
	if a.noResponse {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.written, c.lastRecord = c.written+a.records, a.at
	}
}

// passes counts a request that the proxy cannot read.
func (c *client) passes() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unread++
}

// memberOf reports whether the client has been in a group.
func (c *client) memberOf(group string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, member := c.groups[group]
	return member
}

// hasEpoch reports whether the client is in a group of KIP-848.
func (c *client) hasEpoch(group string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.groups[group].Key == int16(kmsg.ConsumerGroupHeartbeat)
}

// gets records a response.
func (c *client) gets(e *exchange, a *asked, response kmsg.Response) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = now
	switch r := response.(type) {
	case *kmsg.ProduceResponse:
		c.wrote(e.proxy, a, r, now)
	case *kmsg.FetchResponse:
		c.fetch(e, a, r.ErrorCode, e.proxy.deliveredBy(r), now)
	case *kmsg.ShareFetchResponse:
		c.fetch(e, a, r.ErrorCode, e.proxy.acquiredBy(r), now)
	default:
		c.failed(errorOf(response))
	}
}

func (c *client) wrote(p *Proxy, a *asked, r *kmsg.ProduceResponse, now time.Time) {
	refused := false
	for _, t := range r.Topics {
		for _, q := range t.Partitions {
			at := waits.Partition{Topic: p.topic(t.Topic, t.TopicID), Number: q.Partition}
			w := waitFor(c.produced, at)
			if q.ErrorCode != 0 {
				refused = true
				c.refused("write", at, q.ErrorCode, now)
				w.fail(a.at, now)
				continue
			}
			c.over(w.end(now), "write", at, now)
			c.hasWeakAcks = c.hasWeakAcks || a.isWeak
			if a.visible {
				p.clients.groups.reached(at, 0, q.BaseOffset+1, now)
			}
		}
	}
	if !refused {
		c.written, c.lastRecord = c.written+a.records, now
		c.latency.add(now.Sub(a.at), now)
	}
}

// failed counts an error.
func (c *client) failed(code int16) {
	if code == 0 || code == kerr.MemberIDRequired.Code { // MEMBER_ID_REQUIRED is a normal step of joining a group
		return
	}
	name := nameOf(code)
	if c.errors[name] > 0 || len(c.errors) < mostNames {
		c.errors[name]++
	}
}

func nameOf(code int16) string {
	if e := kerr.TypedErrorForCode(code); e != nil {
		return e.Message
	}
	return "UNKNOWN_SERVER_ERROR"
}

// looks records a request for metadata.
func (c *client) looks(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.note(waits.Step{At: now, What: waits.AskedMetadata})
}

// losesConnection counts a connection that the client did not end itself.
func (c *client) losesConnection() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lost++
	c.cut = time.Now()
}

// returning is the time in which a client connects again after its connections were cut.
const returning = 15 * time.Second

// ended reports whether the client has gone. Without a connection it may still try to connect. The caller holds the mutex.
func (c *client) ended(now time.Time) bool {
	return c.connections == 0 && (now.Sub(c.cut) > returning || !owner.Runs(c.PID))
}

// left records the end of a connection. If the broker ended it, the client waits from then on for the partitions that
// it used there.
func (c *client) left(e *exchange, pending []*asked, brokerEnded bool) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.connections--
	c.seen = now
	s := c.sessions[e]
	delete(c.sessions, e)
	for _, a := range pending {
		for _, p := range a.writes {
			waitFor(c.produced, p).fail(a.at, now)
		}
	}
	if len(pending) > 0 {
		c.note(waits.Step{At: now, What: waits.LostConnection, Broker: e.id, Seconds: now.Sub(pending[0].at).Seconds()})
	}
	if s != nil { // the client may have given up waiting for a response
		c.giveUp(s, now)
	}
	if !brokerEnded {
		if s != nil && !s.shared && len(c.groups) == 1 {
			for group := range c.groups {
				for at := range s.partitions {
					e.proxy.clients.groups.disconnected(place{group, at}, now)
				}
			}
		}
		return
	}
	if len(pending) == 0 {
		c.note(waits.Step{At: now, What: waits.LostConnection, Broker: e.id})
	}
	for _, w := range c.produced {
		if w.through == e && now.Sub(w.tried) < steady {
			w.suppose(now, library.Of(c.Software).DatesRecords)
		}
	}
	if s != nil {
		c.loseSession(s, now)
	}
}

// steady is the time after its last write to a partition during which a client counts as a current writer.
const steady = time.Second

func (p *Proxy) partitionsOf(r *kmsg.ProduceRequest) (all []waits.Partition) {
	for _, t := range r.Topics {
		name := p.topic(t.Topic, t.TopicID)
		for _, q := range t.Partitions {
			all = append(all, waits.Partition{Topic: name, Number: q.Partition})
		}
	}
	return all
}

// topicsOf returns the topics of partitions, sorted.
func topicsOf(waits map[waits.Partition]*wait) []string {
	topics := map[string]bool{}
	for p := range waits {
		topics[p.Topic] = true
	}
	return sorted(topics)
}
