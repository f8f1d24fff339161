package reassign

import (
	"maps"
	"slices"

	"kdrill/admin"
)

// Reassignment gives a partition other replicas, the same ones in another order, or other log directories.
type Reassignment struct {
	admin.TopicPartition
	TopicID string    `json:"topic_id,omitempty"`
	From    []int32   `json:"from"`
	To      []int32   `json:"to"`
	Dirs    []DirMove `json:"log_dirs,omitempty"`
	Size    int64     `json:"size"`   // of one replica, -1 unknown
	Writes  float64   `json:"writes"` // bytes per second, -1 unknown
	Leader  int32     `json:"leader"` // before the move
	// MayStall reports that the partition has no leader, or keeps a replica that is out of sync.
	MayStall bool `json:"may_stall,omitempty"`
	// Risks are the kinds of harm that the preview has named.
	Risks []HarmKind `json:"risks,omitempty"`
}

// DirMove puts a replica into a log directory of its broker.
type DirMove struct {
	Broker int32  `json:"broker"`
	From   string `json:"from,omitempty"` // empty for a new replica
	To     string `json:"to"`
}

// Adding returns the brokers that get a copy.
func (r Reassignment) Adding() []int32 { return without(r.To, r.From) }

// Removing returns the brokers that lose their copy.
func (r Reassignment) Removing() []int32 { return without(r.From, r.To) }

// copyingWithin returns the brokers that copy the replica between their directories.
func (r Reassignment) copyingWithin() (brokers []int32) {
	for _, d := range r.Dirs {
		if d.From != "" {
			brokers = append(brokers, d.Broker)
		}
	}
	return brokers
}

// Copies returns how often the partition is copied, to other brokers or other directories.
func (r Reassignment) Copies() int { return len(r.Adding()) + len(r.copyingWithin()) }

// Bytes returns the amount to copy, or -1 if it is unknown.
func (r Reassignment) Bytes() int64 { return max(r.Size*int64(r.Copies()), -1) }

// changesList reports whether the controller gets a request for the partition.
func (r Reassignment) changesList() bool { return !slices.Equal(r.From, r.To) }

// isOfTopic reports whether a topic with the same name is also the same topic, as far as the ids are known.
func (r Reassignment) isOfTopic(id string) bool {
	return id == "" || r.TopicID == "" || id == r.TopicID
}

func targetsOf(all []Reassignment) map[admin.TopicPartition][]int32 {
	targets := map[admin.TopicPartition][]int32{}
	for _, r := range all {
		targets[r.TopicPartition] = r.To
	}
	return targets
}

func without(all, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(all), func(id int32) bool { return slices.Contains(others, id) })
}

func sameBrokers(a, b []int32) bool { return len(a) == len(b) && len(without(a, b)) == 0 }

func sortedPartitions[V any](all map[admin.TopicPartition]V) []admin.TopicPartition {
	return slices.SortedFunc(maps.Keys(all), admin.TopicPartition.Compare)
}

func topicsOf[V any](all map[admin.TopicPartition]V) []string {
	names := map[string]bool{}
	for at := range all {
		names[at.Topic] = true
	}
	return slices.Sorted(maps.Keys(names))
}
