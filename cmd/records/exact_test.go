package records

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/cmd/cli"
	"kdrill/internal/testkit/seed"
)

// TestRecordsAreExact fills topics at random, and compares what kdrill prints and writes with what franz-go's consumer reads.
func TestRecordsAreExact(t *testing.T) {
	random := rand.New(rand.NewPCG(seed.New(t), 0))
	for i, mix := range randomMixes(random) {
		t.Run(fmt.Sprintf("%d %+v", i, mix), func(t *testing.T) {
			topic := fillTopic(t, startFake(t), "source", mix, rand.New(rand.NewPCG(random.Uint64(), 0)))
			topic.checkOutputs(t)
			topic.checkLast(t)
			topic.checkRanges(t)
			topic.checkCopies(t)
			topic.checkWrites(t) // it changes the topic, and so comes last
		})
	}
}

// topicMix has the properties of a random topic.
type topicMix struct {
	partitions                                                 int32
	transactions, compaction, fallingTimes, large, avro, crc32 bool
}

// randomMixes returns mixes of which half have each property. Only one has large values, which are slow.
func randomMixes(random *rand.Rand) []topicMix {
	mixes := make([]topicMix, 8)
	half := func() []int { return random.Perm(len(mixes))[:len(mixes)/2] }
	transactions, compaction, fallingTimes, avro, crc := half(), half(), half(), half(), half()
	for i := range mixes {
		has := func(chosen []int) bool { return slices.Contains(chosen, i) }
		mixes[i] = topicMix{1 + random.Int32N(6), has(transactions), has(compaction), has(fallingTimes), i == 0, has(avro), has(crc)}
	}
	return mixes
}

// filledTopic is a topic with the records that an independent consumer reads from it.
type filledTopic struct {
	topicMix
	cluster  fakeCluster
	name     string
	registry *srfake.Registry
	schemaID int
	random   *rand.Rand

	committed, all []*kgo.Record // by partition and offset; all includes the aborted ones
}

const (
	noteSchema = `{"type":"record","name":"Note","fields":[{"name":"text","type":"string"}]}`
	largeValue = 9_000_000
)

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func (c fakeCluster) client(t *testing.T, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	client := must(kgo.NewClient(append(opts, kgo.SeedBrokers(c.ListenAddrs()...))...))(t)
	t.Cleanup(client.Close)
	return client
}

func fillTopic(t *testing.T, c fakeCluster, name string, mix topicMix, random *rand.Rand) *filledTopic {
	f := &filledTopic{topicMix: mix, cluster: c, name: name, registry: srfake.New(), random: random}
	t.Cleanup(f.registry.Close)
	if mix.avro {
		registry := must(sr.NewClient(sr.URLs(f.registry.URL())))(t)
		f.schemaID = must(registry.CreateSchema(t.Context(), name+"-value", sr.Schema{Schema: noteSchema}))(t).ID
	}
	configs := map[string]*string{"max.message.bytes": new("20000000")}
	if mix.compaction {
		configs["cleanup.policy"] = new("compact")
	}
	must(kadm.NewClient(c.client(t)).CreateTopic(t.Context(), mix.partitions, 1, configs, name))(t)

	f.write(t, f.randomRecords())
	if mix.compaction {
		c.Compact()
	}
	f.committed, f.all = c.witness(t, name, kgo.ReadCommitted()), c.witness(t, name, kgo.ReadUncommitted())
	return f
}

// randomRecords returns records of the last hour. The keys in use shift, so that the partitions end at different times.
func (f *filledTopic) randomRecords() []*kgo.Record {
	const count = 150
	start := time.Now().Add(-time.Hour).Truncate(time.Second)
	list := make([]*kgo.Record, count)
	for i := range list {
		r := &kgo.Record{Topic: f.name, Timestamp: start.Add(time.Duration(i) * time.Second), Value: f.encode(fmt.Sprintf("<%d> & ü", i))}
		r.Key = fmt.Append(nil, "key-", i/3+f.random.IntN(3))
		switch kind := f.random.IntN(10); {
		case kind == 0:
			r.Value = nil
		case kind == 1:
			r.Headers = []kgo.RecordHeader{{Key: "n", Value: fmt.Append(nil, i)}}
		case kind == 2 && f.fallingTimes:
			r.Timestamp = start.Add(time.Duration(f.random.IntN(3*count)-count) * time.Second)
		}
		list[i] = r
	}
	if f.large {
		list[count-1].Value = f.encode(strings.Repeat("x", largeValue))
	}
	return list
}

func (f *filledTopic) encode(text string) []byte {
	if !f.avro {
		return []byte(`{"text":"` + text + `"}`)
	}
	return append(binary.AppendVarint(binary.BigEndian.AppendUint32([]byte{0}, uint32(f.schemaID)), int64(len(text))), text...)
}

// decode returns the value as kdrill prints it.
func (f *filledTopic) decode(r *kgo.Record) string {
	const idBytes = 5
	if !f.avro || len(r.Value) <= idBytes || r.Value[0] != 0 {
		return string(r.Value)
	}
	_, n := binary.Varint(r.Value[idBytes:])
	return `{"text":"` + string(r.Value[idBytes+n:]) + `"}`
}

func (f *filledTopic) partitioner() kgo.Partitioner {
	if f.crc32 {
		return kgo.StickyKeyPartitioner(func(key []byte, n int) int { return int(crc32.ChecksumIEEE(key) % uint32(n)) })
	}
	return kgo.StickyKeyPartitioner(nil)
}

// write sends one to three records at a time. Of the transactions, it aborts a quarter, but not the last one.
func (f *filledTopic) write(t *testing.T, list []*kgo.Record) {
	opts := []kgo.Opt{kgo.RecordPartitioner(f.partitioner()), kgo.ProducerBatchMaxBytes(2 * largeValue), kgo.ProducerLinger(0)}
	if f.transactions {
		opts = append(opts, kgo.TransactionalID(f.name))
	}
	producer := f.cluster.client(t, opts...)
	for len(list) > 0 {
		some := list[:min(1+f.random.IntN(3), len(list))]
		list = list[len(some):]
		var err error
		if f.transactions {
			err = transact(t, producer, len(list) == 0 || f.random.IntN(4) > 0, some...)
		} else {
			err = producer.ProduceSync(t.Context(), some...).FirstErr()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func transact(t *testing.T, producer *kgo.Client, commits bool, list ...*kgo.Record) error {
	return cmp.Or(producer.BeginTransaction(), producer.ProduceSync(t.Context(), list...).FirstErr(),
		producer.EndTransaction(t.Context(), kgo.TransactionEndTry(commits)))
}

// witness returns the records of a topic without an open transaction, by partition and offset.
func (c fakeCluster) witness(t *testing.T, topic string, level kgo.IsolationLevel) (all []*kgo.Record) {
	t.Helper()
	consumer := c.client(t, kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(level), kgo.KeepControlRecords(),
		kgo.FetchMaxWait(50*time.Millisecond))
	ends := map[int32]int64{}
	must(kadm.NewClient(consumer).ListEndOffsets(t.Context(), topic))(t).Each(func(end kadm.ListedOffset) {
		if end.Offset > 0 {
			ends[end.Partition] = end.Offset
		}
	})

	for len(ends) > 0 {
		fetches := consumer.PollFetches(t.Context())
		for _, r := range must(fetches.Records(), fetches.Err())(t) {
			if !r.Attrs.IsControl() {
				all = append(all, r)
			}
			if r.Offset+1 == ends[r.Partition] {
				delete(ends, r.Partition)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *kgo.Record) int { return cmp.Compare(a.Partition, b.Partition) })
	return all
}

// run returns the output of a command, which must succeed.
func (f *filledTopic) run(t *testing.T, input, line string) string {
	t.Helper()
	var out, warnings strings.Builder
	streams := cli.Streams{In: strings.NewReader(input), Out: &out, Err: &warnings}
	if err := f.cluster.run(t.Context(), streams, line+" --registry "+f.registry.URL()); err != nil {
		t.Fatalf("%s: %v, after %q", line, err, &warnings)
	}
	return out.String()
}

func (f *filledTopic) tail(t *testing.T, flags string) string {
	t.Helper()
	return f.run(t, "", "tail "+f.name+" "+flags)
}

func lines(text string) []string { return slices.Collect(strings.Lines(text)) }

// compare checks that there is one line for each record, in any order.
func compare(t *testing.T, what string, got []string, records []*kgo.Record, format func(*kgo.Record) string) {
	t.Helper()
	var want []string
	for _, r := range records {
		want = append(want, format(r))
	}
	slices.Sort(want)
	if got = slices.Sorted(slices.Values(got)); !slices.Equal(got, want) {
		t.Errorf("%s: got %d records, want %d:\n%.80q\n%.80q", what, len(got), len(want), got, want)
	}
}

const positions = `--format %p/%o\n`

func position(r *kgo.Record) string { return fmt.Sprintf("%d/%d\n", r.Partition, r.Offset) }

func (f *filledTopic) checkOutputs(t *testing.T) {
	values := lines(f.tail(t, "--from-beginning --values"))
	compare(t, "--values", values, f.committed, func(r *kgo.Record) string { return f.decode(r) + "\n" })

	formatted := lines(f.tail(t, `--from-beginning --format %p/%o,%T,%k,%h,%s\n`))
	compare(t, "--format", formatted, f.committed, func(r *kgo.Record) string {
		headers := ""
		for _, h := range r.Headers {
			headers += h.Key + "=" + string(h.Value)
		}
		return fmt.Sprintf("%d/%d,%d,%s,%s,%s\n", r.Partition, r.Offset, r.Timestamp.UnixMilli(), r.Key, headers, f.decode(r))
	})

	var rows []string
	unescape := strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\u0026`, "&") // the same JSON
	for _, cells := range must(csv.NewReader(strings.NewReader(f.tail(t, "--from-beginning -o csv"))).ReadAll())(t)[1:] {
		rows = append(rows, fmt.Sprintf("%s/%s\n%s %s", cells[0], cells[1], cells[3], unescape.Replace(cells[4])))
	}
	compare(t, "CSV", rows, f.committed, func(r *kgo.Record) string { return position(r) + string(r.Key) + " " + f.decode(r) })

	f.checkText(t)
	f.checkJSON(t)
}

func (f *filledTopic) isAborted(r *kgo.Record) bool {
	return !slices.ContainsFunc(f.committed, func(c *kgo.Record) bool { return c.Partition == r.Partition && c.Offset == r.Offset })
}

func (f *filledTopic) checkText(t *testing.T) {
	var got []string
	for _, line := range lines(f.tail(t, "--from-beginning")) {
		words := strings.Fields(line)
		before, content, _ := strings.Cut(line, "key-")
		got = append(got, fmt.Sprint(words[0], "/", words[1], "\n", strings.Contains(before, "aborted"), " key-", content))
	}
	compare(t, "text", got, f.all, func(r *kgo.Record) string {
		return fmt.Sprintf("%s%t %s  %s\n", position(r), f.isAborted(r), r.Key, cmp.Or(f.decode(r), "-"))
	})
}

func (f *filledTopic) checkJSON(t *testing.T) {
	var got []string
	for _, line := range lines(f.tail(t, "--from-beginning -o json")) {
		var r struct {
			Partition, Offset int
			Time              time.Time
			Key, Transaction  string
			Value             *string
			Bytes             []byte `json:"value_base64"`
		}
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		if r.Bytes == nil && r.Value != nil {
			r.Bytes = []byte(*r.Value)
		}
		isAborted := r.Transaction == "aborted"
		got = append(got, fmt.Sprintln(r.Partition, r.Offset, r.Time.UnixMilli(), isAborted, r.Key, r.Value == nil, string(r.Bytes)))
	}
	compare(t, "JSON", got, f.all, func(r *kgo.Record) string {
		return fmt.Sprintln(r.Partition, r.Offset, r.Timestamp.UnixMilli(), f.isAborted(r), string(r.Key), r.Value == nil, string(r.Value))
	})
}

// checkLast compares the last records. Where times fall, the partitions have no common order, so it checks that each one lacks none.
func (f *filledTopic) checkLast(t *testing.T) {
	byTime := slices.SortedFunc(slices.Values(f.committed), func(a, b *kgo.Record) int { return a.Timestamp.Compare(b.Timestamp) })
	for _, n := range []int{1, 2 + f.random.IntN(8), 10 + f.random.IntN(30), 1000} {
		got := lines(f.tail(t, fmt.Sprint("-n ", n, " ", positions)))
		want := byTime[max(len(byTime)-n, 0):]
		if f.fallingTimes && len(got) == len(want) {
			want = f.lastOfPartitions(got)
		}
		compare(t, fmt.Sprint("the last ", n), got, want, position)
	}
}

// lastOfPartitions returns as many last records of each partition as there are lines for it.
func (f *filledTopic) lastOfPartitions(printed []string) (last []*kgo.Record) {
	counts := map[string]int{}
	for _, line := range printed {
		partition, _, _ := strings.Cut(line, "/")
		counts[partition]++
	}
	for _, r := range slices.Backward(f.committed) {
		partition := strconv.Itoa(int(r.Partition))
		if counts[partition]--; counts[partition] >= 0 {
			last = append(last, r)
		}
	}
	return last
}

// randomRange returns the flags for a range of time, and its committed records.
func (f *filledTopic) randomRange(hasSince, hasUntil bool) (flags string, inside []*kgo.Record) {
	anyTime := func() int64 { return f.all[f.random.IntN(len(f.all))].Timestamp.UnixMilli() }
	a, b := anyTime(), anyTime()
	since, until := min(a, b), max(a, b)
	if hasSince {
		flags += fmt.Sprint(" --since ", since)
	}
	if hasUntil {
		flags += fmt.Sprint(" --until ", until)
	}
	return flags, slices.DeleteFunc(slices.Clone(f.committed), func(r *kgo.Record) bool {
		return (hasSince && r.Timestamp.UnixMilli() < since) || (hasUntil && r.Timestamp.UnixMilli() >= until)
	})
}

func (f *filledTopic) checkRanges(t *testing.T) {
	for _, kind := range []struct {
		hasSince, hasUntil bool
		start              string
	}{{true, true, ""}, {true, false, ""}, {false, true, " --from-beginning"}, {false, true, " -n 1000"}} {
		flags, want := f.randomRange(kind.hasSince, kind.hasUntil)
		compare(t, flags+kind.start, lines(f.tail(t, positions+flags+kind.start)), want, position)
	}
}

// checkCopies expects the committed records in a copy and in a restore, in their partitions and in their order.
func (f *filledTopic) checkCopies(t *testing.T) {
	describe := func(all []*kgo.Record) (lines []string) {
		for _, r := range all {
			value := fmt.Sprint(r.Value == nil, crc32.ChecksumIEEE(r.Value))
			lines = append(lines, fmt.Sprintf("%d %d %v %s %v", r.Partition, r.Timestamp.UnixMilli(), r.Key, value, r.Headers))
		}
		return lines
	}
	flags, inRange := f.randomRange(true, true)
	f.run(t, "", "copy "+f.name+" copied --create")
	f.run(t, "", "copy "+f.name+" ranged --create"+flags)
	configs := map[string]*string{"max.message.bytes": new("20000000")}
	must(kadm.NewClient(f.cluster.client(t)).CreateTopic(t.Context(), f.partitions, 1, configs, "restored"))(t)
	f.run(t, f.tail(t, "--from-beginning -o json"), "produce restored --input json")

	for topic, records := range map[string][]*kgo.Record{"copied": f.committed, "restored": f.committed, "ranged": inRange} {
		if len(records) == 0 {
			continue // the topic is created for the first record
		}
		if got, want := describe(f.cluster.witness(t, topic, kgo.ReadUncommitted())), describe(records); !slices.Equal(got, want) {
			t.Errorf("%s has %d records, want %d:\n%.80q\n%.80q", topic, len(got), len(want), got, want)
		}
	}
}

// checkWrites writes old and new keys, and expects them where the topic's producer puts them, in its encoding.
func (f *filledTopic) checkWrites(t *testing.T) {
	var input strings.Builder
	for i := range 20 {
		fmt.Fprintf(&input, "key-%d:{\"text\":\"new\"}\nkey-%d:NULL\n", 7*i, 7*i+1)
	}
	f.run(t, input.String(), "produce "+f.name+" -K : --null-marker NULL")

	written := 0
	byKey := f.partitioner().ForTopic(f.name)
	for _, r := range f.cluster.witness(t, f.name, kgo.ReadCommitted()) {
		if want := byKey.Partition(r, int(f.partitions)); int(r.Partition) != want {
			t.Errorf("%s is in partition %d, want %d", r.Key, r.Partition, want)
		}
		if bytes.Equal(r.Value, f.encode("new")) {
			written++
		}
	}
	if written != 20 {
		t.Errorf("%d new values have the topic's encoding, want 20", written)
	}
}
