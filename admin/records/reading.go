package records

import (
	"bufio"
	"context"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/background"
)

// patience is how long a tail waits for the cluster to report the beginning and end of a topic.
const patience = 10 * time.Second

// election is how long to wait for partitions without a leader before the others are read without them.
const election = 2 * time.Second

// reading is the state of a running tail. The goroutine of run owns it; other goroutines only query brokers and send
// their answers.
type reading struct {
	selector *selector
	pipeline *pipeline

	spec     Spec
	client   kafkaClient
	topic    kadm.TopicDetail
	batches  batchReader
	next     Place // the next offset to read
	leaders  map[int32]int32
	asked    map[source]bool // leaders with a pending request
	pending  map[int32]bool  // partitions whose next record is after the beginning of an open transaction
	answers  chan answer
	underWay background.Tasks

	opened     time.Time
	looked     time.Time        // time of the last request for leaders
	partitions int              // number of partitions when the tail began
	left       map[int32]string // abandoned partitions, with the reason

	starts    Place               // the beginning of each partition
	ends      Place               // how far to read the existing records of each partition; finished partitions are removed
	firstEnds Place               // the ends when the tail began; it does not change afterwards
	live      bool                // all existing records are read: new ones are delivered as they arrive
	waiting   merger              // records that wait for older ones of other partitions
	reached   map[int32]time.Time // time of the last read record, by partition
	passed    int                 // number of delivered records

	until        Place             // end of the part that is searched backwards, nil when reading forwards
	from         Place             // position of the first delivered record
	searched, of int64             // number of offsets read, and of all to read
	older        func([]Record)    // receives the results of the backward search
	found        func() error      // called when the backward search is complete
	seen         func(Progress)    // called after each answer
	idle         func()            // called before waiting for an answer; may be nil
	missing      map[int32]absence // partitions that cannot be read now
	gone         string            // the last data that could not be read
	blind        string            // why filters cannot be applied to some records
	tell         func(problem string)
	refusals     refusals

	epochs     map[int32]epochHistory
	checksLeft map[int32]int // attempts to compare the epochs with a leader that may be new
	losses     []Loss

	skippedRemote error // the last records that a remote store did not return
}

// filterBytes is how much of a key, a value or all headers is read for filters, even if less of it is delivered.
const filterBytes = 8 << 20

func dialForReading(opts []kgo.Opt) (kafkaClient, error) {
	return newKafkaClient(opts,
		kgo.DialTimeout(2*time.Second), kgo.RequestTimeoutOverhead(2*time.Second),
		kgo.MetadataMinAge(100*time.Millisecond), kgo.MetadataMaxAge(10*time.Second),
	)
}

// open determines where to begin.
func (t *Tail) open(ctx context.Context) (*reading, error) {
	client, err := t.dial()
	if err != nil {
		return nil, err
	}
	r := &reading{
		spec: t.spec, client: client, asked: map[source]bool{}, pending: map[int32]bool{}, answers: make(chan answer), missing: map[int32]absence{}, left: map[int32]string{},
		leaders: map[int32]int32{}, starts: Place{}, next: Place{}, from: Place{}, ends: Place{}, reached: map[int32]time.Time{},
		epochs: map[int32]epochHistory{}, checksLeft: map[int32]int{},
		firstEnds: Place{}, waiting: merger{queues: map[int32]*queue{}},
		older: func([]Record) {}, found: func() error { return nil }, seen: func(Progress) {}, tell: t.Lost, idle: t.Idle,
	}
	r.batches = batchReader{topic: t.spec.Topic, committed: t.spec.Committed, most: t.spec.Most, lost: r.lost, in: bufio.NewReaderSize(nil, 64<<10)}
	r.batches.headerLimit = t.spec.headerLimit
	if t.spec.HasFilters() {
		r.batches.most = max(t.spec.Most, filterBytes)
	}
	if err := r.begin(ctx); err != nil {
		r.close()
		return nil, err
	}
	if len(r.left) > 0 {
		r.firstEnds = nil
	}
	r.selector = newSelector(t.spec.Filters, r.doubt)
	r.pipeline = newPipeline(&r.spec, r.selector)
	return r, nil
}

func (r *reading) close() {
	r.client.Close()
	r.batches.close()
}

func (r *reading) lost(problem string) {
	r.gone = problem
	if r.tell != nil {
		r.tell(problem)
	}
}

// doubt reports why the result of the filters may be wrong.
func (r *reading) doubt(problem string) {
	r.blind = strings.TrimPrefix(r.blind+"; "+problem, "; ")
	if r.tell != nil {
		r.tell(problem)
	}
}
