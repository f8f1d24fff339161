package record

import (
	"encoding/binary"
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kbin"
)

// Control is a record of the quorum. It is a pointer to one of the structs in this file.
type Control interface{ ControlType() int16 }

// LeaderChange is the first record of a leader.
type LeaderChange struct {
	LeaderID       int32
	Voters         []Voter
	GrantingVoters []Voter
}

// Voter is a voter in a LeaderChange.
type Voter struct {
	VoterID          int32
	VoterDirectoryID UUID `kafka:"since=1"`
}

// SnapshotHeader is the first record of a snapshot.
type SnapshotHeader struct {
	LastContainedLogTimestamp int64 // in milliseconds
}

// SnapshotFooter is the last record of a snapshot. A snapshot without it is damaged.
type SnapshotFooter struct{}

// KRaftVersion is the version of the quorum's protocol: 1 has dynamic voters.
type KRaftVersion struct {
	KRaftVersion int16
}

// KRaftVoters contains all voters.
type KRaftVoters struct {
	Voters []VoterNode
}

// VoterNode is a voter with its addresses.
type VoterNode struct {
	VoterID             int32
	VoterDirectoryID    UUID
	Endpoints           []VoterEndpoint
	KRaftVersionFeature VersionRange
}

// VoterEndpoint is an address of a voter.
type VoterEndpoint struct {
	Name string
	Host string
	Port uint16
}

// VersionRange is a range of supported versions.
type VersionRange struct {
	MinSupportedVersion int16
	MaxSupportedVersion int16
}

func (*LeaderChange) ControlType() int16   { return 2 }
func (*SnapshotHeader) ControlType() int16 { return 3 }
func (*SnapshotFooter) ControlType() int16 { return 4 }
func (*KRaftVersion) ControlType() int16   { return 5 }
func (*KRaftVoters) ControlType() int16    { return 6 }

var controls = schemas[Control](Control.ControlType,
	&LeaderChange{}, &SnapshotHeader{}, &SnapshotFooter{}, &KRaftVersion{}, &KRaftVoters{})

// ControlKey returns the key of a control record: int16 version, int16 type.
func ControlKey(r Control) []byte {
	return binary.BigEndian.AppendUint16([]byte{0, 0}, uint16(r.ControlType()))
}

// AppendControl appends the value of a control record. Apache's 4.4 writes version 0 of all of them.
func AppendControl(dst []byte, r Control, version int16) []byte {
	return controls()[r.ControlType()].append(kbin.AppendInt16(dst, version), reflect.ValueOf(r).Elem(), version)
}

// DecodeControl decodes a control record.
func DecodeControl(key, value []byte) (Control, error) {
	if len(key) != 4 || len(value) < 2 {
		return nil, fmt.Errorf("control record with a key of %d bytes and a value of %d bytes", len(key), len(value))
	}
	kind, version := int16(binary.BigEndian.Uint16(key[2:])), int16(binary.BigEndian.Uint16(value))
	s, ok := controls()[kind]
	if !ok {
		return nil, fmt.Errorf("unknown control record of type %d", kind)
	}
	v, err := s.decode(value[2:], version)
	if err != nil {
		return nil, err
	}
	return v.(Control), nil
}
