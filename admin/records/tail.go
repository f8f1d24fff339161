package records

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/kclient"
)

// Start defines where a tail begins.
type Start struct {
	Kind   StartKind
	Last   int       // StartLast: number of matching records over all partitions
	Time   time.Time // StartTime; for StartLast, the search goes back to this time, unless it is zero
	Offset int64     // StartOffset
	Place  Place     // for StartPlace; for StartLast, search before this place, or from the end if nil
	Strict bool      // StartPlace: a missing partition or an offset beyond the end is an error
	Epochs Epochs    // StartPlace: of the tail that stopped there; may be zero

	Commits map[string]Place // StartBeginning: skip the records before these offsets, by topic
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
	StartSample // near the end of a few partitions, for one fetch of each; see sample.go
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
	// Assigned limits the tail to the partitions of a member of a group, unless it is nil. Such a tail passes no record that it cannot
	// read, and reports [Progress.Advanced].
	Assigned  map[string][]int32
	Start     Start
	Since     time.Time // existing records before this time are left out, wherever the tail starts; zero for none
	Until     time.Time // so are those of this time or later; zero for none. It cannot follow
	MaxNewer  int       // a partition ends after this number of records in a row that are not before Until; 0 = no limit
	Partial   bool      // skip unreadable partitions without an error, and replace a missing offset by the nearest
	Follow    bool      // continue with new records at the end; otherwise stop there
	Max       int       // stop after this number of matching records; 0 = no limit
	Filters   Filters   // nil for none
	Decoder   Decoder   // nil leaves records undecoded
	Schema    *Schema   // the user's new choice for Topic, which the provider of the Decoder applies; nil for none
	Buffer    int       // number of records that Batches may buffer for a slow reader; 1000 if 0, and at least Max
	Committed bool      // skip records of aborted and open transactions
	Most      int       // maximum bytes to keep of a key, a value, or all headers; if 0, 64 kB and 1 MB of headers

	// Whole lets only Most shorten a record. Otherwise, the last records are shortened or dropped if they exceed the memory together.
	Whole bool
	// AwaitsTransactions makes a Committed tail wait a moment for the transactions that are open at its start. If one stays open, the tail
	// delivers the records before it, and returns an [OpenTransaction]. It does not apply to a tail that follows.
	AwaitsTransactions bool
	// Unmerged delivers existing records as they arrive, instead of by time over all partitions. That is quicker.
	Unmerged bool
	// OnlyAborted makes a Committed tail deliver the records that it would skip, instead of the others.
	OnlyAborted bool

	// Latest keeps the last committed record of each key that is not deleted. Filters apply to that record. It cannot follow.
	Latest bool
	// ActivityUntil makes [Tail.Run] deliver the [Activity] up to this time instead of records. Start must be zero.
	ActivityUntil time.Time

	// Cluster provides the metadata and the connections for offsets. With nil, the tail has its own.
	Cluster *kclient.Client
	// DescribeThrottle returns a sentence that names the quota by which a broker delays fetches. It may be nil.
	DescribeThrottle func(ctx context.Context, delay time.Duration) string

	headerLimit int  // a stack trace may be long, and its root cause is at the end
	needsAll    bool // stop at records that a remote store does not return
}

// HasFilters reports whether the tail may leave out records.
func (s *Spec) HasFilters() bool { return s.Filters != nil && s.Filters.Len() > 0 }

func (s *Spec) selects(topic string, partition int32) bool {
	isAssigned := s.Assigned == nil || slices.Contains(s.Assigned[topic], partition)
	return isAssigned && (len(s.Partitions) == 0 || slices.Contains(s.Partitions, partition))
}

// searchedTime returns a time for ListOffsets, where negative numbers have other meanings.
func searchedTime(t time.Time) int64 { return max(t.UnixMilli(), 0) }

// until returns Until as a searched time, or latest.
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

	maxWaiting int // see [merger]

	// Lost receives a sentence about records that cannot be read or searched. It may be nil.
	Lost func(problem string)
	// Seen receives the progress of Each. It may be nil.
	Seen func(Progress)
	// Idle is called before Each waits for a broker. It may be nil.
	Idle func()
	// KeepsWaiting extends the wait of [Spec.AwaitsTransactions] by another moment. It may be nil.
	KeepsWaiting func(OpenTransaction) bool
}

// NewTail creates a tail whose connections use these options.
func NewTail(spec Spec, opts ...kgo.Opt) *Tail {
	if spec.Buffer <= 0 {
		spec.Buffer = 1000
	}
	spec.Buffer = max(spec.Buffer, spec.Max)
	if spec.Start.Kind == StartLast {
		spec.Since = spec.Start.Time
	}
	if spec.Most <= 0 {
		spec.Most = 64 << 10
		spec.headerLimit = 1 << 20
	}
	spec.needsAll = spec.needsAll || spec.Assigned != nil
	dial := func() (kafkaClient, error) { return dialForReading(spec.Cluster, opts) }
	return &Tail{spec: spec, dial: dial, batches: make(chan Batch, 1), maxWaiting: mostHeld}
}

// Each calls f for every matching record until ctx ends, the end is reached or f fails. Records of a partition are in
// the order of their offsets. Existing records are sorted by time over all partitions. Each returns nil if it has read
// everything requested.
func (t *Tail) Each(ctx context.Context, f func(Record) error) error {
	return t.each(ctx, false, func(r *Record) error { return f(*r) })
}

// Lend is a quicker [Tail.Each] for a caller that keeps only the latest records. The pointer is valid during the call. The bytes of a
// record stay valid, but they may keep a whole response in memory.
func (t *Tail) Lend(ctx context.Context, f func(*Record) error) error { return t.each(ctx, true, f) }

func (t *Tail) each(ctx context.Context, mayLend bool, f func(*Record) error) error {
	if t.spec.Latest {
		return t.eachLatest(ctx, func(r Record) error { return f(&r) })
	}
	r, err := t.open(ctx)
	if err != nil {
		return err
	}
	defer r.close()
	r.mayLend = mayLend
	if t.Seen != nil {
		r.seen = func() { t.Seen(r.progress()) }
		r.seen()
	}
	if err = r.run(ctx, f); errors.Is(err, errEnough) {
		if r.skippedRemote != nil && !r.spec.Follow { // the user has not got the first records
			return r.incomplete()
		}
		return nil
	}
	return err
}
