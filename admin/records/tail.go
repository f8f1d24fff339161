package records

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Start defines where a tail begins.
type Start struct {
	Kind   StartKind
	Last   int       // StartLast: number of matching records over all partitions
	Time   time.Time // StartTime
	Offset int64     // StartOffset
	Place  Place     // for StartPlace; for StartLast, search before this place, or from the end if nil
	Strict bool      // StartPlace: a missing partition or an offset beyond the end is an error
	Epochs Epochs    // StartPlace: of the tail that stopped there; may be zero
}

// StartKind says where a tail starts.
type StartKind int

// The places where a tail can start.
const (
	StartEnd StartKind = iota // only new records
	StartBeginning
	StartLast
	StartTime
	StartOffset // for one partition
	StartPlace  // where another tail stopped
)

// Place is a position in a topic: the next offset of each partition.
type Place map[int32]int64

// Spec selects the records of a tail.
type Spec struct {
	Topic string
	// Topics or AllTopics replace Topic to read several topics, merged by time. AllTopics leaves out Kafka's internal
	// ones. Such a tail cannot start at an offset or a place.
	Topics     []string
	AllTopics  bool
	Partitions []int32 // nil = all
	Start      Start
	Until      time.Time // each partition ends before its first record of this time or later; zero for none. It cannot follow
	Partial    bool      // skip unreadable partitions without an error, and replace a missing offset by the nearest
	Follow     bool      // continue with new records at the end; otherwise stop there
	Max        int       // stop after this number of matching records; 0 = no limit
	Filters    Filters   // nil for none
	Decoder    Decoder   // nil leaves records undecoded
	Schema     *Schema   // the user's new choice for Topic, which the provider of the Decoder applies; nil for none
	Buffer     int       // number of records that Batches may buffer for a slow reader; 1000 if 0, and at least Max
	Committed  bool      // skip records of aborted and open transactions
	Most       int       // maximum bytes to keep of a key, a value, or all headers; if 0, 64 kB and 1 MB of headers

	// Latest keeps the last committed record of each key that is not deleted. Filters apply to that record. It cannot follow.
	Latest bool
	// ActivityUntil makes [Tail.Run] deliver the [Activity] up to this time instead of records. Start must be zero.
	ActivityUntil time.Time

	headerLimit int  // a stack trace may be long, and its root cause is at the end
	needsAll    bool // stop at records that a remote store does not return
}

// HasFilters reports whether the tail may leave out records.
func (s *Spec) HasFilters() bool { return s.Filters != nil && s.Filters.Len() > 0 }

// searchedTime returns a time for ListOffsets, where negative numbers have other meanings.
func searchedTime(t time.Time) int64 { return max(t.UnixMilli(), 0) }

// until returns the searched time at which partitions end, or latest.
func (s *Spec) until() int64 {
	if s.Until.IsZero() {
		return latest
	}
	return searchedTime(s.Until)
}

func (s *Spec) several() bool { return s.AllTopics || len(s.Topics) > 0 }

// Tail reads one topic, or several.
type Tail struct {
	spec    Spec
	dial    func() (kafkaClient, error)
	batches chan Batch

	// Lost receives a sentence about records that cannot be read or searched. It may be nil.
	Lost func(problem string)
	// Seen receives the progress of Each. It may be nil.
	Seen func(Progress)
	// Idle is called before Each waits for a broker. It may be nil.
	Idle func()
}

// NewTail creates a tail whose connections use these options.
func NewTail(spec Spec, opts ...kgo.Opt) *Tail {
	if spec.Buffer <= 0 {
		spec.Buffer = 1000
	}
	spec.Buffer = max(spec.Buffer, spec.Max)
	if spec.Most <= 0 {
		spec.Most = 64 << 10
		spec.headerLimit = 1 << 20
	}
	dial := func() (kafkaClient, error) { return dialForReading(opts) }
	return &Tail{spec: spec, dial: dial, batches: make(chan Batch, 1)}
}

// Each calls f for every matching record until ctx ends, the end is reached or f fails. Records of a partition are in
// the order of their offsets. Existing records are sorted by time over all partitions. Each returns nil if it has read
// everything requested.
func (t *Tail) Each(ctx context.Context, f func(Record) error) error {
	if t.spec.Latest {
		return t.eachLatest(ctx, f)
	}
	if t.spec.several() {
		return t.eachOfSeveral(ctx, f)
	}
	r, err := t.open(ctx)
	if err != nil {
		return err
	}
	defer r.close()
	var last []Record
	r.older = func(list []Record) { last = Join(list, last) }
	r.found = func() error {
		for i := range last {
			if err := r.pass(&last[i], f); err != nil {
				return err
			}
		}
		last = nil
		return nil
	}
	if t.Seen != nil {
		r.seen = t.Seen
		r.seen(r.progress())
	}
	if err = r.run(ctx, f); errors.Is(err, errEnough) {
		if r.skippedRemote != nil && !r.spec.Follow { // the user has not got the first records
			return r.incomplete()
		}
		return nil
	}
	return err
}

var errEnough = errors.New("enough")

// run reads the existing records and then, if the tail follows, the new ones.
func (r *reading) run(ctx context.Context, f func(Record) error) error {
	defer r.underWay.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if r.spec.Start.Kind == StartLast {
		if err := r.back(ctx); err != nil {
			return err
		}
		if r.spec.Start.Place != nil {
			return nil
		}
	}
	if err := r.forward(ctx, f); err != nil {
		return err
	}
	if !r.spec.Follow {
		return r.incomplete()
	}
	r.live = true
	for {
		if err := r.step(ctx, func(record *Record) error { return r.pass(record, f) }); err != nil {
			return err
		}
	}
}

// forward reads the existing records by time, up to the ends that the partitions had at the start.
func (r *reading) forward(ctx context.Context, f func(Record) error) error {
	one := len(r.next) == 1
	take := func(record *Record) error {
		if one {
			return r.pass(record, f)
		}
		r.waiting.add(record)
		if r.waiting.weight > mostHeld {
			defer r.waiting.removeOldest()
			return r.pass(r.waiting.oldest(), f)
		}
		return nil
	}
	for r.unread() {
		if err := r.step(ctx, take); err != nil {
			return err
		}
		if err := r.release(f); err != nil {
			return err
		}
	}
	r.waiting.unused = nil // a tail that follows needs it no more
	return nil
}

// unread reports whether there are more existing records to read. Partitions without a leader do not count, so that the
// others can be followed.
func (r *reading) unread() bool {
	if !r.spec.Follow {
		r.abandon()
		return len(r.ends) > 0
	}
	for p := range r.ends {
		if _, lost := r.missing[p]; !lost {
			return true
		}
	}
	return false
}

// waits reports whether none of the unfinished partitions can be read now.
func (r *reading) waits() bool {
	left := r.ends
	if r.live {
		left = r.next
	}
	for p := range left {
		if _, lost := r.missing[p]; !lost {
			return false
		}
	}
	return len(left) > 0
}

// release delivers the waiting records that are older than all records that may still arrive.
func (r *reading) release(f func(Record) error) error {
	limit := time.Unix(1<<60, 0)
	// An unfinished partition without a waiting record may still have records from the time that it has reached.
	await := func(p int32) {
		_, isUnfinished := r.ends[p]
		_, isLost := r.missing[p]
		if isUnfinished && !isLost && r.reached[p].Before(limit) {
			limit = r.reached[p]
		}
	}
	for p := range r.ends {
		if r.waiting.length(p) == 0 {
			await(p)
		}
	}

	for next := r.waiting.oldest(); next != nil && !limit.Before(next.Time); next = r.waiting.oldest() {
		p := next.Partition
		err := r.pass(next, f)
		if r.waiting.removeOldest() {
			await(p)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// step processes the next answer of a leader.
func (r *reading) step(ctx context.Context, take func(*Record) error) error {
	r.ask(ctx)
	if r.idle != nil {
		r.idle()
	}
	select {
	case a := <-r.answers:
		err := r.read(ctx, a, take)
		r.seen(r.progress())
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (r *reading) pass(record *Record, f func(Record) error) error {
	if err := f(*record); err != nil {
		return err
	}
	if r.passed++; r.spec.Max > 0 && r.passed >= r.spec.Max {
		return errEnough
	}
	return nil
}

// progress returns the progress of the tail. Waiting records count as not yet delivered.
func (r *reading) progress() Progress {
	p := Progress{From: r.from, To: r.until, Searched: r.searched, Of: r.of, Begins: maps.Equal(r.from, r.starts), Live: r.live, Waits: r.waits(), Problem: r.problem()}
	p.Skipped = r.selector.skipped
	p.Losses = r.losses
	p.Epochs = Epochs{r.topic.ID, maps.Clone(r.epochs)}
	p.Ends = r.firstEnds
	p.Partitions = r.partitions
	if p.To != nil {
		return p
	}
	p.To = maps.Clone(r.next)
	for _, q := range r.waiting.filled {
		p.To[q.first.record.Partition] = q.first.record.Offset
	}
	return p
}
