package source

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

const (
	// lateAfter is the delay from which a history lacks a visible part of a failover.
	lateAfter = 250 * time.Millisecond
	// longestDoubt is how long a status may still explain why a broker has stopped serving.
	longestDoubt = 10 * time.Second
)

// hindsight adds a failover to the states if its effects were seen before its cause. Snapshots and statuses have different
// sources, and a busy machine can delay either of them until the cluster has replaced a dead broker.
type hindsight struct {
	last    *admin.Snapshot
	missing []admin.Missing // beside last

	// sure is the last snapshot before a broker stopped serving without a known cause, at doubtAt. history ends with it.
	sure    *admin.Snapshot
	history states
	doubtAt time.Time
}

// revise returns the history to which the caller adds a snapshot. h ends with the snapshot of the previous call.
//
// For example, broker-1 is killed at 0 s. The snapshot at 2 s already shows new leaders, but the status that reports the kill arrives only
// at 3 s. No snapshot has shown partitions with a dead leader, so the history would have no outage. revise goes back to the last
// snapshot before the kill, removes broker-1 from it, and adds that as the state at 0 s.
func (w *hindsight) revise(h states, seen *admin.Snapshot, status *cluster.Status) states {
	// While all is explained, the point to go back to moves on with each snapshot.
	if w.doubtAt.IsZero() {
		w.sure = w.last
		w.history = h
	}

	missing := fault.Missing(status)
	if diedAt := w.missedDeath(seen, status, missing); !diedAt.IsZero() {
		then := health.Counted(w.sure.Without(missing...))
		h = w.history.with(then, health.TroublesOf(then), diedAt, doubt{})
	}

	// A broker has left, and no status says why yet, as at 2 s above. The point to go back to stays until one does, or until it is
	// too late for that: the broker may simply have lost its session.
	doubtAt := w.doubtAt
	if doubtAt.IsZero() {
		doubtAt = seen.At
	}
	if w.hasUnexplainedLoss(seen, missing) && seen.At.Sub(doubtAt) < longestDoubt {
		*w = hindsight{last: seen, missing: missing, sure: w.sure, history: w.history, doubtAt: doubtAt}
	} else {
		*w = hindsight{last: seen, missing: missing}
	}
	return h
}

// missedDeath returns when a broker ended or froze, if that is news although the snapshot already shows it. Otherwise it returns zero.
func (w *hindsight) missedDeath(seen *admin.Snapshot, status *cluster.Status, missing []admin.Missing) time.Time {
	if w.sure == nil || len(missing) == 0 {
		return time.Time{}
	}
	for _, n := range status.Nodes {
		id := int32(n.ID)
		isNews := n.Role == cluster.Broker && n.IsStruck() && !lacks(w.missing, id)
		isLate := seen.At.Sub(n.Since) > lateAfter && w.sure.Serves(id) && !seen.Serves(id)
		hasLeftBefore := !w.doubtAt.IsZero() && w.doubtAt.Before(n.Since)
		if isNews && isLate && !hasLeftBefore {
			return n.Since
		}
	}
	return time.Time{}
}

func (w *hindsight) hasUnexplainedLoss(seen *admin.Snapshot, missing []admin.Missing) bool {
	return w.sure != nil && slices.ContainsFunc(w.sure.Brokers, func(b admin.Broker) bool {
		return b.Serves() && !seen.Serves(b.ID) && !lacks(missing, b.ID)
	})
}

// lacks reports whether a broker is known to have ended or to be paused.
func lacks(missing []admin.Missing, id int32) bool {
	return slices.ContainsFunc(missing, func(m admin.Missing) bool { return m.Broker && m.ID == id && !m.KeepsRoles() })
}
