package controller

import (
	"bytes"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
	"kdrill/node/kraft/quorum"
)

func TestAnswersWaitForTheCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.start(1, 1, -1)
		c.memory.hold(true)
		answered := make(chan int16, 1)
		go func() { answered <- c.create("orders", nil, []int32{1}) }()
		synctest.Wait()
		if c.Image().Topic("orders") != nil || len(answered) > 0 {
			t.Error("a topic exists before it is committed")
		}
		again := make(chan int16, 1) // the rules hold against changes that are not committed yet
		go func() { again <- c.create("orders", nil, []int32{1}) }()
		synctest.Wait()
		if len(again) > 0 {
			t.Error("answered from a state that may be lost")
		}
		c.memory.hold(false)
		if code := <-answered; code != 0 {
			t.Errorf("error %d", code)
		}
		if code := <-again; code != kerr.TopicAlreadyExists.Code {
			t.Errorf("created twice: %d", code)
		}
	})
}

func TestALostLeadDropsWhatIsNotCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.start(1, 1, -1)
		c.memory.hold(true)
		answered := make(chan int16, 1)
		go func() { answered <- c.create("orders", nil, []int32{1}) }()
		synctest.Wait()
		c.Follow()
		if code := <-answered; code != kerr.NotController.Code {
			t.Errorf("error %d", code)
		}
		if _, err := c.Answer(t.Context(), kmsg.NewPtrCreateTopicsRequest()); !errors.Is(err, kerr.NotController) {
			t.Errorf("a follower answers: %v", err)
		}
		c.memory.lead()
		if code := c.create("orders", nil, []int32{1}); code != 0 {
			t.Errorf("the dropped topic is in the way: %d", code)
		}
		c.memory.lost = true // the quorum knows before the controller
		if code := c.create("payments", nil, []int32{1}); code != kerr.NotController.Code {
			t.Errorf("error %d", code)
		}
		c.memory.lost = false
		c.memory.lead()
		if code := c.create("payments", nil, []int32{1}); code != 0 {
			t.Errorf("error %d", code)
		}
	})
}

func TestRegistration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		one := c.start(1, 1, -1)
		if _, code := c.register(1, 2, -1); code != kerr.DuplicateBrokerRegistration.Code {
			t.Errorf("another process within the session: %d", code)
		}
		same, code := c.register(1, 1, -1)
		if code != 0 || same.epoch != one.epoch || c.Image().Brokers.Get(1).Fenced {
			t.Errorf("the same process again: %d, epoch %d", code, same.epoch)
		}
		if resp := one.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.WantShutdown = true }); !resp.ShouldShutdown || !resp.IsFenced {
			t.Errorf("a broker without partitions may not end: %+v", resp)
		}
		next, code := c.register(1, 2, one.epoch)
		if code != 0 || next.epoch <= one.epoch {
			t.Errorf("the next process after an orderly end has to wait: %d", code)
		}
		if resp := one.beat(nil); resp.ErrorCode != kerr.StaleBrokerEpoch.Code {
			t.Errorf("heartbeat of an old process: %d", resp.ErrorCode)
		}
		if resp := next.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.CurrentMetadataOffset = next.epoch - 1 }); resp.IsCaughtUp || !resp.IsFenced {
			t.Errorf("unfenced before it knows itself: %+v", resp)
		}
		if resp := (&broker{cluster: c, id: 9}).beat(nil); resp.ErrorCode != kerr.BrokerIDNotRegistered.Code {
			t.Errorf("an unknown broker: %d", resp.ErrorCode)
		}
	})
}

func TestRefusedRegistrations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.start(1, 1, -1)
		var log bytes.Buffer
		c.logger = slog.New(slog.NewTextHandler(&log, nil))
		for _, refused := range []struct {
			what   string
			change func(*kmsg.BrokerRegistrationRequest)
			want   *kerr.Error
		}{
			{"another cluster", func(r *kmsg.BrokerRegistrationRequest) { r.ClusterID = "other" }, kerr.InconsistentClusterID},
			{"no directories", func(r *kmsg.BrokerRegistrationRequest) { r.LogDirs = nil }, kerr.InvalidRegistration},
			{"a reserved directory", func(r *kmsg.BrokerRegistrationRequest) { r.LogDirs = [][16]byte{record.DirLost} }, kerr.InvalidRegistration},
			{"a copied directory", func(r *kmsg.BrokerRegistrationRequest) { r.LogDirs = [][16]byte{dirOf(1)} }, kerr.InvalidRegistration},
			{"no metadata.version", func(r *kmsg.BrokerRegistrationRequest) { r.Features = r.Features[1:] }, kerr.InvalidRegistration},
			{"an old release", func(r *kmsg.BrokerRegistrationRequest) { r.Features[0].MaxSupportedVersion = 25 }, kerr.UnsupportedVersion},
			{"a missing feature", func(r *kmsg.BrokerRegistrationRequest) { r.Features = r.Features[:1] }, kerr.UnsupportedVersion},
		} {
			req := kmsg.NewPtrBrokerRegistrationRequest()
			req.BrokerID, req.ClusterID, req.IncarnationID, req.LogDirs = 2, "cluster", [16]byte{2}, [][16]byte{dirOf(2)}
			for _, f := range supported {
				req.Features = append(req.Features, kmsg.BrokerRegistrationRequestFeature{Name: f.name, MinSupportedVersion: f.min, MaxSupportedVersion: f.max})
			}
			refused.change(req)
			for range 2 {
				if code := send[*kmsg.BrokerRegistrationResponse](c, req).ErrorCode; code != refused.want.Code {
					t.Errorf("%s: error %d, want %v", refused.what, code, refused.want)
				}
			}
		}
		if n := strings.Count(log.String(), "the broker supports the levels 7 to 25 of metadata.version, but the cluster has level 33"); n != 1 {
			t.Errorf("the log has the reason %d times:\n%s", n, log.String())
		}
		if c.Image().Brokers.Get(2) != nil {
			t.Error("a refused broker is registered")
		}
	})
}

func TestANewControllerGivesFullSessions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		one, _ := c.start(1, 1, -1), c.start(2, 1, -1)
		c.live(8*time.Second, one)
		c.memory.lead()
		c.live(8*time.Second, one)
		if c.Image().Brokers.Get(2).Fenced {
			t.Error("fenced for silence towards the previous controller")
		}
		c.live(5*time.Second, one)
		if !c.Image().Brokers.Get(2).Fenced || c.Image().Brokers.Get(1).Fenced {
			t.Error("the silent broker is not fenced, or the other one is")
		}
	})
}

func TestRefusedISRs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		one, two := c.start(1, 1, -1), c.start(2, 1, -1)
		c.start(3, 1, -1)
		c.create("orders", nil, []int32{1, 2, 3})
		c.live(20*time.Second, one, two) // broker 3 is fenced
		p := c.partition("orders", 0)
		type member = kmsg.AlterPartitionRequestTopicPartitionNewEpochISR
		for _, refused := range []struct {
			what   string
			change func(*kmsg.AlterPartitionRequest, *kmsg.AlterPartitionRequestTopicPartition)
			want   *kerr.Error
		}{
			{"newer leader epoch", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) { p.LeaderEpoch++ }, kerr.NotController},
			{"newer partition epoch", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) { p.PartitionEpoch++ }, kerr.NotController},
			{"older leader epoch", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) { p.LeaderEpoch-- }, kerr.FencedLeaderEpoch},
			{"older partition epoch", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) { p.PartitionEpoch-- }, kerr.InvalidUpdateVersion},
			{"not the leader", func(r *kmsg.AlterPartitionRequest, _ *kmsg.AlterPartitionRequestTopicPartition) {
				r.BrokerID, r.BrokerEpoch = 2, two.epoch
			}, kerr.InvalidRequest},
			{"without the leader", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) {
				p.NewEpochISR = p.NewEpochISR[1:]
			}, kerr.InvalidRequest},
			{"a foreign broker", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) {
				p.NewEpochISR = append(p.NewEpochISR, member{BrokerID: 7, BrokerEpoch: -1})
			}, kerr.InvalidRequest},
			{"a fenced broker", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) {
				p.NewEpochISR = append(p.NewEpochISR, member{BrokerID: 3, BrokerEpoch: -1})
			}, kerr.IneligibleReplica},
			{"an old process of a broker", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) {
				p.NewEpochISR[1].BrokerEpoch--
			}, kerr.IneligibleReplica},
			{"an unknown partition", func(_ *kmsg.AlterPartitionRequest, p *kmsg.AlterPartitionRequestTopicPartition) { p.Partition = 5 }, kerr.UnknownTopicOrPartition},
			{"an unknown topic", func(r *kmsg.AlterPartitionRequest, _ *kmsg.AlterPartitionRequestTopicPartition) {
				r.Topics[0].TopicID[0]++
			}, kerr.UnknownTopicID},
		} {
			req := kmsg.NewPtrAlterPartitionRequest()
			req.BrokerID, req.BrokerEpoch = 1, one.epoch
			wish := kmsg.NewAlterPartitionRequestTopicPartition()
			wish.LeaderEpoch, wish.PartitionEpoch = p.LeaderEpoch, p.PartitionEpoch
			wish.NewEpochISR = []member{{BrokerID: 1, BrokerEpoch: one.epoch}, {BrokerID: 2, BrokerEpoch: two.epoch}}
			req.Topics = []kmsg.AlterPartitionRequestTopic{{TopicID: p.TopicID, Partitions: []kmsg.AlterPartitionRequestTopicPartition{wish}}}
			refused.change(req, &req.Topics[0].Partitions[0])
			if code := send[*kmsg.AlterPartitionResponse](c, req).Topics[0].Partitions[0].ErrorCode; code != refused.want.Code {
				t.Errorf("%s: error %d, want %v", refused.what, code, refused.want)
			}
		}
	})
}

func TestTopicsAndConfigurations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		if code := c.create("early", nil, []int32{1}); code != kerr.InvalidReplicaAssignment.Code {
			t.Errorf("a topic on an unknown broker: %d", code)
		}
		c.start(1, 1, -1)
		two := c.start(2, 1, -1)
		two.beat(func(req *kmsg.BrokerHeartbeatRequest) { req.WantFence = true })
		for _, refused := range []struct {
			name    string
			configs map[string]string
			want    *kerr.Error
		}{
			{"a/b", nil, kerr.InvalidTopicException},
			{"__cluster_metadata", nil, kerr.InvalidRequest},
			{"x", map[string]string{"retention.ms": "soon"}, kerr.InvalidConfig},
			{"x", map[string]string{"retention": "1"}, kerr.InvalidConfig},
		} {
			if code := c.create(refused.name, refused.configs); code != refused.want.Code {
				t.Errorf("%s %v: error %d, want %v", refused.name, refused.configs, code, refused.want)
			}
		}
		req := kmsg.NewPtrCreateTopicsRequest()
		for _, name := range []string{"a.b", "a_b", "twice", "twice"} {
			topic := kmsg.NewCreateTopicsRequestTopic()
			topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, 2, 2
			req.Topics = append(req.Topics, topic)
		}
		req.ValidateOnly = true
		resp := send[*kmsg.CreateTopicsResponse](c, req)
		if len(resp.Topics) != 3 || resp.Topics[0].ErrorCode != 0 || resp.Topics[2].ErrorCode != kerr.InvalidRequest.Code || c.Image().Topics.Len() != 0 {
			t.Errorf("only checked: %+v", resp.Topics)
		}
		req.ValidateOnly = false
		resp = send[*kmsg.CreateTopicsResponse](c, req)
		if resp.Topics[0].ErrorCode != 0 || resp.Topics[1].ErrorCode != kerr.InvalidTopicException.Code {
			t.Errorf("colliding names in one request: %+v", resp.Topics)
		}
		large := kmsg.NewCreateTopicsRequestTopic()
		large.Topic, large.NumPartitions, large.ReplicationFactor = "large", maxBatch, 1
		req.Topics = []kmsg.CreateTopicsRequestTopic{large}
		resp = send[*kmsg.CreateTopicsResponse](c, req)
		if m := resp.Topics[0].ErrorMessage; m == nil || !strings.Contains(*m, "at most 9999 partitions") {
			t.Errorf("a topic with as many partitions as records fit into a batch: %+v", resp.Topics[0])
		}
		if p := c.partition("a.b", 1); len(p.Replicas) != 2 || len(p.ISR) != 1 || p.Leader != 1 {
			t.Errorf("a fenced broker is in sync, or has no replica: %+v", p)
		}
		more := kmsg.NewPtrCreatePartitionsRequest()
		more.Topics = []kmsg.CreatePartitionsRequestTopic{{Topic: "a.b", Count: 3}, {Topic: "none", Count: 3}}
		added := send[*kmsg.CreatePartitionsResponse](c, more)
		if added.Topics[0].ErrorCode != 0 || added.Topics[1].ErrorCode != kerr.UnknownTopicOrPartition.Code || len(c.partition("a.b", 2).Replicas) != 2 {
			t.Errorf("%+v", added.Topics)
		}
	})
}

func TestMinISRBelongsToTheWholeCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		c.start(1, 1, -1)
		c.create("orders", nil, []int32{1})
		c.recent()
		set := func(kind kmsg.ConfigResourceType, name, key string, value *string) int16 {
			req := kmsg.NewPtrIncrementalAlterConfigsRequest()
			r := kmsg.NewIncrementalAlterConfigsRequestResource()
			r.ResourceType, r.ResourceName = kind, name
			change := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
			change.Name, change.Value = key, value
			if value == nil {
				change.Op = kmsg.IncrementalAlterConfigOpDelete
			}
			r.Configs = append(r.Configs, change)
			req.Resources = append(req.Resources, r)
			return send[*kmsg.IncrementalAlterConfigsResponse](c, req).Resources[0].ErrorCode
		}
		topic, broker := kmsg.ConfigResourceTypeTopic, kmsg.ConfigResourceTypeBroker
		if a, b := set(broker, "1", "min.insync.replicas", new("2")), set(broker, "", "min.insync.replicas", nil); a != kerr.InvalidConfig.Code || b != a {
			t.Errorf("errors %d and %d", a, b)
		}
		set(broker, "", "min.insync.replicas", new("2"))
		set(topic, "orders", "retention.ms", new("7200000"))
		set(topic, "orders", "retention.ms", new("7200000"))
		set(topic, "orders", "retention.ms", nil)
		c.expect("configurations", `
			Config ResourceType=4 Name="min.insync.replicas" Value="2"
			ClearELR
			Config ResourceType=2 ResourceName="orders" Name="retention.ms" Value="7200000"
			Config ResourceType=2 ResourceName="orders" Name="retention.ms"`)
	})
}

func TestSnapshotsContainEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, nil)
		one := c.start(1, 1, -1)
		c.create("orders", map[string]string{"retention.ms": "1"}, []int32{1})
		c.live(time.Hour+time.Second, one)
		c.memory.mu.Lock()
		snapshot := c.memory.snapshot
		c.memory.mu.Unlock()
		if snapshot.Offset == 0 {
			t.Fatal("no snapshot after an hour")
		}
		next := New(DefaultSettings(), c.logger)
		next.Restore(snapshot.Offset+1, 1, slices.Values([]quorum.Batch{{Records: snapshot.Records}}))
		for _, event := range next.queue.take() {
			event()
		}
		if im := next.Image(); im.Topic("orders") == nil || im.Offset != snapshot.Offset || !im.Active(1) || im.Config(record.ResourceTopic, "orders")["retention.ms"] != "1" {
			t.Errorf("restored: %+v", im)
		}
	})
}

// A controller does not lead with records that it does not understand.
func TestLogOfANewerRelease(t *testing.T) {
	c := New(DefaultSettings(), slog.New(slog.DiscardHandler))
	log := &memoryLog{machine: c}
	if _, err := log.Append(0, [][]byte{record.Append(nil, &record.FeatureLevel{Name: image.MetadataVersion, Level: 99}, 0)}); err != nil {
		t.Fatal(err)
	}
	log.lead()
	if err := c.Run(t.Context(), log); err == nil || !strings.Contains(err.Error(), "metadata.version, but the cluster has level 99") {
		t.Errorf("got %v", err)
	}
	if log.End() != 1 {
		t.Errorf("the log has %d records, not 1", log.End())
	}
}
