// Package rules detects what is wrong in one snapshot.
//
// A rule is a pure function of the snapshot, which includes an observer's summary of the history. It knows nothing of other rules,
// mutes or earlier judgements: package findings tracks, relates and ranks its signals.
//
// A false alarm costs more than a late one. Each rule therefore names the healthy behaviour that it tolerates, and reports missing
// evidence as a doubt.
package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// All lists the rules. Of two equally urgent signals with one key, that of the earlier rule counts.
var All = []*Rule{
	&noBroker, &wrongAddresses, &noWorker, &truncated, &emptied, &unavailable,
	&damaged, &down, &notFetching, &outOfSync, &lateReplication, &slowResponses, &flapping, &offline, &tooFewInSync, &fullDisk,
	&failedConnector, &idleConnector, &deniedGroup, &deniedWrites, &misdated, &aborted, &failing,
	&losing, &expiringOffsets, &rebalancing, &limited, &unassigned, &unread, &partlyUnread, &unsubscribed,
	&wrongTopic, &stuck, &hanging,
	&outpaced, &behind, &farBehind, &restless, &rewound, &vanished, &silent,
	&expiring, &uncreatable, &blockedMove, &unmoved, &throttled, &undeleted, &uncompacted, &multiplying,
	&unwritable, &fragile, &unevenLeaders, &unevenSizes, &hot,
}

// Rule detects one kind of trouble.
type Rule struct {
	Kind admin.FindingKind
	When Text   // its thresholds, for the manual
	Twin string // the healthy behaviour that it tolerates

	// A rule has the one function that fits its subject.
	cluster func(*Report, *admin.Snapshot)
	broker  func(*Report, *admin.Snapshot, *admin.Broker)
	topic   func(*Report, *admin.Snapshot, *admin.Topic)
	group   func(*Report, *admin.Snapshot, *admin.Group)
	writes  func(*Report, *admin.Snapshot, *admin.Topic, *admin.Writes)

	needsSurvey bool
}

// Text is a paragraph with the values of a rule's constants. It begins with the usual case, and may end with a list of other conditions,
// each on a line that begins with "- ".
type Text struct {
	format string
	values []any
}

func when(format string, values ...any) Text { return Text{format, values} }

func (t Text) String() string {
	values := slices.Clone(t.values)
	for i, value := range values {
		if d, isTime := value.(time.Duration); isTime {
			values[i] = describeLimit(d)
		}
	}
	return fmt.Sprintf(t.format, values...)
}

func describeLimit(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d%day == 0:
		return human.Plural(int(d/day), "day")
	case d%time.Hour == 0:
		return human.Plural(int(d/time.Hour), "hour")
	case d%time.Minute == 0:
		return human.Plural(int(d/time.Minute), "minute")
	}
	return human.ExactSeconds(d)
}
