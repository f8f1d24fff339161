package model

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/reassign"
	"kdrill/admin/reassign/planner"
)

// This file has what a client can see.

// Snapshot returns the cluster as an observer reads it.
func (c *Cluster) Snapshot(now time.Time) *admin.Snapshot {
	s := &admin.Snapshot{At: now, ClusterID: "model", Mode: admin.ModeKRaft, Controller: c.controller(), ZooKeeperAnswered: now}
	if c.Version == ZooKeeper39 {
		s.Mode = admin.ModeZooKeeper
	}
	if c.Version == KRaft44 {
		s.Features = []admin.Feature{{Name: "metadata.version", Level: 31}}
	}
	isNamed := map[int32]bool{}
	for _, t := range c.Topics {
		if t.IsHidden {
			s.Hidden = []string{admin.HiddenTopics}
			continue
		}
		topic := &admin.Topic{Name: t.Name, ID: t.ID, MinISR: t.MinISR}
		for _, p := range t.Partitions {
			topic.Partitions = append(topic.Partitions, c.view(p))
			for _, id := range p.Replicas {
				isNamed[id] = true
			}
		}
		s.Topics = append(s.Topics, topic)
	}
	for _, b := range c.Brokers {
		if b.IsMember || isNamed[b.ID] {
			s.Brokers = append(s.Brokers, c.viewOfBroker(b))
		}
	}
	return s
}

func (c *Cluster) controller() int32 {
	if i := slices.IndexFunc(c.Brokers, func(b *Broker) bool { return b.IsMember }); i >= 0 {
		return c.Brokers[i].ID
	}
	return -1
}

func (c *Cluster) view(p *Partition) admin.Partition {
	seen := admin.Partition{ID: p.Partition, Leader: p.Leader, Replicas: p.Replicas, ISR: p.ISR, Adding: int32(len(p.Adding)), Size: -1}
	seen.End = -1
	if p.Leader >= 0 && c.Works(p, p.Leader) {
		seen.Size = p.End
		seen.End = p.End // a record has one byte
		seen.EndEpoch = int32(len(p.EpochEnds))
		seen.HasEndEpoch = true
	}
	if len(p.Eligible) > 0 {
		seen.Eligible = &admin.Eligible{Replicas: p.Eligible, LastLeader: -1}
	}
	for _, id := range p.Replicas {
		if !c.IsOnline(p, id) {
			seen.OfflineReplicas = append(seen.OfflineReplicas, id)
		}
	}
	return seen
}

// viewOfBroker has no rack for a broker that is no member, because metadata does not list it.
func (c *Cluster) viewOfBroker(b *Broker) admin.Broker {
	seen := admin.Broker{ID: b.ID, Registered: b.IsMember, LogBytes: -1}
	if !b.IsMember {
		return seen
	}
	seen.Rack = b.Rack
	if !b.IsUp {
		seen.Error = "refuses connections"
		return seen
	}
	seen.LogBytes = 0
	for _, dir := range b.FailedDirs {
		seen.FailedDirs = append(seen.FailedDirs, dir.Path)
	}
	for _, dir := range c.LogDirs(b.ID, nil).Dirs {
		seen.Dirs = append(seen.Dirs, dir.LogDir)
		seen.LogBytes += dir.Bytes
	}
	return seen
}

// Metadata returns the members and some topics.
func (c *Cluster) Metadata(topics []string) reassign.Metadata {
	m := reassign.Metadata{ClusterID: "model", Controller: c.controller(), Brokers: map[int32]string{}}
	m.Topics = map[string]reassign.TopicMetadata{}
	for _, b := range c.Brokers {
		if b.IsMember {
			m.Brokers[b.ID] = fmt.Sprint("model.invalid:", 9091+b.ID)
		}
	}
	for _, name := range topics {
		switch t := c.Topic(name); {
		case t == nil:
		case t.IsHidden:
			m.Topics[name] = reassign.TopicMetadata{IsDenied: true}
		default:
			m.Topics[name] = reassign.TopicMetadata{ID: t.ID, Partitions: map[int32]admin.Partition{}}
			for _, p := range t.Partitions {
				m.Topics[name].Partitions[p.Partition] = c.view(p)
			}
		}
	}
	return m
}

// Reassignments returns the controller's list of moves.
func (c *Cluster) Reassignments() (all []reassign.Ongoing) {
	for _, p := range c.Partitions {
		if p.IsMoving() {
			o := reassign.Ongoing{TopicPartition: p.TopicPartition, Replicas: p.Replicas, Adding: p.Adding, Removing: p.Removing}
			all = append(all, o)
		}
	}
	return all
}

// LogDirs lists some replicas of a broker, or all for nil. That needs no permission for their topics: ReplicaManager.describeLogDirs.
func (c *Cluster) LogDirs(broker int32, only []admin.TopicPartition) reassign.LogDirs {
	b := c.Broker(broker)
	answer := reassign.LogDirs{Futures: map[admin.TopicPartition]reassign.FutureReplica{}, PausesRetention: c.Version != KRaft44}
	answer.HasFailedDir = len(b.FailedDirs) > 0
	for _, dir := range b.WorkingDirs() {
		space := admin.LogDir{Total: dir.Disk.Total, Usable: max(0, dir.Disk.Total-c.Used(dir.Disk)), Cordoned: b.IsCordoned()}
		seen := planner.Dir{LogDir: space, Path: dir.Path, Sizes: map[admin.TopicPartition]int64{}}
		for _, p := range c.Partitions {
			switch log := p.Logs[broker]; {
			case only != nil && !slices.Contains(only, p.TopicPartition):
			case log.Dir == dir:
				seen.Sizes[p.TopicPartition] = log.Size
				seen.Bytes += log.Size
			case log.Future == dir:
				answer.Futures[p.TopicPartition] = reassign.FutureReplica{Dir: dir.Path, Size: log.FutureSize}
				seen.Bytes += log.FutureSize
			}
		}
		answer.Dirs = append(answer.Dirs, seen)
	}
	return answer
}
