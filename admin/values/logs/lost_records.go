package logs

import "kdrill/internal/human"

// LostRecords counts the records that a fault has cost. Its two witnesses see the same records, so their numbers do not add up: the
// next leader lacks records below a known high watermark, and the former leader truncates its log when it returns.
type LostRecords struct {
	Records      int64 `json:"records,omitempty"`
	Acknowledged int64 `json:"acknowledged,omitempty"` // the part that was seen below the high watermark
	IsAtLeast    bool  `json:"at_least,omitempty"`     // no truncation has counted all of them
	IsCommitted  bool  `json:"committed,omitempty"`    // otherwise, perhaps only writes with acks=1 were acknowledged
}

// IsZero reports whether there is no evidence of a loss.
func (l LostRecords) IsZero() bool { return l == LostRecords{} }

// Merge joins two pieces of evidence about one partition.
func (l LostRecords) Merge(other LostRecords) LostRecords {
	isBetter := other.Records > l.Records || (other.Records == l.Records && !other.IsAtLeast)
	if isBetter || l.IsZero() {
		l.Records, l.IsAtLeast = other.Records, other.IsAtLeast
	}
	l.Acknowledged = max(l.Acknowledged, other.Acknowledged)
	l.IsCommitted = l.IsCommitted || other.IsCommitted
	return l
}

// Add returns the sum for two partitions.
func (l LostRecords) Add(other LostRecords) LostRecords {
	l.Records += other.Records
	l.Acknowledged += other.Acknowledged
	l.IsAtLeast = l.IsAtLeast || other.IsAtLeast
	l.IsCommitted = l.IsCommitted || other.IsCommitted
	return l
}

// String returns a clause such as "at least 50 acknowledged records are lost".
func (l LostRecords) String() string { return l.describe("") }

// In returns the clause of [LostRecords.String] with the name of a partition or topic.
func (l LostRecords) In(place string) string { return l.describe(" in " + place) }

func (l LostRecords) describe(where string) string {
	noun, verb := "record", " are"
	if l.Acknowledged == l.Records {
		noun = "acknowledged record"
	}
	if l.Records == 1 {
		verb = " is"
	}
	count := human.Counted(int(l.Records), noun)
	if l.IsAtLeast {
		count = "at least " + count
	}

	switch {
	case l.Records == 0 && l.IsCommitted:
		return "committed records were truncated" + where
	case l.Records == 0:
		return "failover truncated records" + where + " (lost if acks=1)"
	case l.IsCommitted:
		return count + verb + " lost" + where
	}
	return "failover truncated " + count + where + " (lost if acks=1)"
}
