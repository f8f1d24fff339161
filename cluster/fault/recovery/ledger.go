package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/outage"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// Evidence is one thing that a ledger learns: an event, a snapshot, or only that time has passed.
type Evidence struct {
	Event    *admin.Event
	Snapshot *admin.Snapshot
	Status   *cluster.Status // nil without a supervisor
	// Now lets a recovery settle, and dates nothing. It is zero for a recording, whose events have the recoveries.
	Now time.Time
}

// Ledger writes the records of faults. Its zero value has seen nothing.
type Ledger struct {
	last      *admin.Snapshot
	asOf      time.Time
	outages   fault.Outages
	flows     flows
	symptomAt time.Time // when it last reported one as a fault

	// These belong to the latest story.
	clocks      []*Clock // the newest last
	waits       clientWaits
	commits     []*commitWatch
	groupEvents []admin.Event
	noQuorum    []Period
	isFinished  bool // it follows the cluster no longer

	told         Story          // by the last call of [Ledger.Story]
	shared       outage.History // from which its shares are
	hasNewEvents bool

	ended []Story       // see [Ledger.Ended]
	news  []admin.Event // of the running update
}

const (
	// settleTime is how long the events of a snapshot may follow it.
	settleTime = 100 * time.Millisecond
	// reportTime is how long the record of a fault for applications waits until they work again. Most clients retry within a second or
	// two, and the proxy is asked twice a second.
	reportTime = 5 * time.Second
	// RevisedFor is how long after a recovery a loss may still be found.
	RevisedFor = 5 * time.Second
	// followedFor is how long after a recovery clients and groups may still show its effects.
	followedFor = time.Minute
	// maxRecords limits a story in which one fault stays open while many others end.
	maxRecords = 32
)

// unsupervised is the status of a cluster whose nodes kdrill does not know.
var unsupervised = &cluster.Status{Attached: &cluster.Attached{}}

// Update takes the next evidence. It returns the events that follow from it, such as a recovery. The caller adds them to the timeline,
// and passes them back like all others.
func (l *Ledger) Update(e Evidence) []admin.Event {
	status := cmp.Or(e.Status, unsupervised)
	l.news = nil
	if e.Event != nil {
		l.addEvent(*e.Event, status)
	}
	if e.Snapshot != nil {
		l.addSnapshot(e.Snapshot, status)
	}
	if !e.Now.IsZero() {
		l.settle(e.Now)
	}
	return l.news
}

// Outages returns the states of the partitions, also outside of faults.
func (l *Ledger) Outages() outage.History { return l.outages.History }

// Ended returns the stories that have ended since the last call, the oldest first. They are final.
func (l *Ledger) Ended() (all []Story) {
	all, l.ended = l.ended, nil
	return all
}

func (l *Ledger) report(e admin.Event) { l.news = append(l.news, e) }

func (l *Ledger) hasOpenFault() bool { return slices.ContainsFunc(l.clocks, (*Clock).Open) }

func (l *Ledger) addEvent(e admin.Event, status *cluster.Status) {
	l.hasNewEvents = true
	if l.last == nil {
		l.asOf = later(l.asOf, e.At)
	}
	if e.Kind == admin.KindFault {
		l.startClock(e, status)
	}
	if !l.isFinished && len(l.clocks) > 0 && (e.Kind == admin.KindGroup || e.Kind == admin.KindCommit) {
		l.groupEvents = append(l.groupEvents, e)
	}
	l.waits.add(&e, len(l.clocks) > 0 && !l.isFinished)

	switch e.Kind {
	case admin.KindFault:
	case admin.KindDown:
		for _, c := range l.clocks {
			c.abandon(e.At, "the cluster was taken down")
		}
		l.endStory()
	case admin.KindLost, admin.KindTruncated:
		addLoss(l.clocks, e)
	case admin.KindRecovered:
		for _, c := range l.clocks {
			c.endAsRecorded(e)
		}
	default:
		l.addEffect(e)
	}
}

func (l *Ledger) addEffect(e admin.Event) {
	for _, c := range l.clocks {
		c.measured(e)
		if c.Open() {
			c.onEvent(e)
			c.followLeader(e, l.isDown)
		}
	}
}

// isDown reports whether the process of a broker is known to be dead or paused.
func (l *Ledger) isDown(broker int32) bool {
	return slices.ContainsFunc(l.clocks, func(c *Clock) bool {
		return c.Broker == broker && c.Open() && c.away() && c.Started == 0 && max(c.Exited, c.halted) > 0
	})
}

// startClock gives a fault its clock. All other faults keep theirs.
func (l *Ledger) startClock(e admin.Event, status *cluster.Status) {
	if continueClock(l.clocks, e) {
		return
	}

	before := l.last
	if before != nil && before.At.After(e.At) && e.Scope != stuckScope { // that is dated back from the snapshot which shows it
		before = nil
	}
	node, _ := status.Node(e.Subject)
	next := newClock(e, before, node)
	switch records := l.records(); {
	case len(records) == 0, records[len(records)-1].isContinuedIn(next):
	case !l.overlapsWith(e.At):
		l.endStory()
	case len(records) >= maxRecords:
		l.endRecovered()
	}

	for _, c := range l.clocks {
		c.noteFault(next)
	}
	l.clocks, l.isFinished = append(l.clocks, next), false
	l.watchCommits(next)
}

func (l *Ledger) records() []Record {
	clocks := make([]Clock, len(l.clocks))
	for i, c := range l.clocks {
		c.countLeaders()
		clocks[i] = *c
	}
	return Join(clocks)
}

// overlapsWith reports whether the faults of the story, or their effects on clients, last until a time.
func (l *Ledger) overlapsWith(at time.Time) bool {
	return slices.ContainsFunc(l.clocks, func(c *Clock) bool {
		return c.isCurrent() || c.OverAt.After(at) || l.waits.isOpen() && at.Sub(c.OverAt) < followedFor
	})
}

// endStory makes room for the next one. What is still open in it has lasted at least until now.
func (l *Ledger) endStory() {
	if len(l.clocks) > 0 && !l.isFinished {
		l.told = l.tell(true)
	}
	if len(l.clocks) > 0 {
		l.ended = append(l.ended, l.told)
	}

	end := l.told.End()
	l.waits = clientWaits{open: slices.DeleteFunc(l.waits.open, func(e admin.Event) bool { return waits.Of(e).From.Before(end) })}
	l.clocks, l.commits, l.groupEvents, l.told = nil, nil, nil, Story{}
	l.flows.standstills = nil
	l.noQuorum = slices.DeleteFunc(l.noQuorum, func(p Period) bool { return !p.To.IsZero() })
}

// endRecovered moves the records that cannot change into a story of their own, with their outages and waits.
func (l *Ledger) endRecovered() {
	story := l.Story()
	isCurrent := func(r *Record) bool {
		return slices.ContainsFunc(l.clocks, func(c *Clock) bool { return c.isCurrent() && r.Includes(c) })
	}
	over, current := story.Where(func(r *Record) bool { return !isCurrent(r) }), story.Where(isCurrent)
	if over.IsZero() {
		return
	}

	var spans []outage.Span
	l.waits.ended = nil
	for i := range current.Records {
		spans = append(spans, current.Records[i].Outages.Spans...)
		l.waits.keep(current.Records[i].Waits)
	}
	l.outages = fault.Outages{History: l.outages.Keeping(func(s *outage.Span) bool {
		isSame := func(own outage.Span) bool { return own.Condition == s.Condition && own.To.Equal(s.To) }
		return s.IsOpen() || slices.ContainsFunc(spans, isSame)
	})}
	l.clocks = slices.DeleteFunc(l.clocks, func(c *Clock) bool { return slices.ContainsFunc(over.Clocks(), c.isSame) })
	l.ended, l.told = append(l.ended, over), Story{}
}

func (l *Ledger) addSnapshot(s *admin.Snapshot, status *cluster.Status) {
	missing := fault.Missing(status)
	without := s.Without(missing...)
	for _, c := range l.clocks {
		if c.Open() && !c.needsNoRecovery() {
			l.advance(c, s, without, status)
		}
	}
	if more := fault.MissingIn(s, status); len(more) > len(missing) { // the clocks follow a starting broker by themselves
		without = s.Without(more...)
	}

	l.last = s
	l.outages.Add(s, without, status)
	l.asOf = l.outages.To
	l.flows.add(without, status, l.clocks)
	l.followQuorum(without)
	l.reportSymptoms(s, status)
	l.reportCommits(s)
}

// advance gives a snapshot to an open clock. without lacks the nodes that do not run.
func (l *Ledger) advance(c *Clock, s, without *admin.Snapshot, status *cluster.Status) {
	node, _ := status.Node(c.Fault.Subject)
	own := without // the brokers of a dead rack share this snapshot
	if c.Gone == 0 || node.State != cluster.Exited || s.Serves(c.Broker) {
		own = c.withoutOthers(s, fault.Missing(status))
	}
	c.onSnapshot(own, node)
	c.checkLeaders(own)
	c.checkIdle(without)
	c.checkBlocked(status, without)
	if why := c.missed(s, status); why != "" {
		c.abandon(s.At, why)
		l.report(c.closingEvent(s.At, why))
	}
}

// withoutOthers removes the other missing nodes, because they cannot take over.
func (c *Clock) withoutOthers(s *admin.Snapshot, missing []admin.Missing) *admin.Snapshot {
	uncounted := *s
	uncounted.Sum = nil // a clock needs no totals
	isOwn := func(m admin.Missing) bool { return m.ID == c.Broker && m.ID >= 0 }
	return uncounted.Without(slices.DeleteFunc(missing, isOwn)...)
}

// followQuorum notes the times in which nothing can fail over. One begins with the fault that a reading shows a moment later.
func (l *Ledger) followQuorum(s *admin.Snapshot) {
	const shownWithin = 3 * time.Second
	n := len(l.noQuorum)
	wasLost := n > 0 && l.noQuorum[n-1].To.IsZero()
	switch isLost := s.Failover().State == admin.FailoverLost; {
	case wasLost && !isLost:
		l.noQuorum[n-1].To = s.At
	case isLost && !wasLost:
		lost := Period{From: s.At}
		for _, c := range l.clocks {
			if c.Open() && c.Broker < 0 && s.At.Sub(c.Fault.At).Abs() < shownWithin {
				lost.From = c.Fault.At
			}
		}
		l.noQuorum = append(l.noQuorum[max(n-maxRecords, 0):], lost)
	}
}

// Due returns when an update without further evidence would end a fault, or zero.
func (l *Ledger) Due() (due time.Time) {
	for _, c := range l.clocks {
		if at := c.due(); !at.IsZero() && (due.IsZero() || at.Before(due)) {
			due = at
		}
	}
	return due
}

// due returns when the recovery can be recorded, or zero. A fault for applications is over when they work again.
func (c *Clock) due() time.Time {
	switch {
	case !c.Open() || c.recoveredSince.IsZero():
		return time.Time{}
	case c.forApplications() && slices.ContainsFunc(c.Applications, Felt.Waits):
		return c.recoveredSince.Add(reportTime)
	}
	return c.recoveredSince.Add(settleTime)
}

// settle ends the faults whose recovery has lasted.
func (l *Ledger) settle(now time.Time) {
	for _, c := range l.clocks {
		if c.Phase() != Recovered || c.isStarting {
			c.recoveredSince = time.Time{}
			continue
		}
		c.recoveredSince = cmp.Or(c.recoveredSince, now)
		if due := c.due(); !due.IsZero() && !now.Before(due) {
			l.reportRecovery(c)
		}
	}
}

func (l *Ledger) reportRecovery(c *Clock) {
	c.countLeaders()
	c.OverAt = c.Fault.At.Add(c.Took())
	if e, isMissing := c.unreadEvent(); isMissing {
		c.ReadStall = phrases.Stalled(e)
		l.report(e)
	}

	story := l.Story()
	own := story.Where(func(r *Record) bool { return r.Includes(c) }).Records[0]
	own = own.OfNode(slices.IndexFunc(own.Clocks, c.isSame))
	own.Losses, own.Waits = c.lowerLimits(), nil // a client may report a longer one
	if len(story.Records) > 1 {                  // the applications may have waited because of another fault
		own.Applications = nil
	}

	e := c.closingEvent(c.OverAt, own.Summary())
	e.New, e.Course = human.Seconds(c.Took()), own.Course(own.AsOf).Long()
	if c.HasRebalanced() {
		e.Rebalance = c.Fault.Subject + " left"
	}
	l.report(e)
}

func (c *Clock) closingEvent(at time.Time, note string) admin.Event {
	return admin.Event{At: at, Kind: admin.KindRecovered, Subject: c.Fault.Subject, Scope: c.Fault.Scope, Note: note}
}

// abandon ends an open fault whose recovery nothing will measure.
func (c *Clock) abandon(at time.Time, why string) {
	if c.Open() {
		c.OverAt, c.Abandoned = later(at, c.Fault.At), why
	}
}

// endAsRecorded takes a recovery that a drill or an earlier supervisor has recorded.
func (c *Clock) endAsRecorded(e admin.Event) {
	switch {
	case !c.Open() || c.Fault.Fault != e.Fault || c.Fault.Subject != e.Subject:
	case e.Unmeasured():
		c.abandon(e.At, e.Note)
	default:
		c.countLeaders()
		c.OverAt = e.At
		c.completeReturn()
	}
}

// completeReturn dates the return of a node that is no broker, if only the end of its recovery is known. Both are the same moment.
func (c *Clock) completeReturn() {
	hasRecovered := !c.Open() && !c.IsReplaced && c.Abandoned == ""
	if hasRecovered && c.Broker < 0 && !c.needsNoRecovery() && c.Returned == 0 {
		c.Returned = c.OverAt.Sub(c.Fault.At)
	}
}
