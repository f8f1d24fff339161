package records

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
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

// restore decides where the records of --input json go, and whether the topic would keep them and its own.
type restore struct {
	client     *kclient.Client
	topic      string
	partitions int // of the topic; 0 if unknown
	byKey      records.Partitioner
	mustKeep   bool                     // --keep-partitions
	accept     func(operate.Plan) error // the gate

	checksTimes, checksCompaction bool

	keeps       bool
	isCompacted func() bool
	hasBegun    map[int32]bool // by the partition that a record names
	checked     time.Time      // the topic keeps records of this time and later
}

// begin takes the first records of the input, before any is sent.
func (s *restore) begin(ctx context.Context, first []records.Record) error {
	s.hasBegun, s.checked = map[int32]bool{}, time.Now()
	s.isCompacted = sync.OnceValue(func() bool { return operate.IsCompacted(ctx, s.client, s.topic) })
	s.keeps = s.mustKeep
	if !s.keeps {
		s.byKey, s.keeps = s.byKey.ForRestore(first, s.partitions)
	}

	oldest, hasSaved := s.checked, false
	for i := range first {
		r := &first[i]
		if r.Transaction != "" { // it is not sent
			continue
		}
		if r.Dated() && r.Time.Before(oldest) {
			oldest = r.Time
		}
		hasSaved = hasSaved || isSaved(r)
	}
	return s.check(ctx, oldest, hasSaved)
}

// isSaved reports whether a record was read from a topic. One with only a key and a value is new, and is meant to replace the old value.
func isSaved(r *records.Record) bool { return r.Dated() || r.Partition >= 0 || r.Offset >= 0 }

// check passes the harms of further records through the gate together, because one --yes accepts all of them.
func (s *restore) check(ctx context.Context, oldest time.Time, hasSaved bool) error {
	var plans []operate.Plan
	if s.checksCompaction && hasSaved {
		s.checksCompaction = false
		plans = append(plans, operate.PlanRestore(ctx, s.client, s.topic))
	}
	if s.checksTimes && oldest.Before(s.checked) {
		s.checked = oldest
		plan := operate.PlanWrite(ctx, s.client, s.topic, oldest)
		s.checksTimes = len(plan.Harms()) == 0 // one answer covers all records
		plans = append(plans, plan)
	}
	if len(plans) == 0 {
		return nil
	}
	return s.accept(operate.Join(plans...))
}

// place sets the partition of a record to -1 unless it keeps the one that it names.
func (s *restore) place(ctx context.Context, r *records.Record) error {
	switch {
	case s.hasBegun == nil: // the input has another format
		return nil
	case s.mustKeep && r.Partition < 0:
		return errors.New(`it has no "partition", which --keep-partitions needs`)
	case s.mustKeep && s.partitions > 0 && int(r.Partition) >= s.partitions:
		const text = "--keep-partitions needs partition %d, but %s has only %s: add partitions, or leave out the flag"
		return fmt.Errorf(text, r.Partition, s.topic, human.Plural(s.partitions, "partition"))
	}

	named, wasSaved := r.Partition, isSaved(r)
	if !s.keeps || (r.FormerKey != nil && !s.mustKeep && s.isCompacted()) { // later records must find the new key
		r.Partition = -1
	}
	oldest := s.checked
	if !s.hasBegun[named] && r.Dated() { // retention deletes a segment by its newest record, so a later one is safe
		s.hasBegun[named], oldest = true, r.Time
	}
	return s.check(ctx, oldest, wasSaved)
}
