package records

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kdrill/internal/testkit/parallel"
)

// TestABatchHasWhatWasAdded: whatever records are added, readers find them in the batch.
func TestABatchHasWhatWasAdded(t *testing.T) {
	parallel.InShortRun(t)
	random := rand.New(rand.NewPCG(1, 2))
	text := func() []byte {
		if n := random.IntN(200) - 20; n >= 0 {
			return slices.Repeat([]byte("x"), n)
		}
		return nil
	}
	for codec := range []string{"none", "gzip", "snappy", "lz4", "zstd"} {
		compressor, err := Produce{Compression: []string{"none", "gzip", "snappy", "lz4", "zstd"}[codec]}.compressor()
		if err != nil {
			t.Fatal(err)
		}
		for range 20 {
			b := newOutgoing(nil, day)
			var want []Record
			for range 1 + random.IntN(300) {
				r := Record{Key: text(), Value: text(), Time: time.UnixMilli([]int64{0, -1, math.MaxInt64, math.MinInt64, day.UnixMilli(), random.Int64()}[random.IntN(6)])}
				for range random.IntN(3) {
					r.Headers = append(r.Headers, Header{string(text()), text()})
				}
				before := len(b.data)
				if grown := b.add(&r, r.Time.UnixMilli(), day); grown > int64(sizeOf(&r)) || grown != int64(len(b.data)-before) {
					t.Fatalf("%d bytes, expected at most %d", grown, sizeOf(&r))
				}
				want = append(want, r)
			}
			b.seal(compressor)
			b.stamp(identity{7, 1}, 5)
			in, lost := reader(1 << 20)
			i := 0
			next, err := in.each(b.data, 0, 0, func(r Record) error {
				w := want[i]
				if string(r.Key) != string(w.Key) || (r.Key == nil) != (w.Key == nil) || string(r.Value) != string(w.Value) || (r.Value == nil) != (w.Value == nil) ||
					!r.Time.Equal(w.Time) || fmt.Sprint(r.Headers) != fmt.Sprint(w.Headers) || r.ProducerID != 7 {
					return fmt.Errorf("record %d is %+v, want %+v", i, r, w)
				}
				i++
				return nil
			})
			if err != nil || i != len(want) || next != int64(i) || len(*lost) > 0 {
				t.Fatalf("%d of %d, next %d, %v, %v", i, len(want), next, *lost, err)
			}
			parts, n := b.split(), int32(0)
			for _, part := range parts {
				n += part.records
			}
			if len(want) > 1 && (len(parts) < 2 || int(n) != len(want)) {
				t.Errorf("%d records became %d in %d batches", len(want), n, len(parts))
			}
		}
	}
}

// TestACopyKeepsEveryTime: the broker stores the milliseconds that the producer gave, whatever they mean.
func TestACopyKeepsEveryTime(t *testing.T) {
	_, seeds := cluster(t)
	now := day.UnixMilli()
	times := []int64{now, now * 1000, now * 1_000_000, 0, -1, -now * 1000, -62135596800000, math.MaxInt64, math.MinInt64}
	p, err := NewProducer(Produce{Topic: "orders", Partition: 1, Idempotent: true}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	for _, ms := range times {
		p.Send(t.Context(), &Record{Value: []byte("v"), Time: time.UnixMilli(ms), TimeType: "CreateTime"})
	}
	if s, err := p.Close(t.Context()); err != nil || int(s.Acked) != len(times) {
		t.Fatal(s, err)
	}
	var got []int64
	for _, r := range collect(t, Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds) {
		got = append(got, r.Time.UnixMilli())
	}
	if !slices.Equal(got, times) {
		t.Errorf("got  %v\nwant %v", got, times)
	}
}

// forgetful is a connection that loses answers, so that the outcome of a request is unknown.
type forgetful struct {
	net.Conn
	reads *atomic.Int64
}

func (f forgetful) Read(p []byte) (int, error) {
	n, err := f.Conn.Read(p)
	if f.reads.Add(1)%9 == 0 {
		f.Conn.Close()
		return 0, io.ErrUnexpectedEOF
	}
	return n, err
}

// TestWhatIsSentAgainIsWrittenOnce, and in order, though answers are lost and a partition changes its leader.
func TestWhatIsSentAgainIsWrittenOnce(t *testing.T) {
	parallel.InShortRun(t)
	c, seeds := cluster(t)
	var reads atomic.Int64
	dial := kgo.Dialer(func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return forgetful{conn, &reads}, err
	})
	p, err := NewProducer(Produce{Topic: "orders", Partition: -1, Idempotent: true}, seeds, dial)
	if err != nil {
		t.Fatal(err)
	}
	const all = 40_000
	for i := range all {
		p.Send(t.Context(), &Record{Key: fmt.Append(nil, i%7), Value: fmt.Appendf(nil, "%06d%s", i, strings.Repeat("x", 200))})
		if i == all/2 {
			if err := c.MoveTopicPartition("orders", 0, (c.LeaderFor("orders", 0)+1)%3); err != nil {
				t.Fatal(err)
			}
		}
	}
	if s, err := p.Close(t.Context()); err != nil || s.Acked != all || s.P99 < s.Median || s.Median <= 0 {
		t.Fatal(s, err)
	}
	last := map[string]string{}
	got := collect(t, Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds)
	for _, r := range got {
		if key, n := string(r.Key), string(r.Value[:6]); n <= last[key] {
			t.Fatalf("%s comes behind %s", n, last[key])
		} else {
			last[key] = n
		}
	}
	if len(got) != all {
		t.Errorf("%d records, want %d", len(got), all)
	}
}

// TestKeysGoWhereOtherClientsSendThem, and records without a key over all partitions.
func TestKeysGoWhereOtherClientsSendThem(t *testing.T) {
	_, seeds := cluster(t)
	p, err := NewProducer(Produce{Topic: "orders", Partition: -1}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		p.Send(t.Context(), &Record{Key: fmt.Append(nil, i), Value: []byte("ours")})
	}
	big := make([]byte, usualBatch/2)
	for range 8 {
		p.Send(t.Context(), &Record{Value: big})
	}
	if _, err := p.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	client, err := kgo.NewClient(seeds, kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	theirs := map[string]int32{}
	for i := range 20 {
		r, err := client.ProduceSync(t.Context(), &kgo.Record{Key: fmt.Append(nil, i), Value: []byte("theirs")}).First()
		if err != nil {
			t.Fatal(err)
		}
		theirs[string(r.Key)] = r.Partition
	}
	without := map[int32]bool{}
	for _, r := range collect(t, Spec{Topic: "orders", Start: Start{Kind: StartBeginning}}, seeds) {
		if r.Key == nil {
			without[r.Partition] = true
		} else if r.Partition != theirs[string(r.Key)] {
			t.Errorf("%s is in partition %d, want %d", r.Key, r.Partition, theirs[string(r.Key)])
		}
	}
	if len(without) != 2 {
		t.Errorf("records without a key are in partitions %v only", without)
	}
}

func TestTheLimitOfATopicIsFollowed(t *testing.T) {
	parallel.InShortRun(t)
	c, seeds := cluster(t)
	client, err := kgo.NewClient(seeds)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	raise := func(bytes string) {
		t.Helper()
		if _, err := kadm.NewClient(client).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "max.message.bytes", Value: &bytes}}, "orders"); err != nil {
			t.Fatal(err)
		}
	}
	send := func(sizes ...int) (Summary, error) {
		t.Helper()
		p, err := NewProducer(Produce{Topic: "orders", Partition: 0, Idempotent: true}, seeds)
		if err != nil {
			t.Fatal(err)
		}
		for _, size := range sizes {
			p.Send(t.Context(), &Record{Value: make([]byte, size)})
		}
		return p.Close(t.Context())
	}
	raise("20000000")
	if s, err := send(15_000_000, 1, 3_000_000, 2); err != nil || s.Acked != 4 {
		t.Errorf("%+v, %v", s, err)
	}
	raise("1000")
	const why = "1 of 3 records were not acknowledged: a record has 2125 bytes, and orders takes 1000: kdrill topic alter orders --config max.message.bytes=2125"
	if s, err := send(900, 2000, 1); err == nil || s.Acked != 2 || s.Failed != 1 || err.Error() != why {
		t.Errorf("%+v, %v", s, err)
	}
	// Where no limit can be read the leader judges, and a batch that is too large for it is sent in parts.
	c.ControlKey(int16(kmsg.DescribeConfigs), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		return nil, errors.New("the connection breaks"), true
	})
	c.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		request := r.(*kmsg.ProduceRequest)
		if len(request.Topics[0].Partitions[0].Records) < 1000 {
			return nil, nil, false
		}
		response := request.ResponseKind().(*kmsg.ProduceResponse)
		topic, partition := kmsg.NewProduceResponseTopic(), kmsg.NewProduceResponseTopicPartition()
		topic.Topic, topic.TopicID, partition.ErrorCode = request.Topics[0].Topic, request.Topics[0].TopicID, kerr.MessageTooLarge.Code
		topic.Partitions = append(topic.Partitions, partition)
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
	if s, err := send(300, 300, 300, 300, 2000, 300, 300); err == nil || s.Acked != 6 || s.Failed != 1 || !strings.Contains(err.Error(), "more than orders takes") {
		t.Errorf("%+v, %v", s, err)
	}
}

// TestFewerAcknowledgedThanSentIsAnError, however a producer ends.
func TestFewerAcknowledgedThanSentIsAnError(t *testing.T) {
	c, seeds := cluster(t)
	c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		return nil, errors.New("the connection breaks"), true
	})
	for _, within := range []time.Duration{time.Millisecond, time.Minute} {
		p, err := NewProducer(Produce{Topic: "orders", Partition: -1, Idempotent: true, Timeout: 300 * time.Millisecond}, seeds)
		if err != nil {
			t.Fatal(err)
		}
		p.Send(t.Context(), &Record{Value: []byte("v")})
		ctx, stop := context.WithTimeout(t.Context(), within)
		if s, err := p.Close(ctx); err == nil || s.Sent != 1 || s.Acked != 0 || s.Failed != 1 {
			t.Errorf("%+v, %v", s, err)
		}
		stop()
	}
}

func TestAPartitionWithoutALeaderIsNamed(t *testing.T) {
	c, seeds := cluster(t)
	c.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		if len(r.(*kmsg.MetadataRequest).Topics) == 0 {
			return nil, nil, false
		}
		response := r.ResponseKind().(*kmsg.MetadataResponse)
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic = kmsg.StringPtr("orders")
		for p := range int32(2) {
			partition := kmsg.NewMetadataResponseTopicPartition()
			partition.Partition, partition.Leader, partition.ErrorCode = p, -1, kerr.LeaderNotAvailable.Code
			topic.Partitions = append(topic.Partitions, partition)
		}
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
	p, err := NewProducer(Produce{Topic: "orders", Partition: 1, Timeout: 300 * time.Millisecond}, seeds)
	if err != nil {
		t.Fatal(err)
	}
	p.Send(t.Context(), &Record{Value: []byte("v")})
	if _, err := p.Close(t.Context()); err == nil || !strings.HasSuffix(err.Error(), "orders/1 has no leader") {
		t.Error(err)
	}
}

// oldCluster is a broker of Kafka 0.10.2 with the topic orders. It stores the received records.
func oldCluster(t *testing.T) (kgo.Opt, *[]*kgo.Record) {
	t.Helper()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "orders"), kfake.MaxVersions(kversion.V0_10_2()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	c.ControlKey(int16(kmsg.ApiVersions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		response := r.ResponseKind().(*kmsg.ApiVersionsResponse)
		if response.Version > 0 {
			response.Version, response.ErrorCode = 0, kerr.UnsupportedVersion.Code
		}
		for key := range int16(21) {
			most, _ := kversion.V0_10_2().LookupMaxKeyVersion(key)
			response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: most})
		}
		return response, nil, true
	})
	var log []*kgo.Record
	c.ControlKey(int16(kmsg.Produce), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		request := r.(*kmsg.ProduceRequest)
		if request.Version != 2 {
			return nil, fmt.Errorf("version %d", request.Version), true
		}
		response := request.ResponseKind().(*kmsg.ProduceResponse)
		for _, topic := range request.Topics {
			answer := kmsg.NewProduceResponseTopic()
			answer.Topic = topic.Topic
			for _, p := range topic.Partitions {
				read, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Topic: topic.Topic, Partition: p.Partition},
					&kmsg.FetchResponseTopicPartition{Partition: p.Partition, RecordBatches: p.Records}, kgo.DefaultDecompressor(), nil)
				written := kmsg.NewProduceResponseTopicPartition()
				written.Partition, written.BaseOffset = p.Partition, int64(len(log))
				answer.Partitions = append(answer.Partitions, written)
				log = append(log, read.Records...)
			}
			response.Topics = append(response.Topics, answer)
		}
		return response, nil, true
	})
	return kgo.SeedBrokers(c.ListenAddrs()...), &log
}

// TestOldBrokersGetMessages: brokers before Kafka 0.11 know no batches and store no headers.
func TestOldBrokersGetMessages(t *testing.T) {
	for _, codec := range []string{"none", "gzip"} {
		seeds, log := oldCluster(t)
		p, err := NewProducer(Produce{Topic: "orders", Partition: 1, Idempotent: true, Compression: codec}, seeds)
		if err != nil {
			t.Fatal(err)
		}
		long := []byte(strings.Repeat("v", 1000))
		sent := []Record{
			{Key: []byte("k"), Value: long, Time: day, TimeType: "CreateTime"},
			{Key: []byte("k"), Time: day.Add(time.Hour), TimeType: "CreateTime"},
			{Value: []byte{}},
		}
		for _, r := range sent {
			p.Send(t.Context(), &r)
		}
		clear(long) // callers reuse their buffers
		p.Send(t.Context(), &Record{Value: []byte("v"), Headers: []Header{{"h", nil}}})
		p.Send(t.Context(), &Record{Value: []byte("v"), Time: time.UnixMilli(day.UnixMicro()), TimeType: "CreateTime"})
		s, err := p.Close(t.Context())
		if err == nil || s.Acked != 3 || s.Failed != 2 || s.Last != (Written{1, 2}) || p.Acked()["orders"] != 3 || !strings.Contains(err.Error(), "orders cannot store") {
			t.Errorf("%+v, %v", s, err)
		}
		if len(*log) != len(sent) {
			t.Fatalf("%d records", len(*log))
		}
		for i, r := range *log {
			want := sent[i]
			if i == 0 {
				want.Value = []byte(strings.Repeat("v", 1000))
			}
			if r.Partition != 1 || string(r.Key) != string(want.Key) || string(r.Value) != string(want.Value) || (r.Value == nil) != (want.Value == nil) ||
				want.Dated() && !r.Timestamp.Equal(want.Time) || !want.Dated() && time.Since(r.Timestamp) > time.Hour {
				t.Errorf("record %d is %+v, want %+v", i, r, want)
			}
		}
	}
}

func TestABatchAtTheLimitOrWithoutOneIsNotCompressedUnasked(t *testing.T) {
	p := Producer{spec: Produce{CompressesLarge: true}}
	for limit, want := range map[int]bool{99: true, 100: false, 0: false} {
		if got := p.compressorFor(&target{most: limit}, 100) != nil; got != want {
			t.Errorf("100 bytes with the limit %d are compressed: %t", limit, got)
		}
	}
}

func TestOnlyABatchAboveTheLimitIsCompressedUnasked(t *testing.T) {
	const none, gzip, lz4 = 0, 1, 3 // in the attributes of a batch
	_, seeds := cluster(t)
	client := connect(t, seeds, kgo.ConsumeTopics("orders"))
	defer client.Close()
	limit := []kadm.AlterConfig{{Name: "max.message.bytes", Value: new("1000")}}
	if _, err := kadm.NewClient(client).AlterTopicConfigs(t.Context(), limit, "orders"); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		compression string
		size        int
		want        uint8
	}{{"", 500, none}, {"", 2000, gzip}, {"lz4", 2000, lz4}} {
		p, err := NewProducer(Produce{Topic: "orders", Compression: c.compression, CompressesLarge: true, Idempotent: true}, seeds)
		if err != nil {
			t.Fatal(err)
		}
		p.Send(t.Context(), &Record{Value: make([]byte, c.size)})
		if _, err := p.Close(t.Context()); err != nil {
			t.Fatalf("%+v: %v", c, err)
		}

		stored := client.PollFetches(t.Context()).Records()
		if len(stored) != 1 {
			t.Fatalf("%+v: got %d records, want 1", c, len(stored))
		}
		if got := stored[0].Attrs.CompressionType(); got != c.want {
			t.Errorf("%+v: got the codec %d", c, got)
		}
	}
}

func TestThePartitionerOfATopicIsLearnedOnceAndOnlyIfItMatters(t *testing.T) {
	t.Parallel()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "one"), kfake.SeedTopics(2, "two"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var asked []string
	spec := Produce{Partition: -1, PartitionerOf: func(_ context.Context, topic string) Partitioner {
		asked = append(asked, topic)
		return Partitioner{}
	}}
	p, err := NewProducer(spec, kgo.SeedBrokers(c.ListenAddrs()...))
	if err != nil {
		t.Fatal(err)
	}
	for _, topic := range []string{"one", "two", "two"} {
		p.Send(t.Context(), &Record{Topic: topic, Key: []byte("k")})
	}
	if _, err := p.Close(t.Context()); err != nil || fmt.Sprint(asked) != "[two]" {
		t.Errorf("got %v for the topics %v, want only two", err, asked)
	}
}
