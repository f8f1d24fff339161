package fault

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/recording"
)

// WithKnownPast corrects a snapshot by the recording and the disks, where Kafka's metadata would lead to a loss. It returns s itself if
// there is nothing to correct. restarting has running brokers that are about to start again.
func WithKnownPast(status *cluster.Status, s *admin.Snapshot, restarting ...string) *admin.Snapshot {
	if s == nil {
		return nil
	}
	if s.Counted().Offline > 0 {
		s = withCommittedEnds(status, withoutDeadLeaders(status, s))
	}
	if isolated := isolatedBrokers(status); len(isolated) > 0 {
		s = s.WithIsolated(isolated)
	}
	if found := listDisks(status).logsFor(s.BeforeStarts(), restarting); len(found) > 0 {
		s = s.WithDisks(found)
	}
	return s
}

// isolatedBrokers returns the running brokers that are cut off from all voters.
func isolatedBrokers(status *cluster.Status) (ids []int32) {
	for _, n := range status.Nodes {
		voters := slices.DeleteFunc(slices.Clone(status.Nodes), func(v cluster.NodeStatus) bool { return !Votes(v) || v.Name == n.Name })
		isReachable := func(v cluster.NodeStatus) bool { return !areCut(status, n.Name, v.Name) }
		if n.Role == cluster.Broker && !hasEnded(n) && len(voters) > 0 && !slices.ContainsFunc(voters, isReachable) {
			ids = append(ids, int32(n.ID))
		}
	}
	return ids
}

// LastKnown returns the state of a cluster before a time, without its missing nodes. If there is no recording, the disks show the
// partitions. It returns nil if those are unknown, too.
func LastKnown(status *cluster.Status, until time.Time) *admin.Snapshot {
	if s := recording.LastKnown(status.Directory, until); s != nil {
		return s.Without(Missing(status)...)
	}
	return listDisks(status).snapshot()
}

// withCommittedEnds adds the last high watermark of the partitions whose last leader has returned. It shows whether that has lost its log.
func withCommittedEnds(status *cluster.Status, s *admin.Snapshot) *admin.Snapshot {
	lacksEnd := func(p admin.Partition) bool {
		return p.Offline() && p.End < 0 && p.Eligible != nil && s.Serves(p.Eligible.LastLeader)
	}
	if !slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return slices.ContainsFunc(t.Partitions, lacksEnd) }) {
		return s
	}
	recorded := recording.LastKnown(status.Directory, time.Now())
	if recorded == nil {
		return s
	}

	return s.WithTopics(func(t *admin.Topic) {
		was, existed := recorded.Topic(t.Name)
		for i := 0; existed && was.ID == t.ID && i < min(len(t.Partitions), len(was.Partitions)); i++ {
			if lacksEnd(t.Partitions[i]) {
				t.Partitions[i].End = was.Partitions[i].End
			}
		}
	})
}

// withoutDeadLeaders undoes the elections of brokers that were already dead.
//
// If a leader and a stale replica die within one session timeout, the controller may give up the leader first, and hold an unclean
// election for the other. Kafka then takes that replica for complete, although it has never led. The former leader still has all records,
// and wins the next unclean election if it returns first. Only the recording shows that.
func withoutDeadLeaders(status *cluster.Status, s *admin.Snapshot) *admin.Snapshot {
	past := pastOfBrokers{status: status, atEnd: map[int32]*admin.Snapshot{}}
	former := map[admin.TopicPartition]*admin.Partition{}
	for _, t := range s.Topics {
		for i := 0; t.AllowsUnclean && i < len(t.Partitions); i++ {
			if was := past.beforeDeadLeader(s, t, &t.Partitions[i]); was != nil {
				former[admin.TopicPartition{Topic: t.Name, Partition: was.ID}] = was
			}
		}
	}
	if len(former) == 0 {
		return s
	}

	return s.WithTopics(func(t *admin.Topic) {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			if was := former[admin.TopicPartition{Topic: t.Name, Partition: p.ID}]; was != nil {
				p.UndoElection(was)
			}
		}
	})
}

// pastOfBrokers reads the recording once for each broker.
type pastOfBrokers struct {
	status *cluster.Status
	atEnd  map[int32]*admin.Snapshot
}

// beforeDeadLeader returns the state of an offline partition before a dead replica was elected, or nil.
func (h pastOfBrokers) beforeDeadLeader(s *admin.Snapshot, t *admin.Topic, p *admin.Partition) *admin.Partition {
	if !p.Offline() || len(p.Replicas) < 2 {
		return nil
	}
	complete := s.SuccessionOf(t, p).Complete
	if len(complete) != 1 {
		return nil
	}
	elected, _ := h.status.Node(admin.NodeName(complete[0]))
	if !hasEnded(elected) {
		return nil
	}

	if _, isRead := h.atEnd[complete[0]]; !isRead {
		h.atEnd[complete[0]] = recording.LastKnown(h.status.Directory, elected.Since)
	}
	then := h.atEnd[complete[0]]
	if then == nil {
		return nil
	}
	was, existed := then.Partition(admin.TopicPartition{Topic: t.Name, Partition: p.ID})
	if !existed || was.Offline() || !slices.Equal(was.Replicas, p.Replicas) || slices.Contains(t.Election(was).Complete(), complete[0]) {
		return nil
	}

	// The recording may be a moment behind. But no replica can have led before the session of the former leader ended.
	leader, _ := h.status.Node(admin.NodeName(was.Leader))
	notice := cluster.SessionOf(h.status.Nodes) / 2
	if endingOf(leader) == admin.StoppedCleanly {
		notice = 0
	}
	if !hasEnded(leader) || !elected.Since.Before(leader.Since.Add(notice)) {
		return nil
	}
	return was
}

func hasEnded(n cluster.NodeStatus) bool {
	return IsDown(n.State) || n.State == cluster.Paused
}
