package observe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
)

// searchesInline reports whether a reading saves the connections for its searches by time. Only a reading of all offsets has other
// work beside them, which a slow search would delay.
func searchesInline(c *kclient.Client, interest interests.Interest) bool {
	return c.IsDistant() && !c.Config().KeepsRunning && !interest.AllOffsets
}

// forSearches returns the context for the part of a reading that follows the offsets.
func forSearches(ctx context.Context, c *kclient.Client, interest interests.Interest) context.Context {
	if searchesInline(c, interest) {
		return kclient.WithInlineSearches(ctx)
	}
	return ctx
}

// connectAheadForProbes begins to open the connections for fetches before the leaders of a group's partitions are known. In a larger
// cluster, the needless ones could cost more requests than [searchesInline] saves.
func connectAheadForProbes(c *kclient.Client, interest interests.Interest) {
	const maxBrokers = 3
	if searchesInline(c, interest) && len(c.Members()) <= maxBrokers && !c.Config().WithoutRecords {
		c.ConnectAhead(kmsg.Fetch)
	}
}

// readGroupVisibility reads whether the lists of groups can be complete, for a reading of only some topics. It adds the topic of the
// offsets to topics, because no broker lists the groups of an offline partition.
func (l *look) readGroupVisibility(ctx context.Context, c *kclient.Client, topics *kmsg.MetadataResponse) {
	if slices.Contains(c.Hidden(ctx), admin.HiddenGroups) {
		l.world.Hidden = []string{admin.HiddenGroups}
	}
	isOffsets := func(t kmsg.MetadataResponseTopic) bool { return t.Topic != nil && *t.Topic == offsetsTopic }
	if slices.ContainsFunc(topics.Topics, isOffsets) {
		return
	}
	resp, err := c.Metadata(ctx, offsetsTopic)
	if err != nil {
		l.world.noteUnread("groups", err)
		return
	}
	for _, t := range resp.Topics {
		if len(t.Partitions) > 0 {
			topics.Topics = append(topics.Topics, t)
		}
	}
}
