package recovery

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/internal/majority"
)

// onSnapshot updates the clock with what no event showed, such as the deletion of a partition, or anything that happened while nothing recorded
// events.
func (c *Clock) onSnapshot(s *admin.Snapshot, node cluster.NodeStatus) {
	since := s.At.Sub(c.Fault.At)
	if since <= 0 {
		return
	}
	if c.Group != "" {
		c.checkGroup(s, node, since)
		return
	}
	if c.Broker < 0 {
		c.checkQuorum(s, node, since)
		return
	}
	c.isStarting = s.Mode == admin.ModeKRaft && node.State == cluster.Starting
	b, ok := s.Broker(c.Broker)
	switch {
	case ok:
	case c.Marked() && len(s.Brokers) > 0: // it was gone before the first snapshot, and no partition has a replica on it
		b = &admin.Broker{ID: c.Broker}
	default:
		return
	}
	c.checkSymptom(s, b, since)
	if !b.Registered && c.mayEndSession() {
		c.Late = c.Late || c.Marked() && c.Gone == 0 && c.before.epoch == 0 // no snapshot showed it as a member
		first(&c.Gone, c.timeOf(b.GoneAt, since))
		c.Heard = b.Heard
	}
	if c.course() == fault.KeepsMembership && c.Gone == 0 {
		c.checkISRs(s, b, node, since)
		return
	}
	c.checkReturn(s, b, node, since)
	if c.Detected > 0 {
		c.checkPartitions(s, node, since)
		return
	}

	c.Unseen = false
	c.ToSync = 0
	for at, p := range s.Replicas(c.Broker) {
		c.ToSync++
		if p.Leader == c.Broker && c.away() && !c.IsOfFollower() { // perhaps no snapshot showed it before the fault
			c.noteLeader(at)
		}
	}
	c.Unnoticed = c.Unnoticed || c.unharmed(s, b)
}

// checkReturn looks whether the broker is a member again. A new registration also proves that the cluster has noticed the fault.
func (c *Clock) checkReturn(s *admin.Snapshot, b *admin.Broker, node cluster.NodeStatus, since time.Duration) {
	if c.before.epoch == 0 && b.Registered && c.Gone == 0 {
		c.before.epoch = b.Epoch
	}
	registered := c.before.epoch > 0 && b.Epoch > 0 && b.Epoch != c.before.epoch || c.replaced(b, since) // again, since the fault
	if exited := c.Fault.At.Add(c.Exited); node.IsRemote() && c.Exited > 0 && node.Started.After(exited) && b.RegisteredAt.After(exited) {
		registered = true // while nothing observed the cluster
	}
	isBack := b.Registered && (registered || (c.Gone > 0 && since > c.Gone))
	if isBack && c.Returned == 0 && !c.isOldRegistration(b.RegisteredAt) {
		c.Returned = c.timeOf(b.RegisteredAt, since)
	}
	if c.Returned == 0 && c.Gone == 0 && c.Detected > 0 && c.unharmed(s, b) { // leaders moved, but the cluster did not give the node up
		c.Returned = c.Resumed
	}
	if c.Detected == 0 && (c.Gone > 0 || registered) {
		c.Detected = cmp.Or(c.Gone, since)
	}
}

// checkPartitions looks for partitions in which the node is in sync again.
func (c *Clock) checkPartitions(s *admin.Snapshot, node cluster.NodeStatus, since time.Duration) {
	c.ToSync, c.Synced = 0, 0
	dated, last := true, c.Returned
	lacksLeader := false
	for at, p := range c.replicas(s, node) {
		last = max(last, p.ChangedAt.Sub(c.Fault.At))
		dated = dated && !p.ChangedAt.IsZero()
		_, wasLed := c.gaps[at]
		lacksLeader = lacksLeader || wasLed && p.Leader < 0
		c.ToSync++
		if slices.Contains(p.ISR, c.Broker) {
			c.Synced++
		}
	}
	switch {
	case c.Returned == 0 || c.Synced < c.ToSync || lacksLeader:
		c.synced, c.InSync = 0, 0
		return
	case c.synced == 0:
		c.synced = since
	}
	if c.InSync = last; !dated {
		c.InSync = max(c.synced, c.Returned)
	}
}

// checkISRs counts the partitions whose ISRs are complete again, for a fault that does not remove the node from the cluster.
func (c *Clock) checkISRs(s *admin.Snapshot, b *admin.Broker, node cluster.NodeStatus, since time.Duration) {
	c.ToSync, c.Synced = 0, 0
	last := c.Resumed
	for at, p := range c.replicas(s, node) {
		c.ToSync++
		if c.isReplicatedAsBefore(at, p) {
			c.Synced++
		}
		if p.ChangedAt.After(c.Fault.At) {
			last = max(last, p.ChangedAt.Sub(c.Fault.At))
		}
	}
	c.InSync = 0
	if c.Resumed > 0 && c.Synced == c.ToSync && b.Error == "" && since > c.Resumed+certain {
		c.InSync = last
	}
}

func (c *Clock) isReplicatedAsBefore(at admin.TopicPartition, p *admin.Partition) bool {
	want, known := c.before.isrs[at]
	if c.IsOfFollower() { // the other replicas may have faults of their own
		wasOut := known && !c.before.member[at] && c.Fault.Extent == "" && !c.wasStuck(at)
		return wasOut || slices.Contains(p.ISR, c.Broker)
	}
	if !known || want > len(p.Replicas) { // a move has removed a replica
		want = len(p.Replicas)
	}
	return len(p.ISR) >= want
}

// wasStuck reports whether the node was a stuck follower when the fault was noticed. The leader may have changed since.
func (c *Clock) wasStuck(at admin.TopicPartition) bool {
	i, found := slices.BinarySearchFunc(c.before.comparisons, at, admin.ReplicaComparison.Compare)
	return found && c.before.comparisons[i].IsStuck(c.Broker)
}

// replicas yields the node's replicas that have to recover from this fault. It leaves out those that another fault keeps paused.
func (c *Clock) replicas(s *admin.Snapshot, node cluster.NodeStatus) iter.Seq2[admin.TopicPartition, *admin.Partition] {
	named := fault.ExtentOf(c.Fault).Partitions
	hasOtherPauses := len(node.PausedFollowers) > 0 && (!c.PausesFollower() || c.Resumed > 0)
	return func(yield func(admin.TopicPartition, *admin.Partition) bool) {
		for at, p := range s.Replicas(c.Broker) {
			isNamed := len(named) == 0 || slices.Contains(named, at.String())
			staysPaused := hasOtherPauses && node.PausesFollower(at.String())
			if isNamed && !staysPaused && !yield(at, p) {
				return
			}
		}
	}
}

// checkIdle finds out whether a pause still awaits its first write. The snapshot has the pauses.
func (c *Clock) checkIdle(s *admin.Snapshot) {
	c.IsIdle = false
	if !c.PausesFollower() || c.Resumed > 0 {
		return
	}
	staysIdle := true
	for at, p := range c.replicas(s, cluster.NodeStatus{}) {
		if p.Leader == c.Broker || at.IsInternal() {
			continue
		}
		if c.IsIdle = s.IsIdlePause(at, c.Broker) || s.IsNewPause(at, c.Broker); !c.IsIdle {
			return
		}
		staysIdle = staysIdle && s.StaysIdle(at, c.Broker, c.Fault.At)
	}
	c.WasIdle = c.WasIdle || (c.IsIdle && (staysIdle || !c.isNewPause(s.At)))
}

func (c *Clock) isNewPause(now time.Time) bool { return now.Sub(c.Fault.At) <= admin.StalledAfter }

// certain is how long after its return a node must be unharmed. The effects of the fault are visible by then.
const certain = 500 * time.Millisecond

// unharmed reports whether a paused node resumed before the cluster gave it up: it answers, with the same registration, and is in all ISRs that it
// was in.
func (c *Clock) unharmed(s *admin.Snapshot, b *admin.Broker) bool {
	if c.Resumed == 0 || !b.Registered || b.Error != "" || b.Epoch != c.before.epoch || b.Answered.Before(c.Fault.At.Add(c.Resumed+certain)) {
		return false
	}
	for at, p := range s.Replicas(c.Broker) {
		if !slices.Contains(p.ISR, c.Broker) && (c.before.member == nil || c.before.member[at]) {
			return false
		}
	}
	return true
}

// voter returns the node as a member of the quorum that keeps the metadata, nil if it is none.
func (c *Clock) voter(s *admin.Snapshot) *admin.Coordinator {
	i := slices.IndexFunc(s.Coordinators, func(m admin.Coordinator) bool {
		return m.Address == c.before.address && c.before.address != "" || s.Mode == admin.ModeKRaft && s.NameOf(m.ID) == c.Fault.Subject
	})
	for at := range s.Coordinators {
		if i < 0 && c.before.address == "" && phrases.KeeperName(s, at) == c.Fault.Subject {
			i = at
		}
	}
	if i < 0 {
		return nil
	}
	return &s.Coordinators[i]
}

// checkQuorum looks for a new leader of the quorum, and for the return of the node. It ignores answers from before the node stopped.
func (c *Clock) checkQuorum(s *admin.Snapshot, node cluster.NodeStatus, since time.Duration) {
	if node.Name == "" {
		node = c.stateFromAnswers(s, since)
	}
	stopped := max(c.Exited, c.halted)
	if c.course() >= fault.ExitsLater && c.Exited == 0 {
		stopped = c.Resumed
	}
	if stopped == 0 {
		return
	}
	led := slices.ContainsFunc(s.Coordinators, func(m admin.Coordinator) bool { return m.Leads() && m.Answered.After(c.Fault.At.Add(stopped)) })
	if c.LedQuorum && c.Quorum == 0 && led {
		c.Quorum = since
	}
	serves := node.Since.Sub(c.Fault.At)
	if m := c.voter(s); led && m != nil && m.Role != "" && m.Error == "" && node.State == cluster.Serving && (serves >= stopped || c.Resumed > 0) {
		c.Returned = max(serves, c.Quorum, c.Resumed)
	}
}

// stateFromAnswers replaces the status from a supervisor, for a node that kdrill did not start.
func (c *Clock) stateFromAnswers(s *admin.Snapshot, since time.Duration) cluster.NodeStatus {
	m := c.voter(s)
	if m == nil || m.Role == "" || m.Error != "" {
		first(&c.halted, since)
		return cluster.NodeStatus{}
	}
	if c.halted == 0 && c.Resumed > 0 { // the user marked the end before the first snapshot
		c.halted = c.Resumed
	}
	return cluster.NodeStatus{State: cluster.Serving, Since: s.At}
}

// missedAfter is how long a node must be well before its open fault counts as missed. Until then, events may still show how it returned.
const missedAfter = 3 * time.Second

// missed returns why the clock will never see a recovery, empty if it may. In a cluster that kdrill did not start, nodes return while no supervisor
// runs, are created again together with their cluster, or are removed for good.
func (c *Clock) missed(s *admin.Snapshot, status *cluster.Status) (why string) {
	node, known := status.Node(c.Fault.Subject)
	if status.Attached != nil && !known && c.Broker >= 0 && (!c.Marked() || unordered(c.Fault)) {
		b, listed := s.Broker(c.Broker)
		if !listed {
			b = &admin.Broker{ID: c.Broker, GoneAt: c.Fault.At}
		}
		if s.Removed(b) {
			return c.Fault.Subject + " has no replicas, and counts as removed from the cluster"
		}
	}
	if !node.IsRemote() || c.Marked() || c.Phase() == Recovered || !c.well(s, node) {
		c.wellSince = time.Time{}
		return ""
	}
	if c.wellSince.IsZero() {
		c.wellSince = s.At
	}
	wait := missedAfter
	if s.Mode == admin.ModeZooKeeper && len(s.Coordinators) > 0 && !s.Watching { // ZooKeeper knows when a broker registered, but may be slow
		wait *= 10
	}
	if s.At.Sub(c.wellSince) < wait {
		return ""
	}
	return "kdrill did not observe how " + c.Fault.Subject + " returned"
}

// well reports whether a node has begun to serve since the fault, and is a full member of the cluster.
func (c *Clock) well(s *admin.Snapshot, node cluster.NodeStatus) bool {
	if s.Problem != "" || node.State != cluster.Serving || !node.Since.After(c.Fault.At) {
		return false
	}
	if c.Broker < 0 {
		m := c.voter(s)
		return m == nil || m.Role != "" && m.Error == ""
	}
	b, ok := s.Broker(c.Broker)
	return ok && b.Registered && b.Error == "" && b.Answered.After(node.Since) && s.Loads()[c.Broker].Behind == 0
}

// checkBlocked finds out why the cluster cannot recover from the loss of a broker by itself: there is no quorum, or another broker has to return
// first.
func (c *Clock) checkBlocked(status *cluster.Status, s *admin.Snapshot) {
	c.Blocked, c.LastCopies = "", 0
	if !c.away() || c.Broker < 0 || c.IsOfFollower() {
		return
	}
	unsure := slices.ContainsFunc(status.Nodes, func(n cluster.NodeStatus) bool { return fault.Votes(n) && n.Unsure() })
	if serving, size := fault.CountVoters(status); !majority.Holds(serving, size) && !unsure {
		c.Blocked = fmt.Sprintf("no quorum, so no failover: only %d of %d %s run", serving, size, s.Ensemble())
		return
	}
	awaited, _ := s.Awaited()
	if c.LastCopies = awaited[c.Broker]; c.LastCopies > 0 || len(awaited) == 0 {
		return
	}
	first := slices.MaxFunc(slices.Sorted(maps.Keys(awaited)), func(a, b int32) int { return awaited[a] - awaited[b] })
	c.Blocked = fmt.Sprintf("restart %s first: it has all records of %s", admin.NodeName(first), human.Plural(awaited[first], "partition"))
}
