package records

import (
	"errors"
	"fmt"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func (f produceFlags) checkKeepPartitions() error {
	switch {
	case !f.spec.KeepPartitions:
		return nil
	case f.input.Format != "json":
		return cli.Usagef("--keep-partitions needs --input json, whose records name their partitions")
	case f.spec.Partition >= 0:
		return cli.Usagef("--keep-partitions and --partition exclude each other: give one of them")
	}
	return nil
}

// restoredPartitions compares the partitions that records name with those that they get.
type restoredPartitions struct {
	topic      string
	partitions int // of the topic; 0 if unknown, or if there is nothing to compare
	keeps      bool
	byKey      records.Partitioner

	displaced    int  // records with a key that get another partition
	isFromLarger bool // the records come from a topic with more partitions, so a change is no surprise
}

func newRestoredPartitions(f produceFlags, partitions int, byKey records.Partitioner) *restoredPartitions {
	if f.input.Format != "json" || f.spec.Partition >= 0 {
		partitions = 0
	}
	return &restoredPartitions{topic: f.spec.Topic, partitions: partitions, keeps: f.spec.KeepPartitions, byKey: byKey}
}

// check counts a record, or returns why it cannot keep its partition.
func (p *restoredPartitions) check(r *records.Record) error {
	switch {
	case p.keeps && r.Partition < 0:
		return errors.New(`it has no "partition", which --keep-partitions needs`)
	case p.partitions == 0 || r.Partition < 0:
	case p.keeps && int(r.Partition) >= p.partitions:
		const text = "--keep-partitions needs partition %d, but %s has only %s: add partitions, or leave out the flag"
		return fmt.Errorf(text, r.Partition, p.topic, human.Plural(p.partitions, "partition"))
	case int(r.Partition) >= p.partitions:
		p.isFromLarger = true
	case !p.keeps && r.Key != nil && p.byKey.Partition(r.Key, p.partitions) != r.Partition:
		p.displaced++
	}
	return nil
}

// warning returns sentences if keys have changed their partition.
func (p *restoredPartitions) warning() string {
	if p.displaced == 0 || p.isFromLarger {
		return ""
	}
	const text = "the partition of %s with a key differs from the one in the input: kdrill chooses partitions as Java's clients do, " +
		"but kcat and librdkafka choose others. To keep them, use --keep-partitions with an empty topic."
	return fmt.Sprintf(text, human.Plural(p.displaced, "record"))
}
