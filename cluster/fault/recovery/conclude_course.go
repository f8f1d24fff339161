package recovery

import (
	"cmp"
	"time"

	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// Course returns how far the recovery from a fault is. Only the rest of a session timeout depends on now.
func (r *Record) Course(now time.Time) statement.Statement {
	back := r.BackAfter()
	left := r.Left(now)
	switch {
	case r.Abandoned != "":
		return because(statement.RecoveryUnknown, r.Abandoned)
	case r.IsReplaced:
		return said(statement.EndedByNextFault)
	case r.Unnoticed:
		return timed(statement.NoFailover, back)
	case r.Broker >= 0 && !r.Open():
		return r.catchUpTook()
	case r.HasRebalanced():
		return timed(statement.Rebalanced, r.Returned)
	case back > 0 && r.Open() && r.Broker >= 0:
		return r.catchUp()
	case back > 0 && r.Group != "":
		return timed(statement.Restarted, back)
	case back > 0:
		return timed(statement.RunningAgain, back)
	case r.Started > 0:
		return said(statement.Restarting)
	case left > 0:
		return timed(statement.TimesOut, left.Round(100*time.Millisecond))
	}
	return r.detection()
}

// BackAfter returns when the node of a fault came back, or 0.
func (c *Clock) BackAfter() time.Duration {
	if c.Group != "" || !c.IsOfCluster() { // a group recovers without its member
		return cmp.Or(c.Resumed, c.Started)
	}
	return cmp.Or(c.Resumed, c.Returned)
}

// catchUpTook divides the time of a broker's fault. Its absence is the user's choice, and only the rest is the cluster's recovery.
func (c *Clock) catchUpTook() statement.Statement {
	took, back := c.OverAt.Sub(c.Fault.At), c.BackAfter()
	if back == 0 { // the timeline has only the end
		return timed(statement.Lasted, took)
	}

	s := timed(statement.InSyncAgain, back)
	s.Duration.Own = max(took-back, 0)
	if c.fault().KeepsRunning {
		s.Condition = statement.HealedInSync
	} else if c.course() == fault.Controlled && c.Exited < back { // it served until it exited
		s.Duration.Length -= c.Exited
	}
	if c.Late {
		s.Duration.Bound = statement.AtLeast
	}
	return s
}

// Pending is [Record.Course], unless the cluster cannot recover by itself.
func (r *Record) Pending(now time.Time) statement.Statement {
	if r.Open() && r.Blocked != "" {
		return because(statement.Hindered, r.Blocked)
	}
	return r.Course(now)
}

// catchUp returns the progress of a broker that is a member again. It may have rejoined while its fault lasts, for example because it
// reaches the quorum, but no other broker.
func (c *Clock) catchUp() statement.Statement {
	s := statement.Statement{Condition: statement.CatchingUp, Replicas: statement.Replicas{InSync: c.Synced, All: c.ToSync}}
	if c.fault().KeepsRunning && c.Resumed == 0 {
		s.Condition = statement.StillFaulty
	} else if c.Synced > 0 && c.Synced == c.ToSync {
		s.Condition = statement.CaughtUp
	} else if c.Unseen && c.ToSync == 0 { // no reading has counted its replicas
		return timed(statement.RunningAgain, c.Returned)
	}
	return s
}

// detection returns how the cluster has noticed a fault whose node is still away.
func (r *Record) detection() statement.Statement {
	isTimed := r.Detected > 0 && !r.Late && !r.WasAway
	wasLearntLater := r.Heard || r.Group != ""
	switch {
	case !isTimed:
		return said(statement.Active)
	case len(r.Nodes) > 1: // they fail one after another
		return timed(statement.AllDetected, r.Detected)
	case r.Broker >= 0 && r.Fault.New == string(cluster.Stop):
		return said(statement.ShutDown)
	case wasLearntLater:
		return timed(statement.DetectedWithin, r.Detected)
	}
	return timed(statement.Detected, r.Detected)
}
