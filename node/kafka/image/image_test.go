package image

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"kdrill/internal/testkit/need"
	"kdrill/node/kafka/record"
	"kdrill/node/testkit/hostile"
)

// apply applies records that must fit.
func apply(t testing.TB, im *Image, records ...record.Record) *Image {
	t.Helper()
	next, err := im.Apply(records...)
	if err != nil {
		t.Fatal(err)
	}
	return next
}

var orders, payments = record.UUID{1}, record.UUID{2}

func partition(topic record.UUID, id int32, replicas ...int32) *record.Partition {
	return &record.Partition{PartitionID: id, TopicID: topic, Replicas: replicas, ISR: replicas, Leader: replicas[0], Directories: make([]record.UUID, len(replicas))}
}

func TestPartitionChange(t *testing.T) {
	old := apply(t, New(), &record.Topic{Name: "orders", TopicID: orders}, partition(orders, 0, 1, 2, 3), partition(orders, 1, 2, 3, 1))
	now := apply(t, old,
		&record.PartitionChange{TopicID: orders, ISR: []int32{1}, EligibleLeaderReplicas: []int32{2}}, // the leader stays, and so does its epoch
		&record.PartitionChange{TopicID: orders, Leader: new(int32(-1)), ISR: []int32{}, LastKnownELR: []int32{1}},
	)
	want := partition(orders, 0, 1, 2, 3)
	want.Leader, want.LeaderEpoch, want.PartitionEpoch = -1, 1, 2
	want.ISR, want.EligibleLeaderReplicas, want.LastKnownELR = nil, []int32{2}, []int32{1}
	if diff := cmp.Diff(want, now.Partition(orders, 0)); diff != "" {
		t.Error(diff)
	}
	changes := slices.Collect(Partitions(old, now))
	if len(changes) != 1 || changes[0].ID != 0 || changes[0].Topic.Name != "orders" || changes[0].Old.Leader != 1 || changes[0].New.Leader != -1 {
		t.Errorf("changes %+v", changes)
	}

	// The second record finds nothing to clear, so only the first one raises the epoch.
	want.EligibleLeaderReplicas, want.LastKnownELR, want.PartitionEpoch = nil, nil, 3
	if diff := cmp.Diff(want, apply(t, now, &record.ClearELR{}, &record.ClearELR{}).Partition(orders, 0)); diff != "" {
		t.Error(diff)
	}
}

func TestRemoveTopic(t *testing.T) {
	im := apply(t, New(),
		&record.Topic{Name: "orders", TopicID: orders}, partition(orders, 0, 1), &record.Topic{Name: "payments", TopicID: payments}, partition(payments, 0, 1),
		&record.Config{ResourceType: record.ResourceTopic, ResourceName: "orders", Name: "retention.ms", Value: new("1")},
		&record.Config{ResourceType: record.ResourceTopic, ResourceName: "payments", Name: "retention.ms", Value: new("2")},
		&record.Config{ResourceType: record.ResourceBroker, ResourceName: "orders", Name: "retention.ms", Value: new("3")},
	)
	now := apply(t, im, &record.RemoveTopic{TopicID: orders})
	if now.Topic("orders") != nil || now.Partition(orders, 0) != nil || len(now.Config(record.ResourceTopic, "orders")) > 0 || now.Configs.Len() != 2 {
		t.Error("something of the topic is left")
	}
	if im.Topic("orders") == nil || im.Configs.Len() != 3 {
		t.Error("the old image has changed")
	}
	changes := slices.Collect(Partitions(im, now))
	if len(changes) != 1 || changes[0].Topic.Name != "orders" || changes[0].New != nil {
		t.Errorf("changes %+v", changes)
	}
}

func TestBrokers(t *testing.T) {
	im := apply(t, New(), &record.RegisterBroker{BrokerID: 1, BrokerEpoch: 7, Fenced: true})
	serving := apply(t, im, &record.BrokerRegistrationChange{BrokerID: 1, BrokerEpoch: 7, Fenced: -1})
	leaving := apply(t, serving, &record.BrokerRegistrationChange{BrokerID: 1, BrokerEpoch: 7, InControlledShutdown: 1})
	if im.Active(1) || !serving.Active(1) || leaving.Active(1) || leaving.Active(2) {
		t.Error("wrong brokers are active")
	}
	if gone := apply(t, leaving, &record.UnregisterBroker{BrokerID: 1, BrokerEpoch: 7}); gone.Brokers.Len() != 0 {
		t.Error("the broker is still registered")
	}
}

// TestMisfits applies records that refer to nothing, between others that are right.
func TestMisfits(t *testing.T) {
	for _, r := range []record.Record{
		&record.PartitionChange{TopicID: orders}, partition(orders, 0, 1), &record.RemoveTopic{TopicID: orders}, &record.ClearELR{TopicName: "orders"},
		&record.UnregisterBroker{BrokerID: 1, BrokerEpoch: 1}, &record.BrokerRegistrationChange{BrokerID: 2},
	} {
		im, err := New().Apply(&record.RegisterBroker{BrokerID: 1, BrokerEpoch: 2}, r, &record.FeatureLevel{Name: MetadataVersion, Level: 33})
		if err == nil || im.Version() != 33 || im.Brokers.Len() != 1 {
			t.Errorf("%T: error %v, %d brokers, version %d", r, err, im.Brokers.Len(), im.Version())
		}
	}
}

func TestTransactions(t *testing.T) {
	l := NewLoader(New())
	load := func(last int64, records ...record.Record) int16 {
		if err := l.Load(last, 3, records...); err != nil {
			t.Fatal(err)
		}
		return l.Image().Version()
	}
	level := func(n int16) record.Record { return &record.FeatureLevel{Name: MetadataVersion, Level: n} }
	if got := load(4, level(1), &record.BeginTransaction{}, level(2)); got != 1 {
		t.Errorf("during a transaction: version %d", got)
	}
	if got := load(5, level(3)); got != 1 {
		t.Errorf("during a transaction: version %d", got)
	}
	if got := load(6, &record.EndTransaction{}); got != 3 || l.Image().Offset != 6 || l.Image().Epoch != 3 {
		t.Errorf("after a transaction: version %d, offset %d", got, l.Image().Offset)
	}
	if got := load(9, &record.BeginTransaction{}, level(4), &record.AbortTransaction{}, &record.NoOp{}); got != 3 {
		t.Errorf("after an abort: version %d", got)
	}
}

// TestRandomRecords applies any records, which may not fit: the images must not depend on how the records are grouped,
// old ones must not change, and a snapshot must contain everything.
func TestRandomRecords(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	kinds := []record.Record{
		&record.RegisterBroker{}, &record.BrokerRegistrationChange{}, &record.UnregisterBroker{}, &record.Topic{}, &record.Partition{}, &record.PartitionChange{},
		&record.RemoveTopic{}, &record.ClearELR{}, &record.Config{}, &record.FeatureLevel{}, &record.ClientQuota{}, &record.ProducerIDs{}, &record.UserSCRAMCredential{},
		&record.RemoveUserSCRAMCredential{}, &record.AccessControlEntry{}, &record.DelegationToken{}, &record.RemoveDelegationToken{}, &record.RegisterController{},
	}
	one, many, group := New(), New(), []record.Record(nil)
	for i := range need.Rounds(1000, 3000) {
		v := reflect.New(reflect.TypeOf(kinds[r.IntN(len(kinds))]).Elem())
		hostile.Fill(v.Elem(), r, "", "a", "b")
		smallIDs(v.Elem(), r)
		next := v.Interface().(record.Record)
		one, _ = one.Apply(next)
		group = append(group, next)
		if r.IntN(50) > 0 {
			continue
		}
		before := texts(many)
		old := many
		many, _ = many.Apply(group...)
		group = nil
		if diff := cmp.Diff(texts(one), texts(many)); diff != "" {
			t.Fatalf("after %d records: %s", i+1, diff)
		}
		if diff := cmp.Diff(before, texts(old)); diff != "" {
			t.Fatalf("the old image has changed: %s", diff)
		}
		if diff := cmp.Diff(texts(many), texts(apply(t, New(), slices.Collect(many.Records())...))); diff != "" {
			t.Fatalf("the snapshot creates another image: %s", diff)
		}
	}
	if one.Topics.Len() == 0 || one.Brokers.Len() == 0 {
		t.Error("no topics or brokers are left; the test is too weak")
	}
}

// smallIDs makes records refer to each other.
func smallIDs(v reflect.Value, r *rand.Rand) {
	for _, name := range []string{"BrokerID", "PartitionID", "BrokerEpoch"} {
		if f := v.FieldByName(name); f.IsValid() {
			f.SetInt(int64(r.IntN(2)))
		}
	}
	for _, name := range []string{"TopicID", "ID"} {
		if f := v.FieldByName(name); f.IsValid() {
			f.Set(reflect.ValueOf(record.UUID{byte(r.IntN(3))}))
		}
	}
}

func texts(im *Image) (all []string) {
	for r := range im.Records() {
		all = append(all, fmt.Sprintf("%T %x", r, record.Append(nil, r, record.Version(r, 33))))
	}
	return all
}

// large returns the records of a topic with n partitions.
func large(n int) []record.Record {
	all := []record.Record{&record.Topic{Name: "orders", TopicID: orders}}
	for i := range n {
		all = append(all, partition(orders, int32(i), 1, 2, 3))
	}
	return all
}

// TestLargeImages counts allocations, which unlike times do not depend on the machine.
func TestLargeImages(t *testing.T) {
	perPartition := func(n int) float64 {
		records := large(n)
		return testing.AllocsPerRun(1, func() { apply(t, New(), records...) }) / float64(n)
	}
	if few, many := perPartition(1000), perPartition(100_000); many > 1.5*few {
		t.Errorf("%.1f allocations for each of 1,000 partitions, %.1f for each of 100,000", few, many)
	}
	im := apply(t, New(), large(100_000)...)
	if got := testing.AllocsPerRun(10, func() {
		next := apply(t, im, &record.PartitionChange{PartitionID: 500, TopicID: orders, Leader: new(int32(2))})
		for range Partitions(im, next) {
		}
	}); got > 200 {
		t.Errorf("%.0f allocations for one change of 100,000 partitions", got)
	}
}

func BenchmarkApply(b *testing.B) {
	for _, n := range []int{1000, 10_000, 100_000} {
		records := large(n)
		b.Run(fmt.Sprint("partitions=", n), func(b *testing.B) {
			for b.Loop() {
				apply(b, New(), records...)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/partition")
		})
	}
	im := apply(b, New(), large(100_000)...)
	b.Run("one change of 100000", func(b *testing.B) {
		for b.Loop() {
			next := apply(b, im, &record.PartitionChange{PartitionID: 500, TopicID: orders, Leader: new(int32(2))})
			for range Partitions(im, next) {
			}
		}
	})
}
