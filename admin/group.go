package admin

import (
	"slices"
	"sort"
	"time"
)

// The types of groups, as Kafka names them.
const (
	Classic  = "classic"
	Consumer = "consumer" // KIP-848
	Share    = "share"    // KIP-932: members share partitions and acknowledge single records
	Streams  = "streams"  // KIP-1071
)

// Group is one consumer group.
type Group struct {
	ID       string `json:"id"`       // the name of the group
	Type     string `json:"type"`     // classic, consumer, share or streams
	State    string `json:"state"`    // as Kafka names it: Stable, PreparingRebalance, Empty …
	Protocol string `json:"protocol"` // assignment strategy
	// Classic groups have no epochs.
	Epoch           int32        `json:"epoch,omitempty"`            // grows with every change of members or subscriptions
	AssignmentEpoch int32        `json:"assignment_epoch,omitempty"` // equals Epoch once the new assignment is computed
	Coordinator     int32        `json:"coordinator"`                // broker id, -1 unknown
	Members         []Member     `json:"members"`                    // empty or nil if the group has no members, or if Error is set
	Partitions      []GroupLag   `json:"partitions"`                 // by topic, then partition
	Lag             int64        `json:"lag"`                        // sum over all partitions, -1 unknown
	At              time.Time    `json:"at,omitzero"`                // when kdrill read the group
	Trend           Trend        `json:"trend,omitzero"`             // trend of the lag, while it is observed
	Error           string       `json:"error,omitempty"`            // why its members or offsets are unknown
	PerSecond       float64      `json:"records_per_second"`         // consumed records per second, -1 unknown
	BehindMS        int64        `json:"behind_ms"`                  // ms that the oldest unread record has waited, -1 unknown
	Missed          int64        `json:"missed"`                     // offsets deleted before the group committed them, -1 unknown
	History         GroupHistory `json:"-"`

	// MaybeUnread counts the records that Lag leaves out, in partitions where the group has never committed. A member that begins at
	// the latest offset skips these records.
	MaybeUnread int64 `json:"maybe_unread,omitempty"`
	// IsStandalone reports that the group has no protocol type: no member has ever joined it. Its offsets come from consumers that
	// call assign(), or from a tool.
	IsStandalone bool       `json:"-"`
	IsDenied     bool       `json:"-"` // Error is a missing permission
	Substitute   Substitute `json:"-"`
	// OffsetsRetention is offsets.retention.minutes of the coordinator, or 0 if it is unknown.
	OffsetsRetention time.Duration `json:"-"`
}

// MemberCount returns the number of members, or -1 if it is unknown.
func (g Group) MemberCount() int64 {
	if g.Error != "" && len(g.Members) == 0 {
		return -1
	}
	return int64(len(g.Members))
}

// In returns the part of the group that concerns one topic. reads is false if the group neither reads it nor has
// committed offsets there.
func (g Group) In(topic string) (part Group, reads bool) {
	part = g
	part.Partitions, part.Members = g.Of(topic), nil
	part.MaybeUnread = 0
	for i := range part.Partitions {
		part.MaybeUnread += part.Partitions[i].MaybeUnread
	}
	part.Sum()
	for _, m := range g.Members {
		if len(m.Assigned[topic]) > 0 {
			part.Members = append(part.Members, m)
		}
	}
	return part, len(part.Partitions) > 0
}

// WithAllPartitions returns a group with a row for each partition that its lag counts. A group has no row for a partition without a
// commit and without a member, although MaybeUnread includes its records.
func (s *Snapshot) WithAllPartitions(g *Group) *Group {
	if g.MaybeUnread == 0 {
		return g
	}
	all := *g
	all.Partitions = nil
	for rows := range g.ByTopic {
		if t, exists := s.Topic(rows[0].Topic); exists && !rows[0].GivenUp {
			for i := range t.Partitions {
				if p := &t.Partitions[i]; len(rows) == 0 || rows[0].Partition != p.ID {
					all.Partitions = append(all.Partitions, withoutCommit(t.Name, p))
				} else {
					all.Partitions, rows = append(all.Partitions, rows[0]), rows[1:]
				}
			}
		}
		all.Partitions = append(all.Partitions, rows...)
	}
	return &all
}

func withoutCommit(topic string, p *Partition) GroupLag {
	row := GroupLag{Topic: topic, Partition: p.ID, Committed: -1, End: p.End, Lag: -1, PerSecond: -1, BehindMS: -1, Missed: -1}
	if p.Start >= 0 && p.End >= 0 {
		row.MaybeUnread = max(0, p.End-p.Start)
		if row.MaybeUnread == 0 {
			row.Lag = 0
		}
	}
	return row
}

// Of returns the partitions of one topic.
func (g *Group) Of(topic string) []GroupLag {
	first := sort.Search(len(g.Partitions), func(i int) bool { return g.Partitions[i].Topic >= topic }) // slices.BinarySearchFunc would copy each row
	behind := first
	for behind < len(g.Partitions) && g.Partitions[behind].Topic == topic {
		behind++
	}
	return g.Partitions[first:behind]
}

// Sum computes the totals from the partitions.
func (g *Group) Sum() {
	g.SumLag()
	g.Trend, g.PerSecond = Trend{}, -1
	first := true
	uncommitted, isCommitUndated := false, false
	for i := range g.Partitions {
		p := &g.Partitions[i]
		if p.PerSecond >= 0 {
			g.PerSecond = max(g.PerSecond, 0) + p.PerSecond
		}
		uncommitted = uncommitted || (p.Committed < 0 && p.WasStuck())
		isCommitUndated = isCommitUndated || p.Rhythm.IsUndated()
		if !p.Counts() || p.GivenUp {
			continue
		}
		if first {
			g.Trend, first = p.Trend, false
		} else {
			g.Trend = g.Trend.Plus(p.Trend)
		}
	}
	g.Trend.Uncommitted = uncommitted
	g.Trend.IsCommitUndated = isCommitUndated
}

// SumLag computes the totals that change with the ends of the partitions.
func (g *Group) SumLag() {
	g.Lag, _ = LagOf(g.Partitions)
	g.BehindMS, g.Missed = -1, 0
	if d := g.Delay(); d >= 0 {
		g.BehindMS = d.Milliseconds()
	}
	whole := g.Error == ""
	for i := range g.Partitions {
		if p := &g.Partitions[i]; p.Counts() && !p.GivenUp {
			g.Missed += max(p.Missed, 0)
			whole = whole && p.Missed >= 0
		}
	}
	if g.Missed == 0 && !whole {
		g.Missed = -1
	}
}

// Counts reports whether the partition is part of its group's lag: it has a committed offset, and its topic exists.
func (p *GroupLag) Counts() bool { return p.Committed >= 0 && !p.Gone }

// LagOf returns the number of records that are known to be unread. It returns -1 if no partition has a committed offset,
// or if a lag is unknown; known is then false.
func LagOf(partitions []GroupLag) (lag int64, known bool) {
	lag = -1
	for i := range partitions {
		switch p := &partitions[i]; {
		case p.Uncommitted > 0:
			lag = max(lag, 0) + p.Uncommitted
		case !p.Counts():
		case p.Lag < 0:
			return -1, false
		default:
			lag = max(lag, 0) + p.Lag
		}
	}
	return lag, true
}

// TotalLag returns the sum of all known lags of groups. whole reports whether all are known.
func (s *Snapshot) TotalLag() (sum int64, whole bool) {
	whole = true
	for i := range s.Groups {
		g := &s.Groups[i]
		_, known := LagOf(g.Partitions)
		sum, whole = sum+max(g.Lag, 0), whole && known && g.Error == ""
	}
	return sum, whole
}

// LagsByTopic returns the largest lag of a group in each topic that a group reads, or -1 if a lag is unknown.
func (s *Snapshot) LagsByTopic() map[string]int64 {
	lags := make(map[string]int64, len(s.Groups))
	var unknown []string
	for i := range s.Groups {
		for partitions := range s.Groups[i].ByTopic {
			topic := partitions[0].Topic
			lag, known := LagOf(partitions)
			if !known {
				unknown = append(unknown, topic)
			}
			if largest, isRead := lags[topic]; !isRead || lag > largest {
				lags[topic] = lag
			}
		}
	}
	for _, topic := range unknown {
		lags[topic] = -1
	}
	return lags
}

// ReadPerSecond returns the number of records that all groups read per second, or -1 if it is unknown. whole is false
// while the rate is unknown for a partition with unread records.
func (s *Snapshot) ReadPerSecond() (sum float64, whole bool) {
	sum, whole = -1, true
	for i := range s.Groups {
		g := &s.Groups[i]
		for i := range g.Partitions {
			if p := &g.Partitions[i]; p.PerSecond >= 0 {
				sum = max(sum, 0) + p.PerSecond
			} else if p.Counts() && p.Lag != 0 && p.Trend.Over == 0 && g.ReaderStateOf(p).HasReader() {
				whole = false
			}
		}
	}
	if sum == 0 && !whole {
		sum = -1
	}
	return sum, whole
}

// Member is one member of a group.
type Member struct {
	ID         string             `json:"id"`                    // the member id
	ClientID   string             `json:"client_id"`             // its client.id
	Host       string             `json:"host"`                  // its address, as the broker sees it
	InstanceID string             `json:"instance_id,omitempty"` // the group.instance.id of a static member
	Assigned   map[string][]int32 `json:"assigned"`              // the member's partition numbers, by topic
	Target     map[string][]int32 `json:"target,omitempty"`      // the partitions that it will have after the rebalance (KIP-848)
	Epoch      int32              `json:"epoch,omitempty"`       // the member's epoch; below the group's until it has rebalanced
	Standby    []string           `json:"standby,omitempty"`     // Kafka Streams tasks for which it keeps a copy of the state

	// Subscribed lists the topics that a member of a classic group has asked for. It is empty if they are unknown.
	Subscribed []string `json:"-"`
	// IsClassic reports that a member of a KIP-848 group uses the classic protocol. Brokers report that from Kafka 4.0 on.
	IsClassic bool `json:"-"`
}

// Partitions returns the assigned partitions in their order.
func (m *Member) Partitions() (all []TopicPartition) {
	for topic, ids := range m.Assigned {
		for _, id := range ids {
			all = append(all, TopicPartition{Topic: topic, Partition: id})
		}
	}
	slices.SortFunc(all, TopicPartition.Compare)
	return all
}

// IsAway reports whether a static member has closed. It keeps its partitions until its session ends. Only the protocols in which the
// broker assigns partitions show that, by the epoch -2 (KIP-848).
func (m *Member) IsAway() bool { return m.Epoch == -2 }

// Ignores reports whether the member is known not to subscribe to a topic.
func (m *Member) Ignores(topic string) bool {
	return len(m.Subscribed) > 0 && !slices.Contains(m.Subscribed, topic)
}

// GroupLag is the position of a group in one partition.
type GroupLag struct {
	Topic     string    `json:"topic"`     // the name of the topic
	Partition int32     `json:"partition"` // the number of the partition
	Committed int64     `json:"committed"` // the committed offset, -1 if there is none
	End       int64     `json:"end"`       // the end of the partition, -1 unknown
	Lag       int64     `json:"lag"`       // unread records; -1 unknown; negative if the committed offset is beyond the end
	Gone      bool      `json:"-"`         // the topic no longer exists
	Since     time.Time `json:"-"`         // when this value of Committed was first read
	Trend     Trend     `json:"trend,omitzero"`
	Member    string    `json:"member,omitempty"`    // the id of the member that has the partition
	PerSecond float64   `json:"records_per_second"`  // consumed records per second, -1 unknown
	InFlight  *int64    `json:"in_flight,omitempty"` // unacknowledged records of a share group; nil without metrics

	// BehindMS is how long the oldest unread record has waited, in milliseconds: 0 if there is none, -1 unknown.
	BehindMS int64 `json:"behind_ms"`
	// Missed includes Passed.
	Missed int64 `json:"missed"` // offsets deleted before the group committed them, -1 unknown
	// Passed counts the deleted offsets that the group has jumped over lately, the last ones at PassedAt.
	Passed   int64     `json:"-"`
	PassedAt time.Time `json:"-"`
	// DeletedAt is the earliest time at which retention may delete the oldest unread record. It is zero if there is no
	// such record, if the time is unknown, or if the topic has no retention, which Kept reports.
	DeletedAt time.Time `json:"deleted_at,omitzero"` // when retention may delete the oldest unread record
	Kept      bool      `json:"-"`
	Next      Next      `json:"-"`

	// Uncommitted counts the records that have arrived while a member had the partition, before its first commit. They are part of
	// the group's lag, although Lag is -1. MaybeUnread counts the other records of such a partition.
	Uncommitted int64 `json:"uncommitted,omitempty"`  // without a commit: records that arrived while a member had the partition
	MaybeUnread int64 `json:"maybe_unread,omitempty"` // without a commit: the records that Uncommitted does not count
	// EmptyUntil is the end of the offsets from Committed on that were seen to hold only markers and aborted records, or 0.
	EmptyUntil int64 `json:"-"`

	// CommittedAt is never later than the last commit, which may have repeated the offset. It is zero if that time is unknown.
	CommittedAt time.Time `json:"-"`
	// LeaderEpoch is the epoch of the last record before Committed, as the client has committed it, or -1.
	LeaderEpoch int32 `json:"-"`

	// IsMemberAway is [Member.IsAway] for Member.
	IsMemberAway bool `json:"-"`
	// GivenUp reports that the members read other topics, but not this one. Its offsets remain for days.
	GivenUp bool    `json:"-"`
	Rhythm  Rhythm  `json:"-"`
	Backlog Backlog `json:"-"`
	Overdue Overdue `json:"-"` // read it with [Group.OverdueOf]
}

// FirstUnread returns the first offset that may have held an unread record. It needs a committed offset.
func (p *GroupLag) FirstUnread() int64 { return max(p.Committed, p.EmptyUntil) }

// FirstKept returns [GroupLag.FirstUnread], or the start of the log if the group has missed records.
func (p *GroupLag) FirstKept() int64 { return p.FirstUnread() + max(0, p.Missed-p.Passed) }

// SameGroups reports whether two snapshots share their groups. In a large cluster they do until the groups are read again.
func SameGroups(a, b *Snapshot) bool {
	return len(a.Groups) == len(b.Groups) && len(a.Groups) > 0 && &a.Groups[0] == &b.Groups[0]
}
