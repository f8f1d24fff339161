package recovery

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// withGroup adds two consumers of group billing to a stage.
func (s *stage) withGroup() {
	for _, name := range []string{"reader-1", "reader-2"} {
		s.status.Nodes = append(s.status.Nodes,
			cluster.NodeStatus{
				Name: name, Role: cluster.Measuring, State: cluster.Serving, Group: "billing", Session: 45 * time.Second,
				PID: 11,
			})
	}
	s.group(-0.2, "Stable", "reader-1", "reader-2")
}

// group changes the members of billing. Their ids are their names.
func (s *stage) group(at float64, state string, members ...string) {
	g := admin.Group{ID: "billing", State: state, At: after(at)}
	for _, name := range members {
		g.Members = append(g.Members, admin.Member{ID: name, ClientID: name, Assigned: map[string][]int32{"orders": {0, 1}}})
	}
	s.look(at, func() { s.now.Groups, s.now.GroupsAt = []admin.Group{g}, after(at) })
}

func TestAKilledConsumerKeepsItsPartitions(t *testing.T) {
	s := newStage()
	s.withGroup()
	s.fault(0, "reader-1", cluster.Kill)
	s.event(0.9, admin.KindReadStall, "billing", "900ms", "")
	s.group(10, "Stable", "reader-1", "reader-2")
	c := s.clock(t, "reader-1")
	c.Answer.Total = 3
	if got := summaryOf(c, 10); got != "group billing gets no records from 2 partitions; the session of reader-1 has not timed out yet" {
		t.Error(got)
	}
	if left := c.Left(after(10)); left != 35*time.Second || c.AwaitsUser() {
		t.Errorf("%v left, waits %v", left, c.AwaitsUser())
	}
	s.group(46, "PreparingRebalance", "reader-2")
	if c := s.clock(t, "reader-1"); c.Detected != 46*time.Second || !c.Open() {
		t.Errorf("%+v", c)
	}
	s.event(46.5, admin.KindReadStall, "billing", "", "46.5s")
	s.group(47, "Stable", "reader-2")
	if got := s.recovery("reader-1"); got != "47.0 s: group billing got no records from 2 partitions for 46.5 s" {
		t.Error(got)
	}
}

func TestAGroupWithoutMembersWaitsForOne(t *testing.T) {
	s := newStage()
	s.withGroup()
	s.group(-0.1, "Stable", "reader-1")
	s.fault(0, "reader-1", cluster.Kill)
	s.group(45, "Empty")
	c := s.clock(t, "reader-1")
	if summaryOf(c, 45) != "group billing has no members" || !c.AwaitsUser() {
		t.Errorf("%q, waits %v", summaryOf(c, 45), c.AwaitsUser())
	}
	s.look(50, func() { s.now.Groups = nil; s.now.GroupsAt = after(50) }) // its clients are removed
	if s.recovery("reader-1") == "" {
		t.Error("the fault stays open")
	}
}

func TestAPausedConsumerReturnsInTime(t *testing.T) {
	s := newStage()
	s.withGroup()
	s.fault(0, "reader-2", cluster.Pause)
	s.event(5, admin.KindResumed, "reader-2", "", "")
	s.group(5.5, "Stable", "reader-1", "reader-2")
	if got := s.recovery("reader-2"); got != "5.5 s: group billing got no records from 2 partitions for 5.0 s" {
		t.Error(got)
	}
}

func TestOnlyAFreshAnswerShowsThatAConsumerHasLeft(t *testing.T) {
	for name, change := range map[string]func(*admin.Snapshot){
		"":                 func(*admin.Snapshot) {},
		"an old list":      func(s *admin.Snapshot) { s.GroupsAt = after(-1) },
		"an old answer":    func(s *admin.Snapshot) { s.Groups[0].At = after(-1) },
		"a failed request": func(s *admin.Snapshot) { s.Groups[0].Error = "did not answer" },
	} {
		s := newStage()
		s.withGroup()
		s.fault(0, "reader-1", cluster.Kill)
		s.look(5, func() {
			s.now.Groups, s.now.GroupsAt = []admin.Group{{ID: "billing", At: after(5)}}, after(5)
			change(&s.now)
		})
		if c := s.clock(t, "reader-1"); (c.Detected > 0) != (name == "") || c.Empty != (name == "") {
			t.Errorf("%q: it left after %v; the group is empty: %v", name, c.Detected, c.Empty)
		}
	}
}

func TestAConsumerThatWasNotSeenBeforeItsFaultIsFoundAfterIt(t *testing.T) {
	s := newStage()
	s.withGroup()
	s.look(-0.1, func() { s.now.Groups = nil })
	s.fault(0, "reader-1", cluster.Kill)
	s.group(1, "Stable", "reader-1", "reader-2")
	if c := s.clock(t, "reader-1"); c.Partitions != 2 || c.Detected != 0 {
		t.Errorf("it read %d partitions, and left after %v", c.Partitions, c.Detected)
	}
}

func TestAGroupRecoversOnlyOnceItsMembersRead(t *testing.T) {
	for name, test := range map[string]struct {
		members []admin.Member
		unread  []Stall
		want    bool
	}{
		"another member reads":  {[]admin.Member{{ID: "reader-2"}}, nil, true},
		"no member is left":     {nil, nil, false},
		"it still gets nothing": {[]admin.Member{{ID: "reader-2"}}, []Stall{{Of: "billing"}}, false},
	} {
		c := accountOf(cluster.Kill, "reader-1", "").Clock
		c.Consumer, c.Unread = Consumer{Group: "billing", Partitions: 2, ids: []string{"reader-1"}}, test.unread
		group := admin.Group{ID: "billing", State: "Stable", At: after(5), Members: test.members}
		c.onSnapshot(&admin.Snapshot{At: after(5), GroupsAt: after(5), Groups: []admin.Group{group}}, cluster.NodeStatus{})
		if got := c.HasRebalanced(); got != test.want {
			t.Errorf("%s: has rebalanced: %v", name, got)
		}
	}
}

func TestAConsumerThatResumesAfterItsSessionHasCausedARebalance(t *testing.T) {
	c := Clock{Times: Times{Detected: time.Second, Resumed: 2 * time.Second, Returned: 3 * time.Second}}
	c.Group = "billing"
	if !c.HasRebalanced() {
		t.Error("no rebalance")
	}
}
