package session

import (
	"bytes"
	"maps"
	"slices"

	"kdrill/admin/records"
)

// The limits of a window, in records and bytes.
const (
	MaxRecords = 5000
	MaxBytes   = 32 << 20
)

// Window is a part of a topic: all matching records between two positions, the oldest first.
type Window struct {
	Records  []records.Record
	From, To records.Place
	epochs   records.Epochs // up to To
	Begins   bool           // From is the beginning of the topic
}

// prepend adds records before the window.
func (w *Window) prepend(b records.Batch) {
	w.Records = records.Join(b.Older, w.Records)
	w.From, w.Begins = maps.Clone(b.From), b.Begins
}

// extend adds records after the window. If a slow screen missed some records, it drops those before them, so that there are no gaps.
func (w *Window) extend(b records.Batch) {
	if b.Missed > 0 {
		w.Records, w.From, w.Begins = nil, maps.Clone(b.To), false
		for _, r := range slices.Backward(b.Records) {
			w.From[r.Partition] = r.Offset
		}
	}
	w.Records = append(w.Records, b.Records...)
	for p, offset := range b.From { // a new partition, or one that has a leader again
		if _, known := w.From[p]; !known && w.From != nil {
			w.From[p] = offset
		}
	}
	w.To = maps.Clone(b.To)
	w.epochs = b.Epochs
	for _, r := range b.Records {
		w.To[r.Partition] = max(w.To[r.Partition], r.Offset+1)
	}
}

// Trim drops records if there are too many, at the end that is farther from the selected one. It reports whether it dropped newer ones.
func (w *Window) Trim(selected int) (newer bool) {
	size := 0
	for i := range w.Records {
		size += w.Records[i].Held()
	}
	first, behind := 0, len(w.Records)
	for behind-first > MaxRecords || (size > MaxBytes && behind-first > 1) {
		if selected-first > behind-1-selected {
			r := &w.Records[first]
			w.From[r.Partition], w.Begins = r.Offset+1, false
			size -= r.Held()
			first++
			continue
		}
		behind--
		r := &w.Records[behind]
		w.To[r.Partition], newer = r.Offset, true
		size -= r.Held()
	}
	if first > 0 || newer { // a copy, so that the old array can be freed
		w.Records = slices.Clone(w.Records[first:behind])
	}
	return newer
}

// LastPartitionOf returns the partition of the last record with a key.
func (w *Window) LastPartitionOf(key []byte) (int32, bool) {
	for _, r := range slices.Backward(w.Records) {
		if bytes.Equal(r.Key, key) {
			return r.Partition, true
		}
	}
	return 0, false
}
