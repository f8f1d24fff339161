package recording

import (
	"sync"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording/delta"
)

// Moment is the state of a cluster at one time.
type Moment struct {
	Snapshot *admin.Snapshot
	Status   *cluster.Status // nil without a supervisor
}

// At returns the time of the moment.
func (m Moment) At() time.Time {
	if m.Snapshot == nil {
		return time.Time{}
	}
	return m.Snapshot.At
}

// unrecorded are the fields that a recording leaves out: values that only the observer uses, and what could contain secrets or is useless elsewhere, such
// as the last lines of logs, and paths on this machine.
var unrecorded = []string{
	"Snapshot.Brokers.AllEndsAt",
	"Snapshot.Sum", "Snapshot.OwnSession", "Snapshot.Sessions", "Snapshot.Since", "Snapshot.EndsAt", "Snapshot.Groups.Partitions.Since",
	"Snapshot.Judgement.Shared", "Snapshot.ReplicaEnds", "Snapshot.TopicPasts", "Snapshot.Groups.History.Past.Lags",
	"Snapshot.HiddenBy", "Snapshot.Survey.Gaps.IsFailure", "Snapshot.Survey.Connect.Connectors.Tasks.IsWorkerInDoubt",
	"Snapshot.Topics.HasAppendTime", "Snapshot.Failures.Suspects", "Snapshot.Failures.End", "Snapshot.Failures.Ended",
	"Snapshot.Failures.AlsoOut", "Snapshot.Failures.InTurnWith", "Snapshot.Failures.Failed",
	"Snapshot.FailedReads", "Snapshot.Bugs", "Snapshot.Judgement.Bugs", "Snapshot.Judgement.NeededHistory",
	"Snapshot.Brokers.History.AcceptsConnections", "Snapshot.Brokers.History.WritesStoppedAt",
	"Snapshot.Judgement.Findings.HeldUntil", "Snapshot.Judgement.Undecided.HeldUntil", "Snapshot.Judgement.Unchecked.HeldUntil",
	"Status.LatestFaults", "Status.Spans", "Status.FaultsAt", // the failures have files of their own
	"Status.FullDisk", "Status.Nodes.Traffic.Sample", "Status.Nodes.Traffic.Twins", "Status.Nodes.Traffic.KeepsGroup",
	"Status.Directory", "Status.Socket", "Status.PID", "Status.Nodes.Log", "Status.Nodes.Reason", "Status.Attached.Flags", "Status.Attached.Properties",
	"Status.Attached.Route", "Status.Attached.Kube", "Status.Attached.Tokens",
}

var codec = sync.OnceValue(func() *delta.Codec[Moment] { return delta.New[Moment](unrecorded...) })

// complete computes the totals of a moment that was read.
func (m Moment) complete() Moment {
	if m.Snapshot != nil {
		m.Snapshot.Count()
	}
	return m
}

// Codec returns the encoding of recorded moments.
func Codec() *delta.Codec[Moment] { return codec() }
