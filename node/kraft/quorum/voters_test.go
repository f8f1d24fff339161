package quorum

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster/testkit/stage"
	"kdrill/node/kafka/wire"
	"kdrill/node/kraft/quorum/raft"
)

// request sends a request to a member as a tool does.
func (m *member) request(q kmsg.Request) kmsg.Response {
	m.t.Helper()
	client, err := (wire.Dialer{}).Dial(m.t.Context(), m.voter.Endpoints[0].Address(), "tool")
	if err != nil {
		m.t.Fatal(err)
	}
	defer client.Close()
	q.SetVersion(q.MaxVersion())
	response, err := client.Request(m.t.Context(), q)
	if err != nil {
		m.t.Fatal(err)
	}
	return response
}

func (m *member) describe() kmsg.DescribeQuorumResponseTopicPartition {
	m.t.Helper()
	q, t := kmsg.NewPtrDescribeQuorumRequest(), kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = topic, make([]kmsg.DescribeQuorumRequestTopicPartition, 1)
	q.Topics = append(q.Topics, t)
	return m.request(q).(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0]
}

func add(v raft.Voter, cluster string) *kmsg.AddRaftVoterRequest {
	q := kmsg.NewPtrAddRaftVoterRequest()
	q.ClusterID, q.VoterID, q.VoterDirectoryID, q.AckWhenCommitted = &cluster, v.ID, v.Directory, true
	for _, e := range v.Endpoints {
		q.Listeners = append(q.Listeners, kmsg.AddRaftVoterRequestListener{Name: e.Listener, Host: e.Host, Port: e.Port})
	}
	return q
}

func remove(v raft.Voter) *kmsg.RemoveRaftVoterRequest {
	q := kmsg.NewPtrRemoveRaftVoterRequest()
	q.VoterID, q.VoterDirectoryID = v.ID, v.Directory
	return q
}

// addWhenCaughtUp adds a voter. The leader refuses that with a timeout until a fetch shows that the node has its whole log.
func (m *member) addWhenCaughtUp(v raft.Voter) (r *kmsg.AddRaftVoterResponse) {
	stage.Eventually(m.t, 2*time.Minute, "the new voter has caught up", func() bool {
		r = m.request(add(v, clusterID)).(*kmsg.AddRaftVoterResponse)
		return r.ErrorCode != kerr.RequestTimedOut.Code
	})
	return r
}

// TestVotersChange replaces the leader by a new node.
func TestVotersChange(t *testing.T) {
	members := three(t)
	leader := leaderOf(t, members)
	fourth := newMember(t, leader.world, 4)
	fourth.start(leader.voter.Endpoints[0].Address())
	leader.write("before")
	fourth.awaitValue("before")
	if d := leader.describe(); len(d.CurrentVoters) != 3 || len(d.Observers) != 1 || d.Observers[0].ReplicaID != 4 || d.LeaderID != leader.voter.ID {
		t.Errorf("with an observer: %+v", d)
	}

	if r := leader.request(add(fourth.voter, "another")).(*kmsg.AddRaftVoterResponse); r.ErrorCode != inconsistentClusterID {
		t.Errorf("for another cluster: %d", r.ErrorCode)
	}
	if r := leader.request(add(members[1].voter, clusterID)).(*kmsg.AddRaftVoterResponse); r.ErrorCode != kerr.DuplicateVoter.Code {
		t.Errorf("a voter is added again: %d", r.ErrorCode)
	}
	if r := leader.addWhenCaughtUp(fourth.voter); r.ErrorCode != 0 {
		t.Fatalf("add: %d %s", r.ErrorCode, *r.ErrorMessage)
	}
	if d := leader.describe(); len(d.CurrentVoters) != 4 || len(d.Observers) != 0 {
		t.Errorf("with a fourth voter: %+v", d)
	}

	if r := leader.request(remove(leader.voter)).(*kmsg.RemoveRaftVoterResponse); r.ErrorCode != 0 {
		t.Fatalf("remove: %d %s", r.ErrorCode, *r.ErrorMessage)
	}
	old := leader
	old.await(t, "the removed leader does not lead", func() bool { return old.lead < 0 })
	old.stop(true)
	var rest []*member
	for _, m := range append(members, fourth) {
		if m != old {
			rest = append(rest, m)
		}
	}
	leader = leaderOf(t, rest)
	leader.write("after")
	for _, m := range rest {
		m.awaitValue("after")
	}
	if d := leader.describe(); len(d.CurrentVoters) != 3 {
		t.Errorf("without the old leader: %+v", d)
	}
}

// TestListenerMoves starts a voter on another port. It tells the leader, which writes it to the log.
func TestListenerMoves(t *testing.T) {
	members := three(t)
	leader := leaderOf(t, members)
	moved := members[0]
	if moved == leader {
		moved = members[1]
	}
	moved.stop(true)
	moved.voter.Endpoints = newMember(t, leader.world, 9).voter.Endpoints
	moved.start(leader.voter.Endpoints[0].Address())
	want := moved.voter.Endpoints[0]
	leader.await(t, "the leader knows the new port", func() bool {
		var found bool
		_ = leader.call(func() {
			v, _ := leader.raft.Voters().Find(moved.voter.ID)
			found = v.Endpoints[0] == want
		})
		return found
	})
}
