package group

import (
	"errors"
	"iter"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

// fourOrders is a cluster whose only topic, orders, has four partitions.
type fourOrders struct{}

func (fourOrders) Version() int64 { return 1 }

func (fourOrders) Topic(name string) ([16]byte, int32, bool) {
	return [16]byte{'o'}, 4, name == "orders"
}

func (fourOrders) Name(id [16]byte) (string, bool) { return "orders", id == [16]byte{'o'} }

func (fourOrders) Names() iter.Seq[string] { return slices.Values([]string{"orders"}) }

func withConsumerGroups(s *Settings) { s.Consumer.Enabled = true }

// A modern is a member of consumer group g that follows each assignment at once.
type modern struct {
	t     *testing.T
	c     *Coordinator
	id    string
	epoch int32
	owned []int32
}

// beat sends a heartbeat with everything that the member knows.
func (m *modern) beat() error {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.MemberEpoch = 1, "g", m.id, m.epoch
	req.RebalanceTimeoutMillis, req.SubscribedTopicNames = 20_000, []string{"orders"}
	if req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}; m.epoch > 0 {
		req.Topics = append(req.Topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: [16]byte{'o'}, Partitions: m.owned})
	}
	resp := m.c.ConsumerGroupHeartbeat(m.id, "/127.0.0.1", req, nil)
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return err
	}
	if m.epoch = resp.MemberEpoch; resp.Assignment != nil {
		m.owned = nil
		for _, t := range resp.Assignment.Topics {
			m.owned = t.Partitions
		}
	}
	return nil
}

func (m *modern) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatalf("%s: %v", m.id, err)
	}
}

func (m *modern) leave() error {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.MemberEpoch = 1, "g", m.id, -1
	return kerr.ErrorForCode(m.c.ConsumerGroupHeartbeat(m.id, "/127.0.0.1", req, nil).ErrorCode)
}

func (m *modern) commit(version int16, epoch, partition int32) error {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.Generation = version, "g", m.id, epoch
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic, t.Partitions = "orders", []kmsg.OffsetCommitRequestTopicPartition{{Partition: partition, Offset: 7}}
	req.Topics = append(req.Topics, t)
	return kerr.ErrorForCode(m.c.OffsetCommit(m.t.Context(), "", "", req).Topics[0].Partitions[0].ErrorCode)
}

func (m *modern) fetch(id *string, epoch int32) error {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version = 9
	g := kmsg.NewOffsetFetchRequestGroup()
	g.Group, g.MemberID, g.MemberEpoch = "g", id, epoch
	req.Groups = append(req.Groups, g)
	return kerr.ErrorForCode(m.c.OffsetFetch(m.t.Context(), "", "", req).Groups[0].ErrorCode)
}

func describe(c *Coordinator, id string) kmsg.ConsumerGroupDescribeResponseGroup {
	req := kmsg.NewPtrConsumerGroupDescribeRequest()
	req.Version, req.Groups = 1, []string{id}
	return c.ConsumerGroupDescribe(req).Groups[0]
}

// two returns a stable group of two members.
func two(t *testing.T, c *Coordinator) (a, b *modern) {
	a, b = &modern{t: t, c: c, id: "a"}, &modern{t: t, c: c, id: "b"}
	for range 3 {
		a.must(a.beat())
		b.must(b.beat())
	}
	if len(a.owned) != 2 || len(b.owned) != 2 {
		t.Fatalf("a has %v, b has %v", a.owned, b.owned)
	}
	return a, b
}

func TestAConsumerGroupSurvivesItsCoordinator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		c := coordinate(t, d, withConsumerGroups)
		a, b := two(t, c)
		a.must(a.commit(9, a.epoch, a.owned[0]))
		before := describe(c, "g")

		next := coordinate(t, d, withConsumerGroups)
		if after := describe(next, "g"); after.State != "Stable" || after.Epoch != before.Epoch || len(after.Members) != 2 {
			t.Errorf("the next coordinator has %+v, want %+v", after, before)
		}
		a.c, b.c = next, next
		owned := slices.Clone(a.owned)
		a.must(a.beat())
		if !slices.Equal(a.owned, owned) {
			t.Errorf("a had %v and has %v", owned, a.owned)
		}
		time.Sleep(44 * time.Second)
		a.must(a.beat())
		if err := (&modern{t: t, c: next, id: "b", epoch: 99}).beat(); !errors.Is(err, kerr.FencedMemberEpoch) { // this does not keep b alive
			t.Errorf("a member from the future: %v", err)
		}
		time.Sleep(2 * time.Second) // b was silent for a whole session
		if after := describe(next, "g"); after.State != "Assigning" || len(after.Members) != 1 {
			t.Errorf("after the session of b: %+v", after)
		}
		if a.must(a.beat()); len(a.owned) != 4 {
			t.Errorf("a has %v", a.owned)
		}
		if err := b.beat(); !errors.Is(err, kerr.UnknownMemberID) {
			t.Errorf("b returns: %v", err)
		}
	})
}

func TestOffsetsNeedTheMembersEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := two(t, coordinate(t, newDisk(), withConsumerGroups))
		first, moved := a.owned[0], b.owned[0]
		for _, c := range []struct {
			what string
			got  error
			want error
		}{
			{"its epoch", a.commit(9, a.epoch, first), nil},
			{"an earlier epoch, in which it had the partition", a.commit(9, a.epoch-1, first), nil},
			{"an earlier epoch, of a partition that has moved", a.commit(9, a.epoch-1, moved), kerr.StaleMemberEpoch},
			{"a later epoch", a.commit(9, a.epoch+1, first), kerr.StaleMemberEpoch},
			{"an old version", a.commit(8, a.epoch, first), kerr.UnsupportedVersion},
			{"a stranger", (&modern{t: t, c: a.c, id: "x"}).commit(9, 1, first), kerr.UnknownMemberID},
			{"a tool", (&modern{t: t, c: a.c}).commit(9, -1, first), kerr.UnknownMemberID},
			{"fetch", a.fetch(&a.id, a.epoch), nil},
			{"fetch by a tool", a.fetch(nil, -1), nil},
			{"fetch in an earlier epoch", a.fetch(&a.id, a.epoch-1), kerr.StaleMemberEpoch},
			{"fetch by a stranger", a.fetch(new("x"), 1), kerr.UnknownMemberID},
		} {
			if !errors.Is(c.got, c.want) {
				t.Errorf("%s: %v, want %v", c.what, c.got, c.want)
			}
		}
	})
}

func TestAnEmptyGroupChangesItsType(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		c := coordinate(t, d, withConsumerGroups)
		old := newConsumer(t, c, "old")
		if err := errors.Join(old.join(), old.sync(), old.commit(1, 5), old.leave()); err != nil {
			t.Fatal(err)
		}
		next := newConsumer(t, c, "next")
		c.JoinGroup(t.Context(), "", "", next.joinRequest()) // it gets an id, but does not join
		a := &modern{t: t, c: c, id: "a"}
		a.must(a.beat())
		kind := func(c *Coordinator) string {
			groups := c.ListGroups(t.Context(), "", "", kmsg.NewPtrListGroupsRequest()).Groups
			if len(groups) != 1 {
				t.Fatalf("%+v", groups)
			}
			return groups[0].GroupType + " " + groups[0].GroupState
		}
		if got := kind(c); got != "consumer Stable" {
			t.Errorf("the group is %s", got)
		}
		if offset, err := old.position(1); offset != 5 || err != nil {
			t.Errorf("its offset is %d, %v", offset, err)
		}
		if got := kind(coordinate(t, d, withConsumerGroups)); got != "consumer Stable" {
			t.Errorf("after a change of the coordinator, the group is %s", got)
		}
		a.must(a.leave())
		old.id = ""
		if err := errors.Join(old.join(), old.sync()); err != nil {
			t.Fatal(err)
		}
		if got := kind(c); got != "classic Stable" {
			t.Errorf("the group is %s", got)
		}
		if got := kind(coordinate(t, d, withConsumerGroups)); got != "classic Stable" {
			t.Errorf("after a change of the coordinator, the group is %s", got)
		}
	})
}

func TestWhatIsNotInTheLogDidNotHappen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		c := coordinate(t, d, withConsumerGroups)
		a := &modern{t: t, c: c, id: "a"}
		d.set(func() { d.refuse = kerr.NotEnoughReplicas })
		if err := a.beat(); !errors.Is(err, kerr.CoordinatorNotAvailable) {
			t.Errorf("without replicas: %v", err)
		}
		if g := describe(c, "g"); !errors.Is(kerr.ErrorForCode(g.ErrorCode), kerr.GroupIDNotFound) {
			t.Errorf("the group is there: %+v", g)
		}
		d.set(func() { d.refuse = nil })
		a.must(a.beat())
		d.set(func() { d.refuse = kerr.NotEnoughReplicas })
		time.Sleep(50 * time.Second)
		if g := describe(c, "g"); len(g.Members) != 1 {
			t.Errorf("a silent member was removed without a record: %+v", g)
		}
		d.set(func() { d.refuse = nil })
		time.Sleep(2 * time.Second)
		if g := describe(c, "g"); len(g.Members) != 0 || g.State != "Empty" {
			t.Errorf("a silent member is still there: %+v", g)
		}
	})
}

func TestConsumerGroupsAreOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := coordinate(t, newDisk())
		if err := (&modern{t: t, c: c, id: "a"}).beat(); !errors.Is(err, kerr.UnsupportedVersion) {
			t.Errorf("heartbeat: %v", err)
		}
		if g := describe(c, "g"); g.ErrorCode != kerr.UnsupportedVersion.Code {
			t.Errorf("describe: %+v", g)
		}
	})
}

// syncWith asks for the assignment of a classic group's only member, which takes partitions 0 to n-1.
func (k *client) syncWith(n int32) ([]int32, error) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.Generation = 5, k.group, k.id, k.generation
	req.ProtocolType, req.Protocol = k.joined.ProtocolType, k.joined.Protocol
	a := kmsg.NewConsumerMemberAssignment()
	a.Topics = []kmsg.ConsumerMemberAssignmentTopic{{Topic: "orders"}}
	for p := range n {
		a.Topics[0].Partitions = append(a.Topics[0].Partitions, p)
	}
	req.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: k.id, MemberAssignment: a.AppendTo(nil)}}
	resp := k.c.SyncGroup(k.t.Context(), k.name, "", req)
	if resp.ErrorCode != 0 {
		return nil, kerr.ErrorForCode(resp.ErrorCode)
	}
	var got kmsg.ConsumerMemberAssignment
	if err := got.ReadFrom(resp.MemberAssignment); err != nil || len(got.Topics) == 0 {
		return nil, err
	}
	return got.Topics[0].Partitions, nil
}

func TestAGroupWithMembersChangesItsType(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk()
		both := func(s *Settings) { s.Consumer.Upgrade, s.Consumer.Downgrade = true, true }
		c := coordinate(t, d, withConsumerGroups, both)
		old, a := newConsumer(t, c, "old"), &modern{t: t, c: c, id: "a"}
		if err := old.join(); err != nil {
			t.Fatal(err)
		}
		if err := a.beat(); !errors.Is(err, kerr.CoordinatorLoadInProgress) {
			t.Errorf("during a rebalance: %v", err)
		}
		if _, err := old.syncWith(4); err != nil {
			t.Fatal(err)
		}
		if a.must(a.beat()); len(a.owned) != 0 {
			t.Errorf("a gets %v, which the classic member still reads", a.owned)
		}
		if err := old.heartbeat(); !errors.Is(err, kerr.RebalanceInProgress) {
			t.Errorf("heartbeat of the classic member: %v", err)
		}
		generation := old.generation
		if err := old.join(); err != nil || old.generation != generation+1 {
			t.Fatalf("generation %d after %d, %v", old.generation, generation, err)
		}
		has, err := old.syncWith(0)
		if a.must(a.beat()); err != nil || len(has) != 2 || len(a.owned) != 2 {
			t.Errorf("the classic member has %v, a has %v, %v", has, a.owned, err)
		}
		if err := errors.Join(old.heartbeat(), old.commit(has[0], 5)); err != nil {
			t.Error(err)
		}
		if g := describe(coordinate(t, d, withConsumerGroups, both), "g"); g.State != "Stable" || len(g.Members) != 2 || g.Members[0].MemberType != 1 || g.Members[1].MemberType != 0 {
			t.Errorf("the next coordinator has %+v", g)
		}

		a.must(a.leave())
		if g := describe(c, "g"); !errors.Is(kerr.ErrorForCode(g.ErrorCode), kerr.GroupIDNotFound) {
			t.Errorf("without a member of the new protocol: %+v", g)
		}
		if err := old.heartbeat(); !errors.Is(err, kerr.RebalanceInProgress) {
			t.Errorf("heartbeat of the last member: %v", err)
		}
		if err := old.join(); err != nil || old.joined.LeaderID != old.id {
			t.Errorf("%+v, %v", old.joined, err)
		}
	})
}

func TestSomeGroupsStayClassic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for what, change := range map[string]func(*Settings){
			"the migration is disabled":   func(*Settings) {},
			"its assignor is not Kafka's": func(s *Settings) { s.Consumer.Upgrade = true }, // the test's assignments are plain texts
		} {
			c := coordinate(t, newDisk(), withConsumerGroups, change)
			old := newConsumer(t, c, "old")
			if err := errors.Join(old.join(), old.sync()); err != nil {
				t.Fatal(err)
			}
			if err := (&modern{t: t, c: c, id: "a"}).beat(); !errors.Is(err, kerr.GroupIDNotFound) {
				t.Errorf("%s: %v", what, err)
			}
			if err := old.heartbeat(); err != nil {
				t.Errorf("%s: %v", what, err)
			}
		}
	})
}
