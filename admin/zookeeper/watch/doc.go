// Package watch follows the znodes that hold the state of a Kafka cluster: its members and controller, its topics, and
// the leader and replicas of each partition.
//
// A [Watcher] keeps a one-shot watch on every relevant znode. An event only names a path; the watcher reads the path
// again, sets a new watch and sends the result as an [Update]. A lost connection discards nothing: after each reconnect
// everything is read again, so a missed event delays a change but never loses it.
//
// ZooKeeper's callback and a few readers share a queue of paths; only one reader at a time reads a path. Updates leave
// through one channel, in the order in which each path was read. A change of the members is sent before the changes that it causes.
package watch

import (
	"time"

	"kdrill/internal/layout"
)

// Update is the result of one reading: one of the types below.
type Update interface{ update() }

// Online reports a connection to a ZooKeeper server. Everything is read again from now on.
type Online struct {
	Session int64 // our own session
}

// Offline reports that no ZooKeeper server is connected. The last readings remain the best available.
type Offline struct{}

// Ignored reports that the znodes are not watched, because they do not describe the cluster. [Online] may follow.
type Ignored struct{ Why string }

// Synced reports that everything was read once since the last [Online].
type Synced struct{}

// Brokers is the set of registered ids. The registrations follow one by one.
type Brokers struct {
	IDs     []int32
	Changed int64 // pzxid: the last change of the set
}

// Broker is one registration.
type Broker struct {
	ID           int32
	Registration layout.BrokerRegistration
	Epoch        int64 // czxid
	Session      int64 // ephemeralOwner
	At           time.Time
}

// Controller is the active controller, or -1 if there is none.
type Controller struct {
	ID int32
	At time.Time // time of its election; zero if there is none
}

// ControllerEpoch is the number of controllers so far.
type ControllerEpoch struct{ Epoch int32 }

// Topics is the set of topics. The assignments follow one by one.
type Topics struct{ Names []string }

// Deletions is the set of topics that are marked for deletion.
type Deletions struct{ Names []string }

// Assignment has the replicas of one topic.
type Assignment struct {
	Topic string
	layout.TopicAssignment
	At time.Time // time of the topic's creation
}

// State is the state of one partition.
type State struct {
	Topic     string
	Partition int32
	layout.PartitionState
	Version int32     // version of the znode, which is the partition epoch
	Created int64     // czxid: it changes if a topic is deleted and created again
	Changed int64     // mzxid
	At      time.Time // mtime
}

// Configs reports that a configuration has changed.
type Configs struct{}

func (Online) update()          {}
func (Offline) update()         {}
func (Ignored) update()         {}
func (Synced) update()          {}
func (Brokers) update()         {}
func (Broker) update()          {}
func (Controller) update()      {}
func (ControllerEpoch) update() {}
func (Topics) update()          {}
func (Deletions) update()       {}
func (Assignment) update()      {}
func (State) update()           {}
func (Configs) update()         {}
