package coordinator

import (
	"encoding/base64"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"

	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/log"
	"kdrill/node/kafka/record"
)

// A Key identifies a partition in a share group.
type Key struct {
	Group     string
	Topic     [16]byte
	Partition int32
}

// String returns the key in the form that selects its coordinator.
func (k Key) String() string {
	return fmt.Sprintf("%s:%s:%d", k.Group, base64.RawURLEncoding.EncodeToString(k.Topic[:]), k.Partition)
}

// A state is how far a group has come in a partition. Unknown numbers are -1.
type state struct {
	snapshotEpoch int32
	stateEpoch    int32 // begins with each initialization
	leaderEpoch   int32 // of the partition, as far as its leaders have asked
	start         int64
	done          int32 // records from start on that will not be delivered again
	batches       []delivery.Batch
	created       int64 // time of the last complete change
	written       int64 // time of the snapshot

	updates int   // since the snapshot
	at      int64 // offset of the snapshot in the log
}

// Types of records. A key is the type as int16 and a [Key].
const (
	snapshotType = 0
	updateType   = 1
)

type batch struct {
	First, Last int64
	State       int8
	Count       int16
}

type shareSnapshot struct {
	SnapshotEpoch, StateEpoch, LeaderEpoch int32
	Start                                  int64
	Done                                   *int32 `kafka:"tag=0"`
	Created, Written                       int64
	Batches                                []batch
}

type shareUpdate struct {
	SnapshotEpoch, LeaderEpoch int32
	Start                      int64
	Done                       *int32 `kafka:"tag=0"`
	Batches                    []batch
}

var snapshots, updates = record.LayoutOf(&shareSnapshot{}), record.LayoutOf(&shareUpdate{})

func (k Key) record(kind int16, value []byte, now time.Time) log.Record {
	key := kbin.AppendString(kbin.AppendInt16(nil, kind), k.Group)
	return log.Record{Timestamp: now.UnixMilli(), Key: kbin.AppendInt32(kbin.AppendUuid(key, k.Topic), k.Partition), Value: value}
}

// snapshot returns the record with the whole state.
func (s state) snapshot(k Key, now time.Time) log.Record {
	v := shareSnapshot{
		SnapshotEpoch: s.snapshotEpoch, StateEpoch: s.stateEpoch, LeaderEpoch: s.leaderEpoch, Start: s.start, Done: number(s.done),
		Created: s.created, Written: s.written, Batches: encode(s.batches),
	}
	return k.record(snapshotType, snapshots.Encode(&v), now)
}

// update returns the record with a change of the state.
func (s state) update(k Key, start int64, changed []delivery.Batch, now time.Time) log.Record {
	v := shareUpdate{SnapshotEpoch: s.snapshotEpoch, LeaderEpoch: s.leaderEpoch, Start: start, Done: number(s.done), Batches: encode(changed)}
	return k.record(updateType, updates.Encode(&v), now)
}

func number(n int32) *int32 {
	if n < 0 {
		return nil
	}
	return &n
}

func numberOf(n *int32) int32 {
	if n == nil {
		return -1
	}
	return *n
}

func encode(batches []delivery.Batch) []batch {
	all := make([]batch, len(batches))
	for i, b := range batches {
		all[i] = batch{b.First, b.Last, int8(b.State), b.Count}
	}
	return all
}

func decode(all []batch) []delivery.Batch {
	batches := make([]delivery.Batch, len(all))
	for i, b := range all {
		batches[i] = delivery.Batch{First: b.First, Last: b.Last, State: delivery.State(b.State), Count: b.Count}
	}
	return batches
}

// change applies a change to the state. A start of -1 leaves it where it is.
func (s state) change(start int64, done int32, batches []delivery.Batch) state {
	if start >= 0 {
		s.start = start
	}
	s.done, s.batches = done, delivery.Combine(s.batches, batches, s.start)
	s.updates++
	return s
}

// memory has the states of one partition of the log while it is read.
type memory map[Key]*state

func (m memory) read(raw []byte) error { return log.EachRecord(raw, m.add) }

func (m memory) add(r log.Record) error {
	in := kbin.Reader{Src: r.Key}
	kind := in.Int16()
	if !in.Ok() || kind != snapshotType && kind != updateType {
		return in.Complete() // a newer type of record
	}
	k := Key{Group: in.String(), Topic: in.Uuid(), Partition: in.Int32()}
	switch err := in.Complete(); {
	case err != nil:
		return err
	case r.Value == nil:
		delete(m, k)
		return nil
	case kind == snapshotType:
		v, err := snapshots.Decode(r.Value)
		if err != nil {
			return err
		}
		s := v.(*shareSnapshot)
		m[k] = &state{
			snapshotEpoch: s.SnapshotEpoch, stateEpoch: s.StateEpoch, leaderEpoch: s.LeaderEpoch, start: s.Start, done: numberOf(s.Done),
			batches: decode(s.Batches), created: s.Created, written: s.Written, at: r.Offset,
		}
		return nil
	}
	v, err := updates.Decode(r.Value)
	if err != nil {
		return err
	}
	u, s := v.(*shareUpdate), m[k]
	if s == nil { // its snapshot was deleted, because a later one exists
		return nil
	}
	*s = s.change(u.Start, numberOf(u.Done), decode(u.Batches))
	s.leaderEpoch = max(s.leaderEpoch, u.LeaderEpoch)
	return nil
}
