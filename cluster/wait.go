package cluster

import (
	"time"

	"kdrill/cluster/host"
)

// briskSession is the session timeout of brokers with brisk timing, on every engine. After the death of a broker, its partitions have no leader for this
// time.
const briskSession = 2 * time.Second

// grace returns how long an embedded node may take to stop before it is killed. This is enough for a controlled shutdown with all its retries.
func (t Timing) grace() time.Duration {
	if t == Apache {
		return 30 * time.Second
	}
	return 8 * time.Second
}

// Grace returns how long a node may take to stop before it is killed. JVMs get more time.
func (s *Spec) Grace() time.Duration {
	grace := s.Timing.grace()
	if s.RunsApache() {
		grace = max(grace, 20*time.Second)
	}
	return grace
}

// GraceOf is [Spec.Grace] for one node. A user's program gets as much time as in production.
func (s *Spec) GraceOf(node string) time.Duration {
	if s.Settings[node][RunSetting] != "" {
		return host.ProgramGrace
	}
	return s.Grace()
}

// Session returns the session timeout of a broker: how long ZooKeeper or the KRaft controller waits for a silent broker.
func (s *Spec) Session(n Node) time.Duration {
	key := map[Metadata]string{ZooKeeper: "zookeeper.session.timeout.ms", KRaft: "broker.session.timeout.ms"}[s.Metadata()]
	if millis, err := time.ParseDuration(s.SettingsOf(n)[key] + "ms"); err == nil {
		return millis
	}
	switch {
	case s.Timing == Brisk:
		return briskSession
	case s.Metadata() == KRaft:
		return 9 * time.Second
	}
	return 18 * time.Second
}
