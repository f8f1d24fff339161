package feed

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/majority"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// repair is the part of a fault that lasts. The zero value stands for none.
type repair struct {
	name     string
	isChange bool // of a rolling restart, and no fault
	nodes    []string
	ids      []string // of its faults, if healing the nodes might end others, too
}

func (r repair) describe() string {
	if r.isChange {
		return "restores " + r.name
	}
	return "heals " + r.name
}

// ToPresent is the request to leave an earlier moment.
type ToPresent struct{}

// UndoKey undoes the next fault of the present, from every screen and every moment.
func (f *Feed) UndoKey() ui.Key {
	forbidden := f.Newest().Access.NoFaults
	if shown := f.recorded(); shown != nil && shown.isReplay {
		forbidden = f.data.Access.NoFaults
	}
	key := ui.Key{Keys: "U", Does: "heal the latest fault", Task: ui.Rehearsing, Not: cmp.Or(forbidden, "no fault is open")}
	next := f.nextRepair()
	if next.name == "" || forbidden != "" {
		return key
	}
	var undo contract.Action = contract.Heal{Nodes: next.nodes}
	switch {
	case next.name == admin.Applications:
		undo = contract.HealClients{}
	case len(next.ids) > 0:
		undo = contract.Heal{Nodes: next.ids}
	}
	key.Not = ""
	key.Act = func() []ui.Request { return []ui.Request{ToPresent{}, undo} }
	return key
}

// nextRepair returns the newest fault that lasts. A lost quorum comes first, because no broker can start without it. A stale broker
// waits for the one with all records.
func (f *Feed) nextRepair() repair {
	all := f.lastingFaults()
	if len(all) == 0 {
		return repair{}
	}
	votes := func(name string) bool {
		n, _ := f.Newest().Node(name)
		return fault.Votes(n)
	}
	ofQuorum := slices.IndexFunc(all, func(r repair) bool { return slices.ContainsFunc(r.nodes, votes) })
	s := f.Newest().Snapshot
	isOutage := s != nil && s.Failover().IsOutage() // the voters may run, but be cut off
	if ofQuorum >= 0 && (isOutage || !majority.Holds(fault.CountVoters(f.Newest().Status))) {
		if ofQuorum > 0 {
			all[ofQuorum].name += " first"
		}
		return all[ofQuorum]
	}
	keepsRecords := func(r repair) bool { return len(fault.OrderStarts(f.Newest().Status, s, r.nodes).Losses) == 0 }
	if len(all) > 1 && s != nil && s.Counted().Offline > 0 {
		if i := slices.IndexFunc(all, keepsRecords); i > 0 {
			all[i].name += " first"
			return all[i]
		}
	}
	return all[0]
}

// lastingFaults returns the faults that are not undone, the newest first, and then the harmed nodes, which may have no fault.
func (f *Feed) lastingFaults() (all []repair) {
	faults := f.Newest().Failure().Faults
	for _, command := range slices.Backward(faults) {
		if r := f.repairOf(&command, failure.TargetsOf(faults)); len(r.nodes) > 0 {
			all = append(all, r)
		}
	}
	if s := f.Newest().Status; s != nil && s.Attached == nil {
		for _, n := range s.Nodes {
			isEnding := f.endsMeasurement && n.Role == cluster.Measuring && !n.Demo
			if !isEnding && (isDown(n) || n.IsImpaired()) {
				all = append(all, repair{name: n.Name, nodes: []string{n.Name}})
			}
		}
		all = withStoppedRoll(all, fault.StoppedRoll(s))
	}
	return all
}

// repairOf returns the part of a command that is not undone.
func (f *Feed) repairOf(command *failure.Fault, targets []*failure.Target) (r repair) {
	mayEndOthers := false
	for _, t := range targets {
		switch {
		case !f.lasts(t):
		case command.HasKey(t.Key()):
			r.nodes = append(r.nodes, t.Node())
			r.ids = append(r.ids, t.Event.Fault)
		case t.IsOpen():
			isOfLinks := impact.KindOf(t).Links() // they have two ends
			mayEndOthers = mayEndOthers || isOfLinks || slices.Contains(command.Nodes(), t.Node())
		}
	}
	if !mayEndOthers || !command.IsOpen() || impact.IsMarked(command.Main()) {
		r.ids = nil
	}

	switch {
	case len(r.nodes) == len(command.Nodes()) && command.Main().IsOfFollower:
		r.name = "the follower"
	case len(r.nodes) == len(command.Nodes()):
		r.name = impact.Subject(command)
	case len(r.nodes) > 0:
		r.name = impact.NameNodes(r.nodes)
	}
	return r
}

// withStoppedRoll adds the way back of a roll that has stopped. It replaces the fault of the node that has failed.
func withStoppedRoll(all []repair, changed []string) []repair {
	if len(changed) == 0 {
		return all
	}
	back := repair{name: "the old configuration", isChange: true, nodes: changed}
	isChanged := func(node string) bool { return slices.Contains(changed, node) }
	i := slices.IndexFunc(all, func(r repair) bool { return slices.ContainsFunc(r.nodes, isChanged) })
	if i < 0 {
		return append(all, back)
	}
	all[i] = back
	return all
}

// lasts reports whether a fault is not undone. A group recovers while its consumer stays dead.
func (f *Feed) lasts(t *failure.Target) bool {
	if impact.KindOf(t).KeepsRunning || t.Node() == admin.Applications {
		return t.IsOpen() && !t.IsUndone
	}
	n, isKnown := f.Newest().Node(t.Node())
	return isKnown && isDown(n) && !t.IsOfFollower
}

func isDown(n cluster.NodeStatus) bool {
	return (n.PID == 0 || n.State == cluster.Paused) && !n.Finished()
}
