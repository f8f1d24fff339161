package recovery

import (
	"bytes"
	"context"
	"encoding/json"
	"iter"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/observe"
	"kdrill/admin/outage"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/stored"
)

// Tracker observes a cluster, records its events and times the recovery from each fault. It reads the recorded timeline first, so that
// it continues where a supervisor that died has stopped. Its state belongs to the goroutine of Run.
type Tracker struct {
	supervisor Supervisor
	log        *slog.Logger
	last       *admin.Snapshot
	clocks     []*Clock         // the newest last; they are current, or of the last fault or rolling restart
	inherited  []Clock          // the last ones of the former supervisor
	events     int              // recorded events that the clocks include
	shown      json.RawMessage  // the clocks that the supervisor has
	shownAfter int              // the events that these include
	changed    <-chan time.Time // fires when the supervisor needs new clocks, nil otherwise
	settled    <-chan time.Time // fires when all events of a fault have been recorded, nil otherwise
	overdue    <-chan time.Time // fires when a fault for applications no longer waits until they work again, nil otherwise
	stopLogs   func()           // stops reading the logs of brokers, nil if nothing reads them
	outages    fault.Outages
	timeline   outage.Timeline // since the first open fault
	causes     []Clock         // of the outages: the clocks, and those that overlap with them
	commits    []*commitWatch
	memory     memory
	pace       idlePace

	gap       admin.Gap // the latest one that the timeline has
	published Answers
	symptomAt time.Time // when the tracker last recorded one as a fault
}

// Supervisor is the part of a supervisor that a tracker uses.
type Supervisor interface {
	Status() cluster.Status
	Record(cluster.Event)
	Observes(session int64)
	ShowFaults(faults json.RawMessage, events int)
	FirstNeededEvent() int
	Interrupted() bool
	Events(ctx context.Context, from int) iter.Seq2[cluster.Event, error]
	Log(ctx context.Context, node string, lines int, follow bool) iter.Seq2[string, error]
}

const (
	// settleTime is how long the events of a snapshot may follow it.
	settleTime = 100 * time.Millisecond
	// reportTime is how long the record of a fault for applications waits until they work again. Most clients retry within a second or
	// two, and the proxy is asked twice a second.
	reportTime = 5 * time.Second
	// showEvery is the least time between two updates of the supervisor, because thousands of partitions may change at once.
	showEvery = 50 * time.Millisecond
)

// NewTracker returns a tracker for a supervisor that serves.
func NewTracker(supervisor Supervisor, log *slog.Logger) *Tracker {
	return &Tracker{supervisor: supervisor, log: log}
}

// Run tracks the cluster until ctx ends. It logs errors and never ends the supervisor.
func (t *Tracker) Run(ctx context.Context) {
	defer func() { t.supervisor.ShowFaults(t.shown, math.MaxInt) }() // no status waits for this tracker any more
	cfg := fault.Observed(t.supervisor.Status())
	if cfg.Local {
		cfg.Identity = nil // the tracker only reads, and the cluster gets a new id if all its disks are emptied
	}
	cfg.Log = t.log
	cfg.KeepsRunning = true
	observer := observe.New(cfg)
	t.allowSlowerPace(observer, cfg.WithDefaults().Interval)
	interest := interests.Interest{Groups: true, AllOffsets: true, LogDirs: true}
	observer.SetInterest(interest)
	dir := t.supervisor.Status().Directory
	observer.Judge(func() *admin.Snapshot { return recording.Latest(dir) }) // continue after a supervisor that died
	last := recording.LatestMoment(dir)
	t.inherited = Clocks(last.Status)
	if t.supervisor.Interrupted() {
		t.recordGap(admin.Gap{From: last.At(), To: time.Now()}, "its process had ended")
	}
	t.memory = memory{log: t.log, writer: recording.NewWriter(filepath.Join(dir, recording.Folder))}
	defer t.memory.writer.Close()
	ended := make(chan struct{})
	background.Go(func() {
		defer close(ended)
		if err := observer.Run(ctx); err != nil && ctx.Err() == nil {
			t.log.Error("nothing observes the cluster", "err", err)
		}
	})
	recorded := make(chan cluster.Event)
	t.events = t.supervisor.FirstNeededEvent()
	first := t.events
	background.Go(func() { t.read(ctx, first, recorded) })
	t.followClients(ctx)
	newBugs := background.Watch()
	var links []cluster.Link
	for {
		t.recordBugs(newBugs())
		select {
		case e := <-observer.Events():
			t.analyse(func() {
				if left, unordered := t.leaves(e); unordered {
					t.supervisor.Record(left)
				}
				e = t.addOutage(e)
			})
			t.supervisor.Record(cluster.Event(e))
			t.analyse(func() { t.recordUnreplicated(e) })
		case s := <-observer.Snapshots():
			t.onSnapshot(s)
			status := t.supervisor.Status()
			observer.SetEnsemble(status.ZooKeeper)
			observer.SetStoppedWriters(status.StoppedWriters)
		case e := <-recorded:
			t.analyse(func() { t.onEvent(admin.Event(e)) })
		case <-t.settled:
			t.settled = nil
			t.analyse(func() { t.recordRecoveries(finished) })
		case <-t.overdue:
			t.analyse(func() { t.recordRecoveries(awaitsReport) })
		case <-t.changed:
			t.show()
			status := t.supervisor.Status()
			observer.SetFaults(OrderedFaults(status))
			hasOpenFault := slices.ContainsFunc(t.clocks, (*Clock).Open)
			if hasOpenFault {
				observer.NoteUse()
			}
			t.readLogs(ctx, slices.ContainsFunc(t.clocks, func(c *Clock) bool { return c.mayLoseAt(time.Now()) }))
			alert := slices.ContainsFunc(t.clocks, func(c *Clock) bool { return c.expectsChange() || c.mayDropPeer(t.last) })
			if alert != interest.ExactTimes || !slices.Equal(links, status.Links) { // only the next snapshot dates a cut or its repair
				links = status.Links
				interest.ExactTimes = alert
				observer.SetInterest(interest)
			}
		case <-ended:
			return
		}
	}
}

// followClients records the waits of measuring clients and of applications until ctx ends.
func (t *Tracker) followClients(ctx context.Context) {
	background.Go(func() {
		background.Retry(ctx, "the waits of clients", func() { measure.Follow(ctx, t.supervisor.Status, t.supervisor.Record) })
	})
	background.Go(func() {
		follow := func() { measure.FollowApplications(ctx, t.supervisor.Status, t.supervisor.Record) }
		background.Retry(ctx, "the waits of applications", follow)
	})
}

// allowSlowerPace spares a cluster that kdrill did not start, and the processor beside a local one.
func (t *Tracker) allowSlowerPace(observer *observe.Observer, interval time.Duration) {
	if t.supervisor.Status().Attached != nil {
		observer.AllowQuiet()
		return
	}
	t.pace = idlePace{usual: interval, setInterval: observer.SetInterval, activeAt: time.Now()}
}

// read sends the recorded events to a channel, and then each new one.
func (t *Tracker) read(ctx context.Context, from int, recorded chan<- cluster.Event) {
	for e, err := range t.supervisor.Events(ctx, from) {
		if err != nil {
			t.log.Error("timeline", "err", err)
			return
		}
		select {
		case recorded <- e:
		case <-ctx.Done():
			return
		}
	}
}

// affectsCluster reports whether the cluster has to recover from a fault. It does not if the node was a writer or a relay.
func affectsCluster(fault admin.Event, node cluster.NodeStatus) bool {
	role := fault.Subject[:max(0, strings.LastIndexByte(fault.Subject, '-'))]
	return cluster.Role(role).Member() || node.Group != "" || fault.New == string(cluster.Mark)
}

// onEvent starts a clock for a fault, and sends all other events to the clocks.
func (t *Tracker) onEvent(e admin.Event) {
	t.events++
	t.pace.noteActivity(time.Now())
	switch e.Kind {
	case admin.KindDown:
		t.clocks, t.commits = nil, nil
	case admin.KindFault:
		t.startClock(e)
	case admin.KindLost, admin.KindTruncated:
		addLoss(t.clocks, e)
	case admin.KindRecovered:
		t.clocks = slices.DeleteFunc(t.clocks, func(c *Clock) bool { return e.Unmeasured() && c.Fault.Fault == e.Fault })
		for _, c := range t.clocks {
			if c.Fault.Fault == e.Fault && c.Open() {
				c.endAsRecorded(e.At, t.former(c))
			}
		}
	default:
		for _, c := range t.clocks {
			c.measured(e)
			if c.Open() {
				c.onEvent(e)
			}
		}
	}
	if e.Kind != admin.KindISR && slices.ContainsFunc(t.clocks, (*Clock).Open) { // clocks ask only for leaders
		t.timeline.Add(&e)
	}
	t.update()
}

// startClock gives a fault its clock. All other faults keep theirs.
func (t *Tracker) startClock(e admin.Event) {
	status := t.supervisor.Status()
	node, _ := status.Node(e.Subject)
	if !affectsCluster(e, node) && e.Subject != admin.Applications {
		return
	}
	if continueClock(t.clocks, e) >= 0 {
		return
	}

	t.countLeaders()
	t.rememberCauses()
	if !slices.ContainsFunc(t.clocks, (*Clock).Open) {
		t.timeline = outage.Timeline{}
	}

	before := t.last
	if before != nil && before.At.After(e.At) && e.Scope != stuckScope { // that is dated back from the snapshot which shows it
		before = nil
	}
	next := newClock(e, before, node)
	next.inheritConsumer(t.former(next))
	rolling := e.Turn > 0 && len(t.clocks) > 0 && isSameCommand(t.clocks[len(t.clocks)-1], next) // its clocks stay, to be summed up
	for _, c := range t.clocks {
		c.noteFault(next)
	}
	t.clocks = slices.DeleteFunc(t.clocks, func(c *Clock) bool { return !c.isCurrent() && (!rolling || c.Fault.HasSameTarget(e)) })
	t.clocks = append(t.clocks, next)
	t.watchCommits(next)
	t.countLeaders()
}

func (t *Tracker) onSnapshot(s *admin.Snapshot) {
	if s.Controller >= 0 && (t.last == nil || t.last.Controller < 0) {
		t.log.Info("controller seen", "controller", phrases.ControllerName(s), "epoch", s.ControllerEpoch)
	}
	if t.last == nil && s.OwnSession != 0 || t.last != nil && t.last.OwnSession != s.OwnSession {
		t.supervisor.Observes(s.OwnSession)
	}
	s = t.withGap(s)
	t.last = s
	if slices.ContainsFunc(t.clocks, (*Clock).Open) {
		t.pace.noteActivity(s.At)
	}
	t.pace.noteSnapshot(s)
	status := t.supervisor.Status()
	t.analyse(func() { t.advanceClocks(s, status) })
	if status.IsStarting(s.At) && health.Check(s).Impaired() { // a console or a command would continue these findings
		unjudged := *s
		unjudged.Judgement = admin.Judgement{}
		s = &unjudged
	}
	t.memory.add(recording.Moment{Snapshot: s, Status: &status})
}

func (t *Tracker) advanceClocks(s *admin.Snapshot, status cluster.Status) {
	missing := fault.Missing(&status)
	withoutAll := s.Without(missing...)
	var missed []*Clock // they have no times to show
	for _, c := range t.clocks {
		if !c.Open() || c.forApplications() {
			continue
		}
		node, _ := status.Node(c.Fault.Subject)
		if c.Gone > 0 && node.State == cluster.Exited && !s.Serves(c.Broker) { // the brokers of a dead rack share this snapshot
			c.onSnapshot(withoutAll, node)
		} else {
			c.onSnapshot(c.withoutOthers(s, missing), node)
		}
		c.checkIdle(withoutAll)
		c.checkBlocked(&status, withoutAll)
		if why := c.missed(s, &status); why != "" {
			c.OverAt, missed = s.At, append(missed, c)
			t.supervisor.Record(c.closingEvent(s.At, why))
		}
	}
	t.clocks = slices.DeleteFunc(t.clocks, func(c *Clock) bool { return slices.Contains(missed, c) })
	if more := fault.MissingIn(s, &status); len(more) > len(missing) { // the clocks follow a starting broker by themselves
		withoutAll = s.Without(more...)
	}
	t.recordSymptoms(s, &status)
	t.recordCommits(s)
	t.followOutages(s, withoutAll, &status)
	t.update()
}

// withoutOthers removes the other missing nodes, because they cannot take over.
func (c *Clock) withoutOthers(s *admin.Snapshot, missing []admin.Missing) *admin.Snapshot {
	uncounted := *s
	uncounted.Sum = nil // a clock needs no totals
	isOwn := func(m admin.Missing) bool { return m.ID == c.Broker && m.ID >= 0 }
	return uncounted.Without(slices.DeleteFunc(slices.Clone(missing), isOwn)...)
}

// update schedules the clocks for the supervisor, and the record of finished recoveries.
func (t *Tracker) update() {
	if t.settled == nil && slices.ContainsFunc(t.clocks, finished) {
		t.settled = time.After(settleTime)
	}
	if awaits := slices.ContainsFunc(t.clocks, awaitsReport); !awaits {
		t.overdue = nil
	} else if t.overdue == nil {
		t.overdue = time.After(reportTime)
	}
	if t.changed == nil && (len(t.clocks) > 0 || t.shown != nil || t.events > t.shownAfter) {
		t.changed = time.After(showEvery)
	}
}

// finished reports whether the recovery can be recorded.
func finished(c *Clock) bool {
	return c.Open() && c.Phase() == Recovered && !c.isStarting && !awaitsReport(c)
}

// awaitsReport reports whether a fault for applications is over, while one of them still waits as far as is known.
func awaitsReport(c *Clock) bool {
	return c.Open() && c.Phase() == Recovered && c.forApplications() && slices.ContainsFunc(c.Applications, Felt.Waits)
}

// show sends the clocks to the supervisor if they have changed.
func (t *Tracker) show() {
	t.changed = nil
	t.analyse(t.countLeaders)
	var now json.RawMessage
	if len(t.clocks) > 0 {
		var err error
		if now, err = json.Marshal(t.clocks); err != nil {
			t.log.Error("faults are not shown", "err", err)
			return
		}
	}
	if !bytes.Equal(now, t.shown) || t.events > t.shownAfter {
		t.shown, t.shownAfter = now, t.events
		t.supervisor.ShowFaults(now, t.events)
	}
}

// recordRecoveries records the recoveries from some faults.
func (t *Tracker) recordRecoveries(from func(*Clock) bool) {
	t.countLeaders()
	for _, c := range t.clocks {
		if from(c) {
			c.OverAt = c.Fault.At.Add(c.Took())
			if e, isMissing := c.unreadEvent(); isMissing {
				c.ReadStall = phrases.Stalled(admin.Event(e))
				t.supervisor.Record(e)
			}
			t.updateAnswers()
			own := *c
			own.Losses = c.lowerLimits()
			if len(Join(Overlapping(t.causes))) > 1 { // the applications may have waited because of another fault
				own.Applications = nil
			}
			e := c.closingEvent(c.OverAt, own.Summary(c.OverAt))
			e.New, e.Course = human.Seconds(c.Took()), c.Recap().String()
			if c.HasRebalanced() {
				e.Rebalance = c.Fault.Subject + " left"
			}
			t.supervisor.Record(e)
		}
	}
	t.update()
}

func (c *Clock) closingEvent(at time.Time, note string) cluster.Event {
	return cluster.Event{At: at, Kind: cluster.KindRecovered, Subject: c.Fault.Subject, Scope: c.Fault.Scope, Note: note}
}

// Clocks returns the open faults of a cluster and the latest recovery, the newest last.
func Clocks(status *cluster.Status) (clocks []Clock) {
	if status == nil || len(status.Faults) == 0 || json.Unmarshal(status.Faults, &clocks) != nil {
		return nil
	}
	for i := range clocks {
		stored.Migrate(1, &clocks[i], clockMigrations...)
	}
	return clocks
}
