package admin

import (
	"cmp"
	"iter"
	"slices"
	"sort"
	"time"

	"kdrill/admin/values/configset"
	"kdrill/admin/values/zkstate"
)

// Snapshot is a consistent state of a cluster at one time. It is immutable and safe to share.
//
// Data that could not be refreshed keeps its last known value and the time when it was read, so that a screen can dim
// it and show its age. A zero time means that it was never read.
type Snapshot struct {
	At              time.Time `json:"at"` // when it was created
	ClusterID       string    `json:"cluster_id"`
	Mode            Mode      `json:"mode"`
	Controller      int32     `json:"controller"`       // broker id, -1 while there is none or [Snapshot.ControllerUnknown]
	ControllerEpoch int32     `json:"controller_epoch"` // -1 if it is not visible
	Brokers         []Broker  `json:"brokers"`          // by id
	Topics          []*Topic  `json:"topics"`           // by name, including internal ones; unchanged topics are shared with the previous snapshot
	TopicsAt        time.Time `json:"topics_at"`        // when topics, leaders and isr were last read; in a large cluster, those on screen
	Groups          []Group   `json:"groups"`           // by id
	GroupsAt        time.Time `json:"groups_at"`
	// Coordinators are the ZooKeeper nodes, in the order of the connect string, or in KRaft mode the controllers, by
	// id.
	Coordinators []Coordinator    `json:"coordinators,omitempty"`
	Chroot       string           `json:"chroot,omitempty"` // root of the cluster's znodes in ZooKeeper, or ""
	OwnSession   int64            `json:"-"`                // ZooKeeper session of the observer, 0 while there is none
	Sessions     zkstate.Sessions `json:"-"`                // ZooKeeper's sessions, while a screen shows them
	// Observers are the nodes that follow the KRaft controllers without a vote, by id: brokers, and controllers that
	// have none yet.
	Observers []Coordinator `json:"observers,omitempty"`
	// Features are the enabled feature levels of a KRaft cluster by name, empty while unknown.
	Features []Feature `json:"features,omitempty"`
	// Watching reports that ZooKeeper announces every change at once. Otherwise changes are found by polling.
	Watching bool `json:"watching"`
	// Bare reports that only ZooKeeper is visible: no broker was given and none is registered.
	Bare bool `json:"bare,omitempty"`
	// Unread has the data that could not be read, such as "groups of broker-2", with the reason.
	Unread map[string]string `json:"unread,omitempty"`
	// Hidden lists the kinds of resources that may be incomplete because of missing permissions: [HiddenTopics],
	// [HiddenGroups].
	Hidden []string `json:"hidden,omitempty"`
	// HiddenBy is a clause about the access rule that hides topics, or "" if none is known.
	HiddenBy string `json:"-"`
	// OtherGroups has the protocol types of groups that read no topics, such as those of Kafka Connect's workers, by id.
	// Only a single reading sets it.
	OtherGroups map[string]string `json:"-"`
	// Since has the first offsets at the time of [interests.Interest.Since], -1 if nothing was written after it.
	Since map[TopicPartition]int64 `json:"-"`
	// EndsAt has the time when the end of each partition was read, by topic and partition. It is only set by a single
	// reading.
	EndsAt map[string][]time.Time `json:"-"`
	// Gap is the latest time in which the observer did not run, or zero.
	Gap Gap `json:"-"`
	// Looks are the ends of such times, and of those without a connection. Failures has the brokers that left during one.
	Looks    Looks     `json:"-"`
	Failures []Absence `json:"failures,omitempty"`
	// StoppedWriters has the time at which kdrill last stopped a writer of its own, by topic.
	StoppedWriters map[string]time.Time `json:"-"`
	// EndsRead names the topics whose ends an observer reads in each refresh.
	EndsRead EndsRead `json:"-"`
	// GroupsEvery is the time between two readings of all groups if they are too many for every refresh, otherwise 0.
	GroupsEvery time.Duration `json:"-"`
	// QuietEvery is the time between two snapshots while the observer spares a healthy cluster, otherwise 0.
	QuietEvery time.Duration `json:"-"`
	// Observed is the beginning of the history that the snapshot summarises. It is zero for a single reading.
	Observed time.Time `json:"-"`
	// Open lists the open transactions by partition. They are only read for findings.
	Open []OpenTransaction `json:"-"`
	// Vanished lists the groups that have disappeared with their offsets, the oldest first.
	Vanished []VanishedGroup `json:"-"`
	// TopicPasts has the topics whose recent writes were read from their logs.
	TopicPasts []TopicPast `json:"-"`
	// PastsSkipped counts the groups that look wrong, and whose past was beyond the budget.
	PastsSkipped int `json:"-"`
	// Survey has the facts that change slowly. They are only read for findings.
	Survey Survey `json:"-"`
	// Judgement has the findings, if the reader of the cluster asked for them.
	Judgement Judgement `json:"-"`
	// FailedReads has a line for each kind of response in which a broker has lately left something out.
	FailedReads []string `json:"-"`
	// Bugs has a line for each part of the observation that has panicked. Its results are unknown.
	Bugs []string `json:"-"`
	// Problem explains in one sentence why the whole cluster is unreachable, or is "".
	Problem string `json:"problem,omitempty"`
	// LoginRefused is set if the problem is a refused login, which is not repeated until the user asks for it.
	LoginRefused bool `json:"login_refused,omitempty"`
	// ZooKeeperSuspected reports that brokers answer, but not the requests for which they need ZooKeeper.
	ZooKeeperSuspected bool `json:"zookeeper_suspected,omitempty"`

	// Further evidence for [Snapshot.Failover].
	ZooKeeperAnswered time.Time `json:"-"` // when a broker last answered a request for which it needs ZooKeeper
	LeaderlessSince   time.Time `json:"-"` // since when no KRaft controller answers; zero while one does
	EnsemblePartial   bool      `json:"-"` // ZooKeeper may have more nodes than Coordinators, so their number proves nothing
	// MajorityProven reports that ZooKeeper has shown a majority since the last failure of a node. That outranks failed probes.
	MajorityProven bool `json:"-"`

	FoundZooKeeper zkstate.Found `json:"-"`
	// ConfigsSkipped reports that the configs of topics were withheld or not answered. A denial does not count.
	ConfigsSkipped bool `json:"-"`

	// The history of partitions, brokers and configs.
	Truncations     []Truncation             `json:"-"` // of the last [TruncationsKept], oldest first
	FormerEnds      []FormerEnd              `json:"-"` // those that no later leader has confirmed yet
	LostCommits     []LostCommit             `json:"-"` // by group and partition
	ReplicaEnds     ReplicaEnds              `json:"-"` // of the partitions in [interests.Interest.Replicas], and offline ones
	Comparisons     ReplicaComparisons       `json:"-"`
	FollowersHidden bool                     `json:"-"` // followers do not report the ends of their logs
	ConfigSets      []configset.ConfigSet    `json:"-"` // by name; only read for findings
	ConfigChanges   []configset.ConfigChange `json:"-"` // oldest first
	ConfigsRefused  string                   `json:"-"` // why some configs cannot be read, or ""

	voters, stoppedVoters int // see [Missing.Voters]
	hasMissing            bool
	disks                 Disks
	isolated              []int32 // see [Snapshot.BeforeStarts]

	// The remaining fields are only used for the judgement in this package.
	ControllerAt      time.Time `json:"-"` // time of the election, recorded by the cluster or observed
	FormerController  *int32    `json:"-"` // the last known controller, nil for none
	FormerCoordinator string    `json:"-"` // the last leader of the ensemble
	Watched           bool      `json:"-"` // Watching was true at some time
	Unasked           bool      `json:"-"` // the KRaft controllers were not queried yet
	Strict            bool      `json:"-"` // brokers refuse acks=all if a topic has fewer replicas than min.insync.replicas, see [ClampsMinISR]
	Sum               *Sum      `json:"-"` // totals of Topics; nil if not computed in advance
}

// Gap is a time in which nothing was observed.
type Gap struct{ From, To time.Time }

// Feature is a feature level that all nodes of a KRaft cluster share, such as metadata.version. Raising it completes an
// upgrade.
type Feature struct {
	Name  string `json:"name"`
	Level int16  `json:"level"` // 0 is disabled
	Most  int16  `json:"most"`  // highest level that the queried broker supports
}

// Mode is the way in which a cluster stores its metadata.
type Mode string

// The modes of a cluster.
const (
	ModeUnknown   Mode = ""
	ModeZooKeeper Mode = "zookeeper"
	ModeKRaft     Mode = "kraft"
)

// Broker is one broker, as reported by the cluster and by itself.
type Broker struct {
	ID         int32     `json:"id"`
	Host       string    `json:"host"`
	Port       int32     `json:"port"`
	Rack       string    `json:"rack,omitempty"`
	Registered bool      `json:"registered"`      // the cluster currently counts it as a member
	Epoch      int64     `json:"epoch"`           // czxid of its registration, -1 unknown
	SessionID  int64     `json:"session_id"`      // ZooKeeper session that owns the registration, 0 unknown
	Answered   time.Time `json:"answered"`        // time of its last answer to us
	Error      string    `json:"error,omitempty"` // why its last request failed, empty if it answered
	LogBytes   int64     `json:"log_bytes"`       // total of all its log dirs, -1 unknown
	LogBytesAt time.Time `json:"log_bytes_at"`

	EndsAt time.Time `json:"-"` // when it last reported the ends of partitions that it leads
	// AllEndsAt is the last time at which it reported all of them at once. It stays zero in a cluster whose topics take turns.
	AllEndsAt time.Time `json:"-"`

	Version string `json:"-"` // its release of Kafka, such as 4.1; empty unless it was requested and is known

	Volume  Volume        `json:"-"`
	History BrokerHistory `json:"-"`

	Dirs       []LogDir `json:"-"` // nil while unknown
	FailedDirs []string `json:"-"` // log directories for which it reports a storage error

	Retirement Retirement `json:"retirement,omitempty"`

	RegisteredAt  time.Time `json:"-"` // recorded by the cluster or observed
	GoneAt        time.Time `json:"-"` // when its registration was first found missing
	IsGoneAtBound bool      `json:"-"` // GoneAt is the first reading after a gap
	Heard         bool      `json:"-"` // the later of these times comes from brokers, which learn of a change after the controllers

	// See [Missing].
	expected       bool // it still belongs to the cluster
	missingSince   time.Time
	cutFrom        []int32
	pauses         []Missing // of its followers
	isUnnoticed    bool      // it has stopped, but the cluster still counts on it
	isApart        bool
	isCutFromVoter bool
	isFull         bool
	isStarting     bool
	ending         Ending
}

// Answers reports whether the broker answered its last request.
func (b Broker) Answers() bool { return b.Error == "" && !b.Answered.IsZero() }

// Serves reports whether a broker is a member of the cluster, and has not failed to answer.
func (s *Snapshot) Serves(broker int32) bool {
	b, found := s.Broker(broker)
	return found && b.Serves()
}

// IsSilent reports whether a member of the cluster does not answer. A dead broker stays registered and in each ISR until its session
// ends, so no plan may rely on a silent one.
func (s *Snapshot) IsSilent(broker int32) bool {
	b, found := s.Broker(broker)
	return found && b.Registered && b.Error != ""
}

// Members returns the number of brokers that are currently members of the cluster.
func (s *Snapshot) Members() (n int) {
	for _, b := range s.Brokers {
		if b.Registered {
			n++
		}
	}
	return n
}

// Versions returns the known releases of Kafka among the members of the cluster. There are several during an upgrade.
func (s *Snapshot) Versions() []string {
	all := []string{}
	for i := range s.Brokers {
		if b := &s.Brokers[i]; b.Registered && b.Version != "" && !slices.Contains(all, b.Version) {
			all = append(all, b.Version)
		}
	}
	slices.Sort(all)
	return all
}

// Topic is one topic with its partitions.
type Topic struct {
	Name       string      `json:"name"`         // the name of the topic
	ID         string      `json:"id,omitempty"` // the topic id, as 22 characters of URL-safe base64
	Internal   bool        `json:"internal"`     // whether this is one of Kafka's own topics
	Partitions []Partition `json:"partitions"`   // by id
	// Configs has the settings that differ from the default, nil until read.
	Configs map[string]string `json:"configs,omitempty"`
	// Inherited has the values that apply without a setting of the topic, nil until read.
	Inherited map[string]string `json:"-"`
	MinISR    int               `json:"min_isr"`            // min.insync.replicas, 0 unknown
	PerSecond float64           `json:"records_per_second"` // appended records per second, -1 unknown

	// MinISRByLeader replaces MinISR if the topic inherits it from brokers that differ.
	MinISRByLeader map[int32]int `json:"-"`

	AllowsUnclean bool `json:"-"` // unclean.leader.election.enable is known to be true
	HasAppendTime bool `json:"-"` // message.timestamp.type is known to be LogAppendTime

	Compaction Compaction `json:"-"` // read with MinISR; see [Topic.IsCompacted]

	Retention Retention `json:"-"` // only read for topics that groups read
	Spread    Spread    `json:"-"`
	Storage   Storage   `json:"-"`

	CreatedAt time.Time `json:"-"` // recorded by the cluster, if at all
	Strict    bool      `json:"-"` // same as [Snapshot.Strict]
	sealed    bool      // part of a snapshot and therefore immutable
	totals    Totals    // set when it is sealed
}

// Partition is the state of one partition.
type Partition struct {
	ID              int32     `json:"id"`                 // the number of the partition
	Leader          int32     `json:"leader"`             // broker id, -1 while offline
	LeaderEpoch     int32     `json:"leader_epoch"`       // grows with each election
	ControllerEpoch int32     `json:"controller_epoch"`   // the controller's epoch at the last election, -1 unknown
	PartitionEpoch  int32     `json:"partition_epoch"`    // the version of the partition's state znode, -1 unknown
	Adding          int32     `json:"adding,omitempty"`   // number of replicas that a move adds
	Replicas        []int32   `json:"replicas"`           // broker ids, the preferred leader first
	ISR             []int32   `json:"isr"`                // the replicas that are in sync
	Eligible        *Eligible `json:"eligible,omitempty"` // eligible leader replicas (Kafka 4), if too few are in sync; nil if unknown
	ChangedAt       time.Time `json:"changed_at"`         // last change of leader or isr, recorded by the cluster or derived from a lost broker; zero unknown
	Start           int64     `json:"start"`              // log start offset, -1 unknown
	End             int64     `json:"end"`                // high watermark, -1 unknown
	Size            int64     `json:"size"`               // size of the leader's replica in bytes, -1 unknown
	PerSecond       float64   `json:"records_per_second"` // appended records per second, -1 unknown

	StartEpoch  int32 `json:"-"` // the leader epoch in which the record at Start was written, 0 if it is unknown
	EndEpoch    int32 `json:"-"` // the leader epoch in which End was read
	HasEndEpoch bool  `json:"-"` // false with old brokers, and in recordings of older releases

	Storage Storage `json:"-"` // same as [Topic.Storage]

	OfflineReplicas []int32 `json:"-"` // on brokers that are down, or in log directories that have failed

	// DisownedUntil is the epoch after the one in which the leader has answered that it does not lead, or 0. See [Partition.IsDisowned].
	DisownedUntil int32 `json:"-"`

	// IsStalled reports that End has stood still for seconds, although the leader has later records.
	IsStalled bool `json:"-"`
	// IsEndHidden reports that the leader has confirmed no record since its election, and therefore withholds End (KIP-207).
	IsEndHidden bool `json:"-"`

	hasDeadLeader   bool    // see [Partition.UndoElection]
	hasFailedLeader bool    // it is the first of lingering
	lingering       []int32 // [Missing] brokers that the cluster still counts in the ISR
}

// Out returns the replicas that are not in sync, in the order of Replicas.
func (p Partition) Out() []int32 {
	var out []int32
	for _, r := range p.Replicas {
		if p.Lacks(r) {
			out = append(out, r)
		}
	}
	return out
}

// Same reports whether two states are equal.
func (p *Partition) Same(q *Partition) bool {
	return p.ID == q.ID && p.Adding == q.Adding && p.Leader == q.Leader && p.LeaderEpoch == q.LeaderEpoch && p.ControllerEpoch == q.ControllerEpoch &&
		p.PartitionEpoch == q.PartitionEpoch && p.Start == q.Start && p.End == q.End && p.Size == q.Size && p.PerSecond == q.PerSecond &&
		p.ChangedAt.Equal(q.ChangedAt) && p.EndEpoch == q.EndEpoch && p.HasEndEpoch == q.HasEndEpoch && p.Storage == q.Storage &&
		slices.Equal(p.Replicas, q.Replicas) && slices.Equal(p.ISR, q.ISR) && p.Eligible.same(q.Eligible) &&
		slices.Equal(p.OfflineReplicas, q.OfflineReplicas) && p.StartEpoch == q.StartEpoch &&
		p.DisownedUntil == q.DisownedUntil && p.IsStalled == q.IsStalled && p.IsEndHidden == q.IsEndHidden &&
		slices.Equal(p.lingering, q.lingering)
}

// Offline reports whether the partition has no leader.
func (p Partition) Offline() bool { return p.Leader < 0 }

// UnderReplicated reports whether a replica is out of sync. As in Kafka, replicas that a move adds do not count until
// it is complete.
func (p Partition) UnderReplicated() bool {
	return len(p.ISR) < len(p.Replicas)-int(p.Adding)-p.CountObservers() && !p.Opaque()
}

// Opaque reports whether the partition has a leader, but its replication is not reported. Services that store records elsewhere answer like
// this. With Apache's brokers, a leader is always in the ISR. With another [Replication], the reported ISR means nothing.
func (p Partition) Opaque() bool {
	return p.Leader >= 0 && (len(p.ISR) == 0 || p.Storage.Replication != ByISR)
}

// Coordinator is one ZooKeeper node as reported by itself, or one KRaft controller as reported by the leader of its
// quorum.
type Coordinator struct {
	ID          int32     `json:"id,omitempty"`  // id of a controller
	Lag         int64     `json:"lag,omitempty"` // metadata records that a controller lags behind the leader
	Address     string    `json:"address"`
	Role        string    `json:"role"` // leader, follower, observer, standalone; empty while it does not serve
	Version     string    `json:"version,omitempty"`
	Zxid        int64     `json:"zxid"` // -1 unknown; for a controller, the log end offset
	Connections int       `json:"connections"`
	Outstanding int       `json:"outstanding"`
	Znodes      int       `json:"znodes"`
	LatencyAvg  float64   `json:"latency_avg_ms"`
	Answered    time.Time `json:"answered,omitzero"`
	Error       string    `json:"error,omitempty"`
	IsLate      bool      `json:"-"` // it has served, and its next answer is overdue for a moment
	// HasStoppedFetching reports that Answered is the last fetch of a silent replica of the metadata log.
	HasStoppedFetching bool `json:"-"`

	broker bool // it is a broker, too, although it is not registered as one now

	// Details of a ZooKeeper node, while a screen shows them.
	Details *CoordinatorDetails `json:"details,omitempty"`
}

// CoordinatorDetails has further values of a ZooKeeper node, -1 if unknown.
type CoordinatorDetails struct {
	LatencyMin float64       `json:"latency_min_ms"`
	LatencyMax float64       `json:"latency_max_ms"`
	Received   int64         `json:"received"` // packets
	Sent       int64         `json:"sent"`
	Learners   int           `json:"learners"`         // followers and observers; leader only
	Synced     int           `json:"synced_followers"` // leader only
	Watches    int           `json:"watches"`
	Ephemerals int           `json:"ephemerals"`
	DataBytes  int64         `json:"data_bytes"`
	Uptime     time.Duration `json:"uptime"` // 0 unknown
	// Hidden explains in one sentence why some values are missing, and which setting would change that.
	Hidden string `json:"hidden,omitempty"`
}

// ByName orders topics.
func ByName(t *Topic, name string) int { return cmp.Compare(t.Name, name) }

// Topic returns a topic by name.
func (s *Snapshot) Topic(name string) (*Topic, bool) {
	i, ok := slices.BinarySearchFunc(s.Topics, name, ByName)
	if !ok {
		return nil, false
	}
	return s.Topics[i], true
}

// Broker returns a broker by id.
func (s *Snapshot) Broker(id int32) (*Broker, bool) {
	if len(s.Brokers) == 0 {
		return nil, false
	}
	if i := int(id - s.Brokers[0].ID); 0 <= i && i < len(s.Brokers) && s.Brokers[i].ID == id { // most clusters have consecutive ids
		return &s.Brokers[i], true
	}
	i, ok := sort.Find(len(s.Brokers), func(i int) int { return cmp.Compare(id, s.Brokers[i].ID) }) // it copies no broker
	if !ok {
		return nil, false
	}
	return &s.Brokers[i], true
}

// Group returns a group by id.
func (s *Snapshot) Group(id string) (*Group, bool) {
	i, ok := slices.BinarySearchFunc(s.Groups, id, func(g Group, id string) int { return cmp.Compare(g.ID, id) })
	if !ok {
		return nil, false
	}
	return &s.Groups[i], true
}

// Partition returns a partition by name.
func (s *Snapshot) Partition(at TopicPartition) (*Partition, bool) {
	t, ok := s.Topic(at.Topic)
	if !ok || int(at.Partition) >= len(t.Partitions) || at.Partition < 0 {
		return nil, false
	}
	return &t.Partitions[at.Partition], true
}

// Replicas yields the partitions that have a replica on a broker.
func (s *Snapshot) Replicas(broker int32) iter.Seq2[TopicPartition, *Partition] {
	return func(yield func(TopicPartition, *Partition) bool) {
		for _, t := range s.Topics {
			for i := range t.Partitions {
				p := &t.Partitions[i]
				if slices.Contains(p.Replicas, broker) && !yield(TopicPartition{t.Name, p.ID}, p) {
					return
				}
			}
		}
	}
}

// IsUnread reports whether the partition's state is still unknown.
func (p *Partition) IsUnread() bool { return p.Leader < 0 && p.LeaderEpoch < 0 && len(p.ISR) == 0 }

// MustBroker returns a copy of a broker, with only its id if the snapshot lacks it.
func MustBroker(s *Snapshot, id int32) Broker {
	if b, ok := s.Broker(id); ok {
		return *b
	}
	return Broker{ID: id}
}

// Session returns a session by its id.
func (s *Snapshot) Session(id int64) (zkstate.Session, bool) {
	for _, one := range s.Sessions.List {
		if int64(one.ID) == id {
			return one, true
		}
	}
	return zkstate.Session{}, false
}

// Retirement is the stage of a broker on its way out of the cluster. It is empty for a broker that stays.
type Retirement string

// The stages of a retirement.
const (
	Leaving Retirement = "leaving" // it has begun, and is neither finished nor cancelled
	Retired Retirement = "retired"
)

// IsCordoned reports whether all log directories of the broker are known to be cordoned.
func (b *Broker) IsCordoned() bool {
	return len(b.Dirs) > 0 && !slices.ContainsFunc(b.Dirs, func(d LogDir) bool { return !d.Cordoned })
}

// TakesReplicas reports whether the broker is a member that is neither leaving nor cordoned.
func (b *Broker) TakesReplicas() bool {
	return b.Registered && b.Retirement != Leaving && !b.IsCordoned()
}
