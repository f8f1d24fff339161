package group

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/glob"
	"kdrill/internal/tabular"
)

func newGroupReset(a *cli.App) *cobra.Command {
	var r resetting
	var topics []string
	c := &cobra.Command{
		Use:   "reset GROUP…",
		Short: "Change the committed offsets of groups",
		Long: "Change the committed offsets of groups, so that their members continue from there. Stop the members first.\n\n" +
			"By default, this changes every partition with a committed offset; --topic selects others. With --topic, a pattern " +
			"selects only the groups that have offsets there. " +
			"In a terminal, kdrill first shows how many records\n" +
			"the group would skip or read again. The options are the same as in Apache's kafka-consumer-groups.\n\n" +
			"--to-group OLD gives GROUP the offsets of the group OLD, so that a renamed application continues where it stopped. GROUP " +
			"does not have to exist yet. With --only-new, the command fails if GROUP exists.\n\n" +
			"--export prints offsets, even while a group has members, and --from-file restores them. Both use the CSV of Apache's tool. " +
			"With --from-file, patterns select among the groups in the file, and --if-exists skips the rows of deleted topics.\n\n" +
			changePatternHelp,
		Example: "  kdrill group reset billing --to-earliest --dry-run\n" +
			"  kdrill group reset billing --topic orders/3 --shift-by -100\n" +
			"  kdrill group reset billing-v2 --to-group billing --only-new\n" +
			"  kdrill group reset 'shop-*' --export > offsets.csv\n" +
			"  kdrill group reset 'shop-*' --from-file offsets.csv",
		Args: cli.SomeArgs("group"),
	}
	values := map[string]*string{}
	value := func(option, usage string) { values[option] = c.Flags().String(option, "", usage) }
	c.Flags().Bool(operate.ToEarliest, false, "move to the first record")
	c.Flags().Bool(operate.ToLatest, false, "move to the end, to read only new records")
	value(operate.ToOffset, "move to this offset")
	value(operate.ToDatetime, "move to the first record at or after a time, such as 2006-01-02T15:04:05 (UTC, unless it has a time zone)")
	value(operate.ByDuration, "move to the first record of a recent period, such as 90m or PT1H30M")
	value(operate.ShiftBy, "move by a number of records: -100 reads 100 records again, 100 skips them")
	value(operate.ToGroup, "move to the committed offsets of this group")
	value(operate.FromFile, "move to the offsets in a CSV file of --export; - for standard input")
	c.Flags().StringArrayVar(&topics, "topic", nil, "partitions to change: TOPIC, a pattern, or TOPIC/PARTITION,…; may be repeated")
	c.Flags().BoolVar(&r.OnlyNew, "only-new", false, "fail if the group exists, so that no offset is overwritten")
	c.Flags().BoolVar(&r.export, "export", false,
		"change nothing, and print the committed offsets as CSV; with a flag such as --to-earliest, print the offsets that it would set")
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if r.To, err = chooseTarget(c, values); err != nil {
			return err
		}
		if r.Only, err = places(topics); err != nil {
			return err
		}
		if err := r.prepare(a, args); err != nil {
			return err
		}
		return a.WithClient(c.Context(), func(client *kclient.Client) error { return r.run(c.Context(), a, client) })
	}
	return r.flags.IfExists(r.flags.Define(c))
}

// chooseTarget returns the zero value if no flag names a position. values has the flags that take one.
func chooseTarget(c *cobra.Command, values map[string]*string) (to operate.Target, err error) {
	for _, option := range []string{
		operate.ToEarliest, operate.ToLatest, operate.ToOffset, operate.ToDatetime, operate.ByDuration, operate.ShiftBy, operate.ToGroup,
		operate.FromFile,
	} {
		if !cli.IsChosen(c, option) {
			continue
		}
		if to.Option != "" {
			return to, cli.Usagef("--%s and --%s exclude each other: give one of them", to.Option, option)
		}
		if to, err = operate.NewTarget(option, *cmp.Or(values[option], new("")), time.Now()); err != nil {
			return to, cli.Usage(err)
		}
	}
	if note := to.ZoneNote(time.Now()); note != "" {
		c.PrintErrln("kdrill:", note)
	}
	return to, nil
}

// resetting is a command line of group reset. Its groups and topics may still be patterns.
type resetting struct {
	operate.ResetOffsets
	flags  cli.ChangeFlags
	export bool
	saved  operate.SavedOffsets // of --from-file
}

// namesOneGroup reports whether the rows of a file need no group.
func (r resetting) namesOneGroup() bool {
	return len(r.Groups) == 1 && !cli.IsGroupPattern(r.Groups[0])
}

// prepare does all that needs no broker.
func (r *resetting) prepare(a *cli.App, groups []string) error {
	r.Groups, r.flags.Dry = groups, r.flags.Dry || r.export
	switch {
	case r.export && a.Output == "json":
		return cli.Usagef("--export prints CSV: leave out -o json, or use kdrill group describe -o json")
	case r.To.Option == "" && !r.export:
		return cli.Usagef("group reset: the new position is missing: " +
			"add --to-earliest, --to-latest, --to-offset, --to-datetime, --by-duration, --shift-by, --to-group or --from-file")
	case r.To.Option != operate.FromFile:
		return r.flags.Refuse(a)
	}
	data, err := a.ReadInput(r.To.Value, r.flags)
	if err != nil {
		return err
	}
	if !r.namesOneGroup() {
		groups = nil
	}
	if r.saved, err = operate.ParseOffsets(r.To.Value, data, groups); err != nil {
		return cli.Usage(err)
	}
	r.To = r.saved.Target(r.To.Value)
	return nil
}

func (r resetting) run(ctx context.Context, a *cli.App, client *kclient.Client) (err error) {
	o, m := r.ResetOffsets, cli.Matcher{App: a, Purpose: cli.ToChange, Flags: r.flags}
	if r.export {
		m.Purpose = cli.ToRead
	}
	o.Only = nil
	ofTopics := m
	ofTopics.Flags.SkipsDone = false // --if-exists is about the groups
	for _, p := range r.Only {
		topics, err := ofTopics.Topics(ctx, client, []string{p.Topic})
		if err != nil {
			return err
		}
		o.HasTopicPattern = o.HasTopicPattern || glob.HasWildcard(p.Topic)
		for _, p.Topic = range topics {
			o.Only = append(o.Only, p)
		}
	}

	m.Reading = o.Only  // or 'shop-*' --topic orders would give offsets to groups that have never read this topic
	if r.saved != nil { // a restore also creates groups
		o.Groups, err = m.GroupsAmong(r.saved, o.Groups)
	} else {
		o.Groups, err = m.Groups(ctx, client, o.Groups)
	}
	if err != nil || len(o.Groups) == 0 {
		return err
	}

	o.Matched = slices.DeleteFunc(slices.Clone(o.Groups), func(group string) bool { return slices.Contains(r.Groups, group) })
	if r.saved != nil && r.flags.SkipsDone {
		if o.Groups, err = r.skipMissingTopics(ctx, client, m, o.Groups); err != nil || len(o.Groups) == 0 {
			return err
		}
	}
	if !r.export {
		return reset(ctx, a, client, o, r.flags)
	}
	return export(ctx, a, client, o)
}

// skipMissingTopics removes the rows of deleted topics from the file, and returns the groups that still have rows.
func (r resetting) skipMissingTopics(ctx context.Context, client *kclient.Client, m cli.Matcher, groups []string) ([]string, error) {
	m.Reading = nil
	existing, err := m.Topics(ctx, client, r.saved.Topics(groups))
	r.saved.KeepTopics(existing)
	return slices.DeleteFunc(groups, func(group string) bool { return !r.saved.Has(group) }), err
}

func export(ctx context.Context, a *cli.App, client *kclient.Client, o operate.ResetOffsets) error {
	file, omissions, err := operate.ExportOffsets(ctx, client, o)
	omissions = cli.Unmuted(a, omissions)
	for _, omission := range omissions {
		a.PrintWarning(omission.Reason)
	}
	if err == nil {
		_, err = io.WriteString(a.Out, file)
	}
	return cmp.Or(err, cli.IncompleteFor(omissions))
}

func reset(ctx context.Context, a *cli.App, client *kclient.Client, o operate.ResetOffsets, f cli.ChangeFlags) error {
	return a.CarryOut(ctx, resetProposal{Usual: a.Propose(client, o), showsOffsets: a.Asks(f.Yes) && len(o.Groups) == 1}, f)
}

// resetProposal prints the offsets that a reset has replaced, also before an error.
type resetProposal struct {
	cli.Usual
	showsOffsets bool // its question lists them already
}

func (p resetProposal) Report(_ context.Context, result operate.Result, err error) error {
	a := p.App
	if err != nil && len(result.Offsets) == 0 {
		return err
	}
	if a.Output == "json" {
		changes := append([]operate.OffsetChange{}, result.Offsets...)
		return errors.Join(err, a.PrintJSON(map[string]any{"done": result.Done, "cluster": a.Name(), "offsets": changes}))
	}
	if !p.showsOffsets {
		printOffsetChanges(a.Out, result.Offsets)
	}
	return a.Report(p.Describe(result), err)
}

// printOffsetChanges prints numbers as --to-offset takes them.
func printOffsetChanges(out io.Writer, changes []operate.OffsetChange) {
	if len(changes) == 0 {
		return
	}
	table := document.NewTable(
		tabular.Name.Titled("group"), tabular.Name.Titled("partition"), tabular.Figure.Titled("old"),
		tabular.Figure.Titled("new"),
	)
	format := func(offset int64) string {
		if offset < 0 {
			return "none"
		}
		return strconv.FormatInt(offset, 10)
	}
	for _, c := range changes {
		table.Add(cmp.Or(c.Group, "''"), c.TopicPartition, format(c.Old), format(c.New))
	}
	cli.PrintTable(out, table)
}

func places(topics []string) (all []operate.Place, err error) {
	for _, text := range topics {
		p, err := operate.ReadPlace(text)
		if err != nil {
			return nil, cli.Usage(err)
		}
		all = append(all, p)
	}
	return all, nil
}
