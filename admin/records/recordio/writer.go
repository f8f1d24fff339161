package recordio

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/security"
)

// SampleTimeout is how long a write usually waits for its [Sample].
const SampleTimeout = 5 * time.Second

// Sample has some of the latest records of a topic, from which new ones get their partitioner and their encoding. It reads them once,
// when they are first needed, and is safe for concurrent use.
type Sample struct {
	client  *kclient.Client
	topic   string
	timeout time.Duration

	reading  sync.Once
	records  []records.Record // the oldest first, not decoded
	progress records.Progress
	unread   error // why there are none
}

// NewSample returns a sample that has not been read yet.
func NewSample(c *kclient.Client, topic string, timeout time.Duration) *Sample {
	return &Sample{client: c, topic: topic, timeout: timeout}
}

// Read reads the records, unless that was done before.
func (s *Sample) Read(ctx context.Context) {
	s.reading.Do(func() {
		ctx, cancel := security.WithTimeout(ctx, s.timeout)
		defer cancel()
		switch err := s.read(ctx); {
		case len(s.records) > 0, err == nil:
		case ctx.Err() != nil:
			s.unread = fmt.Errorf("no answer within %v", s.timeout)
		default:
			s.unread = err
		}
	})
}

func (s *Sample) read(ctx context.Context) error {
	tail, err := RawTail(s.client, records.Spec{Topic: s.topic, Start: records.Start{Kind: records.StartSample}, Partial: true})
	if err != nil {
		return err
	}
	tail.Seen = func(p records.Progress) { s.progress = p }
	return tail.Each(ctx, func(r records.Record) error {
		s.records = append(s.records, r)
		return nil
	})
}

// Records returns the records, the oldest first, or why there are none.
func (s *Sample) Records(ctx context.Context) ([]records.Record, error) {
	s.Read(ctx)
	return s.records, s.unread
}

// Partitioner returns the topic's partitioner. An empty or unreadable topic gets murmur2.
func (s *Sample) Partitioner(ctx context.Context) records.Partitioner {
	s.Read(ctx)
	return records.LearnPartitioner(s.records, s.progress)
}

// HasMovedKeys reports whether the topic's oldest keys are in other partitions than new records would be, as after it has got more.
// It reads the beginning of the first partition, which has always existed.
func (s *Sample) HasMovedKeys(ctx context.Context) bool {
	const enough = 64
	p := s.Partitioner(ctx)
	if s.progress.Partitions < 2 || s.progress.IsCoveredBy(s.records) {
		return false
	}

	ctx, cancel := security.WithTimeout(ctx, s.timeout)
	defer cancel()
	start := records.Start{Kind: records.StartBeginning}
	tail, err := RawTail(s.client, records.Spec{Topic: s.topic, Partitions: []int32{0}, Start: start, Max: enough, Partial: true})
	if err != nil {
		return false
	}
	var oldest []records.Record
	_ = tail.Each(ctx, func(r records.Record) error { // an unreadable topic gets the usual partitions
		oldest = append(oldest, r)
		return nil
	})
	return !p.Hash.Explains(oldest, s.progress.Partitions)
}

// latest returns the last few records with a value, decoded, and the tombstones among them. One could be a mistake.
func (s *Sample) latest(ctx context.Context) []records.Record {
	const count = 20
	s.Read(ctx)
	first := len(s.records)
	for values := 0; first > 0 && values < count; {
		if first--; s.records[first].Value != nil {
			values++
		}
	}

	latest := slices.Clone(s.records[first:])
	for i := range latest {
		Decoder(s.client).Decode(ctx, &latest[i])
	}
	return latest
}

// Writer returns the encoder of new records. With a subject, it first reads how the latest records name their schema.
func (s *Sample) Writer(ctx context.Context, of schemas.Subjects, warn func(string)) (*schemas.Writer, error) {
	d := Decoder(s.client)
	latest := sync.OnceValue(func() []records.Record { return s.latest(ctx) })
	w, err := d.NewWriter(ctx, s.topic, of, latest, warn)
	if err != nil || !of.HasName() {
		return w, err
	}
	if s.unread != nil {
		const text = "the id of the schema is written before the data, because the latest records of %s could not be compared: %v"
		warn(fmt.Sprintf(text, s.topic, s.unread))
	}
	return w, nil
}

// Offers returns the schemas and the partitioner for a new record.
func (s *Sample) Offers(ctx context.Context) schemas.Offers {
	latest := s.latest(ctx)
	offers := Decoder(s.client).Offers(ctx, s.topic, latest, s.unread)
	offers.Partitioner = s.Partitioner(ctx)
	return offers
}

// FormSample is [NewSample] for a form, which the user waits for.
func FormSample(c *kclient.Client, topic string) *Sample {
	if Decoder(c).Registry() == nil { // few topics have a schema then, and a broker that hangs must not delay each form
		return NewSample(c, topic, time.Second)
	}
	return NewSample(c, topic, 3*time.Second)
}
