package source

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
)

// coordinators finds the groups that have no coordinator. The coordinator of a group is the leader of the partition with its offsets.
type coordinators struct {
	leaderlessAt map[int32]time.Time // the last reading at which a partition of the offsets had no leader
}

func (c *coordinators) addReading(l *list, r reading) {
	topic, exists := r.running.Topic(admin.OffsetsTopic)
	if !exists || len(topic.Partitions) == 0 {
		return
	}
	if c.leaderlessAt == nil {
		c.leaderlessAt = map[int32]time.Time{}
	}

	judge := r.running.States()
	states, hasLeaderless := make([]admin.PartitionState, len(topic.Partitions)), false
	for i := range states {
		states[i] = judge.Of(topic, &topic.Partitions[i])
		if lacksCoordinator(states[i]) {
			c.leaderlessAt[int32(i)], hasLeaderless = r.seen.At, true
		}
	}

	isOpen := c.follow(l, r, topic, states)
	for i := 0; hasLeaderless && i < len(r.seen.Groups); i++ {
		group := &r.seen.Groups[i]
		n := admin.OffsetsPartition(group.ID, len(states))
		if isActive := group.MemberCount() > 0 || group.PerSecond > 0; isActive && !isOpen[group.ID] && lacksCoordinator(states[n]) {
			beginNoCoordinator(l, r, group.ID, topic, &topic.Partitions[n], states[n])
		}
	}
}

// lacksCoordinator is false for a leader that is cut off from the cluster, because it may still serve its groups.
func lacksCoordinator(state admin.PartitionState) bool {
	return failure.State(state.Condition).LacksLeader() && state.Condition != admin.StaleLeader
}

// follow continues or ends the open spans, and returns the groups that had one.
func (c *coordinators) follow(l *list, r reading, topic *admin.Topic, states []admin.PartitionState) map[string]bool {
	wasOpen := map[string]bool{}
	for i := range l.spans {
		s := &l.spans[i]
		if s.State != failure.NoCoordinator || !s.IsOpen() {
			continue
		}

		wasOpen[s.Name] = true
		n := admin.OffsetsPartition(s.Name, len(states))
		switch p := &topic.Partitions[n]; {
		case lacksCoordinator(states[n]):
			addNodes(l, s, r.running.States().Causes(topic, p, states[n]))
		case states[n].Condition != admin.ConditionUnknown:
			l.close(s, c.electionOf(r, p, s.Begin()))
		}
	}
	return wasOpen
}

// electionOf returns when a partition that had no leader since some time has got one.
func (c *coordinators) electionOf(r reading, p *admin.Partition, since time.Time) failure.Time {
	lastSeen, wasSeen := c.leaderlessAt[p.ID]
	if !wasSeen { // another process has begun the span
		lastSeen = r.readBefore
	}
	if r.seen.Watching && p.ChangedAt.After(lastSeen) && p.ChangedAt.Before(r.seen.At) {
		return failure.At(p.ChangedAt)
	}
	return failure.Between(failure.Later(lastSeen, since), failure.Later(r.seen.At, since))
}

func beginNoCoordinator(l *list, r reading, group string, topic *admin.Topic, p *admin.Partition, state admin.PartitionState) {
	s := failure.Span{
		Subject: failure.Subject{Name: group, Partitions: []admin.TopicPartition{{Topic: topic.Name, Partition: p.ID}}},
		State:   failure.NoCoordinator, From: failure.Before(r.seen.At), HasOneReplica: len(p.Replicas) == 1,
	}
	brokers := r.running.States().Causes(topic, p, state)
	addNodes(l, &s, brokers)

	// Only the supervisor knows when a broker has died. The cluster notices it a session timeout later.
	isStopped := func(id int32) bool {
		b, isListed := r.running.Broker(id)
		return isListed && b.IsMissing()
	}
	earlier := l.last(keyOf(&s))
	isRecent := r.readBefore.Sub(state.Since) < observerDelay && (earlier == nil || !earlier.To.Moment().After(state.Since))
	if slices.ContainsFunc(brokers, isStopped) && isRecent && !state.Since.IsZero() {
		s.From = failure.At(state.Since)
	}
	l.begin(s)
}

// addNodes adds brokers to those that a span lacks. Copies of the span share its list.
func addNodes(l *list, s *failure.Span, brokers []int32) {
	for _, id := range brokers {
		if name := admin.NodeName(id); !slices.Contains(s.Nodes, name) {
			s.Nodes, l.hasChanged = append(slices.Clip(s.Nodes), name), true
		}
	}
}
