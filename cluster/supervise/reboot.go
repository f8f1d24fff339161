package supervise

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/host"
)

// hasEndedAtOnce reports whether all processes of the last supervisor have ended with it, as in a reboot.
func (s *Supervisor) hasEndedAtOnce(before cluster.Notes, running []host.Marked) bool {
	isNode := func(m host.Marked) bool { return m.Name != cluster.SupervisorName }
	return s.spec.Attached == nil && before.Nodes != nil && !slices.ContainsFunc(running, isNode)
}

// recordReboot records one stop of the cluster, and returns the notes of a stopped one. No node failed while others served, so there
// was no failover to measure.
func (s *Supervisor) recordReboot(before cluster.Notes) cluster.Notes {
	s.record(admin.Event{Subject: "cluster", Detail: admin.Noted{Kind: admin.KindDown, Note: "at an earlier time, as by a reboot"}})

	after := cluster.Notes{Nodes: map[string]cluster.Life{}, StoppedWriters: before.StoppedWriters}
	for _, m := range s.members {
		if before.Nodes[m.Name].Process.IsZero() {
			continue
		}
		// ZooKeeper restores the sessions of brokers: see [Supervisor.sessionLeft].
		after.Nodes[m.Name] = cluster.Life{State: cluster.Stopped, Since: time.Now(), Exit: &host.Exit{}, Ended: time.Now()}
		if m.Role == cluster.Measuring && s.spec.Settings[m.Name][cluster.DemoSetting] == "" { // the verdict must know of the gap
			s.record(admin.Event{Subject: m.Name, By: cluster.Itself, Detail: admin.Exited{How: host.Exit{}.String()}})
		}
	}
	return after
}
