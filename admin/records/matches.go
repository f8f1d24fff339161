package records

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
)

// match is a record that waits in a search, with the time that orders it.
type match struct {
	at time.Time
	Record
	arrival int // 0 for existing records. It orders new ones, whose offsets repeat after a loss
}

func (m *match) compare(other *match) int {
	if by := m.at.Compare(other.at); by != 0 {
		return by
	}
	return cmp.Or(cmp.Compare(m.Topic, other.Topic), cmp.Compare(m.Partition, other.Partition), cmp.Compare(m.Offset, other.Offset))
}

// matches is a heap with the oldest match first.
type matches struct {
	list   []*match
	weight int // bytes
}

func (h *matches) Len() int           { return len(h.list) }
func (h *matches) Less(i, j int) bool { return h.list[i].compare(h.list[j]) < 0 }
func (h *matches) Swap(i, j int)      { h.list[i], h.list[j] = h.list[j], h.list[i] }
func (h *matches) Push(m any)         { h.list = append(h.list, m.(*match)) }

func (h *matches) Pop() any {
	last := len(h.list) - 1
	m := h.list[last]
	h.list[last], h.list = nil, h.list[:last]
	return m
}

func (h *matches) add(m match) {
	h.weight += m.weight()
	heap.Push(h, &m)
}

func (h *matches) takeOldest() Record {
	m := heap.Pop(h).(*match)
	h.weight -= m.weight()
	return m.Record
}

// sorted returns the records, the oldest first. Those of a partition take its places in the order of their offsets.
func (h *matches) sorted() []Record {
	slices.SortFunc(h.list, (*match).compare) // a sorted list is still a heap
	byPartition := map[partitionName][]*match{}
	for _, m := range h.list {
		name := partitionName{m.Topic, m.Partition}
		byPartition[name] = append(byPartition[name], m)
	}
	for _, list := range byPartition {
		slices.SortFunc(list, func(a, b *match) int { return cmp.Or(a.arrival-b.arrival, cmp.Compare(a.Offset, b.Offset)) })
	}

	all := make([]Record, len(h.list))
	for i, m := range h.list {
		name := partitionName{m.Topic, m.Partition}
		all[i] = byPartition[name][0].Record
		byPartition[name] = byPartition[name][1:]
	}
	return all
}
