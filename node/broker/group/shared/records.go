package shared

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"

	"kdrill/node/kafka/record"
)

// A Kind is the type of a record in __consumer_offsets. A key is its kind as int16, the group, and the member if the record is
// about one.
type Kind int16

const (
	MemberMetadata   Kind = 10 // *Subscription
	GroupMetadata    Kind = 11 // *Metadata
	TargetMetadata   Kind = 12 // *TargetEpoch
	MemberTarget     Kind = 13 // *Target
	MemberAssignment Kind = 14 // *Position
	StateMetadata    Kind = 15 // *States
)

// A Subscription is what a member has said about itself.
type Subscription struct {
	Rack                 *string `kafka:"null"`
	ClientID, ClientHost string
	Topics               []string // sorted
}

// Metadata changes with the members and their topics.
type Metadata struct {
	Epoch int32
	Hash  int64 // of the subscribed topics
}

// TargetEpoch is the epoch of the targets.
type TargetEpoch struct {
	Epoch int32
	Time  int64 `kafka:"tag=0"`
}

// Partitions are partitions of one topic.
type Partitions struct {
	Topic   [16]byte
	Numbers []int32 // sorted
}

// A Target contains the partitions that a member shall read.
type Target struct{ Partitions []Partitions }

// A Position is what a member reads in its epoch.
type Position struct {
	Epoch, Previous int32
	State           int8 // always 0, stable
	Assigned        []Partitions
}

// States tells for which partitions the share coordinator has a state.
type States struct {
	Initializing, Initialized []StatesOf
	Deleting                  []Topic
}

// StatesOf are the partitions of one topic with a state.
type StatesOf struct {
	ID      [16]byte
	Name    string
	Numbers []int32 // sorted
}

// A Topic is a topic with the name that it had.
type Topic struct {
	ID   [16]byte
	Name string
}

var layouts = map[Kind]record.Layout{
	MemberMetadata: record.LayoutOf(&Subscription{}), GroupMetadata: record.LayoutOf(&Metadata{}), TargetMetadata: record.LayoutOf(&TargetEpoch{}),
	MemberTarget: record.LayoutOf(&Target{}), MemberAssignment: record.LayoutOf(&Position{}), StateMetadata: record.LayoutOf(&States{}),
}

func (k Kind) ofMember() bool {
	return k == MemberMetadata || k == MemberTarget || k == MemberAssignment
}

// A Change is one record of the log. Value is a pointer to the type of its kind, or nil for a deletion.
type Change struct {
	Kind   Kind
	Member string
	Value  any
}

// Record returns the key and the value of a change. The value is nil for a deletion.
func (c Change) Record(group string, _ time.Time) (key, value []byte) {
	key = kbin.AppendString(kbin.AppendInt16(nil, int16(c.Kind)), group)
	if c.Kind.ofMember() {
		key = kbin.AppendString(key, c.Member)
	}
	if c.Value == nil {
		return key, nil
	}
	return key, layouts[c.Kind].Encode(c.Value)
}

// Known reports whether a record's key belongs to a share group.
func Known(key []byte) bool {
	if len(key) < 2 {
		return false
	}
	_, ok := layouts[Kind(binary.BigEndian.Uint16(key))]
	return ok
}

// Read returns the change of a record.
func Read(key, value []byte) (group string, c Change, err error) {
	k := kbin.Reader{Src: key}
	c.Kind, group = Kind(k.Int16()), k.String()
	if c.Kind.ofMember() {
		c.Member = k.String()
	}
	if err = k.Complete(); err == nil && value != nil {
		c.Value, err = layouts[c.Kind].Decode(value)
	}
	if err != nil {
		err = fmt.Errorf("record of kind %d: %w", c.Kind, err)
	}
	return group, c, err
}
