package admin

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin/values/connectstate"
)

// Survey has the facts about a cluster that change slowly and need requests of their own. Package survey reads them about once a
// minute. A survey is immutable, and the next one continues it.
type Survey struct {
	At           time.Time // zero if the cluster was not surveyed
	Certificates []Certificate
	Copies       []Copy
	Throttles    []Throttle
	Oversized    []OversizedReplica
	Writes       []Writes             // by topic
	Connect      connectstate.Connect // an observer reads it more often while a connector needs attention

	Rerouted []string // the brokers that only answer at a bootstrap address, such as "broker-1 at A instead of B"

	Quotas    []ReadQuota // only read while a group with members is behind
	QuotasAt  time.Time
	QuotasFor []string // the groups that were behind then, sorted
	Grants    []Grant  // sorted by [GrantKey.Compare]; empty without an authorizer
	GrantsAt  time.Time
	// WorksWithoutACL reports that a topic or group without any rule was seen to work, as with allow.everyone.if.no.acl.found.
	WorksWithoutACL bool
	// Gaps has the parts that could not be read.
	Gaps []SurveyGap
}

// SurveyGap is the reason why a kind of finding cannot be judged for a part of the cluster.
type SurveyGap struct {
	Kind    FindingKind
	Subject string
	Reason  string
	// IsFailure reports that a request has failed or was refused. Other gaps are limits of one reading, or of an old broker.
	IsFailure bool
}

// Login is the subject of findings about the user's own credentials.
const Login = "login"

// Certificate is the certificate of a chain that ends first.
type Certificate struct {
	Owner     string // a broker, or [Login]
	Name      string // its subject
	Authority bool   // it has signed the owner's certificate
	Until     time.Time
}

// Copy is the progress of the replicas that a move adds to one broker, for one topic.
type Copy struct {
	Topic      string
	Broker     int32
	Sources    []int32 // the leaders of its partitions
	Partitions int
	Bytes      int64 // on the broker
	Wanted     int64 // on the leaders
	LeastLeft  int64 // the smallest difference between the two so far
	ChangedAt  time.Time
	CloserAt   time.Time // when LeastLeft fell
}

// Throttle is a topic whose replication is limited on some brokers.
type Throttle struct {
	Topic   string
	Brokers []int32
	Rate    int64 // the lowest limit in bytes per second, -1 if the brokers hide it
}

// OversizedReplica is an in-sync replica of a compacted partition that is larger than compaction explains.
type OversizedReplica struct {
	TopicPartition
	Broker   int32
	Bytes    int64
	Smallest int64 // bytes of the smallest replica in sync
}

// Writes describes the latest records of a topic.
type Writes struct {
	Topic string
	ID    string
	End   int64 // see [Topic.End]
	// GrewAfter is the time of the survey before the one that found this End. It is zero if no growth was observed.
	GrewAfter time.Time

	Newest    Position  // the record with the greatest timestamp
	Timestamp time.Time // of that record, zero for none
	DatedEnd  int64     // End when they were read
	DatedAt   time.Time
	// Retention is the topic's limit by time. It is only read if Timestamp lies far in the future or in 1970, and is otherwise 0.
	Retention time.Duration

	Before    Activity // before the topic became quiet
	Silent    SilentPartitions
	Producers BriefProducers

	DeadLetters int64 // the records of the last minute, if the name of the topic suggests dead letters
}

// Activity describes the records that a topic got without a long pause until its newest one, by their timestamps.
type Activity struct {
	Known        bool
	For          time.Duration // at least
	Records      int64         // in that time
	LongestPause time.Duration // that was found in the day before
	ReadAt       time.Time     // when a group committed the last of them, by the broker's clock; zero if that is unknown
}

// SilentPartitions are the partitions of a topic whose steady writes have stopped, while others are still written.
type SilentPartitions struct {
	Partitions []int32   // empty if there are none
	End        int64     // the sum of their ends
	Since      time.Time // the timestamp of their newest record
	PerSecond  float64   // before that, in all of them
	Contrast   string    // see [Comparison.Contrast]
}

// Lasts reports whether there are such partitions, and none has got a record since.
func (s *SilentPartitions) Lasts(t *Topic) bool {
	var end int64
	for _, id := range s.Partitions {
		if int(id) >= len(t.Partitions) {
			return false
		}
		end += t.Partitions[id].End
	}
	return len(s.Partitions) > 0 && end == s.End
}

// BriefProducers counts the producers that have recently written only a few records to a topic.
type BriefProducers struct {
	At    time.Time // zero if they were not read
	Count int
	Over  time.Duration // between the first and the last of their records
	All   int           // the producers that the examined partitions remember
	Error string

	Restarted RestartedProducer
}

// RestartedProducer is the producer with an epoch above 0 that has written to a topic last. It is zero if there is none.
type RestartedProducer struct {
	Epoch     int32
	Partition int32
	Offsets   int64 // that it has filled there in this epoch
	IsSuspect bool  // its epoch has risen, and the log was not examined yet
	Aborts    int   // the transactions at the end of the partition, if all of them were aborted
}

// IsFrom1970 reports whether the newest timestamp is as small as a time in seconds.
func (w *Writes) IsFrom1970() bool { return w.Timestamp.UTC().Year() == 1970 }

// ReadQuota is the consumer_byte_rate of a user, a client id or both, on each broker.
type ReadQuota struct {
	User, ClientID string
	PerSecond      float64
}

// GrantKey names an operation on a topic or group.
type GrantKey struct {
	Type, Name, Operation string // as in package access
}

// Compare orders grants.
func (k GrantKey) Compare(other GrantKey) int {
	return cmp.Or(cmp.Compare(k.Type, other.Type), cmp.Compare(k.Name, other.Name), cmp.Compare(k.Operation, other.Operation))
}

// Grant has the principals that the ACLs name for an operation. Super users need no ACL.
type Grant struct {
	GrantKey
	Allowed, Denied   []string
	Lost              []string // they were allowed at LostAfter, and no longer at LostAt
	LostAfter, LostAt time.Time
	IsUnguarded       bool // no rule names the resource, for any operation; or only wildcards for other operations that stop no client
}

// Grant returns the principals of an operation. found is false if they are unknown.
func (s *Survey) Grant(key GrantKey) (g Grant, found bool) {
	i, found := slices.BinarySearchFunc(s.Grants, key, func(g Grant, key GrantKey) int { return g.Compare(key) })
	if !found {
		return Grant{}, false
	}
	return s.Grants[i], true
}

// End returns the sum of the ends of the topic's partitions, or -1 if one is unknown. It changes with every record.
func (t *Topic) End() int64 {
	var sum int64
	for i := range t.Partitions {
		if t.Partitions[i].End < 0 {
			return -1
		}
		sum += t.Partitions[i].End
	}
	return sum
}

// QuietSince returns the time after which the topic got no record, as far as is known.
func (w *Writes) QuietSince() time.Time {
	if w.GrewAfter.After(w.Timestamp) {
		return w.GrewAfter
	}
	return w.Timestamp
}

// The limits that a survey and the rules share.
const (
	// QuietAfter is how long a topic must have had no record before its earlier activity is read.
	QuietAfter = time.Minute
	// SilentAfter is the pause that counts as a silence even after a short time of writes.
	SilentAfter = 2 * time.Minute
	// SilentAtMost is the time after which a quiet topic counts as idle.
	SilentAtMost = 24 * time.Hour
	// SuspectAfter is the wait of a group, or the pause of a topic, from which quotas and ACLs are examined.
	SuspectAfter = 20 * time.Second
	// FarAhead is the distance of a timestamp from the present that a slightly wrong clock does not explain.
	FarAhead = time.Hour
)
