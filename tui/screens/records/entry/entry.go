// Package entry has what all parts of the tail need to know about a listed record: its identity, and the texts of its key and its fields.
//
// Records come in, and values that can be compared or drawn go out.
//
// The package has no state.
package entry

import (
	"cmp"

	"kdrill/admin/records"
)

// ID identifies a record. Its offset is used again after a loss, and in a topic that was created again.
type ID struct {
	Topic     string
	Partition int32
	Offset    int64
	epoch     int32
	millis    int64 // its time
}

// IDOf returns the ID of a record.
func IDOf(r *records.Record) ID {
	return ID{r.Topic, r.Partition, r.Offset, r.LeaderEpoch, r.Time.UnixMilli()}
}

// Compare orders the records of each partition as they were written.
func (a ID) Compare(b ID) int {
	return cmp.Or(
		cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.epoch, b.epoch),
		cmp.Compare(a.Offset, b.Offset),
	)
}
