package records

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// target is the partition on which the keys for faults act.
type target struct {
	partition int32  // while the list follows
	node      string // chosen on the previous screen
}

// noTarget is the partition of a [target] before the first record.
const noTarget = -1

// id returns the partition for faults. While the list follows, it stays the same, because the selected record does not.
func (t *target) id(ses *session.Session, l *list) int32 {
	if len(ses.Partitions) == 1 {
		return ses.Partitions[0]
	}
	if r := l.frozen(); r != nil {
		return r.Partition
	}
	return max(t.partition, 0)
}

// take takes the selection of the previous screen. For a broker alone, the target is a partition that it leads.
func (t *target) take(chosen contract.Selection, ses *session.Session, l *list, snapshot *admin.Snapshot) {
	if ses.Topic != "" && chosen.Partition.Topic == ses.Topic {
		t.partition = chosen.Partition.Partition
		t.node = chosen.Node
		// The cursor of a topic's screen begins on the leader. That is no choice of the user, so P still pauses a follower.
		if p := t.described(ses, l, snapshot); p != nil && admin.NodeName(p.LastLeader()) == chosen.Node {
			t.node = ""
		}
		return
	}

	isLed := func(p admin.Partition) bool { return p.Leader >= 0 && admin.NodeName(p.Leader) == chosen.Node }
	if p := t.described(ses, l, snapshot); p != nil && isLed(*p) {
		return
	}
	shown := ses.ShownPartitions(snapshot)
	if i := slices.IndexFunc(shown, isLed); i >= 0 {
		t.partition = shown[i].ID
	}
}

// described returns nil if the snapshot lacks the partition.
func (t *target) described(ses *session.Session, l *list, snapshot *admin.Snapshot) *admin.Partition {
	if snapshot == nil {
		return nil
	}
	p, _ := snapshot.Partition(ses.At(t.id(ses, l)))
	return p
}

// selection returns the partition with its leader. In a list of several topics, that is the partition of the selected record.
func (t *target) selection(ses *session.Session, l *list, snapshot *admin.Snapshot) contract.Selection {
	if r := l.selected(); ses.Topic == "" && r != nil {
		return contract.Selection{Partition: admin.TopicPartition{Topic: r.Topic, Partition: r.Partition}}
	}
	chosen := contract.Selection{Partition: ses.At(t.id(ses, l))}
	if p := t.described(ses, l, snapshot); p != nil && p.LastLeader() >= 0 {
		chosen.Node = admin.NodeName(p.LastLeader())
	}
	return chosen
}

// Selected implements contract.Carrier.
func (s *Screen) Selected() contract.Selection {
	return s.target.selection(s.session, &s.list, s.data.Snapshot)
}

// faultKeys kill and stop the leader of the target, and pause a follower. Repairs go to the replica that needs them.
func (t *target) faultKeys(ses *session.Session, l *list, d contract.Data) []ui.Key {
	at := ses.At(t.id(ses, l))
	leader, role := t.selection(ses, l, d.Snapshot).Node, ""
	p := t.described(ses, l, d.Snapshot)
	if n, _ := d.Node(leader); n.State == cluster.Serving && !n.Hurt && !p.Offline() {
		role = "leader:" + at.String()
	}
	ofLeader := verbs.FaultKeysFor(d, "the partition's leader", leader, role, "the leader of "+at.String()+" is unknown")
	keys := []ui.Key{keyFor(ofLeader, "K"), keyFor(ofLeader, "X")}

	pause, hasFollower := verbs.FollowerKey(d, at, t.node)
	if !hasFollower {
		pause = keyFor(ofLeader, "P")
	}
	restart := keyFor(ofLeader, "R")
	if dead := verbs.FindReplica(d, p, func(n cluster.NodeStatus) bool { return n.PID == 0 }); dead != "" {
		restart = keyFor(verbs.FaultKeysFor(d, "the replica's broker", dead, "", ""), "R")
	}

	var selectedAt time.Time
	if r := l.frozen(); r != nil {
		selectedAt = r.Seen
	}
	return append(keys, pause, restart, verbs.LogKey(d, "the partition's leader", leader, selectedAt))
}

func keyFor(keys []ui.Key, name string) ui.Key {
	key, _ := ui.Find(keys, name)
	return key
}

// writerKey starts a writer whose records appear in the list.
func (s *Screen) writerKey() ui.Key {
	k := ask.ClientKey(s.data, ask.ClientFor{Topic: s.session.Topic, Record: s.list.selected()})
	k.Hint = "" // the frame has it while the topic is silent
	return k
}

// offersWriter reports whether a topic of a local cluster is silent, although it would take writes.
func (s *Screen) offersWriter() bool {
	topic := s.session.Described(s.data.Snapshot)
	if topic == nil || topic.Internal || !s.data.IsLocal() || verbs.NoClients(&s.data) != "" {
		return false
	}
	return s.list.follow && s.session.Progress.Live && s.data.Facts.AllWork() && s.lanes.IsSilent(s.data.Now)
}

// IsLoading implements contract.Loader.
func (s *Screen) IsLoading(key string) bool {
	if s.session.Topic == "" && slices.Contains(needsOneTopic, key) {
		return false
	}
	switch key {
	case "W":
		return verbs.MayBeEmpty(&s.data, s.session.Topic)
	case "K", "X", "P", "R", "l":
		return s.session.Described(s.data.Snapshot) == nil
	case "enter": // also for the first match of a search
		return s.session.Window.To == nil && s.session.Stream != session.Still && len(s.list.rows) == 0
	case "/", "p", "+", "t", "J", "L", "#", "*", "x":
		return false
	}
	return s.session.Window.To == nil && s.session.Stream != session.Still && s.session.Filter == "" && !s.session.Latest
}
