package group

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/group/consumer"
	"kdrill/node/kafka/log"
)

// A group changes its type with its members, so that an application can be upgraded one instance after the other. A
// classic group becomes a consumer group when the first member with the new protocol joins, and a classic group again
// when the last one has left. Both directions keep generations, partitions and sessions.

// modernize makes a classic group a consumer group, and returns the records of the change. The caller holds the group's
// turn and lock, and calls modernized.
func (c *Coordinator) modernize(g *group, convert bool, now time.Time) ([]log.Record, error) {
	switch {
	case g.fsm.state == dead:
		return nil, kerr.CoordinatorNotAvailable
	case g.modern != nil:
		return nil, nil
	case !convert || g.shared != nil:
		return nil, refuseKind(g.fsm.id, "consumer")
	}
	var changes []consumer.Change
	if len(g.fsm.members) > 0 {
		var err error
		if changes, err = c.members(&g.fsm); err != nil {
			return nil, err
		}
	}
	records := append(g.tombstones(now), encode(g.fsm.id, changes, now)...)
	g.modern = consumer.New(g.fsm.id)
	g.modern.Session, _ = c.cfg.Settings.Consumer.Times(g.fsm.id)
	g.modern.Apply(changes, now)
	g.modern.Loaded(now)
	return records, nil
}

// modernized ends modernize. If the records are not in the log, the group stays classic.
func (c *Coordinator) modernized(g *group, stored bool) {
	switch {
	case g.fsm.state == dead:
	case stored:
		g.fsm = newFSM(g.fsm.id, c.cfg.Settings.InitialRebalanceDelay, time.Now())
	default:
		g.modern = nil
	}
}

func refuseKind(id, kind string) error {
	return &consumer.Refusal{Code: kerr.GroupIDNotFound, Text: "Group " + id + " is not a " + kind + " group."}
}

// members returns the members of a classic group in the form of a consumer group.
func (c *Coordinator) members(f *fsm) ([]consumer.Change, error) {
	switch {
	case !c.cfg.Settings.Consumer.Upgrade || f.protocolType != consumers:
		return nil, refuseKind(f.id, "consumer")
	case f.state != stable:
		return nil, kerr.CoordinatorLoadInProgress // the client tries again, and a rebalance does not take long
	}
	changes := []consumer.Change{{Kind: consumer.GroupEpoch, Epoch: f.generation}, {Kind: consumer.TargetEpoch, Epoch: f.generation}}
	for _, id := range slices.Sorted(maps.Keys(f.members)) {
		m := f.members[id]
		j, err := c.subscription(candidate{
			memberID: id, instance: m.instance, clientID: m.clientID, clientHost: m.clientHost,
			session: m.sessionTimeout, rebalance: m.rebalanceTimeout, protocols: m.protocols,
		})
		if err != nil {
			return nil, refuseKind(f.id, "consumer")
		}
		has, target, err := c.partitions(m.assignment, f.generation)
		if err != nil {
			return nil, err
		}
		at := consumer.Position{Epoch: f.generation, Previous: f.generation, Assigned: has}
		changes = append(changes, consumer.Change{Kind: consumer.Membership, Member: id, Subscription: j.Subscription},
			consumer.Change{Kind: consumer.MemberTarget, Member: id, Target: target}, consumer.Change{Kind: consumer.MemberState, Member: id, Position: at})
	}
	return changes, nil
}

// partitions decodes the assignment of a classic member, with and without the generation.
func (c *Coordinator) partitions(assignment []byte, generation int32) (has, target consumer.Partitions, err error) {
	has, target = consumer.Partitions{}, consumer.Partitions{}
	var a kmsg.ConsumerMemberAssignment
	if len(assignment) == 0 {
		return has, target, nil
	}
	if err := a.ReadFrom(assignment); err != nil || len(a.UserData) > 0 {
		return nil, nil, &consumer.Refusal{Code: kerr.GroupIDNotFound, Text: "The group has an assignor of its own, whose data would be lost."}
	}
	topics := c.cfg.Topics()
	for _, t := range a.Topics {
		if id, _, ok := topics.Topic(t.Topic); ok {
			for _, n := range t.Partitions {
				has[consumer.Partition{Topic: id, Number: n}], target[consumer.Partition{Topic: id, Number: n}] = generation, 0
			}
		}
	}
	return has, target, nil
}

// classicize makes a consumer group a classic group if all members have the classic protocol. A group without members
// changes only when a classic one joins.
func (c *Coordinator) classicize(g *group, joining bool) error {
	g.turn.Lock()
	defer g.turn.Unlock()
	g.mu.Lock()
	if g.modern == nil || g.fsm.state == dead || !g.modern.Classical() || g.size() > c.cfg.Settings.MaxSize ||
		g.size() == 0 && !joining || g.size() > 0 && !c.cfg.Settings.Consumer.Downgrade {
		g.mu.Unlock()
		return nil
	}
	now := time.Now()
	records := g.tombstones(now)
	next := newFSM(g.fsm.id, c.cfg.Settings.InitialRebalanceDelay, now)
	if g.size() > 0 {
		c.adopt(&next, g.modern, now)
		records = append(records, next.record(now))
	}
	g.mu.Unlock()
	if err := c.append(g, records...); err != nil && !inLog(err) {
		return commitError(err)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.fsm.state == dead {
		return nil
	}
	if g.modern, g.fsm = nil, next; next.state == stable {
		g.fsm.rebalance(now)
	}
	c.follow(g)
	return nil
}

// adopt fills a classic group with the members of a consumer group. Its generation is the epoch that the members know.
func (c *Coordinator) adopt(f *fsm, from *consumer.Group, now time.Time) {
	f.protocolType, f.generation = consumers, from.TargetEpoch
	for _, w := range from.Members() {
		m := &member{
			id: w.ID, instance: w.Instance, clientID: w.ClientID, clientHost: w.ClientHost, assignment: c.assignment(w, w.Target),
			sessionTimeout: w.Classic.SessionTimeout, rebalanceTimeout: w.RebalanceTimeout,
		}
		for _, p := range w.Classic.Protocols {
			m.protocols = append(m.protocols, protocol{p.Name, p.Metadata})
		}
		m.renewSession(now)
		f.members[m.id] = m
		if m.instance != "" {
			f.static[m.instance] = m.id
		}
		if f.leader == "" {
			f.leader = m.id
		}
	}
	f.protocol = f.choose()
	f.become(stable, now)
}
