// Package model is a small model of Kafka's controller, disks and throttles, for the tests of package reassign.
//
// A [Cluster] answers the requests of an executor, and [Cluster.Tick] lets a second pass. It has no records, only the size of each log.
// Each rule names its place in Apache's source. A table of the decisions of Apache's KRaft controller checks them in package reassign, and
// cmd/dev/compare replays random requests on the model and on Apache's brokers.
//
// Unlike Apache's brokers, the model deletes a removed replica at once, also on a broker that is down. Its throttles have no bursts.
// A broker that dies loses no record, so it stays eligible.
//
// The package has no clock and no goroutine. A Cluster is not safe for concurrent use.
package model

import (
	"maps"
	"slices"

	"kdrill/admin"
)

// Version is a mode and release of Kafka.
type Version string

// The versions differ in when a move ends, and in what the controller refuses.
const (
	ZooKeeper39 Version = "3.9 with ZooKeeper"
	KRaft39     Version = "3.9 with KRaft"
	KRaft44     Version = "4.4"
)

// Cluster is the truth about a cluster.
type Cluster struct {
	Version    Version
	Brokers    []*Broker // by id
	Topics     []*Topic  // by name
	HidesRates bool      // brokers only report that a rate is set
	Session    int       // seconds until a dead broker is dropped

	// Lost has the partitions of which a request has deleted the last copy with all acknowledged records.
	Lost []admin.TopicPartition
	// Truncations has the elections of leaders that lacked acknowledged records.
	Truncations []Truncation
}

// Truncation is the loss of records by an election.
type Truncation struct {
	admin.TopicPartition
	Bytes  int64
	IsMove bool // the leader was a new replica
}

// Broker is a process with log directories.
type Broker struct {
	ID      int32
	Rack    string
	Dirs    []*Dir
	Configs map[string]string

	IsUp         bool
	IsMember     bool // a dead broker is one until its session ends
	IsRegistered bool // in KRaft mode, also after that
	IsRemoved    bool // with its files

	FailedDirs []*Dir

	reportedDirs  []*Dir // the failed ones that the controller knows
	deadFor       int
	preferredDirs map[admin.TopicPartition]*Dir
}

// Dir is a log directory.
type Dir struct {
	Path string
	Disk *Disk // several directories may have the same
}

// Disk is a file system.
type Disk struct{ Total, OtherFiles int64 }

// Topic is a topic with its configs.
type Topic struct {
	Name, ID      string
	MinISR        int
	AllowsUnclean bool
	IsHidden      bool // from the user
	Configs       map[string]string
	Partitions    []*Partition
}

// Partition has the controller's state, and the logs of the brokers.
type Partition struct {
	admin.TopicPartition
	Replicas, Adding, Removing, ISR []int32
	Eligible                        []int32
	Leader                          int32
	End                             int64 // the acknowledged bytes
	Writes                          int64 // bytes per second
	Logs                            map[int32]Log
	EpochEnds                       []int64 // of the former leader epochs, in the leader's log

	// isOverlooked is true while a controller with ZooKeeper keeps a partition in the state OnlinePartition, although a cancellation
	// has deleted its leader.
	isOverlooked bool
}

// Log is a replica on a disk.
type Log struct {
	Dir, Future      *Dir
	Size, FutureSize int64
}

// AddBroker starts a broker with the next id.
func (c *Cluster) AddBroker(rack string, dirs ...*Dir) *Broker {
	b := &Broker{ID: int32(len(c.Brokers) + 1), Rack: rack, Dirs: dirs, Configs: map[string]string{}}
	c.Brokers = append(c.Brokers, b)
	c.Start(b.ID)
	return b
}

// AddTopic adds a topic without partitions.
func (c *Cluster) AddTopic(t *Topic) {
	t.Configs = map[string]string{}
	i := slices.IndexFunc(append(c.Topics, t), func(other *Topic) bool { return other.Name >= t.Name })
	c.Topics = slices.Insert(c.Topics, i, t)
}

// AddPartition adds a partition whose replicas are all in sync. Its brokers must be members.
func (c *Cluster) AddPartition(t *Topic, replicas []int32, size int64) *Partition {
	p := &Partition{Replicas: replicas, ISR: slices.Clone(replicas), Leader: replicas[0], End: size, Logs: map[int32]Log{}}
	p.TopicPartition = admin.TopicPartition{Topic: t.Name, Partition: int32(len(t.Partitions))}
	t.Partitions = append(t.Partitions, p)
	for _, id := range replicas {
		p.Logs[id] = Log{Dir: c.NextDir(id, p.TopicPartition), Size: size}
	}
	return p
}

// DeleteTopic deletes a topic with its logs.
func (c *Cluster) DeleteTopic(name string) {
	c.Topics = slices.DeleteFunc(c.Topics, func(t *Topic) bool { return t.Name == name })
}

// Broker returns nil if there is no such broker.
func (c *Cluster) Broker(id int32) *Broker {
	if id < 1 || int(id) > len(c.Brokers) {
		return nil
	}
	return c.Brokers[id-1]
}

// Topic returns nil if there is no such topic.
func (c *Cluster) Topic(name string) *Topic {
	if i := slices.IndexFunc(c.Topics, func(t *Topic) bool { return t.Name == name }); i >= 0 {
		return c.Topics[i]
	}
	return nil
}

// Partition returns nil if there is no such partition.
func (c *Cluster) Partition(at admin.TopicPartition) *Partition {
	if t := c.Topic(at.Topic); t != nil && int(at.Partition) < len(t.Partitions) {
		return t.Partitions[at.Partition]
	}
	return nil
}

// Partitions yields all partitions, by topic and id.
func (c *Cluster) Partitions(yield func(*Topic, *Partition) bool) {
	for _, t := range c.Topics {
		for _, p := range t.Partitions {
			if !yield(t, p) {
				return
			}
		}
	}
}

// Used returns the bytes of all files on a disk.
func (c *Cluster) Used(d *Disk) int64 {
	used := d.OtherFiles
	for _, p := range c.Partitions {
		for _, log := range p.Logs {
			if log.Dir.Disk == d {
				used += log.Size
			}
			if log.Future != nil && log.Future.Disk == d {
				used += log.FutureSize
			}
		}
	}
	return used
}

// Clone returns the present state. It shares the directories and disks. No function changes a list of brokers in place.
func (c *Cluster) Clone() *Cluster {
	clone := *c
	clone.Brokers = nil
	clone.Topics = nil
	for _, b := range c.Brokers {
		same := *b
		same.Configs = maps.Clone(b.Configs)
		clone.Brokers = append(clone.Brokers, &same)
	}
	for _, t := range c.Topics {
		topic := *t
		topic.Partitions = nil
		for _, p := range t.Partitions {
			same := *p
			same.Logs = maps.Clone(p.Logs)
			topic.Partitions = append(topic.Partitions, &same)
		}
		clone.Topics = append(clone.Topics, &topic)
	}
	return &clone
}

// WorkingDirs returns the directories that have not failed.
func (b *Broker) WorkingDirs() []*Dir {
	return slices.DeleteFunc(slices.Clone(b.Dirs), func(d *Dir) bool { return slices.Contains(b.FailedDirs, d) })
}

// IsCordoned reports whether all directories of the broker are cordoned. The model knows no other cordon.
func (b *Broker) IsCordoned() bool { return b.Configs["cordoned.log.dirs"] == "*" }

// Serves reports whether the broker runs and is a member.
func (b *Broker) Serves() bool { return b.IsUp && b.IsMember }

// IsMoving reports whether the controller lists a move of the partition.
func (p *Partition) IsMoving() bool { return len(p.Adding)+len(p.Removing) > 0 }

// Origin returns the replicas before the move.
func (p *Partition) Origin() []int32 { return Without(p.Replicas, p.Adding) }

// Without returns the brokers that another list lacks.
func Without(all, others []int32) []int32 {
	return slices.DeleteFunc(slices.Clone(all), func(id int32) bool { return slices.Contains(others, id) })
}
