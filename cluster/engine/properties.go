package engine

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/host"
	javaproperties "kdrill/internal/properties"
)

// properties is a configuration file. It has the settings in the order in which they were first set.
type properties struct {
	keys   []string
	values map[string]string
}

func (p *properties) set(key, format string, args ...any) {
	if p.values == nil {
		p.values = map[string]string{}
	}
	if _, again := p.values[key]; !again {
		p.keys = append(p.keys, key)
	}
	p.values[key] = fmt.Sprintf(format, args...)
}

// override sets the user's settings.
func (p *properties) override(settings map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		p.set(key, "%s", settings[key])
	}
}

func (p *properties) String() string {
	entries := make([]javaproperties.Entry, len(p.keys))
	for i, key := range p.keys {
		entries[i] = javaproperties.Entry{Key: key, Value: p.values[key]}
	}
	const header = "# Written by kdrill at every start of the node: put changes under settings: in " + cluster.SpecFile + ".\n"
	return header + string(javaproperties.Format(entries))
}

func brokerConfig(s *cluster.Spec, n cluster.Node, folder string) *properties {
	p := &properties{}
	p.set("broker.id", "%d", n.ID)
	p.set("listeners", "PLAINTEXT://%s", n.Address())
	p.set("log.dirs", "%s", filepath.Join(folder, "data"))
	p.set("zookeeper.connect", "%s", strings.Join(s.PeerAddresses(s.Role(cluster.Coordinator)), ","))
	setReplication(p, s)
	for _, t := range brokerTiming {
		p.set(t.key, "%s", t.in(s.Timing))
	}
	if !cluster.IsApache(s.NodeEngine(n)) {
		for _, t := range consumerGroups {
			p.set(t.key, "%s", t.in(s.Timing))
		}
		setGroupTiming(p, s, "consumer")
	}
	p.override(s.SettingsOf(n))
	addListeners(p, s, n)
	return p
}

func setGroupTiming(p *properties, s *cluster.Spec, protocols ...string) {
	for _, protocol := range protocols {
		for _, t := range groupTiming {
			p.set("group."+protocol+"."+t.key, "%s", t.in(s.Timing))
		}
	}
}

// setReplication sets replication factors of 3, or fewer if there are not enough brokers.
func setReplication(p *properties, s *cluster.Spec) {
	copies := min(3, len(s.Role(cluster.Broker)))
	p.set("default.replication.factor", "%d", copies)
	p.set("min.insync.replicas", "1")
	p.set("offsets.topic.replication.factor", "%d", copies)
	p.set("transaction.state.log.replication.factor", "%d", copies)
	p.set("transaction.state.log.min.isr", "%d", min(2, copies))
	if s.Metadata() == cluster.KRaft { // share groups do not work until their topic exists
		p.set("share.coordinator.state.topic.replication.factor", "%d", copies)
		p.set("share.coordinator.state.topic.min.isr", "%d", min(2, copies))
	}
}

func coordinatorConfig(s *cluster.Spec, n cluster.Node, folder string) *properties {
	p := &properties{}
	for _, t := range coordinatorTiming {
		p.set(t.key, "%s", t.in(s.Timing))
	}
	p.set("dataDir", "%s", filepath.Join(folder, "data"))
	p.set("clientPort", "%d", n.Port)
	p.set("clientPortAddress", host.Loopback)
	p.set("maxClientCnxns", "0") // no limit: all clients have the same address
	p.set("admin.enableServer", "false")
	p.set("admin.serverPort", "%d", cluster.AdminPort+n.Offset()) // for a user who enables it
	p.set("4lw.commands.whitelist", "ruok, srvr, stat, mntr, cons, dump, wchs")
	if members := s.Role(cluster.Coordinator); len(members) > 1 {
		for _, m := range members {
			p.set(fmt.Sprintf("server.%d", m.ID), "%s:%d:%d", host.Loopback, m.Quorum, m.Election)
		}
	}
	p.override(s.SettingsOf(n))
	return p
}
