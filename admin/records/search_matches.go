package records

import (
	"cmp"
	"container/heap"
	"slices"
	"time"
	"unsafe"
)

// match is a record that waits in a search, with the time that orders it.
type match struct {
	at time.Time
	Record
}

func (m *match) compare(other *match) int {
	if by := m.at.Compare(other.at); by != 0 {
		return by
	}
	return cmp.Or(cmp.Compare(m.Topic, other.Topic), cmp.Compare(m.Partition, other.Partition), cmp.Compare(m.Offset, other.Offset))
}

// weight includes the fixed parts, so that many empty records reach a limit, too.
func (m *match) weight() int {
	return m.Held() + int(unsafe.Sizeof(*m)) + len(m.Headers)*int(unsafe.Sizeof(Header{}))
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

// sorted returns the records, the oldest first.
func (h *matches) sorted() []Record {
	slices.SortFunc(h.list, (*match).compare) // a sorted list is still a heap
	all := make([]Record, len(h.list))
	for i, m := range h.list {
		all[i] = m.Record
	}
	return all
}
