package observe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/observe/lookback"
)

// offsetsTopic stores the commits of groups, including those within transactions.
const offsetsTopic = lookback.OffsetsTopic

// mostWaitingGroups limits the groups of one request.
const mostWaitingGroups = 100

// waitingGroups are groups whose commits are stored in a partition with an open transaction.
type waitingGroups struct {
	in          admin.TopicPartition
	coordinator int32
	names       []string
}

// findWaitingGroups returns the groups with members that an open transaction in a partition may hold, or nothing.
func (w *world) findWaitingGroups(in admin.TopicPartition, leader int32) []waitingGroups {
	if in.Topic != offsetsTopic {
		return nil
	}
	var names []string
	partitions := len(w.Topics[offsetsTopic].Partitions)
	for id, g := range w.Groups {
		if len(g.Members) > 0 && g.Type != admin.Share && admin.OffsetsPartition(id, partitions) == in.Partition {
			names = append(names, id)
		}
	}
	slices.Sort(names)
	var all []waitingGroups
	for some := range slices.Chunk(names, mostWaitingGroups) {
		all = append(all, waitingGroups{in: in, coordinator: leader, names: some})
	}
	return all
}

// addHeldGroups asks the coordinators which groups have offsets that wait for the end of a transaction.
func (q *ownerQuery) addHeldGroups(ctx context.Context, owners map[admin.TopicPartition]admin.TransactionOwner) {
	hasFailed := map[int32]bool{} // by coordinator
	for _, waiting := range q.waiting {
		owner, isOpen := owners[waiting.in]
		if !isOpen || hasFailed[waiting.coordinator] {
			continue
		}
		req := kmsg.NewPtrOffsetFetchRequest()
		req.RequireStable = true
		for _, name := range waiting.names {
			g := kmsg.NewOffsetFetchRequestGroup()
			g.Group = name
			req.Groups = append(req.Groups, g)
		}
		resp, err := q.client.Ask(ctx, q.client.Addr(waiting.coordinator), req)
		if err != nil { // the groups then keep their own findings
			hasFailed[waiting.coordinator] = true
			continue
		}
		owner.Holds = append(owner.Holds, unstableGroups(resp.(*kmsg.OffsetFetchResponse))...)
		owners[waiting.in] = owner
	}
}

// unstableGroups returns the groups for which a response withholds an offset.
func unstableGroups(resp *kmsg.OffsetFetchResponse) (names []string) {
	isUnstable := func(p kmsg.OffsetFetchResponseGroupTopicPartition) bool {
		return p.ErrorCode == kerr.UnstableOffsetCommit.Code
	}
	hasUnstable := func(t kmsg.OffsetFetchResponseGroupTopic) bool { return slices.ContainsFunc(t.Partitions, isUnstable) }
	for _, g := range resp.Groups {
		if slices.ContainsFunc(g.Topics, hasUnstable) {
			names = append(names, g.Group)
		}
	}
	slices.Sort(names)
	return names
}
