package group

import (
	"context"
	"errors"
	"io"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/tabular"
)

func newGroupReset(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	var topics []string
	var onlyNew bool
	c := &cobra.Command{
		Use:   "reset GROUP…",
		Short: "Change the committed offsets of groups",
		Long: "Change the committed offsets of groups, so that their members continue from there. Stop the members first.\n\n" +
			"By default, this changes every partition with a committed offset; --topic selects others. " +
			"In a terminal, kdrill first shows how many records\n" +
			"the group would skip or read again. The options are the same as in Apache's kafka-consumer-groups.\n\n" +
			"--to-group takes the offsets of another group, so that a renamed application continues where it stopped. " +
			"The group may be new; with --only-new, it must be.",
		Example: "  kdrill group reset billing --to-earliest --dry-run\n" +
			"  kdrill group reset billing --topic orders/3 --shift-by -100\n" +
			"  kdrill group reset billing-v2 --to-group billing --only-new",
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
	c.Flags().StringArrayVar(&topics, "topic", nil, "partitions to change: TOPIC or TOPIC/PARTITION,…; may be repeated")
	c.Flags().BoolVar(&onlyNew, "only-new", false, "fail if the group exists, so that no offset is overwritten")
	options := []string{
		operate.ToEarliest, operate.ToLatest, operate.ToOffset, operate.ToDatetime, operate.ByDuration, operate.ShiftBy, operate.ToGroup,
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		o := operate.ResetOffsets{Groups: args, OnlyNew: onlyNew}
		for _, option := range options {
			if !cli.IsChosen(c, option) {
				continue
			}
			if o.To.Option != "" {
				return cli.Usagef("--%s and --%s exclude each other: give one of them", o.To.Option, option)
			}
			text := ""
			if v := values[option]; v != nil {
				text = *v
			}
			var err error
			if o.To, err = operate.NewTarget(option, text, time.Now()); err != nil {
				return cli.Usage(err)
			}
		}
		if o.To.Option == "" {
			return cli.Usagef("group reset: the new position is missing: " +
				"add --to-earliest, --to-latest, --to-offset, --to-datetime, --by-duration, --shift-by or --to-group")
		}
		var err error
		if o.Only, err = places(topics); err != nil {
			return err
		}
		if note := o.To.ZoneNote(time.Now()); note != "" {
			c.PrintErrln("kdrill:", note)
		}
		return reset(c.Context(), a, o, f)
	}
	return f.Define(c)
}

func reset(ctx context.Context, a *cli.App, o operate.ResetOffsets, f cli.ChangeFlags) error {
	if err := f.Refuse(a); err != nil {
		return err
	}
	return a.WithClientFor(ctx, o, func(client *kclient.Client) error {
		p := a.Propose(ctx, client, o)
		p.Do = func(bound operate.Operation) error {
			done, changes, err := bound.(operate.ResetOffsets).Reset(ctx, client)
			if err != nil && len(changes) == 0 {
				return err
			}
			if a.Output == "json" {
				changes = append([]operate.OffsetChange{}, changes...)
				return errors.Join(err, a.PrintJSON(map[string]any{"done": done, "cluster": a.Name(), "offsets": changes}))
			}
			if wasShown := a.Asks(f.Yes) && len(o.Groups) == 1; !wasShown {
				printOffsetChanges(a.Out, changes)
			}
			return a.Report(done, err)
		}
		return a.CarryOut(ctx, client, p, f)
	})
}

// printOffsetChanges prints numbers as --to-offset takes them, so that the reset can be undone.
func printOffsetChanges(out io.Writer, changes []operate.OffsetChange) {
	if len(changes) == 0 {
		return
	}
	table := document.NewTable(
		tabular.Name.Titled("group"), tabular.Name.Titled("partition"), tabular.Figure.Titled("old"),
		tabular.Figure.Titled("new"),
	)
	for _, c := range changes {
		old := "none"
		if c.Old >= 0 {
			old = strconv.FormatInt(c.Old, 10)
		}
		table.Add(c.Group, c.TopicPartition, old, strconv.FormatInt(c.New, 10))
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
