package observe

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/metrics"
	"kdrill/admin/security"
	"kdrill/internal/background"
)

// The names of the queries in observation.busy and due.
const (
	askMetadata  = "metadata"
	askMode      = "mode"
	askVersions  = "versions"
	askMinISR    = "min-isr"
	askConfigs   = "configs"
	askRights    = "rights"
	askWhy       = "why"
	askStarts    = "starts/"
	askLogDirs   = "log-dirs/"
	askSizes     = "sizes/"
	askStable    = "stable/"
	askGroups    = "groups"
	askAll       = "all"
	askProbes    = "probes"
	askRetention = "retention"
	askRecording = "recording"
)

// The intervals for data that changes slowly.
const (
	startsEvery   = 5 * time.Second
	logDirsEvery  = 5 * time.Second
	minISREvery   = 30 * time.Second
	minISRRarely  = 5 * time.Minute // while ZooKeeper reports changed configs
	configsEvery  = 5 * time.Second
	rightsEvery   = 10 * time.Second // while no topic is shown
	whyEvery      = 10 * time.Second // while no broker answers
	unknownEvery  = time.Second      // for any of these while its result is unknown
	featuresEvery = 30 * time.Second

	quietLogDirsEvery = 20 * time.Second
)

// poll starts the queries that are due and not running. askBrokers starts the rounds, and the queries that follow them.
func (o *observation) poll(ctx context.Context, askBrokers func(context.Context, []round)) {
	now := time.Now()
	o.client.AskLast(o.world.departed())
	o.metadata(ctx, now)
	o.addNewCoordinators()
	for i := range o.world.quorum.coordinators {
		if o.world.mode == admin.ModeKRaft {
			break // the leader of the quorum answers for all of them
		}
		o.probeCoordinator(ctx, o.world.quorum.coordinators[i].Address)
	}
	if !o.known() {
		return
	}
	switch _, hidden := o.world.unread[admin.UnreadTopics]; {
	case len(o.world.Topics) > 0 && hidden:
		o.world.noteUnread(admin.UnreadTopics, nil)
	case len(o.world.Topics) == 0 && o.isDue(askRights, rightsEvery, now), o.isDue(askRights, featuresEvery, now):
		o.start(ctx, askRights, func(ctx context.Context, post func(func(*world))) { readRights(ctx, o.client, post) })
	}
	o.askModeAndQuorum(ctx, now)
	o.vigil(ctx)
	if topics := o.world.weak(); len(topics) > 0 {
		o.start(ctx, askEligible, func(ctx context.Context, post func(func(*world))) { readEligible(ctx, o.client, topics, post) })
	}
	if o.world.Sum.UnderReplicated+o.world.Sum.Moving > 0 {
		o.start(ctx, askMoves, func(ctx context.Context, post func(func(*world))) { readMoves(ctx, o.client, post) })
	}
	o.world.ofClient = viewOf(o.client)
	o.world.noteThrottle(o.client.Throttled())
	interest := o.wanted()
	o.noteInterest(interest)
	if interest.Sessions && o.world.mode != admin.ModeKRaft {
		o.sessions(ctx, now)
	}
	if interest.Versions && o.isDue(askVersions, featuresEvery, now) {
		brokers := o.world.answeringIDs()
		o.start(ctx, askVersions, func(ctx context.Context, post func(func(*world))) { readVersions(ctx, o.client, brokers, post) })
	}
	o.world.endsRead = o.endsRead(interest)
	interest = o.paced(interest, now)
	askBrokers(ctx, o.planRounds(interest, now))
}

// noteInterest drops the errors of data that is no longer requested.
func (o *observation) noteInterest(interest interests.Interest) {
	kinds := interest
	kinds.Replicas = nil
	kinds.Past = ""
	kinds.QuickEnds = false
	kinds.Connectors = false
	if kinds.Configs != "" {
		kinds.Configs = configs // the topic does not matter
	}
	if !reflect.DeepEqual(kinds, o.asked) {
		o.asked = kinds
		if o.world.forgetUnread() { // without its error, an incomplete list of groups would look whole
			delete(o.due, askGroups)
		}
	}
}

func (o *observation) askModeAndQuorum(ctx context.Context, now time.Time) {
	if first := o.world.mode == admin.ModeUnknown; o.isDue(askMode, featuresEvery, now) || first {
		o.start(ctx, askMode, func(ctx context.Context, post func(func(*world))) {
			readMode(ctx, o.client, post)
			post(func(w *world) {
				if first && w.mode == admin.ModeKRaft { // its controllers can be queried now
					o.poke()
				}
			})
		})
	}
	if o.world.mode == admin.ModeKRaft && !o.world.quorum.isHidden {
		voters := o.world.voters()
		o.start(ctx, askQuorum, func(ctx context.Context, post func(func(*world))) { readQuorum(ctx, o.client, voters, post) })
	}
}

// askTogether starts all queries of a refresh at once.
func (o *observation) askTogether(ctx context.Context, rounds []round) {
	for _, r := range rounds {
		o.startRound(ctx, r)
	}
	o.askDetails(ctx)
}

// askDetails starts the queries that depend on the known offsets and groups.
func (o *observation) askDetails(ctx context.Context) {
	now := time.Now()
	interest := o.wanted()
	o.failures.Attempt("the comparison of replicas", func() {
		o.askEpochEnds(ctx, now)
		o.compareFollowers(ctx, now)
		o.compareSuspects(ctx, now)
		o.watchWatermarks(ctx, now)
		o.askReplicaEnds(ctx, slices.Concat(interest.Replicas, o.world.offline(o.world.needsEnds)))
	})
	o.failures.Attempt("the history of configs", func() { o.askConfigSets(ctx, now) })
	o.askConfigs(ctx, interest, now)
	o.failures.Attempt("the search for evidence", func() { o.askEvidence(ctx, now) })
	o.failures.Attempt("the survey", func() { o.askSurvey(ctx, now) })
	o.failures.Attempt("the connectors", func() { o.askConnectors(ctx, interest, now) })
	if urls := o.world.metricsURLs(interest.Group, o.cfg.Metrics); len(urls) == 0 {
		o.world.groupHistory.InFlight = nil // it would be outdated when it is shown again
	} else if o.isDue(askInFlight, metrics.InFlightEvery, now) {
		o.start(ctx, askInFlight, func(ctx context.Context, post func(func(*world))) {
			readInFlight(ctx, o.metrics, interest.Group, urls, post)
		})
	}
}

func (o *observation) known() bool { return !o.world.TopicsAt.IsZero() }

// start runs ask in a goroutine, unless the same query is still running, or rests after a panic.
func (o *observation) start(ctx context.Context, key string, ask func(ctx context.Context, post func(func(*world)))) {
	if o.busy[key] || o.failures.Rests(key) {
		return
	}
	o.busy[key] = true
	send := func(apply func(*world)) {
		select {
		case o.answers <- apply:
		case <-ctx.Done():
		}
	}
	var unapplied error // belongs to the owner of the world
	post := func(apply func(*world)) {
		send(func(w *world) {
			unapplied = cmp.Or(unapplied, background.Contain("the analysis of a response", func() { apply(w) }))
		})
	}
	o.tasks.Go(func() {
		err := background.Contain("the query "+key, func() { ask(ctx, post) })
		send(func(*world) {
			delete(o.busy, key)
			o.failures.Note(key, err)
			o.failures.Note("responses of "+key, unapplied) // the query does not rest, because its other responses are needed
		})
	})
}

// isDue reports whether a less frequent query is due, and if so records that it starts now.
func (o *observation) isDue(key string, every time.Duration, now time.Time) bool {
	if now.Sub(o.due[key]) < every {
		return false
	}
	o.due[key] = now
	return true
}

// rare schedules the queries for all topics.
type rare struct {
	asked time.Time
	every time.Duration
	took  time.Duration // duration of the last query; a slow one is repeated less often to spare the link and the broker
}

// Without ZooKeeper, only the brokers' answers reveal changes, and their cost grows with the cluster. Up to this many
// partitions per second, every refresh reads all topics.
const partitionsPerSecond = 2000

// topicsPerSecond is the corresponding limit for topic configs.
const topicsPerSecond = 50

// rarely is the maximum time between two queries for all topics, unless ZooKeeper reports the changes of a large cluster.
const rarely = 15 * time.Second

// due reports whether a refresh reads all topics. The pause doubles each time, up to most. The queries may take at most
// a tenth of the time, or a third while there are changes.
func (r *rare) due(now time.Time, interval, most time.Duration) bool {
	share := time.Duration(10)
	if r.every == 0 {
		share = 3
	}
	if now.Sub(r.asked) < max(min(r.every, most), share*r.took) {
		return false
	}
	r.asked, r.every = now, max(2*r.every, interval)
	return true
}

// soon resets the pause after a change, because more may follow.
func (r *rare) soon() { r.every = 0 }

// rest returns how long topics that are not on screen may go without a refresh.
func (o *observation) rest() time.Duration {
	rest := time.Duration(o.world.Sum.Partitions) * time.Second / partitionsPerSecond
	switch {
	case o.world.announced(): // nothing new is expected
		return min(max(4*rest, rarely), time.Minute)
	case o.wanted().ExactTimes || o.last == nil || rest <= o.every():
		return 0
	}
	return min(rest, rarely)
}

// metadata reads the brokers and topics. In a large cluster, or while ZooKeeper reports changes, all topics are read
// less and less often as long as nothing changes. Topics on screen are read every time, unless ZooKeeper reports their
// changes.
func (o *observation) metadata(ctx context.Context, now time.Time) {
	if o.busy[askMetadata] || o.world.bare {
		return
	}
	if o.demanded.Swap(false) {
		o.client.AskAgain()
		if now.Sub(o.started) > backgroundEvery { // the user may have repaired what the recording shows
			o.world.trusted = time.Time{}
		}
		o.commitScopes.ForgetUntil(now)
		o.topics = rare{}
		o.connectorsDemandedAt = now
		delete(o.due, askGroups)
	}
	var some []string
	if !o.topics.due(now, o.every(), o.rest()) {
		some = []string{}
		if !o.world.announced() {
			some = append(some, o.wanted().Offsets...)
		}
	}
	known := o.world.digest
	o.start(ctx, askMetadata, func(ctx context.Context, post func(func(*world))) { o.askMetadata(ctx, some, known, post) })
}

// readMetadata reads the brokers and some topics, or all topics with their digest if some is nil.
func (o *observation) readMetadata(
	ctx context.Context, some []string, known *kclient.TopicsDigest,
) (*kmsg.MetadataResponse, *kclient.TopicsDigest, error) {
	if some == nil && o.watcher == nil { // a watch changes the meaning of the same response
		return o.client.MetadataSince(ctx, known)
	}
	resp, err := o.client.Metadata(ctx, some...)
	return resp, nil, err
}

func (o *observation) askMetadata(ctx context.Context, some []string, known *kclient.TopicsDigest, post func(func(*world))) {
	begun := time.Now()
	resp, digest, err := o.readMetadata(ctx, some, known)
	if ctx.Err() != nil {
		return
	}
	at := time.Now()
	post(func(w *world) {
		if err == nil && some == nil {
			o.topics.took = at.Sub(begun)
		}
		if err != nil {
			o.topics = rare{}
			o.metadataFailed(ctx, err)
			return
		}
		if !o.hasMetadata { // the brokers can be queried now, also if ZooKeeper or an error came first
			o.hasMetadata = true
			o.poke()
		}
		switch {
		case some != nil:
			o.applySomeTopics(resp, some, at)
		case known != nil && digest == known:
			w.applySome(resp, at)
		default:
			o.applyAllTopics(resp, digest, at)
		}
	})
}

func (o *observation) applySomeTopics(resp *kmsg.MetadataResponse, asked []string, at time.Time) {
	if o.world.claimsReturn(resp) {
		o.topics.soon()
		return
	}
	if listed, _ := o.world.applySome(resp, at); len(listed) < len(asked) { // a topic was deleted
		o.topics.soon()
	}
}

func (o *observation) applyAllTopics(resp *kmsg.MetadataResponse, digest *kclient.TopicsDigest, at time.Time) {
	o.world.digest = digest // it stays only if the response changes nothing
	for _, p := range o.world.applyMetadata(resp, at) {
		o.watcher.Reread(p.Topic, p.Partition)
	}
}

// metadataFailed records why no broker has returned the metadata.
func (o *observation) metadataFailed(ctx context.Context, err error) {
	w := o.world
	w.loginFailure = security.Failure(err)
	if w.loginFailure != nil {
		w.problem = err.Error()
		w.explained = ""
		return
	}
	if !w.tunnelFailed(err) {
		w.problem = cmp.Or(w.explained, err.Error())
		o.explain(ctx, err)
	}
	if w.clusterID == "" { // the cluster may still be starting, so do not wait for a whole interval
		time.AfterFunc(min(o.every(), 200*time.Millisecond), o.poke)
	}
}

// explain determines why no broker answers. Until then, the error itself is shown.
func (o *observation) explain(ctx context.Context, err error) {
	if o.cfg.Explain == nil || !o.isDue(askWhy, whyEvery, time.Now()) {
		return
	}
	o.start(ctx, askWhy, func(ctx context.Context, post func(func(*world))) {
		why := o.cfg.Explain(ctx, err)
		post(func(w *world) {
			if w.problem != "" && w.loginFailure == nil { // otherwise a broker has answered meanwhile
				w.problem, w.explained = why.Error(), why.Error()
			}
		})
	})
}

// roundKey returns the name of a broker's round in observation.busy.
func roundKey(broker int32) string { return strconv.Itoa(int(broker)) }

func (o *observation) startRound(ctx context.Context, r round) {
	r.commits = o.commitScopes.FilterFor(o.last)
	o.start(ctx, roundKey(r.broker), func(ctx context.Context, post func(func(*world))) { r.run(ctx, o.client, post) })
}

// planRounds returns the rounds of the brokers that have finished their last one.
func (o *observation) planRounds(interest interests.Interest, now time.Time) (rounds []round) {
	o.turn.isLong = o.quiet.pace.isQuiet
	wanted := o.world.offsetsWanted(interest, &o.turn)
	for id := range o.world.Brokers {
		if o.client.Addr(id) != "" && !o.busy[roundKey(id)] {
			rounds = append(rounds, o.planRound(id, interest, wanted.of(id), now))
		}
	}
	return rounds
}

// planRound returns the queries for the data that only one broker has.
func (o *observation) planRound(id int32, interest interests.Interest, wanted *wanted, now time.Time) round {
	key := roundKey(id)
	addr := o.client.Addr(id)
	r := round{broker: id, addr: addr, groups: interest.Groups, group: interest.Group, offsets: wanted.all(), starts: wanted.starts}
	r.hasAllEnds = interest.AllOffsets && o.world.Sum.Partitions <= admin.OffsetsAtOnce
	kind, rarer := key, time.Duration(1)
	if interest.Groups && o.world.groupHistory.Every > 0 { // always has the topics of all groups, which are many
		kind, rarer = key+"/groups", 4
	}
	if len(wanted.always) > 0 && o.isDue(askStarts+kind, rarer*o.world.startsEvery(wanted.always), now) {
		r.starts = slices.Concat(wanted.always, wanted.starts)
	}
	if o.recorded != nil {
		if r.stable = wanted.starts; interest.AllOffsets && o.isDue(askStable+kind, rarer*stableEvery, now) {
			r.stable = o.world.transactions.WithOpen(slices.Concat(wanted.always, wanted.starts), id)
		}
	}
	switch {
	case !interest.LogDirs:
	case o.quiet.pace.isQuiet:
		r.logDirs = o.isDue(askLogDirs+key, max(o.world.logDirsEvery(), quietLogDirsEvery), now)
	default:
		every := o.world.logDirsEvery()
		r.logDirs = o.isDue(askLogDirs+key, every, now)
		if !r.logDirs && every > logDirsEvery && len(wanted.always) > 0 && o.isDue(askSizes+kind, rarer*logDirsEvery, now) {
			r.sizes = wanted.always
		}
	}
	return r
}

// askConfigs asks any broker for min.insync.replicas, of topics for which it is unknown and sometimes of all, and for
// all configs of the topic on screen.
func (o *observation) askConfigs(ctx context.Context, interest interests.Interest, now time.Time) {
	if !o.busy[askMinISR] {
		o.askMinISR(ctx, now)
	}
	if topic := interest.Configs; topic != "" && !o.busy[askConfigs+topic] && o.isDue(askConfigs+topic, configsEvery, now) {
		o.start(ctx, askConfigs+topic, func(ctx context.Context, post func(func(*world))) { readConfigs(ctx, o.client, topic, post) })
	}
}

func (o *observation) askMinISR(ctx context.Context, now time.Time) {
	every := max(minISREvery, time.Duration(len(o.world.Topics))*time.Second/topicsPerSecond)
	if o.world.announced() {
		every = minISRRarely
	}
	if o.cfg.Local && o.world.mode == admin.ModeKRaft && o.world.Sum.UnderReplicated > 0 {
		// If the other brokers die, too, the last reading of unclean.leader.election.enable decides the order of their starts.
		every = max(time.Second, time.Duration(len(o.world.Topics))*time.Second/topicsPerSecond)
	}
	if o.hasRestarts { // a large cluster reads them once for several brokers of a rolling restart
		every = time.Duration(len(o.world.Topics)) * time.Second / topicsPerSecond
	}
	var names []string
	var brokers []int32
	if len(o.world.Topics) > 0 && o.isDue(askMinISR, every, now) {
		names = slices.Sorted(maps.Keys(o.world.Topics))
		brokers = o.brokersForMinISR()
	} else if unknown := o.world.minISRUnknown(); len(unknown) > 0 && o.isDue(askMinISR+"/unknown", unknownEvery, now) {
		names = unknown
	}
	if len(names) == 0 && o.world.awaitsZooKeeper() && o.isDue(askMinISR+"/again", configsEvery, now) {
		names = o.world.firstTopic() // the gate decides whether a broker is asked
	}
	if len(names) > 0 {
		o.start(ctx, askMinISR, func(ctx context.Context, post func(func(*world))) {
			readBrokerMinISR(ctx, o.client, brokers, post)
			readMinISR(ctx, o.client, names, post)
		})
	}
}
