// Package records has the commands that read, write and copy records: tail, produce and copy.
package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp/syntax"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/admin/records/printer"
	"kdrill/admin/records/recordio"
	"kdrill/cmd/cli"
	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/memory"
	"kdrill/internal/shell"
)

type tailFlags struct {
	follow, beginning, values bool
	committed, allTopics      bool
	latest, headers           bool
	last, max, maxNewer       int
	since, until, format      string
	partition                 cli.PartitionFlag
	partitions                []int32 // of the flag, or of a topic such as orders/1
	filters                   []string
	patterns                  []fieldPatterns
	offset                    int64
	record                    string // PARTITION/OFFSET
	unreadBy                  string // a group

	// Only consume has these.
	count              bool
	group              string
	change             cli.ChangeFlags
	insistsOnBeginning bool // --from-beginning is not just the default
}

// fieldPatterns are the regular expressions of one flag.
type fieldPatterns struct {
	field string // key, value or header; empty for any of them
	texts *[]string
}

func NewTail(a *cli.App) *cobra.Command { return newTail(a, &tailFlags{}) }

func newTail(a *cli.App, f *tailFlags) *cobra.Command {
	f.partition.Several = true
	c := &cobra.Command{
		Use:   "tail TOPIC…",
		Short: "Print the last records of topics, or search them; with -f, also print new ones",
		Long: "Print the last 10 records of a topic. The records of several topics are merged by time. -f also prints new records.\n" +
			"A TOPIC can be a pattern, such as 'shop.*'. A pattern does not match topics that are created while the command runs.\n\n" +
			"To search, add --filter, which may be repeated. --match is like --filter, but always takes a regular expression.\n\n" +
			filterHelp + "\n\n" +
			"--unread-by prints the records that are not read by a group: those at or above its committed offsets. Kafka does not know " +
			"whether the group has processed or skipped the earlier ones.\n\n" +
			"The default output and -o json include the records of aborted and open transactions, and mark them. --values, --format " +
			"and -o csv print only committed records, so they cannot read past an open transaction. The exit status is 4 if that " +
			"transaction has exceeded its timeout, or if a filter cannot examine a record.",
		Example: "  kdrill tail orders -f\n  kdrill tail orders payments --since 10m\n  kdrill tail --all-topics --filter ORD-10100\n" +
			"  kdrill tail --unread-by billing\n" +
			"  kdrill tail orders --since 13:00 --until 14:00 -o csv\n  kdrill tail orders --format '%o %k %h %s\\n'",
		Annotations: map[string]string{cli.ScopeKey: string(cli.Brokers), cli.ExtraOutput: csvOutput},
		Args:        func(cmd *cobra.Command, topics []string) error { return f.checkTopics(cmd, topics) },
		RunE:        func(cmd *cobra.Command, args []string) error { return runTail(a, cmd, *f, args) },
	}
	flags := c.Flags()
	flags.SortFlags = false // the common ones come first
	flags.BoolVarP(&f.follow, "follow", "f", false, "also print new records until interrupted")
	flags.IntVarP(&f.last, "last", "n", 10, "number of last records; with -f, 0 prints only new ones")
	flags.BoolVar(&f.beginning, "from-beginning", false, "start at the first record")
	flags.StringVar(&f.since, "since", "", "start at a time: 10m (ten minutes ago), 13:00, 2006-01-02T15:04:05Z or milliseconds since 1970")
	flags.StringVar(&f.until, "until", "", "end before a time, in the forms of --since")
	flags.IntVar(&f.maxNewer, "max-newer", 0, maxNewerUsage)
	flags.StringVar(&f.unreadBy, "unread-by", "",
		"start at the committed offsets of this group, without changing them; without TOPIC, read all of the group's topics")
	flags.StringArrayVar(&f.filters, "filter", nil, "print only the records that match a filter")
	for _, flag := range []struct{ name, field, usage string }{
		{"key", "key", "the same as --filter key:REGEX"},
		{"value", "value", "the same as --filter value:REGEX"},
		{"header", "header", "the same as --filter header:NAME=REGEX"},
		{"match", "", "a REGEX for the key, the value or a header"},
	} {
		f.patterns = append(f.patterns, fieldPatterns{flag.field, flags.StringArray(flag.name, nil, flag.usage)})
	}
	flags.BoolVar(&f.values, "values", false, "print only the values, decoded by their schema")
	flags.BoolVar(&f.headers, "headers", false, "also print the headers, as NAME=VALUE,NAME=VALUE")
	flags.VarP(&f.partition, "partition", "p", "read only these partitions, such as 1 or orders/1")
	flags.Int64Var(&f.offset, "offset", 0, "start at this offset of one partition")
	flags.BoolVar(&f.allTopics, "all-topics", false, "read all topics, except Kafka's internal ones")
	flags.BoolVar(&f.latest, "latest", false, "print only the latest value of each key, and leave out deleted keys")
	flags.IntVar(&f.max, "max", 0, "stop after this number of records; without a start or -f, the same as --last")
	flags.BoolVar(&f.committed, "committed", false, "hide records of aborted and open transactions")
	flags.StringVar(&f.format, "format", "", "print each record by a template, as kcat -f does: "+printer.FormatHelp)
	flags.StringVar(&f.record, "record", "",
		"print only the whole value of the record at PARTITION/OFFSET: decoded on a terminal, otherwise as raw bytes")
	a.AddFormat(flags)
	return c
}

func (f tailFlags) checkTopics(cmd *cobra.Command, topics []string) error {
	switch {
	case f.allTopics && len(topics) > 0:
		return cli.Usagef("--all-topics takes no topic: leave out one of them")
	case f.unreadBy == "" && cmd.Flags().Changed("unread-by"):
		return cli.Usagef("--unread-by needs the name of a group (is a variable unset?)")
	case f.allTopics || f.unreadBy != "" && len(topics) == 0 || len(topics) > 1 || slices.ContainsFunc(topics, glob.HasWildcard):
		for _, flag := range []string{"offset", "record", "partition"} {
			if cmd.Flags().Changed(flag) {
				return cli.Usagef("--%s needs a single topic", flag)
			}
		}
		return nil
	}
	return cli.OneArg("topic")(cmd, topics)
}

func runTail(a *cli.App, cmd *cobra.Command, f tailFlags, args []string) error {
	starts, err := chosenStart(cmd)
	if err := cmp.Or(err, f.checkLatest(starts), f.checkUntil(), f.checkOutput(cmd, a.Output)); err != nil {
		return err
	}
	if len(starts) == 0 && f.max > 0 && !f.follow && !f.latest { // it would otherwise count only among the last ten records
		f.last, f.max = f.max, 0
	}
	args, partitions, err := f.partition.OfTopics(args)
	if err != nil {
		return err
	}
	f.partitions = partitions
	spec, err := f.spec(args, cmd.Flags().Changed("offset"), time.Now())
	if err != nil {
		return err
	}
	if _, err := f.output(&a.Streams, spec); err != nil { // before any connection
		return err
	}
	topics := spec.Topics
	if spec.Topic != "" {
		topics = []string{spec.Topic}
	}
	return cli.WithClientForTopics(cmd.Context(), a, topics, func(client *kclient.Client) error {
		return read(cmd.Context(), a, client, f, spec, len(starts) > 0)
	})
}

func read(ctx context.Context, a *cli.App, client *kclient.Client, f tailFlags, spec records.Spec, hasStart bool) (err error) {
	if len(spec.Topics) > 0 {
		if spec.Topics, err = (cli.Matcher{App: a}).Topics(ctx, client, spec.Topics); err != nil {
			return err
		}
	}
	if spec.AllTopics { // the tail then asks a broker whose metadata is current
		if _, err := client.ConfirmedMetadata(ctx); err != nil {
			return err
		}
	}
	if f.unreadBy != "" {
		if err := startAtCommits(ctx, a, client, f.unreadBy, &spec); err != nil {
			return err
		}
	}
	switch {
	case f.group != "":
		return consumeAsGroup(ctx, a, client, f, spec)
	case f.count:
		return printCount(ctx, a, client, f, spec)
	}
	return printRecords(ctx, a, client, f, spec, tailOf(client), hasStart)
}

func printRecords(
	ctx context.Context, a *cli.App, client *kclient.Client, f tailFlags, spec records.Spec, from source, hasStart bool,
) error {
	out, err := f.output(&a.Streams, spec)
	if err != nil {
		return err
	}
	spec.Most, spec.Whole = out.maxBytes, out.maxBytes == maxPassedOn
	out.isCommitted = out.isCommitted || f.group != "" // a commit would pass the records of an open transaction
	spec.Committed = f.committed || out.isCommitted
	spec.AwaitsTransactions = !f.committed && (out.isCommitted || f.latest)
	if f.record != "" {
		t, err := recordio.Tail(client, spec)
		if err != nil {
			return err
		}
		return printValue(ctx, &a.Streams, t, cli.IsTerminal(a.Out))
	}
	printed, err := tail(ctx, &a.Streams, client, from, f, out, spec)
	if _, isIncomplete := errors.AsType[cli.Incomplete](err); err != nil && !isIncomplete {
		return err
	}

	expectsAll := !hasStart && (a.Output == csvOutput || f.until != "")
	switch {
	case expectsAll && isLimited(spec, printed):
		a.PrintWarning(fmt.Sprintf("these are the last %d records; --from-beginning prints all", printed))
	default:
		a.PrintWarning(olderMatchesNotice(spec, printed))
	}
	return err
}

// chosenStart returns the flags that choose where a tail starts, and an error if there are several.
func chosenStart(cmd *cobra.Command) (flags []string, err error) {
	for _, flag := range []string{"from-beginning", "offset", "since", "last", "record", "unread-by"} {
		if cli.IsChosen(cmd, flag) {
			flags = append(flags, "--"+flag)
		}
	}
	if len(flags) > 1 {
		err = cli.Usagef("%s exclude each other: give one of them", strings.Join(flags, " and "))
	}
	return flags, err
}

// emptyRangeNotice returns the sentence for a range of time in which no record was found, or "" if there is no such range.
func emptyRangeNotice(spec records.Spec, now time.Time) string {
	format := func(t time.Time) string { return t.In(now.Location()).Format("2006-01-02 15:04:05 MST") }
	hasStart, hasEnd := spec.Start.Kind == records.StartTime, !spec.Until.IsZero()
	switch {
	case spec.Follow:
		return ""
	case hasStart && spec.Start.Time.After(now):
		return fmt.Sprintf("found no records: --since is %s, which is in the future", format(spec.Start.Time))
	case hasStart && hasEnd:
		return fmt.Sprintf("found no records between %s and %s", format(spec.Start.Time), format(spec.Until))
	case hasStart:
		return "found no records since " + format(spec.Start.Time)
	case hasEnd:
		return "found no records before " + format(spec.Until)
	}
	return ""
}

// isLimited reports whether a tail has ended because it had the requested number of last records.
func isLimited(spec records.Spec, printed int) bool {
	return !spec.Follow && spec.Start.Kind == records.StartLast && printed >= spec.Start.Last
}

// olderMatchesNotice returns a sentence if a search has stopped because it had enough matches.
func olderMatchesNotice(spec records.Spec, printed int) string {
	if !spec.HasFilters() || !isLimited(spec, printed) {
		return ""
	}
	return fmt.Sprintf("there may be older matches than the last %d; --from-beginning shows all", printed)
}

// searchHeapGrowth is the GOGC value of a search, which keeps so little that it would collect garbage after every fetch.
const searchHeapGrowth = 50

// Larger keys, values and headers are shortened, so that one record cannot use all memory.
const (
	maxPrinted    = 64 << 10  // as text on a terminal
	maxOnTerminal = 8 << 20   // in other outputs
	maxPassedOn   = 256 << 20 // to a pipe or a file; a record that is larger makes the result incomplete
)

func (f tailFlags) checkLatest(starts []string) error {
	isPartial := slices.Contains(starts, "--last") || f.record != ""
	switch {
	case f.latest && f.follow:
		return cli.Usagef("--latest cannot follow, because it prints only at the end of the topic: leave out --latest or -f (--follow)")
	case f.latest && isPartial:
		return cli.Usagef("--latest reads the whole topic: leave out -n (--last) and --record; --max limits the output")
	}
	return nil
}

func (f tailFlags) checkUntil() error {
	switch {
	case f.until != "" && f.follow:
		return cli.Usagef("--until ends among the existing records, so it cannot follow: leave out --until or -f (--follow)")
	case f.until != "" && f.record != "":
		return cli.Usagef("--record prints one value: leave out --until")
	}
	return checkMaxNewer(f.maxNewer, f.until)
}

const maxNewerUsage = "with --until, stop reading a partition after this number of newer records in a row, and miss any late " +
	"records after them (default: read to its end)"

func checkMaxNewer(maxNewer int, until string) error {
	switch {
	case maxNewer < 0:
		return cli.Usagef("--max-newer %d: must not be negative", maxNewer)
	case maxNewer > 0 && until == "":
		return cli.Usagef("--max-newer counts the records that are newer than --until: add --until")
	}
	return nil
}

func (f tailFlags) spec(topics []string, offset bool, now time.Time) (records.Spec, error) {
	spec := records.Spec{AllTopics: f.allTopics, Partitions: f.partitions, Follow: f.follow, Max: f.max, Committed: f.committed}
	spec.Latest, spec.MaxNewer = f.latest, f.maxNewer
	spec.AllTopics = spec.AllTopics || f.unreadBy != "" && len(topics) == 0
	if len(topics) == 1 && !glob.HasWildcard(topics[0]) {
		spec.Topic = topics[0]
	} else {
		spec.Topics = slices.Compact(slices.Sorted(slices.Values(topics)))
	}
	switch {
	case f.last < 0:
		return spec, cli.Usagef("--last %d: must not be negative", f.last)
	case f.record != "":
		partition, offset, err := records.ParseOffset(f.record)
		if err != nil {
			return spec, cli.Usagef("--record %w", err)
		}
		spec.Partitions, spec.Start = []int32{partition}, records.Start{Kind: records.StartOffset, Offset: offset}
	case offset && len(f.partitions) != 1:
		return spec, cli.Usagef("--offset %d: add the partition with --partition", f.offset)
	case offset:
		spec.Start = records.Start{Kind: records.StartOffset, Offset: f.offset}
	case f.beginning, f.latest:
		spec.Start.Kind = records.StartBeginning
	case f.last == 0:
		spec.Start.Kind = records.StartEnd
	default:
		spec.Start = records.Start{Kind: records.StartLast, Last: f.last}
	}
	if err := spec.SetRange(f.since, f.until, now); err != nil {
		return spec, cli.Usage(err)
	}
	filters, err := parseFilters(f.filters)
	if err != nil {
		return spec, err
	}
	for _, p := range f.patterns {
		for _, text := range *p.texts {
			pattern, err := filter.ParsePattern(p.field, text)
			if err = cmp.Or(err, checkBrackets(p.field, text)); err != nil {
				return spec, cli.Usage(err)
			}
			filters = append(filters, pattern)
		}
	}
	spec.Filters = filters
	return spec, nil
}

// checkBrackets refuses a pattern whose class of characters is not closed. In a script, such a typo would find nothing and succeed.
func checkBrackets(flag, pattern string) error {
	_, err := syntax.Parse(pattern, syntax.Perl)
	if wrong, ok := errors.AsType[*syntax.Error](err); ok && wrong.Code == syntax.ErrMissingBracket {
		return fmt.Errorf(`--%s %q is not a regular expression: close the bracket, or write \[ to search for one`, flag, pattern)
	}
	return nil
}

const filterHelp = `A filter has one of these forms. A leading ! selects the records that do not match.

  REGEX                   the key, the value or a header matches
  key:REGEX               the key matches; value:REGEX works the same way
  header:NAME=REGEX       the beginning of a header's value matches
  .amount > 900           a jq expression on the value is true; it can use $key, $headers, $partition, $offset and $time
  $size > 1MB             the key, the value and the headers add up to more than 1MB
  $origin == "orders"     the record is a dead letter from this topic; $cause has the root cause of its failure
  !$aborted               the record is not from an aborted transaction
  $tombstone              the record has no value

kdrill reads a filter as jq if it is valid jq and uses the record, such as has("price"). To remove any doubt, write value:TEXT for
text, or select(...) for jq. Text that is not a valid regular expression, such as +49, is searched literally.`

// parseFilters reads --filter, which may be repeated.
func parseFilters(texts []string) (all filter.List, err error) {
	for _, text := range texts {
		filters, err := filter.Parse(text)
		if err != nil {
			return nil, cli.Usage(err)
		}
		all = append(all, filters...)
	}
	return all, nil
}

// source passes records to a sink. It may use one tail after another.
type source func(ctx context.Context, spec records.Spec, to *sink) error

// tailOf returns the source that is a single tail.
func tailOf(client *kclient.Client) source {
	return func(ctx context.Context, spec records.Spec, to *sink) error {
		t, err := recordio.Tail(client, spec)
		if err != nil {
			return err
		}
		to.attach(t)
		return t.Lend(ctx, to.add)
	}
}

// sink prints records.
type sink struct {
	*watcher
	stream *printer.Stream
	out    output

	found, shortened int
	reported         map[string]bool
}

func (s *sink) attach(t *records.Tail) {
	s.watcher.attach(t)
	t.Idle = s.stream.Flush
}

func (s *sink) add(r *records.Record) error {
	s.found++
	warnOfRecord(s.w, r, s.reported)
	if s.spec.Whole && !r.IsWhole() {
		s.shortened++
	}
	s.out.prepare(r)
	return s.stream.Add(r)
}

// tail prints the records of a source, and returns their number.
func tail(
	ctx context.Context, w *cli.Streams, client *kclient.Client, from source, f tailFlags, out output, spec records.Spec,
) (int, error) {
	memory.Tune(searchHeapGrowth)
	reading, stop := context.WithCancel(ctx)
	defer stop()
	stream := printer.NewStream(cli.Verbatim(w.Out), out.printer, stop) // printers for people replace control characters themselves
	stream.AwaitsSample = w.Output == csvOutput && !f.follow
	w.Extent.Follow(func() string {
		return "the output is incomplete, with at least " + human.Counted(stream.Written(), "record")
	})

	s := &sink{watcher: newWatcher(w, spec), stream: stream, out: out, reported: map[string]bool{}}
	missing, err := s.judge(ctx, client, from(reading, spec, s))
	if err != nil && s.found == 0 {
		stream.Abandon()
	} else if failed := stream.Close(); failed != nil {
		return 0, failed
	}

	missing = s.explain(missing, err == nil && s.found == 0, f.filters)
	if s.shortened > 0 {
		missing = append(missing, "shortened "+human.Plural(s.shortened, "record")+" of more than "+human.Bytes(maxPassedOn))
	}
	return s.found, resultOfTail(err, missing, f.follow && f.max == 0)
}

// watcher reports the progress of a tail, and what it has not read.
type watcher struct {
	w      *cli.Streams
	spec   records.Spec
	report func(records.Progress)
	last   records.Progress
	open   error // a transaction that is in time, and hides records
}

func newWatcher(w *cli.Streams, spec records.Spec) *watcher {
	return &watcher{w: w, spec: spec, report: searchProgress(w, &spec, spec.Topic == "")}
}

func (v *watcher) attach(t *records.Tail) {
	t.Lost = func(problem string) { fmt.Fprintf(v.w.Err, "kdrill: %s\n", problem) }
	t.Seen = func(p records.Progress) {
		v.last = p
		v.report(p)
	}
}

// judge takes the error of a tail. An open transaction is no error, but makes the result incomplete if it may hang.
func (v *watcher) judge(ctx context.Context, client *kclient.Client, err error) (cli.Incomplete, error) {
	open, isOpen := errors.AsType[records.OpenTransaction](err)
	switch {
	case !isOpen:
		return nil, err
	case !observe.AreTransactionsInTime(ctx, client, open.Starts, 0):
		return cli.Incomplete{open.Error() + ", and may hang: to accept this end, add --committed"}, nil
	}
	v.open = open
	return nil, nil
}

// explain prints the remarks that follow the records, and returns all reasons why the result is incomplete.
func (v *watcher) explain(missing cli.Incomplete, isEmpty bool, filters []string) cli.Incomplete {
	if isEmpty && missing == nil {
		explainMiss(v.w, v.last.Skipped, filters)
		explainEmptyRange(v.w, &v.last, v.spec)
	}
	explainGuessedEnd(v.w, &v.last, v.spec)
	if v.open != nil {
		fmt.Fprintf(v.w.Err, "kdrill: %s, until its producer ends it\n", v.open)
	}
	return append(missing, v.last.Unexamined()...)
}

func resultOfTail(err error, missing cli.Incomplete, isEndless bool) error {
	isNormalEnd := isEndless && errors.Is(err, context.Canceled)
	switch {
	case err != nil && !isNormalEnd:
		return err
	case len(missing) > 0:
		return missing
	}
	return nil
}

// warnOfRecord reports that a record is cut or cannot be decoded. reported has the problems that need no further warning.
func warnOfRecord(w *cli.Streams, r *records.Record, reported map[string]bool) {
	for _, problem := range []string{r.KeyAs.Problem, r.ValueAs.Problem} {
		if problem != "" && !reported[problem] {
			reported[problem] = true
			fmt.Fprintf(w.Err, "kdrill: could not decode record %d of %s/%d: %s\n", r.Offset, r.Topic, r.Partition, problem)
		}
	}
	if r.Cut != (records.Cut{}) {
		fmt.Fprintf(w.Err, "kdrill: record %d of %s/%d has %s, but only %s are shown; "+
			"to get the complete value, use %s > FILE\n",
			r.Offset, r.Topic, r.Partition, human.Bytes(r.Size()), human.Bytes(int64(r.Held())),
			shell.Command("kdrill tail", r.Topic).With("--record", fmt.Sprintf("%d/%d", r.Partition, r.Offset)))
	}
}

func explainGuessedEnd(w *cli.Streams, p *records.Progress, spec records.Spec) {
	switch {
	case p.GuessedEnd == "":
	case spec.MaxNewer > 0:
		fmt.Fprintf(w.Err, "kdrill: %s\n", p.GuessedEnd)
	default:
		fmt.Fprintf(w.Err, "kdrill: %s; --since or --from-beginning reads to its end\n", p.GuessedEnd)
	}
}

func explainEmptyRange(w *cli.Streams, p *records.Progress, spec records.Spec) {
	if notice := emptyRangeNotice(spec, time.Now()); notice != "" && p.Skipped.Count == 0 {
		fmt.Fprintf(w.Err, "kdrill: %s\n", notice)
	}
}

// explainMiss reports a search without a match, and the filter that was probably meant.
func explainMiss(w *cli.Streams, skipped records.Skipped, filters []string) {
	if skipped.Count == 0 {
		return
	}
	typed := strings.Join(filters, " && ")
	text := skipped.String()
	if reason := filter.Misses(skipped).Misread(typed); reason != "" {
		text += ": " + reason
	}
	if correction := filter.Misses(skipped).Correct(typed); correction != "" {
		text += "; " + shell.Command("try").With("--filter", correction).String()
	}
	fmt.Fprintf(w.Err, "kdrill: %s\n", text)
}

// searchProgress returns a function that prints the progress of a search in a terminal every few seconds. A period is a search, too:
// the tail reads on after its last record.
func searchProgress(w *cli.Streams, spec *records.Spec, hasSeveralTopics bool) func(records.Progress) {
	isShown := (hasSeveralTopics || !spec.Until.IsZero()) && cli.IsTerminal(w.Err)
	last := time.Now()
	return func(p records.Progress) {
		isSearching := !p.Live && p.Of > 0
		if !isShown || !isSearching || time.Since(last) <= 3*time.Second {
			return
		}
		last = time.Now()
		text := fmt.Sprintf("searched %s of %s records", human.Percent(p.Searched*100/p.Of), human.Count(p.Of))
		if hasSeveralTopics {
			text += fmt.Sprintf(", %d of %s", p.TopicsRead, human.Plural(p.Topics, "topic"))
		}
		if !spec.Until.IsZero() && spec.MaxNewer == 0 {
			text += "; --max-newer stops earlier"
		}
		fmt.Fprintln(w.Err, "kdrill: "+text)
	}
}
