package observe

import (
	"slices"

	"kdrill/admin"
	"kdrill/admin/observe/history"
)

// forgetTopic removes a topic.
func (w *world) forgetTopic(name string) {
	delete(w.Topics, name)
	delete(w.EndsAt, name)
	delete(w.cadences, name)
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
	if known && history.IsTransition(&t.Partitions[id], p) {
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
