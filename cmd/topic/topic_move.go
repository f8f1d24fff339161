package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cmd/cli"
	"kdrill/cmd/complete"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

type moveFlags struct {
	cli.ChangeFlags
	partitions           cli.PartitionFlag
	to                   string
	brokers, off         []string
	throttle, diskLimit  string
	movesPerBroker       string
	factor               int
	list, verify, cancel bool
	onlyPlan, allMoves   bool
	force                bool
	allThrottles         bool
	balance              bool
	wait                 bool
	except               []string
	file, save           string
	status, pause        bool
	resume, back         bool
}

func newTopicMove(a *cli.App) *cobra.Command {
	f := moveFlags{partitions: cli.PartitionFlag{Several: true}}
	c := &cobra.Command{
		Use:   "move [TOPIC…]",
		Short: "Move replicas, balance the brokers, or change the replication factor",
		Long: "Move replicas, balance the brokers, or change the replication factor.\n\n" +
			"A TOPIC can be a pattern, such as 'shop.*'. In a terminal, kdrill first shows the planned moves, and their effect on each " +
			"broker. It fills no disk beyond --disk-limit, and moves no replica to a broker that is down or cordoned.\n\n" +
			"The command moves a few replicas for each broker at a time, and elects the planned leaders. If you press ctrl+c,\n" +
			"the brokers finish the moves that have begun. The plan is stored on this computer: --status, --pause, --continue,\n" +
			"--cancel and --back act on that plan. To change a limit of the stored plan, give only --throttle, --disk-limit or " +
			"--moves-per-broker. The command exits with status 0 only after it has seen the result in the cluster.\n\n" +
			"--save and --file use the JSON of Apache's kafka-reassign-partitions.",
		Example: "  kdrill topic move --balance --throttle 50MB\n" +
			"  kdrill topic move --balance --save plan.json\n" +
			"  kdrill topic move orders/3 --to 2,3,1\n" +
			"  kdrill topic move orders payments --brokers 1,2,4\n" +
			"  kdrill topic move --off broker-3 --throttle 50MB\n" +
			"  kdrill topic move orders --replication-factor 3",
		RunE: func(cmd *cobra.Command, topics []string) error {
			o, err := f.parse(topics)
			if err != nil {
				return cli.Usage(err)
			}
			f.Dry = f.Dry || f.save != ""
			if o.Assignments, err = f.readFile(a); err != nil {
				return err
			}
			return a.WithStatusClient(cmd.Context(), func(client *kclient.Client) error { return f.run(cmd.Context(), a, client, o) })
		},
	}
	flags := c.Flags()
	flags.Var(&f.partitions, "partition", "move only these partitions of the topic, such as 3 or orders/3")
	flags.StringVar(&f.to, "to", "", "brokers for the replicas of each partition, such as 2,3,1; the first one becomes the leader")
	flags.Var(cli.NewListFlag(&f.brokers), "brokers", "spread replicas and leaders evenly over these brokers, such as 1,2,4")
	flags.Var(cli.NewListFlag(&f.off), "off",
		"move all replicas away from these brokers, such as 2,3; without TOPIC, the replicas of all topics")
	flags.IntVar(&f.factor, "replication-factor", 0, "new number of replicas of each partition")
	flags.BoolVar(&f.balance, "balance", false, "even out the bytes and leaders of the brokers; without TOPIC, all topics may move")
	flags.StringVar(&f.diskLimit, "disk-limit", "", "fill no disk beyond this percentage, also during the move (default 85)")
	flags.StringVar(&f.throttle, "throttle", "",
		"maximum replication traffic of each broker per second, such as 50MB; removed at the end of the move")
	cli.MovesPerBroker(c, &f.movesPerBroker)
	flags.BoolVar(&f.wait, "wait", true, "move in batches, and elect the leaders; --wait=false starts all moves at once")
	flags.BoolVar(&f.list, "list", false, "list current moves and the remaining data")
	flags.BoolVar(&f.verify, "verify", false,
		"wait until the running moves end, and remove their throttle; starts no move; add --throttle to change the rate meanwhile")
	flags.BoolVar(&f.allThrottles, "all-throttles", false, "with --verify, remove all replication throttles, even an operator's")
	flags.BoolVar(&f.cancel, "cancel", false,
		"cancel the unfinished plan; a move keeps running if cancelling it would lose records or stop writes")
	flags.BoolVar(&f.force, "force", false,
		"with --cancel: also cancel a move if writes would then fail; the last in-sync replica is never deleted")
	flags.BoolVar(&f.onlyPlan, "only-plan", false, "with --cancel: let the moves of other tools continue, as by default")
	flags.BoolVar(&f.allMoves, "all-moves", false, "with --cancel: also cancel the moves of other tools and computers")
	flags.StringSliceVar(&f.except, "except", nil, "leave out these partitions, such as orders/3")
	flags.StringVar(&f.file, "file", "", "move replicas as in this JSON file of kafka-reassign-partitions; - for standard input")
	flags.StringVar(&f.save, "save", "", "move nothing, but write the plan to this file, and a rollback plan to a second file beside it")
	flags.BoolVar(&f.status, "status", false, "show the progress of the last plan")
	flags.BoolVar(&f.pause, "pause", false, "begin no further batch of the plan")
	flags.BoolVar(&f.resume, "continue", false, "continue a paused or interrupted plan, or one that another tool has cancelled")
	flags.BoolVar(&f.back, "back", false, "undo the last plan: move the replicas back to their previous brokers")
	for _, flag := range []string{"to", "brokers", "off"} {
		if err := c.RegisterFlagCompletionFunc(flag, completeBrokers(a)); err != nil {
			panic(err) // there is no such flag
		}
	}
	return f.Define(c)
}

func (f moveFlags) run(ctx context.Context, a *cli.App, client *kclient.Client, o reassign.Request) error {
	switch {
	case f.list:
		return printMoves(ctx, a, client)
	case f.status:
		return printMoveStatus(ctx, a, client)
	case f.cancel:
		return cancelMoves(ctx, a, client, operate.CancelMoves{OnlyPlan: !f.allMoves, Force: f.force}, f.ChangeFlags)
	case f.verify:
		return verifyMoves(ctx, a, client, f, o.Throttle)
	case f.pause || f.onlyLimits(o):
		steer := reassign.Steering{Pause: f.pause, Throttle: o.Throttle, DiskLimit: o.DiskLimit, MovesPerBroker: o.MovesPerBroker}
		return a.CarryOut(ctx, a.Propose(client, operate.Amend{Amendment: steer}), cli.ChangeFlags{Dry: f.Dry, Yes: true})
	case f.save != "":
		return savePlan(ctx, a, client, o, f.save)
	}
	return a.RunMover(ctx, client, o, f.ChangeFlags, func(done string) any { return done })
}

// completeBrokers completes a list of broker numbers.
func completeBrokers(a *cli.App) cobra.CompletionFunc {
	return func(c *cobra.Command, _ []string, typed string) (lists []string, _ cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(c.Context(), complete.Timeout)
		defer cancel()
		before := typed[:strings.LastIndexByte(typed, ',')+1]
		for _, b := range complete.Snapshot(ctx, a, interests.Interest{}).Brokers {
			if id := strconv.Itoa(int(b.ID)); !slices.Contains(strings.Split(before, ","), id) {
				lists = append(lists, before+id)
			}
		}
		return lists, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
}

func (f moveFlags) parse(topics []string) (o reassign.Request, err error) {
	o = reassign.Request{Factor: f.factor, Balance: f.balance, AtOnce: !f.wait}
	if o.Topics, o.Partitions, err = f.partitions.OfTopics(topics); err != nil {
		return o, err
	}
	for _, list := range []struct {
		flag, text string
		ids        *[]int32
	}{{"to", f.to, &o.To}, {"brokers", strings.Join(f.brokers, ","), &o.Brokers}, {"off", strings.Join(f.off, ","), &o.Off}} {
		if *list.ids, err = reassign.ReadBrokers(list.text); err != nil {
			return o, fmt.Errorf("--%s: %w", list.flag, err)
		}
	}
	if o.Throttle, err = reassign.ReadThrottle(f.throttle); err != nil {
		return o, err
	}
	if o.DiskLimit, err = reassign.ReadDiskLimit(f.diskLimit); err != nil {
		return o, err
	}
	if o.MovesPerBroker, err = reassign.ReadMovesPerBroker(f.movesPerBroker); err != nil {
		return o, err
	}
	for _, name := range f.except {
		at, isPartition := admin.ParsePartition(name)
		if !isPartition {
			return o, fmt.Errorf("--except %s: write TOPIC/PARTITION, such as orders/3", name)
		}
		o.Except = append(o.Except, at)
	}
	o.File, o.Back, o.Continue = f.file, f.back, f.resume
	return o, f.check(o)
}

func (f moveFlags) check(o reassign.Request) error {
	takesNoLimit := f.list || f.verify || f.cancel || f.status
	isAboutCurrent := takesNoLimit || f.pause || f.resume
	switch {
	case f.allThrottles && !f.verify:
		return errors.New("--all-throttles needs --verify")
	case (f.onlyPlan || f.allMoves || f.force) && !f.cancel:
		return errors.New("--only-plan, --all-moves and --force need --cancel")
	case f.onlyPlan && f.allMoves:
		return errors.New("give either --only-plan or --all-moves")
	case o.MovesPerBroker > 0 && o.AtOnce:
		return errors.New("--wait=false starts all moves at once: leave it out with --moves-per-broker")
	case f.factor < 0:
		return fmt.Errorf("--replication-factor %d: must be at least 1", f.factor)
	case f.countModes() > 1:
		return errors.New("give only one of --list, --verify, --cancel, --status, --pause, --continue, --back and --file")
	case isAboutCurrent && f.selects(o), takesNoLimit && o.DiskLimit+o.MovesPerBroker > 0:
		return errors.New("--list, --verify, --cancel, --status, --pause and --continue apply to the current moves: " +
			"give them without topics or other options")
	case f.resume && !f.wait:
		return errors.New("--continue has to wait for each batch: leave out --wait=false")
	case isAboutCurrent || f.onlyLimits(o):
		return nil
	}
	if err := o.Check(); err != nil {
		return fmt.Errorf("topic move: %w (--balance, --to, --brokers, --off or --replication-factor)", err)
	}
	return nil
}

func (f moveFlags) countModes() (n int) {
	for _, isSet := range []bool{f.list, f.verify, f.cancel, f.status, f.pause, f.resume, f.back, f.file != ""} {
		if isSet {
			n++
		}
	}
	return n
}

// selects reports whether the command line describes a new plan.
func (f moveFlags) selects(o reassign.Request) bool {
	names := len(o.Topics) + len(o.Partitions) + len(o.To) + len(o.Brokers) + len(o.Off) + len(o.Except)
	return names+o.Factor > 0 || o.Balance || f.save != ""
}

func (f moveFlags) onlyLimits(o reassign.Request) bool {
	hasLimit := o.Throttle > 0 || o.DiskLimit > 0 || o.MovesPerBroker > 0
	return hasLimit && f.countModes() == 0 && !f.selects(o)
}

func cancelMoves(ctx context.Context, a *cli.App, client *kclient.Client, o operate.CancelMoves, f cli.ChangeFlags) error {
	prepared, err := operate.Prepare(ctx, operate.Env{Client: client}, o)
	if err != nil {
		return err
	}
	plan := prepared.Plan()
	if len(plan.Changes) == 0 && f.Dry {
		if moving, _ := operate.Executor(client).List(ctx); len(moving) > 0 { // the plan has just read them
			return fmt.Errorf("%w: %s is moving: to cancel it, add --all-moves", reassign.ErrOnlyOtherMoves, moving[0].TopicPartition)
		}
	}
	if len(plan.Changes) == 0 { // only a throttle may be left, and another tool's move that begins now needs a question
		o.OnlyPlan = o.OnlyPlan || a.Asks(f.Yes)
		f.Yes = true
	}
	return a.CarryOut(ctx, a.Propose(client, o), f)
}

// verifyMoves waits for the end of all moves. If it has to remove a throttle then, it checks first that it may.
func verifyMoves(ctx context.Context, a *cli.App, client *kclient.Client, f moveFlags, rate int64) error {
	p := a.Propose(client, operate.VerifyMoves{Verification: reassign.Verification{Throttle: rate, AllThrottles: f.allThrottles}})
	p.Env.Listener = a.MoveListener()
	prepared, err := p.Prepare(ctx)
	switch {
	case f.Dry && err != nil:
		return err
	case f.Dry:
		return a.PrintPlan(prepared.Plan())
	case err != nil: // the verification reports what matters
		prepared = operate.PrepareUnexamined(p.Env, p.Operation)
	case len(prepared.Plan().Changes) > 0:
		if err := client.Config().Allowed(); err != nil {
			return fmt.Errorf("--verify has to remove a throttle (--list only shows the moves): %w", err)
		}
	}
	a.Extent.Set(a.Advice(cli.MovesMayRemain))
	result, err := prepared.Run(ctx, operate.Yes)
	a.PrintWarning(result.Warning)
	return a.Report(result.Done, err)
}

func printMoves(ctx context.Context, a *cli.App, client *kclient.Client) error {
	executor := operate.Executor(client)
	moving, err := executor.List(ctx)
	if err != nil {
		return err
	}
	if executor.HasOpenPlan(ctx) {
		a.PrintWarning("A plan is unfinished: " + a.Command("kdrill topic move --status") + " shows all its batches.")
	}
	if len(moving) == 0 && a.Output != "json" {
		throttles, err := executor.RemoveThrottles(ctx, reassign.ThrottleRemoval{DryRun: true})
		if err != nil {
			return err
		}
		text := "no replicas are moving"
		if len(throttles.Changes) > 0 {
			text += ", but a throttle is still set: " + a.Command("kdrill topic move --verify") + " removes it"
		} else if len(throttles.Kept) > 0 {
			text += ", but a throttle is still set: " + a.Command(throttles.RemovalOfKept().String()) + " removes it"
		}
		_, err = fmt.Fprintln(a.Out, text)
		return err
	}
	return cli.PrintFields(&a.Streams, tabular.Fields[reassign.Ongoing]{
		tabular.TextField(tabular.Name.Titled("partition"), func(m *reassign.Ongoing) string { return m.String() }),
		tabular.TextField(tabular.Value.Titled("replicas"), func(m *reassign.Ongoing) string { return admin.IDs(m.Replicas) }),
		tabular.TextField(tabular.Value.Titled("new"), func(m *reassign.Ongoing) string { return describeMoving(m, true) }),
		tabular.TextField(tabular.Value.Titled("leaving"), func(m *reassign.Ongoing) string { return describeMoving(m, false) }),
		tabular.TextField(tabular.Figure.Titled("left to copy"), func(m *reassign.Ongoing) string { return human.Bytes(m.Left) }),
	}, moving)
}

// describeMoving returns the brokers and directories that a move adds, or those that it leaves.
func describeMoving(m *reassign.Ongoing, isAdded bool) string {
	text := admin.IDs(m.Removing)
	if isAdded {
		text = admin.IDs(m.Adding)
	}
	for _, d := range m.Dirs {
		dir := d.From
		if isAdded {
			dir = d.To
		}
		text = strings.TrimPrefix(fmt.Sprintf("%s,%d:%s", text, d.Broker, dir), ",")
	}
	return cmp.Or(text, "-")
}
