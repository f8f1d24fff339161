// Package feed is what the console knows about the cluster: the present, and the earlier moments that the user can step through.
package feed

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/admin/health"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/background"
	"kdrill/tui/contract"
	"kdrill/tui/shared/traffic"
)

// Feed has the data of the screens, and follows the cluster.
type Feed struct {
	data contract.Data // what the screens show
	hold *hold         // nil while data follows the cluster
	now  time.Time     // the present, which passes during a hold, too

	seen      *admin.Snapshot // as the brokers describe the cluster
	missing   []admin.Missing // nodes that do not run, from the supervisor
	meters    meters
	ledger    recovery.Ledger // without a supervisor
	dismissed time.Time       // the user has dismissed the results from before

	openedGroup string          // the last one
	actions     []contract.Done // the action log
	// firstStatus is the status at the console's start, or nil. The first snapshot may arrive before the next one.
	firstStatus *cluster.Status
	// endsMeasurement is true while the console stops the measuring clients. That is no fault.
	endsMeasurement bool
	// otherAnswers is true while the cluster is unreachable because its addresses lead to another one.
	otherAnswers bool
	asksOther    func() bool
}

// Config has what a feed knows before the first snapshot.
type Config struct {
	Data        contract.Data   // the settings of the console
	FirstStatus *cluster.Status // of a local cluster, or nil
	// OtherAnswers reports whether an address of the cluster leads to another one. It may be nil.
	OtherAnswers func() bool
}

// New returns a feed without a snapshot.
func New(cfg Config) *Feed {
	f := &Feed{data: cfg.Data, firstStatus: cfg.FirstStatus, asksOther: cfg.OtherAnswers}
	f.meters = meters{fine: traffic.Meter{OfAllTopics: true}, coarse: traffic.Meter{OfAllTopics: true}}
	f.data.Rates = map[string][]float64{}
	f.data.Lags = map[string][]admin.LagPoint{}
	f.data.EarlierLags = map[string][]admin.LagPoint{}
	f.data.FindingCache = &contract.FindingCache{}
	return f
}

// Shown returns the data that the screens show.
func (f *Feed) Shown() *contract.Data { return &f.data }

// Now returns the present, which passes during a hold, too.
func (f *Feed) Now() time.Time { return f.now }

// OtherAnswers reports whether the cluster is unreachable because its addresses lead to another one.
func (f *Feed) OtherAnswers() bool { return f.otherAnswers }

// Actions returns the action log.
func (f *Feed) Actions() []contract.Done { return f.actions }

// BeginAction takes an action that the console has started.
func (f *Feed) BeginAction(a contract.Action) {
	if m, isMeasure := a.(contract.Measure); isMeasure {
		f.endsMeasurement = m.Stop
	}
}

// EndAction adds an action to the action log.
func (f *Feed) EndAction(done contract.Done) {
	if _, isMeasure := done.Action.(contract.Measure); isMeasure {
		f.endsMeasurement = false
	}
	f.actions = append(f.actions, done)
}

// SetTime sets the console's time, which never goes back.
func (f *Feed) SetTime(at time.Time) {
	if at.After(f.now) {
		f.now = at
	}
	if f.moment() != nil {
		return
	}

	f.data.Now = f.now
	if f.data.Facts.HasFaults() { // their times run
		conclude(&f.data)
	}
}

// IsPremature reports whether a first snapshot only shows that kdrill is still starting the cluster.
func (f *Feed) IsPremature(s *admin.Snapshot) bool {
	return f.seen == nil && cmp.Or(f.Newest().Status, f.firstStatus).IsStarting(s.At) && health.Check(s).Impaired()
}

// AddSnapshot takes a new snapshot.
func (f *Feed) AddSnapshot(s *admin.Snapshot) {
	f.otherAnswers = s.Problem != "" && f.asksOther != nil && f.asksOther()

	f.seen = s
	f.combine()
	f.observe(recovery.Evidence{Snapshot: s})
	d := f.Newest()
	analyse("the charts", func() {
		f.meters.addRates(d, d.Snapshot)
		addLags(d, s)
		addAssignments(d, s, f.openedGroup)
		addClientRates(d)
		addEarlierLags(d, s)
	}, func() {
		d.Rates = map[string][]float64{}
		d.Lags = map[string][]admin.LagPoint{}
		d.EarlierLags = map[string][]admin.LagPoint{}
	})
}

// AddStatus takes a new status of the supervisor.
func (f *Feed) AddStatus(s *cluster.Status) {
	before := f.Newest().Status
	f.Newest().Status = s
	f.readFailure(before, s)
	if !slices.Equal(fault.MissingIn(f.seen, s), f.missing) {
		f.combine()
		if d := f.Newest(); d.Snapshot != nil { // the last reading may only have waited for a broker that is now known to be dead
			analyse("the charts", func() { f.meters.addTraffic(d, d.Snapshot) }, func() { d.Traffic = nil })
		}
	}
}

// combine removes the nodes that do not run from the snapshot. The supervisor knows them long before the cluster notices.
func (f *Feed) combine() {
	if f.seen == nil {
		return
	}
	d := f.Newest()
	f.missing = fault.MissingIn(f.seen, d.Status)
	analyse("the states of the partitions", func() { judge(d, f.seen, f.missing) }, func() {
		d.Snapshot = f.seen
		d.Counted = f.seen
		d.Troubles = nil
		d.Health = health.Health{Level: health.Unjudged, Why: StoppedByBug}
	})
}

// StoppedByBug is the reason for an unknown health after a panic.
const StoppedByBug = "a bug in kdrill stopped some checks"

// judge sets the snapshot, its health and its findings from the same facts.
func judge(d *contract.Data, seen *admin.Snapshot, missing []admin.Missing) {
	before := cmp.Or(d.Snapshot, seen).Judgement
	d.SetSnapshot(seen.Without(missing...))
	if d.Snapshot != seen && !seen.Judgement.At.IsZero() {
		d.Snapshot.Judgement = findings.Judge(d.Snapshot, seen.Judgement)
		keepBeginnings(&d.Snapshot.Judgement, &before)
	}
}

// keepBeginnings dates the findings that only the supervisor's faults reveal. The observer's judgement lacks them, so they would be
// new in each snapshot.
func keepBeginnings(j, before *admin.Judgement) {
	fresh := map[string]*admin.Finding{}
	for i := range j.Findings {
		if f := &j.Findings[i]; f.Since.Equal(j.At) {
			fresh[f.Key()] = f
		}
	}
	if len(fresh) == 0 {
		return
	}
	for i := range before.Findings {
		was := &before.Findings[i]
		if f := fresh[was.Key()]; f != nil && was.Since.Before(f.Since) {
			f.SetBeginning(was.Beginning())
		}
	}
}

// The number of events that the console keeps. The file of the timeline has all of them.
const (
	keptEvents             = 5000
	keptEventsPerPartition = 5 // enough for the loss and the return of a rack
	mostKeptEvents         = 100_000
)

// AddEvents takes new events.
func (f *Feed) AddEvents(events []admin.Event) {
	d := f.Newest()
	all := append(d.Events, events...) // screens hold shorter slices of the same array, which this does not overwrite
	kept := keptEvents
	if d.Snapshot != nil {
		kept = min(max(kept, keptEventsPerPartition*d.Snapshot.PartitionCount()), mostKeptEvents)
	}
	if len(all) > kept {
		all = append([]admin.Event(nil), all[len(all)-kept*4/5:]...)
	}
	d.Events = all

	evidence := make([]recovery.Evidence, len(events))
	for i := range events {
		evidence[i].Event = &events[i]
	}
	f.observe(evidence...)
}

// MayLack reports whether the supervisor may have seen a new leader or ISR before the console. Without ZooKeeper, each of them polls.
func (f *Feed) MayLack(events []admin.Event) bool {
	d := f.Newest()
	if d.Status == nil || d.Status.Attached != nil || d.Snapshot == nil || d.Snapshot.Mode != admin.ModeKRaft {
		return false
	}
	return slices.ContainsFunc(events, func(e admin.Event) bool {
		return e.Kind() == admin.KindISR || e.Kind() == admin.KindLeader || e.Kind() == admin.KindOffline
	})
}

// analyse runs an analysis of the console's data. If it panics, reset makes its results unknown.
func analyse(part string, analysis, reset func()) {
	if background.Contain(part, analysis) != nil {
		reset()
	}
}

// Origin returns the original if the cluster is a copy, and otherwise nil.
func (f *Feed) Origin() *cluster.Origin {
	if f.data.Status == nil {
		return nil
	}
	return f.data.Status.CopyOf
}
