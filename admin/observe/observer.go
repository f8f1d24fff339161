package observe

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kdrill/admin"
	"kdrill/admin/diff"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/groupoffsets"
	"kdrill/admin/observe/metrics"
	"kdrill/admin/zookeeper/ensemble"
	"kdrill/admin/zookeeper/watch"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
)

// Observer watches a cluster and publishes its state. The goroutine of Run owns the state. Anything that waits for a
// broker or a ZooKeeper node runs in other goroutines and posts its answer.
type Observer struct {
	cfg       kclient.Config
	snapshots chan *admin.Snapshot
	events    chan admin.Event
	nudge     chan struct{}

	mu             sync.Mutex
	interest       interests.Interest
	interval       time.Duration
	grownEnsemble  string // see [Observer.SetEnsemble]
	faults         []admin.OrderedFault
	stoppedWriters map[string]time.Time
	// interestDue is the time of the refresh for the latest interest.
	interestDue time.Time

	recorded func() *admin.Snapshot // see [Observer.Judge]; nil if it does not judge

	companion *atomic.Int64
	demanded  atomic.Bool // the next refresh reads all topics

	quietTimes quietTimes  // see [Observer.AllowQuiet]; zero if it keeps the quick pace
	used       atomic.Bool // [Observer.NoteUse] was called since the last refresh
	pings      atomic.Bool // it runs at the quiet pace
}

// New creates an observer; Run starts it.
func New(cfg kclient.Config) *Observer {
	cfg = cfg.WithDefaults()
	o := &Observer{
		cfg:       cfg,
		interval:  cfg.Interval,
		companion: &atomic.Int64{},
		snapshots: make(chan *admin.Snapshot, 1),
		events:    make(chan admin.Event),
		nudge:     make(chan struct{}, 1),
	}
	o.companion.Store(cfg.Companion)
	return o
}

// Beside sets the session of the supervisor that observes the same cluster, 0 for none.
func (o *Observer) Beside(session int64) { o.companion.Store(session) }

// SetFaults sets the open and the latest faults that the user has ordered. A broker does not count as flapping because of them.
func (o *Observer) SetFaults(faults []admin.OrderedFault) {
	o.mu.Lock()
	defer o.mu.Unlock()
	isNewOfQuorum := func(f admin.OrderedFault) bool {
		return f.Broker < 0 && !slices.ContainsFunc(o.faults, func(known admin.OrderedFault) bool { return known.From.Equal(f.From) })
	}
	if slices.ContainsFunc(faults, isNewOfQuorum) { // only new probes can show that the other nodes still have a majority
		o.poke()
	}
	o.faults = faults
}

// SetStoppedWriters sets [admin.Snapshot.StoppedWriters]. The caller must not change the map afterwards.
func (o *Observer) SetStoppedWriters(byTopic map[string]time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stoppedWriters = byTopic
}

func (o *Observer) noteStoppedWriters(w *world) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.stoppedWriters != nil {
		w.stoppedWriters = o.stoppedWriters
	}
}

func (o *Observer) orderedFaults() []admin.OrderedFault {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.faults
}

// Snapshots returns the channel of snapshots. It has capacity 1, and a new snapshot replaces an unread one. It supports
// one reader.
func (o *Observer) Snapshots() <-chan *admin.Snapshot { return o.snapshots }

// Events returns the channel of events, in order. It supports one reader. If that falls far behind, it loses the oldest ones.
func (o *Observer) Events() <-chan admin.Event { return o.events }

// interestPause is the shortest time between two refreshes for a new interest. A key that is held down changes it with each row.
const interestPause = 250 * time.Millisecond

// SetInterest sets the data to read from now on, and refreshes at once. Changes that follow each other quickly share a refresh.
func (o *Observer) SetInterest(i interests.Interest) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.interest = i
	switch since := time.Since(o.interestDue); {
	case since >= interestPause || i.ExactTimes:
		o.interestDue = time.Now()
		o.poke()
	case since >= 0:
		o.interestDue = o.interestDue.Add(interestPause)
		time.AfterFunc(time.Until(o.interestDue), o.poke)
	}
}

// SetInterval sets the time between two polls, and refreshes at once.
func (o *Observer) SetInterval(d time.Duration) {
	if d <= 0 {
		return
	}
	o.mu.Lock()
	o.interval = d
	o.mu.Unlock()
	o.poke()
}

// Refresh reads everything now. The next poll follows after about an interval.
func (o *Observer) Refresh() {
	o.demanded.Store(true)
	o.used.Store(true)
	o.poke()
}

// poke starts a poll now.
func (o *Observer) poke() {
	select {
	case o.nudge <- struct{}{}:
	default:
	}
}

func (o *Observer) wanted() interests.Interest {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.interest
}

func (o *Observer) every() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.interval
}

// Run observes until ctx ends. It returns an error only for problems that the user has to fix, such as a wrong
// client.properties.
func (o *Observer) Run(ctx context.Context) error {
	client, err := kclient.NewClient(o.cfg)
	if err != nil {
		return err
	}
	defer client.Close()
	failed := background.Failures{}
	isRestart := false
	background.Retry(ctx, "the observation of the cluster", func() {
		defer func() { isRestart = true }()
		o.observe(ctx, client, failed, isRestart)
	})
	return ctx.Err()
}

// observe runs until ctx ends. After a panic, the next call begins with an empty world, because the old one may be half updated.
func (o *Observer) observe(ctx context.Context, client *kclient.Client, failed background.Failures, isRestart bool) {
	ctx, stop := context.WithCancel(ctx)
	run := &observation{
		Observer: o, client: client, prober: o.cfg.Prober(), world: newWorld(o.cfg), failures: failed,
		answers: make(chan func(*world), 64), busy: map[string]bool{}, due: map[string]time.Time{},
	}
	run.metrics = metrics.NewMetricsReader(o.cfg)
	run.world.groupHistory.Former.DeletedByKdrill = client.DeletedGroups
	run.world.groupHistory.ResetByKdrill = client.ResetTimes
	run.started = time.Now()
	run.quiet.pace = quietPace{quietTimes: o.quietTimes}
	run.quiet.pace.noteUse(run.started)
	run.world.zookeeper.companion = o.companion
	if isRestart {
		run.noteMissedEvents("a bug in kdrill interrupted the observation")
	}
	defer run.tasks.Wait()
	defer stop()
	var znodes <-chan watch.Update
	if o.cfg.ZooKeeper != "" {
		run.watcher = watch.New(run.world.watchConfig(o.cfg))
		znodes = run.watcher.Updates()
		run.tasks.Go(func() { _ = run.watcher.Run(ctx) })
	}
	if o.recorded != nil {
		run.world.Observed = time.Now()
		run.start(ctx, askRecording, func(_ context.Context, post func(func(*world))) {
			s := o.recorded()
			post(func(w *world) { w.recorded = s })
		})
	}
	run.loop(ctx, znodes)
}

// observation is the state of a running observer.
type observation struct {
	*Observer
	client  *kclient.Client
	prober  *ensemble.Prober
	watcher *watch.Watcher // nil without ZooKeeper
	metrics *metrics.MetricsReader
	world   *world
	tasks   background.Tasks
	answers chan func(*world)

	failures background.Failures

	asked interests.Interest   // interest of the last poll
	busy  map[string]bool      // running queries: none runs twice at the same time
	due   map[string]time.Time // last time of each less frequent query
	turn  turn                 // the next topics whose offsets are read

	topics rare // schedule for reading all topics
	quiet  quietState

	commitScopes groupoffsets.CommitScopes

	started     time.Time
	awakeAt     time.Time
	hasRestarts bool      // the settings of the brokers may have changed since they were read
	hasMetadata bool      // a broker has answered once
	surveysFrom time.Time // zero until the first snapshot

	connectorsDemandedAt time.Time // the last refresh that the user or a change has asked for

	judging time.Duration // time that the last judgement took

	lookbackPaidAt time.Time // when the ration will have covered the pasts that were read

	last      *admin.Snapshot
	pending   []admin.Event
	changed   time.Time // time of the first change since the last snapshot, zero for none
	urgent    bool      // one of the changes is unexpected, not just a regular update
	published time.Time
	cost      time.Duration // time to create the last snapshot and its events
}

// settle returns the minimum time between two snapshots. Answers that arrive together are then shown together, and a
// cluster with many partitions uses a limited share of the processor.
func (o *observation) settle() time.Duration {
	const least, most, share = 15 * time.Millisecond, gather, 10
	return min(max(least, share*o.cost), most)
}

// gather is how long a snapshot waits for other answers of the same poll. It leaves time to draw a change within 100 ms.
const gather = 40 * time.Millisecond

// wait returns the time until the next snapshot.
func (o *observation) wait(now time.Time) time.Duration {
	wait := o.settle() - now.Sub(o.published)
	if !o.urgent && len(o.busy) > 0 {
		wait = max(wait, gather-now.Sub(o.changed))
	}
	return wait
}

// note records a change.
func (o *observation) note(urgent bool) {
	if o.changed.IsZero() {
		o.changed = time.Now()
	}
	o.urgent = o.urgent || urgent
}

func (o *observation) loop(ctx context.Context, znodes <-chan watch.Update) {
	tick := time.NewTimer(o.refresh(ctx))
	defer tick.Stop()
	publish := time.NewTimer(0)
	defer publish.Stop()
	heartbeat := time.NewTimer(heartbeatEvery)
	defer heartbeat.Stop()
	var sooner, returned, proof, ends <-chan time.Time
	for {
		var out chan<- admin.Event
		var next admin.Event
		if len(o.pending) > 0 {
			out, next = o.events, o.pending[0]
		}
		select {
		case <-ctx.Done():
			return
		case out <- next:
			o.pending = o.pending[1:]
		case apply := <-o.answers:
			apply(o.world)
			o.afterAnswer(ctx)
		case u, ok := <-znodes:
			if !ok {
				znodes = nil
				continue
			}
			o.znode(ctx, u)
		case <-tick.C:
			tick.Reset(o.refresh(ctx))
		case <-o.nudge:
			if !o.staysQuiet() {
				tick.Reset(o.refresh(ctx))
			}
		case now := <-sooner:
			sooner = nil
			o.metadataForRepair(ctx, now)
		case <-returned:
			returned = nil
			o.pingReturned(ctx)
		case <-proof:
			proof = nil
			o.probeServing(ctx)
		case <-ends:
			ends = nil
			o.askQuickEnds(ctx)
		case <-publish.C:
		case <-heartbeat.C:
			heartbeat.Reset(sleep.InStep(heartbeatEvery))
		}
		o.noteAwake(time.Now())
		o.publishChanges(ctx, znodes, publish)
		if sooner == nil {
			sooner = o.awaitRepair()
		}
		if returned == nil {
			returned = o.awaitReturned()
		}
		if proof == nil {
			proof = o.awaitProof()
		}
		if ends == nil && o.wanted().QuickEnds {
			ends = time.After(quickEndsEvery)
		}
	}
}

// publishChanges publishes a snapshot if there are changes, or sets a timer if it is too early for that.
func (o *observation) publishChanges(ctx context.Context, znodes <-chan watch.Update, later *time.Timer) {
	if o.changed.IsZero() {
		return
	}
	if wait := o.wait(time.Now()); wait > 0 {
		later.Reset(wait)
		return
	}

	for range len(znodes) { // a snapshot with the old state of a znode would prolong its outage
		o.znode(ctx, <-znodes)
	}
	o.publish()
}

const repairEvery = 200 * time.Millisecond

// awaitRepair returns when to read the metadata before the next poll, or nil. KRaft stores no time with a change, so the end of an outage
// is only as exact as the polls. Only a local cluster gets these further requests, during a fault and just after it.
func (o *observation) awaitRepair() <-chan time.Time {
	const atMostFor = 10 * time.Minute // beside a longer outage, a poll's delay is negligible
	const afterEnd = 2 * time.Second   // a controller's cut ends with its repair, before the broker at its other end is in sync
	isRecent := func(f admin.OrderedFault) bool {
		return (f.To.IsZero() || time.Since(f.To) < afterEnd) && time.Since(f.From) < atMostFor
	}
	if !o.cfg.Local || o.world.mode != admin.ModeKRaft || !slices.ContainsFunc(o.orderedFaults(), isRecent) {
		return nil
	}
	return time.After(repairEvery)
}

// metadataForRepair reads a small cluster without the pause that follows a slow response. The fault has made that response slow.
func (o *observation) metadataForRepair(ctx context.Context, now time.Time) {
	if o.world.Sum.Partitions <= int(partitionsPerSecond*repairEvery.Seconds()) {
		o.topics = rare{}
	}
	o.metadata(ctx, now)
}

func (o *observation) publish() {
	now := time.Now()
	o.failures.Attempt("the continuation of the recording", func() { o.world.resume(now) })
	o.world.brokerHistory.MarkOrderedDrops(o.orderedFaults())
	o.world.partitionHistory.AdoptLosses(o.orderedFaults())
	o.noteStoppedWriters(o.world)
	s := o.world.snapshot(now)
	if !o.world.known() {
		return
	}
	s.Bugs = o.failures.Lines(now)
	o.judge(s)
	var news []admin.Event
	o.failures.Attempt("the events of the timeline", func() { news = diff.Between(o.last, s) })
	if slices.ContainsFunc(news, func(e admin.Event) bool { return e.Kind() != admin.KindGroup && e.Kind() != admin.KindFinding }) {
		o.topics.soon() // more changes may follow
		if !o.world.announced() && now.Sub(o.topics.asked) > o.every() {
			o.poke()
		}
	}
	o.lookForTrouble(s, news)
	o.noteRestarts(news)
	o.pending = append(o.pending, news...)
	o.pending = newest(o.pending, s)
	o.last, o.changed, o.urgent, o.published = s, time.Time{}, false, now
	o.cost = time.Since(now)
	for {
		select {
		case o.snapshots <- s:
			return
		default:
		}
		select {
		case <-o.snapshots:
		default:
		}
	}
}

func (o *observation) noteMissedEvents(why string) {
	missed := admin.Event{At: time.Now(), Subject: admin.EventsMissed, Detail: admin.ReachChanged{Text: "some are missing: " + why}}
	o.pending = append(o.pending, missed)
}

// newest limits the unread events to those of a few failovers. An event replaces the others, so that their absence is not taken for calm.
func newest(pending []admin.Event, s *admin.Snapshot) []admin.Event {
	kept := 10_000
	if len(pending) <= kept {
		return pending
	}
	for _, t := range s.Topics {
		kept += 10 * len(t.Partitions)
	}
	extra := len(pending) - kept
	if extra <= 0 {
		return pending
	}
	missed := admin.Event{
		At: pending[extra].At, Subject: admin.EventsMissed,
		Detail: admin.ReachChanged{Text: "some are missing: they came faster than kdrill could record them"},
	}
	return append([]admin.Event{missed}, pending[extra+1:]...)
}

// known reports whether there is anything to show: a first answer, or the reason why there is none.
func (w *world) known() bool {
	silent := func(c admin.Coordinator) bool { return c.Error != "" }
	return !w.TopicsAt.IsZero() || w.problem != "" || w.bare && slices.ContainsFunc(w.quorum.coordinators, silent)
}

func (o *observation) znode(ctx context.Context, u watch.Update) {
	o.world.applyWatch(u, time.Now())
	o.note(true)
	o.topics.soon()
	switch u.(type) {
	case watch.Configs:
		o.due[askMinISR] = time.Time{}
		o.due[askConfigSets] = time.Time{}
	case watch.Online, watch.Offline, watch.Synced:
		o.noteTrouble("the connection to ZooKeeper has changed")
	default:
		return
	}
	if !o.quiet.pace.isQuiet {
		o.poll(ctx, o.askTogether)
	}
}
