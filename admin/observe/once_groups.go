package observe

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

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
