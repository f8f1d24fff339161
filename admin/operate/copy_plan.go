package operate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/internal/human"
)

// Plan returns the plan of a copy within one cluster, for a snapshot.
func (o CopyRecords) Plan(s *admin.Snapshot) (Plan, error) {
	if err := o.Check(); err != nil || s == nil {
		return Plan{}, err
	}
	return o.planBetween(s, s)
}

func (o CopyRecords) planBetween(source, target *admin.Snapshot) (Plan, error) {
	from, ok := source.Topic(o.From)
	if !ok {
		return Plan{}, kclient.NoTopic(source, o.From)
	}
	copied := "the records of " + o.From
	if len(o.Filters) > 0 {
		copied = "the matching records of " + o.From
	}

	var plan Plan
	n, known := plan.basis.countRecords(from)
	plan.basis.whenBusy = "Records are still being written: those that arrive before the copy starts are copied, too."
	change := Change{What: "topic " + o.To, After: "also " + copied}
	switch to, exists := target.Topic(o.To); {
	case o.Route != "":
		change.What = "topics named by " + o.Route
	case exists:
		plan.basis.noteTopic(to.Name, to.ID)
		had, known := recordsOf(to)
		plan.basis.facts = append(plan.basis.facts, fmt.Sprint("the target is empty: ", had == 0 && known))
		change.Before = holds(len(to.Partitions), had, known, to.IsCompacted())
		if err := o.checkPartitions(len(from.Partitions), o.To, len(to.Partitions)); err != nil {
			return Plan{}, err
		}
		if len(from.Partitions) != len(to.Partitions) && !o.KeepPartitions {
			plan.note("The number of partitions differs, so the keys choose them.")
		}
	case !o.Create:
		return Plan{}, missing(o.To)
	default:
		change.After = "created, with the configs and " + strings.TrimPrefix(copied, "the ")
	}
	if _, exists := target.Topic(o.To); n == 0 && known && (exists || o.Route != "") {
		return Plan{basis: plan.basis}, nil
	}

	plan.Changes = []Change{change}
	plan.harm(LosesData, stateOverwrite(target, o.To))
	const text = "Reads from %s: %s. Keys, headers and times do not change."
	amount := holds(len(from.Partitions), n, known, from.IsCompacted())
	plan.prepend(asEffect|inCost, Consequence{Text: fmt.Sprintf(text, o.From, amount)})
	return plan, nil
}

// prepare implements Operation. It counts the records that match the filters.
func (o CopyRecords) prepare(ctx context.Context, env Env) (Plan, error) {
	plan, err := o.readPlan(ctx, env.source(), env.Client)
	needsCount := len(o.Filters) > 0 && len(plan.Changes) > 0 && !o.SkipsCount && !o.Back
	if err != nil || !needsCount {
		return plan, err
	}
	matches, err := o.countMatches(ctx, env.source(), countTimeout)
	if err != nil {
		return Plan{}, fmt.Errorf("count the matches in %s: %w", o.From, err)
	}
	plan.prepend(asEffect|inCost, Consequence{Text: matches})
	o.SkipsCount = true // the check of a confirmed plan does not read the topic again
	plan.basis.bound = o
	return plan, nil
}

// readPlan plans a copy between two clusters, which may be the same.
func (o CopyRecords) readPlan(ctx context.Context, from, to *kclient.Client) (Plan, error) {
	if o.Back {
		return o.planBack(ctx, from)
	}
	if err := o.Check(); err != nil {
		return Plan{}, err
	}
	oldest, err := o.findTargets(ctx, from)
	if err != nil {
		return Plan{}, err
	}

	targets := slices.Sorted(maps.Keys(oldest))
	interest := interestInTopics(slices.Concat(targets, []string{o.From}))
	if o.Create || to != from {
		interest.Optional = targets
	}
	source, err := observe.Once(ctx, from, interest)
	target := source
	if err == nil && to != from {
		interest.Optional = []string{o.From}
		if o.Create {
			interest.Optional = interest.Only
		}
		target, err = observe.Once(ctx, to, interest)
	}
	if err != nil {
		return Plan{}, err
	}
	plan, err := o.planBetween(source, target)
	if err != nil || len(plan.Changes) == 0 {
		return plan, err
	}
	return plan, o.judgeTargets(ctx, &plan, copyEnds{from, to, source, target}, oldest)
}

// findTargets returns the topics that the copy writes to, each with the time of its oldest record, or zero if that is not read yet.
func (o CopyRecords) findTargets(ctx context.Context, c *kclient.Client) (map[string]time.Time, error) {
	if o.Route == "" {
		return map[string]time.Time{o.To: {}}, nil
	}
	o.Value = "" // a record that it would leave out only adds a target
	found, err := o.count(ctx, c, 0)
	return found.Oldest, err
}

// count reads the records that the copy would write, all of them or the first few.
func (o CopyRecords) count(ctx context.Context, c *kclient.Client, limit int) (records.Copied, error) {
	counter, spec, err := o.parse(time.Now())
	if err != nil {
		return records.Copied{}, err
	}
	spec.Max, spec.AwaitsTransactions = limit, false
	tail, err := recordio.Tail(c, spec)
	if err != nil {
		return records.Copied{}, err
	}
	return counter.Run(ctx, tail, nil, func(records.Copied, records.Progress) {})
}

// copyEnds has the clients and the snapshots of the source and the target of a copy.
type copyEnds struct {
	from, to       *kclient.Client
	source, target *admin.Snapshot
}

// judgeTargets adds the harms of compaction and retention in the target topics to a plan.
func (o CopyRecords) judgeTargets(ctx context.Context, plan *Plan, ends copyEnds, oldest map[string]time.Time) error {
	source := readCleanup(ctx, ends.from, o.From)
	for _, name := range slices.Sorted(maps.Keys(oldest)) {
		topic, exists := ends.target.Topic(name)
		if !exists && !o.Create {
			return missing(name)
		}
		if o.Route != "" {
			plan.harm(LosesData, stateOverwrite(ends.target, name))
		}

		target := cleanup{name, maps.Clone(source.configs), source.err} // a new topic gets these, but keeps the times of records
		delete(target.configs, timestampType)
		if exists {
			target = readCleanup(ctx, ends.to, name)
			plan.alert(o.warnOfCompaction(source, target, topic), o.warnOfSize(ctx, ends, source, target))
			plan.alertOf(target.timeWarning())
		}
		if target.err != nil {
			plan.alert(target.unknown())
			continue
		}
		retention, err := o.warnOfRetention(ctx, ends.from, target, oldest[name])
		if err != nil {
			return err
		}
		plan.alert(retention)
	}
	return nil
}

// warnOfRetention reads the first record if its time is unknown, because a tail begins with the oldest one.
func (o CopyRecords) warnOfRetention(ctx context.Context, c *kclient.Client, target cleanup, oldest time.Time) (Consequence, error) {
	if _, deletesByTime := target.retention(); deletesByTime && o.Route == "" {
		if !o.mayHaveExpired(ctx, c, target) {
			return Consequence{}, nil
		}
		o.Value = ""
		first, err := o.count(ctx, c, 1)
		if err != nil {
			return Consequence{}, fmt.Errorf("copy %s: %w", o.From, err)
		}
		oldest = first.Oldest[o.To]
	}
	return target.retentionWarning(oldest, time.Now()), nil
}

// mayHaveExpired reports false if each partition of the source is known to begin with a record that the target would keep. That costs
// one request, while a filter may have to read the whole topic to find its first record.
func (o CopyRecords) mayHaveExpired(ctx context.Context, c *kclient.Client, target cleanup) bool {
	return o.mayMatchAt(ctx, c, target.safeSince(time.Now()), func(p admin.Partition, first int64) bool { return first != p.Start })
}

// mayMatchAt reports false if no partition of the source matches, and all could be read. matches gets its first offset from a time on.
func (o CopyRecords) mayMatchAt(ctx context.Context, c *kclient.Client, at time.Time, matches func(admin.Partition, int64) bool) bool {
	interest := interestInTopics([]string{o.From})
	interest.Since = at
	s, err := observe.Once(ctx, c, interest)
	if err != nil {
		return true
	}
	t, exists := s.Topic(o.From)
	return !exists || slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool {
		first, err := Target{Option: ToDatetime, at: interest.Since}.in(s, admin.TopicPartition{Topic: o.From, Partition: p.ID}, -1)
		return err != nil || matches(p, first)
	})
}

func (o CopyRecords) warnOfCompaction(source, target cleanup, topic *admin.Topic) Consequence {
	switch overwrite := target.overwriteWarning(topic); {
	case !target.isCompacted():
	case overwrite.Harm != "" && o.Resume == "": // the first run has written to it
		return overwrite
	case !source.isCompacted():
		text := "Topic " + target.topic + " is compacted, so it keeps only the last copied record of each key."
		return Consequence{Text: text, Kind: "topics keep only the last record of each key", Names: []string{target.topic}, Harm: LosesData}
	}
	return Consequence{}
}

// warnOfSize returns a harm if the source may not fit into the retention.bytes of the target, or else the zero value.
func (o CopyRecords) warnOfSize(ctx context.Context, ends copyEnds, source, target cleanup) Consequence {
	limit, isLimited := target.limit(retentionBytes)
	if !isLimited || (source.err == nil && source.configs[retentionBytes] == target.configs[retentionBytes]) {
		return Consequence{}
	}
	text := "Each partition of " + target.topic + " keeps only its newest " + human.Bytes(limit)
	s, err := observe.Once(ctx, ends.from, interests.Interest{LogDirs: true, Offsets: []string{o.From}, Only: []string{o.From}})
	if err != nil {
		s = ends.source // it has no sizes
	}
	from, exists := s.Topic(o.From)
	if !exists || slices.ContainsFunc(from.Partitions, func(p admin.Partition) bool { return p.Size < 0 }) {
		return Consequence{Text: text + ", and the size of " + o.From + " is unknown.", Harm: Unexamined}
	}

	var largest, sum int64
	for _, p := range from.Partitions {
		largest, sum = max(largest, p.Size), sum+p.Size
	}
	if to, _ := ends.target.Topic(target.topic); len(to.Partitions) != len(from.Partitions) {
		largest = sum / int64(max(len(to.Partitions), 1))
	}
	if largest <= limit {
		return Consequence{}
	}
	return Consequence{Text: text + ", but " + o.From + " has " + human.Bytes(largest) + " for one.", Harm: LosesData}
}

// countTimeout limits how long the question about a large topic is delayed.
const countTimeout = 5 * time.Second
