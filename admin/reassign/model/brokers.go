package model

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
)

// The configs of throttles.
const (
	LeaderReplicas   = "leader.replication.throttled.replicas"
	FollowerReplicas = "follower.replication.throttled.replicas"
	LeaderRate       = "leader.replication.throttled.rate"
	FollowerRate     = "follower.replication.throttled.rate"
	DirRate          = "replica.alter.log.dirs.io.max.bytes.per.second"
)

// fullSpeed is the bytes that a replica copies in a second without a throttle.
const fullSpeed = 6e6

// NextDir returns the directory for a new replica: the one that a request has named, or else the one with the fewest replicas. That is
// LogManager.getOrCreateLog and nextLogDirs.
func (c *Cluster) NextDir(broker int32, at admin.TopicPartition) *Dir {
	b := c.Broker(broker)
	if dir := b.preferredDirs[at]; dir != nil && !slices.Contains(b.FailedDirs, dir) {
		return dir
	}
	counts := map[*Dir]int{}
	for _, p := range c.Partitions {
		counts[p.Logs[broker].Dir]++
	}
	return slices.MinFunc(b.WorkingDirs(), func(x, y *Dir) int { return counts[x] - counts[y] })
}

// AlterDir moves a replica to a directory, or notes the directory for its arrival. The present directory cancels a move:
// ReplicaManager.alterReplicaLogDirs.
func (c *Cluster) AlterDir(broker int32, at admin.TopicPartition, path string) error {
	b := c.Broker(broker)
	i := slices.IndexFunc(b.Dirs, func(d *Dir) bool { return d.Path == path })
	if i < 0 {
		return kerr.LogDirNotFound
	}
	p := c.Partition(at)
	if slices.Contains(b.FailedDirs, b.Dirs[i]) || p != nil && slices.Contains(b.FailedDirs, p.Logs[broker].Dir) {
		return kerr.KafkaStorageError
	}
	if p == nil || p.Logs[broker].Dir == nil {
		b.preferredDirs[at] = b.Dirs[i]
		return nil
	}
	log := p.Logs[broker]
	if log.Future != b.Dirs[i] {
		log.Future = nil
		log.FutureSize = 0
	}
	if log.Dir != b.Dirs[i] {
		log.Future = b.Dirs[i]
	}
	p.Logs[broker] = log
	return nil
}

// Tick lets a second pass.
func (c *Cluster) Tick() {
	for _, b := range c.Brokers {
		if b.IsMember && !b.IsUp {
			if b.deadFor++; b.deadFor >= c.Session {
				c.Drop(b.ID)
			}
		}
		if b.IsUp {
			c.ReportDirs(b.ID)
		}
	}
	budget := quota{c, map[quotaKey]int64{}}
	for t, p := range c.Partitions {
		c.write(t, p, budget)
	}
	for t, p := range c.Partitions {
		c.copyWithin(p, budget)
		if p.Leader >= 0 && c.Broker(p.Leader).IsUp {
			c.replicate(t, p, budget)
		}
	}
}

// write appends with acks=all. A follower in sync is never throttled, but its traffic counts: ReplicaManager.shouldLeaderThrottle.
func (c *Cluster) write(t *Topic, p *Partition, budget quota) {
	isDead := func(id int32) bool { return !c.Works(p, id) }
	if p.Writes == 0 || p.Leader < 0 || len(p.ISR) < min(t.MinISR, len(p.Replicas)) || slices.ContainsFunc(p.ISR, isDead) {
		return
	}
	p.End += p.Writes
	for _, id := range p.ISR {
		log := p.Logs[id]
		if log.Dir == nil {
			log.Dir = c.NextDir(id, p.TopicPartition)
		}
		log.Size = p.End
		p.Logs[id] = log
		if id != p.Leader {
			budget.use(budget.keysOf(t, p, id), p.Writes)
		}
	}
}

func (c *Cluster) replicate(t *Topic, p *Partition, budget quota) {
	for _, id := range p.Replicas {
		if slices.Contains(p.ISR, id) || !c.Works(p, id) || !slices.Contains(p.Replicas, id) {
			continue
		}
		log := p.Logs[id]
		if log.Dir == nil {
			log.Dir = c.NextDir(id, p.TopicPartition)
			delete(c.Broker(id).preferredDirs, p.TopicPartition)
		}
		log.Size = min(log.Size, p.End)
		log.Size += budget.take(budget.keysOf(t, p, id), p.End-log.Size)
		p.Logs[id] = log
		if log.Size == p.End {
			c.Join(p, id)
		}
	}
}

func (c *Cluster) copyWithin(p *Partition, budget quota) {
	for _, id := range p.Replicas {
		log := p.Logs[id]
		if log.Future == nil || !c.Broker(id).IsUp {
			continue
		}
		log.FutureSize += budget.take([]quotaKey{{id, DirRate}}, log.Size-log.FutureSize)
		if failed := c.Broker(id).FailedDirs; slices.Contains(failed, log.Dir) || slices.Contains(failed, log.Future) {
			log = Log{Dir: log.Dir, Size: log.Size}
		} else if log.FutureSize >= log.Size {
			log = Log{Dir: log.Future, Size: log.Size}
		}
		p.Logs[id] = log
	}
}

// quota has the bytes of one second. A rate belongs to its broker, and all listed replicas share it: ReplicationQuotaManager.
type quota struct {
	cluster *Cluster
	used    map[quotaKey]int64
}

type quotaKey struct {
	broker int32
	rate   string
}

// Lists reports whether a list of throttled replicas has a replica.
func (t *Topic) Lists(config string, partition, broker int32) bool {
	list := t.Configs[config]
	return list == "*" || list != "" && slices.Contains(strings.Split(list, ","), fmt.Sprintf("%d:%d", partition, broker))
}

func (q quota) keysOf(t *Topic, p *Partition, follower int32) (keys []quotaKey) {
	if t.Lists(LeaderReplicas, p.Partition, p.Leader) {
		keys = append(keys, quotaKey{p.Leader, LeaderRate})
	}
	if t.Lists(FollowerReplicas, p.Partition, follower) {
		keys = append(keys, quotaKey{follower, FollowerRate})
	}
	return keys
}

func (q quota) use(keys []quotaKey, bytes int64) {
	for _, key := range keys {
		q.used[key] += bytes
	}
}

// take returns the part of some bytes that the rates allow.
func (q quota) take(keys []quotaKey, bytes int64) int64 {
	bytes = min(bytes, fullSpeed)
	for _, key := range keys {
		if rate, err := strconv.ParseInt(q.cluster.Broker(key.broker).Configs[key.rate], 10, 64); err == nil {
			bytes = min(bytes, max(0, rate-q.used[key]))
		}
	}
	q.use(keys, bytes)
	return bytes
}
