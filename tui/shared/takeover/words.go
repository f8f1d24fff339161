package takeover

import (
	"slices"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Verb returns what has happened to the member, such as "killed".
func (d *Departure) Verb() string {
	if d.then != "" {
		return fault.Of(cluster.Pause).Past + ", then " + fault.Of(d.then).Past
	}
	if d.IsOwn() {
		return fault.Of(cluster.VerbOf(d.Fault)).Past
	}
	if d.isRestart() {
		return "restarted"
	}
	return "left"
}

// isRestart reports whether a static member has returned within its session, so that its partitions stayed with it.
func (d *Departure) isRestart() bool {
	return d.Member.InstanceID != "" && d.TakenAt.Equal(d.LeftAt) && slices.Equal(d.Successors, []string{d.Name})
}

// Answer returns the fate of the member's partitions.
func (d *Departure) Answer(now time.Time) string {
	had := len(d.Member.Partitions())
	partitions := human.Plural(had, "partition")
	switch {
	case had == 0:
		return "it had no partitions"
	case d.IsLast:
		return "the group has no members left"
	case d.TakenAt.IsZero() && d.LeftAt.IsZero():
		return partitions + " not read for " + human.Seconds(max(now.Sub(d.At()), 0))
	case len(d.Dropped) > 0:
		return "no member subscribes to " + human.Some(d.Dropped, 2) + " now"
	case d.TakenAt.IsZero():
		return "its " + partitions + " not yet reassigned"
	case d.isRestart():
		return "it kept its " + partitions
	case slices.Equal(d.Successors, []string{d.Name}):
		return "it rejoined with its " + partitions + d.duration()
	case len(d.Successors) > 2:
		return human.Plural(len(d.Successors), "member") + " took over its " + partitions + d.duration()
	}
	return human.And(d.Successors) + " took over its " + partitions + d.duration()
}

func (d *Departure) duration() string {
	switch since := d.SilentSince(); {
	case d.HasGap:
		return ""
	case d.IsOwn():
		return " after " + human.Seconds(d.TakenAt.Sub(since))
	case !since.IsZero():
		return " " + human.Seconds(d.TakenAt.Sub(since)) + " after its last commit"
	}
	return " within " + human.Seconds(d.TakenAt.Sub(d.LastSeen)) + " of its leaving"
}

// Reason tells a crash from a clean stop. session is the member's timeout, or 0 if it is unknown.
func (d *Departure) Reason(session time.Duration) string {
	// With the shortest session that brokers allow by default, 6 s, a member stays for 3 s or more after its crash.
	const tooShortForCrash = 2 * time.Second
	timeout := "the session timeout"
	if session > 0 {
		timeout += " of " + human.Seconds(session)
	}

	pause := d.LastSeen.Sub(d.commits.last)
	switch {
	case d.isRestart():
		return "Static member: it returned within its session timeout, without a rebalance."
	case cluster.VerbOf(d.Fault) == cluster.Stop && d.Member.InstanceID == "":
		return "Clean stop: the group rebalances without a session timeout."
	case d.IsOwn() && d.LeftAt.IsZero():
		return "No heartbeats: the group waits for " + timeout + "."
	case d.IsOwn():
		return "No heartbeats: the group waited for " + timeout + "."
	case d.HasGap:
		return "Time unknown: the group was not observed then."
	case !d.SilentSince().IsZero():
		return "Probably a crash or a hang: no commit in its last " + human.Age(pause) + " as a member."
	case d.commits.longestPause == 0 || pause > d.commits.longestPause+tooShortForCrash:
		return "Crash or clean stop is unknown: no recent commits were seen."
	case pause < tooShortForCrash, d.hasClosed:
		return "Probably a clean stop: it committed until it left."
	}
	return "Clean stop or short session timeout: last commit " + human.Age(pause) + " before it left."
}
