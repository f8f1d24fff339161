package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"kdrill/admin/records"
	"kdrill/admin/records/samples"
	"kdrill/internal/sleep"
)

// writer sends numbered records, or records like a sample, to the partitions of its topics at a constant rate.
type writer struct {
	settings
	client     *kgo.Client
	notes      *notes
	partitions []partition
	serves     func(string)
	next       []int64 // next record number of each partition; only used by the sending goroutine
	earlier    int64   // records of the client's earlier processes
	generate   samples.Generator

	mu       sync.Mutex
	answered Note // notes since the last pulse
	baseline baseline
	stalls   stalls
	probe    *probe // nil if another client runs the probe
	steps    steps
	startup  startup
	refused  error // the error that stops the client
	failure  error // of the last record that was not acknowledged
}

// partition is a partition to which the writer sends.
type partition struct {
	topic  string
	number int32
}

func (p partition) String() string { return fmt.Sprintf("%s/%d", p.topic, p.number) }

func write(ctx context.Context, s settings, n *notes, log *slog.Logger, serves func(string)) error {
	w := &writer{settings: s, notes: n, serves: serves, startup: startup{log: log}, earlier: n.records.Load()}
	if s.sample != nil {
		generate, err := samples.NewGenerator(ctx, *s.sample, s.encodings)
		if err != nil {
			return err
		}
		w.generate = generate
	}
	client, err := kgo.NewClient(append(s.options, kgo.WithHooks(&w.steps))...)
	if err != nil {
		return err
	}
	defer client.Close()
	w.client = client
	if w.partitions, err = partitionsOf(ctx, s, s.produce, log); err != nil {
		return err
	}
	w.stalls.partitions, w.next = make([]unanswered, len(w.partitions)), make([]int64, len(w.partitions))
	ended := make(chan struct{})
	ctx, finish := context.WithCancel(ctx)
	defer finish()
	group, ctx := errgroup.WithContext(ctx)
	if s.probes {
		if w.probe, err = newProbe(s, w.partitions); err != nil {
			return err
		}
		group.Go(func() error { w.probe.run(ctx); return nil })
	}

	var sent int64
	var sendErr error
	group.Go(func() error {
		defer close(ended)
		defer finish()
		sent, sendErr = w.send(ctx)
		w.awaitResponses(ctx)
		return nil
	})
	group.Go(func() error { return everyPulse(ended, w.flush) })
	if err := group.Wait(); err != nil {
		return err
	}
	w.updateStalls(true)
	return cmp.Or(n.write(Note{Sent: sent, Stalls: w.answered.Stalls, Ended: true}), sendErr)
}

// awaitResponses waits for a short time. Records without a response by then remain unknown.
func (w *writer) awaitResponses(ctx context.Context) {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	if w.client.Flush(limited) != nil {
		given, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout/4)
		defer cancel()
		_ = w.client.AbortBufferedRecords(given)
	}
}

// partitionsOf waits until all topics exist, because a broker may not have received their metadata yet. It uses a
// separate client, which returns errors instead of retrying.
func partitionsOf(ctx context.Context, s settings, names []string, log *slog.Logger) ([]partition, error) {
	client, err := kgo.NewClient(append(slices.Clone(s.connection), kgo.RequestRetries(1))...)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	for o := (startup{log: log}); ; {
		var all []partition
		topics, err := kadm.NewClient(client).ListTopics(ctx, names...)
		for _, name := range names {
			if t := topics[name]; err == nil && (t.Err != nil || len(t.Partitions) == 0) {
				err = fmt.Errorf("unknown topic %s: %w", name, cmp.Or(t.Err, error(kerr.UnknownTopicOrPartition)))
			}
			for _, p := range topics[name].Partitions.Sorted() {
				all = append(all, partition{topic: name, number: p.Partition})
			}
		}
		if err == nil {
			return all, nil
		}
		if err := o.failed("describe "+strings.Join(names, " and "), err); err != nil {
			return nil, err
		}
		if sleep.For(ctx, Pulse) != nil {
			return nil, ctx.Err()
		}
	}
}

// send sends records until ctx is done or it has reached its count, and returns their number.
func (w *writer) send(ctx context.Context) (sent int64, err error) {
	const reserve = 100 // records per note, because a note for each record would cost more than the record
	timer := time.NewTimer(0)
	defer timer.Stop()
	due := time.Now()
	next := w.testRecords()
	if w.generate != nil {
		next = w.sampleRecords
	}
	for ; w.count == 0 || w.earlier+sent < w.count; sent++ {
		select {
		case <-ctx.Done():
			return sent, nil
		case <-timer.C:
		}
		if sent%reserve == 0 {
			if err := w.reserve(sent + reserve); err != nil {
				return sent, err
			}
		}
		r, to, err := next(sent)
		if err != nil {
			return sent, err
		}
		w.produce(r, to)
		due = due.Add(time.Duration(float64(time.Second) / w.rate.get()))
		timer.Reset(time.Until(due))
	}
	return sent, w.confirmAll(ctx)
}

// confirmAll waits for the last records, also through an outage. It returns an error unless the brokers have acknowledged all records.
func (w *writer) confirmAll(ctx context.Context) error {
	if err := w.client.Flush(ctx); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure != nil {
		return fmt.Errorf("not all of the %s were acknowledged: %w", CountRecords(w.count), w.failure)
	}
	return nil
}

// testRecords returns a function that makes the nth record, and returns the index of its partition.
func (w *writer) testRecords() func(n int64) (*kgo.Record, int, error) {
	choose := w.chooser()
	return func(n int64) (*kgo.Record, int, error) {
		key, to := choose(n)
		return &kgo.Record{Key: key, Value: testValue(w.notes.run, n, w.next[to])}, to, nil
	}
}

// sampleRecords is the same for records like the sample. A key chooses the partition, as in the topic's other producers.
func (w *writer) sampleRecords(n int64) (*kgo.Record, int, error) {
	made, err := w.generate(samples.NewValues(w.earlier + n + 1))
	r := &kgo.Record{Key: made.Key, Value: made.Value}
	for _, h := range made.Headers {
		r.Headers = append(r.Headers, kgo.RecordHeader(h))
	}
	if r.Key == nil {
		return r, int(n % int64(len(w.partitions))), err
	}
	return r, int(records.Partitioner{Hash: w.settings.encodings.KeyHash}.Partition(r.Key, len(w.partitions))), err
}

// chooser returns a function that selects the key and the partition of a record. If the writer has a number of keys, the key
// determines the partition. Otherwise the partitions take turns, and each record gets a new key that belongs there. Weights override both.
func (w *writer) chooser() func(n int64) (key []byte, to int) {
	if w.weights != nil {
		choose := chooseByWeight(w.partitions, w.weights)
		// Compacted topics need keys, and keep all records if these differ.
		return func(n int64) ([]byte, int) { return fmt.Appendf(nil, "%x-%x", w.notes.run, n), choose(n) }
	}
	first, count, hash := map[string]int{}, map[string]int{}, kgo.StickyKeyPartitioner(nil)
	for i, p := range w.partitions {
		if count[p.topic]++; count[p.topic] == 1 {
			first[p.topic] = i
		}
	}
	partitionOf := func(topic string, key []byte) int {
		return first[topic] + hash.ForTopic(topic).Partition(&kgo.Record{Key: key}, count[topic])
	}
	if w.keys > 0 {
		return func(n int64) ([]byte, int) {
			topic, n := w.settings.produce[n%int64(len(w.settings.produce))], n/int64(len(w.settings.produce))
			key := fmt.Append(nil, n%w.keys)
			return key, partitionOf(topic, key)
		}
	}
	unused, keys := make([][][]byte, len(w.partitions)), 0
	return func(n int64) ([]byte, int) {
		to := int(n % int64(len(w.partitions)))
		for len(unused[to]) == 0 { // keys of other partitions wait for their turn
			keys++
			key := fmt.Appendf(nil, "T%03d-%d", w.notes.run/1e3%1e3, keys)
			own := partitionOf(w.partitions[to].topic, key)
			unused[own] = append(unused[own], key)
		}
		key := unused[to][0]
		unused[to] = unused[to][1:]
		return key, to
	}
}

func (w *writer) reserve(below int64) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.notes.write(Note{Sent: below})
}

func (w *writer) produce(r *kgo.Record, to int) {
	p, begun := &w.partitions[to], time.Now()
	number := w.next[to]
	w.next[to]++
	w.mu.Lock()
	w.stalls.sent(to, number, begun)
	w.mu.Unlock()
	r.Topic, r.Partition = p.topic, p.number
	// The context is never cancelled, so that every record gets a final result.
	w.client.TryProduce(context.Background(), r, func(r *kgo.Record, err error) {
		w.note(to, Span{Partition: p.String(), First: number, Last: number, Offset: r.Offset, Slowest: time.Since(begun)}, err)
	})
}

// note records a response. A record was certainly not stored only if a broker refused it permanently, or if it was
// never sent.
func (w *writer) note(to int, s Span, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stalls.answered(to, s.First, time.Now())
	refusal, refused := errors.AsType[*kerr.Error](err)
	switch {
	case err == nil && w.acks == "0": // acks=0 guarantees nothing
		w.answered.Unknown = follow(w.answered.Unknown, s)
	case err == nil:
		w.answered.Acked = follow(w.answered.Acked, s)
	case refused && !refusal.Retriable, errors.Is(err, kgo.ErrMaxBuffered):
		w.answered.Refused, w.answered.Why = follow(w.answered.Refused, s), err.Error()
	default:
		w.answered.Unknown, w.answered.Why = follow(w.answered.Unknown, s), err.Error()
	}
	if err == nil {
		w.baseline.add(s.Slowest)
		w.startup.succeeded()
	} else {
		w.failure = err
		known := len(w.startup.refusals)
		w.refused = cmp.Or(w.refused, w.startup.failed("write to "+s.Partition, err), w.refusedSample(err))
		if len(w.startup.refusals) > known {
			w.answered.LoginRefused = true
		}
	}
}

// refusedSample returns an error if a broker refuses the content of the first records. All others would fail in the same way.
func (w *writer) refusedSample(err error) error {
	switch {
	case w.sample == nil || w.startup.done:
		return nil
	case errors.Is(err, kerr.InvalidRecord) && w.sample.Key == "":
		return fmt.Errorf("the broker refuses the sample: add a key, which a compacted topic needs: %w", err)
	case errors.Is(err, kerr.InvalidRecord), errors.Is(err, kerr.MessageTooLarge):
		return fmt.Errorf("the broker refuses the sample: %w", err)
	}
	return nil
}

// updateStalls records stalls that have started or ended.
func (w *writer) updateStalls(end bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stalls.update(time.Now(), end, func(p int, since time.Time, length time.Duration) {
		s := Stall{Partition: w.partitions[p].String(), Since: since, Length: length}
		s.Steps = w.steps.between(since, since.Add(length))
		w.answered.Stalls = append(w.answered.Stalls, s)
	})
	if w.probe != nil {
		stalls, taken := w.probe.flush(w.stalls.late)
		w.answered.Stalls = append(w.answered.Stalls, stalls...)
		if w.acks == "0" {
			w.answered.Probed = taken
		}
	}
}

func (w *writer) flush(late time.Duration) error {
	w.mu.Lock()
	w.stalls.forgive(late)
	w.mu.Unlock()
	if w.probe != nil {
		w.probe.forgive(late)
	}
	if late < minPause { // after a pause, responses may still be unread
		w.updateStalls(false)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.refused != nil {
		return w.refused
	}
	line := w.answered
	w.answered = Note{}
	if late >= minPause {
		line.Stood = late
	}
	if usual, known := w.baseline.result(time.Now()); known {
		line.Usual, line.Serves = usual, true
		w.stalls.late = Lateness(usual)
		defer w.serves(usual.String())
	}
	if line.Stood == 0 && line.Usual == 0 && line.Acked == nil && line.Refused == nil && line.Unknown == nil && line.Probed == nil && line.Stalls == nil {
		return nil
	}
	return w.notes.write(line)
}
