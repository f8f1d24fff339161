package observe

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/predict"
	"kdrill/internal/testkit/synctest"
)

func TestZnodesWithoutTheBrokersDoNotOverruleThem(t *testing.T) {
	address, conn := startCoordinator(t)
	f := newFake(t, 3, kfake.SeedTopics(1, "orders"))
	o := observe(t, kclient.Config{Bootstrap: f.addrs, ZooKeeper: address, Interval: 20 * time.Millisecond}, interests.Interest{})
	await(t, o, "the brokers, and a hint", func(s *admin.Snapshot) bool {
		return strings.Contains(s.Unread[admin.UnreadZnodes], "chroot") && s.Members() == 3 && len(s.Topics) == 1 && !s.Watching
	})
	mirror(t, conn, f, "orders")
	await(t, o, "watches, once the brokers have registered", func(s *admin.Snapshot) bool {
		return s.Unread[admin.UnreadZnodes] == "" && s.Members() == 3 && len(s.Topics) == 1 && s.Watching
	})
}

func TestNamedZooKeeperNodesMayBeAPartOfTheEnsemble(t *testing.T) {
	for _, tt := range []struct {
		named, answers string // an answer without a role is a failure
		want           admin.FailoverState
		isCounted      bool
	}{
		{"a", "a=standalone", admin.FailoverWorks, true},
		{"a", "a=standalone a=", admin.FailoverLost, true},
		{"a", "a=leader", admin.FailoverWorks, false},
		{"a", "a=follower a=", admin.FailoverDoubtful, false},
		{"a,b", "a=follower b=", admin.FailoverWorks, false},
		{"a,b,c", "a=leader b=follower c=", admin.FailoverWorks, true},
		{"a,b,c", "a=follower b= c=", admin.FailoverUnknown, false},
		{"a,b,c", "a= b= c=", admin.FailoverLost, true},
	} {
		w := newWorld(kclient.Config{Bootstrap: []string{"broker:9092"}, ZooKeeper: tt.named})
		w.quorum.controller = 1
		for answer := range strings.FieldsSeq(tt.answers) {
			host, role, _ := strings.Cut(answer, "=")
			var err error
			if role == "" {
				err = errors.New("refuses connections")
			}
			w.applyCoordinator(host+":2181", admin.Coordinator{Address: host + ":2181", Role: role, Answered: time.Now()}, err)
		}
		s := w.snapshot(time.Now())
		if got, counted := s.Failover(), predict.Lose(s).Quorum; got.State != tt.want || (counted != nil) != tt.isCounted {
			t.Errorf("%s: %+v, quorum %+v", tt.answers, got, counted)
		}
	}
}

func TestASecondReadingConfirmsALostMajority(t *testing.T) {
	now := time.Now()
	w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
	expect := func(want health.Level) {
		t.Helper()
		if h := health.Check(w.snapshot(now)); h.Level != want {
			t.Errorf("%+v, want %s", h, want)
		}
	}
	w.missQuorum(kclient.ErrNoController)
	expect(health.Degraded)
	w.resumeEnsemble(&admin.Snapshot{At: now.Add(-5 * time.Minute), LeaderlessSince: now.Add(-5 * time.Minute)}, now)
	expect(health.Broken)
	w.applyQuorum(described(101, 2, voter(101, 9, now)), now)
	expect(health.Healthy)
	w.missQuorum(kclient.ErrNoController)
	expect(health.Degraded)
}

func TestLateZooKeeperNodesLoseTheQuorumOnlyIfTheyStaySilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(kclient.Config{Bootstrap: []string{"broker:9092"}, ZooKeeper: "a,b,c"})
		w.zookeeper.isNamedByUser = false // these are all of its nodes
		w.quorum.controller = 1
		for address, role := range map[string]string{"a:2181": "leader", "b:2181": "follower", "c:2181": "follower"} {
			w.applyCoordinator(address, admin.Coordinator{Address: address, Role: role, Answered: time.Now()}, nil)
		}
		for second := range 5 {
			for _, address := range []string{"b:2181", "c:2181"} {
				w.applyCoordinator(address, admin.Coordinator{}, silent(address, time.Second/2, context.DeadlineExceeded))
			}
			if got := w.snapshot(time.Now()).Failover(); (got.State == admin.FailoverLost) != (second >= 3) {
				t.Errorf("after %d s: %+v", second, got)
			}
			time.Sleep(time.Second)
		}
	})
}

func TestAWorkingZooKeeperOutranksFailedProbes(t *testing.T) {
	// Of three nodes, c has long stopped answering, and b has just died. An answer is a zxid, and a minus is a failure.
	const past = "a=1 b=1 c=- a=2 b=2 a=3 b=- "
	for name, tt := range map[string]struct {
		answers string
		want    admin.FailoverState
	}{
		"no evidence":                      {"", admin.FailoverLost},
		"the leader has not yet noticed":   {"a=3 a=3", admin.FailoverLost},
		"a write from before the death":    {"a=4 a=4", admin.FailoverLost},
		"a write after the death":          {"a=4 a=5", admin.FailoverWorks},
		"the same nodes keep failing":      {"a=4 a=5 b=- c=- a=5", admin.FailoverWorks},
		"then the leader fails":            {"a=4 a=5 a=-", admin.FailoverLost},
		"a node returns, and fails again":  {"a=4 a=5 b=5 b=-", admin.FailoverLost},
		"a follower applies older writes":  {"b=1 a=- b=1 b=2", admin.FailoverLost},
		"an idle leader outlasts its sync": {"a=3 wait a=3", admin.FailoverWorks},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := afterZooKeeperAnswers(past + tt.answers)
			loss := predict.Lose(s)
			if got := s.Failover(); got.State != tt.want || loss.Quorum.Holds() != (tt.want == admin.FailoverWorks) {
				t.Errorf("%s: %+v, quorum %+v", name, got, loss.Quorum)
			}
			leader := admin.Missing{ID: -1, Address: "a:2181"}
			if s.Without(leader).Failover().State != admin.FailoverLost || predict.Lose(s, leader).Quorum.Holds() {
				t.Errorf("%s: the quorum survives its last node that answers", name)
			}
		})
	}
}

// afterZooKeeperAnswers returns the state of the ensemble a, b and c, of which a leads. It needs a fake clock.
func afterZooKeeperAnswers(answers string) *admin.Snapshot {
	w := newWorld(kclient.Config{Bootstrap: []string{"broker:9092"}, ZooKeeper: "a,b,c"})
	w.zookeeper.isNamedByUser = false // these are all of its nodes
	w.quorum.controller = 1
	roles := map[string]string{"a": "leader", "b": "follower"}
	for answer := range strings.FieldsSeq(answers) {
		time.Sleep(100 * time.Millisecond)
		host, value, isAnswer := strings.Cut(answer, "=")
		if !isAnswer {
			time.Sleep(time.Minute)
			continue
		}
		zxid, err := strconv.ParseInt(value, 10, 64)
		c := admin.Coordinator{Address: host + ":2181", Role: roles[host], Zxid: zxid, Answered: time.Now()}
		w.applyCoordinator(c.Address, c, err)
	}
	return w.snapshot(time.Now())
}
