package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// deletable are the configs of a compacted topic while it is truncated. Kafka refuses DeleteRecords unless the policy includes delete
// (Partition.deleteRecordsOnLeader). That would also start the retention, so its limits are off: if kdrill is killed before it has restored
// the configs, the topic loses no further record. The next truncation restores them from a note.
var deletable = map[string]string{cleanupPolicy: "compact,delete", retentionMS: "-1", retentionBytes: "-1"}

// prepare implements Operation. A user who may not read the configs learns of a compacted topic from its leaders.
func (o TruncateTopics) prepare(ctx context.Context, env Env) (Plan, error) {
	if err := o.findCompacted(ctx, env.Client); err != nil {
		return Plan{}, err
	}
	if o.IsPartial() {
		return o.planPart(ctx, env.Client, o.interest())
	}
	return planFromSnapshot(ctx, env.Client, o, o.interest())
}

// findCompacted refuses the topics in which brokers keep their own state.
func (o *TruncateTopics) findCompacted(ctx context.Context, c *kclient.Client) error {
	o.compacted, o.unrestored = readCompacted(ctx, c, o.Topics)
	for _, name := range o.Topics {
		if o.compacted[name] != nil && strings.HasPrefix(name, "__") {
			return fmt.Errorf("truncate topic %s: %w", name, errCompacted)
		}
	}
	return nil
}

// readCompacted returns these fields of [TruncateTopics].
func readCompacted(ctx context.Context, c *kclient.Client, topics []string) (compacted map[string]map[string]string, unrestored []string) {
	resp, err := c.DescribeConfigs(ctx, topics, slices.Sorted(maps.Keys(deletable))...)
	if err != nil {
		return nil, nil
	}

	compacted = map[string]map[string]string{}
	notes := c.ReplacedConfigs(ctx)
	for _, r := range resp.Resources {
		own := map[string]string{}
		for _, config := range r.Configs {
			if config.Value == nil {
				continue
			}
			if config.Source == kmsg.ConfigSourceDynamicTopicConfig {
				own[config.Name] = *config.Value
			}
			if config.Name == cleanupPolicy && *config.Value == "compact" {
				compacted[r.ResourceName] = own
			}
		}

		// If a user has changed the configs or replaced the topic since the note, they are the user's.
		note, isNoted := notes[r.ResourceName]
		if isNoted && maps.Equal(own, deletable) && note.TopicID == readTopicID(ctx, c, r.ResourceName) {
			compacted[r.ResourceName] = note.Own
			unrestored = append(unrestored, r.ResourceName)
		}
	}
	slices.Sort(unrestored)
	return compacted, unrestored
}

// readTopicID returns "" if the id is unknown.
func readTopicID(ctx context.Context, c *kclient.Client, topic string) string {
	m, err := c.Metadata(ctx, topic)
	if err != nil || len(m.Topics) != 1 {
		return ""
	}
	return topicMetadata(m.Topics[0]).ID
}

// describeCompacted adds the temporary configs to a plan.
func (o TruncateTopics) describeCompacted(plan *Plan) {
	if len(o.compacted) == 0 {
		return
	}
	for _, name := range o.unrestored {
		plan.Changes = append(plan.Changes, Change{
			What: cleanupPolicy + " of " + name, Before: deletable[cleanupPolicy], After: "compact",
			Effect: "left by an interrupted truncation",
		})
	}

	subject := human.Plural(len(o.compacted), "topic") + " are"
	if names := slices.Collect(maps.Keys(o.compacted)); len(names) == 1 {
		subject = "Topic " + names[0] + " is"
	}
	plan.note(subject + " compacted: kdrill sets cleanup.policy to compact,delete with unlimited retention, " +
		"and then restores these configs.")
	plan.basis.ids = append(plan.basis.ids, fmt.Sprint(o.compacted)) // older values must not replace newer ones
}

// empty truncates one topic.
func (o TruncateTopics) empty(ctx context.Context, c *kclient.Client, topic string) error {
	own, isCompacted := o.compacted[topic]
	if !isCompacted {
		return o.truncate(ctx, c, topic)
	}

	allow := AlterConfigs{Topic: topic, Set: deletable}
	err := allow.send(ctx, c, true)
	if err != nil { // such as a missing permission: there is nothing to restore
		return fmt.Errorf("truncate the compacted topic %s: %w", topic, err)
	}

	// Without a state folder, a truncation still works, and only a kill leaves the harmless configs behind.
	_ = c.NoteReplacedConfigs(ctx, topic, &kclient.ReplacedConfigs{TopicID: readTopicID(ctx, c, topic), Own: own})
	if err = allow.send(ctx, c, false); err == nil {
		err = o.truncate(ctx, c, topic)
	}
	return errors.Join(err, restoreConfigs(ctx, c, topic, own)) // a change without a response may have happened, too
}

// restoreConfigs undoes [deletable], also after an interruption.
func restoreConfigs(ctx context.Context, c *kclient.Client, topic string, own map[string]string) error {
	const timeout = 30 * time.Second
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()

	restore := AlterConfigs{Topic: topic, Set: own}
	for _, name := range slices.Sorted(maps.Keys(deletable)) {
		if _, isOwn := own[name]; !isOwn {
			restore.Unset = append(restore.Unset, name)
		}
	}
	if err := restore.send(ctx, c, false); err != nil {
		return fmt.Errorf("%s may still have cleanup.policy compact,delete: restore its configs with %s: %w", topic, restore.Line(), err)
	}

	_ = c.NoteReplacedConfigs(ctx, topic, nil) // a note only counts while the topic has the temporary configs
	return nil
}
