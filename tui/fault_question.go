package tui

import (
	"slices"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// faultQuestion is the question before a fault. It leaves the cards in view, which show its prediction. A pause has several
// options, each with its own consequences.
type faultQuestion struct {
	options  []*faultOption
	selected int
}

type faultOption struct {
	*ui.Confirm
	name      string    // for the choice between several
	intro     []ui.Line // above the facts
	order     cluster.Order
	plan      fault.ChangePlan
	shown     fault.Question
	predicted *contract.Prediction
}

func (q *faultQuestion) current() *faultOption { return q.options[q.selected] }

// Update implements ui.Updater.
func (q *faultQuestion) Update(msg tea.Msg) {
	for _, o := range q.options {
		o.Update(msg)
	}
}

// Press implements ui.Overlay.
func (q *faultQuestion) Press(k tea.KeyPressMsg) (bool, []ui.Request) {
	steps := map[string]int{"down": 1, "space": 1, "j": 1, "up": -1, "k": -1}
	if n := len(q.options); n > 1 && steps[k.String()] != 0 {
		q.selected = (q.selected + steps[k.String()] + n) % n
		return false, nil
	}
	return q.current().Press(k)
}

// Scroll implements ui.Scroller.
func (q *faultQuestion) Scroll(lines int) { q.current().Scroll(lines) }

// Keys implements ui.Overlay.
func (q *faultQuestion) Keys() []ui.Key {
	if len(q.options) == 1 {
		return q.current().Keys()
	}
	return append([]ui.Key{{Keys: "down", Hint: "switch option", Own: true}}, q.current().Keys()...)
}

// Box implements ui.Overlay.
func (q *faultQuestion) Box(a ui.Area) ui.Box {
	shown := q.current()
	shown.Intro = shown.intro
	if len(q.options) > 1 {
		shown.Intro = append(q.optionLines(), shown.intro...)
	}

	box := shown.Box(a)
	box.Keys = q.Keys()
	box.Low = true
	return box
}

func (q *faultQuestion) optionLines() (lines []ui.Line) {
	for i, o := range q.options {
		line := ui.Styled(themes.Dim, themes.InSync+" "+o.name)
		if i == q.selected {
			line = ui.Styled(themes.Accent, themes.Leader+" ").Strong(o.name)
		}
		lines = append(lines, line)
	}
	return lines
}

// pauseChoice has the two ways to pause one broker.
type pauseChoice struct {
	follower, process cluster.Order // follower has no verb if the broker cannot fail as a follower alone
	name              string        // of follower
	note              string        // why only the replication cannot be paused
}

// choosePause returns the choice for an order, and whether it pauses one running broker.
func choosePause(o cluster.Order, d *contract.Data) (c pauseChoice, ok bool) {
	if o.Verb != cluster.Pause && o.Verb != cluster.PauseReplication || len(o.Nodes) != 1 {
		return c, false
	}
	n, _ := d.Node(o.Nodes[0])
	if n.Role != cluster.Broker || n.State != cluster.Serving {
		return c, false
	}

	c.process = o
	c.process.Verb = cluster.Pause
	c.process.Extent = cluster.Extent{}
	err := d.Status.Possible(cluster.PauseReplication, n)
	switch {
	case err == nil:
		c.follower = cluster.Order{Verb: cluster.PauseReplication, Nodes: o.Nodes, Extent: o.Extent, By: o.By}
		c.name = "replication only: the broker still serves clients"
	case n.IsRemote() && o.Verb == cluster.Pause:
	case n.IsRemote():
		c.note = "Only kdrill's own brokers can pause their replication alone."
	case n.Engine == cluster.Embedded:
		c.note = human.Capital(err.Error()) + "."
	case d.Status.HasLinks():
		c.follower = cluster.Order{Verb: cluster.Cut, Nodes: o.Nodes, Extent: cluster.Extent{Peers: leadersOf(o, d.Snapshot)}, By: o.By}
		c.name = "cut it from its leaders instead"
		c.note = cluster.ApacheCannotPause + ". A leader drops a cut-off follower only when records arrive."
	default:
		c.note = cluster.ApacheCannotPause + ". " + cluster.CutNeedsLinks + "."
	}
	return c, true
}

// pauseOption is one way to pause, with its name in the question.
type pauseOption struct {
	order      cluster.Order
	name, note string
}

// pauseOptions returns the ways to pause a broker. For one partition, they are each follower, and then the processes of the ordered
// follower and of the leader.
func pauseOptions(o cluster.Order, choice pauseChoice, d *contract.Data) (all []pauseOption) {
	const whole = "whole process (SIGSTOP)"
	var p *admin.Partition
	if len(o.Extent.Partitions) == 1 && d.Snapshot != nil {
		at, _ := admin.ParsePartition(o.Extent.Partitions[0])
		p, _ = d.Snapshot.Partition(at)
	}
	if id := admin.ParseBroker(o.Nodes[0]); p == nil || id == p.Leader || !slices.Contains(p.Replicas, id) {
		return []pauseOption{{choice.follower, choice.name, choice.note}, {choice.process, whole, choice.note}}
	}

	var processes []pauseOption
	var leader pauseOption
	for _, id := range p.Replicas {
		other, name := o, admin.NodeName(id)
		other.Nodes, other.Words = []string{name}, nil
		c, runs := choosePause(other, d)
		switch follower := "follower " + name + ", "; {
		case !runs:
		case id == p.Leader:
			leader = pauseOption{c.process, "leader " + name + ", " + whole, ""}
		case name == o.Nodes[0]:
			all = slices.Insert(all, 0, pauseOption{choice.follower, follower + c.name, c.note})
			processes = slices.Insert(processes, 0, pauseOption{choice.process, follower + whole, c.note})
		case c.follower.Verb == "":
			processes = append(processes, pauseOption{c.process, follower + whole, c.note})
		default:
			all = append(all, pauseOption{c.follower, follower + c.name, c.note})
		}
	}
	return slices.Concat(all, processes, []pauseOption{leader})
}

// leadersOf returns the leader of an order's only partition, or else all brokers.
func leadersOf(o cluster.Order, s *admin.Snapshot) []string {
	if len(o.Extent.Partitions) == 1 && s != nil {
		at, _ := admin.ParsePartition(o.Extent.Partitions[0])
		if p, exists := s.Partition(at); exists && !p.Offline() {
			return []string{admin.NodeName(p.Leader)}
		}
	}
	return []string{cluster.AllBrokers}
}

// findElected returns a partition whose follower an order pauses, although that broker now leads it.
func findElected(o cluster.Order, s *admin.Snapshot) (admin.TopicPartition, bool) {
	if o.Verb != cluster.PauseReplication || s == nil {
		return admin.TopicPartition{}, false
	}
	for _, name := range o.Extent.Partitions {
		at, _ := admin.ParsePartition(name)
		if p, exists := s.Partition(at); exists && slices.Contains(o.Nodes, admin.NodeName(p.Leader)) {
			return at, true
		}
	}
	return admin.TopicPartition{}, false
}

// predictionOf returns the result of an order, or nil if it does not take running nodes away at once.
func predictionOf(o cluster.Order, d *contract.Data) *contract.Prediction {
	if d.Snapshot == nil || !slices.Contains([]cluster.Verb{cluster.Kill, cluster.Stop, cluster.Pause}, o.Verb) {
		return nil
	}
	lost := cluster.Status{Mode: d.Status.Mode}
	for _, name := range o.Nodes {
		n, _ := d.Node(name)
		n.State = cluster.Exited
		n.PID = 0
		lost.Nodes = append(lost.Nodes, n)
	}
	return &contract.Prediction{Nodes: o.Nodes, Became: fault.Of(o.Verb).Past, Loss: predict.Lose(d.Snapshot, fault.Missing(&lost)...)}
}
