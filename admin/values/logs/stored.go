package logs

import "sort"

// Stored is a log as it is on the disk of a broker.
type Stored struct {
	Log
	Folder string
	// Committed is an offset before which all records of the log are known to have been committed.
	Committed int64
	// IsDamaged reports that the log is missing, or ends before an offset that its own broker has noted.
	IsDamaged bool
}

// lacksCommitted reports whether the log lacks a committed record of another one.
func (s Stored) lacksCommitted(other Stored) bool {
	committed := min(other.Committed, other.End)
	return committed > other.Start && s.Has(other.At(committed)) == No
}

// HasLost reports whether a replica that should be complete has lost records that another one still has.
//
// A shorter log alone proves nothing, because a follower in the ISR lacks the records that its leader has not committed.
func (s Stored) HasLost(other Stored) bool {
	if other.Start >= other.End || other.IsAhead(s.Log) != Yes {
		return false
	}
	if s.IsDamaged {
		return true
	}
	return !s.supersedes(other) && s.lacksCommitted(other)
}

// Erases reports whether another replica deletes committed records when it follows this one, which has led after it.
func (s Stored) Erases(other Stored) bool { return s.supersedes(other) && s.lacksCommitted(other) }

func (s Stored) supersedes(other Stored) bool { return s.LatestEpoch() > other.LatestEpoch() }

// Lacked returns the offsets of the committed records of another log that this one is known to lack. Both are equal if it lacks none.
func (s Stored) Lacked(other Stored) (from, to int64) {
	to = max(min(other.Committed, other.End), other.Start)
	isLacked := func(n int) bool { return s.Has(other.At(other.Start+int64(n)+1)) == No }
	return other.Start + int64(sort.Search(int(to-other.Start), isLacked)), to
}
