package observe

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/health"
	"kdrill/admin/kclient"
	"kdrill/admin/phrases"
	"kdrill/admin/predict"
)

// described returns an answer to DescribeQuorum with the leader, and the log end and last fetch of each voter.
func described(leader, epoch int32, voters ...kmsg.DescribeQuorumResponseTopicPartitionReplicaState) *kmsg.DescribeQuorumResponse {
	resp := kmsg.NewPtrDescribeQuorumResponse()
	p := kmsg.NewDescribeQuorumResponseTopicPartition()
	p.LeaderID, p.LeaderEpoch, p.CurrentVoters = leader, epoch, voters
	t := kmsg.NewDescribeQuorumResponseTopic()
	t.Partitions = append(t.Partitions, p)
	resp.Topics = append(resp.Topics, t)
	for _, v := range voters {
		n := kmsg.NewDescribeQuorumResponseNode()
		n.NodeID = v.ReplicaID
		l := kmsg.NewDescribeQuorumResponseNodeListener()
		l.Host, l.Port = "127.0.0.1", uint16(19000+v.ReplicaID)
		n.Listeners = append(n.Listeners, l)
		resp.Nodes = append(resp.Nodes, n)
	}
	return resp
}

func voter(id int32, end int64, fetched time.Time) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
	v := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
	v.ReplicaID, v.LogEndOffset = id, end
	if !fetched.IsZero() {
		v.LastFetchTimestamp = fetched.UnixMilli()
	}
	return v
}

func TestTheQuorumOfKRaftStandsWhereCoordinatorsStand(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	w.applyQuorum(described(102, 5, voter(103, 70, now.Add(-time.Minute)), voter(101, 90, now), voter(102, 100, time.Time{})), now)
	s := w.snapshot(now)
	if s.Controller != 102 || s.ControllerEpoch != 5 || phrases.ControllerName(s) != "controller-102" {
		t.Errorf("controller %d %s, epoch %d", s.Controller, phrases.ControllerName(s), s.ControllerEpoch)
	}
	want := []admin.Coordinator{
		{ID: 101, Lag: 10, Address: "127.0.0.1:19101", Role: "follower", Zxid: 90, Answered: now},
		{ID: 102, Address: "127.0.0.1:19102", Role: "leader", Zxid: 100, Answered: now},
	}
	if !slices.Equal(s.Coordinators[:2], want) {
		t.Errorf("%+v, want %+v", s.Coordinators[:2], want)
	}
	if silent := s.Coordinators[2]; silent.Role != "" || silent.Error != "has not fetched for 1 min" {
		t.Errorf("%+v", silent)
	}
	w.applyQuorum(described(102, 5, voter(101, 90, now), voter(102, 100, time.Time{}), voter(103, -1, time.Time{})), now)
	if silent := w.snapshot(now).Coordinators[2]; silent.Lag != -1 || silent.Error != "has not fetched since the leader was elected" {
		t.Errorf("a voter without a known position: %+v", silent)
	}
	if b := predict.BlastRadius(s, admin.Missing{ID: 102}); !b.Quorum.Leader || b.Quorum.Serving != 1 || b.Quorum.Holds() {
		t.Errorf("%+v", b.Quorum)
	}
	w.applyQuorum(described(101, 4, voter(101, 10, now)), now)
	if w.quorum.controller != 102 {
		t.Error("an answer of an older epoch was taken in")
	}
}

// The leader's clock dates all fetches; ours may be wrong.
func TestAClockThatIsWrongBreaksNoQuorum(t *testing.T) {
	for _, ahead := range []time.Duration{-time.Hour, -4 * time.Second, 0, 4 * time.Second, time.Hour} {
		leader := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
		ours := leader.Add(ahead)
		w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
		w.applyQuorum(described(101, 5, voter(101, 100, leader), voter(102, 100, leader.Add(-300*time.Millisecond)), voter(103, 70, leader.Add(-20*time.Second))), ours)
		s := w.snapshot(ours)
		if h := health.Check(s); h.Why != "2 of 3 controllers serve" {
			t.Errorf("our clock is %s ahead: %+v", ahead, h)
		}
		if silent := s.Coordinators[2]; silent.Error != "has not fetched for 20 s" || !silent.Answered.Equal(ours.Add(-20*time.Second)) {
			t.Errorf("our clock is %s ahead: %+v", ahead, silent)
		}
	}
}

func TestTheQuorumOfKRaftHasEvents(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	look := func(resp *kmsg.DescribeQuorumResponse) *admin.Snapshot {
		w.applyQuorum(resp, now)
		return w.snapshot(now)
	}
	first := look(described(101, 5, voter(101, 100, time.Time{}), voter(102, 100, now), voter(103, 100, now)))
	silent := look(described(101, 5, voter(101, 110, time.Time{}), voter(102, 110, now), voter(103, 100, now.Add(-10*time.Second))))
	moved := look(described(102, 6, voter(102, 120, time.Time{}), voter(103, 120, now)))
	events := append(diff.Between(first, silent), diff.Between(silent, moved)...)
	var got []string
	for _, e := range events {
		got = append(got, e.Kind()+" "+e.Subject+" "+e.Words().Old+" "+e.Words().New)
	}
	want := []string{
		"quorum controller-103 follower silent",
		"quorum controller-103 silent follower", "quorum controller-101 leader no voter", "controller controller controller-101 controller-102",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	if last := events[len(events)-1]; last.JSON().OldEpoch != 5 || last.JSON().NewEpoch != 6 {
		t.Errorf("%+v", last)
	}
}

// Brokers follow the controllers before they are registered; that is no change of the quorum.
func TestObserversOfTheQuorumHaveNoVote(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	look := func(observers ...kmsg.DescribeQuorumResponseTopicPartitionReplicaState) *admin.Snapshot {
		resp := described(101, 5, voter(101, 100, time.Time{}), voter(102, 98, now))
		resp.Topics[0].Partitions[0].Observers = observers
		w.applyQuorum(resp, now)
		return w.snapshot(now)
	}
	before, after := look(), look(voter(4, 90, now), voter(1, 100, now.Add(-time.Minute)))
	if events := diff.Between(before, after); len(events) > 0 {
		t.Errorf("%+v", events)
	}
	if health.Check(after).Level == health.Broken || len(after.Coordinators) != 2 {
		t.Errorf("%+v %+v", health.Check(after), after.Coordinators)
	}
	for id, want := range map[int32]string{
		101: "leader, log end 100 (epoch 5, 2 voters, 2 observers)",
		102: "follower, lag 2 (epoch 5, 2 voters, 2 observers)",
		4:   "observer, lag 10 (epoch 5, 2 voters, 2 observers)",
		1:   "has not fetched for 1 min (epoch 5, 2 voters, 2 observers)",
		7:   "",
	} {
		if got := phrases.Standing(after, id); got != want {
			t.Errorf("%d: %q, want %q", id, got, want)
		}
	}
}

func TestAQuorumThatMayNotBeSeenLeavesTheControllerUnknown(t *testing.T) {
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	resp := kmsg.NewPtrMetadataResponse()
	b := kmsg.NewMetadataResponseBroker()
	b.NodeID = 2
	resp.Brokers, resp.ControllerID = append(resp.Brokers, b), 2
	w.applyMetadata(resp, time.Now())
	if s := w.snapshot(time.Now()); s.Controller != -1 || !s.ControllerUnknown() || health.Check(s).Level != health.Healthy {
		t.Errorf("controller %d before its quorum was asked, %+v", s.Controller, health.Check(s))
	}
	w.missQuorum(kerr.ClusterAuthorizationFailed)
	w.applyMetadata(resp, time.Now())
	s := w.snapshot(time.Now())
	if !s.ControllerUnknown() || phrases.ControllerName(s) != "unknown" ||
		s.Unread[admin.UnreadController] != "Cluster authorization failed" {
		t.Errorf("controller %d, %s, %v", s.Controller, phrases.ControllerName(s), s.Unread)
	}
	if h := health.Check(s); h.Level != health.Healthy {
		t.Errorf("%+v", h)
	}
}

func TestWhatANodeHasNotCaughtUpWith(t *testing.T) {
	m := kmsg.NewPtrMetadataResponse()
	topic := kmsg.NewMetadataResponseTopic()
	topic.Topic = kmsg.StringPtr("orders")
	for id, isr := range [][]int32{{1, 2}, {2}, {2, 3}} {
		p := kmsg.NewMetadataResponseTopicPartition()
		p.Partition, p.Replicas, p.ISR = int32(id), []int32{1, 2, 3}[:2], isr
		topic.Partitions = append(topic.Partitions, p)
	}
	m.Topics = append(m.Topics, topic)
	for broker, want := range map[int32][]string{1: {"orders/1", "orders/2"}, 2: nil, 3: nil} {
		got, holds := behindIn(m, broker)
		if !slices.Equal(got, want) || holds != (broker < 3) {
			t.Errorf("broker %d: %v %v, want %v", broker, got, holds, want)
		}
	}
}

func TestTheQuorumOfAClusterThatWasCreatedAgainIsAccepted(t *testing.T) {
	w, now := newWorld(kclient.Config{Mode: admin.ModeKRaft}), time.Now()
	for _, tt := range []struct {
		after               time.Duration
		leader, epoch, want int32
	}{{0, 1, 7, 1}, {time.Second, 2, 1, 1}, {time.Minute, 2, 1, 2}} {
		resp := &kmsg.DescribeQuorumResponse{Topics: []kmsg.DescribeQuorumResponseTopic{{
			Partitions: []kmsg.DescribeQuorumResponseTopicPartition{{LeaderID: tt.leader, LeaderEpoch: tt.epoch}},
		}}}
		if w.applyQuorum(resp, now.Add(tt.after)); w.quorum.controller != tt.want {
			t.Errorf("after %s: controller %d, want %d", tt.after, w.quorum.controller, tt.want)
		}
	}
}
