package source

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// On a cluster that kdrill did not start, only its symptom shows a fault. The timeline has it as a mark with one of these notes.
const (
	Left   = "left the cluster"
	Silent = "does not answer"
	Stuck  = "stopped fetching"
)

// StuckScope is the scope of the symptom [Stuck].
const StuckScope = "replication"

const byRecording = "recording"

// Symptom returns the event of a symptom.
func Symptom(at time.Time, broker, note string) admin.Event {
	e := admin.Event{At: at, Subject: broker, By: byRecording, Detail: admin.Faulted{Verb: string(cluster.Mark), Text: note}}
	if note == Stuck {
		e.Scope = StuckScope
	}
	return e
}

// IsSymptom reports whether the event of a fault is a symptom.
func IsSymptom(e *admin.Event) bool { return cluster.VerbOf(*e) == cluster.Mark && e.By == byRecording }

// SymptomOf returns the symptom of a broker that is still a member, if it has one.
func SymptomOf(s *admin.Snapshot, b *admin.Broker) (_ admin.Event, hasOne bool) {
	const silentAfter = 5 * time.Second // longer than a usual garbage collection
	switch {
	case !b.Registered, s.Problem != "":
	case b.History.AcceptsConnections && s.At.Sub(b.History.FailingSince) >= silentAfter:
		return Symptom(s.At, admin.NodeName(b.ID), Silent), true
	case s.HasStuckFollower(b.ID):
		return Symptom(s.StuckSince(b.ID), admin.NodeName(b.ID), Stuck), true
	}
	return admin.Event{}, false
}
