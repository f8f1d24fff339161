// Package groupoffsets fetches the committed offsets of groups, and chooses the partitions to ask for.
package groupoffsets

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// Commits holds the committed offsets of one group, or the error.
type Commits struct {
	Offsets map[admin.TopicPartition]int64
	lags    map[admin.TopicPartition]int64 // lags reported by the broker, for share groups
	epochs  map[admin.TopicPartition]int32 // the leader epochs that clients have committed with their offsets
	// Metadata has the texts that clients have committed with their offsets. Only [FetchAtCoordinator] sets it.
	Metadata map[admin.TopicPartition]string
	Err      error
}

func (c *Commits) takeEpoch(topic string, partition, epoch int32) {
	if epoch < 0 {
		return
	}
	if c.epochs == nil {
		c.epochs = map[admin.TopicPartition]int32{}
	}
	c.epochs[admin.TopicPartition{Topic: topic, Partition: partition}] = epoch
}

// epochOf returns the leader epoch of a commit, or -1.
func (c *Commits) epochOf(at admin.TopicPartition) int32 {
	if epoch, found := c.epochs[at]; found {
		return epoch
	}
	return -1
}

func (c *Commits) take(topic string, partition int32, offset int64, code int16) {
	if err := kclient.Permission(kclient.ProtocolError(code, nil), int16(kmsg.OffsetFetch), topic); err != nil {
		c.Err = fmt.Errorf("%s: %w", admin.TopicPartition{Topic: topic, Partition: partition}, err)
	} else if offset >= 0 {
		c.Offsets[admin.TopicPartition{Topic: topic, Partition: partition}] = offset
	}
}

// NamedPartitions has partitions by group and topic. A group without a value stands for all its topics.
type NamedPartitions map[string]map[string][]int32

// request returns a request for the offsets of groups. Its old versions have only the first group.
func (n NamedPartitions) request(groups ...string) *kmsg.OffsetFetchRequest {
	req := kmsg.NewPtrOffsetFetchRequest()
	for _, name := range groups {
		g := kmsg.NewOffsetFetchRequestGroup()
		g.Group = name
		if n[name] != nil {
			g.Topics = []kmsg.OffsetFetchRequestGroupTopic{}
		}
		for topic, ids := range n[name] {
			g.Topics = append(g.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: topic, Partitions: ids})
		}
		req.Groups = append(req.Groups, g)
	}
	req.Group = groups[0]
	if n[req.Group] != nil {
		req.Topics = []kmsg.OffsetFetchRequestTopic{}
	}
	for topic, ids := range n[req.Group] {
		req.Topics = append(req.Topics, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: ids})
	}
	return req
}

// firstWithGroups is the first version of OffsetFetch whose response has an item for each group, also for one without offsets (KIP-709).
const firstWithGroups = 8

// FetchCommits reads the offsets of all groups with one request. Brokers before Kafka 3.0 need one request per group.
func FetchCommits(ctx context.Context, c *kclient.Client, addr string, names []string, only NamedPartitions) (map[string]Commits, error) {
	if len(names) == 0 {
		return nil, nil
	}
	req := only.request(names...)
	all := map[string]Commits{}
	for i, name := range names {
		answer, err := c.Ask(ctx, addr, req)
		switch {
		case kclient.Refused(err):
			all[name] = Commits{Err: err}
		case err != nil:
			return nil, err
		case answer.GetVersion() >= firstWithGroups:
			for _, g := range answer.(*kmsg.OffsetFetchResponse).Groups {
				all[g.Group] = commitsOf(g)
			}
			return all, nil
		default:
			all[name] = oldCommits(answer.(*kmsg.OffsetFetchResponse))
		}
		if i+1 < len(names) {
			req = only.request(names[i+1])
		}
	}
	return all, nil
}

// FetchAtCoordinator returns all commits of one group. It follows a coordinator that changes, and may create __consumer_offsets.
func FetchAtCoordinator(ctx context.Context, c *kclient.Client, name string) (Commits, error) {
	answer, err := c.AtGroup(ctx, name, NamedPartitions{}.request(name))
	hasNoOffsets := errors.Is(err, kclient.ErrEmptyAnswer) && answer != nil && answer.GetVersion() < firstWithGroups
	if err != nil && !hasNoOffsets {
		return Commits{}, err
	}
	resp := answer.(*kmsg.OffsetFetchResponse)
	found := oldCommits(resp)
	if len(resp.Groups) > 0 {
		found = commitsOf(resp.Groups[0])
	}
	found.Metadata = metadataIn(resp)
	return found, found.Err
}

func metadataIn(resp *kmsg.OffsetFetchResponse) map[admin.TopicPartition]string {
	all := map[admin.TopicPartition]string{}
	add := func(topic string, partition int32, text *string) {
		if text != nil && *text != "" {
			all[admin.TopicPartition{Topic: topic, Partition: partition}] = *text
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			add(t.Topic, p.Partition, p.Metadata)
		}
	}
	for _, g := range resp.Groups {
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				add(t.Topic, p.Partition, p.Metadata)
			}
		}
	}
	return all
}

func commitsOf(g kmsg.OffsetFetchResponseGroup) Commits {
	partitions := 0
	for _, t := range g.Topics {
		partitions += len(t.Partitions)
	}
	c := Commits{Offsets: make(map[admin.TopicPartition]int64, partitions)}
	c.Err = kclient.Permission(kclient.ProtocolError(g.ErrorCode, nil), int16(kmsg.OffsetFetch), g.Group)
	for _, t := range g.Topics {
		for _, q := range t.Partitions {
			c.take(t.Topic, q.Partition, q.Offset, q.ErrorCode)
			c.takeEpoch(t.Topic, q.Partition, q.LeaderEpoch)
		}
	}
	return c
}

func oldCommits(resp *kmsg.OffsetFetchResponse) Commits {
	c := Commits{Offsets: map[admin.TopicPartition]int64{}}
	for _, t := range resp.Topics {
		for _, q := range t.Partitions {
			c.take(t.Topic, q.Partition, q.Offset, q.ErrorCode)
			c.takeEpoch(t.Topic, q.Partition, q.LeaderEpoch)
		}
	}
	return c
}

// FetchShareOffsets reads the positions of share groups: for each partition the first unfinished record, and the number
// of unfinished records.
func FetchShareOffsets(ctx context.Context, c *kclient.Client, addr string, names []string) (map[string]Commits, error) {
	if len(names) == 0 {
		return nil, nil
	}
	req := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
	for _, name := range names {
		g := kmsg.NewDescribeShareGroupOffsetsRequestGroup()
		g.GroupID, g.Topics = name, nil
		req.Groups = append(req.Groups, g)
	}
	resp, err := c.Ask(ctx, addr, req)
	if err != nil {
		return nil, err
	}
	all := map[string]Commits{}
	for _, g := range resp.(*kmsg.DescribeShareGroupOffsetsResponse).Groups {
		c := Commits{
			Offsets: map[admin.TopicPartition]int64{}, lags: map[admin.TopicPartition]int64{},
			Err: kclient.Permission(kclient.ProtocolError(g.ErrorCode, g.ErrorMessage), int16(kmsg.OffsetFetch), g.GroupID),
		}
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				c.take(t.Topic, p.Partition, p.StartOffset, p.ErrorCode)
				c.lags[admin.TopicPartition{Topic: t.Topic, Partition: p.Partition}] = p.Lag
			}
		}
		all[g.GroupID] = c
	}
	return all, nil
}

// LagOf lists the partitions that a group has committed or is assigned, by topic and partition. Their ends are not
// known yet.
func LagOf(committed Commits, members []admin.Member) []admin.GroupLag {
	readers := make(map[admin.TopicPartition]string, len(committed.Offsets))
	for at := range committed.Offsets {
		readers[at] = ""
	}
	isAway := map[string]bool{}
	for _, m := range members {
		if m.IsAway() {
			isAway[m.ID] = true
		}
		for topic, partitions := range m.Assigned {
			for _, id := range partitions {
				readers[admin.TopicPartition{Topic: topic, Partition: id}] = m.ID
			}
		}
	}
	rows := slices.Grow([]admin.GroupLag(nil), len(readers))
	for _, at := range slices.SortedFunc(maps.Keys(readers), admin.TopicPartition.Compare) { // rows are too large to sort quickly
		member := readers[at]
		row := admin.GroupLag{Topic: at.Topic, Partition: at.Partition, Member: member, Committed: -1, End: -1, Lag: -1, PerSecond: -1}
		row.IsMemberAway = isAway[member]
		if offset, ok := committed.Offsets[at]; ok {
			row.Committed = offset
			row.LeaderEpoch = committed.epochOf(at)
			if lag, ok := committed.lags[at]; ok {
				row.Lag = lag
			}
		}
		rows = append(rows, row)
	}
	return rows
}
