package recovery

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault"
)

// onEvent updates the clock. It ignores events from before the fault.
func (c *Clock) onEvent(e admin.Event) {
	since := e.At.Sub(c.Fault.At)
	if !c.Fault.Precedes(e.At) {
		return
	}
	since = max(since, atOnce)
	switch {
	case e.Kind == admin.KindObserver && e.Subject == admin.RecordingInterrupted:
		c.GapUntil = e.At
		return
	case e.Kind == admin.KindHealed, e.Kind == admin.KindResumed:
		if c.Fault.HasSameTarget(e) {
			first(&c.Resumed, since)
		}
		return
	case c.Group != "", c.needsNoRecovery():
		if e.Subject == c.Fault.Subject {
			c.onNode(e, since)
		}
		return
	case c.course() == fault.KeepsMembership && c.Gone == 0 && (e.Kind != admin.KindSession || !c.mayEndSession()):
		return // leaders move for another reason
	}
	c.onCluster(e, since)
}

// onCluster takes an event that may be a step of the failover.
func (c *Clock) onCluster(e admin.Event, since time.Duration) {
	switch e.Kind {
	case admin.KindController:
		if e.Old == c.Fault.Subject && c.Broker >= 0 && c.away() {
			c.MoveController = true
			first(&c.Controller, since)
			first(&c.Detected, since)
		}
		if e.Old == c.Fault.Subject && c.Broker < 0 { // a controller of KRaft
			c.LedQuorum = true
			first(&c.Quorum, since)
		}
	case admin.KindZooKeeperLeader:
		if e.Old == c.before.address && c.Broker < 0 {
			c.LedQuorum = true
			first(&c.Quorum, since)
		}
	case admin.KindLeader, admin.KindOffline:
		if former, _ := e.Leaders(); former == c.Broker && c.Broker >= 0 && c.Returned == 0 {
			first(&c.Detected, since)
			c.noteDeposed(e)
		}
	default:
		if e.Subject == c.Fault.Subject {
			c.onNode(e, since)
		}
	}
}

// MayCause reports whether an event can be a step of the fault. A follower that does not fetch moves no leader.
func (c *Clock) MayCause(e admin.Event) bool {
	return !c.IsOfFollower() || (e.Kind != admin.KindLeader && e.Kind != admin.KindOffline)
}

// onNode takes an event of the node itself.
func (c *Clock) onNode(e admin.Event, since time.Duration) {
	switch e.Kind {
	case admin.KindExit:
		first(&c.Exited, since)
		c.Started = 0
		if (c.halted > 0 || c.course() == fault.Controlled) && c.Fault.Scope == "" { // it was only resumed to exit
			c.Resumed, c.Unnoticed = 0, false
		}
	case admin.KindStarted:
		c.Started = since
	case admin.KindPaused:
		first(&c.halted, since)
	case admin.KindSession:
		first(&c.Detected, since)
		first(&c.Gone, since)
	case admin.KindJoined:
		if !c.isOldRegistration(e.At) {
			first(&c.Returned, since)
		}
	}
}

// isOldRegistration reports whether a broker that was away has registered before its fault ended. For example, a paused one wakes up
// for its controlled shutdown. The time may be unknown.
func (c *Clock) isOldRegistration(at time.Time) bool {
	ended := max(c.Exited, c.Resumed)
	return c.WasAway && (ended == 0 || (!at.IsZero() && at.Before(c.Fault.At.Add(ended))))
}
