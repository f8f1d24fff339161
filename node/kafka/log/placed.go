package log

import "encoding/binary"

// The functions in this file are for logs that other packages write, such as the snapshots of KRaft's metadata.

// Place sets the offset of the first record and the epoch of the leader. The CRC does not cover them.
func (b Batch) Place(offset int64, epoch int32) {
	b.setBaseOffset(offset)
	b.setLeaderEpoch(epoch)
}

// SetControl marks the batch as one of control records.
func (b Batch) SetControl() {
	binary.BigEndian.PutUint16(b[21:], uint16(b.Attributes()|control))
	b.seal()
}

// Check verifies the CRC and the consistency of the header.
func (b Batch) Check() error { return b.check() }
