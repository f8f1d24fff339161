package fault

import (
	"context"
	"slices"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// NeedsAnswer reports whether the user has to confirm an order.
func NeedsAnswer(o cluster.Order) bool { return Of(o.Verb).Asks || o.EmptyDisk }

// askEmptyDisk returns the question before nodes start without their data. s is nil if no broker answers.
func askEmptyDisk(o cluster.Order, nodes []cluster.NodeStatus, s *admin.Snapshot) (Question, error) {
	var brokers []int32
	for _, n := range nodes {
		if n.IsRemote() || !n.Role.Member() {
			return Question{}, cluster.NoDisk(n.Name)
		}
		if err := o.Verb.Possible(n.Name, n.State); err != nil {
			return Question{}, err
		}
		if n.Role == cluster.Broker {
			brokers = append(brokers, int32(n.ID))
		}
	}
	q := Question{Title: "Delete all data, and start " + list(o.Nodes), Button: "Delete"}
	if len(brokers) > 0 {
		q.Facts = describeLostReplicas(brokers, s)
	}
	if slices.ContainsFunc(nodes, Votes) {
		q.Facts = append(q.Facts, Fact{"metadata", "is copied from the other voters; it is lost if no majority has it", Warn})
	}
	return q, nil
}

// describeLostReplicas returns what happens to the partitions of brokers that lose their disks.
func describeLostReplicas(brokers []int32, s *admin.Snapshot) []Fact {
	if s == nil || s.Problem != "" {
		return []Fact{{"records", "unknown, because no broker answers: all that no other replica has are lost", Bad}}
	}
	emptied := func(id int32) bool { return slices.Contains(brokers, id) }
	var copied, endangered []admin.TopicPartition
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			switch {
			case !slices.ContainsFunc(p.Replicas, emptied):
			case s.SuccessionOf(t, &p).LosesWithDisks(brokers):
				endangered = append(endangered, at)
			default:
				copied = append(copied, at)
			}
		}
	}
	facts := []Fact{{"loses records", "none: every partition has another replica with all records", Plain}}
	if len(endangered) > 0 {
		facts = []Fact{{"loses records", some(endangered) + "; no other replica with all records would lead", Bad}}
	}
	return append(facts, Fact{"copies again", human.Plural(len(copied), "partition"), Plain})
}

// HarmOfEmptyDisk returns sentences if brokers would lead with empty disks, so that other replicas delete their records, and otherwise "".
// The user has only asked for the deletion on these brokers.
func HarmOfEmptyDisk(ctx context.Context, status cluster.Status, nodes []string) string {
	var brokers []int32
	for _, n := range status.Nodes {
		if n.Role == cluster.Broker && !n.State.Runs() && slices.Contains(nodes, n.Name) {
			brokers = append(brokers, int32(n.ID))
		}
	}
	s := knownLeaders(ctx, status)
	if s == nil || s.TopicsAt.IsZero() { // the disks alone do not show which replica Kafka waits for
		return describeUnknownCopies(&status, brokers)
	}

	var harmed []admin.TopicPartition
	for _, t := range s.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			others := admin.Without(p.Replicas, brokers)
			if len(others) > 0 && len(others) < len(p.Replicas) && s.SuccessionOf(t, p).LosesWithDisks(brokers) {
				harmed = append(harmed, admin.TopicPartition{Topic: t.Name, Partition: p.ID})
			}
		}
	}
	if len(harmed) == 0 {
		return ""
	}
	return "An empty replica would lead " + some(harmed) + ". The other replicas would then delete their records. " +
		"To keep those, first start the other brokers, and run kdrill elect --unclean."
}

// describeUnknownCopies is [HarmOfEmptyDisk] for unknown partitions. Any broker that keeps its disk may have the last copy of one.
func describeUnknownCopies(status *cluster.Status, emptied []int32) string {
	keepsDisk := func(n cluster.NodeStatus) bool {
		return n.Role == cluster.Broker && !slices.Contains(emptied, int32(n.ID))
	}
	if len(emptied) == 0 || !slices.ContainsFunc(status.Nodes, keepsDisk) {
		return ""
	}
	return "No broker answers, and no recording shows the partitions, so an empty replica may lead. " +
		"The other replicas would then delete their records. To keep those, first start the other brokers."
}
