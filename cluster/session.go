package cluster

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A TimedSetting is a property with its value in each timing profile.
type TimedSetting struct{ Key, Brisk, Apache string }

// In returns the value in a timing profile.
func (s TimedSetting) In(t Timing) string {
	if t == Apache {
		return s.Apache
	}
	return s.Brisk
}

// Default returns Apache's value of a setting in milliseconds.
func (s TimedSetting) Default() time.Duration {
	millis, _ := strconv.Atoi(s.Apache) // a constant
	return time.Duration(millis) * time.Millisecond
}

// DefaultSession returns how long a cluster with Apache's defaults waits for a silent broker.
func DefaultSession(mode Metadata) time.Duration {
	if mode == KRaft {
		return KRaftSession.Default()
	}
	return ZooKeeperSession.Default()
}

// The properties that determine how long a cluster waits for a silent broker, in milliseconds.
var (
	// ZooKeeperSession is the timeout that a broker asks for. A ZooKeeper node grants at least two ticks, and at most MaxZooKeeperSession.
	ZooKeeperSession    = TimedSetting{"zookeeper.session.timeout.ms", "2000", "18000"}
	ZooKeeperTick       = TimedSetting{"tickTime", "200", "2000"}
	MaxZooKeeperSession = TimedSetting{"maxSessionTimeout", "10000", "40000"}
	// KRaftSession is a property of the controllers. That of a broker has no effect on its session.
	KRaftSession = TimedSetting{"broker.session.timeout.ms", "2000", "9000"}
)

// Other properties that determine how long clients wait after a fault, in milliseconds.
var (
	ReplicaLag     = TimedSetting{"replica.lag.time.max.ms", "3000", "30000"}
	FirstRebalance = TimedSetting{"group.initial.rebalance.delay.ms", "100", "3000"}
	QuorumFetch    = TimedSetting{"controller.quorum.fetch.timeout.ms", "2000", "2000"}
)

// Session returns how long ZooKeeper or the KRaft controller waits for a silent broker. It returns 0 if that is unknown, for example
// because it depends on which controller is active.
func (s *Spec) Session(broker Node) time.Duration {
	possible := s.possibleSessions(broker)
	_, otherEnsemble := s.SettingsOf(broker)["zookeeper.connect"]
	if len(slices.Compact(possible)) != 1 || otherEnsemble {
		return 0
	}
	return possible[0]
}

// LongestSession returns the longest time for which the cluster may wait for one of these brokers.
func (s *Spec) LongestSession(brokers ...Node) time.Duration {
	longest := time.Duration(0)
	for _, broker := range brokers {
		for _, session := range s.possibleSessions(broker) {
			longest = max(longest, session)
		}
	}
	return longest
}

// possibleSessions returns a broker's session timeout with each controller or ZooKeeper node.
func (s *Spec) possibleSessions(broker Node) (all []time.Duration) {
	if s.Metadata() == KRaft {
		for _, controller := range s.Voters() {
			all = append(all, s.millisOf(controller, KRaftSession))
		}
		return all
	}
	asked := s.millisOf(broker, ZooKeeperSession)
	for _, n := range s.Role(Coordinator) {
		tick := s.millisOf(n, ZooKeeperTick)
		least := cmp.Or(s.millisOf(n, TimedSetting{Key: "minSessionTimeout"}), 2*tick)
		most := cmp.Or(s.millisOf(n, MaxZooKeeperSession), 20*tick)
		all = append(all, min(max(asked, least), most))
	}
	return all
}

// replicaLag returns the time that all brokers wait for a follower, or 0 if that is unknown or differs.
func (s *Spec) replicaLag() time.Duration {
	var all []time.Duration
	for _, broker := range s.Role(Broker) {
		all = append(all, s.millisOf(broker, ReplicaLag))
	}

	if len(slices.Compact(all)) != 1 || s.Attached != nil {
		return 0
	}
	return all[0]
}

// CompareTimeouts reports whether a local cluster waits less or more than one with a profile: for a silent broker, for a follower, or
// before the first rebalance.
func (s *Spec) CompareTimeouts(t Timing) (isShorter, isLonger bool) {
	profile := *s
	profile.Timing, profile.Settings = t, nil
	compare := func(has, usual time.Duration) {
		isShorter, isLonger = isShorter || has < usual, isLonger || has > usual
	}
	for _, broker := range s.Role(Broker) {
		compare(s.LongestSession(broker), profile.LongestSession(broker))
		compare(s.millisOf(broker, ReplicaLag), profile.millisOf(broker, ReplicaLag))
		compare(s.millisOf(broker, FirstRebalance), profile.millisOf(broker, FirstRebalance))
	}
	return isShorter, isLonger
}

// millisOf returns the value of a property for a node. It returns 0 for a value that is not a positive number, such as ZooKeeper's -1.
func (s *Spec) millisOf(n Node, setting TimedSetting) time.Duration {
	text, set := s.SettingsOf(n)[setting.Key]
	if !set {
		text = setting.In(s.Timing)
	}
	millis, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	if err != nil || millis < 0 {
		return 0
	}
	return time.Duration(millis) * time.Millisecond
}

// SessionOf returns the longest session timeout of the brokers among these nodes, or 0 if that of any is unknown.
func SessionOf(nodes []NodeStatus) time.Duration {
	longest := time.Duration(0)
	for _, n := range nodes {
		if n.Role != Broker {
			continue
		}
		if n.Session == 0 {
			return 0
		}
		longest = max(longest, n.Session)
	}
	return longest
}
