package records

import (
	"cmp"
	"slices"
)

// order sorts the records of several partitions by time. Records of one partition always keep their order.
type order struct {
	lists  map[int32][]Record
	weight int // total size in bytes
}

func (o *order) add(r Record) {
	if o.lists == nil {
		o.lists = map[int32][]Record{}
	}
	o.lists[r.Partition] = append(o.lists[r.Partition], r)
	o.weight += r.Held()
}

// oldest returns the next record, or nil if there is none.
func (o *order) oldest() *Record {
	var oldest *Record
	for _, list := range o.lists {
		if len(list) > 0 && (oldest == nil || before(&list[0], oldest)) {
			oldest = &list[0]
		}
	}
	return oldest
}

func before(a, b *Record) bool {
	return a.Time.Before(b.Time) || a.Time.Equal(b.Time) && a.Partition < b.Partition
}

func (o *order) takeOldest() Record {
	r := *o.oldest()
	o.lists[r.Partition][0] = Record{} // release its memory
	o.lists[r.Partition] = o.lists[r.Partition][1:]
	o.weight -= r.Held()
	return r
}

// addReached adds a record with the latest time that its partition has reached in the list. [order.newest] sorts by that, like a merge
// that reads forwards. Otherwise one slow clock would hide all earlier records of its partition behind those of the others.
func (o *order) addReached(r Record) {
	r.reachedMillis = r.Time.UnixMilli()
	if list := o.lists[r.Partition]; len(list) > 0 {
		r.reachedMillis = max(r.reachedMillis, list[len(list)-1].reachedMillis)
	}
	o.add(r)
}

// newest returns the last record, or nil if there is none.
func (o *order) newest() *Record {
	var newest *Record
	for _, list := range o.lists {
		if len(list) == 0 {
			continue
		}
		last := &list[len(list)-1]
		if newest == nil || compareReached(last, newest) > 0 {
			newest = last
		}
	}
	return newest
}

func compareReached(a, b *Record) int {
	return cmp.Or(cmp.Compare(a.reachedMillis, b.reachedMillis), cmp.Compare(a.Partition, b.Partition))
}

// takeNewest removes and returns the last record of a partition.
func (o *order) takeNewest(partition int32) Record {
	list := o.lists[partition]
	r := list[len(list)-1]
	o.lists[partition] = slices.Delete(list, len(list)-1, len(list))
	o.weight -= r.Held()
	return r
}

// Join merges two lists by time, as far as possible. For each partition, the records in older come before those in
// newer.
func Join(older, newer []Record) []Record {
	if len(older) == 0 || len(newer) == 0 || !newer[0].Time.Before(older[len(older)-1].Time) {
		return append(older[:len(older):len(older)], newer...)
	}
	var all order
	for _, list := range [][]Record{older, newer} {
		for _, r := range list {
			all.add(r)
		}
	}
	joined := make([]Record, 0, len(older)+len(newer))
	for range cap(joined) {
		joined = append(joined, all.takeOldest())
	}
	return joined
}

// keep drops the oldest records of a partition with more than n, and shortens all records if their total size is too
// large.
func (o *order) keep(partition int32, n, most int) {
	if list := o.lists[partition]; len(list) > 2*n {
		for _, r := range list[:len(list)-n] {
			o.weight -= r.Held()
		}
		o.lists[partition] = slices.Clone(list[len(list)-n:])
	}
	for ; o.weight > mostHeld; most /= 2 {
		o.weight = 0
		for _, list := range o.lists {
			for i := range list {
				list[i].cut(most)
				list[i].cutHeaders(most)
				o.weight += list[i].Held()
			}
		}
	}
}

// mostHeld limits the size of the waiting records in bytes.
const mostHeld = 64 << 20
