// Package journal stores the changes that a user has made to clusters, with their old and new values, so that they can be undone.
//
// Each entry is a file in one private folder, and has the id of its cluster in its name. The numbers of the entries count across
// clusters, so a number that is used with the wrong cluster undoes nothing.
//
// A [Journal] is safe for concurrent use, also by several processes.
package journal

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/security/access"
)

// Entry is one change.
type Entry struct {
	ID      int       `json:"id"`
	At      time.Time `json:"at"`
	Ended   time.Time `json:"ended,omitzero"` // zero while it runs, and after a crash
	Command string    `json:"command"`
	Failed  bool      `json:"failed,omitempty"` // a part of it may have been made
	Values  []Value   `json:"values,omitempty"`
	IsMove  bool      `json:"is_move,omitempty"` // the stored plan of the move has its values
	// Lasting has sentences about the part that cannot be undone.
	Lasting string `json:"lasting,omitempty"`
	Undoes  int    `json:"undoes,omitempty"` // the ID of the entry that it takes back

	UndoneBy int `json:"-"` // the ID of a later entry
}

// HasSucceeded reports whether the change is known to be complete.
func (e Entry) HasSucceeded() bool { return !e.Failed && !e.Ended.IsZero() }

// IsFinal reports whether no part of a change can be undone.
func (e Entry) IsFinal() bool { return e.Lasting != "" && len(e.Values) == 0 }

// State returns what has become of the change, for a list.
func (e Entry) State() string {
	switch {
	case e.UndoneBy != 0:
		return "undone"
	case e.Failed:
		return "failed"
	case e.Ended.IsZero():
		return "unfinished"
	case e.IsFinal():
		return "final"
	}
	return "done"
}

// Kind is the kind of a [Key].
type Kind string

// The kinds of values, with the fields of their keys.
const (
	Offset   Kind = "offset"   // Group, Topic, Partition
	Config   Kind = "config"   // Name, and one of Topic, Broker and Group
	Rule     Kind = "rule"     // Rule
	Quota    Kind = "quota"    // Client, Name
	Replicas Kind = "replicas" // Topic, Partition
)

// Key identifies a value in a cluster.
type Key struct {
	Kind      Kind          `json:"kind"`
	Group     string        `json:"group,omitempty"`
	Broker    string        `json:"broker,omitempty"`
	Topic     string        `json:"topic,omitempty"`
	Partition int32         `json:"partition,omitempty"`
	Name      string        `json:"name,omitempty"`
	Client    access.Client `json:"client,omitzero"`
	Rule      access.Rule   `json:"rule,omitzero"`
}

// At returns the partition of an offset or of replicas.
func (k Key) At() admin.TopicPartition {
	return admin.TopicPartition{Topic: k.Topic, Partition: k.Partition}
}

// Value is a value that a change has replaced.
type Value struct {
	Key
	Old *string `json:"old"` // nil if there was none
	New *string `json:"new"` // nil if it was removed

	TopicID    string `json:"topic_id,omitempty"` // empty if it is unknown
	IsShare    bool   `json:"is_share,omitempty"` // of a share group
	IsNewGroup bool   `json:"is_new_group,omitempty"`
}

// Entries are the changes of one cluster, the oldest first.
type Entries []Entry

// Last returns the newest change that is neither an undo nor undone. Repeated undos so go back one change each.
func (all Entries) Last() (Entry, bool) {
	for _, e := range slices.Backward(all) {
		if e.Undoes == 0 && e.UndoneBy == 0 {
			return e, true
		}
	}
	return Entry{}, false
}

// Find returns the entry with an ID.
func (all Entries) Find(id int) (Entry, error) {
	i, exists := all.index(id)
	if !exists {
		return Entry{}, fmt.Errorf("the journal of this cluster has no change %d", id)
	}
	return all[i], nil
}

func (all Entries) index(id int) (int, bool) {
	return slices.BinarySearchFunc(all, id, func(e Entry, id int) int { return cmp.Compare(e.ID, id) })
}

// markUndone begins with the newest entry, because an undo can be undone, too.
func (all Entries) markUndone() {
	for i := len(all) - 1; i >= 0; i-- {
		e := all[i]
		if earlier, exists := all[:i].index(e.Undoes); exists && e.HasSucceeded() && e.UndoneBy == 0 {
			all[earlier].UndoneBy = e.ID
		}
	}
}
