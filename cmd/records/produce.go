package records

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/records/schemas"
	"kdrill/cmd/cli"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// produceFlags has the values of the flags.
type produceFlags struct {
	spec    records.Produce
	acks    string
	input   records.Input
	at      string // timestamp of the records; empty for the current time
	headers []string

	partition cli.PartitionFlag

	subjects        schemas.Subjects
	skipsValidation bool
	change          cli.ChangeFlags
}

// NewProduce returns the command that sends records.
func NewProduce(a *cli.App) *cobra.Command {
	var f produceFlags
	c := &cobra.Command{
		Use:   "produce TOPIC",
		Short: "Send records from standard input, by default one per line",
		Long: `Send records from standard input, which has one of these formats:

  --input lines  Each line is the value of a record. With -K :, each line is KEY:VALUE, and blank lines are skipped.
  --input json   JSON objects in the format of "kdrill tail --output json" or "kcat -J". They may be in an array or span several lines.
                 The value null is a tombstone. Unknown fields cause an error. Records with "transaction":"aborted" or "pending"
                 are skipped, because they were not committed.
  --input whole  The whole input is the value of one record, byte for byte.

Without --input, each line is a record, too, but a JSON document over several lines becomes one record without white space, as with
jq -c. A compressed file and kdrill's own CSV are refused.

-k sets the key of each record that has no key in the input.

Text must be UTF-8, or UTF-16 with a byte-order mark.

kdrill looks at the topic's latest records, and writes yours in the same way: with the same partitioner, and with the same schema or
binary number format. If the topic has a schema, give each value as JSON. --subject chooses another schema, and --subject none writes
your text unchanged.

With --input json, a record can name its own schema:
{"value": {"amount": 7}, "value_schema": "orders-value"}. The field key_schema does the same for the key.
The field value_base64 contains the original bytes of a value; kdrill sends those bytes unless you have edited "value".`,
		Example: "  kdrill produce orders -K : < lines\n" +
			"  echo paid | kdrill produce orders -k 42\n" +
			"  echo '{\"amount\": 7}' | kdrill produce orders --subject orders-value\n" +
			"  kdrill tail orders -o json | jq -c '.value |= (fromjson | .amount += 1 | tojson)' | kdrill produce orders --input json\n" +
			"  kcat -C -b old:9092 -t orders -e -J | kdrill produce orders --input json",
		Args: cli.OneArg("topic"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var err error
			if f.spec.Topic, f.spec.Partition, err = f.partition.One(args[0]); err != nil {
				return err
			}
			f.spec.Acks = records.Acks(f.acks)
			if f.acks != "all" && !cmd.Flags().Changed("idempotent") {
				f.spec.Idempotent = false
			}
			f.input.Unchosen = !cmd.Flags().Changed("input")
			if err := f.input.Check(); err != nil {
				return cli.Usage(err)
			}
			if err := f.checkKeepPartitions(); err != nil {
				return err
			}
			if err := f.takeMessages(&a.Format); err != nil {
				return err
			}
			return cli.WithClientForTopics(cmd.Context(), a, []string{f.spec.Topic}, func(client *kclient.Client) error {
				return produce(cmd.Context(), a, client, f)
			})
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	flags := c.Flags()
	flags.StringVar(&f.input.Format, "input", "lines",
		"format of the input: lines, json or whole; without this flag, a JSON document is one record")
	flags.StringVar(&f.input.Null, "null-marker", "",
		"text that represents a null key or value, such as NULL; a record with a null value is a tombstone")
	flags.StringVar(&f.at, "timestamp", "",
		"timestamp of the records, such as 2006-01-02T15:04:05Z or 15:04, or their age, such as 10m (default: now)")
	flags.StringVarP(&f.input.Key, "key", "k", "", "key of the records")
	flags.StringVarP(&f.input.Separator, "key-separator", "K", "", `separator between the key and the value of each line, such as : or \t`)
	flags.StringArrayVarP(&f.headers, "header", "H", nil, "header for every record, as NAME=VALUE; may be repeated")
	flags.VarP(&f.partition, "partition", "p",
		"partition for all records, such as 1 or orders/1 "+
			"(default: chosen by the key; records without a key are spread over all partitions)")
	flags.BoolVar(&f.spec.KeepPartitions, "keep-partitions", false,
		`with --input json, write each record to the partition that it names, whatever its key is`)
	flags.BoolVarP(&f.change.Yes, "yes", "y", false,
		"write even if the topic holds the state of a service, if restored records would replace newer ones, if retention would soon "+
			"delete the records, or if a tombstone may go to the wrong partition")
	flags.StringVar(&f.acks, "acks", "all",
		"acknowledgements that a record needs: all in-sync replicas (all), only the leader (1), or none (0)")
	flags.StringVar(&f.spec.Compression, "compression", "none", "compression of the records: none, gzip, snappy, lz4 or zstd")
	flags.BoolVar(&f.spec.Idempotent, "idempotent", true, "prevent duplicates when a record has to be sent again; requires --acks all")
	flags.Var(human.NewDurationFlag(&f.spec.Timeout, 30*time.Second), "timeout", "stop trying to send a record after this time")
	a.AddFormat(flags)
	f.addSchemaFlags(flags)
	return c
}

// timestampOf returns the zero time without the flag --timestamp.
func timestampOf(flag string) (time.Time, error) {
	if flag == "" {
		return time.Time{}, nil
	}
	at, err := human.ParseTime(flag, time.Now())
	if err != nil {
		return at, cli.Usagef("--timestamp: %w", err)
	}
	return at, nil
}

func produce(ctx context.Context, a *cli.App, client *kclient.Client, f produceFlags) error {
	headers, err := headersOf(f.headers)
	if err != nil {
		return err
	}
	at, err := timestampOf(f.at)
	if err != nil {
		return err
	}
	p := inputProposal{Usual: cli.Usual{App: a, Env: operate.Env{Client: client}}, headers: headers, at: at, flags: f}
	return cli.Decide(ctx, a, p, f.change, cli.AskIfHarmful)
}

// inputProposal is the proposal to write the input to a topic. It is its own [operate.Driver], because an input is no value.
type inputProposal struct {
	cli.Usual
	flags   produceFlags
	headers []records.Header
	at      time.Time
}

func (p inputProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	return operate.PrepareExternal(p, p.flags).Examine(ctx)
}

func (p inputProposal) Plan(ctx context.Context, f produceFlags) (operate.Plan, error) {
	return operate.PlanWrite(ctx, p.Env.Client, f.spec.Topic, p.at), nil
}

func (p inputProposal) Start() { cli.NameCluster(p.App) }

func (p inputProposal) Apply(ctx context.Context, f produceFlags) (operate.Result, error) {
	return operate.Result{}, write(ctx, p.App, p.Env.Client, f, p.headers, p.at)
}

// Report adds nothing to the summary that [write] prints.
func (inputProposal) Report(_ context.Context, _ operate.Result, err error) error { return err }

// write sends the records of the input, with further headers and with a time unless that is zero.
func write(ctx context.Context, a *cli.App, client *kclient.Client, f produceFlags, headers []records.Header, at time.Time) error {
	sample := recordio.NewSample(client, f.spec.Topic, min(recordio.SampleTimeout, max(f.spec.Timeout, time.Second)))
	accept := func(plan operate.Plan) error { return cli.AcceptHarms(ctx, a, f.change, plan) }
	restored := &restore{client: client, topic: f.spec.Topic, mustKeep: f.spec.KeepPartitions, accept: accept}
	restored.checksTimes, restored.checksCompaction = !f.change.Yes && at.IsZero(), !f.change.Yes
	a.Extent.Set("nothing was sent")
	f.spec.PartitionerOf = func(context.Context, string) records.Partitioner { return restored.byKey }
	f.spec.KeepPartitions, f.spec.CompressesLarge = f.input.Format == "json", f.input.Format == "json"
	f.spec.IsWithoutKeys, f.spec.FirstKey = !f.hasKeys(), []byte(f.input.Key)
	sampling, stopSampling := context.WithCancel(ctx)
	var preparing background.Group
	defer preparing.Wait()
	defer stopSampling()
	preparing.Go(func() { sample.Read(sampling) })
	p, err := recordio.Producer(ctx, client, f.spec)
	if err != nil {
		return err
	}
	a.Extent.Follow(func() string { return describeExtent(f.spec, p.Progress()) })
	p.IdentifyAhead()
	if most := p.Most(ctx, f.spec.Topic); most > 0 {
		f.input.Most = max(most, 64<<20) // read records that are a little too large: only these are rejected, and the others are sent
	}
	if err := checkFound(ctx, client, p, f.spec.Topic); err != nil {
		_, _ = p.Close(ctx) // it has no records
		return err
	}
	preparing.Wait()

	printSchemaWarnings(&a.Streams, client)
	writer, err := sample.Writer(ctx, f.subjects, a.PrintWarning)
	if err != nil {
		_, _ = p.Close(ctx) // it has no records
		return err
	}
	writer.Imitate(ctx, f.hasKeys())
	f.encodeInput(ctx, writer, headers)
	if cli.IsTerminal(a.In) && cli.IsTerminal(a.Err) {
		fmt.Fprintln(a.Err, "Each line is a record; ctrl+d ends.")
	}
	stop := showProgress(&a.Streams, p, f.spec.Acks)
	f.input.Warn = func(problem string) { fmt.Fprintf(a.Err, "kdrill: %s\n", problem) }
	hasEmptyValue := false
	restored.partitions, restored.byKey = p.Partitions(f.spec.Topic), sample.Partitioner(ctx)
	mayMiss := keyMisses(ctx, sample, restored.byKey)
	acceptUnread := sync.OnceValue(func() error {
		_, unread := sample.Records(ctx)
		return accept(operate.PlanTombstones(f.spec.Topic, restored.partitions, unread))
	})
	if f.input.Format == "json" {
		f.input.Begin = func(first []records.Record) error { return restored.begin(ctx, first) }
	}
	readErr := readRecords(ctx, &a.Streams, f.input, func(r *records.Record) error {
		if f.input.Encode == nil {
			r.Headers = headers
		}
		if err := cmp.Or(f.checkTombstone(r, mayMiss, acceptUnread), restored.place(ctx, r)); err != nil {
			return err
		}
		if !at.IsZero() {
			r.Time = at
		}
		hasEmptyValue = hasEmptyValue || resemblesTombstone(r)
		return sendUnlessDisplaced(ctx, p, r)
	})
	graceful, cancel := background.WithGrace(ctx, records.AckGrace)
	defer cancel()
	summary, err := p.Close(graceful)
	stop()
	if ctx.Err() != nil {
		return reportInterrupt(&a.Streams, f.spec, summary)
	}
	if readErr != nil && summary.Sent == 0 {
		return readErr
	}
	if hasEmptyValue && f.input.Separator != "" && f.input.Format == "lines" {
		a.PrintWarning(operate.EmptyValueWarning(ctx, client, f.spec.Topic))
	}
	return errors.Join(readErr, printSummary(&a.Streams, f.spec, summary), err)
}

// checkFound returns the reason why a producer has not found its topic, which only a broker with old metadata may have listed.
func checkFound(ctx context.Context, client *kclient.Client, p *records.Producer, topic string) error {
	if p.Partitions(topic) > 0 {
		return nil
	}
	return recordio.CheckTopic(ctx, client, topic)
}

func resemblesTombstone(r *records.Record) bool {
	return r.Key != nil && r.Value != nil && len(r.Value) == 0
}

var errDisplaced = errors.New("the rest of the input was not sent, because another cluster answers")

func sendUnlessDisplaced(ctx context.Context, p *records.Producer, r *records.Record) error {
	if p.IsDisplaced() {
		return errDisplaced
	}
	p.Send(ctx, r)
	return nil
}

func (f *produceFlags) hasKeys() bool {
	return f.input.Format == "json" || f.input.Key+f.input.Separator != ""
}

// keyMisses returns a function that reports whether earlier records of a key may be in another partition than its next one.
func keyMisses(ctx context.Context, sample *recordio.Sample, p records.Partitioner) func(key []byte) bool {
	hasMovedKeys := sync.OnceValue(func() bool { return sample.HasMovedKeys(ctx) })
	return func(key []byte) bool { return p.Guesses(key) || (!p.HasSeen(key) && hasMovedKeys()) }
}

// checkTombstone refuses a tombstone that would probably miss its key. A restored one follows the records of its key.
// acceptUnread is the gate for a topic whose keys cannot be read.
func (f *produceFlags) checkTombstone(r *records.Record, mayMiss func(key []byte) bool, acceptUnread func() error) error {
	if r.Value != nil || r.Key == nil {
		return nil
	}
	isRestored := f.input.Format == "json" && r.Partition >= 0
	if isRestored || f.spec.Partition >= 0 {
		return nil
	}
	if !mayMiss(r.Key) {
		return acceptUnread()
	}
	const text = "a tombstone deletes its key only in its own partition, and no known partitioner has placed the keys of %s: " +
		"find the key with %s, and name its partition with -p"
	return fmt.Errorf(text, f.spec.Topic, shell.Command("kdrill tail", f.spec.Topic).Add("--latest"))
}

func headersOf(pairs []string) ([]records.Header, error) {
	var headers []records.Header
	for _, pair := range pairs {
		name, value, ok := bytes.Cut([]byte(pair), []byte("="))
		if !ok {
			return nil, cli.Usagef("--header %s: write name=value", pair)
		}
		headers = append(headers, records.Header{Key: string(name), Value: value})
	}
	return headers, nil
}

// readRecords sends the records from standard input. It returns when ctx ends, even if a read is still waiting for
// input.
func readRecords(ctx context.Context, w *cli.Streams, input records.Input, send func(*records.Record) error) error {
	var sending sync.Mutex // held while a record is sent
	sent, uncommitted := 0, 0
	read := make(chan error, 1)
	background.Go(func() {
		read <- input.Each(wholeInput(ctx, w, input.Format), func(_ int, r *records.Record) error {
			sending.Lock()
			defer sending.Unlock()
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if r.Transaction != "" {
				uncommitted++
				return nil
			}
			err := send(r)
			if err == nil {
				sent++
			}
			return err
		})
	})
	defer func() {
		if uncommitted > 0 {
			fmt.Fprintf(w.Err, "kdrill: not sent: %s whose transaction was aborted or still open. "+
				"To send them, remove their field \"transaction\".\n", human.Plural(uncommitted, "record"))
		}
	}()
	select {
	case err := <-read:
		if _, isMisused := errors.AsType[records.SeparatorAsKeyError](err); isMisused {
			err = cli.Usage(err)
		}
		switch {
		case err == nil || ctx.Err() != nil:
			return nil
		case errors.Is(err, errDisplaced):
			return errDisplaced
		case sent == 0:
			return fmt.Errorf("%w; nothing was sent", err)
		}
		return fmt.Errorf("%w; the records before it were sent", err)
	case <-ctx.Done():
		sending.Lock() // wait for the current record; no other is sent after it
		defer sending.Unlock()
		return nil
	}
}

// showProgress updates a line with the progress every second, if standard error is a terminal.
func showProgress(w *cli.Streams, p *records.Producer, acks records.Acks) (stop func()) {
	if !cli.IsTerminal(w.Err) {
		return func() {}
	}
	done, ended := make(chan struct{}), make(chan struct{})
	background.Go(func() {
		defer close(ended)
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
				s := p.Progress()
				cli.Control(w.Err, "\r")
				if acks == records.AcksNone {
					fmt.Fprintf(w.Err, "%s sent ", human.Count(s.Acked))
					continue
				}
				fmt.Fprintf(w.Err, "%s sent, %s acknowledged ", human.Count(s.Sent), human.Count(s.Acked))
			}
		}
	})
	return func() {
		close(done)
		<-ended
		cli.Control(w.Err, "\r\x1b[K")
	}
}

// reportInterrupt returns the error of an interrupted write. Text gets no summary, because "7 of 7 records" would look complete.
func reportInterrupt(w *cli.Streams, spec records.Produce, s records.Summary) error {
	interrupted := cli.Interrupted("interrupted; " + describeExtent(spec, s))
	if w.Output == "json" {
		return errors.Join(interrupted, w.PrintJSON(s))
	}
	return interrupted
}

// describeExtent returns how far an interrupted write has got.
func describeExtent(spec records.Produce, s records.Summary) string {
	if s.Sent == 0 {
		return "nothing was sent"
	}
	text := spec.Topic + " has acknowledged " + human.Counted(int(s.Acked), "record")
	if spec.Acks == records.AcksNone {
		text = "sent " + human.Counted(int(s.Acked), "record") + " to " + spec.Topic
	}
	if s.Sent > s.Acked {
		text += ", and " + human.Count(s.Sent-s.Acked) + " more may have been written"
	}
	return text + "; any further input was not sent"
}

func printSummary(w *cli.Streams, spec records.Produce, s records.Summary) error {
	topic := spec.Topic
	if w.Output == "json" {
		return w.PrintJSON(s)
	}
	if spec.Acks == records.AcksNone {
		_, err := fmt.Fprintf(w.Out, "%s of %s records sent to %s in %.2f s (%s); with --acks 0, brokers do not confirm them\n",
			human.Count(s.Acked), human.Count(s.Sent), topic, s.Elapsed.Seconds(), human.Bytes(s.Bytes))
		return err
	}
	if s.Sent == 1 && s.Acked == 1 && s.Last.Offset >= 0 {
		_, err := fmt.Fprintf(w.Out, "written to %s/%d at offset %d after %v\n",
			topic, s.Last.Partition, s.Last.Offset, s.Median.Round(100*time.Microsecond))
		return err
	}
	rate := float64(s.Acked) / max(s.Elapsed.Seconds(), 0.001)
	_, err := fmt.Fprintf(w.Out, "%s of %s records acknowledged by %s in %.2f s (%.0f/s, %s), median %v, p99 %v\n",
		human.Count(s.Acked), human.Count(s.Sent), topic, s.Elapsed.Seconds(), rate, human.Bytes(s.Bytes),
		s.Median.Round(100*time.Microsecond), s.P99.Round(100*time.Microsecond))
	return err
}
