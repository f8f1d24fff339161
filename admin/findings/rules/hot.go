package rules

import (
	"fmt"

	"kdrill/admin"
	"kdrill/internal/human"
)

// The limits for a hot partition.
const (
	hotTimes   = 5
	hotPeriods = 3
	hotRate    = 10 // records a second; fewer burden no broker and no consumer
	// A producer without keys sends up to 64 kB to one partition before it chooses again.
	aloneBytes   = 500_000
	aloneRecords = 20_000
)

var hot = Rule{
	Kind: admin.Hot, topic: findHot,
	When: when("A topic is `hot` if one of its partitions gets far more records than the others. For %s, that partition must meet "+
		"all of these conditions:\n"+
		"- It gets at least %d records a second.\n"+
		"- It gets at least %d times the mean of the other partitions.\n"+
		"- It gets at least three times as many records as the next busiest partition.",
		hotPeriods*admin.SpreadOver, hotRate, hotTimes),
	Twin: "bursts; a producer without keys that fills one partition after the other; a few keys that are equally busy",
}

func findHot(out *Report, s *admin.Snapshot, t *admin.Topic) {
	others := int64(len(t.Partitions) - 1)
	if others > 0 && !t.Internal && s.ObservedFor() < hotPeriods*admin.SpreadOver {
		out.needHistory("Hot partitions, and rebalances of groups without lag,", hotPeriods*admin.SpreadOver)
	}
	spread := &t.Spread
	least := hotRate * spread.Over.Seconds()
	if spread.Periods < hotPeriods || others < 1 || float64(spread.Records) < least/2 || hasIrregularWrites(t.Name) {
		return
	}
	at := admin.TopicPartition{Topic: t.Name, Partition: spread.Partition}
	signal := out.add(admin.Finding{
		Kind: admin.Hot, Subject: t.Name, Since: spread.Since, Summary: fmt.Sprintf("partition %d gets all records", at.Partition),
		Record: &admin.Position{TopicPartition: at, Offset: -1},
		Evidence: []string{
			fmt.Sprintf("Within %s, partition %d got %s, and the rest of the topic got %s.",
				human.Age(spread.Over), at.Partition, records(spread.Records), human.Count(spread.Others)),
			fmt.Sprintf("It has been the busiest partition for at least %s.", human.Age(s.At.Sub(spread.Since))),
		},
		Advice: "Count the keys of its records to find the busy one. More partitions do not help against a single key.",
	})
	if spread.Others > 0 {
		times := human.Count(spread.Records * others / spread.Others)
		signal.Summary = fmt.Sprintf("partition %d gets %s times the records of the others", at.Partition, times)
	}
	p, found := s.Partition(at)
	isBeyondBatches := spread.Total >= aloneRecords || found && float64(spread.Total)*bytesPerRecord(p) >= aloneBytes
	isEven := spread.Records*others < hotTimes*spread.Others
	signal.IsWeak = float64(spread.Records) < least || isEven || spread.Shared < hotPeriods && !isBeyondBatches
}
