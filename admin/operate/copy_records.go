package operate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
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
	Create  bool   // create missing topics, and missing subjects in another registry
	Back    bool   // send dead letters to their original topics

	MaxNewer int // see [records.Spec.MaxNewer]

	KeepPartitions bool // also if the target has another number of partitions
	SkipValidation bool // write a new value even if it breaks its JSON Schema
	KeepSchemaIDs  bool // keep the ids of schemas if the registry of a cluster is unknown

	// SkipsCount leaves the number of matches out of the plan, because counting reads the topic.
	SkipsCount bool

	until records.Place // the end of the dead letters that the plan has counted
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
	if o.MaxNewer > 0 {
		flag("--max-newer", strconv.Itoa(o.MaxNewer))
	}
	flag("--resume", o.Resume)
	flag("--to-context", o.Context)
	if o.Create {
		line = line.Add("--create")
	}
	if o.KeepPartitions {
		line = line.Add("--keep-partitions")
	}
	if o.KeepSchemaIDs {
		line = line.Add("--keep-schema-ids")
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
	spec = records.Spec{Topic: o.From, Start: records.Start{Kind: records.StartBeginning}, Most: mostCopied, MaxNewer: o.MaxNewer}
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
	if err := spec.SetRange(o.Since, o.Until, now); err != nil {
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
	spec.AwaitsTransactions = c.Until == nil // a given end is before all open transactions
	return c, spec, nil
}

func (o CopyRecords) interest() interests.Interest {
	return interests.Interest{Offsets: []string{o.From, o.To}}
}

// countMatches returns sentences with the number of records that would be copied.
func (o CopyRecords) countMatches(ctx context.Context, c *kclient.Client, timeout time.Duration) (string, error) {
	counter, spec, err := o.parse(time.Now())
	if err != nil {
		return "", err
	}
	spec.AwaitsTransactions = false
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

// apply implements Operation. An error says how to continue.
func (o CopyRecords) apply(ctx context.Context, env Env) (Result, error) {
	tell, lost := env.Listener.Progress, env.Listener.Warn
	if tell == nil {
		tell = func(string) {}
	}
	if lost == nil {
		lost = func(string) {}
	}
	done, err := o.copy(ctx, env.source(), env.Client, tell, lost)
	return Result{Done: Copied(done), Copied: done}, err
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

// WhyLeft returns why a copy has left out records.
func (o CopyRecords) WhyLeft(done records.Copied) string {
	const noContent = "a share group has copied neither key nor value (errors.deadletterqueue.copy.record.enable)"
	switch {
	case !o.Back:
		return "--to or --value returns nothing or null for them"
	case done.WithoutContent == 0:
		return "their headers name no original topic"
	case done.WithoutContent == done.Left:
		return noContent
	}
	return "their headers name no original topic, or " + noContent
}

// LeftOut returns the error of a copy that has left out records.
func (o CopyRecords) LeftOut(done records.Copied) error {
	advice := "to leave them out on purpose, add a --filter that selects the others"
	if d := done.FirstWithoutContent; done.WithoutContent > 0 {
		show := shell.Command("kdrill tail", d.Topic).With("--record", fmt.Sprintf("%d/%d", d.Partition, d.Offset))
		advice = "their headers name the originals, such as " + show.String()
	}
	const text = "the copy of %s leaves out %s: %s; %s"
	return Unfinished(fmt.Sprintf(text, o.From, human.Counted(int(done.Left), "record"), o.WhyLeft(done), advice))
}

// copy copies records from one cluster to another, which may be the same. It reports the progress to tell and lost records to lost.
func (o CopyRecords) copy(ctx context.Context, from, to *kclient.Client, tell, lost func(string)) (records.Copied, error) {
	settings := records.Produce{Partition: -1, Idempotent: true, KeepPartitions: true, CompressesLarge: true}
	settings.PartitionerOf = func(ctx context.Context, topic string) records.Partitioner {
		if own := recordio.NewSample(to, topic, recordio.SampleTimeout).Partitioner(ctx); own.IsLearned() {
			return own
		}
		return records.Partitioner{Hash: recordio.NewSample(from, o.From, recordio.SampleTimeout).Partitioner(ctx).Hash}
	}
	producer, err := recordio.Producer(ctx, to, settings)
	if err != nil {
		return records.Copied{}, err
	}
	defer func() {
		closing, stop := context.WithTimeout(ctx, time.Second)
		defer stop()
		_, _ = producer.Close(closing) // the copy has waited for all records, and has reported the failures
	}()
	return o.run(ctx, from, to, producer, tell, lost)
}

// DryRun counts the records that the copy would write. It reports the progress to tell and lost records to lost.
func (o CopyRecords) DryRun(ctx context.Context, from, to *kclient.Client, tell, lost func(string)) (records.Copied, error) {
	return o.run(ctx, from, to, nil, tell, lost)
}

// translator returns the function that gives a record the schema ids of the target cluster, or nil if they are the same.
func (o CopyRecords) translator(from, to *kclient.Client, writes bool, warn func(string)) records.Translate {
	t := &schemas.Translator{From: recordio.Decoder(from), To: recordio.Decoder(to), KeepsIDs: o.KeepSchemaIDs}
	hasRegistry := t.From.Registry() != nil || t.To.Registry() != nil
	if !t.IsNeeded() || !hasRegistry && from.IsSameCluster(to) {
		return nil
	}
	if o.Create {
		t.Create = func(ctx context.Context, subject string) (bool, error) {
			if !writes {
				warn("subject " + subject + " would be copied to the target's registry")
				return false, nil
			}
			_, err := changeRegistry(ctx, to)
			if err == nil {
				warn("subject " + subject + " is copied to the target's registry")
			}
			return true, err
		}
	}
	return func(ctx context.Context, r *records.Record, topic string) error {
		err := t.Translate(ctx, r, topic)
		if _, isUnknown := errors.AsType[schemas.UnknownRegistryError](err); isUnknown {
			return fmt.Errorf("%w: give both contexts their --registry, or copy the ids unchanged with --keep-schema-ids", err)
		}
		return inTarget(err)
	}
}

// abortDelay is how long after its timeout a transaction may stay open. By default, coordinators look for such ones every 10 s.
const abortDelay = 20 * time.Second

// run copies with a producer, or counts if that is nil.
func (o CopyRecords) run(
	ctx context.Context, from, to *kclient.Client, producer *records.Producer, tell, lost func(string),
) (records.Copied, error) {
	c, spec, err := o.parse(time.Now())
	if err != nil {
		return records.Copied{}, err
	}
	c.Encode = recordio.Decoder(from).EditEncoder(o.SkipValidation, lost)
	c.Translate = o.translator(from, to, producer != nil, lost)
	tail, err := recordio.Tail(from, spec)
	if err != nil {
		return records.Copied{}, err
	}
	if producer == nil {
		to = nil
	}
	c.Ready = func(ctx context.Context, topic string, partitions int) (bool, error) {
		keeps, err := o.ready(ctx, from, to, topic, partitions, lost)
		return keeps, inTarget(err)
	}
	c.MovesNewKeys = o.movesNewKeys(ctx, to)
	tail.Lost = lost
	began := time.Now()
	tail.KeepsWaiting = func(open records.OpenTransaction) bool {
		tell("waiting: " + open.Error())
		mayEnd := time.Since(began) < observe.MaxTransactionTime+abortDelay
		return mayEnd && observe.AreTransactionsInTime(ctx, from, open.Starts, abortDelay)
	}
	reported := time.Time{}
	done, err := c.Run(ctx, tail, producer, func(done records.Copied, p records.Progress) {
		if (p.Waits || time.Since(reported) > time.Second/2) && p.Of > 0 {
			reported = time.Now()
			far := fmt.Sprintf("%s  %s of %s read, %s copied",
				human.Percent(p.Searched*100/p.Of), human.Count(p.Searched), human.Count(p.Of), human.Count(done.Count()))
			if p.Waits {
				far += ", waiting for brokers"
			}
			tell(far)
		}
	})
	if err != nil {
		if producer != nil && producer.Failed() != nil {
			err = inTarget(err)
		}
		return done, o.failure(err, done, producer)
	}
	return done, nil
}

// failure returns the error of a copy, which says how to continue if records were written. producer is nil for a dry run.
func (o CopyRecords) failure(err error, done records.Copied, producer *records.Producer) error {
	isInterrupted := errors.Is(err, context.Canceled)
	if isInterrupted {
		err = errors.New("interrupted")
	}
	err = fmt.Errorf("copy %s: %w", o.From, err)
	mayHaveWritten := producer != nil && (len(done.Records) > 0 || (isInterrupted && producer.Progress().Sent > 0))
	if !mayHaveWritten {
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
