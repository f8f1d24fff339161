package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
)

func (s *state) killsLeaderOfOutput(step script.Step) bool {
	return step.Fault == cluster.Kill && slices.Equal(step.Nodes, []string{"leader:" + s.targetTopic() + "/0"})
}

// sparingCoordinator moves the kill of an output's leader to another partition if that broker also coordinates the program's group.
// The commit would fail, too, and the repeated records would hide a dropped write.
func (r *stepRunner) sparingCoordinator(ctx context.Context, step script.Step) script.Step {
	s := r.state
	group := read(s, s.group)
	topic := read(s, s.targetTopic)
	if group == "" {
		return step
	}
	coordinator := r.feeder.cluster.admin.FindGroupCoordinators(ctx, group)[group]
	topics, err := r.feeder.cluster.admin.ListTopics(ctx, topic)
	if err != nil || coordinator.Err != nil {
		return step
	}
	partition := read(s, func() int32 { return s.history.writtenPartitionApartFrom(coordinator.NodeID, topics[topic]) })
	step.Nodes = []string{fmt.Sprintf("leader:%s/%d", topic, partition)}
	step.Text = "kill " + step.Nodes[0]
	return step
}

// writtenPartitionApartFrom returns the first partition that has got records and that a broker does not lead, or else 0.
func (h *History) writtenPartitionApartFrom(broker int32, topic kadm.TopicDetail) int32 {
	for _, p := range topic.Partitions.Sorted() {
		isHere := func(c Copy) bool { return c.Topic == topic.Topic && c.Partition == p.Partition }
		hasArrivedHere := func(r *SentRecord) bool { return slices.ContainsFunc(r.Copies, isHere) }
		if p.Leader != broker && slices.ContainsFunc(h.Records, hasArrivedHere) {
			return p.Partition
		}
	}
	return 0
}
