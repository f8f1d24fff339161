// Package clone starts local copies of other clusters: real processes with the same brokers, partitions and groups.
//
// [Read], or a recording, gives a snapshot of the original. The pure function [ShapeOf] reduces it to a [Shape], which has no address,
// record or secret. [Shape.Apply] puts its nodes into a spec, and [Shape.Build] gives the running cluster its topics and groups.
package clone

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// Shape is everything that a copy takes from its original.
type Shape struct {
	Origin  cluster.Origin
	Mode    cluster.Metadata
	Quorum  []int32 // the ids of the ZooKeeper nodes or controllers; a controller with the id of a broker is that broker
	Brokers []Broker
	Down    []int32           // the brokers to kill, in this order
	Stopped []int32           // those in Down that get a clean shutdown instead
	Configs map[string]string // of all brokers and controllers
	Topics  []Topic
	Groups  []Group
	Clients []measure.Client // the traffic
	ELR     int16            // the level of [elrFeature], -1 if it is unknown
	Notes   []string         // sentences about what is not copied, or could not be read

	QuorumRacks map[int32]string // by the id in Quorum, as far as they are known
}

// Broker is a broker of a copy.
type Broker struct {
	ID      int32
	Rack    string
	Disk    int64             // bytes, 0 if unknown
	Configs map[string]string // those that differ from [Shape.Configs]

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

	Addresses     []string        // at which the user reaches the original and its services, beside those in the snapshot
	Status        *cluster.Status // of the original's supervisor, which may know the racks of the quorum; it may be nil
	QuorumInRacks bool            // the user puts the quorum into racks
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
	shape.noteUnread(s)
	shape.addTopics(topics)
	shape.addBrokers(s)
	shape.addQuorum(s, o.Quorum)
	shape.addQuorumRacks(s, o)
	shape.addConfigs(s, o.Timeouts)
	if err := shape.addStopped(o.Stopped); err != nil {
		return nil, err
	}
	shape.scale(s, o.Bytes)
	shape.addGroups(s)
	if o.Traffic {
		shape.addTraffic(s)
	}
	if left := len(s.Topics) - len(topics); left > 0 {
		shape.note("--topics leaves out %s.", human.Plural(left, "topic"))
	}
	shape.note("Not copied: records, members of groups, users, ACLs, quotas, listeners, hosts, and configs that decide no failover.")
	shape.note("Times for copying replicas and for recovery do not transfer to the original.")
	return shape, nil
}

func (s *Shape) note(format string, args ...any) {
	s.Notes = append(s.Notes, plain.Line(fmt.Sprintf(format, args...)))
}

// noteFor adds a note that ends with the first names, unless there are none.
func (s *Shape) noteFor(names []string, text string) {
	const most = 3
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("%d more", len(names)-most))
	}
	if len(names) > 0 {
		s.note("%s: %s.", text, human.And(names))
	}
}

func (s *Shape) noteUnread(from *admin.Snapshot) {
	for _, what := range slices.Sorted(maps.Keys(from.Unread)) {
		s.note("Could not read %s: %s.", what, from.Unread[what])
	}
	if from.ConfigsRefused != "" {
		s.note("Could not read some configs: %s.", from.ConfigsRefused)
	}
	s.noteFor(from.Hidden, "Missing permissions may hide some")
}

func selectTopics(s *admin.Snapshot, patterns []string) ([]*admin.Topic, error) {
	selected := map[string]bool{}
	for _, pattern := range patterns {
		isUsed := false
		for _, t := range s.Topics {
			if matches, _ := path.Match(pattern, t.Name); matches { // a malformed pattern matches nothing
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
	var unplaced, moving, special []string
	lacksReplicas := func(p admin.Partition) bool { return len(p.Replicas) == 0 || slices.Min(p.Replicas) < 0 }
	for _, t := range topics {
		if len(t.Partitions) == 0 || slices.ContainsFunc(t.Partitions, lacksReplicas) {
			unplaced = append(unplaced, t.Name)
			continue
		}
		if slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return p.Adding > 0 }) {
			moving = append(moving, t.Name)
		}
		if t.Storage != (admin.Storage{}) {
			special = append(special, t.Name)
		}
		topic := Topic{Name: t.Name}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, Partition{
				Replicas: p.Replicas, ISR: p.ISR, Leader: p.Leader, FirstLeader: lastLeader(p), Bytes: p.Size,
			})
		}
		s.Topics = append(s.Topics, topic)
	}
	s.noteFor(unplaced, "Left out, because their replicas are not reported")
	s.noteFor(moving, "Running moves are not copied, so these topics have their old and new replicas")
	s.noteFor(special, "Copied as ordinary topics, without remote storage or another service's replication")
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
