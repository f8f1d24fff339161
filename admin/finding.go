package admin

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
)

// Remedy names an operation that helps against a finding. Package operate has the operations.
type Remedy string

// The remedies.
const (
	RemedySkip  Remedy = "skip"  // the record at [Finding.Record]
	RemedyAbort Remedy = "abort" // the transaction that begins at [Finding.Record]
	RemedyElect Remedy = "elect" // the preferred leaders

	RemedyElectAway Remedy = "elect-away" // other leaders than the broker in [Finding.Subject]
	RemedyTerminate Remedy = "terminate"  // the transaction of [Finding.TransactionalID], at its coordinator
	RemedyReset     Remedy = "reset"      // the offsets in [Finding.Partitions], to the oldest records that remain
	RemedyBalance   Remedy = "balance"    // the replicas of all topics

	RemedyBalanceDirs  Remedy = "balance-dirs"  // the log directories of the broker in [Finding.Subject]
	RemedyElectUnclean Remedy = "elect-unclean" // leaders for [Finding.Partitions]
)

// Finding is a conclusion about a cluster that needs attention. Kind and subject identify it.
type Finding struct {
	Kind    FindingKind `json:"kind"`    // such as stuck or fragile
	Subject string      `json:"subject"` // the topic, group or node
	// Urgent is true if the problem needs action now, as when records are lost or work has stopped. It is false for a risk, or if a
	// healthy application could look the same.
	Urgent   bool      `json:"urgent"`
	Since    time.Time `json:"since"`            // when the problem began, or when kdrill first saw it
	Summary  string    `json:"summary"`          // the problem in one line, without the subject
	Evidence []string  `json:"evidence"`         // sentences with the facts that show the problem
	Advice   string    `json:"advice"`           // a sentence about what helps
	Record   *Position `json:"record,omitempty"` // the place of the problem, nil unless it is in a single partition
	Remedy   Remedy    `json:"-"`                // empty if kdrill has no operation for it

	TransactionalID string `json:"transactional_id,omitempty"` // the owner of an open transaction, if it is known
	CausedBy        string `json:"caused_by,omitempty"`        // the KIND:SUBJECT of the problem that causes this one

	SinceKind     BeginningKind `json:"since_kind,omitempty"`    // observed, inferred, or before (Since is only the latest possible time)
	SinceEarliest time.Time     `json:"since_earliest,omitzero"` // if set, the problem began between this time and Since

	// Stopped reports that work stands still. In a risk, a healthy application may explain that.
	Stopped bool `json:"-"`
	// IsExcused reports that the summary names a harmless explanation.
	IsExcused bool `json:"-"`
	// IsOfPause reports that kdrill has paused the replication of the subject.
	IsOfPause bool `json:"-"`
	// Harm ranks the groups that are behind. It grows by one when the wait of their records doubles. It is -1 for an unused topic.
	Harm int `json:"-"`
	// OutdatedAt is the first judgement that could not check the finding again, or zero.
	OutdatedAt time.Time `json:"-"`
	// HeldUntil is the time before which it stays out of the timeline, because the return of a broker may be about to end it.
	HeldUntil time.Time `json:"-"`
	// Alias is the key of the line that many such risks share, see [listing.Fold]. It mutes all of them.
	Alias string `json:"-"`
	// RepeatsCause reports that the finding is a second view of the trouble in CausedBy, and needs no mute of its own.
	RepeatsCause bool `json:"-"`

	Partitions []TopicPartition `json:"-"` // for [RemedyReset] and [RemedyElectUnclean]
	// Groups names the groups that a finding about another subject concerns.
	Groups []string `json:"-"`
}

// AbandonedGroups is the [Finding.Alias] of the risks of groups that ended long ago.
const AbandonedGroups = "unread:abandoned-groups"

// Position is an offset in a partition.
type Position struct {
	TopicPartition
	Offset int64 `json:"offset"` // the offset of the record
}

// Beginning returns when the trouble began.
func (f *Finding) Beginning() Beginning {
	if f.SinceKind == Before {
		return BeganBefore(f.Since)
	}
	return Beginning{Kind: cmp.Or(f.SinceKind, Observed), Earliest: cmp.Or(f.SinceEarliest, f.Since), Latest: f.Since}
}

// SetBeginning is the reverse of [Finding.Beginning].
func (f *Finding) SetBeginning(b Beginning) {
	f.Since, f.SinceKind, f.SinceEarliest = b.At(), b.Kind, time.Time{}
	if !b.IsExact() {
		f.SinceEarliest = b.Earliest
	}
}

// Key returns kind and subject in one word, such as stuck:billing.
func (f Finding) Key() string { return string(f.Kind) + ":" + f.Subject }

// Judgement has the conclusions about a snapshot. Package findings computes it.
type Judgement struct {
	At       time.Time // zero if the snapshot was not judged
	Findings []Finding // the most serious first
	Unjudged []string  // what cannot be judged yet, with the reason

	Shared []SharedDoubt // all subjects of the lines in Unjudged that several share

	// NeededHistory is the observation that decides all lines of Unjudged that lack only a history, or 0 if there are none.
	NeededHistory time.Duration

	// Bugs has the lines of Unjudged that are about panics.
	Bugs []string

	// Undecided has the kind and subject of each thing that looks wrong, and that a longer history would decide.
	Undecided []Finding

	// Unchecked has the findings of a much older judgement whose subjects could not be read since. They only supply beginnings.
	Unchecked []Finding
}

// CountSeverities formats the numbers of urgent findings and of risks, except for zeros: 2 urgent, 1 risk.
func CountSeverities(urgent, risks int) string {
	var words []string
	if urgent > 0 {
		words = append(words, human.Count(int64(urgent))+" urgent")
	}
	if risks > 0 {
		words = append(words, human.Plural(risks, "risk"))
	}
	return strings.Join(words, ", ")
}

// Find returns a finding, or nil.
func (j *Judgement) Find(kind FindingKind, subject string) *Finding {
	if i := slices.IndexFunc(j.Findings, func(f Finding) bool { return f.Kind == kind && f.Subject == subject }); i >= 0 {
		return &j.Findings[i]
	}
	return nil
}

// recordedAfter is the age at which a finding enters the timeline. Topics that are being set up cause shorter ones.
const recordedAfter = 30 * time.Second

// IsRecordedAt reports whether the line of a finding belongs in the timeline.
func (f *Finding) IsRecordedAt(at time.Time) bool {
	return at.Sub(f.Since) >= recordedAfter && !at.Before(f.HeldUntil)
}

// SharedDoubt has the subjects that cannot be judged for the same reason.
type SharedDoubt struct {
	Line     string // in [Judgement.Unjudged], with the first subjects
	Sentence string // with a %s for a subject
	Subjects []string
}
