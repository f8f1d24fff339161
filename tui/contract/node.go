package contract

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/themes"
)

// Node combines what the supervisor and the cluster know about a node.
type Node struct {
	Name        string
	Coordinator bool  // any node that is no broker
	ID          int32 // broker id, -1 for coordinators
	Address     string
	Rack        string
	State       string // in sync, paused, exited by signal 9 …
	Look        themes.Role
	Role        string // controller, leader, follower; empty otherwise
	PID         int
	Up          time.Duration // 0 while it does not run, or unknown
	RSS         int64
	Restarts    int
	LogBytes    int64   // -1 unknown
	Leads       int     // partitions
	Holds       int     // replicas
	In          float64 // records appended per second to what it leads, -1 unknown
	Rated       int     // the partitions whose rates In counts
	DiskShare   float64 // the used part of its fullest disk, from 0 to 1; 0 unknown
	Session     time.Duration
	Problem     string    // one sentence, empty if there is none
	Quorum      string    // KRaft: how it takes part in the quorum, one line
	Answered    time.Time // its last answer, zero never
}

// ShowNode opens the nodes, with the cursor on one of them.
type ShowNode struct{ Name string }

// loadsWithOwnRates leaves the records of internal topics out of the rates, as the lists of topics do.
func loadsWithOwnRates(s *admin.Snapshot) map[int32]admin.Load {
	loads := maps.Clone(s.Loads())
	for id, internal := range admin.SumOf(health.InternalTopics(s)).By {
		load := loads[id]
		load.PerSecond = max(load.PerSecond-internal.PerSecond, 0)
		if load.Leads > internal.Leads { // the rates of internal partitions say nothing about the others
			load.Rated -= internal.Rated
		}
		loads[id] = load
	}
	return loads
}

// Nodes returns all nodes: brokers by id, then the others.
func Nodes(d Data) []Node {
	var nodes []Node
	known := map[string]bool{}
	var held map[int32]admin.Load
	if d.Snapshot != nil {
		held = loadsWithOwnRates(d.Snapshot)
	}
	if d.Status != nil {
		for _, n := range d.Status.Nodes {
			nodes = append(nodes, supervised(d, n, held))
			known[n.Name] = true
		}
	}
	if d.Snapshot == nil {
		return nodes
	}
	for i := range d.Snapshot.Brokers {
		b := &d.Snapshot.Brokers[i]
		if known[admin.NodeName(b.ID)] {
			continue
		}
		n := Node{
			Name: admin.NodeName(b.ID), ID: b.ID, Quorum: phrases.Standing(d.Snapshot, b.ID),
			Address: b.Address(),
		}
		n.fromBroker(d, b, held)
		nodes = append(nodes, n)
	}
	if len(known) == 0 {
		kraft := d.Snapshot.Mode == admin.ModeKRaft
		for i, c := range slices.Concat(d.Snapshot.Coordinators, d.Snapshot.Observers) {
			if kraft && isBroker(d.Snapshot, c.ID) {
				continue
			}
			n := Node{Name: "coordinator-" + strconv.Itoa(i+1), Coordinator: true, ID: -1, Address: c.Address, LogBytes: -1}
			if kraft {
				n.Name, n.Quorum = KRaftName(d, c), phrases.Standing(d.Snapshot, c.ID)
			}
			n.fromCoordinator(c)
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// KRaftName returns the name of a member of the KRaft quorum: the supervisor's name, or its role and id. An observer that is no registered broker
// may be a controller without a vote.
func KRaftName(d Data, c admin.Coordinator) string {
	if d.Status != nil {
		for _, n := range d.Status.Nodes {
			if n.ID == int(c.ID) && n.Role.Member() {
				return n.Name
			}
		}
	}
	if c.Role == "observer" && !isBroker(d.Snapshot, c.ID) {
		return fmt.Sprintf("observer-%d", c.ID)
	}
	return d.Snapshot.NameOf(c.ID)
}

// isBroker reports whether a controller is a broker, too.
func isBroker(s *admin.Snapshot, id int32) bool {
	_, is := s.Broker(id)
	return is
}

// leadsPausedPartitions reports whether the only fault of a broker is the pause of followers that have become leaders.
func leadsPausedPartitions(d Data, s cluster.NodeStatus) bool {
	if d.Snapshot == nil || len(s.PausedFollowers) == 0 {
		return false
	}
	for _, paused := range fault.PausedFollowers(s) {
		if p, exists := d.Snapshot.Partition(paused.Partition); !exists || p.Leader != int32(s.ID) {
			return false
		}
	}
	s.PausedFollowers = nil
	return fault.Impairment(d.Status, s) == ""
}

func supervised(d Data, s cluster.NodeStatus, held map[int32]admin.Load) Node {
	n := Node{
		Name: s.Name, ID: int32(s.ID), Address: s.Address, PID: s.PID, RSS: s.RSS, Restarts: s.Restarts, LogBytes: -1,
		Session: s.Session, Coordinator: s.Role != cluster.Broker,
	}
	aside := !s.Role.Member()
	if d.Snapshot != nil && !aside {
		n.Quorum = phrases.Standing(d.Snapshot, int32(s.ID))
	}
	if s.PID > 0 && !s.Started.IsZero() {
		n.Up = max(d.Now.Sub(s.Started), time.Second)
	}
	if n.Coordinator {
		n.ID = -1
		n.State, n.Look = "running", themes.Text
		if d.Snapshot != nil && !aside {
			for _, c := range d.Snapshot.Coordinators {
				if c.Address == s.Address || d.Snapshot.Mode == admin.ModeKRaft && int(c.ID) == s.ID {
					n.fromCoordinator(c)
				}
			}
		}
	} else {
		n.State, n.Look = "running", themes.Text
		if d.Snapshot != nil {
			if b, ok := d.Snapshot.Broker(n.ID); ok {
				n.fromBroker(d, b, held)
			} else {
				n.State, n.Look = "not registered", themes.Warn
			}
		}
	}
	if impairment := fault.Impairment(d.Status, s); impairment != "" { // the process still runs
		n.State, n.Look = impairment, themes.Warn
	}
	if leadsPausedPartitions(d, s) {
		n.State = "pause has no effect"
	}
	if s.State != cluster.Serving {
		n.Role = ""
		n.State, n.Look = string(s.State), themes.Warn
		switch s.State {
		case cluster.Exited, cluster.BackOff:
			n.Look = themes.Bad
			if s.Exit == "signal 9" && s.State == cluster.Exited {
				n.State = "killed"
			} else if s.Exit != "" {
				n.State += " " + s.Exit
			}
		case cluster.Stopped:
			n.Look = themes.Dim
		case cluster.Starting:
			if s.Group != "" {
				n.State = "joining its group"
			}
		}
		n.Problem = s.Reason
	}
	if s.Traffic.IsComplete {
		n.State, n.Look, n.Problem = "finished", themes.Dim, ""
	}
	return n
}

// fromBroker adds what the cluster knows about a broker.
func (n *Node) fromBroker(d Data, b *admin.Broker, held map[int32]admin.Load) {
	n.LogBytes, n.Answered = b.LogBytes, b.Answered
	n.Rack = b.Rack
	has := held[b.ID]
	n.Leads, n.Holds, n.In, n.Rated = has.Leads, has.Replicas, has.PerSecond, has.Rated
	if has.Rated == 0 && has.Leads > 0 {
		n.In = -1
	}
	for _, dir := range b.Dirs {
		if dir.Total > 0 {
			n.DiskShare = max(n.DiskShare, 1-float64(dir.Usable)/float64(dir.Total))
		}
	}
	switch {
	case d.Snapshot.Removed(b):
		n.State, n.Look = "removed", themes.Dim
	case b.IsCutOff():
		n.State, n.Look = "cut off", themes.Bad
	case !b.Registered:
		n.State, n.Look = "down", themes.Bad
	case b.Error != "":
		n.State, n.Look, n.Problem = "does not answer", themes.Warn, b.Error
		if d.Snapshot.LoginRefused {
			n.State = "no login"
		}
	case has.Behind > 0 && !d.Snapshot.IsCatchingUp(b.ID):
		n.State, n.Look = OutOfSync.String(), themes.Warn
	case has.Behind > 0:
		n.State, n.Look = CatchingUp.String(), themes.Warn
	default:
		n.State, n.Look = "in sync", themes.Text
	}
	if d.Snapshot.Controller == n.ID {
		n.Role = "controller"
	}
}

func (n *Node) fromCoordinator(c admin.Coordinator) {
	n.Answered = c.Answered
	switch {
	case c.Untold():
		n.State, n.Look, n.Problem = "unknown", themes.Warn, c.Error
	case c.Error == admin.NoQuorum:
		n.State, n.Look, n.Problem = "in a minority", themes.Warn, c.Error
	case c.Error != "":
		n.State, n.Look, n.Problem = "does not answer", themes.Warn, c.Error
	case c.Role == "":
		n.State, n.Look = "not serving", themes.Warn
	default:
		n.State, n.Look, n.Role = "serving", themes.Text, c.Role
	}
}

// Port returns the address, without the host if this is the local machine.
func (n Node) Port() string {
	host, port, err := net.SplitHostPort(n.Address)
	if err == nil && (host == "127.0.0.1" || host == "localhost" || host == "::1" || strings.HasPrefix(host, "127.")) {
		return ":" + port
	}
	return n.Address
}

// RawNode returns everything that is known about a node, nil for an unknown node.
func RawNode(d Data, name string) any {
	all := map[string]any{}
	if n, ok := d.Node(name); ok {
		all["process"] = n
	}
	for _, n := range Nodes(d) {
		if n.Name != name || d.Snapshot == nil {
			continue
		}
		if b, ok := d.Snapshot.Broker(n.ID); ok {
			all["broker"] = b
		}
		for _, c := range d.Snapshot.Coordinators {
			if n.Coordinator && c.Address == n.Address {
				all["coordinator"] = c
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all
}
