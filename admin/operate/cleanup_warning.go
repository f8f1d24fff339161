package operate

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
)

// cleanup has the configs of a topic that delete records.
type cleanup struct {
	topic   string
	configs map[string]string
	err     error // why they are unknown
}

func readCleanup(ctx context.Context, c *kclient.Client, topic string) cleanup {
	entries, err := c.TopicConfigs(ctx, topic)
	found := cleanup{topic, map[string]string{}, err}
	for _, entry := range entries {
		found.configs[entry.Name] = entry.Value
	}
	return found
}

func (c cleanup) isCompacted() bool { return strings.Contains(c.configs[cleanupPolicy], "compact") }

// limit returns retention.ms or retention.bytes, and whether it applies.
func (c cleanup) limit(name string) (int64, bool) {
	limit, err := strconv.ParseInt(c.configs[name], 10, 64)
	return limit, err == nil && limit >= 0 && strings.Contains(c.configs[cleanupPolicy], "delete")
}

// retention returns retention.ms, and whether it counts from the time that a record brings along.
func (c cleanup) retention() (int64, bool) {
	limit, applies := c.limit(retentionMS)
	return limit, applies && c.configs[timestampType] != "LogAppendTime"
}

// safeSince returns the oldest time of a record that stays long enough to be read: for an hour, or half of a shorter retention.
func (c cleanup) safeSince(now time.Time) time.Time {
	limit, _ := c.retention()
	return time.UnixMilli(max(now.UnixMilli()-(limit-min(time.Hour.Milliseconds(), limit/2)), 0))
}

// EmptyValueWarning returns a sentence about a line with a key and an empty value, or "" unless the topic is known to be compacted.
func EmptyValueWarning(ctx context.Context, c *kclient.Client, topic string) string {
	if !readCleanup(ctx, c, topic).isCompacted() {
		return ""
	}
	return "an empty value does not delete its key from " + topic + ": for a tombstone, write KEY, the separator and NULL, " +
		"and add --null-marker NULL"
}

// compactionWarning returns a harm if an old record that is written again replaces a newer one, or else the zero value.
func (c cleanup) compactionWarning() Consequence {
	if !c.isCompacted() {
		return Consequence{}
	}
	const text = "Topic %s is compacted: each record replaces the value of its key there, even a newer one, and revives a deleted key."
	return Consequence{
		Text: fmt.Sprintf(text, c.topic), Harm: LosesData,
		Kind: "topics are compacted, so old records replace newer values", Names: []string{c.topic},
	}
}

// overwriteWarning returns the harm of writing old records to the topic t, or the zero value. t is nil if it could not be read.
func (c cleanup) overwriteWarning(t *admin.Topic) Consequence {
	if t != nil {
		if n, isKnown := recordsOf(t); isKnown && n == 0 {
			return Consequence{}
		}
	}
	if c.err != nil {
		return c.unknown()
	}
	return c.compactionWarning()
}

// retentionWarning returns a harm if retention may delete a record with the time oldest before a consumer reads it, or else the zero value.
func (c cleanup) retentionWarning(oldest, now time.Time) Consequence {
	if _, applies := c.retention(); !applies || oldest.IsZero() || !oldest.Before(c.safeSince(now)) {
		return Consequence{}
	}
	const text = "The retention of %s is %s, and the oldest record keeps its time, %s: the broker may soon delete it unread. " +
		"Raising retention.ms keeps such records."
	retention := phrases.ConfigWords(retentionMS, c.configs[retentionMS])
	return Consequence{
		Text: fmt.Sprintf(text, c.topic, retention, oldest.UTC().Format(time.RFC3339)), Harm: LosesData,
		Kind: "topics may soon delete the old records unread", Names: []string{c.topic},
	}
}

// timeWarning returns a sentence if a target replaces the times that the records have in their source.
func (c cleanup) timeWarning() string {
	if c.configs[timestampType] != "LogAppendTime" {
		return ""
	}
	return "Topic " + c.topic + " has LogAppendTime, so the records get new times."
}

// unknown returns a harm if the configs could not be read, or else the zero value.
func (c cleanup) unknown() Consequence {
	if c.err == nil {
		return Consequence{}
	}
	return Consequence{
		Text: "It is unknown whether compaction or retention deletes records in " + c.topic + ": " + c.err.Error() + ".", Harm: Unexamined,
		Kind: "topics have an unknown compaction and retention", Names: []string{c.topic},
	}
}

// PlanWrite returns the plan of writing records to a topic. oldest is the time of the oldest one, or zero for the present.
func PlanWrite(ctx context.Context, c *kclient.Client, topic string, oldest time.Time) Plan {
	plan := Plan{Changes: []Change{{What: "topic " + topic, After: "more records"}}}
	plan.harm(LosesData, stateOverwrite(nil, topic))
	if !oldest.IsZero() && time.Since(oldest) > time.Minute {
		found := readCleanup(ctx, c, topic)
		plan.alert(found.retentionWarning(oldest, time.Now()))
		if time.Since(oldest) > time.Hour { // few topics have a shorter retention
			plan.alert(found.unknown())
		}
	}
	return plan
}

// PlanRestore returns the plan of writing records to a topic that were read at an earlier time, as a copy does.
func PlanRestore(ctx context.Context, c *kclient.Client, topic string) Plan {
	plan := Plan{Changes: []Change{{What: "topic " + topic, After: "restored records"}}}
	found := readCleanup(ctx, c, topic)
	if found.err == nil && !found.isCompacted() {
		return plan
	}

	var t *admin.Topic
	if s, err := observe.Once(ctx, c, interestInTopics([]string{topic})); err == nil {
		t, _ = s.Topic(topic)
	}
	plan.alert(found.overwriteWarning(t))
	return plan
}

// PlanTombstones returns the plan of writing tombstones to the partitions that their keys choose. unread is why the topic's records
// could not be read, or nil. Without them, the partitioner of the topic's producers is unknown. partitions is 0 if it is unknown.
func PlanTombstones(topic string, partitions int, unread error) Plan {
	plan := Plan{Changes: []Change{{What: "topic " + topic, After: "tombstones"}}}
	if unread != nil && partitions != 1 {
		const text = "A tombstone deletes its key only in its own partition. That partition is unknown, " +
			"because the records of %s could not be read (%v): name it with -p."
		plan.harm(Unexamined, fmt.Sprintf(text, topic, unread))
	}
	return plan
}
