package observe

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// A topic that is part of a snapshot is sealed: it is never modified again, because snapshots share unchanged topics.
// To change one, copy it first.

// Topic returns a topic for modification, and creates it if necessary.
func (c *Cluster) Topic(name string) *admin.Topic {
	t, ok := c.Topics[name]
	if !ok {
		t = &admin.Topic{Name: name, PerSecond: -1, Strict: c.Strict, Storage: c.Storage}
		c.Listed = nil
	} else if open := t.Open(); open != t {
		t = open
		c.edited = append(c.edited, t)
	}
	c.Topics[name] = t
	return t
}

// forgetTopic removes a topic.
func (w *world) forgetTopic(name string) {
	delete(w.Topics, name)
	delete(w.EndsAt, name)
	w.forgetPast(name)
	w.partitionHistory.Forget(name, w.TopicsAt)
	w.configHistory.Forget(name)
	w.digest = nil
	w.Listed = nil
}

// partitionOf returns a partition for modification, and creates it and those before it if necessary.
func partitionOf(t *admin.Topic, id int32) *admin.Partition {
	for int32(len(t.Partitions)) <= id {
		t.Partitions = append(t.Partitions, unread(int32(len(t.Partitions))))
	}
	return &t.Partitions[id]
}

// unread returns a partition with unknown state.
func unread(id int32) admin.Partition {
	return admin.Partition{
		ID: id, Leader: -1, LeaderEpoch: -1, ControllerEpoch: -1, PartitionEpoch: -1,
		Start: -1, End: -1, Size: -1, PerSecond: -1,
	}
}

// change modifies a partition, and creates it and its topic if necessary. If nothing changes, snapshots continue to
// share the topic.
func (w *world) change(topic string, id int32, change func(*admin.Partition)) {
	t, known := w.Topics[topic]
	known = known && int(id) < len(t.Partitions)
	p := &w.draft
	if *p = unread(id); known {
		*p = t.Partitions[id]
	}
	change(p)
	if t != nil {
		setStorage(p, t.Storage)
	}
	if known && IsTransition(&t.Partitions[id], p) {
		w.partitionHistory.NoteTransition(t, &t.Partitions[id], p, w.timeOfChange(p))
		p.IsStalled = false
		delete(w.partitionHistory.UnconfirmedSince, admin.TopicPartition{Topic: topic, Partition: id})
	}
	if !known || !p.Same(&t.Partitions[id]) {
		*partitionOf(w.Topic(topic), id) = *p
	}
	*p = admin.Partition{}
}

// setStorage keeps the size of a tiered partition unknown, because brokers report only its local part.
func setStorage(p *admin.Partition, storage admin.Storage) {
	p.Storage = storage
	if storage.Remote {
		p.Size = -1
	}
}

// SealedTopics returns all topics sorted by name and seals them. A returned list is never modified.
func (c *Cluster) SealedTopics() []*admin.Topic {
	switch {
	case c.Listed == nil:
		c.Listed = slices.AppendSeq(make([]*admin.Topic, 0, len(c.Topics)), maps.Values(c.Topics))
		slices.SortFunc(c.Listed, func(a, b *admin.Topic) int { return cmp.Compare(a.Name, b.Name) })
		for _, t := range c.Listed {
			t.Seal()
		}
		c.Sum = admin.SumOf(c.Listed)
	case len(c.edited) > 0:
		c.Listed = slices.Clone(c.Listed)
		before := make([]*admin.Topic, len(c.edited))
		for n, t := range c.edited {
			i, _ := slices.BinarySearchFunc(c.Listed, t.Name, admin.ByName)
			before[n], c.Listed[i] = c.Listed[i], t
			t.Seal()
		}
		c.Sum = c.Sum.Replaced(before, c.edited)
	}
	c.edited = c.edited[:0]
	return c.Listed
}

// rate returns the smoothed growth of a count per second, or -1 after a single reading. Readings that are closer than
// usual count less, because a few milliseconds between two records show a peak, or nothing.
func rate(before float64, from, to int64, elapsed, usual time.Duration) float64 {
	if from < 0 || to < 0 || elapsed <= 0 {
		return before
	}
	now := max(0, float64(to-from)) / elapsed.Seconds()
	share := elapsed.Seconds() / max(elapsed, usual).Seconds()
	if before < 0 && share < 0.5 {
		return before
	}
	if before < 0 {
		return now
	}
	smooth := before + 0.6*share*(now-before)
	if smooth < 0.05 {
		return 0
	}
	return smooth
}

// interned returns a shared copy of a list of broker ids, because many partitions have the same one.
func (w *world) interned(ids []int32) []int32 {
	var key idList
	if len(ids) == 0 || len(ids) > len(key.ids) {
		return ids
	}
	key.n = len(ids)
	copy(key.ids[:], ids)
	if known, ok := w.lists[key]; ok {
		return known
	}
	if w.lists == nil || len(w.lists) >= mostLists {
		w.lists = map[idList][]int32{}
	}
	list := slices.Clone(ids)
	w.lists[key] = list
	return list
}

// mostLists limits the number of shared lists, including unused ones.
const mostLists = 4096

type idList struct {
	n   int
	ids [7]int32
}
