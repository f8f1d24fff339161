package findings

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/findings/rules"
)

type kinds = []admin.FindingKind

// relation states when one finding explains another.
type relation struct {
	causes, effects kinds
	isSameSubject   bool
	holds           func(g *graph, cause, effect *rules.Signal) bool // nil for always
}

var (
	sickBroker     = kinds{admin.Damaged, admin.Down, admin.Flapping, admin.Isolated, admin.Slow}
	stoppingBroker = kinds{admin.Damaged, admin.Down, admin.Isolated}
	waitingGroup   = kinds{admin.Stuck, admin.Unconsumed, admin.Behind, admin.Restless, admin.Rebalancing}
	delayedWork    = kinds{admin.Refused, admin.Behind, admin.Restless, admin.Rebalancing}
	stoppedWork    = append(kinds{admin.Offline, admin.Refused, admin.Hanging, admin.Silent, admin.Unmoved}, waitingGroup...)
)

// relations lists the causes of each kind of effect, the most convincing first.
var relations = []relation{
	{causes: kinds{admin.Unreachable}, effects: kinds{admin.Down}, holds: (*graph).hidesBroker},
	{causes: sickBroker, effects: sickBroker, isSameSubject: true, holds: (*graph).isWorse},
	{causes: sickBroker, effects: sickBroker, holds: (*graph).hasOnlySickPeers},
	{causes: sickBroker, effects: kinds{admin.Skewed}, holds: (*graph).mayHaveShedLeaders},

	{causes: kinds{admin.Fragile}, effects: kinds{admin.Refused}, isSameSubject: true, holds: (*graph).reaches},
	{causes: stoppingBroker, effects: stoppedWork, holds: (*graph).reaches},
	{causes: kinds{admin.Flapping, admin.Slow}, effects: delayedWork, holds: (*graph).reaches},
	{causes: sickBroker, effects: append(kinds{admin.Aborted}, stoppedWork...), holds: (*graph).harmsSeveralGroups},
	{causes: kinds{admin.Refused}, effects: kinds{admin.Silent}, isSameSubject: true},
	{causes: kinds{admin.Truncated}, effects: kinds{admin.Rewound}, holds: (*graph).reaches},
	{causes: sickBroker, effects: kinds{admin.Rewound}, holds: (*graph).makesRepeat},

	{causes: kinds{admin.Truncated, admin.Failed, admin.Idle}, effects: waitingGroup, holds: (*graph).namesGroup},
	{causes: kinds{admin.Hanging}, effects: kinds{admin.Stuck}, holds: (*graph).namesGroup},
	{causes: kinds{admin.Denied}, effects: waitingGroup, isSameSubject: true, holds: (*graph).namesGroup},
	{causes: kinds{admin.Rebalancing}, effects: kinds{admin.Stuck, admin.Behind}, isSameSubject: true},
	{causes: kinds{admin.Limited}, effects: kinds{admin.Stuck, admin.Behind}, isSameSubject: true, holds: (*graph).namesGroup},
	{causes: kinds{admin.Stuck}, effects: kinds{admin.Unconsumed}, isSameSubject: true, holds: (*graph).isIdle},
	{causes: kinds{admin.Stuck, admin.Unconsumed}, effects: kinds{admin.Behind}, isSameSubject: true},
	{causes: kinds{admin.Restless}, effects: kinds{admin.Unconsumed}, isSameSubject: true, holds: (*graph).isIdle},
	{causes: kinds{admin.Restless}, effects: kinds{admin.Behind}, isSameSubject: true, holds: (*graph).namesGroup},
	{causes: kinds{admin.Rewound}, effects: kinds{admin.Behind}, isSameSubject: true, holds: (*graph).beganTogether},
}

// graph has the findings of a snapshot, and the cause of each effect.
type graph struct {
	s        *admin.Snapshot
	judgedAt time.Time
	byKey    map[key]*rules.Signal
	byKind   map[admin.FindingKind][]*rules.Signal
	causes   map[*rules.Signal]*rules.Signal

	dependents map[*rules.Signal][]*rules.Signal // see [graph.dependentsOf]
}

// relate names the first cause of each effect. That cause is as urgent as its effects, and has the only remedy.
// judgedAt is the time of the judgement before, or zero.
func relate(s *admin.Snapshot, all []*rules.Signal, judgedAt time.Time) {
	g := &graph{
		s: s, judgedAt: judgedAt, byKey: make(map[key]*rules.Signal, len(all)), byKind: map[admin.FindingKind][]*rules.Signal{},
		causes: map[*rules.Signal]*rules.Signal{}, dependents: map[*rules.Signal][]*rules.Signal{},
	}
	for _, signal := range all {
		g.byKey[keyOf(&signal.Finding)] = signal
		g.byKind[signal.Kind] = append(g.byKind[signal.Kind], signal)
	}
	for _, effect := range all {
		if cause := g.findCause(effect); cause != nil {
			g.causes[effect] = cause
		}
	}
	for _, effect := range all {
		effect.CausedBy = ""
		effect.RepeatsCause = false
		if cause := g.root(effect); cause != effect {
			explain(cause, effect)
		}
	}
	g.escalateSharedCauses(all)
	for _, loss := range g.byKind[admin.Losing] { // it stays beside the reason for the wait, because its advice differs
		for _, kind := range waitingGroup {
			wait := g.byKey[key{kind, loss.Subject}]
			loss.Urgent = loss.Urgent || wait != nil && wait.Urgent && wait.Stopped
		}
	}
}

// escalateSharedCauses makes a broker urgent if several groups have stopped because of it. Each of them alone might only pause.
func (g *graph) escalateSharedCauses(all []*rules.Signal) {
	stopped := map[*rules.Signal]string{}
	for _, effect := range all {
		cause := g.root(effect)
		if !effect.Stopped || !effect.Kind.OfGroup() || cause.Kind.Subject() != admin.OfBroker {
			continue
		}
		stopped[cause] = cmp.Or(stopped[cause], effect.Subject)
		cause.Urgent = cause.Urgent || stopped[cause] != effect.Subject
	}
}

func explain(cause, effect *rules.Signal) {
	cause.Urgent = cause.Urgent || effect.Urgent
	cause.Stopped = cause.Stopped || effect.Stopped
	effect.CausedBy = cause.Key()
	effect.Remedy = ""
	if cause.Kind.Subject() == admin.OfBroker { // no habit of the application is needed to explain it
		effect.Excuse = ""
		effect.Gap = ""
	}
	effect.Advice = "First fix its cause, the problem of " + cause.Subject + "."
	effect.RepeatsCause = effect.Subject == cause.Subject && !effect.Urgent
}

func (g *graph) root(signal *rules.Signal) *rules.Signal {
	for g.causes[signal] != nil {
		signal = g.causes[signal]
	}
	return signal
}

func (g *graph) findCause(effect *rules.Signal) *rules.Signal {
	kind, subject, _ := strings.Cut(effect.CausedBy, ":") // a finding that cannot be checked again keeps its cause
	if cause := g.byKey[key{admin.FindingKind(kind), subject}]; cause != nil && g.root(cause) != effect {
		return cause
	}
	for _, r := range relations {
		for _, cause := range g.candidates(r, effect) {
			if (r.holds == nil || r.holds(g, cause, effect)) && g.root(cause) != effect {
				return cause
			}
		}
	}
	return nil
}

func (g *graph) candidates(r relation, effect *rules.Signal) (all []*rules.Signal) {
	if !slices.Contains(r.effects, effect.Kind) {
		return nil
	}
	for _, kind := range r.causes {
		if !r.isSameSubject {
			all = append(all, g.byKind[kind]...)
		} else if cause := g.byKey[key{kind, effect.Subject}]; cause != nil {
			all = append(all, cause)
		}
	}
	return all
}

func (*graph) isWorse(cause, effect *rules.Signal) bool {
	return slices.Index(sickBroker, cause.Kind) < slices.Index(sickBroker, effect.Kind)
}

func (g *graph) hidesBroker(cause, effect *rules.Signal) bool {
	isSilent := func(b admin.Broker) bool { return admin.NodeName(b.ID) == effect.Subject && g.s.IsSilent(b.ID) }
	return cause.Subject == rules.Addresses && slices.ContainsFunc(g.s.Brokers, isSilent)
}

// hasOnlySickPeers reports whether the brokers at the other ends of the effect's failing links all have findings.
func (g *graph) hasOnlySickPeers(cause, effect *rules.Signal) bool {
	isPeer := false
	for _, id := range effect.Reach.Peers {
		peer := admin.NodeName(id)
		isPeer = isPeer || peer == cause.Subject
		if !slices.ContainsFunc(sickBroker, func(kind admin.FindingKind) bool { return g.byKey[key{kind, peer}] != nil }) {
			return false
		}
	}
	return isPeer
}

// mayHaveShedLeaders keeps an election from returning leaders to a sick broker.
func (*graph) mayHaveShedLeaders(cause, effect *rules.Signal) bool {
	return effect.Subject == rules.Leaders && (cause.Kind != admin.Down || !effect.Since.Before(cause.Since))
}

func (*graph) namesGroup(cause, effect *rules.Signal) bool {
	return slices.Contains(cause.Reach.Groups, effect.Subject)
}

// isIdle reports whether a group has no members, or only those that have returned without a commit.
func (g *graph) isIdle(_, effect *rules.Signal) bool {
	group, found := g.s.Group(effect.Subject)
	return found && (len(group.Members) == 0 || group.History.ActiveAt.Before(group.At))
}

func (*graph) beganTogether(cause, effect *rules.Signal) bool {
	return effect.Since.Sub(cause.Since).Abs() <= noticedWithin
}

// noticedWithin is how much later than its effects a cause may be noticed.
const noticedWithin = time.Minute

// reaches reports whether a finding concerns the partitions or coordinators of a cause. One that began earlier has another cause.
// A group that a broker stops cannot work in any case, so it is enough that the broker may have failed first.
func (g *graph) reaches(cause, effect *rules.Signal) bool {
	isBlocked := effect.Kind.OfGroup() && slices.Contains(stoppingBroker, cause.Kind)
	return (beganAfter(cause, effect) || isBlocked && g.mayBeOlder(cause, effect)) && g.dependsOn(cause, effect)
}

func beganAfter(cause, effect *rules.Signal) bool {
	return !effect.Since.Before(cause.Since.Add(-noticedWithin))
}

// mayBeOlder reports whether a cause may have begun before an effect, although it was noticed later. Kafka's logs date the trouble of a
// group, but that of a broker may have begun at any time since the judgement before, or before the observation.
func (g *graph) mayBeOlder(cause, effect *rules.Signal) bool {
	isNew := cause.Since.After(g.judgedAt) && effect.Since.After(g.judgedAt.Add(-noticedWithin))
	wasThere := cause.Since.Sub(g.s.Observed).Abs() < noticedWithin
	return isNew || wasThere || effect.FormerCause == cause.Key()
}

// harmsSeveralGroups reports whether a finding began together with those of several groups that depend on a broker. A slow broker
// stops no single group for certain, and it is not the cause if nearly all its groups work.
func (g *graph) harmsSeveralGroups(cause, effect *rules.Signal) bool {
	const minFailing, workingPerFailing = 2, 3
	if !beganAfter(cause, effect) && !g.mayBeOlder(cause, effect) || !g.dependsOn(cause, effect) {
		return false
	}
	var failing, working int
	for _, dependent := range g.dependentsOf(cause) {
		if dependent == nil {
			working++
		} else if g.beganTogether(dependent, effect) {
			failing++
		}
	}
	return failing >= minFailing && failing*workingPerFailing >= working
}

// makesRepeat reports whether a group went back while a broker harmed it. After a commit has timed out, a member begins again at the
// commit before.
func (g *graph) makesRepeat(cause, effect *rules.Signal) bool {
	wait := g.waitOf(effect.Subject)
	return wait != nil && effect.Since.After(wait.Since) && g.harmsSeveralGroups(cause, wait)
}

// waitOf returns a finding about the waiting records of a group, or nil.
func (g *graph) waitOf(group string) (wait *rules.Signal) {
	for _, kind := range waitingGroup {
		wait = cmp.Or(wait, g.byKey[key{kind, group}])
	}
	return wait
}

// dependentsOf returns a finding for each group that waits and depends on a cause, and nil for each such group that commits.
func (g *graph) dependentsOf(cause *rules.Signal) []*rules.Signal {
	all, isKnown := g.dependents[cause]
	for i := 0; i < len(g.s.Groups) && !isKnown; i++ {
		group := &g.s.Groups[i]
		wait := g.waitOf(group.ID)
		commits := slices.ContainsFunc(group.Partitions, func(p admin.GroupLag) bool { return p.Rhythm.Fresh })
		if wait != nil && g.dependsOn(cause, wait) || wait == nil && commits && cause.Reach.AffectsGroup(group) {
			all = append(all, wait)
		}
	}
	g.dependents[cause] = all
	return all
}

// dependsOn reports whether a finding concerns the partitions or coordinators of a cause.
func (g *graph) dependsOn(cause, effect *rules.Signal) bool {
	reach := &cause.Reach
	isAffected := effect.Record != nil && reach.Partitions[effect.Record.TopicPartition]
	if !effect.Kind.OfGroup() {
		return isAffected || effect.Record == nil && g.reachesTopic(reach, effect.Subject)
	}
	group, found := g.s.Group(effect.Subject)
	switch {
	case !found, len(group.Members) == 0 && !isJob(group) && effect.Kind != admin.Rewound: // it waits for nothing
		return false
	case effect.Record != nil:
		return isAffected || reach.Coordinators[group.Coordinator]
	}
	return reach.AffectsGroup(group)
}

// isJob reports whether a group was seen to work without members, or in regular runs. It may be trying, although it has no member.
func isJob(g *admin.Group) bool {
	h := &g.History
	return !h.StandaloneAt.IsZero() || !h.ActiveAt.IsZero() && !h.HadMembers || h.Past != nil && h.Past.Period > 0
}

func (g *graph) reachesTopic(reach *rules.Reach, topic string) bool {
	t, found := g.s.Topic(topic)
	return found && slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool {
		return reach.Partitions[admin.TopicPartition{Topic: topic, Partition: p.ID}]
	})
}
