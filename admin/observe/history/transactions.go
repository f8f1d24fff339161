package history

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"kdrill/admin"
)

// Transactions remembers which transactions stay open.
type Transactions struct {
	cluster *Cluster

	Open       map[admin.TopicPartition]admin.OpenTransaction
	stableRead bool // last stable offsets were read
}

func NewTransactions(cluster *Cluster) Transactions {
	return Transactions{
		cluster: cluster,
		Open:    map[admin.TopicPartition]admin.OpenTransaction{},
	}
}

func (h *Transactions) ForgetTopic(topic string) {
	maps.DeleteFunc(h.Open, func(at admin.TopicPartition, _ admin.OpenTransaction) bool { return at.Topic == topic })
}

// Resume takes over the open transactions of a recorded moment.
func (h *Transactions) Resume(r *admin.Snapshot) {
	for _, was := range r.Open {
		is, read := h.Open[was.TopicPartition]
		switch {
		case read && is.Offset == was.Offset:
			is.Since = was.Since
			is.Owner = ContinueOwner(was.Owner, is.Owner)
			h.Open[was.TopicPartition] = is
		case read, h.stableRead, h.cluster.Partition(was.TopicPartition) == nil:
		case h.cluster.TopicsAt.Sub(r.At) <= RecordedLately: // the next reading confirms or removes it
			h.Open[was.TopicPartition] = was
		}
	}
}

// ApplyStable processes a last stable offset, which was read after the end of its partition.
func (h *Transactions) ApplyStable(in admin.TopicPartition, offset int64, at time.Time) {
	h.stableRead = true
	if p := h.cluster.Partition(in); p == nil || offset >= p.End {
		delete(h.Open, in)
		return
	}
	t, ok := h.Open[in]
	if !ok || t.Offset != offset {
		t = admin.OpenTransaction{Position: admin.Position{TopicPartition: in, Offset: offset}, Since: at}
	}
	t.Seen = at
	h.Open[in] = t
}

// WithOpen adds the partitions of a leader that had an open transaction, unless the list has their topic. In a large
// cluster, their next turn may be minutes away.
func (h *Transactions) WithOpen(list PartitionList, leader int32) PartitionList {
	var more PartitionList
	for at := range h.Open {
		hasTopic := func(t TopicPartitions) bool { return t.Topic == at.Topic }
		if p := h.cluster.Partition(at); p != nil && p.Leader == leader && !slices.ContainsFunc(list, hasTopic) {
			more = more.With(at)
		}
	}
	return append(list, more...)
}

// ForSnapshot lists the open transactions that have lasted, that no coordinator knows, or whose owner is hidden. Only the next reading
// can date the last kind. The others are part of the usual traffic.
func (h *Transactions) ForSnapshot() (all []admin.OpenTransaction) {
	for _, t := range h.Open {
		if t.Seen.After(t.Since) || t.Age() >= probeAfter || t.Owner.Orphaned || t.Owner.Problem != "" {
			all = append(all, t)
		}
	}
	slices.SortFunc(all, func(a, b admin.OpenTransaction) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return all
}

// ApplyOwners processes the owners of the transactions at some offsets. Those without an entry have ended.
func (h *Transactions) ApplyOwners(offsets map[admin.TopicPartition]int64, owners map[admin.TopicPartition]admin.TransactionOwner) {
	for at, offset := range offsets {
		t, ok := h.Open[at]
		owner, stillOpen := owners[at]
		switch {
		case !ok || t.Offset != offset:
		case stillOpen:
			t.Owner = ContinueOwner(t.Owner, owner)
			h.Open[at] = t
		default:
			delete(h.Open, at)
		}
	}
}

// ContinueOwner returns the later answer about a transaction, with the time of the last write that both answers show.
func ContinueOwner(was, is admin.TransactionOwner) admin.TransactionOwner {
	switch {
	case is.AskedAt.IsZero():
		return was
	case was.WroteAt.IsZero() || is.WroteAt.IsZero():
	case was.Sequence == is.Sequence:
		is.WroteAt = was.WroteAt
	case is.WroteAt.Before(was.AskedAt):
		is.WroteAt = is.AskedAt
	}
	return is
}
