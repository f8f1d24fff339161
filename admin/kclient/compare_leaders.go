package kclient

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// MetadataOfLeaders asks each broker in first for some topics, or for all. It returns the answer with the newest leaders, in which
// each ISR is the one that the partition's leader reports. That also finds a broker that misses changes, but is still a member.
// It returns first itself if all agree with it, and never changes it.
func (c *Client) MetadataOfLeaders(ctx context.Context, first *kmsg.MetadataResponse, topics []string) *kmsg.MetadataResponse {
	answers := make([]*kmsg.MetadataResponse, len(first.Brokers))
	var asking background.Group
	for i, b := range first.Brokers {
		asking.Go(func() { answers[i], _ = c.MetadataOf(ctx, b.NodeID, topics...) }) // a later request reports a silent broker
	}
	asking.Wait()
	newest := first
	known := maps.Collect(partitionsOf(newest))
	for _, other := range answers {
		if other != nil && c.describesThisCluster(other) && countNewerEpochs(other, known) > 0 {
			newest = other
			known = maps.Collect(partitionsOf(newest))
		}
	}
	merged := cloneMetadata(newest)
	known = maps.Collect(partitionsOf(merged))
	for i, own := range answers {
		if own != nil && takeOwnISRs(known, own, first.Brokers[i].NodeID) {
			newest = merged
		}
	}
	return newest
}

// takeOwnISRs copies the ISRs of the partitions that a broker leads from its own answer. An ISR changes without a new epoch.
func takeOwnISRs(into partitionIndex, own *kmsg.MetadataResponse, broker int32) (hasChanged bool) {
	for at, p := range partitionsOf(own) {
		if p.Leader != broker {
			continue
		}
		if same := into[at]; same != nil && same.Leader == broker && p.LeaderEpoch == same.LeaderEpoch {
			hasChanged = hasChanged || !slices.Equal(same.ISR, p.ISR)
			same.ISR = p.ISR
		}
	}
	return hasChanged
}

// Confirmed returns the newest among the metadata of a topic and that of two brokers. A broker that is cut off from the controller keeps
// answering with old leaders and too few partitions. Three are asked, so that one that hangs causes no delay.
func (c *Client) Confirmed(ctx context.Context, topic kmsg.MetadataResponseTopic) kmsg.MetadataResponseTopic {
	const asked, awaited = 3, 2
	members := c.Members()
	if len(members) < awaited || topic.Topic == nil {
		return topic
	}

	members = members[:min(len(members), asked)]
	name, answers := *topic.Topic, make(chan *kmsg.MetadataResponse, len(members))
	for _, id := range members {
		background.Go(func() {
			answer, _ := c.MetadataOf(ctx, id, name) // a later request reports a silent broker
			answers <- answer
		})
	}
	for pending, answered := len(members), 0; pending > 0 && answered < awaited; pending-- {
		other := <-answers
		if other == nil || !c.describesThisCluster(other) || len(other.Topics) != 1 {
			continue
		}
		answered++
		known := maps.Collect(partitionsOf(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{topic}}))
		growth := len(other.Topics[0].Partitions) - len(topic.Partitions)
		if other.Topics[0].TopicID == topic.TopicID && cmp.Or(growth, countNewerEpochs(other, known)) > 0 {
			topic = other.Topics[0]
		}
	}
	return topic
}
