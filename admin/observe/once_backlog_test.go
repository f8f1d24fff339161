package observe

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/records"
)

// backlog is a broker with the topic orders, and clients to fill and to read it.
type backlog struct {
	*fake
	t        *testing.T
	producer *kgo.Client
	client   *kclient.Client
}

func newBacklog(t *testing.T, partitions int32, codec kgo.CompressionCodec) *backlog {
	t.Helper()
	f := newFake(t, 1, kfake.SeedTopics(partitions, "orders"), kfake.BrokerConfigs(map[string]string{"message.max.bytes": "20000000"}))
	producer, err := kgo.NewClient(kgo.SeedBrokers(f.addrs...), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.DefaultProduceTopic("orders"), kgo.ProducerBatchMaxBytes(16<<20), kgo.ProducerBatchCompression(codec))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(producer.Close)
	client, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.addrs, Deadline: 2 * time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return &backlog{f, t, producer, client}
}

func recordOf(partition int32, bytes int, age time.Duration) *kgo.Record {
	value := strings.Repeat("ABCDEFGHIJKLMNOPQRSTUVWXYZ", bytes/26+1)[:bytes]
	return &kgo.Record{Partition: partition, Value: []byte(value), Timestamp: time.Now().Add(-age)}
}

func (b *backlog) write(batch ...*kgo.Record) {
	b.t.Helper()
	if err := b.producer.ProduceSync(b.t.Context(), batch...).FirstErr(); err != nil {
		b.t.Fatal(err)
	}
}

func (b *backlog) commit(group string, partition int32, offset int64) {
	b.t.Helper()
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = group
	req.Topics = []kmsg.OffsetCommitRequestTopic{{
		Topic: "orders", TopicID: b.TopicInfo("orders").TopicID,
		Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: partition, Offset: offset, LeaderEpoch: -1}},
	}}
	if _, err := req.RequestWith(b.t.Context(), b.producer); err != nil {
		b.t.Fatal(err)
	}
}

// read is a single reading with one budget for probes.
func (b *backlog) read(recorded *admin.Snapshot) *admin.Snapshot {
	b.t.Helper()
	s, err := once(b.t.Context(), b.client, interests.Everything(), func(l *look) {
		l.world.backlog.ResumeProbes(recorded)
		l.readGroupEvidence(b.t.Context(), b.client, interests.Everything())
	})
	if err != nil {
		b.t.Fatal(err)
	}
	return s
}

func TestTheSizeOfTheNextRecord(t *testing.T) {
	t.Parallel()
	for _, codec := range []kgo.CompressionCodec{kgo.NoCompression(), kgo.SnappyCompression(), kgo.ZstdCompression()} {
		b := newBacklog(t, 3, codec)
		for i := range int32(3) {
			large := recordOf(i, int(i)*2_000_000, time.Hour)
			large.Key = []byte("key")
			large.Headers = []kgo.RecordHeader{{Key: "id", Value: []byte("42")}}
			b.write(recordOf(i, 10, time.Hour), large, recordOf(i, 20, time.Hour))
			b.commit("forwarder", i, 1)
		}
		for i, row := range b.read(nil).Groups[0].Partitions {
			if want := int64(i)*2_000_000 + 7; row.Next.Bytes != want {
				t.Errorf("codec %v: %+v, want %d bytes", codec, row.Next, want)
			}
		}
	}
}

// After a marker, a broker sends only the beginning of a large batch.
func TestACutBatchIsFetchedOnceMoreForMembers(t *testing.T) {
	t.Parallel()
	for members, want := range []int{1, 2} {
		d := newDay()
		d.members = d.members[:members]
		d.play(2, func(d *day) { d.end[0] = 5 })
		d.w.Observed = time.Time{}
		clear(d.w.backlog.Probes)
		batch := kmsg.RecordBatch{Length: 5 << 20, Magic: 2, NumRecords: 1, MaxTimestamp: d.now.Add(-time.Hour).UnixMilli()}
		sent := &kmsg.FetchResponseTopicPartition{RecordBatches: batch.AppendTo(nil), HighWatermark: 5}
		fetches := 0
		for range 4 {
			for _, s := range d.w.groupHistory.ProbesDue(d.now)[1] {
				fetches++
				results := map[admin.Position]history.Probe{s.Position: probeOf(s, sent, &records.Sizer{})}
				d.w.backlog.ApplyProbes([]history.Search{s}, results, d.now)
			}
		}
		if fetches != want {
			t.Errorf("%d members: %d fetches, want %d", members, fetches, want)
		}
	}
}

func TestRecentTroubleIsDatedFirstAndNoAgeIsForgotten(t *testing.T) {
	t.Parallel()
	const abandoned, partitions = 200, 4
	b := newBacklog(t, partitions, kgo.NoCompression())
	for i := range int32(abandoned) {
		b.write(recordOf(i%partitions, 30_000, 72*time.Hour))
		b.commit(fmt.Sprint("attic-", i), i%partitions, int64(i/partitions))
	}
	for i := range int32(partitions) {
		b.write(recordOf(i, 30_000, 20*time.Minute))
		b.commit("payments", i, abandoned/partitions)
	}
	countUndated := func(s *admin.Snapshot) int {
		return len(slices.DeleteFunc(slices.Clone(s.Groups), func(g admin.Group) bool { return g.Delay() > 0 }))
	}
	b.count()
	s := b.read(nil)
	if g, _ := s.Group("payments"); g.Delay().Round(10*time.Minute) != 20*time.Minute {
		t.Errorf("payments is %s behind", g.Delay())
	}
	if _, requests := b.counted(); requests["Fetch"] > mostFetches || countUndated(s) == 0 {
		t.Fatalf("the budget has not limited the probes: %v", requests)
	}
	for left := countUndated(s); left > 0; left = countUndated(s) {
		if s = b.read(s); countUndated(s) >= left {
			t.Fatalf("%d groups have no age, after %d in the reading before", countUndated(s), left)
		}
	}
	if left := countUndated(b.read(s)); left > 0 {
		t.Errorf("%d ages were forgotten", left)
	}
}

func TestALimitedLoginIsRefusedOnlyOnce(t *testing.T) {
	t.Parallel()
	b := newBacklog(t, 1, kgo.NoCompression())
	for i := range int64(3) {
		b.write(recordOf(0, 30_000, time.Hour))
		b.commit(fmt.Sprint("billing-", i), 0, i)
	}
	var refusals atomic.Int32
	b.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		b.KeepControl()
		refusals.Add(1)
		resp, asked := r.ResponseKind().(*kmsg.FetchResponse), r.(*kmsg.FetchRequest).Topics[0]
		refused := []kmsg.FetchResponseTopicPartition{{ErrorCode: kerr.TopicAuthorizationFailed.Code}}
		resp.Topics = []kmsg.FetchResponseTopic{{Topic: asked.Topic, TopicID: asked.TopicID, Partitions: refused}}
		return resp, nil, true
	})
	_, err := once(t.Context(), b.client, interests.Everything(), func(l *look) {
		l.world.Hidden = []string{admin.HiddenTopics}
		l.readGroupEvidence(t.Context(), b.client, interests.Everything())
	})
	if err != nil || refusals.Load() != 1 {
		t.Errorf("%d refusals, %v", refusals.Load(), err)
	}
}

func TestAFailedDirectoryAndItsReplicas(t *testing.T) {
	t.Parallel()
	b := newBacklog(t, 1, kgo.NoCompression())
	answering(b.fake, kmsg.NewPtrDescribeLogDirsRequest(), func(r *kmsg.DescribeLogDirsResponse) {
		r.Dirs = []kmsg.DescribeLogDirsResponseDir{{Dir: "/a"}, {Dir: "/b", ErrorCode: 56}, {Dir: "/c", ErrorCode: -1}}
	})
	if got := b.read(nil).Brokers[0].FailedDirs; !slices.Equal(got, []string{"/b"}) {
		t.Errorf("failed directories: %v", got)
	}
	w := newWorld(kclient.Config{})
	for _, offline := range [][]int32{nil, {2}, nil} {
		p := kmsg.MetadataResponseTopicPartition{Leader: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, OfflineReplicas: offline}
		w.applyPartition("orders", &p)
		if got := w.SealedTopics()[0].Partitions[0].OfflineReplicas; !slices.Equal(got, offline) {
			t.Errorf("offline replicas: %v, want %v", got, offline)
		}
	}
}
