package tui

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/admin/outage"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/tui/contract"
)

// feed is what the console knows about the cluster.
type feed struct {
	data contract.Data // what the screens show
	hold *hold         // nil while data follows the cluster
	now  time.Time     // the present, which passes during a hold, too

	seen      *admin.Snapshot // as the brokers describe the cluster
	missing   []admin.Missing // nodes that do not run, from the supervisor
	stopwatch stopwatch
	meters    meters
	outages   fault.Outages // its history is that of the newest data
	// backlogUntil is the time until which a change may be older than its snapshot, because the console was held up.
	backlogUntil time.Time
	// unseenUntil is the end of the last time without snapshots, zero once the recording was asked for the outages in it.
	unseenUntil time.Time
	openedGroup string          // the last one
	actions     []contract.Done // the action log
	// firstStatus is the status at the console's start, or nil. The first snapshot may arrive before the next one.
	firstStatus *cluster.Status
	// endsMeasurement is true while the console stops the measuring clients. That is no fault.
	endsMeasurement bool
	// otherAnswers is true while the cluster is unreachable because its addresses lead to another one.
	otherAnswers bool
}

func newFeed(cfg Config, columns int) *feed {
	f := &feed{firstStatus: cfg.FirstStatus, data: contract.Data{
		Interval: cfg.Interval, Access: access(cfg), Page: 15, Columns: columns, Flags: cfg.Flags, Services: cfg.Services,
		Rates: map[string][]float64{}, Lags: map[string][]admin.LagPoint{}, EarlierLags: map[string][]admin.LagPoint{},
		FindingCache: &contract.FindingCache{}, SharedMutes: cfg.SharedMutes, AddFlags: cfg.AddFlags,
	}}
	if cfg.Mutes != nil {
		f.data.Muted = cfg.Mutes.Muted(cfg.Cluster)
	}
	return f
}

// setTime sets the console's time, which never goes back.
func (f *feed) setTime(at time.Time) {
	if at.After(f.now) {
		f.now = at
	}
	if f.moment() == nil {
		f.data.Now = f.now
	}
}

// isPremature reports whether a first snapshot only shows that kdrill is still starting the cluster.
func (f *feed) isPremature(s *admin.Snapshot) bool {
	return f.seen == nil && cmp.Or(f.newest().Status, f.firstStatus).IsStarting(s.At) && admin.Check(s).Impaired()
}

func (f *feed) addSnapshot(s *admin.Snapshot) {
	const longestPause = 10 * time.Second
	if f.seen == nil || s.At.Sub(f.seen.At) > longestPause+f.data.Interval {
		f.unseenUntil = s.At
	}
	if usual := f.data.Interval + time.Second; f.seen != nil && s.At.Sub(f.seen.At) > usual {
		f.backlogUntil = s.At.Add(usual)
	}
	f.seen = s
	f.combine()
	d := f.newest()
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

func (f *feed) addStatus(s *cluster.Status) {
	if f.newest().Status == nil {
		f.stopwatch.clocks = nil // they came from events, and the supervisor has the same faults
	}
	clocks := recovery.Clocks(s)
	f.newest().Status = s
	f.newest().Published = f.newest().Published.With(clocks)
	if f.recorded() == nil {
		f.stopwatch.clocks = recovery.Remember(f.stopwatch.clocks, clocks)
	}
	if !slices.Equal(fault.MissingIn(f.seen, s), f.missing) {
		f.combine()
		if d := f.newest(); d.Snapshot != nil { // the last reading may only have waited for a broker that is now known to be dead
			analyse("the charts", func() { f.meters.addTraffic(d, d.Snapshot) }, func() { d.Traffic = nil })
		}
	}
}

// combine removes the nodes that do not run from the snapshot. The supervisor knows them long before the cluster notices.
func (f *feed) combine() {
	if f.seen == nil {
		return
	}
	d := f.newest()
	f.missing = fault.MissingIn(f.seen, d.Status)
	before := d.Outages
	analyse("the history of outages", func() {
		judge(d, f.seen, f.missing)
		f.outages.History = before
		f.outages.AddJudged(f.seen, d.Counted, d.Troubles, d.Status, f.now)
		d.Outages = f.outages.History
		if d.Status == nil {
			f.stopwatch.symptoms.Add(f.seen)
		}
	}, func() {
		d.Outages = outage.History{}
		d.Snapshot = f.seen
		d.Counted = f.seen
		d.Troubles = nil
		d.Health = admin.Health{Level: admin.Unjudged, Why: stoppedByBug}
	})
	if f.seen.At.Before(f.backlogUntil) && !d.Outages.HasSameSpans(before) {
		f.unseenUntil = f.seen.At
	}
}

const stoppedByBug = "a bug in kdrill stopped some checks"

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
			f.Since = was.Since
		}
	}
}

// The number of events that the console keeps. The file of the timeline has all of them.
const (
	keptEvents             = 5000
	keptEventsPerPartition = 5 // enough for the loss and the return of a rack
	mostKeptEvents         = 100_000
)

func (f *feed) addEvents(events []admin.Event) {
	d := f.newest()
	all := append(d.Events, events...) // screens hold shorter slices of the same array, which this does not overwrite
	kept := keptEvents
	if d.Snapshot != nil {
		kept = min(max(kept, keptEventsPerPartition*d.Snapshot.PartitionCount()), mostKeptEvents)
	}
	if len(all) > kept {
		all = append([]admin.Event(nil), all[len(all)-kept*4/5:]...)
	}
	d.Events = all
}

// mayLack reports whether the supervisor may have seen a new leader or ISR before the console. Without ZooKeeper, each of them polls.
func (f *feed) mayLack(events []admin.Event) bool {
	d := f.newest()
	if d.Status == nil || d.Status.Attached != nil || d.Snapshot == nil || d.Snapshot.Mode != admin.ModeKRaft {
		return false
	}
	return slices.ContainsFunc(events, func(e admin.Event) bool {
		return e.Kind == admin.KindISR || e.Kind == admin.KindLeader || e.Kind == admin.KindOffline
	})
}
