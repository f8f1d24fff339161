package recovery

import (
	"cmp"
	"fmt"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// What returns the node and its fault: broker-2 killed.
func (c *Clock) What() string {
	if c.forApplications() {
		return c.whatApplicationsGet()
	}
	if c.Marked() {
		return c.Fault.Subject + ": " + c.Fault.Note
	}
	what := c.Fault.Subject + " " + c.fault().Became(fault.ExtentOf(c.Fault))
	if c.Then != "" {
		what += ", then " + fault.Of(c.Then).Past
	}
	return what
}

// Steps returns the progress of the recovery, each step with the time since the fault.
func (c *Clock) Steps() (steps []fault.Fact) {
	add := func(mood fault.Mood, name, value string) {
		steps = append(steps, fault.Fact{Name: name, Value: value, Mood: mood})
	}
	switch {
	case c.forApplications():
		add(fault.Plain, "the cluster", "not affected")
		return steps
	case c.Group != "":
		return c.groupSteps()
	case c.Broker < 0:
		return c.quorumSteps()
	}
	switch {
	case c.Late:
		add(fault.Plain, "detected", "before it was recorded")
	case c.course() == fault.KeepsMembership && c.Gone == 0:
		return c.isrSteps()
	case c.Detected > 0 && c.Heard:
		add(fault.Plain, "detected within", human.Seconds(c.Detected))
	case c.Detected > 0:
		add(fault.Plain, "detected", human.Seconds(c.Detected))
	case c.Resumed > 0:
		add(fault.Plain, "resumed after", human.Seconds(c.Resumed))
		add(fault.Warn, "in sync", "not seen yet")
		return steps
	default:
		add(fault.Warn, "detected", "not yet")
	}
	if c.MoveController && c.Controller > 0 {
		add(fault.Plain, "controller", human.Seconds(c.Controller))
	} else if c.MoveController {
		add(fault.Warn, "controller", "none yet")
	}
	if c.ToLead > 0 {
		of := fmt.Sprintf("%d of %d led again", c.LedAgain, c.ToLead)
		if c.Led > 0 {
			add(fault.Plain, of+" after", human.Seconds(c.Led))
		} else {
			add(fault.Bad, of, "")
		}
	}
	switch {
	case c.InSync > 0:
		add(fault.Plain, "in sync", human.Seconds(c.InSync))
	case c.Returned > 0:
		add(fault.Warn, "in sync", fmt.Sprintf("%d of %d", c.Synced, c.ToSync))
	case c.Detected > 0:
		add(fault.Warn, "in sync", "not yet")
	}
	return steps
}

// isrSteps are the steps of a fault that does not remove the node from the cluster.
func (c *Clock) isrSteps() []fault.Fact {
	steps := []fault.Fact{{Name: "replicated as before", Value: fmt.Sprintf("%d of %d", c.Synced, c.ToSync), Mood: fault.Plain}}
	if c.Synced < c.ToSync {
		steps[0].Mood = fault.Warn
	}
	if c.Resumed > 0 {
		steps = append(steps, fault.Fact{Name: "healed after", Value: human.Seconds(c.Resumed), Mood: fault.Plain})
	}
	return steps
}

func (c *Clock) quorumSteps() []fault.Fact {
	var steps []fault.Fact
	switch {
	case c.Quorum > 0:
		steps = append(steps, fault.Fact{Name: "another leader after", Value: human.Seconds(c.Quorum), Mood: fault.Plain})
	case c.LedQuorum:
		steps = append(steps, fault.Fact{Name: "another leader", Value: "not yet", Mood: fault.Bad})
	case c.course() >= fault.Isolated:
		steps = append(steps, fault.Fact{Name: "election", Value: "none", Mood: fault.Plain})
	default:
		steps = append(steps, fault.Fact{Name: "election", Value: "none, it did not lead", Mood: fault.Plain})
	}
	if c.fault().KeepsRunning {
		return append(steps, fault.Fact{Name: "healed", Value: "not yet", Mood: fault.Warn})
	}
	return append(steps, fault.Fact{Name: "serves again", Value: "not yet", Mood: fault.Warn})
}

// Waits reports whether the user has to do something: the cluster has done everything that it can.
func (c *Clock) Waits() bool {
	switch {
	case c.forApplications():
		return true
	case c.Group != "": // other members take over
		return c.Empty
	}
	if c.Broker < 0 { // the quorum may need the node to elect a leader
		return c.Returned == 0
	}
	return c.Detected > 0 && (c.LedAgain >= c.ToLead || c.LastCopies > 0) && c.away()
}

// Remedy returns what the user has to do, such as the key that restarts the node. It is empty while there is nothing to do.
func (c *Clock) Remedy() string {
	if c.Open() && c.Blocked != "" {
		return c.Blocked
	}
	if c.Open() && (c.fault().KeepsRunning || c.forApplications()) && c.Resumed == 0 {
		return ":heal undoes it"
	}
	if !c.Open() || !c.Waits() || c.Started > 0 {
		return ""
	}
	undo := fault.Of(fault.Of(cmp.Or(c.Then, cluster.Verb(c.Fault.New))).Undo)
	if undo.Key == "" {
		return ""
	}
	remedy := undo.Key + " " + string(undo.Verb) + "s it"
	if c.LastCopies > 0 {
		remedy += ": only it has all records of " + human.Plural(c.LastCopies, "partition")
	}
	return remedy
}

// Verdict summarizes the recovery in one line: how long partitions had no leader, how long the node was away, and how long it took to catch up.
func (c *Clock) Verdict() string {
	switch {
	case c.forApplications():
		return "the cluster is not affected"
	case c.Group != "":
		return c.groupVerdict()
	case c.Broker < 0:
		return c.quorumVerdict()
	case c.Blocked != "":
		return c.Blocked
	case c.course() == fault.KeepsMembership && c.Gone == 0:
		return c.isrVerdict()
	case c.Unnoticed && c.fault().KeepsRunning:
		return "no failover: healed after " + human.Seconds(c.Resumed)
	case c.Unnoticed && c.Marked(): // the effect on clients is unknown
		return "no failover: over after " + human.Seconds(c.Resumed)
	case c.Unnoticed:
		return "no failover: paused for " + human.Seconds(c.Resumed)
	case c.Detected == 0 && c.Resumed > 0:
		return "resumed after " + human.Seconds(c.Resumed) + ": waiting for " + c.Fault.Subject + " to answer and catch up"
	case c.Detected == 0 && c.course() == fault.Controlled:
		return "waiting for " + c.Fault.Subject + " to hand over its partitions"
	case c.Detected == 0:
		return "waiting for the session of " + c.Fault.Subject + " to end"
	case c.LedAgain < c.ToLead:
		return fmt.Sprintf("%d of %d led again", c.LedAgain, c.ToLead)
	}
	return c.outage() + "; " + c.absence()
}

// outage describes how long partitions had no leader since the fault.
func (c *Clock) outage() string {
	switch {
	case unordered(c.Fault):
		return "when it failed is unknown, and so is the waiting time of clients"
	case c.Late:
		return "failed before the mark: the waiting time of clients is unknown"
	case c.ToLead == 0 && c.Unseen:
		return "its partitions are unknown"
	case c.ToLead == 0:
		return "it led no partition"
	case c.Outage == 0:
		return human.Plural(c.ToLead, "partition") + " handed over"
	case c.Sooner > 0 && c.Shorter == 0:
		return fmt.Sprintf("%s handed over, %d without a leader for %s", human.Plural(c.Sooner, "partition"), c.ToLead-c.Sooner, human.Seconds(c.Outage))
	case c.Sooner > 0:
		return fmt.Sprintf("%s without a leader for %s, %d for %s", human.Plural(c.Sooner, "partition"), human.Seconds(c.Shorter), c.ToLead-c.Sooner, human.Seconds(c.Outage))
	}
	return fmt.Sprintf("%s without a leader for %s", human.Plural(c.ToLead, "partition"), human.Seconds(c.Outage))
}

// absence describes how long the node was away, and how long it took to catch up.
func (c *Clock) absence() string {
	away := c.Returned
	if c.course() == fault.Controlled { // the node served until it exited
		away -= c.Exited
	}
	switch {
	case c.Returned == 0:
		return "waiting for " + c.Fault.Subject
	case c.InSync == 0:
		return fmt.Sprintf("away %s, in sync in %d of %d", human.Seconds(away), c.Synced, c.ToSync)
	}
	return fmt.Sprintf("away %s, in sync %s later", human.Seconds(away), human.Seconds(c.InSync-c.Returned))
}

func (c *Clock) isrVerdict() string {
	replicated := fmt.Sprintf("%d of %s replicated as before", c.Synced, human.Plural(c.ToSync, "partition"))
	switch {
	case c.Resumed == 0:
		return replicated + "; kdrill heal undoes it"
	case c.InSync == 0:
		return "healed after " + human.Seconds(c.Resumed) + ", " + replicated
	}
	return fmt.Sprintf("healed after %s, in sync %s later", human.Seconds(c.Resumed), human.Seconds(c.InSync-c.Resumed))
}

func (c *Clock) quorumVerdict() string {
	runs := c.course() >= fault.Isolated
	led := "it did not lead: no election"
	switch {
	case c.Quorum > 0:
		led = "another leader after " + human.Seconds(c.Quorum)
	case c.LedQuorum:
		return "waiting for another leader"
	case runs:
		led = "no election"
	}
	switch {
	case runs && c.Returned == 0:
		return led + "; kdrill heal undoes it"
	case runs:
		return led + "; healed after " + human.Seconds(c.Returned)
	case c.Returned == 0:
		return led + "; waiting for " + c.Fault.Subject
	}
	return led + "; away " + human.Seconds(c.Returned)
}

// causes maps errors of the operating system to what the user can do.
var causes = []struct{ logged, means string }{
	{"no space left on device", "its disk is full: free some space, then restart it"},
	{"file too large", "its disk is full: it reached a limit on the size of files"},
	{"disk quota exceeded", "its disk is full: it reached a quota"},
	{"too many open files", "it has too many open files: raise the limit (ulimit -n)"},
}

// Reason returns why a node exited on its own. It is empty for other faults, and if the log has no reason.
func (c *Clock) Reason() string {
	if c.Fault.New != cluster.KindExit {
		return ""
	}
	for _, cause := range causes {
		if strings.Contains(c.Fault.Note, cause.logged) {
			return cause.means
		}
	}
	return c.Fault.Note
}
