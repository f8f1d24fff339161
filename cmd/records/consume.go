package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/memory"
)

// NewConsume returns tail with another default start, and with the flags --group and --count.
func NewConsume(a *cli.App) *cobra.Command {
	f := &tailFlags{}
	c := newTail(a, f)
	c.Use, c.Short = "consume TOPIC…", "Print topics from their beginning to their end, count their records, or consume them as a group"
	c.Long = "Print topics from their beginning to their end. This is kdrill tail with --from-beginning, unless another flag chooses " +
		"the start. kdrill tail --help explains the filters.\n\n" +
		"--count prints the exact number of these records instead. It reads them all.\n\n" +
		"--group joins a consumer group, continues at its offsets, and commits the records that it has printed. Without an offset, it " +
		"starts at the first record. It prints no records of aborted or open transactions, and takes no filters or periods, because " +
		"the group would skip the other records. It needs --yes if the group has other members. To look at a group's records without " +
		"committing, use --unread-by.\n\n" +
		"Without --group, the command joins no group, and commits no offsets."
	c.Example = "  kdrill consume orders --values\n  kdrill consume orders -f\n  kdrill consume orders --count --since 1h\n" +
		"  kdrill consume orders --group billing --max 10"
	flags := c.Flags()
	flags.Lookup("last").DefValue = "0" // the help then shows no default
	flags.BoolVar(&f.count, "count", false, "print only the number of records")
	flags.StringVar(&f.group, "group", "", "join this consumer group, continue at its offsets, and commit the printed records")
	flags.BoolVarP(&f.change.Yes, "yes", "y", false,
		"with --group, join although the group has other members, and commit records that cannot be decoded")
	flags.BoolVar(&f.change.Dry, "dry-run", false, "with --group, show the change without joining the group")

	checkTopics, tail := c.Args, c.RunE
	c.Args = func(c *cobra.Command, topics []string) error {
		if err := f.checkGroup(c); err != nil {
			return err
		}
		if err := f.checkCount(c, a.Output, topics); err != nil {
			return err
		}
		return checkTopics(c, topics)
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		f.insistsOnBeginning = f.beginning
		if starts, _ := chosenStart(c); len(starts) == 0 && (f.group != "" || !c.Flags().Changed("from-beginning")) {
			_ = c.Flags().Set("from-beginning", "true") // the flag exists
		}
		if f.group != "" {
			if err := f.change.Refuse(a); err != nil {
				return withLook(err)
			}
		}
		return tail(c, args)
	}
	return c
}

// firstChosen returns the first of some flags that the user has given, or "".
func firstChosen(c *cobra.Command, names ...string) string {
	if i := slices.IndexFunc(names, func(name string) bool { return cli.IsChosen(c, name) }); i >= 0 {
		return "--" + names[i]
	}
	return ""
}

func (f tailFlags) checkCount(c *cobra.Command, kind string, topics []string) error {
	if !f.count {
		return nil
	}
	if flag := firstChosen(c, "follow", "values", "format", "headers", "record"); flag != "" {
		return cli.Usagef("--count prints one number at the end of the topic: leave out %s", flag)
	}
	if kind == csvOutput {
		return cli.Usagef("--count prints one number: leave out --output csv")
	}
	if len(topics) > 1 {
		if n, err := strconv.Atoi(topics[len(topics)-1]); err == nil {
			return cli.Usagef("--count takes no number: to stop after %d records, use --max %d", n, n)
		}
	}
	return nil
}

// recordCount is the result of consume --count.
type recordCount struct {
	Count   int64 `json:"count"`   // the records that the command prints without --count
	Aborted int64 `json:"aborted"` // of these, the records of aborted transactions
	Pending int64 `json:"pending"` // of these, the records from the beginning of an open transaction on
}

// printCount prints the number of records of a tail. After an error, it prints nothing that a script could take for the number.
func printCount(ctx context.Context, a *cli.App, client *kclient.Client, f tailFlags, spec records.Spec) error {
	memory.Tune(searchHeapGrowth)
	spec.Most, spec.AwaitsTransactions = maxPassedOn, f.latest && !f.committed
	spec.Unmerged = spec.Max == 0
	open := recordio.RawTail
	if spec.HasFilters() {
		open = recordio.Tail
	}
	t, err := open(client, spec)
	if err != nil {
		return err
	}
	a.Extent.Set("the records were not counted")

	var n recordCount
	watcher := newWatcher(&a.Streams, spec)
	watcher.attach(t)
	missing, err := watcher.judge(ctx, client, t.Lend(ctx, func(r *records.Record) error {
		n.Count++
		switch r.Transaction {
		case records.Aborted:
			n.Aborted++
		case records.Pending:
			n.Pending++
		}
		return nil
	}))
	if err != nil {
		return err
	}

	if a.Output == "json" {
		err = a.PrintJSON(n)
	} else {
		_, err = fmt.Fprintln(a.Out, n.Count)
	}
	if others := int(n.Aborted + n.Pending); others > 0 {
		const text = "the count includes %s of aborted or open transactions; --committed leaves them out"
		a.PrintWarning(fmt.Sprintf(text, human.Counted(others, "record")))
	}
	return resultOfTail(err, watcher.explain(missing, n.Count == 0, f.filters), false)
}

// withLook adds the way to look without committing to a refusal.
func withLook(err error) error {
	if err == nil || errors.Is(err, cli.ErrOnlyParses) {
		return err
	}
	return fmt.Errorf("%w; to look without committing, use --unread-by instead of --group", err)
}
