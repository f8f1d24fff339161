package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin/kclient"
	"kdrill/admin/kclient/connect"
	"kdrill/admin/optional"
)

// startsAtLatest reports whether a connector is a sink that skips all records of a partition in which it has no offset.
func startsAtLatest(c connect.Connector) bool {
	return c.Type == "sink" && strings.EqualFold(strings.TrimSpace(c.Config["consumer.override.auto.offset.reset"]), "latest")
}

// planWithoutOffsets plans an operation that deletes offsets of groups, with its harm to the sinks that use these groups. A snapshot
// does not have the configs of connectors.
func planWithoutOffsets(ctx context.Context, c *kclient.Client, o snapshotPlanner, groups ...string) (Plan, error) {
	plan, err := planFromSnapshot(ctx, c, o, interestIn(groups))
	if err != nil {
		return plan, err
	}

	connectors, err := readConnectors(ctx, c)
	if i := slices.IndexFunc(groups, hasNameOfSink); err != nil && i >= 0 {
		const text = "It is unknown whether the sink of group %s would skip its unread records: %v."
		plan.harm(Unexamined, fmt.Sprintf(text, groups[i], err))
	}
	for _, sink := range connectors {
		if startsAtLatest(sink) && slices.Contains(groups, sink.SinkGroup()) {
			const text = "Without the offsets of group %s, the sink %s skips its unread records: its auto.offset.reset is latest."
			plan.harm(LosesData, fmt.Sprintf(text, sink.SinkGroup(), sink.Name))
		}
	}
	return plan, nil
}

// hasNameOfSink reports whether a group has the name that Kafka Connect gives to the group of a sink by default.
func hasNameOfSink(group string) bool { return strings.HasPrefix(group, "connect-") }

// readConnectors returns no connectors and no error if the user has named no worker.
func readConnectors(ctx context.Context, c *kclient.Client) ([]connect.Connector, error) {
	workers, err := c.Connect()
	if _, isUnset := errors.AsType[optional.UnsetError](err); isUnset {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return workers.Connectors(ctx)
}
