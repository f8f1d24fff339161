// Package undo has the command that takes back a change.
package undo

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/inspect"
	"kdrill/admin/journal"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// NewUndo returns the command undo.
func NewUndo(a *cli.App) *cobra.Command {
	var f cli.ChangeFlags
	var list bool
	c := f.Define(&cobra.Command{
		Use:   "undo [ID]",
		Short: "Undo your last change of offsets, configs, access rules, quotas or replicas",
		Long: "Undo your last change of this cluster, or the change with an ID from --list. Repeat the command to go further back.\n\n" +
			"If a value has changed again, for example because a consumer has committed, undo changes nothing. It cannot bring back " +
			"deleted records, remove new topics or partitions, or restore passwords. To end a fault, use \"kdrill heal\".",
		Example: "  kdrill undo\n  kdrill undo --list\n  kdrill undo 12 --dry-run",
		RunE: func(c *cobra.Command, args []string) error {
			id, err := parseID(args)
			switch {
			case err != nil:
				return err
			case list && (id != 0 || f.Dry || f.Yes):
				return cli.Usagef("undo: --list changes nothing: leave out the ID, --yes and --dry-run")
			case list:
				return a.List(c, inspect.Changes{})
			}
			if err := cli.RefuseListFlags(&a.Streams, "undo without --list"); err != nil {
				return err
			}
			return undo(c.Context(), a, id, f)
		},

		Annotations: cli.ActsOn(cli.Brokers),
	})
	c.Flags().BoolVar(&list, "list", false, "list your last changes of this cluster, with their IDs")
	return c
}

var listLine = shell.Command("kdrill undo --list")

// parseID returns 0 if there is no argument.
func parseID(args []string) (int, error) {
	if len(args) == 0 {
		return 0, nil
	}
	if len(args) > 1 {
		return 0, cli.Usagef("undo: name one change in each command, the newest first")
	}
	id, err := strconv.Atoi(args[0])
	if err != nil || id < 1 {
		return 0, cli.Usagef("undo: %q is no ID: kdrill undo --list shows the IDs of changes, and kdrill heal ends a fault", args[0])
	}
	return id, nil
}

func undo(ctx context.Context, a *cli.App, id int, f cli.ChangeFlags) error {
	if err := f.Refuse(a); err != nil {
		return err
	}
	cfg, err := a.AdminConfig(ctx)
	if err != nil {
		return err
	}
	if cfg.Journal == nil {
		return errors.New("there is no journal, because kdrill has no state folder: set XDG_STATE_HOME")
	}
	if id == 0 { // before the connection, which the fault may prevent
		if err := checkNoLaterFault(ctx, a, cfg.Journal); err != nil {
			return err
		}
	}

	return a.WithClientOf(ctx, cfg, func(client *kclient.Client) error {
		o, err := choose(cfg.Journal, id)
		if err != nil {
			return err
		}
		p := proposal{a.Propose(client, o), o.Entry}
		p.Env.Listener = a.MoveListener()
		if a.Output != "json" {
			fmt.Fprintln(a.Out, "Undoes, from "+describe(o.Entry))
		}
		err = a.CarryOut(ctx, p, f)
		if conflict, ok := errors.AsType[operate.ConflictError](err); ok && len(conflict.Conflicts) > 1 {
			printConflicts(a, conflict.Conflicts)
		}
		return err
	})
}

// choose returns the undo of the change with an ID, or of the last one for 0.
func choose(j *journal.Journal, id int) (o operate.Undo, err error) {
	all, err := j.Read()
	if err != nil {
		return o, err
	}
	if len(all) > 0 {
		o.LatestChange = all[len(all)-1].Ended
	}
	if id != 0 {
		if o.Entry, err = all.Find(id); err != nil {
			return o, shell.Suggest(err, "list the changes with", listLine)
		}
		return o, o.Check()
	}

	if o.Entry, o.IsLast = all.Last(); !o.IsLast {
		return o, errors.New("nothing to undo: the journal of this cluster has no further change")
	}
	if err := o.Check(); err != nil {
		err = fmt.Errorf("the last change was at %s\n%w. An earlier change needs its ID", describe(o.Entry), err)
		return o, shell.Suggest(err, "list them with", listLine)
	}
	return o, nil
}

// describe returns the time and the command of an entry, in one line.
func describe(e journal.Entry) string {
	const maxCommand = 200
	at, layout := e.At.Local(), "15:04"
	if at.Format(time.DateOnly) != time.Now().Format(time.DateOnly) {
		layout = time.DateOnly + " 15:04"
	}
	command := plain.Line(e.Command)
	if short := fmt.Sprintf("%.*s", maxCommand, command); short != command {
		command = short + "..."
	}
	return at.Format(layout) + ": " + command
}

// checkNoLaterFault returns an error if the user's last action is a fault that is still open.
func checkNoLaterFault(ctx context.Context, a *cli.App, j *journal.Journal) error {
	if a.Foreign() && a.Targets == nil {
		return nil
	}
	supervisor, err := a.Supervisor(ctx)
	if err != nil {
		return err
	}
	status, err := supervisor.Passive().Status(ctx)
	if err != nil { // no supervisor runs, so it has no open fault
		return nil
	}
	all, err := j.Read()
	last, _ := all.Last()
	for _, f := range status.LatestFaults {
		if f.IsOpen() && f.Main().Event.By != cluster.Itself && f.Begin().After(last.At) {
			problem := fmt.Errorf("the last change is the fault %s of %s, and undo does not end faults", f.ID(), human.And(f.Nodes()))
			return shell.Suggest(problem, "end it with", shell.Command("kdrill heal", f.ID()))
		}
	}
	return err
}

func printConflicts(a *cli.App, all []operate.Conflict) {
	const maxRows = 20
	table := document.NewTable(tabular.Text.Titled("what"), tabular.Text.Titled("after the change"), tabular.Text.Titled("now"))
	for _, c := range all[:min(len(all), maxRows)] {
		table.Add(c.What, c.Left, c.Now)
	}
	cli.PrintTable(a.Err, table)
}

type proposal struct {
	cli.Usual
	entry journal.Entry
}

// Ask has no question if nothing is left to change. The undo then only lets the next one reach the change before.
func (p proposal) Ask(ctx context.Context, plan operate.Plan) (bool, error) {
	if len(plan.Changes) == 0 {
		return true, nil
	}
	return p.Usual.Ask(ctx, plan)
}

func (p proposal) Start() {
	if p.entry.IsMove {
		p.App.Extent.Set(p.App.Advice(cli.MovesMayRemain))
	}
}

func (p proposal) Report(_ context.Context, result operate.Result, err error) error {
	if a := p.App; a.Output == "json" && err == nil {
		return a.PrintJSON(map[string]any{"done": result.Done, "cluster": a.Name(), "id": p.entry.ID, "command": p.entry.Command})
	}
	return p.App.Report(result.Done, err)
}
