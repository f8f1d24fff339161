package observe

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/internal/background"
)

// askEpochs is the name of this query in observation.busy and due.
const askEpochs = "epochs"

// commitsEvery is the interval for comparing all commits with the logs.
const commitsEvery = 5 * time.Second

// checkLosses leaves out the commits until the groups were read.
func (w *world) checkLosses(now time.Time) map[int32][]history.EpochQuery {
	return w.partitionHistory.CheckLosses(now, !w.groupHistory.ReadAt.IsZero())
}

// askEpochEnds asks leaders whether they have the records of their predecessors. A calm cluster needs no request.
func (o *observation) askEpochEnds(ctx context.Context, now time.Time) {
	if len(o.world.partitionHistory.FormerEnds) == 0 && !o.isDue(askEpochs, commitsEvery, now) {
		return
	}
	for leader, queries := range o.world.checkLosses(now) {
		o.start(ctx, askEpochs+strconv.Itoa(int(leader)), func(ctx context.Context, post func(func(*world))) {
			readEpochEnds(ctx, o.client, leader, queries, post)
			post(func(w *world) { w.checkLosses(time.Now()) })
		})
	}
}

// findLosses is [observation.askEpochEnds] for a single reading.
func (l *look) findLosses(ctx context.Context, c *kclient.Client) {
	const mostRequests = 3 // to each broker
	for range mostRequests {
		due := l.world.checkLosses(time.Now())
		if len(due) == 0 {
			return
		}
		var asking background.Group
		for leader, queries := range due {
			asking.Go(func() { readEpochEnds(ctx, c, leader, queries, l.post) })
		}
		asking.Wait()
	}
	if len(l.world.checkLosses(time.Now())) > 0 {
		l.world.noteUnread(UnreadOldCommits, fmt.Errorf("one reading looks for lost records in %d epochs of a partition", mostRequests))
	}
}

// UnreadOldCommits is a key of [admin.Snapshot.Unread]: a single reading has not compared all commits with the logs.
const UnreadOldCommits = "some commits from earlier leader epochs"

func readEpochEnds(ctx context.Context, c *kclient.Client, leader int32, queries []history.EpochQuery, post func(func(*world))) {
	askedAt := time.Now()
	ends := askForEpochEnds(ctx, c, leader, queries)
	if ends == nil {
		return
	}
	post(func(w *world) { w.partitionHistory.ApplyEpochEnds(queries, ends, askedAt) })
}

// EpochEnds asks a leader at which offsets earlier epochs end in its log. An end is -1 if the leader does not report it, and missing if
// the question should be repeated.
func EpochEnds(
	ctx context.Context, c *kclient.Client, s *admin.Snapshot, leader int32, epochs map[admin.TopicPartition]int32,
) map[admin.TopicPartition]int64 {
	var queries []history.EpochQuery
	for at, epoch := range epochs {
		if p, exists := s.Partition(at); exists {
			earlier := history.PartitionEpoch{TopicPartition: at, Epoch: epoch}
			queries = append(queries, history.EpochQuery{PartitionEpoch: earlier, LeaderEpoch: p.LeaderEpoch})
		}
	}
	return askForEpochEnds(ctx, c, leader, queries)
}

func askForEpochEnds(ctx context.Context, c *kclient.Client, leader int32, queries []history.EpochQuery) map[admin.TopicPartition]int64 {
	addr := c.Addr(leader)
	if addr == "" {
		return nil
	}
	resp, err := c.Ask(ctx, addr, epochRequest(queries))
	if err == nil {
		return endsIn(resp.(*kmsg.OffsetForLeaderEpochResponse))
	}
	if !kclient.Refused(err) {
		return nil
	}
	ends := map[admin.TopicPartition]int64{}
	for _, q := range queries {
		ends[q.TopicPartition] = -1
	}
	return ends
}

func epochRequest(queries []history.EpochQuery) *kmsg.OffsetForLeaderEpochRequest {
	byTopic := map[string][]kmsg.OffsetForLeaderEpochRequestTopicPartition{}
	for _, q := range queries {
		p := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
		p.Partition = q.Partition
		p.LeaderEpoch = q.Epoch
		p.CurrentLeaderEpoch = q.LeaderEpoch
		byTopic[q.Topic] = append(byTopic[q.Topic], p)
	}
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	req.ReplicaID = -1
	for topic, partitions := range byTopic {
		req.Topics = append(req.Topics, kmsg.OffsetForLeaderEpochRequestTopic{Topic: topic, Partitions: partitions})
	}
	return req
}

// endsIn returns the ends in a response, -1 for those that the broker refuses. It leaves out partitions whose leader is
// changing, so that they are asked again.
func endsIn(resp *kmsg.OffsetForLeaderEpochResponse) map[admin.TopicPartition]int64 {
	ends := map[admin.TopicPartition]int64{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Topic, Partition: p.Partition}
			err := kerr.ErrorForCode(p.ErrorCode)
			switch {
			case err == nil:
				ends[at] = p.EndOffset
			case !kerr.IsRetriable(err) && p.ErrorCode != kerr.FencedLeaderEpoch.Code:
				ends[at] = -1
			}
		}
	}
	return ends
}

// timeOfChange returns when the present state of a partition was observed. A znode is newer than the last metadata.
func (w *world) timeOfChange(p *admin.Partition) time.Time {
	if p.ChangedAt.After(w.TopicsAt) {
		return p.ChangedAt
	}
	return w.TopicsAt
}

// noteEndEpoch must precede each new end of a partition. epoch is the leader epoch in the same response, or -1.
func (w *world) noteEndEpoch(at admin.TopicPartition, end int64, epoch int32, now time.Time) {
	p := w.Partition(at)
	if p == nil {
		return
	}
	if w.partitionHistory.EndNeedsCheck(at.Topic, p, end, epoch) {
		w.partitionHistory.KeepEnd(at.Topic, p, now)
	}
	if epoch != history.EndEpochOf(p) {
		w.change(at.Topic, at.Partition, func(p *admin.Partition) {
			p.EndEpoch = max(epoch, 0)
			p.HasEndEpoch = epoch >= 0
		})
	}
}
