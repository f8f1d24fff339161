package records

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// phase is the part of its work that a tail does now.
type phase int

const (
	forwards  phase = iota // through the existing records, merged by time
	backwards              // to find the last records
	following              // new records are delivered as they arrive
)

// reading is the state of a running tail. The goroutine of run owns it; other goroutines only query brokers and send
// their answers.
type reading struct {
	spec     Spec
	client   kafkaClient
	batches  batchReader
	mayLend  bool // see [Tail.Lend]
	selector *selector
	pipeline *pipeline

	phase      phase
	cursors    []*cursor // sorted by name
	byName     map[partitionName]*cursor
	open       []*cursor         // those with records to read or to deliver
	deletedIDs map[[16]byte]bool // of topics that were created again
	opened     time.Time
	surveyedAt time.Time
	watermarks map[partitionName]int64 // see [reading.beginAfterTransactions]

	isFindingEnds bool // see [reading.findEnds]
	heldBytes     int  // of all records that [reading.hold] has received

	asked    map[source]bool // leaders with a pending request
	answers  chan answer
	turns    int // the number of answers
	underWay background.Tasks
	// getsWholeBatches is set once a broker has shown that it returns a batch beyond the limit of a partition (KIP-74).
	getsWholeBatches bool

	take   func(*cursor, *Record) error // receives each match, which is only valid during the call
	merger merger
	passed int // number of delivered records

	deliver func(*Record) error
	older   func([]Record) // receives the last records of one topic as they are found; with nil, deliver gets them at the end
	seen    func()         // called after each answer
	idle    func()         // called before waiting for an answer; may be nil
	tell    func(problem string)

	counts        Progress // the fields that no cursor has
	gone          string   // the last data that could not be read
	blind         string   // why filters cannot be applied to some records
	skippedRemote error    // the last records that a remote store did not return
	hasAbandoned  bool     // partitions since the last report
	refusals      refusals
	throttle      throttle
}

// filterBytes is how much of a key, a value or all headers is read for filters, even if less of it is delivered.
const filterBytes = 8 << 20

func dialForReading(cluster *kclient.Client, opts []kgo.Opt) (kafkaClient, error) {
	return newKafkaClient(cluster, nil, opts,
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
		spec: t.spec, client: client, byName: map[partitionName]*cursor{}, deletedIDs: map[[16]byte]bool{}, opened: time.Now(),
		asked: map[source]bool{}, answers: make(chan answer), merger: merger{limit: t.maxWaiting},
		seen: func() {}, tell: t.Lost, idle: t.Idle,
	}
	if r.tell == nil {
		r.tell = func(string) {}
	}
	if t.spec.Start.Kind == StartLast {
		r.phase = backwards
		r.isFindingEnds = !t.spec.Until.IsZero() && t.spec.Start.Place == nil
	}

	r.batches = batchReader{most: t.spec.Most, lost: r.skipDamaged}
	r.batches.committed, r.batches.onlyAborted = t.spec.Committed && !t.spec.OnlyAborted, t.spec.OnlyAborted
	r.batches.headerLimit = t.spec.headerLimit
	if t.spec.HasFilters() {
		r.batches.most = max(t.spec.Most, filterBytes)
	}

	if err := r.beginAfterTransactions(ctx, t.KeepsWaiting); err != nil {
		r.close()
		return nil, err
	}
	if t.spec.isSample() {
		r.limitSample()
	}
	r.selector = newSelector(t.spec.Filters, r.doubt)
	r.pipeline = newPipeline(&r.spec, r.selector)
	return r, nil
}

func (r *reading) close() {
	r.client.Close()
	r.batches.close()
}

var (
	errEnough  = errors.New("enough")
	errDamaged = errors.New("stopped at a damaged batch, so that the group does not skip its records: kdrill group reset moves past it")
)

// run delivers the existing records and then, if the tail follows, the new ones.
func (r *reading) run(ctx context.Context, deliver func(*Record) error) error {
	r.deliver = deliver
	existing := r.forward
	switch {
	case r.phase == backwards && r.spec.several():
		existing = r.deliverNewest
	case r.phase == backwards:
		existing = r.back
	}
	return r.runWith(ctx, existing, func(_ *cursor, record *Record) error { return r.pass(record) })
}

func (r *reading) runWith(ctx context.Context, existing func(context.Context) error, takeNew func(*cursor, *Record) error) error {
	defer r.underWay.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	if r.isFindingEnds {
		if err := r.findEnds(ctx); err != nil {
			return err
		}
	}
	isOlderPage := r.phase == backwards && r.spec.Start.Place != nil
	if err := existing(ctx); err != nil || isOlderPage {
		return err
	}
	if !r.spec.Follow {
		return r.incomplete()
	}

	r.take = takeNew
	return r.follow(ctx)
}

func (r *reading) follow(ctx context.Context) error {
	for _, c := range r.cursors {
		c.isAbandoned = c.isRefused
		if r.phase == backwards {
			c.next = c.end
		}
	}
	r.phase = following
	r.open = slices.Clone(r.cursors)
	if r.spec.several() {
		r.seen()
	}

	for {
		if err := r.step(ctx); err != nil {
			return err
		}
	}
}

// step processes the next answer of a broker.
func (r *reading) step(ctx context.Context) error {
	r.ask(ctx)
	if r.idle != nil {
		r.idle()
	}

	select {
	case a := <-r.answers:
		defer r.seen()
		defer r.reportAbandoned()
		if err := r.read(ctx, a); err != nil || r.phase == following {
			return err
		}
		r.abandonMissing()
		return r.release(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// sweep closes the cursors that are done, and reports whether others remain.
func (r *reading) sweep() bool {
	r.open = slices.DeleteFunc(r.open, func(c *cursor) bool { return c.isDone() && c.waiting.isEmpty() })
	return len(r.open) > 0
}

func (r *reading) pass(record *Record) error {
	if r.spec.Assigned != nil && r.counts.damagedBatches > 0 {
		return errDamaged
	}
	if err := r.deliver(record); err != nil {
		return err
	}
	if r.passed++; r.spec.Max > 0 && r.passed >= r.spec.Max {
		return errEnough
	}
	return nil
}

func (r *reading) passAll(list []Record) error {
	for i := range list {
		if err := r.pass(&list[i]); err != nil {
			return err
		}
	}
	return nil
}

func (r *reading) lost(problem string) {
	r.gone = problem
	r.tell(problem)
}

func (r *reading) skipDamaged(problem string) {
	r.counts.damagedBatches++
	r.lost(problem)
}

// doubt reports why the result of the filters may be wrong.
func (r *reading) doubt(problem string) {
	r.blind = strings.TrimPrefix(r.blind+"; "+problem, "; ")
	r.tell(problem)
}
