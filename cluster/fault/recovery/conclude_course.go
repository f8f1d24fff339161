package recovery

import (
	"cmp"
	"time"

	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// Course returns how far the recovery from a fault is. Only the rest of a session timeout depends on now.
func (j *Record) Course(now time.Time) statement.Statement {
	back := j.BackAfter()
	left := j.Left(now)
	switch {
	case j.Abandoned != "":
		return because(statement.RecoveryUnknown, j.Abandoned)
	case j.IsReplaced:
		return said(statement.EndedByNextFault)
	case j.Unnoticed:
		return timed(statement.NoFailover, back)
	case j.Broker >= 0 && !j.Open():
		return j.catchUpTook()
	case j.HasRebalanced():
		return timed(statement.Rebalanced, j.Returned)
	case back > 0 && j.Open() && j.Broker >= 0:
		return j.catchUp()
	case back > 0 && j.Group != "":
		return timed(statement.Restarted, back)
	case back > 0:
		return timed(statement.RunningAgain, back)
	case j.Started > 0:
		return said(statement.Restarting)
	case left > 0:
		return timed(statement.TimesOut, left.Round(100*time.Millisecond))
	}
	return j.detection()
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
func (j *Record) Pending(now time.Time) statement.Statement {
	if j.Open() && j.Blocked != "" {
		return because(statement.Hindered, j.Blocked)
	}
	return j.Course(now)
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
func (j *Record) detection() statement.Statement {
	isTimed := j.Detected > 0 && !j.Late && !j.WasAway
	wasLearntLater := j.Heard || j.Group != ""
	switch {
	case !isTimed:
		return said(statement.Active)
	case len(j.Nodes) > 1: // they fail one after another
		return timed(statement.AllDetected, j.Detected)
	case j.Broker >= 0 && j.Fault.New == string(cluster.Stop):
		return said(statement.ShutDown)
	case wasLearntLater:
		return timed(statement.DetectedWithin, j.Detected)
	}
	return timed(statement.Detected, j.Detected)
}
