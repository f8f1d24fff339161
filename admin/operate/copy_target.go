package operate

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

const timestampType = "message.timestamp.type"

// The limits for the times of new records. KIP-937 has split the last one into the others in Kafka 3.6, and Kafka 4 has lowered the
// default for the future to one hour.
const (
	maxPastMS       = "message.timestamp.before.max.ms"
	maxFutureMS     = "message.timestamp.after.max.ms"
	maxDifferenceMS = "message.timestamp.difference.max.ms"
)

// vitalConfigs decide which records a topic accepts and keeps.
var vitalConfigs = []string{cleanupPolicy, retentionMS, retentionBytes, maxMessageBytes}

// ready checks a target topic before its first record, and creates it if it is missing. It reports whether the records keep their
// partitions. to is nil if records are only counted.
func (o CopyRecords) ready(ctx context.Context, from, to *kclient.Client, topic string, partitions int, warn func(string)) (bool, error) {
	if err := o.checkOrigin(topic); o.Back && err != nil {
		return false, err
	}
	if to == nil {
		return true, nil
	}
	m, err := to.ConfirmedMetadata(ctx, topic)
	switch {
	case err != nil || len(m.Topics) == 0:
		return false, err
	case m.Topics[0].ErrorCode != kerr.UnknownTopicOrPartition.Code:
		has := len(m.Topics[0].Partitions)
		return o.Back || o.KeepPartitions || has == partitions, o.checkPartitions(partitions, topic, has)
	case !o.Create:
		return false, missing(topic)
	}

	create, unfit, err := o.newTarget(ctx, from, to, CreateTopic{Topic: topic, Partitions: int32(partitions)})
	if err != nil {
		return false, err
	}
	if len(unfit) > 0 {
		warn("topic " + topic + " is created without " + human.And(unfit) + ", which does not fit the target")
	}
	_, err = create.create(ctx, to)
	return true, err
}

// movesNewKeys returns [records.Copy.MovesNewKeys]. Compaction needs a key where the target's producers will write it. to may be nil.
func (o CopyRecords) movesNewKeys(ctx context.Context, to *kclient.Client) func(topic string) bool {
	if to == nil || o.KeepPartitions {
		return nil
	}
	compacted := map[string]bool{}
	return func(topic string) bool {
		if _, isRead := compacted[topic]; !isRead {
			compacted[topic] = IsCompacted(ctx, to, topic)
		}
		return compacted[topic]
	}
}

// TargetError is the error of a copy whose advice is meant for the target cluster.
type TargetError struct{ error }

func (e TargetError) Unwrap() error { return e.error }

func inTarget(err error) error {
	if err == nil {
		return nil
	}
	return TargetError{err}
}

// checkPartitions returns an error if a target has too few partitions to keep those of the source.
func (o CopyRecords) checkPartitions(needed int, target string, has int) error {
	if o.KeepPartitions && has > 0 && has < needed {
		const text = "--keep-partitions needs %d partitions, but %s has %d: add partitions, or leave out the flag"
		return fmt.Errorf(text, needed, target, has)
	}
	return nil
}

// newTarget gives a new topic the configs of the source, and names those that the target does not accept.
func (o CopyRecords) newTarget(ctx context.Context, from, to *kclient.Client, create CreateTopic) (CreateTopic, []string, error) {
	entries, _ := from.TopicConfigs(ctx, o.From) // the plan has called that a harm
	vital, others := portableConfigs(entries, from != to)
	create.Configs = vital
	planned, err := create.request(ctx, to, true)
	if err != nil {
		return create, nil, fmt.Errorf("create topic %s with the retention of %s: %w", create.Topic, o.From, err)
	}
	for _, c := range planned.Configs {
		if c.Name == timestampType && c.Value != nil && *c.Value != "CreateTime" { // the brokers would replace the times
			create.Configs[timestampType] = "CreateTime"
		}
	}

	maps.Copy(others, o.timestampLimits(ctx, from, entries, planned.Configs))

	var unfit []string
	for _, name := range slices.Sorted(maps.Keys(others)) {
		create.Configs[name] = others[name]
		minISR, _ := strconv.Atoi(others[name])
		lacksReplicas := name == minInSync && minISR > max(int(planned.ReplicationFactor), 1)
		if _, err := create.request(ctx, to, true); err != nil || lacksReplicas {
			delete(create.Configs, name)
			unfit = append(unfit, name)
		}
	}
	return create, unfit, nil
}

// timestampLimits returns the limits with which a new topic accepts the records of the source. defaults are its configs without them, and
// are empty before Kafka 2.4.
func (o CopyRecords) timestampLimits(
	ctx context.Context, from *kclient.Client, source []kclient.ConfigEntry, defaults []kmsg.CreateTopicsResponseTopicConfig,
) map[string]string {
	const unlimited = math.MaxInt64
	limits := map[string]string{}
	usualFuture := int64(unlimited)
	for _, c := range defaults {
		if c.Value == nil {
			continue
		}
		limit, err := strconv.ParseInt(*c.Value, 10, 64)
		switch {
		case err != nil || limit == unlimited:
		case c.Name == maxFutureMS:
			usualFuture = limit
		case c.Name == maxPastMS || c.Name == maxDifferenceMS: // the records have aged since the source accepted them
			limits[c.Name] = strconv.FormatInt(unlimited, 10)
		}
	}
	if usualFuture == unlimited {
		return limits
	}

	own, isOwn := int64(0), false
	if i := slices.IndexFunc(source, func(e kclient.ConfigEntry) bool { return e.Name == maxFutureMS }); i >= 0 {
		own, _ = strconv.ParseInt(source[i].Value, 10, 64) // a broker has checked it
		isOwn = source[i].Source == kclient.SourceTopic
	}
	switch {
	case o.mayHaveRecordsAfter(ctx, from, max(own, usualFuture)): // the limit was lowered since
		limits[maxFutureMS] = strconv.FormatInt(unlimited, 10)
	case own > usualFuture && (isOwn || o.mayHaveRecordsAfter(ctx, from, usualFuture)):
		limits[maxFutureMS] = strconv.FormatInt(own, 10)
	}
	return limits
}

// mayHaveRecordsAfter reports false if the source is known to have no record whose time is more than a number of milliseconds ahead.
func (o CopyRecords) mayHaveRecordsAfter(ctx context.Context, c *kclient.Client, ms int64) bool {
	now := time.Now().UnixMilli()
	if ms > math.MaxInt64-now {
		return false
	}
	return o.mayMatchAt(ctx, c, time.UnixMilli(now+ms), func(p admin.Partition, first int64) bool { return first < p.End })
}

// portableConfigs returns the configs that a topic sets itself, except those that would harm its copy. Another cluster has other
// defaults, so there the vital ones are set in any case.
func portableConfigs(entries []kclient.ConfigEntry, isOtherCluster bool) (vital, others map[string]string) {
	vital, others = map[string]string{}, map[string]string{}
	for _, e := range entries {
		isOwn := e.Source == kclient.SourceTopic
		rejectsOldTimes := strings.HasPrefix(e.Name, "message.timestamp.")
		switch {
		case e.Sensitive || listsThrottledReplicas(e.Name) || rejectsOldTimes:
		case slices.Contains(vitalConfigs, e.Name) && (isOwn || isOtherCluster):
			vital[e.Name] = e.Value
		case isOwn:
			others[e.Name] = e.Value
		}
	}
	return vital, others
}
