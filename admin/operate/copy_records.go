package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/admin/records/recordio"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// CopyRecords copies the current records of a topic to another topic, or to the topics that each record names.
type CopyRecords struct {
	From    string
	To      string // a topic; empty if Route names it
	Route   string // jq expression for the topic
	Value   string // jq expression for the new value; empty keeps the value
	Filters []string
	Since   string // only records from this time on
	Until   string // only records before this time
	Resume  string // position where an earlier copy ended
	Context string // name of the target cluster, if it is another one
	Create  bool   // create missing topics
	Back    bool   // send dead letters to their original topics

	KeepPartitions bool // write each record to the partition with its old number, whatever its key is
	SkipValidation bool // write a new value even if it breaks its JSON Schema

	until   records.Place // the end of the dead letters that the plan has counted
	counted bool          // the plan has shown the number of matches, so its check does not read the topic again
}

// Line implements Operation.
func (o CopyRecords) Line() shell.Line {
	line := shell.Command("kdrill copy", o.From)
	if o.To != "" {
		line = shell.Command("kdrill copy", o.From, o.To)
	}
	flag := func(name, value string) {
		if value != "" {
			line = line.With(name, value)
		}
	}
	if o.Back {
		line = line.Add("--back")
	}
	flag("--to", o.Route)
	flag("--value", o.Value)
	line = line.With("--filter", o.Filters...)
	flag("--since", o.Since)
	flag("--until", o.Until)
	flag("--resume", o.Resume)
	flag("--to-context", o.Context)
	if o.Create {
		line = line.Add("--create")
	}
	if o.KeepPartitions {
		line = line.Add("--keep-partitions")
	}
	if o.SkipValidation {
		line = line.Add("--skip-validation")
	}
	return line
}

// mostCopied is the largest size of a copied record in bytes. No broker accepts larger ones.
const mostCopied = 256 << 20

// Check returns an error if the operation is invalid in every cluster.
func (o CopyRecords) Check() error {
	_, _, err := o.parse(time.Now())
	return err
}

func (o CopyRecords) checkTarget() error {
	switch {
	case o.Back && (o.To+o.Route+o.Value+o.Context != "" || o.Create):
		return errors.New("--back sends records unchanged to their origin: " +
			"use either it, or TOPIC, --to, --to-context, --value and --create")
	case o.Back && o.KeepPartitions:
		return errors.New("--back sends records to their original partitions: leave out --keep-partitions")
	case o.Back:
	case (o.To == "") == (o.Route == ""):
		return errors.New("name the topic to copy to, or a jq expression that returns it for each record")
	case o.To == o.From && o.Context == "":
		return fmt.Errorf("cannot copy %s to itself: name another topic, or another cluster with --to-context", o.To)
	}
	return nil
}

func (o CopyRecords) parse(now time.Time) (c records.Copy, spec records.Spec, err error) {
	c = records.Copy{Topic: o.To, Back: o.Back, Until: o.until}
	spec = records.Spec{Topic: o.From, Start: records.Start{Kind: records.StartBeginning}, Most: mostCopied}
	if err := o.checkTarget(); err != nil {
		return c, spec, err
	}
	if o.Route != "" {
		if c.Route, err = filter.ParseExpr(o.Route); err != nil {
			return c, spec, fmt.Errorf("--to: %w", err)
		}
	}
	if o.Value != "" {
		if c.Value, err = filter.ParseExpr(o.Value); err != nil {
			return c, spec, fmt.Errorf("--value: %w", err)
		}
	}
	if o.Since != "" {
		at, err := records.ParseTime(o.Since, now)
		if err != nil {
			return c, spec, fmt.Errorf("--since: %w", err)
		}
		spec.Start = records.Start{Kind: records.StartTime, Time: at}
		spec.Since = at
	}
	if err := spec.EndAt(o.Until, now); err != nil {
		return c, spec, err
	}
	if o.Resume != "" {
		rest, err := records.ParseRest(o.Resume)
		if err != nil {
			return c, spec, fmt.Errorf("--resume %w", err)
		}
		spec.Start = records.Start{Kind: records.StartPlace, Place: rest.From, Strict: true}
		if c.Until == nil {
			c.Until = rest.Until
		}
	}
	var all filter.List
	for _, text := range o.Filters {
		filters, err := filter.ParseForWrite(text)
		if err != nil {
			return c, spec, err
		}
		all = append(all, filters...)
	}
	spec.Filters = all
	return c, spec, nil
}

// Interest implements Interested.
func (o CopyRecords) Interest() interests.Interest {
	return interests.Interest{Offsets: []string{o.From, o.To}}
}

// Plan implements Operation, for a copy within one cluster.
func (o CopyRecords) Plan(s *admin.Snapshot) (Plan, error) {
	copied := "the records of " + o.From
	if len(o.Filters) > 0 {
		copied = "the matching records of " + o.From
	}
	if err := o.Check(); err != nil || s == nil {
		return Plan{}, err
	}
	from, ok := s.Topic(o.From)
	if !ok {
		return Plan{}, kclient.NoTopic(s, o.From)
	}
	var plan Plan
	n, known := plan.basis.countRecords(from)
	plan.basis.whenBusy = "Records are still being written: those that arrive before the copy starts are copied, too."
	change := Change{What: "topics named by " + o.Route, After: "also " + copied}
	if o.Route == "" {
		change.What = "topic " + o.To
		if to, ok := s.Topic(o.To); ok {
			plan.basis.noteTopic(to.Name, to.ID)
			had, known := recordsOf(to)
			plan.basis.facts = append(plan.basis.facts, fmt.Sprint("the target is empty: ", had == 0 && known))
			change.Before = holds(len(to.Partitions), had, known)
		} else if !o.Create {
			return Plan{}, missing(o.To)
		} else {
			change.After = "created, with " + copied
		}
	}
	if n == 0 && known {
		return plan, nil
	}
	plan.Changes = []Change{change}
	plan.harm(LosesData, stateOverwrite(s, o.To))
	plan.note(fmt.Sprintf("Reads from %s: %s. Keys, headers and times do not change.", o.From, holds(len(from.Partitions), n, known)))
	if len(from.Partitions) > 1 && !o.KeepPartitions {
		plan.note("Partitions may change, unless you use kdrill copy --keep-partitions.")
	}
	return plan, nil
}

// PlanNow implements Current. It counts the records that match the filters.
func (o CopyRecords) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	if o.Back {
		return o.planBack(ctx, c)
	}
	plan, err := planFromSnapshot(ctx, c, o)
	if len(plan.Changes) > 0 && plan.Changes[0].Before != "" { // the target exists
		cleanup := o.cleanupWarnings(ctx, c, map[string]time.Time{o.To: {}})
		plan.prepend(inCost, cleanup...)
		plan.add(asWarning, cleanup...)
	}
	needsCount := len(o.Filters) > 0 && len(plan.Changes) > 0 && !o.counted
	if err != nil || !needsCount {
		return plan, err
	}
	matches, err := o.countMatches(ctx, c, countTimeout)
	if err != nil {
		return Plan{}, fmt.Errorf("count the matches in %s: %w", o.From, err)
	}
	plan.prepend(asEffect|inCost, Consequence{Text: matches})
	o.counted = true
	plan.basis.bound = o
	return plan, nil
}

// countTimeout limits how long the question about a large topic is delayed.
const countTimeout = 5 * time.Second

// countMatches returns sentences with the number of records that would be copied.
func (o CopyRecords) countMatches(ctx context.Context, c *kclient.Client, timeout time.Duration) (string, error) {
	counter, spec, err := o.parse(time.Now())
	if err != nil {
		return "", err
	}
	tail, err := recordio.Tail(c, spec)
	if err != nil {
		return "", err
	}
	var notices Notices
	tail.Lost = notices.Add
	counter.Encode = recordio.Decoder(c).EditEncoder(o.SkipValidation, notices.Add)
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var searched int64
	found, err := counter.Run(limited, tail, nil, func(_ records.Copied, p records.Progress) { searched = p.Searched })
	notices = append(notices, found.Unexamined...)
	matches := human.Plural(int(found.Count()), "record")
	if limited.Err() != nil {
		const partial = "The filter matches at least %s: the count stopped after about %s. --dry-run counts all."
		return sentences(fmt.Sprintf(partial, matches, human.Count(max(searched, found.Count()))), notices.String()), ctx.Err()
	}
	return sentences("The filter matches "+matches+".", notices.String()), err
}

// Notices collects the first problems of a copy for a question or a result.
type Notices []string

// Add adds a problem, unless there are enough for a small screen.
func (n *Notices) Add(problem string) {
	const most = 4
	if len(*n) < most {
		*n = append(*n, problem)
	}
}

// String returns the problems as sentences. They keep their case, because some begin with a filter or a topic.
func (n *Notices) String() string {
	var all []string
	for _, problem := range *n {
		all = append(all, strings.TrimSuffix(problem, ".")+".")
	}
	return sentences(all...)
}

func missing(topic string) error {
	return fmt.Errorf("there is no topic %s: to create it, add --create", topic)
}

// Do implements Operation.
func (o CopyRecords) Do(ctx context.Context, c *kclient.Client) (string, error) {
	done, err := o.Copy(ctx, c, c, func(string) {}, func(string) {})
	return Copied(done), err
}

// Copied summarises where records were copied: "Copied: 2,666 to host-0, 12 to host-1. 3 left out: they have no such
// topic or value."
func Copied(done records.Copied) string {
	var all []string
	for _, topic := range slices.Sorted(maps.Keys(done.Records)) {
		all = append(all, human.Count(done.Records[topic])+" to "+topic)
	}
	text := "No record matches."
	if len(all) > 0 {
		text = "Copied: " + strings.Join(all, ", ") + "."
	} else if done.Left > 0 {
		text = "No records were copied."
	}
	if done.Left > 0 {
		text += fmt.Sprintf(" %s skipped, because no topic or value was found for them.", human.Count(done.Left))
	}
	if len(done.Unexamined) > 0 {
		text += " Incomplete: " + strings.Join(done.Unexamined, "; ") + "."
	}
	return text
}

// Copy copies records from one cluster to another, or only counts them if to is nil. It reports the progress to tell
// and lost records to lost. An error says how to continue.
func (o CopyRecords) Copy(ctx context.Context, from, to *kclient.Client, tell, lost func(string)) (records.Copied, error) {
	c, spec, err := o.parse(time.Now())
	if err != nil {
		return records.Copied{}, err
	}
	c.Encode = recordio.Decoder(from).EditEncoder(o.SkipValidation, lost)
	tail, err := recordio.Tail(from, spec)
	if err != nil {
		return records.Copied{}, err
	}
	var producer *records.Producer
	if to != nil {
		settings := records.Produce{Partition: -1, Idempotent: true, KeepPartitions: o.Back || o.KeepPartitions}
		if producer, err = recordio.Producer(ctx, to, settings); err != nil {
			return records.Copied{}, err
		}
	}
	c.Ready = func(ctx context.Context, topic string) error { return o.ready(ctx, from, to, topic, lost) }
	tail.Lost = lost
	reported := time.Time{}
	done, err := c.Run(ctx, tail, producer, func(done records.Copied, p records.Progress) {
		if (p.Waits || time.Since(reported) > time.Second/2) && p.Of > 0 {
			reported = time.Now()
			far := fmt.Sprintf("%d %%  %s of %s read, %s copied", p.Searched*100/p.Of, human.Count(p.Searched), human.Count(p.Of), human.Count(done.Count()))
			if p.Waits {
				far += ", waiting for brokers"
			}
			tell(far)
		}
	})
	if producer != nil {
		closing, stop := context.WithTimeout(context.WithoutCancel(ctx), time.Second) // Run has waited for all records and has reported the failures
		_, _ = producer.Close(closing)
		stop()
	}
	if err != nil {
		return done, o.failure(err, done, to != nil)
	}
	o.warnOfEffects(ctx, from, to, done, lost)
	return done, nil
}

// warnOfEffects reports changed partitions and the effects of compaction and retention, except for dead letters, whose plan has them.
func (o CopyRecords) warnOfEffects(ctx context.Context, from, to *kclient.Client, done records.Copied, warn func(string)) {
	if o.Back {
		return
	}
	if to == nil && o.Context == "" {
		to = from
	}
	if warning := o.partitionWarning(ctx, to, done); warning != "" {
		warn(warning)
	}
	if to == nil {
		return
	}
	if warning := describeAll(o.cleanupWarnings(ctx, to, done.Oldest)); warning != "" {
		warn(warning)
	}
}

// failure returns the error of a copy, which says how to continue if records were written.
func (o CopyRecords) failure(err error, done records.Copied, writes bool) error {
	if errors.Is(err, context.Canceled) {
		err = errors.New("interrupted")
	}
	err = fmt.Errorf("copy %s: %w", o.From, err)
	if len(done.Records) == 0 || !writes {
		return err
	}
	return &PartialCopy{Rest: done.Rest(), cause: err}
}

// PartialCopy is the error of a copy that can continue at a place.
type PartialCopy struct {
	Rest  records.Rest
	cause error
}

func (e *PartialCopy) Unwrap() error { return e.cause }

func (e *PartialCopy) Error() string {
	const text = "%s. Repeat the command with --resume %s to continue. Records after that point may be copied twice"
	return fmt.Sprintf(text, strings.TrimSuffix(e.cause.Error(), "."), e.Rest) // brokers' messages end with a full stop
}

// ready checks a target topic before its first record. to is nil if records are only counted.
func (o CopyRecords) ready(ctx context.Context, from, to *kclient.Client, topic string, warn func(string)) error {
	if err := o.checkOrigin(topic); o.Back && err != nil {
		return err
	}
	if warning := stateOverwrite(nil, topic); warning != "" {
		warn(warning)
	}
	if to == nil {
		return nil
	}
	return o.ensureTopic(ctx, from, to, topic)
}

// ensureTopic makes sure that the target topic exists.
func (o CopyRecords) ensureTopic(ctx context.Context, from, to *kclient.Client, topic string) error {
	m, err := to.Metadata(ctx, topic)
	if err != nil || len(m.Topics) == 0 {
		return err
	}
	if m.Topics[0].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		return o.checkPartitions(ctx, from, topic, len(m.Topics[0].Partitions))
	}
	if !o.Create {
		return missing(topic)
	}
	if m, err = from.Metadata(ctx, o.From); err != nil {
		return err
	}
	create := CreateTopic{Topic: topic, Partitions: int32(len(m.Topics[0].Partitions)), Configs: map[string]string{}}
	if configs, err := from.TopicConfigs(ctx, o.From); err == nil { // a user without permission to read the configs may still copy
		for _, c := range configs {
			if c.Name == "max.message.bytes" && c.Source != "default" {
				create.Configs[c.Name] = c.Value
			}
		}
	}
	_, err = create.Do(ctx, to)
	return err
}
