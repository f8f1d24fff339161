package recovery

import (
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// What returns the node and its fault: broker-2 killed.
func (c *Clock) What() string {
	if c.forApplications() {
		return c.whatApplicationsGet()
	}
	if c.Marked() {
		return c.Fault.Subject + ": " + c.Fault.Note
	}
	what := c.Fault.Subject + " " + c.fault().Became(fault.Reach(c.Fault.Subject, fault.ExtentOf(c.Fault)))
	isStoppedClient := !c.IsOfCluster() && c.Exited > 0 && !c.IsReplaced // such a stop is no fault of its own
	if isStoppedClient && c.Fault.New == string(cluster.Pause) {
		what += ", then " + fault.Of(cluster.Stop).Past
	}
	return what
}

// WhatBriefly is [Clock.What] without the other side of a cut link.
func (c *Clock) WhatBriefly() string {
	if c.PausesFollower() {
		return c.Fault.Subject + " " + c.fault().Past
	}
	if c.fault().Verb == cluster.Cut && !fault.ExtentOf(c.Fault).OneWay {
		return c.Fault.Subject + " cut off"
	}
	return c.What()
}

// LeftCluster is the note of a fault that only the end of a session has shown.
const LeftCluster = "left the cluster"

// names returns the names of a fault, the longest first.
func (c *Clock) names() []string {
	names := []string{c.What(), c.WhatBriefly()}
	if strings.HasPrefix(c.Fault.Subject, string(cluster.Coordinator)+"-") { // for Kafka's users, a coordinator is a broker
		names = slices.Insert(names, 0, "ZooKeeper node "+c.What())
	}

	switch {
	case c.PausesFollower():
		return append(names, c.Fault.Subject+" paused")
	case c.Marked() && c.Fault.Note == LeftCluster:
		return []string{c.Fault.Subject + " " + LeftCluster, c.Fault.Subject + " left"}
	case unordered(c.Fault) && c.Fault.Note == silentNote:
		return []string{c.Fault.Subject + " " + c.Fault.Note, c.Fault.Subject}
	case c.Marked(): // its note may be long
		return []string{c.Fault.Subject + " (" + c.Fault.Note + ")", c.Fault.Subject}
	}
	return names
}

// PausesFollower reports whether the fault stops only the replication of a broker.
func (c *Clock) PausesFollower() bool { return c.Fault.New == string(cluster.PauseReplication) }

// IsOfFollower reports whether a broker only fails to fetch, because it is paused or stuck.
func (c *Clock) IsOfFollower() bool { return c.PausesFollower() || c.isStuckFollower() }

// AwaitsUser reports whether the user has to do something: the cluster has done everything that it can.
func (c *Clock) AwaitsUser() bool {
	switch {
	case c.needsNoRecovery():
		return true
	case c.Group != "": // other members take over
		return c.Empty
	}
	if c.Broker < 0 { // the quorum may need the node to elect a leader
		return c.Returned == 0
	}
	return c.Phase() == Away && (c.LedAgain >= c.ToLead || c.LastCopies > 0)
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
