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
// the configs, the topic loses no further record.
var deletable = map[string]string{cleanupPolicy: "compact,delete", retentionMS: "-1", retentionBytes: "-1"}

// PlanNow implements Current. A user who may not read the configs learns of a compacted topic from its leaders.
func (o TruncateTopics) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	if err := o.findCompacted(ctx, c); err != nil {
		return Plan{}, err
	}
	return planFromSnapshot(ctx, c, o)
}

// findCompacted refuses the topics in which brokers keep their own state.
func (o *TruncateTopics) findCompacted(ctx context.Context, c *kclient.Client) error {
	o.compacted = readCompacted(ctx, c, o.Topics)
	for _, name := range o.Topics {
		if o.compacted[name] != nil && strings.HasPrefix(name, "__") {
			return fmt.Errorf("truncate topic %s: %w", name, errCompacted)
		}
	}
	return nil
}

// readCompacted returns the value of [TruncateTopics.compacted].
func readCompacted(ctx context.Context, c *kclient.Client, topics []string) map[string]map[string]string {
	resp, err := c.DescribeConfigs(ctx, topics, slices.Sorted(maps.Keys(deletable))...)
	if err != nil {
		return nil
	}

	compacted := map[string]map[string]string{}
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
	}
	return compacted
}

// describeCompacted adds the temporary configs to a plan.
func (o TruncateTopics) describeCompacted(plan *Plan) {
	if len(o.compacted) == 0 {
		return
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
	return nil
}
