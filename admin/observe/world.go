package observe

import (
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/security"
	"kdrill/admin/values/zkstate"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/internal/layout"
)

// world holds everything known about the cluster. It belongs to one goroutine. Answers change it, and snapshots share
// its unchanged parts.
//
// If ZooKeeper is watched, it decides on the registered brokers, the controller, the topics and the state of each
// partition. The metadata of brokers is slightly outdated and differs between brokers. It supplies the remaining data,
// and replaces ZooKeeper's while no ZooKeeper node serves.
type world struct {
	history.Cluster
	clusterID string
	mode      admin.Mode
	features  []admin.Feature
	plaintext bool // no part of this cluster is known to be secured
	bare      bool // no broker was given: only ZooKeeper is queried
	wasWeak   bool // a partition was below min.insync.replicas
	clamps    bool // a broker reported that it is not strict
	quorum    quorumState
	sessions  zkstate.Sessions
	survey    admin.Survey

	draft admin.Partition
	lists map[idList][]int32

	// digest belongs to metadata that only repeats the known topics. Any metadata with news about brokers or topics sets it to nil.
	digest *kclient.TopicsDigest

	zookeeper zookeeper
	ofClient  clientsView
	unwatched bool // the metadata has partitions whose znodes were not read: there may be more than are watched
	watched   bool

	problem      string
	loginFailure *security.LoginError // the cause of problem, if that is a login
	mismatch     error                // another cluster has answered at a broker's address; only a single reading uses it
	explained    string               // the reason of problem, if it was determined
	unread       map[string]string    // data that could not be read, with the reason

	otherGroups       map[string]string              // see [admin.Snapshot.OtherGroups]; nil unless this is a single reading
	since             map[admin.TopicPartition]int64 // offsets at a given time, -1 for the end
	hiddenBy          string                         // see [admin.Snapshot.HiddenBy]
	areConfigsSkipped bool                           // see [admin.Snapshot.ConfigsSkipped]
	quietEvery        time.Duration                  // see [admin.Snapshot.QuietEvery]
	shortestPause     time.Duration                  // between two regular refreshes
	cadences          map[string][]cadence           // by topic and partition

	groupHistory     history.Groups
	backlog          history.Backlog
	transactions     history.Transactions
	partitionHistory history.Partitions
	brokerHistory    history.Brokers
	configHistory    history.Configs
	past

	gap            admin.Gap // the latest one
	looks          admin.Looks
	departures     departures
	brokerMinISR   map[int32]int // see [observation.askConfigs]
	endsRead       admin.EndsRead
	stoppedWriters map[string]time.Time // see [admin.Snapshot.StoppedWriters]
}

// quorumState has the controller, and the nodes of ZooKeeper or of the KRaft quorum.
type quorumState struct {
	controller      int32
	controllerAt    time.Time
	controllerEpoch int32
	claimed         int32 // the controller according to brokers' metadata; in KRaft mode an arbitrary broker
	coordinators    []admin.Coordinator
	observers       []admin.Coordinator  // KRaft only
	lateSince       map[string]time.Time // the first timeout of each ZooKeeper node that had served
	nodeFailedAt    time.Time            // the latest first failure of a ZooKeeper node's probes
	isProven        bool                 // see [admin.Snapshot.MajorityProven]

	readAt   time.Time // of the last answer about the quorum that was not outdated
	wasAsked bool      // the quorum was queried, successfully or not
	isHidden bool      // this user may not see the KRaft quorum, or its brokers cannot report it

	leaderlessSince time.Time // see [admin.Snapshot.LeaderlessSince]

	formerController  *int32
	formerCoordinator string
}

// zookeeper is the state according to the watches.
type zookeeper struct {
	chroot          string
	session         int64 // our own session, 0 while there is none
	companion       *atomic.Int64
	online          bool
	synced          bool // everything was read once, so the sets of topics and brokers are complete
	controller      bool // the controller was read over this connection
	controllerEpoch int32
	compared        bool                   // its clock was compared with ours
	behind          time.Duration          // minimum delay of a change by our clock
	registered      map[int32]bool         // nil until read over this connection
	membersChanged  int64                  // zxid of the last change of registered
	topics          map[string]bool        // nil until read
	states          map[string][]readState // by topic and partition

	marked map[string]bool                   // the topics that are marked for deletion
	moving map[string]layout.TopicAssignment // the topics with a move under way

	isNamedByUser   bool      // no supervisor vouches for the list of nodes and the chroot
	isStandalone    bool      // its only node has said so
	ignored         string    // why the znodes are not watched
	answeredBrokers time.Time // see [admin.Snapshot.ZooKeeperAnswered]
}

// readState identifies the last reading of a partition's znode, to recognise newer ones.
type readState struct {
	created              int64
	version, leaderEpoch int32
	read                 bool
}

// state returns the last reading of a partition's znode.
func (z *zookeeper) state(topic string, partition int32) (readState, bool) {
	list := z.states[topic]
	if int(partition) >= len(list) || partition < 0 {
		return readState{}, false
	}
	return list[partition], list[partition].read
}

// has reports whether a topic exists. The znodes of a deleted one stay until all its replicas are removed, but the brokers drop it at
// once, unless they must first finish a move.
func (z *zookeeper) has(topic string) bool {
	_, isMoving := z.moving[topic]
	return z.topics[topic] && (!z.marked[topic] || isMoving)
}

// decides reports whether ZooKeeper's data takes precedence over the brokers'.
func (z *zookeeper) decides() bool { return z.online && z.synced }

// announced reports whether ZooKeeper announces every change of topics and partitions, so that the metadata of brokers
// contains nothing new.
func (w *world) announced() bool { return w.zookeeper.decides() && !w.unwatched }

func newWorld(cfg kclient.Config) *world {
	w := &world{
		Cluster: history.Cluster{
			Brokers: map[int32]*admin.Broker{},
			Topics:  map[string]*admin.Topic{},
			Groups:  map[string]*history.KnownGroup{},
			Sum:     admin.SumOf(nil),
			EndsAt:  map[string][]time.Time{},
		},
		quorum: quorumState{controller: -1, controllerEpoch: -1, claimed: -1},
		unread: map[string]string{},
		since:  map[admin.TopicPartition]int64{},
		looks:  admin.Looks{time.Now()},

		departures: departures{asked: map[int32]bool{}},
	}
	cluster := &w.Cluster
	w.transactions = history.NewTransactions(cluster)
	w.backlog = history.NewBacklog(cluster, &w.transactions)
	w.backlog.Forbidden = cfg.WithoutRecords
	w.groupHistory = history.NewGroups(cluster, &w.backlog)
	w.brokerHistory = history.NewBrokers(cluster)
	w.partitionHistory = history.NewPartitions(cluster, &w.brokerHistory)
	w.configHistory = history.NewConfigs(cluster)
	w.cadences = map[string][]cadence{}
	w.shortestPause = min(cfg.Interval, time.Second) / 2
	w.mode, w.plaintext, w.bare = cfg.Mode, cfg.Properties == "" && !cfg.SecuredQuorum, cfg.Bare()
	if cfg.ZooKeeper != "" {
		w.mode = admin.ModeZooKeeper
		w.zookeeper = zookeeper{companion: &atomic.Int64{}, states: map[string][]readState{}}
		servers, chroot := ensemble.Servers(cfg.ZooKeeper)
		w.zookeeper.chroot = chroot
		w.zookeeper.isNamedByUser = cfg.Mode == admin.ModeUnknown
		w.zookeeper.companion.Store(cfg.Companion)
		for _, s := range servers {
			w.quorum.coordinators = append(w.quorum.coordinators, admin.Coordinator{Address: s, Zxid: -1})
		}
	}
	return w
}

// registeredIDs returns the sorted ids of the cluster's members.
func (w *world) registeredIDs() (ids []int32) {
	for id, b := range w.Brokers {
		if b.Registered {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// snapshot returns the current state. It shares unchanged topics with the previous snapshot.
func (w *world) snapshot(at time.Time) *admin.Snapshot {
	s := &admin.Snapshot{
		At: at, ClusterID: w.clusterID, Mode: w.mode, Problem: w.problem,
		LoginRefused: w.problem != "" && w.loginFailure != nil && w.loginFailure.Refused,
		Controller:   w.quorum.controller, ControllerEpoch: w.quorum.controllerEpoch, ControllerAt: w.quorum.controllerAt,
		TopicsAt: w.TopicsAt, GroupsAt: w.groupHistory.ReadAt,
		Brokers:      make([]admin.Broker, 0, len(w.Brokers)),
		Topics:       w.SealedTopics(),
		Groups:       w.groupHistory.ForSnapshot(at),
		Coordinators: slices.Clone(w.quorum.coordinators),
		Observers:    slices.Clone(w.quorum.observers),
		Features:     w.features,
		Watching:     w.zookeeper.decides(),
		Bare:         w.bare && len(w.Brokers) == 0,
		Chroot:       w.zookeeper.chroot,
		OwnSession:   w.zookeeper.session,
		Sessions:     w.namedSessions(),
		Unread:       maps.Clone(w.unread),
		Hidden:       w.Hidden,
		HiddenBy:     w.hiddenBy,
		Since:        maps.Clone(w.since),
		GroupsEvery:  w.groupHistory.Every,
		QuietEvery:   w.quietEvery,
		Survey:       w.currentSurvey(at),
		Observed:     w.Observed,
		Open:         w.transactions.ForSnapshot(),
	}
	s.Sum, s.Unasked, s.Strict = w.Sum, w.mode == admin.ModeKRaft && !w.quorum.wasAsked, w.Strict
	s.Vanished = w.groupHistory.Former.Vanished
	s.TopicPasts = w.topicPasts
	s.EndsRead = w.endsRead
	s.Gap, s.Looks, s.Failures = w.gap, w.looks, w.currentFailures()
	s.StoppedWriters = w.stoppedWriters
	s.PastsSkipped = w.pastsSkipped
	w.remember(s)
	w.addEnsemble(s)
	w.partitionHistory.AddTo(s)
	w.addStandstills(s)
	w.configHistory.AddTo(s)
	s.ReplicaEnds = w.brokerHistory.ReplicaEnds
	s.FollowersHidden = w.brokerHistory.FollowersHidden
	for _, id := range slices.Sorted(maps.Keys(w.Brokers)) {
		s.Brokers = append(s.Brokers, *w.Brokers[id])
	}
	w.addClientsView(s)
	return s
}

// remember adds data of earlier snapshots that may be missing now.
func (w *world) remember(s *admin.Snapshot) {
	w.watched = w.watched || s.Watching
	s.FormerController, s.FormerCoordinator, s.Watched = w.quorum.formerController, w.quorum.formerCoordinator, w.watched
	if s.Controller >= 0 {
		id := s.Controller // copy the value, because a pointer into s would keep s and all earlier snapshots in memory
		w.quorum.formerController = &id
	}
	w.quorum.formerCoordinator = s.LastLeadingCoordinator()
}

// setRegistered records when a broker was first missing and when it returned.
func (w *world) setRegistered(b *admin.Broker, is bool, at time.Time) {
	switch {
	case b.Registered && !is:
		b.GoneAt, b.IsGoneAtBound = at, w.isAfterGap()
		history.NoteDeparture(b)
	case !b.Registered && is && !b.GoneAt.IsZero():
		b.RegisteredAt = at
	}
	b.Registered = is
}
