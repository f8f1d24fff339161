package broker

import (
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/log"
)

// TestRequestsOfClientsThatAreNotApaches sends what other client libraries send, and expects what Apache's brokers answer.
func TestRequestsOfClientsThatAreNotApaches(t *testing.T) {
	t.Parallel()
	c := startClusterWith(t, 1, 1, func(_ *testCluster, _ int32, properties string) string {
		return properties + "default.replication.factor=1\nmin.insync.replicas=1\noffsets.topic.replication.factor=1\n" +
			"transaction.state.log.replication.factor=1\ntransaction.state.log.min.isr=1\n" +
			"authorizer.class.name=kafka.security.authorizer.AclAuthorizer\nallow.everyone.if.no.acl.found=true\n"
	})
	t.Run("offsets join a transaction on a fresh cluster", c.testOffsetsFirst)
	t.Run("a producer id without its epoch", c.testHalfAProducer)
	t.Run("zstd for old consumers", c.testZstd)
	t.Run("offsets by time without timestamps", c.testOldOffsets)
	t.Run("a rule that kafka-acls writes to ZooKeeper", c.testRuleFromZooKeeper)
}

func (c *testCluster) testOffsetsFirst(t *testing.T) {
	client := c.client(t, kgo.TransactionalID("t"))
	id, epoch, err := client.ProducerID(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	req := kmsg.NewPtrAddOffsetsToTxnRequest()
	req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Group = 3, "t", id, epoch, "g"
	c.eventually("the group's offsets are part of the transaction", func() bool {
		return c.ask(t, 1, req).(*kmsg.AddOffsetsToTxnResponse).ErrorCode == 0
	})
}

func (c *testCluster) testHalfAProducer(t *testing.T) {
	for _, transactional := range []*string{nil, kmsg.StringPtr("half")} {
		for _, half := range []struct {
			id    int64
			epoch int16
		}{{5, -1}, {-1, 5}} {
			req := kmsg.NewPtrInitProducerIDRequest()
			req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 4, transactional, 1000
			req.ProducerID, req.ProducerEpoch = half.id, half.epoch
			if got := c.ask(t, 1, req).(*kmsg.InitProducerIDResponse); got.ErrorCode != kerr.InvalidRequest.Code || got.ProducerID != -1 {
				t.Errorf("%+v: %+v", half, got)
			}
		}
	}
}

// fetchOld reads from an offset with a version of Fetch, and returns the code and the records.
func (c *testCluster) fetchOld(t *testing.T, topic string, version int16, offset int64) (int16, []byte) {
	t.Helper()
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes, req.MaxWaitMillis = version, 1<<20, 1, 1000
	part := kmsg.NewFetchRequestTopicPartition()
	part.FetchOffset, part.PartitionMaxBytes = offset, 1<<20
	req.Topics = []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{part}}}
	got := c.ask(t, 1, req).(*kmsg.FetchResponse).Topics[0].Partitions[0]
	return got.ErrorCode, got.RecordBatches
}

func (c *testCluster) testZstd(t *testing.T) {
	write := func(topic string, codec kgo.CompressionCodec) {
		t.Helper()
		client := c.client(t, kgo.ProducerBatchCompression(codec), kgo.AllowAutoTopicCreation())
		if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: make([]byte, 1000)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	write("packed", kgo.NoCompression())
	write("packed", kgo.ZstdCompression())
	for _, want := range []struct {
		version int16
		offset  int64
		code    int16
		batches int
	}{
		{12, 0, 0, 2},
		{9, 0, 0, 2},
		{4, 1, 0, 1},
		{3, 0, 0, 1}, // up to the batch that message format 1 does not have
		{3, 1, kerr.UnsupportedCompressionType.Code, 0},
		{1, 1, kerr.UnsupportedCompressionType.Code, 0},
	} {
		code, records := c.fetchOld(t, "packed", want.version, want.offset)
		batches := 0
		for range log.Batches(records) { // messages of an older format count as one
			batches++
		}
		if code != want.code || batches != want.batches {
			t.Errorf("version %d from %d: code %d and %d batches, want %d and %d", want.version, want.offset, code, batches, want.code, want.batches)
		}
	}
	zstd := "zstd"
	if made, err := c.admin(t).CreateTopic(t.Context(), 1, 1, map[string]*string{"compression.type": &zstd}, "always"); err != nil || made.Err != nil {
		t.Fatal(err, made.Err)
	}
	write("always", kgo.NoCompression())
	if code, _ := c.fetchOld(t, "always", 9, 0); code != kerr.UnsupportedCompressionType.Code {
		t.Errorf("a topic that is always compressed with zstd: code %d", code)
	}
	if code, records := c.fetchOld(t, "always", 10, 0); code != 0 || len(records) == 0 {
		t.Errorf("a topic that is always compressed with zstd, version 10: code %d and %d bytes", code, len(records))
	}
}

func (c *testCluster) testOldOffsets(t *testing.T) {
	if err := c.client(t, kgo.AllowAutoTopicCreation()).ProduceSync(t.Context(), &kgo.Record{Topic: "timed"}, &kgo.Record{Topic: "timed"}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for _, want := range []struct {
		at      int64
		most    int32
		offsets []int64
	}{
		{-1, 1, []int64{2}},
		{-1, 5, []int64{2, 0}},
		{-2, 5, []int64{0}},
		{-1, 0, nil},
		{1, 5, nil},
		{1 << 60, 5, []int64{2, 0}}, // segments that were written until then
	} {
		req := kmsg.NewPtrListOffsetsRequest()
		part := kmsg.NewListOffsetsRequestTopicPartition()
		part.Timestamp, part.MaxNumOffsets = want.at, want.most
		req.ReplicaID, req.Topics = -1, []kmsg.ListOffsetsRequestTopic{{Topic: "timed", Partitions: []kmsg.ListOffsetsRequestTopicPartition{part}}}
		got := c.ask(t, 1, req).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
		if got.ErrorCode != 0 || len(got.OldStyleOffsets) != len(want.offsets) {
			t.Errorf("%d, %d: %+v, want %v", want.at, want.most, got, want.offsets)
			continue
		}
		for i := range want.offsets {
			if got.OldStyleOffsets[i] != want.offsets[i] {
				t.Errorf("%d, %d: %+v, want %v", want.at, want.most, got, want.offsets)
			}
		}
	}
}

func (c *testCluster) testRuleFromZooKeeper(t *testing.T) {
	conn, _, err := zk.Connect([]string{c.zookeeper}, sessionTimeout, zk.WithLogInfo(false))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	list := `{"version":1,"acls":[{"principal":"User:*","permissionType":"Deny","operation":"All","host":"*"}]}`
	if _, err := conn.Create("/kafka-acl/TransactionalId/locked", []byte(list), 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Create("/kafka-acl-changes/acl_changes_", []byte("TRANSACTIONAL_ID:locked"), zk.FlagSequence, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = 4, kmsg.StringPtr("locked"), 1000
	c.eventually("the rule is enforced", func() bool {
		return c.ask(t, 1, req).(*kmsg.InitProducerIDResponse).ErrorCode == kerr.TransactionalIDAuthorizationFailed.Code
	})
}
