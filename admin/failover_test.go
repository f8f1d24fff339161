package admin_test

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/internal/sample"
	"kdrill/admin/predict"
	"kdrill/admin/values/zkstate"
)

func TestOnlyAWorkingQuorumPromisesALeader(t *testing.T) {
	unseen := func(s *admin.Snapshot) {
		s.Coordinators = nil
		s.Watching = false
	}
	answered := func(ago time.Duration) func(*admin.Snapshot) {
		return func(s *admin.Snapshot) { s.ZooKeeperAnswered = s.At.Add(-ago) }
	}
	leaderless := func(d time.Duration) func(*admin.Snapshot) {
		return func(s *admin.Snapshot) {
			s.Mode = admin.ModeKRaft
			s.Controller = -1
			s.LeaderlessSince = s.At.Add(-d)
		}
	}
	oneNamed := func(c admin.Coordinator) func(*admin.Snapshot) {
		return func(s *admin.Snapshot) {
			s.Coordinators = []admin.Coordinator{c}
			s.EnsemblePartial = true
		}
	}
	for name, tt := range map[string]struct {
		change       func(*admin.Snapshot)
		level        health.Level
		led, follows predict.Fate
	}{
		"nothing shows ZooKeeper":   {unseen, health.Healthy, predict.FateUnknown, predict.FateUnknown},
		"a broker has just used it": {answered(time.Second), health.Healthy, predict.MovesLeader, predict.LosesFollower},
		"a broker used it long ago": {answered(time.Hour), health.Healthy, predict.FateUnknown, predict.FateUnknown},
		"it is suspected": {
			func(s *admin.Snapshot) { s.ZooKeeperSuspected = true }, health.Broken, predict.GoesOffline, predict.StopsWrites,
		},
		"the named node follows": {
			oneNamed(admin.Coordinator{Role: "follower", Answered: sample.Base}),
			health.Healthy, predict.MovesLeader, predict.LosesFollower,
		},
		"the named node is dead": {
			oneNamed(admin.Coordinator{Error: "refuses connections"}), health.Degraded, predict.FateUnknown, predict.FateUnknown,
		},
		"the named node is alone": {
			oneNamed(admin.Coordinator{Error: admin.NoQuorum}), health.Broken, predict.GoesOffline, predict.StopsWrites,
		},
		"controllers may be electing": {leaderless(3 * time.Second), health.Degraded, predict.FateUnknown, predict.FateUnknown},
		"controllers stay silent":     {leaderless(time.Minute), health.Broken, predict.GoesOffline, predict.StopsWrites},
	} {
		s := sample.Later(unseen)
		tt.change(s)
		if h := health.Check(s); h.Level != tt.level {
			t.Errorf("%s: %+v, want %s", name, h, tt.level)
		}
		loss := predict.Lose(s, admin.Missing{ID: 1})
		led := loss.Effect(s.Topics[0], sample.Partition(s, 0))
		follows := loss.Effect(s.Topics[0], sample.Partition(s, 1))
		if led.Fate != tt.led || follows.Fate != tt.follows || (led.Leader >= 0) != (tt.led == predict.MovesLeader) {
			t.Errorf("%s: as a leader %+v, as a follower %+v", name, led, follows)
		}
	}
}

func TestASilentZooKeeperIsOnlyHealthyIfABrokerHasReadFromIt(t *testing.T) {
	s := sample.Three()
	s.Watching = false
	s.Coordinators = nil
	s.ConfigsSkipped = true
	s.FoundZooKeeper = zkstate.Found{Address: "z1:2181", State: zkstate.FoundSilent}
	if h := health.Check(s); h.Level != health.Unjudged {
		t.Errorf("without an answer: %+v", h)
	}
	s.ZooKeeperAnswered = s.At
	if h := health.Check(s); h.Level != health.Healthy {
		t.Errorf("behind a firewall: %+v", h)
	}
}

func TestAZooKeeperNodeHasNotFailedBeforeItsFirstResponse(t *testing.T) {
	s := sample.Three()
	s.Watching = false
	serving := admin.Coordinator{Role: "follower", Answered: s.At}
	failed := admin.Coordinator{Error: "refuses connections"}
	for _, c := range []struct {
		nodes []admin.Coordinator
		level health.Level
	}{
		{[]admin.Coordinator{serving, {}, {}}, health.Healthy},
		{[]admin.Coordinator{failed, {}, {}}, health.Degraded},
		{[]admin.Coordinator{serving, failed, {}}, health.Degraded},
		{[]admin.Coordinator{failed, failed, {}}, health.Broken},
	} {
		s.Coordinators = c.nodes
		if h := health.Check(s); h.Level != c.level || s.Failover().IsOutage() != (c.level == health.Broken) {
			t.Errorf("%+v: %+v, %+v", c.nodes, h, s.Failover())
		}
	}
}
