package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/library"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Caveats has what a reader needs beside the answer to a fault, to know what it means for other clients and clusters. Each may be zero.
type Caveats struct {
	Hang       statement.Statement // connected clients can wait longer than the partitions failed
	Neighbours statement.Statement // producers can wait for more partitions than failed
	Coverage   statement.Statement // what it means that no wait is known
	// Timeout is the one on which the duration depends, and Try the way to repeat the fault with the default.
	Timeout, Try statement.Statement
}

// Remarks returns the cost for groups and the caveats as sentences, for a report.
func (f *Fault) Remarks() []string {
	groups := ""
	if len(f.Groups) > 0 {
		groups = human.Sentence(f.GroupsAnswer().String())
	}
	all := []string{f.Hang.Sentences(), groups, f.Neighbours.Sentences(), f.Coverage.Sentences(), f.DescribeTimeout()}
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

// Clauses returns the hanging clients and the timeout in few words.
func (c Caveats) Clauses() []string {
	return slices.DeleteFunc([]string{c.Hang.Short(), c.Timeout.Long()}, func(text string) bool { return text == "" })
}

// IsShortened reports whether the timeout is shorter than Apache's default.
func (c Caveats) IsShortened() bool {
	return c.Timeout.Duration.Length < c.Timeout.Duration.Default || c.Timeout.Condition == statement.QuorumTimeouts
}

// DescribeTimeout returns the sentences about the timeout, or "".
func (c Caveats) DescribeTimeout() string {
	return strings.TrimSpace(c.Timeout.Sentences() + " " + c.Try.Sentences())
}

// DescribeTimeouts returns each timeout of some faults once.
func DescribeTimeouts(faults []Fault) (all []string) {
	for i := range faults {
		if text := faults[i].DescribeTimeout(); text != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

func (r *Record) caveats() (c Caveats) {
	if r.hangs() && !r.Unnoticed {
		c.Hang = because(statement.ClientsCanHang, fault.Unanswered())
		c.Hang.Duration.Length = cmp.Or(r.Resumed, r.Exited, max(r.Cause().To.Sub(r.Fault.At), 0))
		c.Hang.Duration.IsOpen = c.Hang.Duration.Length == 0
	}

	hasWaits := len(r.Waits) > 0
	if !hasWaits {
		c.Coverage = r.coverage()
	}
	if !hasWaits && r.IsOfFollower() && r.Answer.HasOutage() && r.Answer.Stopped() < r.Answer.Total {
		c.Neighbours = said(statement.NeighboursCanWait)
	}

	if setup := r.Fault.Setup; setup != nil && !r.lackedQuorum() { // without one, no timeout ends the outage
		c.Timeout = r.timeout(setup)
		c.Try = c.howToTry(setup)
	}
	return c
}

// coverage returns whether any client could have reported a wait. It is zero if that is unknown.
func (r *Record) coverage() statement.Statement {
	setup := r.Fault.Setup
	if setup == nil || !r.IsOfCluster() {
		return statement.Statement{}
	}

	stopped := r.Outages.OfUsers().Spans
	isWritten := func(at admin.TopicPartition) bool { return slices.Contains(setup.Written, at.Topic) }
	isUsed := len(stopped) == 0 && len(setup.Written) > 0
	for i := range stopped {
		isUsed = isUsed || slices.ContainsFunc(stopped[i].Partitions, isWritten)
	}
	switch {
	case isUsed && r.Open(): // it may still wait
		return statement.Statement{}
	case isUsed:
		return said(statement.NoWaitSeen)
	case setup.HasProxy:
		return said(statement.NoWaitAtProxy)
	}
	return said(statement.NotMeasured)
}

// timeout returns the timeout that the cluster has to await after a fault. It is zero if there is none, or if it is unknown.
func (r *Record) timeout(setup *admin.Setup) statement.Statement {
	isSilentVoter := r.Fault.New == string(cluster.Pause) || r.fault().Verb == cluster.Cut
	switch {
	case r.course() == fault.Controlled, r.Unnoticed, r.WasAway:
	case r.isOfConsumer():
		return timeoutOf(statement.ConsumerTimeout, setup.Session, library.Named("java").SessionTimeout)
	case r.Broker < 0 && isSilentVoter && setup.Mode == string(cluster.ZooKeeper) && isShort(setup):
		return said(statement.QuorumTimeouts)
	case r.Broker < 0:
	case r.course() != fault.KeepsMembership || r.Gone > 0:
		return timeoutOf(statement.SessionTimeout, setup.Session, cluster.DefaultSession(cluster.Metadata(setup.Mode)))
	case r.Answer.HasOutage():
		return timeoutOf(statement.LagTimeout, setup.ReplicaLag, cluster.ReplicaLag.Default())
	}
	return statement.Statement{}
}

// isOfConsumer needs no group, which a clock from the timeline lacks.
func (c *Clock) isOfConsumer() bool {
	return !c.IsOfCluster() && !c.needsNoRecovery()
}

func isShort(setup *admin.Setup) bool { return setup.Timing == string(cluster.Brisk) }

func timeoutOf(condition statement.Condition, value, apache time.Duration) statement.Statement {
	if value == 0 {
		return statement.Statement{}
	}
	return statement.Statement{Condition: condition, Duration: statement.Duration{Length: value, Default: apache}}
}

func (c Caveats) howToTry(setup *admin.Setup) statement.Statement {
	switch {
	case !c.IsShortened():
	case c.Timeout.Condition == statement.ConsumerTimeout:
		return said(statement.TryClientDefaults)
	case isShort(setup):
		return said(statement.TryApacheTiming)
	}
	return statement.Statement{}
}
