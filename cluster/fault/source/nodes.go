package source

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// nodes follows the processes and the links of nodes by their events, and their membership by events and readings.
//
// A killed broker is Dead until it is started, and Unregistered from the end of its session until it has registered again. From its
// start, it is also CatchingUp, until a reading shows it in all ISRs. Each other state is followed by CatchingUp in the same way.
type nodes struct {
	// before has the last snapshot before the trouble of a node's part began. It is missing if there was none.
	before map[part]*admin.Snapshot
	// silent has the brokers whose fault is only that they do not answer.
	silent map[string]bool
}

// part is a node's process, or another part of it with a fault, such as one link.
type part struct{ node, scope string }

func (p part) in(state failure.State) key { return key{p.node, p.scope, state} }

func (p part) span(state failure.State, from failure.Time) failure.Span {
	return failure.Span{Subject: failure.Subject{Name: p.node, Scope: p.scope}, State: state, From: from}
}

// IsMember reports whether a name is that of a broker, a controller or a ZooKeeper node.
func IsMember(node string) bool {
	return cluster.Role(node[:max(0, strings.LastIndexByte(node, '-'))]).Member()
}

// impairments has the states in which a node keeps running.
var impairments = []failure.State{failure.CutOff, failure.Slow, failure.DiskFull, failure.NotFetching, failure.Faulty}

// ImpairmentOf returns the state that the event of a fault announces, or "" if the events of the process will show it.
func ImpairmentOf(e *admin.Event) failure.State {
	switch verb := cluster.VerbOf(*e); {
	case verb == cluster.PauseReplication, e.Scope == StuckScope:
		return failure.NotFetching
	case verb == cluster.Cut:
		return failure.CutOff
	case verb == cluster.Fill:
		return failure.DiskFull
	case verb == cluster.Mark, e.Subject == admin.Applications:
		return failure.Faulty
	case fault.Of(verb).KeepsRunning:
		return failure.Slow
	}
	return ""
}

func (n *nodes) init() {
	if n.before == nil {
		n.before, n.silent = map[part]*admin.Snapshot{}, map[string]bool{}
	}
}

func (n *nodes) addEvent(l *list, e *admin.Event, last *admin.Snapshot) {
	p, at := part{e.Subject, e.Scope}, failure.At(e.At)
	switch e.Kind() {
	case admin.KindFault:
		n.addFault(l, e, last)
	case admin.KindPaused:
		n.begin(l, p, failure.Paused, at, last)
	case admin.KindExit:
		l.end(p.in(failure.Paused), at)
		if !IsMember(p.node) {
			endImpairmentsOf(l, p.node, at)
		}
		n.begin(l, p, failure.Dead, at, last)
	case admin.KindStarted:
		release(l, p, at, failure.Dead)
	case admin.KindResumed:
		release(l, p, at, failure.Paused, failure.Faulty)
	case admin.KindHealed:
		release(l, p, at, impairments...)
	case admin.KindSession:
		n.unregister(l, p, observedAt(e, last), last)
	case admin.KindLeader, admin.KindOffline:
		n.addElection(l, e, last)
	case admin.KindJoined:
		register(l, p, observedAt(e, last))
	case admin.KindRecovered: // another process has seen the readings
		endTrouble(l, p, e)
	}
}

// addElection notes the end of a session that no reading may show: a restarted broker registers as soon as its old process is given up.
func (n *nodes) addElection(l *list, e *admin.Event, last *admin.Snapshot) {
	p := part{node: e.Former()}
	if l.open(p.in(failure.CatchingUp)) == nil {
		return
	}
	if dead := l.last(p.in(failure.Dead)); dead != nil && dead.Begin().Before(e.At) && !hasLeftSince(l, p.node, dead.Begin()) {
		n.unregister(l, p, observedAt(e, last), last)
	}
}

// observedAt returns the time of an observer's event. A poll, or the first reading after a gap, only shows its upper limit.
func observedAt(e *admin.Event, last *admin.Snapshot) failure.Time {
	if e.AtKind == admin.Before || last != nil && !last.Watching {
		return failure.Between(readingOf(last), e.At)
	}
	return failure.At(e.At)
}

// endTrouble takes the end of a fault. Without a measured recovery, no event has shown when the process of a member ran again.
func endTrouble(l *list, p part, end *admin.Event) {
	for _, state := range append([]failure.State{failure.CatchingUp, failure.Unregistered}, impairments...) {
		l.end(p.in(state), failure.At(end.At))
	}
	for _, state := range []failure.State{failure.Dead, failure.Paused} {
		if s := l.open(p.in(state)); s != nil && end.Unmeasured() && IsMember(p.node) && s.Begin().Before(end.At) {
			l.close(s, failure.Between(s.Begin(), end.At))
		}
	}
}

// addFault begins an impairment. A fault also ends the impairment and the catching up from an earlier one of the same part.
func (n *nodes) addFault(l *list, e *admin.Event, last *admin.Snapshot) {
	p, at, state := part{e.Subject, e.Scope}, failure.At(e.At), ImpairmentOf(e)
	for _, earlier := range append([]failure.State{failure.CatchingUp}, impairments...) {
		if s := l.open(p.in(earlier)); s != nil && s.Begin().Before(e.At) && p.node != admin.Applications {
			l.close(s, at)
		}
	}
	n.init()
	n.silent[p.node] = IsSymptom(e) && e.Faulted().Text == Silent
	if state == "" {
		return
	}

	if earlier := l.last(p.in(state)); earlier != nil && earlier.Begin().Before(e.At) && earlier.To.Moment().After(e.At) {
		at = earlier.To // a mark can be dated back into an earlier fault
	}
	n.begin(l, p, state, at, last)
	if cluster.VerbOf(*e) == cluster.Reset { // it needs no healing
		release(l, p, at, state)
	}
}

// begin puts a node into a state. A catching up ends with that, and begins again after it.
func (n *nodes) begin(l *list, p part, state failure.State, from failure.Time, last *admin.Snapshot) {
	isCalm := !isTroubled(l, p)
	if !l.begin(p.span(state, from)) {
		return
	}
	if state != failure.Unregistered {
		l.end(p.in(failure.CatchingUp), from)
	}

	n.init()
	if isCalm {
		n.before[p] = last
	}
}

func isTroubled(l *list, p part) bool {
	return slices.ContainsFunc(l.spans, func(s failure.Span) bool {
		return s.IsOpen() && s.Name == p.node && s.Scope == p.scope && s.Wait == nil
	})
}

// release ends some states of a node, and lets it catch up. Only members of the cluster need time for that.
func release(l *list, p part, at failure.Time, states ...failure.State) {
	for _, state := range states {
		if !l.end(p.in(state), at) {
			continue
		}
		l.end(p.in(failure.NothingToFetch), at)
		l.begin(p.span(failure.CatchingUp, at))
		if !IsMember(p.node) {
			l.end(p.in(failure.CatchingUp), at)
		}
	}
}

func endImpairmentsOf(l *list, node string, at failure.Time) {
	l.eachOpen(func(s failure.Span) {
		if s.Name == node {
			release(l, part{node, s.Scope}, at, s.State)
		}
	}, impairments...)
}

// unregister notes that the cluster has given a broker up. An event knows the time better than the reading that came first.
func (n *nodes) unregister(l *list, p part, from failure.Time, last *admin.Snapshot) {
	if hasRegisteredAfter(l, p, from.Moment()) {
		return
	}
	if s := l.open(p.in(failure.Unregistered)); s != nil && from.Moment().Before(s.Begin()) {
		s.From, l.hasChanged = from, true
	}
	n.begin(l, p, failure.Unregistered, from, last)
}

// register notes a new registration. It proves that the old one had ended, also if no reading has shown that.
func register(l *list, p part, at failure.Time) {
	trouble := latestHarm(l, p.node)
	if trouble != nil && trouble.Begin().Before(at.Moment()) && !hasLeftSince(l, p.node, trouble.Begin()) {
		l.begin(p.span(failure.Unregistered, failure.Between(trouble.Begin(), at.Moment())))
	}
	if !l.end(p.in(failure.Unregistered), at) {
		return
	}

	l.end(p.in(failure.Faulty), at)
	if !isTroubled(l, p) {
		l.begin(p.span(failure.CatchingUp, at))
	}
}

func hasRegisteredAfter(l *list, p part, at time.Time) bool {
	absence := p.in(failure.Unregistered)
	return slices.ContainsFunc(l.spans, func(s failure.Span) bool { return keyOf(&s) == absence && s.To.Moment().After(at) })
}

// latestHarm returns the last span in which a node had a fault, or nil.
func latestHarm(l *list, node string) *failure.Span {
	return l.spans.Of(node).In(failure.Harmed...).Last()
}

func (n *nodes) forget(l *list) {
	for p := range n.before {
		if !isTroubled(l, p) {
			delete(n.before, p)
		}
	}
}
