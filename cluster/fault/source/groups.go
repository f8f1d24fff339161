package source

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// groups finds the groups that make no commit, and the partitions whose consumer has failed.
//
// Kafka reports no time of a commit, so the source compares the offsets of two readings. A group whose coordinator fails can certainly
// not commit. For any other group, only an unusual silence is evidence.
type groups struct {
	commits map[string]commits
	members map[string][]string // the member ids of each failed consumer
	waiting map[string]bool     // the groups whose clients report that they get no records
}

type commits struct {
	pulse
	// awaitsFailover is true until the first reading from a new coordinator, which may show a commit from just before the fault.
	awaitsFailover bool
}

func (g *groups) init() {
	if g.commits == nil {
		*g = groups{commits: map[string]commits{}, members: map[string][]string{}, waiting: map[string]bool{}}
	}
}

func (g *groups) addEvent(l *list, e *admin.Event, last *admin.Snapshot, status *cluster.Status) (news []admin.Event) {
	g.init()
	switch e.Kind() {
	case admin.KindReadStall:
		g.waiting[e.Subject] = e.Waited().IsOpen && !e.OfApplication()
	case admin.KindRecovered:
		endNoReader(l, e.Subject, failure.At(e.At))
	case admin.KindFault:
		if node, _ := status.Node(e.Subject); node.Group != "" && cluster.VerbOf(*e).Silences() {
			g.loseMember(l, e, node.Group, last)
		}
		isRecent := last != nil && last.At.Sub(e.At) <= time.Second
		if e.Broker() >= 0 && isRecent && e.Scope != StuckScope && fault.CourseOfEvent(*e) != fault.KeepsMembership {
			return g.loseCoordinator(l, e, last)
		}
	}
	return nil
}

// loseCoordinator begins a span for each busy group of a broker.
func (g *groups) loseCoordinator(l *list, e *admin.Event, last *admin.Snapshot) (news []admin.Event) {
	for i := range last.Groups {
		group := &last.Groups[i]
		hasWork := group.PerSecond > 0 || group.Lag > 0 && group.MemberCount() != 0
		if group.Coordinator != e.Broker() || !hasWork {
			continue
		}

		c := g.commits[group.ID]
		c.awaitsFailover = true
		g.commits[group.ID] = c
		if l.begin(noCommit(group, e.At, e.Subject)) {
			news = append(news, admin.Event{At: e.At, Subject: group.ID, Detail: admin.CommitsPaused{Coordinator: e.Subject, IsOpen: true}})
		}
	}
	return news
}

func noCommit(g *admin.Group, from time.Time, coordinator ...string) failure.Span {
	s := failure.Span{Subject: failure.Subject{Name: g.ID}, State: failure.NoCommit, From: failure.At(from), Nodes: coordinator}
	for i := range g.Partitions {
		s.Partitions = append(s.Partitions, g.Partitions[i].At())
	}
	return s
}

func (g *groups) addReading(l *list, r reading) (news []admin.Event) {
	g.init()
	if len(g.commits) > 2*len(r.seen.Groups) && !r.seen.GroupsAt.IsZero() {
		g.forgetDeleted(l, r.seen)
	}

	for i := range r.seen.Groups {
		if group := &r.seen.Groups[i]; group.Error == "" && len(group.Partitions) > 0 && group.At.After(g.commits[group.ID].readAt) {
			news = append(news, g.followCommits(l, r, group)...)
		}
	}
	l.eachOpen(func(s failure.Span) { g.followMember(l, r, &s) }, failure.NoReader)
	return news
}

func (g *groups) forgetDeleted(l *list, s *admin.Snapshot) {
	for name := range g.commits {
		if _, exists := s.Group(name); !exists && l.open(key{name: name, state: failure.NoCommit}) == nil {
			delete(g.commits, name)
		}
	}
}

// followCommits takes a new reading of a group.
func (g *groups) followCommits(l *list, r reading, group *admin.Group) []admin.Event {
	var sum int64
	for i := range group.Partitions {
		sum += group.Partitions[i].Committed
	}

	before := g.commits[group.ID]
	now := before
	if before.awaitsFailover {
		now.value = sum
		now.awaitsFailover = !hasFailedOver(l, r, group)
	}
	hasCommitted := sum != now.value && !before.readAt.IsZero()
	now.pulse = now.next(sum, group.At)
	g.commits[group.ID] = now

	if now.isSilent() && !before.isSilent() {
		l.begin(noCommit(group, now.grewAt))
	}
	if !hasCommitted {
		return nil
	}
	s := l.open(key{name: group.ID, state: failure.NoCommit})
	if s == nil || !l.end(keyOf(s), failure.Between(before.readAt, group.At)) || len(s.Nodes) == 0 {
		return nil
	}
	took := group.At.Sub(s.Begin()).Round(time.Millisecond)
	return []admin.Event{{At: group.At, Subject: group.ID, Detail: admin.CommitsPaused{Coordinator: s.Nodes[0], For: took}}}
}

// hasFailedOver reports whether a reading comes from another coordinator than the failed one, or from that one after its return.
func hasFailedOver(l *list, r reading, group *admin.Group) bool {
	s := l.open(key{name: group.ID, state: failure.NoCommit})
	if s == nil || len(s.Nodes) == 0 {
		return true
	}
	return group.At.After(s.Begin()) && (admin.NodeName(group.Coordinator) != s.Nodes[0] || r.running.Serves(group.Coordinator))
}

// A consumer that is killed or paused does not leave its group. Its partitions wait until the group coordinator ends its session, and
// gives them to other members. Its name is its client id.

func (g *groups) loseMember(l *list, e *admin.Event, group string, last *admin.Snapshot) {
	s := failure.Span{Subject: failure.Subject{Name: group, Scope: e.Subject}, State: failure.NoReader, From: failure.At(e.At)}
	s.Nodes = []string{e.Subject}
	if earlier := l.open(keyOf(&s)); earlier != nil && earlier.Begin().Before(e.At) {
		s.Partitions = earlier.Partitions
		l.close(earlier, s.From)
	} else {
		delete(g.members, e.Subject)
	}
	if l.begin(s) && last != nil {
		g.findMember(l, l.open(keyOf(&s)), last)
	}
}

// findMember looks up the member ids and the partitions of a failed consumer.
func (g *groups) findMember(l *list, s *failure.Span, snapshot *admin.Snapshot) {
	group, exists := snapshot.Group(s.Name)
	var ids []string
	var assigned []admin.TopicPartition
	for i := 0; exists && i < len(group.Members); i++ {
		if m := &group.Members[i]; m.ClientID == s.Scope {
			ids, assigned = append(ids, m.ID), append(assigned, m.Partitions()...)
		}
	}

	if len(g.members[s.Scope]) == 0 {
		g.members[s.Scope] = ids
	}
	if len(assigned) > len(s.Partitions) {
		s.Partitions, l.hasChanged = assigned, true
	}
}

// followMember looks whether the group still counts on a failed consumer, and whether its partitions are read again.
func (g *groups) followMember(l *list, r reading, s *failure.Span) {
	consumer := part{node: s.Scope}
	node, isSupervised := r.status.Node(consumer.node)
	group, exists := r.seen.Group(s.Name)
	if !exists && !isSupervised && r.seen.GroupsAt.After(s.Begin()) { // its clients were removed
		endNoReader(l, consumer.node, failure.Between(s.Begin(), r.seen.At))
	}
	if !exists || group.Error != "" || group.At.Before(s.Begin()) {
		return
	}

	now := failure.Between(failure.Later(s.Begin(), r.groupReadBefore(s.Name)), r.seen.At)
	isRunning := node.State == cluster.Serving && node.Since.After(s.Begin())
	isDropped := l.open(consumer.in(failure.Unregistered)) != nil
	if !isDropped && (len(g.members[consumer.node]) == 0 || len(s.Partitions) == 0 && !isRunning) {
		g.findMember(l, l.open(keyOf(s)), r.seen)
	}
	if !slices.ContainsFunc(group.Members, func(m admin.Member) bool { return slices.Contains(g.members[consumer.node], m.ID) }) {
		isDropped = true
		l.begin(consumer.span(failure.Unregistered, now))
	}

	isResumed := isRunning && node.Started.Before(s.Begin())
	switch isRead := group.State == "Stable" && len(group.Members) > 0 && !g.waiting[s.Name]; {
	case isRead && isDropped:
		endNoReader(l, consumer.node, now)
	case isRead && isResumed: // it has kept its partitions
		endNoReader(l, consumer.node, failure.At(node.Since))
	}
}

// groupReadBefore returns the time of the previous reading of a group, or zero.
func (r reading) groupReadBefore(name string) time.Time {
	if r.before != nil {
		if group, exists := r.before.Group(name); exists {
			return group.At
		}
	}
	return time.Time{}
}

func endNoReader(l *list, consumer string, at failure.Time) {
	l.eachOpen(func(s failure.Span) {
		if s.Scope == consumer && l.end(keyOf(&s), at) {
			l.end(key{name: consumer, state: failure.Unregistered}, at)
		}
	}, failure.NoReader)
}
