package impact

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Course is how far the recovery from a fault is.
type Course struct {
	Sentence string
	// Label is for a narrow place. It is empty unless the user should wait for something, or do something.
	Label string
}

// Course returns the state of the recovery. Only the rest of a session timeout depends on now.
func (i *Impact) Course(now time.Time) Course {
	if !i.Fault.IsOpen() {
		return Course{Sentence: describeEnd(i)}
	}

	t, subject := i.Fault.Main(), Subject(i.Fault)
	isHarmed := len(i.Spans.In(failure.Harmed...).Open()) > 0
	switch left := SessionLeft(i.whole, t, now); {
	case Hindrance(i.Fault) != "":
		return Course{human.Sentence(Hindrance(i.Fault)), Hindrance(i.Fault)}
	case left > 0:
		rest := human.Seconds(left.Round(100 * time.Millisecond))
		return Course{fmt.Sprintf(sessionEndsIn, subject, rest), "session timeout in " + rest}
	case isHarmed || len(i.Spans.In(failure.CatchingUp).Open()) == 0:
		return Course{Sentence: fmt.Sprintf(stillActive, human.Seconds(max(i.AsOf.Sub(i.Fault.Begin()), 0)))}
	}
	return Course{fmt.Sprintf(catchingUp, subject, human.Be(len(i.Fault.Targets))), "catching up"}
}

// Hindrance returns why the cluster cannot recover from a fault by itself, or "". Advice for one broker of a fault could name another one.
func Hindrance(f *failure.Fault) string {
	for i := range f.Targets {
		if t := &f.Targets[i]; t.IsOpen() && t.Event.Broker() >= 0 && t.Hindrance == "" {
			return ""
		}
	}
	if i := slices.IndexFunc(f.Targets, func(t failure.Target) bool { return t.IsOpen() && t.Hindrance != "" }); i >= 0 {
		return f.Targets[i].Hindrance
	}
	return ""
}

// SessionLeft returns the longest time until the session of a silent broker or consumer ends. It is 0 if that has ended, or is unknown.
// The timeout runs since the node fell silent, which an earlier fault may have caused.
func SessionLeft(f failure.Failure, t *failure.Target, now time.Time) time.Duration {
	course := CourseOf(t)
	hasSession := (t.Event.Broker() >= 0 || t.Group != "") && course != fault.Controlled && course != fault.KeepsMembership
	if !hasSession || !t.IsOpen() || t.IsUndone || t.IsLate || !f.Detection(t).IsZero() {
		return 0
	}

	since := t.Event.At
	if pause := f.Spans.Of(t.Node()).In(failure.Paused).During(since, time.Time{}); len(pause) > 0 && pause[0].Begin().Before(since) {
		since = pause[0].Begin()
	}
	return max(t.Session-now.Sub(since), 0)
}

func describeEnd(i *Impact) string {
	t, end, subject := i.Fault.Main(), i.Fault.End(), Subject(i.Fault)
	took := human.Seconds(end.At.Sub(i.Fault.Begin()))
	away, wasAway := i.Away()
	switch {
	case end.Unmeasured != "":
		return fmt.Sprintf(recoveryUnknown, end.Unmeasured)
	case end.Next != nil:
		return fmt.Sprintf(replaced, end.Next.Subject, took)
	case HasRebalanced(i.whole, t):
		return fmt.Sprintf(rebalanced, took)
	case !wasAway || KindOf(t).KeepsRunning || !IsOfCluster(t):
		return fmt.Sprintf(wasOver, took)
	case t.Event.Faulted().Turn > 0 && t.Event.Broker() >= 0 && len(i.Fault.Targets) > 1:
		return fmt.Sprintf(eachInSync, human.Seconds(away.Likely))
	case wasUnnoticed(i.whole, t):
		return fmt.Sprintf(backInTime, subject, away)
	}
	return fmt.Sprintf(inSyncAgain, subject, away, human.Be(len(i.Fault.Targets)))
}

// Away returns the longest absence of the fault's nodes, and whether all of them have returned.
func (i *Impact) Away() (longest failure.Length, haveReturned bool) {
	for n := range i.Fault.Targets {
		absence := i.whole.Absence(&i.Fault.Targets[n])
		if absence == nil || absence.IsOpen() {
			return failure.Length{}, false
		}
		if length := absence.Length(i.AsOf); length.Likely >= longest.Likely {
			longest = length
		}
	}
	return longest, true
}

// HasRebalanced reports whether a group has recovered without its consumer, which may still be dead.
func HasRebalanced(f failure.Failure, t *failure.Target) bool {
	return t.Group != "" && t.End.IsRecovery() && (!t.IsUndone || !f.Detection(t).IsZero())
}

// wasUnnoticed reports whether a broker was resumed before the cluster gave it up, so that there was no failover.
func wasUnnoticed(f failure.Failure, t *failure.Target) bool {
	return t.Event.Broker() >= 0 && CourseOf(t) == fault.Crash && t.IsUndone && t.End.IsRecovery() && f.Detection(t).IsZero()
}
