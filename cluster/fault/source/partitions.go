package source

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster"
)

// partitions turns the conditions of partitions into spans. If no snapshot shows a failover, its election events create the span.
type partitions struct {
	states
	hindsight hindsight
	paused    []string // the nodes in the last status

	downSince    map[string]time.Time // of the brokers whose process has ended or is paused
	offlineSince map[string]time.Time // of partitions
	elections    []run                // from events, with one partition each

	hasChanged bool
}

// states is the result of some readings. It is a value: a further reading leaves its runs unchanged.
type states struct {
	runs     []run // a partition is in at most one at a time
	readAt   time.Time
	last     *admin.Snapshot
	troubles health.Troubles // of last
}

// run is a span of partitions, with what further readings need to continue or to correct it.
type run struct {
	Condition  admin.Condition
	From, To   time.Time // To is zero while it lasts
	Partitions []admin.TopicPartition
	Node       string   // that caused the condition, if the state names one
	Causes     []string // all brokers that it lacks or waits for; see [admin.States.Causes]

	// If only a reading dates From or To, these have the reading before it.
	fromDoubt, toDoubt doubt

	// These are copied from [admin.PartitionState].
	IsPassing, IsOfCut, IsOfPause bool
	IfDead                        admin.Condition

	isBusy bool // the partitions were written when that pause began
}

// doubt is what is known about the earliest time of a change. Its zero value means that the time is exact.
type doubt struct {
	isPolled bool
	earliest time.Time // zero before the first reading
}

func (d doubt) until(at time.Time) failure.Time {
	if d.isPolled {
		return failure.Between(d.earliest, at)
	}
	return failure.At(at)
}

func (r *run) IsOpen() bool { return r.To.IsZero() }

func (r *run) span() failure.Span {
	s := failure.Span{
		Subject: failure.Subject{Partitions: r.Partitions}, State: failure.State(r.Condition), Nodes: r.Causes,
		From: r.fromDoubt.until(r.From), To: r.toDoubt.until(r.To), IsTransient: r.IsPassing, IsSuspect: r.IsOfCut || r.IsOfPause,
	}
	if len(s.Nodes) == 0 && r.Node != "" {
		s.Nodes = []string{r.Node}
	}
	return s
}

func (p *partitions) spans() (all failure.Spans) {
	for i := range p.runs {
		all = append(all, p.runs[i].span())
	}
	for i := range p.elections {
		if e := &p.elections[i]; !p.hasSeenFailure(e.Node, e.From) { // a later reading may have shown it after all
			all = append(all, e.span())
		}
	}
	return all
}

// hasSeenFailure reports whether a reading has shown partitions that failed for lack of a broker in the moment after a time.
func (p *partitions) hasSeenFailure(broker string, at time.Time) bool {
	return slices.ContainsFunc(p.runs, func(r run) bool {
		isThen := r.From.Sub(at) < time.Second && (r.IsOpen() || r.To.After(at))
		return isThen && r.Condition.Fails() && (r.Node == broker || slices.Contains(r.Causes, broker))
	})
}

// addEvent notes for how long the partitions of a dead or paused broker have had no leader.
func (p *partitions) addEvent(e *admin.Event) {
	const handover = 300 * time.Millisecond
	if p.downSince == nil {
		p.downSince, p.offlineSince = map[string]time.Time{}, map[string]time.Time{}
	}

	at, _ := admin.ParsePartition(e.Subject)
	switch e.Kind() {
	case admin.KindExit, admin.KindPaused:
		if e.Broker() >= 0 {
			p.downSince[e.Subject] = cmp.Or(p.downSince[e.Subject], e.At)
		}
	case admin.KindJoined, admin.KindResumed:
		delete(p.downSince, e.Subject)
	case admin.KindLeader, admin.KindOffline:
		p.endElections(e.At, func(r *run) bool { return r.Partitions[0] == at && e.Kind() == admin.KindLeader })
		since := p.downSince[e.Former()]
		delete(p.offlineSince, e.Subject)
		if e.Kind() == admin.KindOffline && !since.IsZero() {
			p.offlineSince[e.Subject] = since
		}
		if since.IsZero() || at.IsInternal() || e.At.Sub(since) < handover || p.hasSeenFailure(e.Former(), since) {
			return
		}

		r := run{Condition: admin.AwaitsElection, From: since, Partitions: []admin.TopicPartition{at}, Node: e.Former(), IsPassing: true}
		if e.Kind() == admin.KindLeader {
			r.To = e.At
		}
		if e.AtKind == admin.Before {
			r.toDoubt = doubt{true, since}
		}
		p.elections, p.hasChanged = append(p.elections, r), true
	}
}

func (p *partitions) leaderlessSince(election *admin.Event) time.Time {
	return cmp.Or(p.offlineSince[election.Subject], p.downSince[election.Former()])
}

func (p *partitions) endElections(at time.Time, matches func(*run) bool) {
	for i := range p.elections {
		if r := &p.elections[i]; r.IsOpen() && matches(r) {
			r.To, p.hasChanged = at, true
		}
	}
}

// addReading takes the next snapshot. The status dates the return of a paused node, which leaves no trace in the cluster.
func (p *partitions) addReading(r reading) {
	before := p.runs
	p.states = p.hindsight.revise(p.states, r.seen, r.status)
	p.endElections(r.seen.At, func(*run) bool { return true })

	now := r.seen.At
	var paused []string
	for _, n := range r.status.Nodes {
		hasServed := n.State == cluster.Serving && r.seen.At.Sub(n.Since) > admin.Polled
		if hasServed && n.Since.After(p.downSince[n.Name]) { // an event was missed
			delete(p.downSince, n.Name)
		}
		if n.State == cluster.Paused {
			paused = append(paused, n.Name)
		} else if slices.Contains(p.paused, n.Name) && n.Since.Before(now) {
			now = n.Since
		}
	}
	p.paused = paused

	when := doubt{true, slices.MinFunc([]time.Time{p.readAt, cmp.Or(readingOf(p.last), p.readAt)}, time.Time.Compare)}
	if now.Before(r.seen.At) {
		now, when = afterChanges(r.counted, now), doubt{}
	}
	p.states = p.with(r.counted, r.troubles, now, when)
	p.hasChanged = p.hasChanged || len(before) != len(p.runs) || len(before) > 0 && &before[0] != &p.runs[0]
}

// afterChanges moves a time behind the latest change of a leader or an ISR. A late snapshot shows more than the return of a paused node.
func afterChanges(s *admin.Snapshot, at time.Time) time.Time {
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if changed := t.Partitions[i].ChangedAt; changed.After(at) && changed.Before(s.At) {
				at = changed
			}
		}
	}
	return at
}

func (p *partitions) forget(isNeeded func(*failure.Span) bool) {
	isOld := func(r run) bool { return !r.IsOpen() && !isNeeded(new(r.span())) }
	if slices.ContainsFunc(p.runs, isOld) {
		p.runs = slices.DeleteFunc(slices.Clone(p.runs), isOld)
	}
	p.elections = slices.DeleteFunc(p.elections, isOld)
}

func (p *partitions) restore(spans failure.Spans, readAt time.Time) {
	p.readAt = readAt
	doubtOf := func(t failure.Time) doubt { return doubt{!t.Earliest.Equal(t.Latest), t.Earliest} }
	for _, s := range spans {
		p.runs = append(p.runs, run{
			Condition: admin.Condition(s.State), From: s.Begin(), To: s.To.Moment(), fromDoubt: doubtOf(s.From), toDoubt: doubtOf(s.To),
			Partitions: s.Partitions, Causes: s.Nodes, IsPassing: s.IsTransient, IsOfCut: s.IsSuspect,
		})
	}
}
