package kclient

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/background"
)

// MetadataOfLeaders asks each broker in first for some topics, or for all. It returns the newest answer, in which
// each ISR is the one that the partition's leader reports. That also finds a broker that misses changes, but is still a member.
// It returns first itself if all agree with it, and never changes it.
func (c *Client) MetadataOfLeaders(ctx context.Context, first *kmsg.MetadataResponse, topics []string) *kmsg.MetadataResponse {
	answers := make([]*kmsg.MetadataResponse, len(first.Brokers))
	var asking background.Group
	for i, b := range first.Brokers {
		asking.Go(func() { answers[i], _ = c.MetadataOf(ctx, b.NodeID, topics...) }) // a later request reports a silent broker
	}
	asking.Wait()
	all := testimony{}
	for i, other := range answers {
		if other != nil && c.describesThisCluster(other) {
			all[c.Addr(first.Brokers[i].NodeID)] = other
		}
	}
	newest := first
	if opinions := groupOpinions(first, all, agree); len(opinions) > 1 {
		adopted, _ := c.adoptNewest(opinions)
		newest = adopted.metadata
	}
	merged := cloneMetadata(newest)
	known := maps.Collect(partitionsOf(merged))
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
