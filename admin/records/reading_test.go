package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/internal/testkit/seed"
)

func connect(t *testing.T, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(opts...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// writeAtRandom writes transactions with each compression to the topics a and b. Some times fall. Each partition ends with "end".
func writeAtRandom(t *testing.T, seeds kgo.Opt) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	at := day
	for i, codec := range []kgo.CompressionCodec{
		kgo.NoCompression(), kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression(),
	} {
		client := connect(t, seeds, kgo.RecordPartitioner(kgo.ManualPartitioner()),
			kgo.ProducerBatchCompression(codec), kgo.TransactionalID(fmt.Sprint(i)))
		var list []*kgo.Record
		for range 100 + random.IntN(300) {
			at = at.Add(time.Duration(random.IntN(10)-2) * time.Second)
			value := fmt.Append(nil, random.Int(), strings.Repeat("x", random.IntN(60)))
			list = append(list, &kgo.Record{Topic: string('a' + random.Int32N(2)), Partition: random.Int32N(2), Timestamp: at, Value: value})
		}
		err := errors.Join(client.BeginTransaction(), client.ProduceSync(t.Context(), list...).FirstErr())
		if err := errors.Join(err, client.EndTransaction(t.Context(), random.IntN(3) > 0)); err != nil {
			t.Fatal(err)
		}
	}
	for i := range int32(4) {
		send(t, seeds, &kgo.Record{Topic: string('a' + i/2), Partition: i % 2, Value: []byte("end")})
	}
}

// consume reads topics with franz-go's consumer, and merges their partitions by the time of their next records.
func consume(t *testing.T, topics []string, opts ...kgo.Opt) (merged []string) {
	t.Helper()
	client := connect(t, append(opts, kgo.ConsumeTopics(topics...), kgo.FetchMaxWait(20*time.Millisecond))...)
	partitions := make([][]*kgo.Record, 2*len(topics))
	for ends := 0; ends < len(partitions); {
		for _, r := range client.PollFetches(t.Context()).Records() {
			i := 2*slices.Index(topics, r.Topic) + int(r.Partition)
			partitions[i] = append(partitions[i], r)
			ends += strings.Count(string(r.Value), "end")
		}
	}

	for len(partitions) > 0 {
		oldest := 0
		for i := range partitions {
			if partitions[i][0].Timestamp.Before(partitions[oldest][0].Timestamp) {
				oldest = i
			}
		}
		r := partitions[oldest][0]
		merged = append(merged, fmt.Sprintf("%s/%d %d %s", r.Topic, r.Partition, r.Offset, r.Value))
		if partitions[oldest] = partitions[oldest][1:]; len(partitions[oldest]) == 0 {
			partitions = slices.Delete(partitions, oldest, oldest+1)
		}
	}
	return merged
}

func describeRecord(r Record) string {
	return fmt.Sprintf("%s/%d %d %s", r.Topic, r.Partition, r.Offset, r.Value)
}

func byPartition(list []string) []string {
	return slices.SortedStableFunc(slices.Values(list), func(a, b string) int { return cmp.Compare(a[:3], b[:3]) })
}

func readWithLimit(t *testing.T, spec Spec, limit int, seeds kgo.Opt) (got []string, warnings string) {
	t.Helper()
	tail := NewTail(spec, seeds)
	tail.maxWaiting = limit
	tail.Lost = func(problem string) { warnings += problem }
	err := tail.Each(t.Context(), func(r Record) error {
		got = append(got, describeRecord(r))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return got, warnings
}

func TestTheReaderAgreesWithAPlainConsumer(t *testing.T) {
	t.Parallel()
	_, seeds := shop(t, 0)
	writeAtRandom(t, seeds)
	both := []string{"a", "b"}
	for _, spec := range []Spec{{Topic: "a"}, {Topic: "a", Committed: true}, {Topics: both}, {Topics: both, Committed: true}} {
		level := map[bool]kgo.IsolationLevel{false: kgo.ReadUncommitted(), true: kgo.ReadCommitted()}[spec.Committed]
		want := consume(t, both[:max(1, len(spec.Topics))], seeds, kgo.FetchIsolationLevel(level))

		spec.Start.Kind = StartBeginning
		for _, limit := range []int{mostHeld, 150_000} { // the second one fits the batches, but not their records
			if got, warnings := readWithLimit(t, spec, limit, seeds); !slices.Equal(got, want) || warnings != "" {
				t.Errorf("%+v within %d bytes: got %d records and %q, want %d in order", spec, limit, len(got), warnings, len(want))
			}
		}

		got, warnings := readWithLimit(t, spec, 1000, seeds)
		isExplained := spec.Committed || strings.Count(warnings, "not in order") == 1 // all transactions may be aborted
		if !slices.Equal(byPartition(got), byPartition(want)) || !isExplained {
			t.Errorf("%+v without memory: got %d records and %q, want %d and a warning", spec, len(got), warnings, len(want))
		}

		spec.Start = Start{Kind: StartLast, Last: len(want)}
		if got, _ := readWithLimit(t, spec, mostHeld, seeds); !slices.Equal(byPartition(got), byPartition(want)) {
			t.Errorf("%+v: got %d records, want %d in the order of their offsets", spec, len(got), len(want))
		}
	}
}

func TestATopicThatIsCreatedAgainIsReadFromItsBeginning(t *testing.T) {
	t.Parallel()
	for _, spec := range []Spec{{Topic: "a"}, {Topics: []string{"a", "empty"}}} {
		_, seeds := shop(t, 12)
		spec.Follow = true
		spec.Start.Kind = StartBeginning
		tail := NewTail(spec, seeds)
		var losses []Loss
		tail.Seen = func(p Progress) { losses = p.Losses }

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		var got, want []string
		err := tail.Each(ctx, func(r Record) error {
			if want != nil {
				if got = append(got, describeRecord(r)); len(got) == len(want) {
					cancel()
				}
			} else if string(r.Value) == "value-9" { // the last one: the tail stands still until the new topic is longer
				want = recreate(t, seeds)
			}
			return nil
		})
		cancel()
		if !slices.Equal(byPartition(got), byPartition(want)) || len(losses) > 0 {
			t.Errorf("%+v: got %d of %d records, the losses %v, %v", spec, len(got), len(want), losses, err)
		}
	}
}

// recreate replaces the topic a, and returns its new records.
func recreate(t *testing.T, seeds kgo.Opt) []string {
	t.Helper()
	client := kadm.NewClient(connect(t, seeds))
	_, deleted := client.DeleteTopic(t.Context(), "a")
	if _, err := client.CreateTopic(t.Context(), 2, 1, nil, "a"); err != nil || deleted != nil {
		t.Fatal(deleted, err)
	}
	writeAtRandom(t, seeds)
	return consume(t, []string{"a"}, seeds)
}
