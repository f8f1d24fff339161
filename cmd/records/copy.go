package records

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/records"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// NewCopy returns the command that copies records.
func NewCopy(a *cli.App) *cobra.Command {
	var o operate.CopyRecords
	var f cli.ChangeFlags
	c := &cobra.Command{
		Use:   "copy FROM [TOPIC]",
		Short: "Copy records to another topic or cluster",
		Long: `Copy the records of the topic FROM to another topic or cluster.

TOPIC is the target topic. Instead of TOPIC, --to selects a target topic for each record. With --to-context, records are copied to
another cluster; the target topic there has the same name as the source, unless you name another one.

Keys, headers and timestamps do not change. With --value, each new value is encoded with the schema of the old one. Records that arrive
during the copy are not copied. If the copy fails partway, its error message contains a --resume flag: repeat the command with that flag
to copy the rest. Before it begins, the copy waits for open transactions to end, at most until their timeout.

Each record keeps its partition number if both topics have the same number of partitions. Otherwise the record's key chooses the
partition. If the target cluster has another schema registry, each record gets the id that its schema has in that registry.

kdrill asks first if the target's compaction could replace newer values with copied ones, or if its retention would delete the copied
records. A script then needs --yes.

--back returns dead letters to their original topics and partitions, and removes the headers that describe the failure. It understands
the dead letters of Spring, Kafka Connect, Kafka Streams, Quarkus and share groups. In a terminal, kdrill first lists the original
topics with their groups, and asks for confirmation.

The exit status is 4 if a record matches the filters, but is not copied. For example, --to .region leaves out a record that has no
field "region".

` + filterHelp,
		Example: "  kdrill copy orders orders-copy --filter '.amount > 900'\n" +
			"  kdrill copy peter-log --to .beat.hostname --create\n" +
			"  kdrill copy orders.DLT --back --filter Timeout\n" +
			"  kdrill copy orders --to-context staging --since 1h",
		Args: func(cmd *cobra.Command, args []string) error {
			if o.Back {
				return cli.OneArg("topic")(cmd, args)
			}
			if len(args) == 0 || len(args) > 2 || len(args) == 2 && o.Route != "" || len(args) == 1 && o.Route+o.Context == "" {
				return cli.Usagef("name the topic to copy, and its target: another topic, --to or --to-context")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.From = args[0]; o.Route == "" && !o.Back {
				o.To = args[len(args)-1]
			}
			if err := checkCopy(o); err != nil {
				return err
			}
			err := a.WithClient(cmd.Context(), func(from *kclient.Client) error {
				switch {
				case o.Back:
					return sendBack(cmd.Context(), a, from, o, f)
				case o.Context == "":
					return copyTo(cmd.Context(), a, from, from, o, f)
				}
				target := toContext(a, o.Context)
				return target.WithClient(cmd.Context(), func(to *kclient.Client) error {
					return copyTo(cmd.Context(), target, from, to, o, f)
				})
			})
			return explainEarlyInterrupt(err, o.From)
		},

		Annotations: cli.ActsOn(cli.Brokers),
	}
	flags := c.Flags()
	a.AddFormat(flags)
	flags.StringVar(&o.Route, "to", "", "jq expression that returns the target topic of each record, such as .region")
	flags.StringVar(&o.Value, "value", "", "jq expression that returns the new value of each record, such as {id, amount}")
	flags.StringVar(&o.Context, "to-context", "", `name of the target cluster, from "kdrill context list"`)
	flags.StringArrayVar(&o.Filters, "filter", nil, "copy only matching records, in one of the forms above; may be repeated")
	flags.StringVar(&o.Since, "since", "",
		"copy only records since a time, such as 2006-01-02T15:04:05Z, or from a recent period, such as 1h")
	flags.StringVar(&o.Until, "until", "", "copy only records before a time, in the forms of --since")
	flags.IntVar(&o.MaxNewer, "max-newer", 0, maxNewerUsage)
	flags.StringVar(&o.Resume, "resume", "", "continue a failed copy with the range in its error message, such as 0:15,1:14..0:90,1:87")
	flags.BoolVar(&o.Create, "create", false,
		"create missing target topics with the partitions and configs of FROM, and copy missing subjects to the target's registry")
	flags.BoolVar(&o.KeepPartitions, "keep-partitions", false, "keep the partition of each record even if the target has more partitions")
	flags.BoolVar(&o.KeepSchemaIDs, "keep-schema-ids", false,
		"copy schema ids unchanged if the registry of either cluster is unknown; the ids may mean other schemas in the target")
	flags.BoolVar(&o.SkipValidation, "skip-validation", false, "write the result of --value even if it breaks its JSON Schema")
	flags.BoolVar(&o.Back, "back", false, "send dead letters back to their original topics")
	flags.BoolVarP(&f.Yes, "yes", "y", false, "do not ask for confirmation")
	flags.BoolVar(&f.Dry, "dry-run", false, "count the matching records without copying them")
	return c
}

func checkCopy(o operate.CopyRecords) error {
	if err := checkMaxNewer(o.MaxNewer, o.Until); err != nil {
		return err
	}
	if err := o.Check(); err != nil {
		if (operate.CreateTopic{Topic: o.Route}).Check() == nil {
			err = fmt.Errorf("%w: if %s is a topic, write %s", err, o.Route, shell.Command("kdrill copy", o.From, o.Route))
		}
		return cli.Usage(err)
	}
	return nil
}

// explainEarlyInterrupt replaces the error of a ctrl+c before the first record. A copy that has begun has its own error for ctrl+c.
func explainEarlyInterrupt(err error, topic string) error {
	if errors.Is(err, context.Canceled) {
		return fmt.Errorf("copy %s: interrupted; nothing was copied", topic)
	}
	return err
}

func sendBack(ctx context.Context, a *cli.App, client *kclient.Client, o operate.CopyRecords, f cli.ChangeFlags) error {
	err := a.CarryOut(ctx, returnProposal{proposeCopy(a, client, client, o), f.Dry || !f.Yes}, f)
	if unknown, isUnknown := errors.AsType[operate.UnknownMatches](err); isUnknown {
		return cli.Incomplete(unknown.Reasons)
	}
	return err
}

// returnProposal is the proposal to send dead letters back.
type returnProposal struct {
	copyProposal
	explainsEmptyPlan bool
}

func (p returnProposal) Prepare(ctx context.Context) (*operate.Prepared, error) {
	prepared, err := p.Usual.Prepare(ctx)
	if err == nil && len(prepared.Plan().Changes) == 0 && p.explainsEmptyPlan { // an empty plan is printed without its text
		p.App.PrintWarning(prepared.Plan().Cost())
	}
	return prepared, err
}

// PrintDry prints the plan, which has counted the dead letters.
func (p returnProposal) PrintDry(ctx context.Context, plan operate.Plan) error {
	return p.Usual.PrintDry(ctx, plan)
}

// copyTo copies records to the cluster of a. A dry run counts them.
func copyTo(ctx context.Context, a *cli.App, from, to *kclient.Client, o operate.CopyRecords, f cli.ChangeFlags) error {
	o.SkipsCount = true
	err := cli.Decide(ctx, a, proposeCopy(a, from, to, o), f, cli.AskIfHarmful)
	if _, isInTarget := errors.AsType[operate.TargetError](err); isInTarget && from != to {
		return cli.DescribedError{Text: cli.DescribeError(a, err), Cause: err}
	}
	return err
}

// toContext returns an app for another cluster, with the same input and output.
func toContext(a *cli.App, name string) *cli.App {
	to := *a
	to.Leave()
	to.Context, to.Settled = name, false
	to.Given = func(flag string) bool { return flag == "context" }
	return &to
}

// copyProposal shows the progress of a copy, and prints the number of records for each topic.
type copyProposal struct {
	cli.Usual
	copy operate.CopyRecords
}

func proposeCopy(a *cli.App, from, to *kclient.Client, o operate.CopyRecords) copyProposal {
	p := copyProposal{a.Propose(to, o), o}
	p.Env.Source = from
	p.Env.Listener.Progress = p.showProgress
	p.Env.Listener.Warn = func(problem string) { fmt.Fprintf(a.Err, "kdrill: %s\n", problem) }
	return p
}

// showProgress replaces the last line of a terminal.
func (p copyProposal) showProgress(line string) {
	if cli.IsTerminal(p.App.Err) {
		cli.Control(p.App.Err, "\r\x1b[K")
		fmt.Fprint(p.App.Err, line)
	}
}

func (p copyProposal) Start() { printSchemaWarnings(&p.App.Streams, p.Env.Source) }

func (p copyProposal) PrintDry(ctx context.Context, plan operate.Plan) error {
	p.App.PrintWarning(plan.Warning())
	p.Start()
	done, err := p.copy.DryRun(ctx, p.Env.Source, p.Env.Client, p.showProgress, p.Env.Listener.Warn)
	return p.printResult(done, err, "would be copied to")
}

func (p copyProposal) Report(_ context.Context, result operate.Result, err error) error {
	return p.printResult(result.Copied, err, "copied to")
}

// printResult ends the progress, and prints the records of each topic. what is their fate, such as "copied to".
func (p copyProposal) printResult(done records.Copied, failed error, what string) error {
	p.showProgress("")
	if failed != nil && len(done.Records) == 0 {
		return failed
	}
	if err := printCopied(&p.App.Streams, done, what, p.copy.WhyLeft(done)); err != nil {
		return err
	}
	switch {
	case failed != nil:
		return failed
	case len(done.Unexamined) > 0:
		return cli.Incomplete(done.Unexamined)
	case done.Left > 0:
		return p.copy.LeftOut(done)
	}
	return nil
}

func printCopied(w *cli.Streams, done records.Copied, what, whyLeft string) error {
	if w.Output == "json" {
		return w.PrintJSON(map[string]any{
			"records": done.Records, "left_out": done.Left, "at": done.At.String(), "resume": done.Rest().String(),
		})
	}
	for _, topic := range slices.Sorted(maps.Keys(done.Records)) {
		records := "records"
		if done.Records[topic] == 1 {
			records = "record"
		}
		if _, err := fmt.Fprintf(w.Out, "%s %s %s %s\n", human.Count(done.Records[topic]), records, what, topic); err != nil {
			return err
		}
	}
	if len(done.Records) == 0 && done.Left == 0 && len(done.Unexamined) == 0 {
		fmt.Fprintln(w.Out, "no record matches")
	}
	if done.Left > 0 {
		fmt.Fprintf(w.Out, "%s left out: %s\n", human.Count(done.Left), whyLeft)
	}
	return nil
}
