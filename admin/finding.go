package admin

import (
	"slices"
	"strings"
	"time"

	"kdrill/internal/human"
)

// FindingKind is the type of a [Finding].
type FindingKind string

// The kinds of findings, with the meaning of Subject.
const (
	Losing   FindingKind = "losing"   // subject group; records were deleted before it read them, or will be
	Stuck    FindingKind = "stuck"    // subject group; a partition's commit stands still
	Hanging  FindingKind = "hanging"  // subject topic/partition; an open transaction blocks readers
	Behind   FindingKind = "behind"   // subject group; it falls further behind in time
	Restless FindingKind = "restless" // subject group; it keeps rebalancing
	Fragile  FindingKind = "fragile"  // subject topic, or "cluster" for many; one broker or rack would stop partitions
	Skewed   FindingKind = "skewed"   // subject "leaders", "disk", or a broker whose disk fills up
	Hot      FindingKind = "hot"      // subject topic; one partition gets most of its records
)

// The kinds of incidents, with the meaning of Subject.
const (
	Truncated   FindingKind = "truncated"   // subject topic/partition, or topic for several; acknowledged records are gone
	Unavailable FindingKind = "unavailable" // subject "ZooKeeper" or "controllers"; nothing can fail over
	Down        FindingKind = "down"        // subject broker; it is gone or hangs
	Isolated    FindingKind = "isolated"    // subject broker; its followers cannot reach it
	Slow        FindingKind = "slow"        // subject broker; it is far slower than the others
	Flapping    FindingKind = "flapping"    // subject broker; it keeps dropping out of the ISR
	Failed      FindingKind = "failed"      // subject connector; it or one of its tasks has failed
	Unconsumed  FindingKind = "unread"      // subject group; it no longer reads a topic that is still written
	Rewound     FindingKind = "rewound"     // subject group; its offsets went back or are gone
	Silent      FindingKind = "silent"      // subject topic; it was busy, and gets no records
	Expiring    FindingKind = "expiring"    // subject broker, or "login"; its certificate ends soon
	Unmoved     FindingKind = "unmoved"     // subject topic; a move of its replicas copies nothing
	Throttled   FindingKind = "throttled"   // subject topic or broker; a throttle remains without a move
	Undeleted   FindingKind = "undeleted"   // subject topic; retention does not delete its old records
	Uncompacted FindingKind = "uncompacted" // subject broker; its log cleaner has stopped
	Multiplying FindingKind = "multiplying" // subject topic; it has more and more producers
)

// FindingKinds lists all kinds, the most serious first.
var FindingKinds = []FindingKind{
	Truncated, Unavailable, Down, Isolated, Slow, Flapping, Failed, Losing, Unconsumed, Stuck, Hanging, Behind, Restless, Rewound, Silent,
	Expiring, Unmoved, Throttled, Undeleted, Uncompacted, Multiplying, Fragile, Skewed, Hot,
}

// OfGroup reports whether the subject of this kind is a group.
func (k FindingKind) OfGroup() bool {
	return slices.Contains([]FindingKind{Losing, Unconsumed, Stuck, Behind, Restless, Rewound}, k)
}

// Remedy names an operation that helps against a finding. Package operate has the operations.
type Remedy string

// The remedies.
const (
	RemedySkip  Remedy = "skip"  // the record at [Finding.Record]
	RemedyAbort Remedy = "abort" // the transaction that begins at [Finding.Record]
	RemedyElect Remedy = "elect" // the preferred leaders

	RemedyElectAway Remedy = "elect-away" // other leaders than the broker in [Finding.Subject]
	RemedyTerminate Remedy = "terminate"  // the transaction of [Finding.TransactionalID], at its coordinator
)

// Finding is a conclusion about a cluster that needs attention. Kind and subject identify it.
type Finding struct {
	Kind    FindingKind `json:"kind"`
	Subject string      `json:"subject"`
	// Urgent is false for a risk, and for evidence that a healthy application can also produce.
	Urgent   bool      `json:"urgent"`
	Since    time.Time `json:"since"`   // its beginning, or when it was first observed
	Summary  string    `json:"summary"` // one line that follows the subject
	Evidence []string  `json:"evidence"`
	Advice   string    `json:"advice"`
	Record   *Position `json:"record,omitempty"` // where it happens, nil if it concerns no single partition
	Remedy   Remedy    `json:"-"`                // empty if kdrill has no operation for it

	TransactionalID string `json:"transactional_id,omitempty"` // the owner of an open transaction, if it is known
}

// Position is an offset in a partition.
type Position struct {
	TopicPartition
	Offset int64 `json:"offset"`
}

// Key returns kind and subject in one word, such as stuck:billing.
func (f Finding) Key() string { return string(f.Kind) + ":" + f.Subject }

// Judgement has the conclusions about a snapshot. Package findings computes it.
type Judgement struct {
	At       time.Time // zero if the snapshot was not judged
	Findings []Finding // the most serious first
	Unjudged []string  // what cannot be judged yet, with the reason

	Shared []SharedDoubt // all subjects of the lines in Unjudged that several share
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

// diffFindings adds the beginning and the end of findings.
func diffFindings(prev, next *Judgement, add func(Event)) {
	if prev.At.IsZero() || !next.At.After(prev.At) {
		return
	}
	recorded := func(j *Judgement, f *Finding) bool { return f != nil && j.At.Sub(f.Since) >= recordedAfter }
	for i := range next.Findings {
		if f := &next.Findings[i]; recorded(next, f) && !recorded(prev, prev.Find(f.Kind, f.Subject)) {
			add(Event{Kind: KindFinding, Subject: f.Subject, New: string(f.Kind), Note: f.Summary})
		}
	}
	for i := range prev.Findings {
		if f := &prev.Findings[i]; recorded(prev, f) && next.Find(f.Kind, f.Subject) == nil {
			add(Event{Kind: KindFinding, Subject: f.Subject, Old: string(f.Kind), Note: "after " + human.Age(next.At.Sub(f.Since))})
		}
	}
}
