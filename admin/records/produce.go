package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/kclient"
	"kdrill/internal/background"
)

// Acks is the acknowledgement that a producer waits for.
type Acks string

// The acknowledgements.
const (
	AcksNone   Acks = "0"
	AcksLeader Acks = "1"
	AcksAll    Acks = "all"
)

// AckGrace is how long an interrupted write still waits for the acknowledgements of the records that it has sent.
const AckGrace = 400 * time.Millisecond

// Produce has the settings of a producer.
type Produce struct {
	Topic       string
	Partition   int32 // -1: chosen by key, or any
	Acks        Acks  // all if empty
	Compression string
	Idempotent  bool          // needs AcksAll
	Timeout     time.Duration // until an unacknowledged record fails; 30 s if 0
	// KeepPartitions writes each record to its own Partition, if the topic has it.
	KeepPartitions bool
	// CompressesLarge compresses a record that would exceed the limit of its topic, as its first producer must have done.
	CompressesLarge bool
	// IsWithoutKeys shows before the first record which leader will get it.
	IsWithoutKeys bool
	// FirstKey is the key of the first record, if that is known early. It shows which leader will probably get the record.
	FirstKey []byte
	// FailsFast fails a record at once if its partition has no leader or too few replicas in sync.
	FailsFast bool
	// Cluster provides the metadata, and the configs of topics, which can keep a thread of a broker. With nil, the producer asks itself.
	Cluster *kclient.Client
	// PartitionerOf is called once for a topic, when a key first has to choose a partition. With nil, murmur2 does.
	PartitionerOf func(ctx context.Context, topic string) Partitioner
}

func (p Produce) timeout() time.Duration {
	if p.Timeout <= 0 {
		return 30 * time.Second
	}
	return p.Timeout
}

// options returns the options of the client, or an error for an invalid setting.
func produceOptions(p Produce) ([]kgo.Opt, error) {
	opts := []kgo.Opt{
		kgo.DialTimeout(2 * time.Second), kgo.ProduceRequestTimeout(overdue), kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.RequestTimeoutOverhead(min(10*time.Second, p.timeout())), // on a slow link, a batch and its response take longer
		kgo.BrokerMaxWriteBytes(1 << 30),                             // each topic has its own limit
	}
	switch p.Acks {
	case AcksAll, "":
		opts = append(opts, kgo.RequiredAcks(kgo.AllISRAcks()))
	case AcksLeader:
		opts = append(opts, kgo.RequiredAcks(kgo.LeaderAck()))
	case AcksNone:
		opts = append(opts, kgo.RequiredAcks(kgo.NoAck()))
	default:
		return nil, fmt.Errorf("acks %s: must be 0, 1 or all", p.Acks)
	}
	if p.Idempotent && p.Acks != AcksAll && p.Acks != "" {
		return nil, errors.New("an idempotent producer needs acks all")
	}
	// The client's own producer is for old brokers only, see produce_messages.go.
	opts = append(opts, kgo.DisableIdempotentWrite(), kgo.MaxBufferedBytes(mostBuffered), kgo.ProducerBatchCompression(kgo.NoCompression()))
	return append(opts, kgo.RecordPartitioner(kgo.ManualPartitioner())), nil
}

// compressor returns nil for no compression.
func (p Produce) compressor() (kgo.Compressor, error) {
	switch strings.ToLower(p.Compression) {
	case "", "none":
		return nil, nil
	case "gzip":
		return kgo.DefaultCompressor(kgo.GzipCompression())
	case "snappy":
		return kgo.DefaultCompressor(kgo.SnappyCompression())
	case "lz4":
		return kgo.DefaultCompressor(kgo.Lz4Compression())
	case "zstd":
		return kgo.DefaultCompressor(kgo.ZstdCompression())
	}
	return nil, fmt.Errorf("compression %s: must be none, gzip, snappy, lz4 or zstd", p.Compression)
}

// compressorFor returns the compressor for a batch of some size, or nil.
func (p *Producer) compressorFor(t *target, size int) kgo.Compressor {
	if p.compressor != nil || !p.spec.CompressesLarge || t.most <= 0 || size <= t.most {
		return p.compressor
	}
	gzip, _ := Produce{Compression: "gzip"}.compressor() // every broker and client has it
	return gzip
}

// Producer sends records. It encodes them itself, so that it can write every time and size that Kafka accepts, without
// an allocation for each record. Several batches of a partition may be in flight. They stay in a queue until the leader
// has written them, so that a retry changes neither the order nor the number of records.
type Producer struct {
	spec       Produce
	client     kafkaClient // connections and leaders
	compressor kgo.Compressor
	begun      time.Time
	ctx        context.Context // of all requests
	abort      func()
	underWay   background.Tasks

	byKey       keyPartitioner
	hasMismatch atomic.Bool                   // see [Producer.IsDisplaced]
	earlyID     atomic.Pointer[chan identity] // see [Producer.IdentifyAhead]

	mu          sync.Mutex
	moved       sync.Cond // records were acknowledged or failed
	topics      map[string]*target
	lastTopic   *target             // saves a lookup for each record
	active      []*lane             // partitions with records
	requests    map[int32]int       // number in flight, by broker
	writing     map[int32]*parcel   // first batch of the request that is being written, by broker
	heard       map[int32]time.Time // when a broker last answered
	held        int64               // bytes of unacknowledged records
	spare       [][]byte            // buffers of finished batches
	flushing    bool
	refreshing  bool
	lostBrokers bool        // another cluster has answered the last request for leaders
	wake        *time.Timer // calls dispatch
	wakes       time.Time   // the next call

	summary   Summary
	latencies []latency
	first     error

	failedFrom Place // of a copy: the first offset of each partition of the source that may not be written

	// Waits, if it is set, is called while no broker returns the leaders of a topic.
	Waits func()
}

// latency is the time until a number of records was acknowledged.
type latency struct {
	took    time.Duration
	records int32
}

// Summary is the result of a producer.
type Summary struct {
	Sent    int64         `json:"sent"`
	Acked   int64         `json:"acked"`
	Failed  int64         `json:"failed"`
	Bytes   int64         `json:"bytes"` // of acknowledged keys and values
	Elapsed time.Duration `json:"elapsed"`
	Median  time.Duration `json:"median"` // from send to acknowledgement
	P99     time.Duration `json:"p99"`
	Last    Written       `json:"last"`
}

// Written is the position of a record. The offset is -1 if it is unknown, as with [AcksNone].
type Written struct {
	Partition int32 `json:"partition"`
	Offset    int64 `json:"offset"`
}

// NewProducer creates a producer whose connections use these options.
func NewProducer(spec Produce, opts ...kgo.Opt) (*Producer, error) {
	own, err := produceOptions(spec)
	if err != nil {
		return nil, err
	}
	p := &Producer{
		spec: spec, begun: time.Now(), topics: map[string]*target{},
		requests: map[int32]int{}, writing: map[int32]*parcel{}, heard: map[int32]time.Time{},
	}
	if p.compressor, err = spec.compressor(); err != nil {
		return nil, err
	}
	own = append(own, kgo.WithCompressor(p.compressor), kgo.WithHooks(p))
	if p.client, err = newKafkaClient(spec.Cluster, p, opts, own...); err != nil {
		return nil, err
	}
	p.moved.L = &p.mu
	p.ctx, p.abort = context.WithCancel(context.Background())
	p.byKey = newKeyPartitioner()
	p.wake = time.AfterFunc(time.Hour, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.dispatch()
	})
	return p, nil
}

// Send queues a record for the topic of the producer, or for the record's own topic if the producer has none. It waits
// while the buffer is full, until ctx ends. Close reports the result. The record may be modified after Send returns.
func (p *Producer) Send(ctx context.Context, r *Record) { p.sendFrom(ctx, r, noOrigin) }

// noOrigin is the partition of a record that is no copy.
const noOrigin = -1

// sendFrom is [Producer.Send] for the copy of a record that has its Offset in the partition origin.
func (p *Producer) sendFrom(ctx context.Context, r *Record, origin int32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.summary.Sent++
	if err := p.put(ctx, r, origin); err != nil {
		p.failedFrom.lower(origin, r.Offset)
		p.fail(1, err)
	}
}

// firstUnacknowledged returns the first offset of each partition of a copy's source whose record has failed, or still waits.
func (p *Producer) firstUnacknowledged() (first Place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	first.lowerAll(p.failedFrom)
	for _, l := range p.active {
		for _, b := range l.waiting {
			first.lowerAll(b.origins)
		}
		if l.open != nil {
			first.lowerAll(l.open.origins)
		}
	}
	return first
}

// put adds a record to the batch of its partition.
func (p *Producer) put(ctx context.Context, r *Record, origin int32) error {
	name := r.Topic
	if p.spec.Topic != "" {
		name = p.spec.Topic
	}
	t, err := p.topic(ctx, name)
	if err != nil {
		return err
	}
	if t.messages {
		p.failedFrom.lower(origin, r.Offset) // only a successful Flush shows which messages are written
		return p.sendMessage(ctx, t, r)
	}
	l, err := p.choose(ctx, t, r)
	if err != nil {
		return err
	}
	size := sizeOf(r)
	// Only the leader knows the exact size of smaller ones.
	if least := recordsAt + len(r.Key) + len(r.Value); t.most > 0 && least > t.most && p.compressorFor(t, least) == nil {
		return tooLarge(t, recordsAt+size)
	}
	if p.held > 0 && p.held+int64(size) > mostBuffered {
		if err := p.await(ctx, func() bool { return p.held == 0 || p.held+int64(size) <= mostBuffered }); err != nil {
			return err
		}
	}
	if l.open != nil && len(l.open.data)+size > t.room() {
		l.close()
		p.dispatch()
	}
	var now time.Time
	if l.open != nil {
		now = l.open.began.Add(time.Since(l.open.began)) // half the cost of time.Now
	} else {
		now = time.Now()
		p.openBatch(l, now)
	}
	ms := now.UnixMilli()
	if r.Dated() {
		ms = r.Time.UnixMilli()
	}
	p.held += l.open.add(r, ms, now)
	l.open.origins.lower(origin, r.Offset)
	return nil
}

// openBatch begins the next batch of a partition.
func (p *Producer) openBatch(l *lane, now time.Time) {
	var buffer []byte
	if n := len(p.spare); n > 0 {
		buffer, p.spare = p.spare[n-1], p.spare[:n-1]
	}
	if cap(buffer) < l.lastSize { // growing by append would allocate five times as much
		buffer = make([]byte, 0, l.lastSize+l.lastSize/16)
	}
	l.open = newOutgoing(buffer, now)
	if !l.active {
		l.active = true
		p.active = append(p.active, l)
	}
	if len(l.waiting) == l.underWay {
		p.wakeBy(now.Add(linger))
	}
}

// await waits until holds returns true. It checks again whenever records were acknowledged or have failed.
func (p *Producer) await(ctx context.Context, holds func() bool) error {
	defer context.AfterFunc(ctx, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.moved.Broadcast()
	})()
	for !holds() {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		p.moved.Wait()
	}
	return nil
}

// IsDisplaced reports whether records have failed because another cluster has the address of their leader. It takes no lock.
func (p *Producer) IsDisplaced() bool { return p.hasMismatch.Load() }

// Failed returns the first error of a record, or nil.
func (p *Producer) Failed() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.first
}

// Flush waits until all records are acknowledged. It returns an error if one has failed.
func (p *Producer) Flush(ctx context.Context) error {
	if err := p.flush(ctx); err != nil {
		return err
	}
	return p.Failed()
}

func (p *Producer) flush(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.flushing = true
	defer func() { p.flushing = false }()
	p.dispatch()
	err := p.await(ctx, p.done)
	if errors.Is(err, context.DeadlineExceeded) {
		return p.late(nil)
	}
	return err
}

// done reports whether every record is acknowledged or has failed.
func (p *Producer) done() bool { return p.summary.Acked+p.summary.Failed == p.summary.Sent }

// late returns the error for records that were not acknowledged in time. refused is the last answer of a broker, or nil.
func (p *Producer) late(refused error) error {
	if _, answered := errors.AsType[*kerr.Error](refused); answered {
		return lateError{p.spec.timeout(), refused}
	}
	return lateError{p.spec.timeout(), errors.New("a broker does not answer, or lacks replicas")}
}

// lateError is the error of records that were not acknowledged in time.
type lateError struct {
	after time.Duration
	cause error
}

func (e lateError) Error() string {
	return fmt.Sprintf("not all records are acknowledged after %v: %v", e.after, e.cause)
}

func (e lateError) Unwrap() error { return e.cause }

// refusedWrite is the error of [Produce.FailsFast].
type refusedWrite struct {
	partitionName
	cause        *kerr.Error
	mayBeWritten bool
}

func (e refusedWrite) Error() string {
	why := "too few replicas are in sync"
	if e.cause == kerr.LeaderNotAvailable {
		why = noLeader
	}
	text := fmt.Sprintf("%s refuses writes: %s (%s)", e.partitionName, why, e.cause.Message)
	if e.mayBeWritten {
		text += "; an earlier attempt may have written the record"
	}
	return text
}

func (e refusedWrite) Unwrap() error { return e.cause }

// refuse fails the first batch of a partition without another attempt.
func (p *Producer) refuse(l *lane, cause *kerr.Error) {
	p.giveUp(l, refusedWrite{partitionName{l.topic.name, l.partition}, cause, l.waiting[0].doubtful})
}

// unacknowledged returns the error of a producer whose first failure was first.
func unacknowledged(s Summary, first error) error {
	if _, isRefused := first.(refusedWrite); isRefused && s.Sent == 1 {
		return first
	}
	if late, isLate := first.(lateError); isLate { // a wrapped one keeps its context
		return fmt.Errorf("%d of %d records were not acknowledged after %v: %w", s.Sent-s.Acked, s.Sent, late.after, late.cause)
	}
	return fmt.Errorf("%d of %d records were not acknowledged: %w", s.Sent-s.Acked, s.Sent, first)
}

// fail counts failed records.
func (p *Producer) fail(records int64, err error) {
	p.summary.Failed += records
	if p.first == nil {
		p.first = err
	}
	p.moved.Broadcast()
}

// acknowledge counts records that were written.
func (p *Producer) acknowledge(t *target, records int32, bytes int64, last Written, took ...latency) {
	p.summary.Acked += int64(records)
	t.acked += int64(records)
	p.summary.Bytes += bytes
	p.summary.Last = last
	const sampled = 100_000
	if len(p.latencies) < sampled {
		p.latencies = append(p.latencies, took...)
	}
}

// Acked returns the number of acknowledged records by topic.
func (p *Producer) Acked() map[string]int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	acked := map[string]int64{}
	for name, t := range p.topics {
		if t.acked > 0 {
			acked[name] = t.acked
		}
	}
	return acked
}

// Progress returns the current summary, without latencies.
func (p *Producer) Progress() Summary {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.summary
	s.Elapsed = time.Since(p.begun)
	return s
}

// Close waits until every record is acknowledged or has failed. It returns an error if any has failed.
func (p *Producer) Close(ctx context.Context) (Summary, error) {
	err := p.flush(ctx)
	p.mu.Lock()
	p.abort()
	p.wake.Stop()
	p.mu.Unlock()
	p.underWay.Wait()
	p.mu.Lock()
	for _, l := range p.active { // batches without an answer
		for l.close(); len(l.waiting) > 0; {
			p.giveUp(l, p.late(l.problem))
		}
	}
	p.active = nil
	p.mu.Unlock()
	p.client.Close() // messages that are still under way fail
	p.mu.Lock()
	_ = p.await(context.Background(), p.done)
	p.mu.Unlock()
	s := p.Progress()
	s.Median, s.P99 = quantiles(p.latencies)
	if s.Acked < s.Sent {
		return s, unacknowledged(s, p.first)
	}
	return s, err
}

func quantiles(all []latency) (median, p99 time.Duration) {
	slices.SortFunc(all, func(a, b latency) int { return cmp.Compare(a.took, b.took) })
	var records, passed int64
	for _, l := range all {
		records += int64(l.records)
	}
	for _, l := range all {
		if passed <= records/2 && l.records > 0 {
			median = l.took
		}
		if passed <= records*99/100 && l.records > 0 {
			p99 = l.took
		}
		passed += int64(l.records)
	}
	return median, p99
}
