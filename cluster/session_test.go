package cluster

import (
	"strings"
	"testing"
	"time"
)

func TestSessionIsTheOneInForce(t *testing.T) {
	zooKeeper := func(timing Timing) Spec { return NewSpec("trial", 3, 3, timing) }
	kraft := func(timing Timing) Spec { return NewKRaftSpec("trial", 3, 3, timing) }
	combined := func(timing Timing) Spec { return NewKRaftSpec("trial", 0, 4, timing) }
	tests := []struct {
		name           string
		spec           Spec
		set            string
		known, longest time.Duration // in seconds, for broker-2
	}{
		{"brisk", zooKeeper(Brisk), "", 2, 2},
		{"Apache's timing", zooKeeper(Apache), "", 18, 18},
		{"the broker's own", zooKeeper(Brisk), "broker.zookeeper.session.timeout.ms=4000 broker-2.zookeeper.session.timeout.ms=7000", 7, 7},
		{"more than ZooKeeper grants", zooKeeper(Brisk), "broker.zookeeper.session.timeout.ms=30000", 10, 10},
		{"less than two ticks", zooKeeper(Brisk), "coordinator.tickTime=3000", 6, 6},
		{"ZooKeeper's minimum", zooKeeper(Brisk), "coordinator.minSessionTimeout=5000", 5, 5},
		{"twenty ticks", zooKeeper(Apache), "coordinator.tickTime=400 coordinator.maxSessionTimeout=-1", 8, 8},
		{"ZooKeeper nodes differ", zooKeeper(Brisk), "coordinator-2.minSessionTimeout=5000", 0, 5},
		{"another ensemble", zooKeeper(Brisk), "broker.zookeeper.connect=127.0.0.1:26181", 0, 2},
		{"KRaft with Apache's timing", kraft(Apache), "", 9, 9},
		{"the controllers decide", kraft(Brisk), "controller.broker.session.timeout.ms=9000", 9, 9},
		{"a broker does not", kraft(Brisk), "broker.broker.session.timeout.ms=9000", 2, 2},
		{"brokers that are controllers do", combined(Brisk), "broker.broker.session.timeout.ms=7000", 7, 7},
		{"the fourth broker is no controller", combined(Brisk), "broker-4.broker.session.timeout.ms=7000", 2, 2},
		{"controllers differ", combined(Brisk), "broker-3.broker.session.timeout.ms=7000", 0, 7},
	}
	for _, test := range tests {
		s := test.spec
		var err error
		if s.Settings, err = ParseSettings(strings.Fields(test.set)); err != nil {
			t.Fatal(err)
		}
		broker, _ := s.Node("broker-2")
		status := Describe(&s, t.TempDir(), nil)
		described, _ := status.Node("broker-2")
		if longest := s.LongestSession(broker); described.Session != test.known*time.Second || longest != test.longest*time.Second {
			t.Errorf("%s: %v, at most %v; want %d s, at most %d s", test.name, described.Session, longest, test.known, test.longest)
		}
	}
}

func TestOneTimeoutMakesAClusterDifferFromItsProfile(t *testing.T) {
	for lag, want := range map[string][2]bool{"3000": {true, false}, "30000": {false, false}, "90000": {false, true}} {
		s := NewSpec("shop", 1, 2, Apache)
		s.Settings = Settings{"broker-1": {ReplicaLag.Key: lag}}
		if isShorter, isLonger := s.CompareTimeouts(Apache); [2]bool{isShorter, isLonger} != want {
			t.Errorf("a lag of %s ms: shorter %t, longer %t", lag, isShorter, isLonger)
		}
	}
}
