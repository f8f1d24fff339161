package admin

import "slices"

// FindingKind is the type of a [Finding]. The rules in package findings/rules define each kind.
type FindingKind string

// The kinds of findings.
const (
	Aborted     FindingKind = "aborted"
	Behind      FindingKind = "behind"
	Damaged     FindingKind = "damaged"
	Denied      FindingKind = "denied"
	Down        FindingKind = "down"
	Expiring    FindingKind = "expiring"
	Failed      FindingKind = "failed"
	Failing     FindingKind = "failing"
	Flapping    FindingKind = "flapping"
	Fragile     FindingKind = "fragile"
	Full        FindingKind = "full"
	Hanging     FindingKind = "hanging"
	Hot         FindingKind = "hot"
	Idle        FindingKind = "idle"
	Isolated    FindingKind = "isolated"
	Limited     FindingKind = "limited"
	Losing      FindingKind = "losing"
	Misdated    FindingKind = "misdated"
	Multiplying FindingKind = "multiplying"
	Offline     FindingKind = "offline"
	Rebalancing FindingKind = "rebalancing"
	Refused     FindingKind = "refused"
	Restless    FindingKind = "restless"
	Rewound     FindingKind = "rewound"
	Silent      FindingKind = "silent"
	Skewed      FindingKind = "skewed"
	Slow        FindingKind = "slow"
	Stuck       FindingKind = "stuck"
	Throttled   FindingKind = "throttled"
	Truncated   FindingKind = "truncated"
	Unavailable FindingKind = "unavailable"
	Uncompacted FindingKind = "uncompacted"
	Unconsumed  FindingKind = "unread"
	Uncreatable FindingKind = "uncreatable"
	Undeleted   FindingKind = "undeleted"
	Unmoved     FindingKind = "unmoved"
	Unreachable FindingKind = "unreachable"
)

// FindingKinds lists all kinds, the most serious first. Those from [Expiring] on describe a condition, not an incident.
var FindingKinds = []FindingKind{
	Unreachable, Truncated, Unavailable, Damaged, Down, Isolated, Slow, Flapping, Offline, Full, Failed, Idle, Denied, Refused, Misdated,
	Losing, Aborted, Rebalancing, Limited, Unconsumed, Stuck, Hanging, Failing, Behind, Restless, Rewound, Silent,
	Expiring, Uncreatable, Unmoved, Throttled, Undeleted, Uncompacted, Multiplying, Fragile, Skewed, Hot,
}

// IsIncident reports whether findings of this kind describe an event with a beginning, and not a lasting condition.
func (k FindingKind) IsIncident() bool {
	return slices.Index(FindingKinds, k) < slices.Index(FindingKinds, Expiring)
}

// SubjectType is what the subject of a finding names. A group and a topic may have the same name.
type SubjectType string

// The types of subjects. A mute may also name a [Finding.Alias], such as fragile:cluster.
const (
	OfCluster   SubjectType = "cluster" // a word: cluster, addresses, connect, ZooKeeper, controllers, leaders or disk
	OfBroker    SubjectType = "broker"  // such as broker-2; for [Expiring], also [Login]
	OfTopic     SubjectType = "topic"
	OfPartition SubjectType = "partition" // such as orders/0; for [Truncated], the topic if several are affected
	OfGroup     SubjectType = "group"
	OfConnector SubjectType = "connector"
)

// Subject returns the type of this kind's subjects.
func (k FindingKind) Subject() SubjectType {
	switch k {
	case Unreachable, Unavailable, Skewed:
		return OfCluster
	case Damaged, Down, Isolated, Slow, Flapping, Full, Expiring, Uncompacted:
		return OfBroker
	case Truncated, Hanging:
		return OfPartition
	case Denied, Losing, Rebalancing, Limited, Unconsumed, Stuck, Behind, Restless, Rewound:
		return OfGroup
	case Failed, Idle:
		return OfConnector
	}
	return OfTopic
}

// OfGroup reports whether the subject of this kind is a group.
func (k FindingKind) OfGroup() bool { return k.Subject() == OfGroup }
