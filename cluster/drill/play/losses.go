package play

import (
	"fmt"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/values/logs"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// judgeGuarantees breaks a case in which Kafka broke a guarantee, such as an idempotent writer's order. That needs no limit. A case that
// allows lost, duplicated or reordered records expects broken guarantees, so only its limits count.
func (c *Case) judgeGuarantees(planned script.Case) {
	allowsSome := func(l script.Limit) bool {
		return l.Most > 0 && (l.What == script.Lost || l.What == script.Duplicated || l.What == script.Reordered)
	}
	if planned.AllowsLoss || planned.AllowsDuplicates || planned.AllowsReordering || slices.ContainsFunc(planned.Expect, allowsSome) {
		return
	}
	if c.Measured != nil && c.Outcome != measure.Broken && len(c.Reasons) > 0 {
		c.Outcome, c.Why = measure.Broken, slices.Clone(c.Reasons)
	}
}

// judgeLosses applies the limit for lost records to the partitions without a writer of kdrill, by the records of the faults.
// Committed records were acknowledged. Other truncated ones were only if they had acks=1, and the log does not show their writer.
func (c *Case) judgeLosses(planned script.Case) {
	limits := planned.LimitsWithLoss()
	at := slices.IndexFunc(limits, func(l script.Limit) bool { return l.What == script.Lost })
	if at < 0 {
		return
	}

	var committed logs.LostRecords
	var partitions, doubts []string
	losses := c.UncountedLosses()
	for _, partition := range slices.Sorted(maps.Keys(losses)) {
		if loss := losses[partition]; loss.IsCommitted {
			committed, partitions = committed.Add(loss), append(partitions, partition)
		} else if names := c.weakWriters(partition); len(names) > 0 {
			const doubt = "a failover truncated %s, which %s wrote with acks=1: acknowledged records may be lost"
			doubts = append(doubts, fmt.Sprintf(doubt, partition, human.And(names)))
		}
	}

	counted, _ := c.Cost(script.Lost)
	switch most := limits[at].Most; {
	case committed.IsCommitted && counted+max(committed.Records, 1) > most: // Apache's brokers log a truncation without its size
		c.Outcome = measure.Broken
		c.Why = append(c.Why, fmt.Sprintf("%s, and the limit is %d", committed.In(ListSome(partitions)), most))
	case len(doubts) > 0 && c.Outcome != measure.Broken:
		c.Outcome, c.Why = measure.Inconclusive, slices.Concat(c.Why, doubts)
	}
}

// UncountedLosses returns the losses of the faults in the partitions without numbered records.
func (c *Case) UncountedLosses() map[string]logs.LostRecords {
	var all []failure.Loss
	for i := range c.Failure.Faults {
		all = append(all, c.Failure.Faults[i].Losses()...)
	}
	losses := failure.ByPartition(all)
	if _, isCounted := c.Cost(script.Lost); isCounted && c.Measured != nil { // a check counts results, and measures no partition
		for _, p := range c.Measured.Partitions {
			if !p.NoWriter {
				delete(losses, p.Partition)
			}
		}
	}
	return losses
}

// weakWriters returns the programs that have written to the topic of a partition with acks=1.
func (c *Case) weakWriters(partition string) (names []string) {
	if c.Measured == nil {
		return nil
	}
	at, _ := admin.ParsePartition(partition)
	for i := range c.Programs {
		if p := &c.Programs[i]; slices.Contains(p.WeakTopics, at.Topic) {
			names = append(names, p.Name)
		}
	}
	return names
}
