// Package interests has the request of a screen or a command to an observer.
package interests

import (
	"time"

	"kdrill/admin"
)

// Interest selects the data that a screen needs in addition to the content of every snapshot (brokers, topics, leaders,
// in-sync replicas, ZooKeeper nodes). Nothing else is requested.
type Interest struct {
	AllOffsets bool      // offsets and rates of all topics; a large cluster reads those that are not in Offsets in rotation
	Offsets    []string  // offsets and rates of these topics, in every refresh
	LogDirs    bool      // sizes; in a large cluster, sizes of the topics in Offsets are read more often
	Groups     bool      // every group with its members, committed offsets and lag
	Group      string    // the same for one group
	Since      time.Time // look up the first offset at or after this time, into Snapshot.Since; only observe.Once uses it
	Configs    string    // every config of one topic, into Topic.Configs
	Only       []string  // topics that observe.Once reads, nil for all; observers ignore it
	Optional   []string  // those of Only that may be missing; observe.Once waits a moment for the others

	// Readers lets observe.Once read the commits of groups, if their members do not show their [admin.ReaderState].
	Readers bool

	// CoordinatorWait is how long observe.Once waits for coordinators that load their groups. It always waits for a moment.
	CoordinatorWait time.Duration

	Past string // the recent writes of one topic, into Snapshot.TopicPasts; only observers with findings use it

	FailureDetails bool // observe.Examine also reads the pauses of groups around each of Snapshot.Failures

	BrokerMinISR bool // observe.Once asks each broker for its default min ISR, into Topic.MinISRByLeader

	EachBroker bool // observe.Once asks each broker for the metadata of Only, and believes the newest

	NamesOnly bool // observe.Once stops after the metadata and the groups, and reads no configs or ends

	Replicas []admin.TopicPartition // the end of each replica of these partitions, into Snapshot.ReplicaEnds; only observers use it

	Connectors bool // read the connectors of Kafka Connect more often; only observers with findings use it

	Versions     bool // each broker's release of Kafka
	Coordinators bool // details of every ZooKeeper node
	Sessions     bool // ZooKeeper's sessions with their owners
	ExactTimes   bool // measure to 25 ms when brokers or controllers join or leave
	QuickEnds    bool // read the ends of a small cluster about four times a second, to show when writes stop
}

// Everything returns the interest in all groups and in the offsets and sizes of all topics.
func Everything() Interest { return Interest{AllOffsets: true, LogDirs: true, Groups: true} }
