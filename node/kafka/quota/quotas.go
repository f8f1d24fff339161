package quota

import (
	"maps"
	"sync"
	"time"
)

// Quotas holds the limits and the measured usage.
type Quotas struct {
	Limits
	windows   Windows
	mutations Windows // controller.quota.window.num and controller.quota.window.size.seconds

	mu      sync.Mutex
	meters  map[meterKey]*meter
	buckets map[string]*bucket // for changes of topics
	swept   time.Time
}

type meterKey struct {
	kind   Kind
	shared string
}

// idle is the time after which an unused meter is dropped.
const idle = time.Hour

// New returns quotas without limits.
func New(w, mutations Windows) *Quotas {
	return &Quotas{windows: w, mutations: mutations, meters: map[meterKey]*meter{}, buckets: map[string]*bucket{}}
}

// Take records an amount that a client used, and returns how long it must pause.
func (q *Quotas) Take(kind Kind, user, client string, amount float64, now time.Time) time.Duration {
	limit, ok := q.OfClient(kind, user, client)
	if !ok {
		return 0
	}
	rest := q.take(kind, limit, amount, now)
	if kind == Request { // a thread is never delayed for longer than a window (KIP-124)
		rest = min(rest, q.windows.Size)
	}
	return rest
}

// Mutate records that a client changes topics by a number of partitions, and returns how long it must pause. If strict
// is set, a change may be refused; taken is then false.
func (q *Quotas) Mutate(user, client string, partitions int, strict bool, now time.Time) (rest time.Duration, taken bool) {
	limit, ok := q.OfClient(Mutation, user, client)
	if !ok {
		return 0, true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.sweep(now)
	b := q.buckets[limit.Shared]
	if b == nil {
		b = new(bucket)
		q.buckets[limit.Shared] = b
	}
	return b.take(q.mutations, now, float64(partitions), limit.Rate, strict)
}

// sweep drops meters that have not been used for a long time.
func (q *Quotas) sweep(now time.Time) {
	if now.Sub(q.swept) > idle {
		q.swept = now
		maps.DeleteFunc(q.meters, func(_ meterKey, m *meter) bool { return now.Sub(m.used) > idle })
		maps.DeleteFunc(q.buckets, func(_ string, b *bucket) bool { return now.Sub(b.used) > idle })
	}
}

// Connect records a connection from an address. It returns 0 to accept it, or the pause before it is refused.
func (q *Quotas) Connect(address string, now time.Time) time.Duration {
	limit, ok := q.OfAddress(address)
	if !ok {
		return 0
	}
	return q.take(Connections, limit, 1, now)
}

// Any reports whether any client has a limit.
func (q *Quotas) Any() bool {
	return q.count[Produce].Load()+q.count[Fetch].Load()+q.count[Request].Load()+q.count[Mutation].Load() > 0
}

// Most returns the amount that a client may use within all windows; limited is false without a limit. A larger amount
// at once could never be compensated by a pause.
func (q *Quotas) Most(kind Kind, user, client string) (amount float64, limited bool) {
	limit, ok := q.OfClient(kind, user, client)
	return limit.Rate * q.windows.span().Seconds(), ok
}

func (q *Quotas) take(kind Kind, limit Limit, amount float64, now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.sweep(now)
	key := meterKey{kind, limit.Shared}
	m := q.meters[key]
	if m == nil {
		m = new(meter)
		q.meters[key] = m
	}
	return m.take(q.windows, now, amount, limit.Rate)
}
