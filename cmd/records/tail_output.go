package records

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/records"
	"kdrill/admin/records/printer"
	"kdrill/cmd/cli"
)

const csvOutput = "csv"

// output is the way in which tail prints records.
type output struct {
	printer          printer.Printer
	prepare          func(*records.Record) // is called in the order of the records
	maxBytes         int                   // of a key, a value or all headers
	hasSeveralTopics bool
	isCommitted      bool // it cannot mark the records of aborted and open transactions, and so leaves them out
}

// checkOutput refuses flags that ask for different outputs. --values and --record have always replaced --output json.
func (f tailFlags) checkOutput(cmd *cobra.Command, kind string) error {
	hasFormat := cmd.Flags().Changed("format")
	onlyValues := "--values"
	if f.record != "" {
		onlyValues = "--record"
	}
	hasOnlyValues := f.values || f.record != ""

	switch {
	case hasFormat && f.format == "":
		return cli.Usagef(`--format is empty: write a template such as '%%k %%s\n'`)
	case hasFormat && kind != "text":
		return cli.Usagef("--format and --output %s exclude each other: give one of them", kind)
	case hasFormat && hasOnlyValues:
		return cli.Usagef("--format and %s exclude each other: give one of them", onlyValues)
	case hasFormat && f.headers:
		return cli.Usagef("--format prints only its template: write %%h there instead of --headers")
	case hasOnlyValues && f.headers:
		return cli.Usagef(`%s prints no headers: leave it out, or use --format '%%h %%s\n'`, onlyValues)
	case hasOnlyValues && kind == csvOutput:
		return cli.Usagef("%s and --output csv exclude each other: give one of them", onlyValues)
	}
	return nil
}

func (f tailFlags) output(w *cli.Streams, spec records.Spec) (output, error) {
	out := output{prepare: func(*records.Record) {}, maxBytes: maxOnTerminal, hasSeveralTopics: spec.Topic == ""}
	out.isCommitted = f.record == "" // the user has named that record
	switch {
	case f.format != "":
		format, err := printer.ParseFormat(f.format)
		if err != nil {
			return out, cli.Usagef("--format %s: %w", f.format, err)
		}
		out.printer = format
	case f.values:
		out.printer = printer.Values()
		out.prepare = typeKeeper(w)
	case w.Output == "json":
		out.printer = printer.JSON{}
		out.isCommitted = false
	case w.Output == csvOutput:
		out.printer = &printer.CSV{Topics: out.hasSeveralTopics, Headers: f.headers}
	default:
		out.printer = &printer.Text{TopicWidth: topicWidth(spec), Headers: f.headers, Now: time.Now}
		out.prepare = schemaHider(w)
		out.isCommitted = false
		if f.record == "" {
			out.maxBytes = maxPrinted
		}
	}
	if !cli.IsTerminal(w.Out) {
		out.maxBytes = maxPassedOn
	}
	return out, nil
}

func warnOfUncommitted(w *cli.Streams, r *records.Record) {
	if r.Transaction != "" {
		fmt.Fprintf(w.Err, "kdrill: record %d of %s/%d is not committed: it is %s\n", r.Offset, r.Topic, r.Partition, r.Transaction)
	}
}

// printValue prints the value for --record. A program gets its bytes.
func printValue(ctx context.Context, w *cli.Streams, t *records.Tail, isTerminal bool) error {
	if isTerminal {
		r, err := t.One(ctx)
		if err != nil {
			return err
		}
		warnOfUncommitted(w, &r)
		if r.Cut.Value == 0 && r.Value == nil {
			fmt.Fprintf(w.Err, "kdrill: record %d of %s/%d is a tombstone: it has no value\n", r.Offset, r.Topic, r.Partition)
			return nil
		}
		if r.Cut.Value == 0 {
			warnOfRecord(w, &r, map[string]bool{})
			_, err := fmt.Fprintln(w.Out, r.ValueAs.Text(r.Value))
			return err
		}
	}

	r, err := t.Value(ctx, cli.Verbatim(w.Out))
	warnOfUncommitted(w, &r)
	return err
}

// topicWidth returns 0 for a single topic.
func topicWidth(spec records.Spec) (width int) {
	if spec.AllTopics {
		return usualTopicWidth
	}
	for _, topic := range spec.Topics {
		width = max(width, len(topic))
	}
	return width
}

// usualTopicWidth fits the names of most topics. The column grows for a longer one.
const usualTopicWidth = 24

// typeKeeper returns a function that changes the JSON of a value so that produce writes the same types again. It warns
// about the first value for which that is impossible.
func typeKeeper(w *cli.Streams) func(*records.Record) {
	warned := false
	return func(r *records.Record) {
		if r.ValueAs.Typed == nil {
			return
		}
		text, ambiguous := r.ValueAs.Typed()
		if text != nil {
			r.ValueAs.JSON = text
		}
		if ambiguous != "" && !warned {
			warned = true
			const warning = "kdrill: record %d of %s/%d: %s; to copy records, use --output json or kdrill copy\n"
			fmt.Fprintf(w.Err, warning, r.Offset, r.Topic, r.Partition, ambiguous)
		}
	}
}

// schemaHider returns a function that reduces JSON from Kafka Connect to its payload, and reports that once. It changes only text for a
// terminal, because programs expect the whole value.
func schemaHider(w *cli.Streams) func(*records.Record) {
	if !cli.IsTerminal(w.Out) {
		return func(*records.Record) {}
	}
	isReported := false
	return func(r *records.Record) {
		if !isReported && r.ValueAs.Payload(r.Value) != nil {
			isReported = true
			fmt.Fprintln(w.Err, "kdrill: showing only .payload of Kafka Connect's JSON; to see its schema, use --values or --output json")
		}
		r.KeyAs = r.KeyAs.WithoutSchema(r.Key)
		r.ValueAs = r.ValueAs.WithoutSchema(r.Value)
	}
}
