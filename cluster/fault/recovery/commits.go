package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault"
)

// Kafka reports no time of a commit. So the ledger compares the offsets of a group whose coordinator has failed, and records when they
// have changed. The first reading after the failover is no evidence: it may show a commit from just before the fault.

// commitWatch waits for the first commit of a group after the fault of its coordinator.
type commitWatch struct {
	group string
	clock *Clock
	first []admin.GroupLag // of the first reading after the failover, nil until then
}

// watchCommits begins to watch the active groups of a broker. The latest snapshot may be a moment younger than the fault.
func (l *Ledger) watchCommits(c *Clock) {
	before := l.last
	if before == nil || before.At.Sub(c.Fault.At) > time.Second || c.Broker < 0 || c.course() == fault.KeepsMembership {
		return
	}

	for i := range before.Groups {
		g := &before.Groups[i]
		hasWork := g.PerSecond > 0 || (g.Lag > 0 && g.MemberCount() != 0)
		if g.Coordinator != c.Broker || !hasWork {
			continue
		}
		l.commits = slices.DeleteFunc(l.commits, func(w *commitWatch) bool { return w.group == g.ID })
		l.commits = append(l.commits, &commitWatch{group: g.ID, clock: c})
		l.report(admin.Event{At: c.Fault.At, Kind: admin.KindCommit, Subject: g.ID, Old: c.Fault.Subject})
	}
}

func (l *Ledger) reportCommits(s *admin.Snapshot) {
	l.commits = slices.DeleteFunc(l.commits, func(w *commitWatch) bool {
		g, exists := s.Group(w.group)
		if !exists || !w.hasCommitted(g) {
			return !w.clock.Open() && s.At.Sub(w.clock.OverAt) > followedFor
		}

		took := g.At.Sub(w.clock.Fault.At).Round(time.Millisecond)
		l.report(admin.Event{At: g.At, Kind: admin.KindCommit, Subject: g.ID, Old: w.clock.Fault.Subject, New: took.String()})
		return true
	})
}

// hasCommitted takes the next reading.
func (w *commitWatch) hasCommitted(g *admin.Group) bool {
	hasFailedOver := g.Coordinator != w.clock.Broker || !w.clock.away()
	if g.Error != "" || !g.At.After(w.clock.Fault.At) || !hasFailedOver || len(g.Partitions) == 0 {
		return false
	}
	if w.first == nil {
		w.first = g.Partitions
	}

	first := map[admin.TopicPartition]int64{}
	for _, l := range w.first {
		first[admin.TopicPartition{Topic: l.Topic, Partition: l.Partition}] = l.Committed
	}
	return slices.ContainsFunc(g.Partitions, func(l admin.GroupLag) bool {
		was, wasRead := first[admin.TopicPartition{Topic: l.Topic, Partition: l.Partition}]
		return wasRead && l.Committed >= 0 && l.Committed != was
	})
}

// GroupCost is what the fault of its coordinator has cost a group.
type GroupCost struct {
	Name  string        `json:"name"`
	From  time.Time     `json:"from"`
	Moved time.Duration `json:"moved,omitempty"` // until a reading showed another coordinator, 0 if none has
	// IsWatched is false for an idle group. Otherwise CommittedAt is its next commit, unless there was none until WatchedUntil.
	IsWatched     bool      `json:"watched,omitempty"`
	CommittedAt   time.Time `json:"committed_at,omitzero"`
	WatchedUntil  time.Time `json:"watched_until,omitzero"` // zero while the fault is open
	HasRebalanced bool      `json:"rebalanced,omitempty"`
}

// rebalancingStates are those of classic groups, and then those of KIP-848.
var rebalancingStates = []string{"PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling"}

// groupsIn returns the groups that have lost their coordinator by the fault.
func (r *Record) groupsIn(events []admin.Event) (all []GroupCost) {
	if r.course() == fault.KeepsMembership && r.Gone == 0 { // coordinators move for another reason
		return nil
	}

	isListed := map[string]bool{}
	for i := range events {
		e := &events[i]
		isDuring := !e.At.Before(r.Fault.At) && (r.Open() || e.At.Before(r.Cause().To))
		isLoss := slices.Contains(r.Nodes, e.Old) && (e.Kind == admin.KindGroup || e.Kind == admin.KindCommit && e.New == "")
		if isDuring && isLoss && !isListed[e.Subject] {
			isListed[e.Subject] = true
			all = append(all, r.followGroup(events[i:]))
		}
	}
	return all
}

// followGroup reads the events of a group, from the loss of its coordinator until its next commit.
func (r *Record) followGroup(events []admin.Event) GroupCost {
	g := GroupCost{Name: events[0].Subject, From: r.Fault.At, IsWatched: events[0].Kind == admin.KindCommit}
	end := r.OverAt
	if g.IsWatched {
		g.From = events[0].At // a later node of the command
	}
	if g.IsWatched && !r.Open() {
		end = end.Add(followedFor)
	}

	for i := range events {
		switch e := &events[i]; {
		case e.Subject != g.Name, !end.IsZero() && e.At.After(end):
		case e.Kind == admin.KindCommit && e.New != "":
			g.CommittedAt, end = e.At, e.At // the same reading may show a rebalance
		case e.Kind == admin.KindCommit:
		case slices.Contains(r.Nodes, e.Old):
			g.Moved = cmp.Or(g.Moved, e.At.Sub(g.From))
		case e.New == "gone" && g.IsWatched:
			end = e.At
		case e.Kind == admin.KindGroup && e.Rebalance != "", slices.Contains(rebalancingStates, e.New):
			g.HasRebalanced = true
		}
	}
	g.WatchedUntil = end
	return g
}
