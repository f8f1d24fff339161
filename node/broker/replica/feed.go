package replica

import (
	"context"
	"slices"
	"sync"
	"time"
)

// feed lists the partitions of a follower's session that have news since its last fetch. Partitions without news cost
// nothing, however many there are. A partition stays listed while the follower lags or is out of sync.
type feed struct {
	woken poll // signals appended records and changes of roles

	mu      sync.Mutex
	items   []*sessionWant
	fetched time.Time // time of the last request
	closed  bool      // the session is over
}

// subscription is a partition's entry in a session with a feed.
type subscription struct {
	feed *feed
	item *sessionWant
}

// request records a request of the session and returns the partitions with news.
func (f *feed) request(now time.Time) []*sessionWant {
	f.mu.Lock()
	f.fetched = now
	f.mu.Unlock()
	return f.take()
}

func (f *feed) take() []*sessionWant {
	f.mu.Lock()
	defer f.mu.Unlock()
	items := f.items
	f.items = nil
	for _, w := range items {
		w.listed = false
	}
	return items
}

func (f *feed) lastRequest() time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.fetched
}

// add lists a partition, and may wake the waiting fetch. It returns false if the partition is no longer part of the
// session.
func (s subscription) add(wakes bool) bool {
	s.feed.mu.Lock()
	if s.feed.closed || s.item.forgotten {
		s.feed.mu.Unlock()
		return false
	}
	if !s.item.listed {
		s.item.listed = true
		s.feed.items = append(s.feed.items, s.item)
	}
	s.feed.mu.Unlock()
	if wakes {
		wake([]poll{s.feed.woken})
	}
	return true
}

func (s subscription) over() bool {
	s.feed.mu.Lock()
	defer s.feed.mu.Unlock()
	return s.feed.closed || s.item.forgotten
}

func (f *feed) close() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed, f.items = true, nil
}

// notifyFeeds adds the partition to its followers' feeds. The caller holds mu.
func (p *partition) notifyFeeds(wakes bool) {
	p.feeds = slices.DeleteFunc(p.feeds, func(s subscription) bool { return !s.add(wakes) })
}

func (p *partition) subscribe(s subscription) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.feeds = append(slices.DeleteFunc(p.feeds, subscription.over), s)
}

// rests hands a partition over to the follower's feed, if the follower is in sync and has all records. Until the log
// grows, each request of the session then counts as a fetch of a caught-up follower.
func (p *partition) rests(w *want, got *reading, by reader, in *feed) bool {
	if got.err != nil || len(got.records) > 0 || got.diverging.epoch >= 0 {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lead == nil || p.failed != nil || p.leaderEpoch != w.epoch || p.end != w.offset || !slices.Contains(p.lead.isr, by.id) {
		return false
	}
	r, ok := p.lead.followers[by.id]
	if !ok || r.end != w.offset || r.start != w.logStart || r.brokerEpoch != by.brokerEpoch {
		return false
	}
	r.rests = in
	p.lead.followers[by.id] = r
	return true
}

// disturb records when the resting followers were last caught up, because the log now grows. The caller holds mu.
func (p *partition) disturb() {
	if p.lead == nil {
		return
	}
	for id, r := range p.lead.followers {
		if r.rests != nil {
			at := r.rests.lastRequest()
			r.fetched, r.caughtUp, r.rests = later(r.fetched, at), later(r.caughtUp, at), nil
			p.lead.followers[id] = r
		}
	}
}

// include adds partitions of a session to the fetch. Partitions that it already contains are read again.
func (f *fetch) include(r *Replicas, s *session, items []*sessionWant) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.places == nil {
		f.places = make(map[*sessionWant]int, len(items))
	}
	from := len(f.wants)
	for _, w := range items {
		if w.forgotten {
			continue
		}
		if i, ok := f.places[w]; ok {
			if i < from {
				f.readings[i].stale = f.parts[i] != nil
			}
			continue
		}
		f.places[w] = len(f.wants)
		f.wants, f.items = append(f.wants, w.want), append(f.items, w)
	}
	f.resolve(r, from)
	f.subscribe(s, from)
}

// subscribe makes the partitions report news to the session. It must be called before they are read. The caller holds
// the session's mu.
func (f *fetch) subscribe(s *session, from int) {
	for i := from; i < len(f.items); i++ {
		if w, p := f.items[i], f.parts[i]; p != nil && w.reporter != p {
			w.reporter = p
			p.subscribe(subscription{s.feed, w})
		}
	}
}

// follow serves a follower's session. It reads the partitions with news, and waits for more until there are records or
// the time is up.
func (f *fetch) follow(ctx context.Context, r *Replicas, s *session, wait time.Duration) {
	late, stop := timer(alignWait(wait))
	defer stop()
	for over := wait <= 0; ; {
		f.readAll()
		if over || f.urgent || f.size >= f.minBytes {
			return
		}
		f.waiting.Add(1)
		idle := time.Now()
		select {
		case <-s.feed.woken:
		case <-late:
			over = true
		case <-ctx.Done():
			over = true
		}
		f.waited += time.Since(idle)
		f.waiting.Add(-1)
		f.include(r, s, s.feed.take())
	}
}

// relist makes the next fetch check all partitions that are not at rest. Those that were just answered with records
// come last.
func (f *fetch) relist(s *session) {
	for _, sent := range []bool{false, true} {
		for i, w := range f.items {
			if got := &f.readings[i]; len(got.records) > 0 == sent && (f.parts[i] == nil || !f.parts[i].rests(&f.wants[i], got, f.by, s.feed)) {
				subscription{s.feed, w}.add(false)
			}
		}
	}
}
