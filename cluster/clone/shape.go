// Package clone starts local copies of other clusters: real processes with the same brokers, partitions and groups.
//
// [Read], [ReadDescribed] or a recording gives a snapshot of the original. The pure function [ShapeOf] reduces it to a [Shape], which has
// no address, record or secret. [Shape.Apply] puts its nodes into a spec, and [Shape.Build] gives the running cluster its topics, groups
// and weaknesses. What they cannot copy becomes a [fidelity.Difference].
package clone

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/measure"
	"kdrill/internal/glob"
	"kdrill/internal/human"
)

// Shape is everything that a copy takes from its original.
type Shape struct {
	Origin     cluster.Origin
	Mode       cluster.Metadata
	Quorum     []Voter
	Brokers    []Broker
	Down       []int32           // the brokers to kill, in this order
	Stopped    []int32           // those in Down that get a clean shutdown instead
	FailedDirs []int32           // the brokers with a failed log directory
	Configs    map[string]string // in the files of all brokers and controllers
	Defaults   map[string]string // the dynamic configs of all brokers
	Topics     []Topic
	Groups     []Group
	Clients    []measure.Client // the traffic
	ELR        int16            // the level of [elrFeature]

	TakesTimeouts bool // Configs has those of the original, and the copy needs Apache's for all others

	Differences []fidelity.Difference

	timeouts  map[string]int64  // the longest of the original, in milliseconds
	delays    map[string]int64  // the same for the settings of [isDelay]
	shared    map[string]string // see [fidelity.Record.Shared]
	original  fidelity.Original
	isAltered bool // see [fidelity.Original.IsAltered]
	isApache  bool // the brokers of the copy are Apache's
}

// Broker is a broker of a copy.
type Broker struct {
	ID         int32
	Rack, Host string
	Disk       int64             // bytes, 0 if unknown
	Configs    map[string]string // those in its file that differ from [Shape.Configs]
	Dynamic    map[string]string // those that were set for it while it runs
	IsCordoned bool

	free int64 // the unused part of Disk
}

// Topic is a topic of a copy.
type Topic struct {
	Name       string
	Configs    map[string]string
	Partitions []Partition
}

// Partition is a partition of a copy.
type Partition struct {
	Replicas, ISR []int32
	Leader        int32 // -1 if it is offline
	FirstLeader   int32 // while all brokers run
	Bytes         int64 // of generated records

	Lagging  []int32 // the running replicas that stay out of sync
	Failed   []int32 // those in a failed log directory
	Eligible []int32
}

// Group is a consumer group without members.
type Group struct {
	ID      string
	Offsets map[admin.TopicPartition]int64
}

// Options select what is copied.
type Options struct {
	Name     string   // of the original
	Topics   []string // patterns, nil for all; internal topics are always copied
	Bytes    int64    // the limit for generated records, with all replicas
	Quorum   int      // the number of ZooKeeper nodes or controllers, 0 for that of the original
	Timeouts bool     // copy the timeouts, too
	Traffic  bool     // start clients; the snapshot needs rates, from a recording or from [MeasureRates]
	Stopped  []int32  // brokers that are down after a clean shutdown

	NeedsTimeouts bool // copy the timeouts if they are longer than the short ones

	Addresses     []string        // at which the user reaches the original and its services, beside those in the snapshot
	Status        *cluster.Status // of the original's supervisor or targets file, which know hosts and racks; it may be nil
	QuorumInRacks bool            // the user spreads the quorum over the racks
	QuorumRacks   []string        // the user's rack for each voter, or [NoRack]

	Settings    cluster.Settings      // of the user, for the copy
	IsRecorded  bool                  // the snapshot is from a recording
	IsFromText  bool                  // it is from [ReadDescribed]
	Differences []fidelity.Difference // that the source is known to have
}

// addressesOf returns the addresses of the nodes of a cluster.
func addressesOf(s *admin.Snapshot) (addresses []string) {
	for _, b := range s.Brokers {
		addresses = append(addresses, net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
	}
	for _, c := range s.Coordinators {
		addresses = append(addresses, c.Address)
	}
	return addresses
}

// ShapeOf returns the shape of a cluster.
func ShapeOf(s *admin.Snapshot, o Options) (*Shape, error) {
	if s == nil || s.Problem != "" || s.Members() == 0 {
		return nil, errors.New("no broker answered at that time: --at selects another moment of a recording")
	}
	topics, err := selectTopics(s, o.Topics)
	if err != nil {
		return nil, err
	}
	shape := &Shape{Origin: cluster.Origin{Name: o.Name, At: s.At}}
	shape.Origin.Remember(slices.Concat(o.Addresses, addressesOf(s))...)
	shape.noteSource(s, o)
	shape.addTopics(topics)
	shape.addBrokers(s, o)
	if err := shape.addDomains(s, shape.addQuorum(s, o), o); err != nil {
		return nil, err
	}
	shape.addWeaknesses(s)
	shape.addConfigs(s, o)
	if err := shape.addStopped(o.Stopped); err != nil {
		return nil, err
	}
	if !o.IsFromText {
		shape.noteFindings(s)
	}
	shape.original = shape.describeOriginal(s)
	shape.scale(s, o.Bytes)
	shape.addGroups(s)
	if o.Traffic {
		shape.addTraffic(s)
	}
	if left := human.Plural(len(s.Topics)-len(topics), "topic"); len(topics) < len(s.Topics) {
		shape.add(fidelity.Difference{
			Kind: fidelity.SomeTopics, Text: "--topics leaves out " + left + ".", Assumption: "only the topics of --topics matter",
		})
	}
	shape.note(fidelity.Contents,
		"Not copied: records, members of groups, users, ACLs, quotas, listeners, and most configs.")
	shape.add(fidelity.Difference{
		Kind: fidelity.Times, Text: "Times for copying replicas and for recovery do not transfer to the original.",
		Assumption: "a broker catches up during the steps after its return, although none waits for the ISR",
	})
	return shape, nil
}

func selectTopics(s *admin.Snapshot, patterns []string) ([]*admin.Topic, error) {
	selected := map[string]bool{}
	for _, pattern := range patterns {
		list, _ := glob.Compile(pattern) // a malformed pattern matches nothing
		isUsed := false
		for _, t := range s.Topics {
			if list.Match(t.Name) {
				selected[t.Name], isUsed = true, true
			}
		}
		if !isUsed {
			return nil, fmt.Errorf("no topic matches %q: write names, or patterns such as 'orders-*'", pattern)
		}
	}
	isLeftOut := func(t *admin.Topic) bool { return len(patterns) > 0 && !t.Internal && !selected[t.Name] }
	return slices.DeleteFunc(slices.Clone(s.Topics), isLeftOut), nil
}

func (s *Shape) addTopics(topics []*admin.Topic) {
	var unplaced, moving, special, remote []string
	lacksReplicas := func(p admin.Partition) bool { return len(p.Replicas) == 0 || slices.Min(p.Replicas) < 0 }
	for _, t := range topics {
		if len(t.Partitions) == 0 || slices.ContainsFunc(t.Partitions, lacksReplicas) {
			unplaced = append(unplaced, t.Name)
			continue
		}
		if slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return p.Adding > 0 }) {
			moving = append(moving, t.Name)
		}
		if t.Storage.Replication != admin.ByISR || slices.ContainsFunc(t.Partitions, admin.Partition.Opaque) {
			special = append(special, t.Name)
		} else if t.Storage != (admin.Storage{}) {
			remote = append(remote, t.Name)
		}
		topic := Topic{Name: t.Name}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, Partition{
				Replicas: p.Replicas, ISR: p.ISR, Leader: p.Leader, FirstLeader: lastLeader(p), Bytes: p.Size,
				Eligible: p.EligibleReplicas(),
			})
		}
		s.Topics = append(s.Topics, topic)
	}
	s.doubtFor(fidelity.HiddenTopics, unplaced, "Left out, because their replicas are not reported", "Copy again when they are.")
	s.noteFor(fidelity.Contents, moving, "Running moves stand still, so these topics have their old and new replicas")
	s.noteFor(fidelity.Replication, special, "These topics follow Apache's rules for replicas in the copy, but not in the original")
	s.noteFor(fidelity.Contents, remote, "Copied as ordinary topics, without remote storage or the promotion of observers")
}

// lastLeader returns the leader, or the replica that most likely led an offline partition last.
func lastLeader(p admin.Partition) int32 {
	candidates := []int32{p.Leader}
	if p.Eligible != nil {
		candidates = append(candidates, p.Eligible.LastLeader)
	}
	for _, id := range append(candidates, p.ISR...) {
		if slices.Contains(p.Replicas, id) {
			return id
		}
	}
	return p.Replicas[0]
}

// partitions yields all partitions.
func (s *Shape) partitions(yield func(admin.TopicPartition, *Partition) bool) {
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if !yield(admin.TopicPartition{Topic: t.Name, Partition: int32(i)}, &t.Partitions[i]) {
				return
			}
		}
	}
}

func (s *Shape) totals() (partitions, replicas int, bytes int64) {
	for _, p := range s.partitions {
		partitions++
		replicas += len(p.Replicas)
		bytes += p.Bytes * int64(len(p.Replicas))
	}
	return partitions, replicas, bytes
}

// Summary counts the contents of the copy.
func (s *Shape) Summary() string {
	partitions, _, bytes := s.totals()
	return strings.Join([]string{
		human.Plural(len(s.Topics), "topic") + " with " + human.Plural(partitions, "partition"),
		human.Plural(len(s.Groups), "group"),
		human.Bytes(bytes) + " of generated records",
	}, ", ")
}
