package fault

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/predict"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/internal/human"
)

const followerRole = "follower:"

// readReplicas divides the words of a pause of the replication into nodes and partitions. The role of a follower names both.
func readReplicas(words []string) (nodes []string, e cluster.Extent, err error) {
	var ofRoles []string
	for _, word := range words {
		name, isFollower := strings.CutPrefix(word, followerRole)
		at, isPartition := admin.ParsePartition(name)
		switch {
		case isFollower && isPartition:
			nodes = append(nodes, word)
			ofRoles = append(ofRoles, at.String())
		case isPartition && !selector.IsRole(word):
			e.Partitions = append(e.Partitions, at.String())
		default:
			nodes = append(nodes, word)
		}
	}

	if len(ofRoles) > 0 && len(nodes) > 1 {
		return nil, e, Misnamed("pause --replication: a role such as follower:orders/0 takes no further node: pause one follower at a time")
	}
	if len(nodes) == 0 && len(e.Partitions) > 0 {
		return nil, e, Misnamed("pause --replication: the broker is missing: name one, or write " + followerRole + e.Partitions[0])
	}
	e.Partitions = slices.Compact(slices.Sorted(slices.Values(append(e.Partitions, ofRoles...))))
	return nodes, e, nil
}

// readResumed divides the words of resume into nodes and the partitions that they fetch again.
func readResumed(words []string) (nodes []string, e cluster.Extent, err error) {
	for _, word := range words {
		if at, isPartition := admin.ParsePartition(word); isPartition && !selector.IsRole(word) && len(nodes) > 0 {
			e.Partitions = append(e.Partitions, at.String())
		} else {
			nodes = append(nodes, word)
		}
	}
	return nodes, e, nil
}

func ofPartitions(e cluster.Extent) string {
	const maxNames = 2
	if len(e.Partitions) == 0 {
		return ""
	}
	return " of " + human.Some(e.Partitions, maxNames)
}

// checkReplicas returns an error unless each broker follows each named partition. Without a snapshot it cannot check that,
// but a pause of a replica that does not exist has no effect.
func checkReplicas(e cluster.Extent, nodes []cluster.NodeStatus, s *admin.Snapshot) error {
	if s == nil {
		return nil
	}

	for _, name := range e.Partitions {
		at, _ := admin.ParsePartition(name)
		p, exists := s.Partition(at)
		if !exists {
			return Misnamed(fmt.Sprintf("there is no partition %s: kdrill topics lists the topics", name))
		}

		for _, n := range nodes {
			if id := int32(n.ID); id == p.Leader || !slices.Contains(p.Replicas, id) {
				return Misnamed(fmt.Sprintf("%s is no follower of %s: name one, or write %s%[2]s", n.Name, name, followerRole))
			}
		}
	}
	return nil
}

// checkReplication refuses a pause of the replication, or its end, before it reaches its first node.
func (a *attempt) checkReplication(ctx context.Context, status *cluster.Status, nodes []cluster.NodeStatus) error {
	if a.Verb != cluster.PauseReplication {
		return CheckRecalled(a.Order, status)
	}
	for _, n := range nodes {
		if err := status.Possible(a.Verb, n); err != nil {
			return err
		}
	}

	if len(a.Extent.Partitions) == 0 {
		return nil
	}
	return checkReplicas(a.Extent, nodes, Look(ctx, *status))
}

// PausedFollowers returns the replicas of a broker that do not fetch.
func PausedFollowers(n cluster.NodeStatus) (all []admin.Missing) {
	for _, pause := range n.PausedFollowers {
		m := admin.Missing{ID: int32(n.ID), Broker: true, IsNotFetching: true, Since: pause.Since.UnixMilli()}
		m.Partition, _ = admin.ParsePartition(pause.Partition)
		all = append(all, m)
	}
	return all
}

// askReplication returns the question about a pause of the replication.
func askReplication(o cluster.Order, nodes []cluster.NodeStatus, status *cluster.Status, s *admin.Snapshot) (Question, error) {
	for _, n := range nodes {
		if err := status.Possible(o.Verb, n); err != nil {
			return Question{}, err
		}
	}
	if err := checkReplicas(o.Extent, nodes, s); err != nil {
		return Question{}, err
	}

	q := Question{Title: title(Of(o.Verb), o, nodes), Button: "Pause"}
	if s == nil || s.Problem != "" {
		q.Facts = []Fact{{"", "The effect is unknown: no broker answers.", Warn}}
		return q, nil
	}

	b := predict.BlastOfFollowers(s, members(nodes), func(at admin.TopicPartition) bool {
		return len(o.Extent.Partitions) == 0 || slices.Contains(o.Extent.Partitions, at.String())
	})
	q.Facts = slices.Concat(describeFailover(s), describeDueElections(b, s), describeWait(b, status), describeNeighbours(b, s))
	q.Facts = slices.Concat(q.Facts, describeIdle(b, s), shortages(b))
	return q, nil
}

// describeDueElections warns of partitions whose preferred leader is back, because the controller gives it the lead by itself.
func describeDueElections(b predict.Blast, s *admin.Snapshot) []Fact {
	due := slices.DeleteFunc(slices.Clone(b.Followers), func(at admin.TopicPartition) bool {
		p, _ := s.Partition(at)
		return len(p.Replicas) == 0 || p.Leader == p.Replicas[0] || !s.Serves(p.Replicas[0])
	})
	if len(due) == 0 {
		return []Fact{noLeaderChanges}
	}
	return []Fact{{noLeaderChanges.Name, "the preferred leader may take over " + some(due) + ", and wait again", Plain}}
}

// describeWait predicts how long the leaders wait. They look for lagging followers twice in each replica.lag.time.max.ms.
func describeWait(b predict.Blast, status *cluster.Status) []Fact {
	const name = "acks=all writes"
	if len(b.Followers) == 0 {
		return []Fact{{name, "do not wait, because it is in no such ISR", Plain}}
	}

	wait := "wait"
	switch lag := status.ReplicaLag; {
	case b.Failover.IsOutage():
		wait = "wait for a quorum"
	case lag > 0:
		wait = "wait " + human.ExactSeconds(lag) + " to " + human.ExactSeconds(lag*3/2)
	}
	return []Fact{
		{name, wait + " in " + some(b.Followers), Plain},
		{"then", "the leader drops the follower from the ISR (" + cluster.ReplicaLag.Key + ")", Plain},
	}
}

// describeNeighbours warns of the leader's other partitions of the same topic. A broker answers the requests of a connection in order,
// and a producer of a topic usually writes to all its partitions.
func describeNeighbours(b predict.Blast, s *admin.Snapshot) []Fact {
	if len(b.Followers) != 1 {
		return nil
	}

	at := b.Followers[0]
	t, _ := s.Topic(at.Topic)
	paused, _ := s.Partition(at)
	var others []admin.TopicPartition
	for i := range t.Partitions {
		if p := &t.Partitions[i]; p.Leader == paused.Leader && p.ID != at.Partition {
			others = append(others, admin.TopicPartition{Topic: t.Name, Partition: p.ID})
		}
	}
	if len(others) == 0 {
		return nil
	}
	return []Fact{{"clients", "also wait on the same connection for " + some(others), Plain}}
}

// describeIdle explains that a leader keeps a follower that has all records, unless records are known to arrive.
func describeIdle(b predict.Blast, s *admin.Snapshot) []Fact {
	isWritten := func(at admin.TopicPartition) bool {
		p, _ := s.Partition(at)
		return p.PerSecond > 0
	}
	if len(b.Followers) == 0 || slices.ContainsFunc(b.Followers, isWritten) {
		return nil
	}
	return []Fact{{"while idle", "nothing happens until the next write", Plain}}
}
