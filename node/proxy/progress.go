package proxy

import (
	"maps"
	"sync"
	"time"

	"kdrill/admin/apps/waits"
)

// progress is how far consumer groups have fetched their partitions, whichever member does it.
type progress struct {
	mu   sync.Mutex
	next map[place]int64     // offset
	left map[place]time.Time // partitions whose consumer has disconnected, until the group fetches them again
	ends map[readable]known
}

// readable is a partition as consumers with an isolation level see it: 0 reads uncommitted records, too, and 1 does not.
type readable struct {
	waits.Partition
	isolation int8
}

// known is the end of a partition, as far as clients have got or written records.
type known struct {
	end int64
	at  time.Time
}

// confirmed is how long an end is relied on. Afterwards, its records may have been deleted.
const confirmed = time.Minute

// reached records that a partition has records up to an end, for consumers with an isolation level and for less strict ones.
func (p *progress) reached(at waits.Partition, isolation int8, end int64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ends == nil {
		p.ends = map[readable]known{}
	}
	for ; isolation >= 0; isolation-- {
		if k, found := p.ends[readable{at, isolation}]; end > k.end && (found || len(p.ends) < mostNames) {
			p.ends[readable{at, isolation}] = known{end, now}
		}
	}
}

// missing returns since when a partition has had records for a consumer that requests an offset and gets none. It returns the zero time if none are known.
func (p *progress) missing(at waits.Partition, isolation int8, offset int64, now time.Time) (since time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if k := p.ends[readable{at, isolation}]; k.end > offset && now.Sub(k.at) < confirmed {
		return k.at
	}
	return time.Time{}
}

// mostAbsent is the longest time without a consumer that counts as a wait. After a longer time, the application was
// stopped, and has been started again.
const mostAbsent = 2 * time.Minute

// disconnected records that a group's consumer of a partition has closed its connection: it ended or crashed, or leaves
// the partition to another member.
func (p *progress) disconnected(at place, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.left == nil {
		p.left = map[place]time.Time{}
	}
	if _, known := p.left[at]; !known && len(p.left) < mostNames {
		p.left[at] = now
	}
}

// resumed records that a group fetches partitions, by a request that was sent at the time asked. It returns the ones that
// nobody in the group fetched before, each with the time since then.
func (p *progress) resumed(group string, partitions map[waits.Partition]int64, asked time.Time) (since map[waits.Partition]time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.left) == 0 { // the usual case
		return nil
	}
	since = map[waits.Partition]time.Time{}
	for at := range partitions {
		if from, left := p.left[place{group, at}]; left {
			delete(p.left, place{group, at})
			if absent := asked.Sub(from); absent >= noticeable && absent <= mostAbsent {
				since[at] = from
			}
		}
	}
	return since
}

// forget drops the progress in a topic that was deleted. One with the same name follows.
func (p *progress) forget(topic string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	deleted := func(at place) bool { return at.Topic == topic }
	maps.DeleteFunc(p.next, func(at place, _ int64) bool { return deleted(at) })
	maps.DeleteFunc(p.left, func(at place, _ time.Time) bool { return deleted(at) })
	maps.DeleteFunc(p.ends, func(at readable, _ known) bool { return at.Topic == topic })
}

type place struct {
	group string
	waits.Partition
}

// fetched records that a group requested an offset and got the records from first up to end. It returns how many of them the group had
// fetched before, and how many records it skipped.
func (p *progress) fetched(at place, requested, first, end int64) (again, skipped int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	next, known := p.next[at]
	switch {
	case !known && len(p.next) >= mostNames:
		return 0, 0
	case !known && p.next == nil:
		p.next = map[place]int64{}
	case known:
		again, skipped = max(0, min(end, next)-max(requested, first)), max(0, requested-next)
	}
	p.next[at] = max(next, end)
	return again, skipped
}
