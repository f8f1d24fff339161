package recovery

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/fault/source"
	"kdrill/cluster/measure"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
)

// Tracker observes a cluster for its supervisor, and runs a [Ledger]. It records the events and the moments, and stores the records of
// the faults. It continues where a supervisor that died has stopped. Its state belongs to the goroutine of Run.
type Tracker struct {
	supervisor Supervisor
	log        *slog.Logger
	now        func() time.Time // by which recoveries settle
	ledger     Ledger
	memory     memory
	pace       idlePace
	gap        admin.Gap // the latest one that the timeline has
	stopLogs   func()    // stops reading the logs of brokers, nil if nothing reads them

	events   int              // of the timeline that the ledger has got
	shown    cluster.Status   // has only the faults that the supervisor has
	saved    failure.Failure  // the source of those
	nextShow time.Time        // the earliest time for the next ones
	changed  <-chan time.Time // fires then if there is news, nil otherwise
}

// Supervisor is the part of a supervisor that a tracker uses.
type Supervisor interface {
	Status() cluster.Status
	Record(admin.Event)
	Observes(session int64)
	ShowFaults(faults []failure.Fault, spans json.RawMessage, at time.Time, events int)
	EarlierEvents() (first, end int)
	Interrupted() bool
	Events(ctx context.Context, from int) iter.Seq2[admin.Event, error]
	Log(ctx context.Context, node string, lines int, follow bool) iter.Seq2[string, error]
}

// showEvery is the least time between two updates of the supervisor, because thousands of partitions may change at once.
const showEvery = 50 * time.Millisecond

// NewTracker returns a tracker for a supervisor that serves.
func NewTracker(supervisor Supervisor, log *slog.Logger) *Tracker {
	return &Tracker{supervisor: supervisor, log: log, now: time.Now}
}

// Run tracks the cluster until ctx ends. It logs errors and never ends the supervisor.
func (t *Tracker) Run(ctx context.Context) {
	defer func() {
		t.events = math.MaxInt // no status waits for this tracker any more
		t.show()
	}()
	dir := t.supervisor.Status().Directory
	t.memory = memory{log: t.log, dir: dir, writer: recording.NewWriter(filepath.Join(dir, recording.Folder))}
	defer t.memory.writer.Close()
	t.analyse(func() { t.resume(ctx, dir) })

	observer, ended := t.startObserver(ctx, dir)
	recorded, first := make(chan admin.Event), t.events
	background.Go(func() { t.read(ctx, first, recorded) })
	t.followClients(ctx)
	newBugs := background.Watch()
	var wanted demand
	for {
		t.recordBugs(newBugs())
		var settled <-chan time.Time
		if due := t.ledger.Due(); !due.IsZero() {
			settled = time.After(time.Until(due))
		}

		select {
		case e := <-observer.Events():
			t.recordObserved(e)
		case s := <-observer.Snapshots():
			t.onSnapshot(s)
		case e := <-recorded:
			t.events++
			t.pace.noteActivity(time.Now())
			t.update(Evidence{Event: &e})
			continue
		case <-settled:
			t.update(Evidence{})
			continue
		case <-t.changed:
			t.show()
		case <-ended:
			return
		}
		wanted = t.steer(ctx, observer, wanted)
	}
}

// resume continues the failure of the last supervisor.
func (t *Tracker) resume(ctx context.Context, dir string) {
	first, end := t.supervisor.EarlierEvents()
	t.events = end
	last := recording.LatestMoment(dir).At()
	if events := t.earlierEvents(ctx, first, end); len(events) > 0 {
		archive := recording.Of(dir)
		defer archive.Close()

		status := t.supervisor.Status()
		f := latest(archive, events, time.Time{})
		last = failure.Later(last, f.AsOf)
		if f.IsOpen() || last.Sub(f.End()) < followedFor { // the recording shows that nothing has changed since the file was written
			f.AsOf = last
		}
		t.ledger.Resume(f, events, &status)
	}
	if t.supervisor.Interrupted() {
		t.recordGap(admin.Gap{From: last, To: t.now()}, "its process had ended")
	}
	t.show()
}

func (t *Tracker) earlierEvents(ctx context.Context, first, end int) (all []admin.Event) {
	if first >= end {
		return nil
	}
	for e, err := range t.supervisor.Events(ctx, first) {
		if err != nil {
			t.log.Error("timeline", "err", err)
			break
		}
		if all = append(all, e); len(all) == end-first {
			break
		}
	}
	return all
}

func (t *Tracker) startObserver(ctx context.Context, dir string) (*observe.Observer, <-chan struct{}) {
	cfg := fault.Observed(t.supervisor.Status())
	if cfg.Local {
		cfg.Identity = nil // the tracker only reads, and the cluster gets a new id if all its disks are emptied
	}
	cfg.Log = t.log
	cfg.KeepsRunning = true
	observer := observe.New(cfg)
	t.allowSlowerPace(observer, cfg.WithDefaults().Interval)
	observer.SetInterest(demand{}.interest())
	observer.Judge(func() *admin.Snapshot { return recording.Latest(dir) }) // continue after a supervisor that died

	ended := make(chan struct{})
	background.Go(func() {
		defer close(ended)
		if err := observer.Run(ctx); err != nil && ctx.Err() == nil {
			t.log.Error("nothing observes the cluster", "err", err)
		}
	})
	return observer, ended
}

// demand is what the open faults need from the observer.
type demand struct {
	exactTimes, quickEnds bool
	links                 []cluster.Link // only the next snapshot dates a cut or its repair
}

func (d demand) interest() interests.Interest {
	return interests.Interest{Groups: true, AllOffsets: true, LogDirs: true, ExactTimes: d.exactTimes, QuickEnds: d.quickEnds}
}

// steer gives the observer what the supervisor and the ledger know, unless news are waiting.
func (t *Tracker) steer(ctx context.Context, observer *observe.Observer, before demand) demand {
	if t.changed != nil {
		return before
	}

	l, status, now := &t.ledger, t.supervisor.Status(), time.Now()
	observer.SetEnsemble(status.ZooKeeper)
	observer.SetStoppedWriters(status.StoppedWriters)
	observer.SetFaults(OrderedFaults(status))
	if len(l.faults.open()) > 0 {
		observer.NoteUse()
	}
	t.readLogs(ctx, slices.ContainsFunc(failure.TargetsOf(l.faults), func(t *failure.Target) bool {
		return t.Event.Broker() >= 0 && !t.IsOfFollower && (t.IsOpen() || now.Sub(t.End.At) < failure.RevisedFor)
	}))

	d := demand{links: status.Links}
	d.exactTimes = slices.ContainsFunc(l.faults.open(), func(t *failure.Target) bool { return expectsChange(l.sources.OfOthers(), t) })
	d.quickEnds = status.Attached == nil && l.isCounting(now)
	if d.exactTimes != before.exactTimes || d.quickEnds != before.quickEnds || !slices.Equal(d.links, before.links) {
		observer.SetInterest(d.interest())
	}
	return d
}

// expectsChange reports whether the cluster will soon notice that a node is gone, or that it is back.
func expectsChange(spans failure.Spans, t *failure.Target) bool {
	hasLeft := func(node string) bool {
		return len(spans.Of(node).In(failure.Unregistered).During(t.Event.At, time.Time{})) > 0
	}
	own := spans.Of(t.Node()).Open()
	isReturning := len(own.In(failure.CatchingUp)) > 0
	switch {
	case t.Event.Scope == source.StuckScope || !impact.IsOfCluster(t) && t.Group == "":
		return false
	case t.Event.Broker() >= 0:
		return !hasLeft(t.Node()) || isReturning && len(own.In(failure.Unregistered)) > 0
	}
	mayLeave := func(peer string) bool { return !t.IsUndone && admin.ParseBroker(peer) >= 0 && !hasLeft(peer) }
	return isReturning || len(spans.In(failure.Electing).Open()) > 0 || slices.ContainsFunc(t.Peers, mayLeave)
}

// isCounting reports whether a young fault of a small cluster stops writes, so that frequent readings of the ends are worth their cost.
func (l *Ledger) isCounting(now time.Time) bool {
	const young, beginning = time.Minute, 5 * time.Second
	if len(l.faults) == 0 || l.sources.Last() == nil || l.sources.Last().Large() {
		return false
	}

	targets := failure.TargetsOf(l.faults)
	age := now.Sub(targets[len(targets)-1].Event.At)
	isStopped := l.sources.HasTrouble() || len(l.sources.OfOthers().In(failure.NoRecords).Open()) > 0 || l.hasWaitingClient()
	return len(l.faults.open()) > 0 && age < beginning || age < young && isStopped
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
func (t *Tracker) read(ctx context.Context, from int, recorded chan<- admin.Event) {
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

// recordObserved puts an event of the observer on the timeline, from which the ledger gets it.
func (t *Tracker) recordObserved(e admin.Event) {
	all := []admin.Event{e}
	t.analyse(func() { all = t.ledger.Explain(e, new(t.supervisor.Status())) })
	for _, one := range all {
		t.supervisor.Record(one)
	}
}

// update gives evidence to the ledger, and schedules its result for the supervisor.
func (t *Tracker) update(e Evidence) {
	e.Status, e.Now = cmp.Or(e.Status, new(t.supervisor.Status())), t.now()
	t.analyse(func() {
		for _, news := range t.ledger.Update(e) {
			t.supervisor.Record(news)
		}
	})
	if t.changed == nil {
		t.changed = time.After(time.Until(t.nextShow))
	}
}

func (t *Tracker) onSnapshot(s *admin.Snapshot) {
	last := t.ledger.sources.Last()
	if s.Controller >= 0 && (last == nil || last.Controller < 0) {
		t.log.Info("controller seen", "controller", phrases.ControllerName(s), "epoch", s.ControllerEpoch)
	}
	if last == nil && s.OwnSession != 0 || last != nil && last.OwnSession != s.OwnSession {
		t.supervisor.Observes(s.OwnSession)
	}
	s = t.withGap(s)
	if len(t.ledger.faults.open()) > 0 {
		t.pace.noteActivity(s.At)
	}
	t.pace.noteSnapshot(s)

	status := t.supervisor.Status()
	t.update(Evidence{Snapshot: s, Status: &status})
	t.recordLossesOnDisks(&status, last, s)
	if t.ledger.isStale && len(t.ledger.faults) > 0 { // a file may be lost, and the moments then date the spans
		t.memory.noteChange(s.At)
	}
	if !time.Now().Before(t.nextShow) {
		t.show()
	}

	if status.IsStarting(s.At) && health.Check(s).Impaired() { // a console or a command would continue these findings
		unjudged := *s
		unjudged.Judgement = admin.Judgement{}
		s = &unjudged
	}
	t.memory.add(recording.Moment{Snapshot: s, Status: &status})
}

// show stores the records, and then sends them to the supervisor. So a command finds the faults of a status in the files.
func (t *Tracker) show() {
	began := time.Now()
	t.changed = nil
	t.analyse(func() {
		f, changed := t.ledger.Failure(), t.ledger.Ended()
		var err error
		t.shown.FaultsAt = f.AsOf
		if !f.IsSame(t.saved) || t.events == math.MaxInt {
			t.saved, changed, err = f, append(changed, f), Publish(f, &t.shown)
		}
		for _, one := range slices.DeleteFunc(changed, failure.Failure.IsZero) {
			err = errors.Join(err, t.memory.save(one))
		}
		if err != nil {
			t.log.Error("the record of a fault is not stored", "err", err)
		}
	})
	t.supervisor.ShowFaults(t.shown.LatestFaults, t.shown.Spans, t.shown.FaultsAt, t.events)

	const busyShare = 5 // the failure of a dead rack is large
	t.nextShow = began.Add(max(showEvery, busyShare*time.Since(began)))
}
