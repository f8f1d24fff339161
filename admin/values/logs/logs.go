// Package logs compares the logs of a partition as Kafka does: by leader epoch and offset (KIP-101, KIP-320).
//
// An offset alone names no record. A leader that dies may leave records that no follower has, and its successor writes others at the same
// offsets. But each epoch has one leader. So two logs that have the same epoch at an offset are equal up to that offset.
//
// The package has only values and pure functions.
package logs

import (
	"cmp"
	"slices"
)

// NoEpoch is an unknown leader epoch.
const NoEpoch = -1

// Position is the place after a record, as in a commit: the leader epoch of the record, and the next offset.
type Position struct {
	Epoch  int32
	Offset int64
}

// Answer is the result of a comparison.
type Answer uint8

// The answers.
const (
	Unknown Answer = iota
	Yes
	No
)

// EpochStart is the first offset that is known to have a leader epoch.
type EpochStart struct {
	Epoch  int32
	Offset int64
}

// Log is what is known about the records of a replica.
type Log struct {
	Start, End int64
	// Epochs has the latest epochs, the oldest first. The last one starts at End if the replica has led without writing.
	Epochs []EpochStart
}

// UpTo returns the log of which only the last position is known.
func UpTo(p Position) Log {
	if p.Epoch < 0 || p.Offset <= 0 {
		return Log{End: p.Offset}
	}
	return Log{End: p.Offset, Epochs: []EpochStart{{p.Epoch, p.Offset - 1}}}
}

// At returns the position of an offset in the log.
func (l Log) At(offset int64) Position {
	p := Position{NoEpoch, offset}
	for _, e := range l.Epochs {
		if e.Offset < offset {
			p.Epoch = e.Epoch
		}
	}
	return p
}

// Last returns the position after the last record.
func (l Log) Last() Position { return l.At(l.End) }

// LatestEpoch returns the last epoch in which the replica has written, copied or led.
func (l Log) LatestEpoch() int32 {
	if len(l.Epochs) == 0 {
		return NoEpoch
	}
	return l.Epochs[len(l.Epochs)-1].Epoch
}

// Has reports whether the log contains the records that another log has before a position.
func (l Log) Has(p Position) Answer {
	own := l.At(p.Offset).Epoch
	switch {
	case p.Offset == 0:
		return Yes
	case p.Offset < 0 || l.End < 0:
		return Unknown
	case p.Offset > l.End:
		return No
	case p.Epoch < 0 || p.Offset <= l.Start: // retention has deleted the evidence
		return Unknown
	case own == p.Epoch:
		return Yes
	case own >= 0:
		return No
	}

	// The epoch at that offset is unknown, but a later record of the same epoch or of an earlier one decides.
	if slices.ContainsFunc(l.Epochs, func(e EpochStart) bool { return e.Epoch == p.Epoch && e.Offset < l.End }) {
		return Yes
	}
	if last := l.Last().Epoch; last >= 0 && last < p.Epoch {
		return No
	}
	return Unknown
}

// IsAhead reports whether the log is the better one to keep, by the rule of KIP-966: the epoch of the last record decides, and the length
// only among equals. The longer log of an earlier epoch ends with records that the next leader never had, so they were not committed.
func (l Log) IsAhead(other Log) Answer {
	a, b := l.Last(), other.Last()
	isEitherEmpty := a.Offset == 0 || b.Offset == 0
	switch {
	case a.Offset < 0 || b.Offset < 0:
		return Unknown
	case isEitherEmpty:
		return answer(a.Offset > b.Offset)
	case a.Epoch < 0 || b.Epoch < 0:
		return Unknown
	}
	return answer(cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Offset, b.Offset)) > 0)
}

func answer(isTrue bool) Answer {
	if isTrue {
		return Yes
	}
	return No
}
