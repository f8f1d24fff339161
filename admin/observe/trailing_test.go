package observe

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/zookeeper/watch"
)

// told is a broker's metadata: one topic with one partition, and the live brokers.
func toldBy(epoch, leader int32, id byte, live ...int32) *kmsg.MetadataResponse {
	resp := kmsg.NewPtrMetadataResponse()
	for _, broker := range live {
		b := kmsg.NewMetadataResponseBroker()
		b.NodeID = broker
		resp.Brokers = append(resp.Brokers, b)
	}
	t := kmsg.NewMetadataResponseTopic()
	t.Topic, t.TopicID = kmsg.StringPtr("orders"), [16]byte{id}
	p := kmsg.NewMetadataResponseTopicPartition()
	p.Leader, p.LeaderEpoch, p.Replicas, p.ISR = leader, epoch, []int32{1, 2, 3}, live
	t.Partitions = append(t.Partitions, p)
	resp.Topics = append(resp.Topics, t)
	return resp
}

// A broker without a connection to the controller returns outdated metadata. Newer answers of others take precedence.
func TestABrokerThatIsCutOffIsNotBelieved(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	w.applyMetadata(toldBy(5, 2, 1, 2, 3), now)
	w.applyMetadata(toldBy(4, 1, 1, 1, 2), now.Add(time.Second))
	s := w.snapshot(now.Add(time.Second))
	if b, ok := s.Broker(1); ok && b.Registered || !s.TopicsAt.Equal(now) {
		t.Errorf("broker-1 is counted as a member: %+v, topics as of %v", b, s.TopicsAt.Sub(now))
	}
	if b, _ := s.Broker(3); !b.Registered {
		t.Error("broker-3 is taken for gone")
	}
	w.applyMetadata(toldBy(0, 1, 2, 1, 2, 3), now.Add(2*time.Second)) // deleted and made again
	if p := w.snapshot(now).Topics[0].Partitions[0]; p.Leader != 1 {
		t.Errorf("a topic that was made again keeps its old state: %+v", p)
	}
}

func TestOnlyAllTopicsProveTheReturnOfABroker(t *testing.T) {
	now := time.Now()
	o := &observation{world: newWorld(kclient.Config{Mode: admin.ModeKRaft}), topics: rare{every: time.Minute}}
	old := toldBy(4, 1, 1, 1, 2, 3)
	o.world.applyMetadata(old, now)
	o.world.applyMetadata(toldBy(5, 2, 1, 2, 3), now)
	old.Topics = nil
	o.applySomeTopics(old, []string{}, now)
	if o.world.isRegistered(1) || o.topics.every != 0 {
		t.Errorf("the members are %v, and all topics are read after %s", o.world.registeredIDs(), o.topics.every)
	}
	o.world.applyMetadata(toldBy(5, 2, 1, 1, 2, 3), now)
	if departed := o.world.departed(); len(departed) > 0 {
		t.Errorf("%v has not returned", departed)
	}
}

// In a large cluster only the topics on screen are asked about every time. The others stay as they were last seen.
func TestATopicThatWasNotAskedAboutStays(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	all, audit := toldBy(5, 2, 1, 1, 2, 3), toldBy(9, 3, 2, 1, 2, 3).Topics[0]
	audit.Topic = kmsg.StringPtr("audit")
	all.Topics = append(all.Topics, audit)
	w.applyMetadata(all, now)
	w.applySome(toldBy(6, 3, 1, 1, 3), now.Add(time.Second))
	s := w.snapshot(now.Add(time.Second))
	if orders, _ := s.Topic("orders"); orders.Partitions[0].Leader != 3 {
		t.Errorf("the topic that was asked about: %+v", orders)
	}
	if audit, ok := s.Topic("audit"); !ok || audit.Partitions[0].Leader != 3 || audit.Partitions[0].LeaderEpoch != 9 {
		t.Errorf("the other one: %+v", audit)
	}
	if b, _ := s.Broker(2); b.Registered {
		t.Error("a broker that is gone is not seen")
	}
}

// Data that ZooKeeper has not returned yet is unknown, not absent. Otherwise all of it would cause events a moment later.
func TestNothingIsKnownUntilZooKeeperHasToldEverything(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{ZooKeeper: "z1:2181"})
	for _, u := range []watch.Update{watch.Online{Session: 1}, watch.Brokers{IDs: []int32{1}}, watch.Topics{}} {
		w.applyWatch(u, now)
		if w.known() {
			t.Errorf("after %T the cluster is taken for known", u)
		}
	}
	if w.applyWatch(watch.Synced{}, now); !w.known() {
		t.Error("it is not known after all was told")
	}
}

func TestBrokersAreMembersBeforeTheirRegistrationsAreRead(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{ZooKeeper: "z1:2181"})
	w.applyWatch(watch.Online{Session: 1}, now)
	w.applyWatch(watch.Brokers{IDs: []int32{1}}, now)
	w.applyMetadata(&kmsg.MetadataResponse{Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1}, {NodeID: 2}}}, now)

	if !w.isRegistered(1) || w.isRegistered(2) {
		t.Errorf("ZooKeeper lists only broker-1, but the members are %v and %v", w.isRegistered(1), w.isRegistered(2))
	}
}
