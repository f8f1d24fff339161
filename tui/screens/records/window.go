package records

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin/records"
)

// The limits of a window, in records and bytes.
const (
	capacity  = 5000
	mostBytes = 32 << 20
)

// identity identifies a record. Its offset is used again after a loss, and in a topic that was created again.
type identity struct {
	topic     string
	partition int32
	offset    int64
	epoch     int32
	millis    int64 // its time
}

func identify(r *records.Record) identity {
	return identity{r.Topic, r.Partition, r.Offset, r.LeaderEpoch, r.Time.UnixMilli()}
}

func (a identity) compare(b identity) int {
	return cmp.Or(
		cmp.Compare(a.topic, b.topic), cmp.Compare(a.partition, b.partition), cmp.Compare(a.epoch, b.epoch),
		cmp.Compare(a.offset, b.offset),
	)
}

// window is a part of a topic: all matching records between two positions, the oldest first.
type window struct {
	records  []records.Record
	from, to records.Place
	epochs   records.Epochs // up to to
	begins   bool           // from is the beginning of the topic
}

// prepend adds records before the window.
func (w *window) prepend(b records.Batch) {
	w.records = records.Join(b.Older, w.records)
	w.from, w.begins = maps.Clone(b.From), b.Begins
}

// extend adds records after the window. If a slow screen missed some records, it drops those before them, so that there are no gaps.
func (w *window) extend(b records.Batch) {
	if b.Missed > 0 {
		w.records, w.from, w.begins = nil, maps.Clone(b.To), false
		for _, r := range slices.Backward(b.Records) {
			w.from[r.Partition] = r.Offset
		}
	}
	w.records = append(w.records, b.Records...)
	for p, offset := range b.From { // a new partition, or one that has a leader again
		if _, known := w.from[p]; !known && w.from != nil {
			w.from[p] = offset
		}
	}
	w.to = maps.Clone(b.To)
	w.epochs = b.Epochs
	for _, r := range b.Records {
		w.to[r.Partition] = max(w.to[r.Partition], r.Offset+1)
	}
}

// trim drops records if there are too many, at the end that is farther from the selected one. It reports whether it dropped newer ones.
func (w *window) trim(selected int) (newer bool) {
	size := 0
	for i := range w.records {
		size += w.records[i].Held()
	}
	first, behind := 0, len(w.records)
	for behind-first > capacity || size > mostBytes && behind-first > 1 {
		if selected-first > behind-1-selected {
			r := &w.records[first]
			w.from[r.Partition], w.begins = r.Offset+1, false
			size -= r.Held()
			first++
			continue
		}
		behind--
		r := &w.records[behind]
		w.to[r.Partition], newer = r.Offset, true
		size -= r.Held()
	}
	if first > 0 || newer { // a copy, so that the old array can be freed
		w.records = slices.Clone(w.records[first:behind])
	}
	return newer
}
