package failover

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
)

// Step is a moment of a story.
type Step struct {
	At         time.Time
	Settled    time.Time // by then, the readings have shown its effects, but not those of a later step
	Text       string
	Node       string // whose log explains the step, or ""
	Number, Of int
}

// together is the time within which steps with the same text are one.
const together = 500 * time.Millisecond

// Steps returns the moments at which something happened, beginning with the fault.
func (s *Story) Steps() []Step {
	var all []Step
	for _, f := range s.Faults {
		all = append(all, Step{At: f.Begin(), Text: impact.What(&f), Node: f.Targets[0].Node()})
	}
	for _, e := range s.eventsByTime() {
		mayCause := func(f failure.Fault) bool { return f.MayCause(e) }
		if text := describe(e); text != "" && slices.ContainsFunc(s.Faults, mayCause) {
			all = append(all, Step{At: e.At, Text: text, Node: NodeOf(e)})
		}
	}
	for _, w := range impact.Worst(s.Spans.Waits(s.AsOf)) {
		if !w.Open {
			all = append(all, Step{At: w.End(), Text: w.Client + " can " + w.Does + " again"})
		}
	}
	slices.SortStableFunc(all[1:], func(a, b Step) int { return a.At.Compare(b.At) })
	var steps []Step
	next := map[string]time.Time{}
	for _, step := range slices.Backward(all) {
		if later, has := next[step.Text]; !has || later.Sub(step.At) > together {
			steps = append(steps, step)
		}
		next[step.Text] = step.At
	}
	slices.Reverse(steps)
	for i := range steps {
		steps[i].Number = i + 1
		steps[i].Of = len(steps)
		steps[i].Settled = settled(steps[i:])
	}
	return steps
}

// settled returns [Step.Settled] for the first of some steps. A poll shows a change later than the event that dates it.
func settled(steps []Step) time.Time {
	const minDelay, maxDelay = 50 * time.Millisecond, 300 * time.Millisecond
	at := steps[0].At
	later := slices.IndexFunc(steps, func(s Step) bool { return s.At.Sub(at) > minDelay })
	if later < 0 {
		return at.Add(maxDelay)
	}
	return at.Add(min(max(steps[later].At.Sub(at)/2, minDelay), maxDelay))
}

// describe returns the text of an event's step, or "" if it is none.
func describe(e admin.Event) string {
	switch e.Kind() {
	case admin.KindSession:
		return "session of " + e.Subject + " ends"
	case admin.KindController:
		return "the controller is now " + e.Next()
	case admin.KindZooKeeperLeader:
		return "the leader of ZooKeeper is now " + e.Next()
	case admin.KindOffline:
		return "partitions lose their leader"
	case admin.KindLeader:
		return "partitions get new leaders"
	case admin.KindISR:
		if before, after := e.ISRs(); len(after) > len(before) {
			return "replicas are in sync again"
		}
		return "replicas leave the ISR"
	case admin.KindStarted, admin.KindResumed, admin.KindHealed, admin.KindJoined, admin.KindRecovered:
		if e.Rebalance() != "" {
			return "the group has rebalanced"
		}
		return e.Subject + " has " + e.Kind()
	}
	return ""
}

// Rewind returns the cluster at a step: its members, leaders and ISRs. now and status are those of the story's end; status may be nil.
func (s *Story) Rewind(to Step, now *admin.Snapshot, status *cluster.Status) (*admin.Snapshot, *cluster.Status) {
	then := *now
	then.Brokers = slices.Clone(now.Brokers)
	then.Topics = slices.Clone(now.Topics)
	then.Judgement = admin.Judgement{}
	copied := map[string]*admin.Topic{}
	for _, e := range slices.Backward(s.eventsByTime()) {
		if e.At.After(to.At) {
			undo(&then, e, copied)
		}
	}
	for _, t := range copied {
		t.Seal()
	}
	then.Sum = admin.SumOf(then.Topics)
	if status == nil {
		return &then, nil
	}
	earlier := *status
	earlier.Nodes = slices.Clone(status.Nodes)
	for i := range earlier.Nodes {
		earlier.Nodes[i].PausedFollowers = nil // each pause has a span
		for _, t := range slices.Backward(failure.TargetsOf(s.Faults)) {
			if t.Node() == earlier.Nodes[i].Name {
				rewindNode(&earlier.Nodes[i], t, s.Spans, to.At)
			}
		}
	}
	return then.Without(fault.Missing(&earlier)...), &earlier
}

// rewindNode gives a node the state that a fault had caused at a time. The process fails a moment after the event of its fault.
func rewindNode(n *cluster.NodeStatus, t *failure.Target, spans failure.Spans, at time.Time) {
	if at.Before(t.Event.At) {
		n.State, n.Hurt = cluster.Serving, false
		return
	}

	own := spans.Where(func(s *failure.Span) bool { return s.Cause == t.Key() }).In(failure.Harmed...).During(at, time.Time{})
	switch {
	case len(own) == 0:
	case own[0].State == failure.Paused:
		n.State = cluster.Paused
	case own[0].State == failure.NotFetching && len(t.Followed) == 0:
		n.PausedFollowers = append(n.PausedFollowers, cluster.ReplicationPause{Since: t.Event.At})
	case own[0].State == failure.NotFetching:
		for _, partition := range t.Followed {
			n.PausedFollowers = append(n.PausedFollowers, cluster.ReplicationPause{Partition: partition, Since: t.Event.At})
		}
	case own[0].State == failure.Dead:
		n.State, n.PID = cluster.Exited, 0
		rewindExit(n, cluster.VerbOf(t.Event))
	}
}

// rewindExit restores how a node has ended, which its later start has overwritten.
func rewindExit(n *cluster.NodeStatus, verb cluster.Verb) {
	if verb == cluster.Kill {
		n.Exit = "signal 9"
	}
	if verb == cluster.Stop || verb == cluster.Restart {
		n.State = cluster.Stopped
	}
}

func undo(s *admin.Snapshot, e admin.Event, copied map[string]*admin.Topic) {
	switch e.Kind() {
	case admin.KindSession, admin.KindJoined:
		if b, ok := s.Broker(e.Broker()); ok {
			b.Registered = e.Kind() == admin.KindSession
			b.Error = ""
		}
	case admin.KindController:
		if s.Mode != admin.ModeKRaft {
			s.Controller, _ = e.Leaders()
		}
	case admin.KindLeader, admin.KindOffline:
		editable(s, e.Subject, copied).Leader, _ = e.Leaders()
	case admin.KindISR:
		editable(s, e.Subject, copied).ISR, _ = e.ISRs()
	}
}

// editable returns a partition that no other snapshot shares. For a deleted partition, changes have no effect.
func editable(s *admin.Snapshot, name string, copied map[string]*admin.Topic) *admin.Partition {
	at, _ := admin.ParsePartition(name)
	if _, exists := s.Partition(at); !exists {
		return &admin.Partition{}
	}
	if copied[at.Topic] == nil {
		i, _ := slices.BinarySearchFunc(s.Topics, at.Topic, admin.ByName)
		t := *s.Topics[i]
		t.Seal()
		s.Topics[i] = t.Open()
		copied[at.Topic] = s.Topics[i]
	}
	return &copied[at.Topic].Partitions[at.Partition]
}
