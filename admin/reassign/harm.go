package reassign

import (
	"errors"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Harm is a bad consequence of a change for one partition.
type Harm struct {
	admin.TopicPartition
	Kind HarmKind
	Err  error // a clause

	spare int // replicas in sync beyond those that writes need, to find the worst partition
}

// HarmKind is a kind of [Harm]. Stored plans contain the values.
type HarmKind string

// These kinds are never accepted.
const (
	LastCopy     HarmKind = "last_copy"     // the last live copy in sync is deleted
	SilentBroker HarmKind = "silent_broker" // the change relies on a member that does not answer
	Rejected     HarmKind = "rejected"      // Kafka would reject it, or it goes to a leaving broker
	NoRoom       HarmKind = "no_room"       // a directory passes its limit, or cannot take the replica
	Outdated     HarmKind = "outdated"      // the partition is no longer the one that was planned
	Retention    HarmKind = "retention"     // a new replica would delete records that the leader keeps
)

// These kinds need a preview that has named them.
const (
	UncleanElection  HarmKind = "unclean_election"  // a failure during the move loses records
	StaleEligible    HarmKind = "stale_eligible"    // the same, because Kafka takes the new replica for complete
	OnlyDeadCopy     HarmKind = "only_dead_copy"    // stale copies are deleted while the complete one is down
	UnknownRetention HarmKind = "unknown_retention" // a new replica may delete records that the leader keeps
	BelowMinISR      HarmKind = "below_min_isr"
	FewerInSync      HarmKind = "fewer_in_sync"
	NoSpare          HarmKind = "no_spare" // one more failure stops the writes
	FewerRacks       HarmKind = "fewer_racks"
	UnknownRack      HarmKind = "unknown_rack"
	UnknownMinISR    HarmKind = "unknown_min_isr"
	FewerReplicas    HarmKind = "fewer_replicas"
	MayStall         HarmKind = "may_stall"
	UnknownDisk      HarmKind = "unknown_disk"
	RetentionPaused  HarmKind = "retention_paused"
	StillRefuses     HarmKind = "still_refuses" // a cancellation ends the move that would let writes work again
)

var (
	refusals = []HarmKind{LastCopy, SilentBroker, Rejected, NoRoom, Outdated, Retention}
	// risks can lose records or interrupt clients, now or after a failure. The gravest is first.
	risks = []HarmKind{
		UncleanElection, StaleEligible, OnlyDeadCopy, UnknownRetention,
		BelowMinISR, FewerInSync, NoSpare, FewerRacks, UnknownRack, UnknownMinISR,
	}
	// drawbacks do not. UnknownDisk is one, too, but the planner's notes name it.
	drawbacks = []HarmKind{FewerReplicas, MayStall, StillRefuses, RetentionPaused}
)

// IsRefusal reports whether no confirmation can permit the harm.
func (h Harm) IsRefusal() bool { return slices.Contains(refusals, h.Kind) }

func newHarm(at admin.TopicPartition, kind HarmKind, text string) Harm {
	return Harm{TopicPartition: at, Kind: kind, Err: errors.New(text)}
}

// describeHarms names the worst partition of each of some kinds, and counts the others.
func describeHarms(all []Harm, kinds ...HarmKind) (text string) {
	for _, kind := range kinds {
		found := slices.DeleteFunc(slices.Clone(all), func(h Harm) bool { return h.Kind != kind })
		if len(found) == 0 {
			continue
		}
		worst := slices.MinFunc(found, func(a, b Harm) int { return a.spare - b.spare })
		text = sentences(text, worst.Err.Error()+".")
		if len(found) > 1 {
			text += " The same holds for " + human.Plural(len(found)-1, "other partition") + "."
		}
	}
	return text
}
