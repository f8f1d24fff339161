package reassign

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/shell"
)

// Each replica deletes its own old records. Unless its topic has a value, it takes the retention and the cleanup policy from its broker.
// So a new broker with Kafka's default of seven days deletes what older brokers keep for ever, although no request and no replica fails.

const (
	retentionTime = "retention.ms"
	retentionSize = "retention.bytes"
	cleanupPolicy = "cleanup.policy"
)

// These values replace unknown ones. A loss is certain if it happens with the most favourable ones, and possible with the opposite ones.
var (
	keepsAll   = Configs{retentionTime: "-1", retentionSize: "-1", cleanupPolicy: ""}
	deletesAll = Configs{retentionTime: "0", retentionSize: "0", cleanupPolicy: "compact,delete"}
)

// retentionReading has the known values by their names in a topic. It is empty if no config was requested, or all brokers agree.
type retentionReading struct {
	brokers map[int32]Configs
	topics  map[string]Configs // only their own values
}

func (e Executor) readRetention(ctx context.Context, s *admin.Snapshot) (retentionReading, error) {
	var serving []int32
	for _, b := range s.Brokers {
		if b.Serves() {
			serving = append(serving, b.ID)
		}
	}
	names := []string{"log.retention.ms", "log.retention.minutes", "log.retention.hours", "log.retention.bytes", "log.cleanup.policy"}
	r := retentionReading{brokers: map[int32]Configs{}}
	for id, configs := range e.Cluster.ConfigsOfBrokers(ctx, serving, names...) {
		r.brokers[id] = inheritedFrom(configs)
	}
	isUnknown := func(b admin.Broker) bool { return len(r.brokers[b.ID]) < len(keepsAll) }
	agree := len(slices.CompactFunc(slices.Collect(maps.Values(r.brokers)), maps.Equal)) < 2
	if agree && !slices.ContainsFunc(s.Brokers, isUnknown) {
		return retentionReading{}, nil
	}
	var err error
	r.topics, err = e.Cluster.TopicOverrides(ctx, readableTopics(s), retentionTime, retentionSize, cleanupPolicy)
	if err != nil && !kclient.Denied(err) && !kclient.Withheld(err) {
		return r, fmt.Errorf("could not read the retention of the topics: %w", err)
	}
	return r, nil
}

// inheritedFrom returns the values that a topic gets from a broker. The smallest unit of time counts: KafkaConfig.logRetentionTimeMillis.
func inheritedFrom(broker Configs) Configs {
	inMillis := func(name string, unit time.Duration) string {
		n, err := strconv.ParseInt(broker[name], 10, 32)
		if err != nil {
			return ""
		}
		return strconv.FormatInt(max(-1, n*unit.Milliseconds()), 10)
	}
	minutes, hours := inMillis("log.retention.minutes", time.Minute), inMillis("log.retention.hours", time.Hour)
	values := Configs{
		retentionTime: cmp.Or(broker["log."+retentionTime], minutes, hours),
		retentionSize: broker["log."+retentionSize],
	}
	maps.DeleteFunc(values, func(_, value string) bool { return value == "" })
	if policy, isReported := broker["log."+cleanupPolicy]; isReported { // an empty policy keeps all records
		values[cleanupPolicy] = policy
	}
	return values
}

// on returns the values that a broker applies to a topic. A topic whose configs are unknown may inherit all.
func (r retentionReading) on(broker int32, topic string, ifUnknown Configs) Configs {
	values := maps.Clone(ifUnknown)
	maps.Copy(values, r.brokers[broker])
	maps.Copy(values, r.topics[topic])
	return values
}

// findStricter returns a config by which one replica deletes records that another one keeps, or "".
func findStricter(one, other Configs) string {
	for _, policy := range []string{"compact", "delete"} {
		if strings.Contains(one[cleanupPolicy], policy) && !strings.Contains(other[cleanupPolicy], policy) {
			return cleanupPolicy
		}
	}
	limit := func(text string) int64 {
		if n, err := strconv.ParseInt(text, 10, 64); err == nil && n >= 0 {
			return n
		}
		return math.MaxInt64
	}
	for _, name := range []string{retentionTime, retentionSize} {
		if strings.Contains(one[cleanupPolicy], "delete") && limit(one[name]) < limit(other[name]) {
			return name
		}
	}
	return ""
}

// requireRetention returns an error if a new replica would delete records that a present one keeps. The leader decides if it is known.
func (r result) requireRetention() error {
	reading := r.guard.retention
	present := append([]int32{r.partition.Leader}, r.From...)
	i := slices.IndexFunc(present, func(id int32) bool { return reading.brokers[id] != nil })
	if i < 0 || r.Size == 0 {
		return nil
	}
	before := reading.on(present[i], r.Topic, deletesAll)
	for _, id := range r.Adding() {
		after := reading.on(id, r.Topic, keepsAll)
		if name := findStricter(after, before); name != "" {
			const text = "%s would delete records of %s that %s keeps, because its default for %s is %s instead of %s: " +
				"give the brokers the same value, or set one for the topic (%s)"
			alter := shell.Command("kdrill topic alter", r.Topic).With("--config", name+"="+before[name])
			return fmt.Errorf(text, admin.NodeName(id), r, admin.NodeName(present[i]), name, after[name], before[name], alter)
		}
	}
	return nil
}

// source returns the broker from which new replicas will copy: the leader, or its likely successor.
func (r result) source() int32 {
	candidates := slices.Concat([]int32{r.partition.Leader}, r.partition.ISR)
	if i := slices.IndexFunc(candidates, r.guard.Serves); i >= 0 {
		return candidates[i]
	}
	return r.From[max(0, slices.IndexFunc(r.From, func(id int32) bool { return mayBeComplete(r.partition, id) }))]
}

// harmOfUnknownRetention includes empty partitions, because their first record would otherwise hold the plan.
func (r result) harmOfUnknownRetention() []Harm {
	reading := r.guard.retention
	if reading.brokers == nil {
		return nil
	}
	source := r.source()
	before := reading.on(source, r.Topic, keepsAll)
	for _, id := range r.Adding() {
		unread := slices.DeleteFunc([]int32{source, id}, func(id int32) bool { return len(reading.brokers[id]) == len(keepsAll) })
		if len(unread) == 0 || findStricter(reading.on(id, r.Topic, deletesAll), before) == "" {
			continue
		}
		advice := "Compare log.retention.* and log.cleanup.policy on both, or get DescribeConfigs on the cluster"
		if !r.guard.Serves(source) {
			advice = "To check it, first start " + admin.NodeName(source)
		}
		const text = "%s may delete records of %s that %s keeps: kdrill could not read the default retention of %s. %s"
		return r.harm(UnknownRetention, text, admin.NodeName(id), r, admin.NodeName(source), BrokerNames(unread), advice)
	}
	return nil
}

// nameUnknownRetention adds that risk to the waiting moves that lack it, and returns its warning or "". A continued plan may come from a
// release that did not check the retention, and would otherwise wait for ever for a permission.
func (t *tracker) nameUnknownRetention(s State) string {
	unnamed := slices.DeleteFunc(t.inState(MoveWaiting), func(r Reassignment) bool { return slices.Contains(r.Risks, UnknownRetention) })
	harms := Guard(s, Change{Start: unnamed}).Harms
	isUnknown := map[admin.TopicPartition]bool{}
	for _, h := range harms {
		if h.Kind == UnknownRetention {
			isUnknown[h.TopicPartition] = true
		}
	}
	for i, m := range t.moves {
		if isUnknown[m.TopicPartition] {
			t.moves[i].Risks = append(slices.Clone(m.Risks), UnknownRetention)
		}
	}
	return describeHarms(harms, UnknownRetention)
}
