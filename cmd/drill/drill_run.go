package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/cmd/local"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/tui/shared/failover"
)

type drillFlags struct {
	local.UpFlags
	only     []string
	repeat   int
	retries  int
	reports  []string
	accepted []string
	program  string
	to       string // the new engine of an upgrade
	isGuided bool
	copy     local.CopyFlags
}

func newDrillRun(a *cli.App) *cobra.Command {
	var f drillFlags
	c := &cobra.Command{
		Use:   "run FILE",
		Short: "Run a drill from a file, or a built-in one",
		Long: `Run a drill. FILE is its path, or the name of a built-in drill from "kdrill drill list".

The drill uses the running cluster. You can also describe a cluster with the flags of "kdrill up". If no cluster runs, or the running
one does not match these flags, kdrill starts a temporary cluster, and deletes it at the end. When a drill ends, it removes its
clients and topics. It also heals its faults, unless that may lose records of other topics.

With --like CLUSTER, or "like:" in the file, the drill runs on a temporary copy of that cluster.

A drill can also contain operations, such as "topic move". kdrill does not undo operations, so it asks before it runs them on a
cluster that the drill did not create.

The built-in drill "upgrade" starts a temporary cluster with --engine, and upgrades it to --to, one node at a time.

The exit status is 0 if every case passed, 3 if one is broken, and 4 if the result is inconclusive.`,
		Example: "  kdrill drill run tutorial\n  kdrill drill run survive-loss --like shop-prod\n" +
			"  kdrill drill run client-errors --run ./my-app\n  kdrill drill run ours.yaml --repeat 5 --report drill.md,drill.xml\n" +
			"  kdrill drill run upgrade --like shop-prod --engine apache-3.9.1 --to apache-4.4.0",
		Args: cli.OneArg("file or name of a drill"),
		RunE: func(c *cobra.Command, args []string) error {
			f.Given = c.Flags().Changed
			return playDrill(c.Context(), a, f, args[0])
		},
	}
	c.Flags().StringArrayVar(&f.only, "case", nil, "run only this case; may be repeated")
	c.Flags().StringVar(&f.program, "run", "", "run this command instead of the clients of the drill; "+
		"its environment variable BOOTSTRAP_SERVERS contains the address of the cluster")
	c.Flags().StringVar(&f.to, "to", "", `for the drill "upgrade": the new version of Apache Kafka, from "kdrill engine list"`)
	c.Flags().BoolVar(&f.isGuided, "step-by-step", false, "explain each case and ask for your prediction, then show the measured answer")
	c.Flags().IntVar(&f.repeat, "repeat", 1, "number of times to run each case")
	c.Flags().IntVar(&f.retries, "retries", play.DefaultRetries,
		"how often to repeat a case that a pause of this computer made inconclusive; 0 by default if kdrill did not start the cluster")
	c.Flags().StringSliceVar(&f.reports, "report", nil,
		"write reports to these files; the file extension selects the format: .md, .txt, .json, .xml (JUnit) or .html")
	c.Flags().StringSliceVar(&f.accepted, "accept", nil,
		"differences between a copy and its original that should not make a case inconclusive: kinds or settings, such as quorum-racks "+
			"or log.retention.hours")
	_ = c.RegisterFlagCompletionFunc("accept", cobra.FixedCompletions(fidelity.KindNames(), cobra.ShellCompDirectiveNoFileComp))
	f.Define(c.Flags())
	f.copy.Define(c.Flags())
	timing := c.Flags().Lookup("timing")
	timing.DefValue = ""
	timing.Usage = "timeouts of the cluster: short or apache (default: \"timing:\" in the drill's file, or apache if the drill has a " +
		"limit in seconds)"
	c.Flags().Lookup("yes").Usage = "do not ask for confirmation of operations, existing topics or --listen"
	return c
}

func (f *drillFlags) check() error {
	if f.repeat < 1 {
		return cli.Usagef("--repeat %d: must be 1 or more", f.repeat)
	}
	if f.retries < 0 {
		return cli.Usagef("--retries %d: must be 0 or more", f.retries)
	}
	for _, path := range f.reports {
		if err := report.Check(path); err != nil {
			return cli.Usage(err)
		}
	}
	return nil
}

// checkInputs checks the files of a drill, and the arguments of its operations.
func checkInputs(d script.Drill) error { return cmp.Or(d.CheckFiles(), Operator{}.Check(d)) }

// choose returns the drill as the flags change it.
func (f *drillFlags) choose(name string) (d script.Drill, err error) {
	if d, err = script.Find(name); err == nil {
		err = checkInputs(d)
	}
	if err != nil {
		return d, cli.Usage(err)
	}
	return f.adjust(d)
}

func (f *drillFlags) adjust(d script.Drill) (_ script.Drill, err error) {
	if d, err = d.Only(f.only...); err != nil {
		return d, cli.Usagef("--case %w", err)
	}
	for _, word := range f.accepted {
		kind, err := fidelity.ParseKind(word)
		if err != nil {
			return d, cli.Usagef("--accept: %w", err)
		}
		d.Accept = append(d.Accept, kind)
	}
	if f.program != "" {
		if d, err = d.Instead(f.program); err != nil {
			return d, cli.Usagef("--run: %w", err)
		}
	}
	return d, nil
}

func playDrill(ctx context.Context, a *cli.App, f drillFlags, name string) error {
	d, err := f.choose(name)
	if err != nil {
		return err
	}
	if err := cmp.Or(f.check(), f.checkGuide(&a.Streams, d), f.checkCopy(a, d), f.checkUpgrade(ctx, a, d)); err != nil {
		return err
	}
	f.Links = f.Links || d.HurtsLinks()
	isNewCopy := f.needsCopy(a, d)
	if f.Given("timing") {
		d.Timing = f.Timing()
	} else if !isNewCopy { // a copy takes the timeouts of its original
		f.SetTiming(d.MeantTiming())
	}
	if d.Subject != nil {
		if err := cmp.Or(mayCheck(&a.Connection, d.Subject), local.AskListen(ctx, &a.Streams, f.UpFlags)); err != nil {
			return err
		}
		return playSubject(ctx, &a.Streams, f, d, nil)
	}
	client, end, err := f.stageOrCopy(ctx, a, &d)
	if err != nil {
		return err
	}
	stateDir, err := cluster.StateDir()
	if err == nil {
		d, err = f.fitUpgrade(ctx, client, d)
	}
	if err != nil {
		return errors.Join(err, end())
	}
	told := teller{out: a.Err}
	if spec, err := client.Spec(); err == nil && spec.CopyOf != nil && !f.isGuided && cli.IsTerminal(a.Err) {
		told.replace = cli.Progress(a)
	}
	player := play.Player{Cluster: client, Drill: d, Repeat: f.repeat, Keep: play.Runs(stateDir), Tell: told.tell, IsNewCopy: isNewCopy}
	player.IsOwnCluster = a.Temporary
	player.Beside = func() (func(string), func() error, error) { return TidyAfter(&a.Connection, client) }
	player.Operator = Operator{*a}
	player.AskPermanent = func(lines []string) error { return askPermanent(ctx, a, f.Yes, lines) }
	player.Ask = func(topics []string) error { return askTopics(ctx, a, f.Yes || a.Temporary, topics) }
	if f.isGuided {
		player.Guide = guide{&a.Streams}.pause
	}
	if f.Given("retries") {
		player.Retries = &f.retries
	}
	run, early := player.Play(ctx)
	if told.replace != nil {
		cli.EndProgress(a)
	}
	err = errors.Join(a.Advise(early), end())
	err = errors.Join(err, report.Of(run, failover.ReportChart).Write(f.reports...))
	if len(run.Cases) == 0 {
		return err
	}
	if err := errors.Join(printRun(&a.Streams, run, nil), err); err != nil {
		return err
	}
	return statusOfVerdict(run.Verdict)
}

func askTopics(ctx context.Context, a *cli.App, yes bool, topics []string) error {
	if !yes && !a.Asks(yes) {
		return cli.Usagef("drill run: the drill writes to %s, which already %s: add --yes to confirm", human.And(topics), exist(topics))
	}
	return a.Confirm(ctx, yes, fmt.Sprintf("The drill writes to %s, which already %s. Continue?", human.And(topics), exist(topics)))
}

// exist is the verb that follows a list of names.
func exist(names []string) string {
	if len(names) == 1 {
		return "exists"
	}
	return "exist"
}

func namesCluster(a *cli.App) bool {
	return slices.ContainsFunc([]string{"cluster", "context", "bootstrap-server", "targets"}, a.Given)
}

// needsCopy reports whether the drill starts a copy. The flags may name an existing one for the key like, which the player checks.
func (f *drillFlags) needsCopy(a *cli.App, d script.Drill) bool {
	return f.Given("like") || d.Like != "" && !namesCluster(a)
}

func (f *drillFlags) checkCopy(a *cli.App, d script.Drill) error {
	switch {
	case !f.needsCopy(a, d):
		return f.copy.Refuse(f.UpFlags)
	case d.Subject != nil:
		return cli.Usagef("a drill with a sample has a cluster of its own: leave out --like")
	case namesCluster(a):
		return cli.Usagef("--like plays the drill on a temporary copy: leave out --cluster, --context, --bootstrap-server and --targets")
	}
	return nil
}

func (f *drillFlags) stageOrCopy(ctx context.Context, a *cli.App, d *script.Drill) (*control.Client, func() error, error) {
	if !f.needsCopy(a, *d) && d.NeedsEngines && f.Given("engine") {
		if err := cli.RefuseNamedCluster(&a.Connection, "--engine starts a temporary cluster"); err != nil {
			return nil, nil, err
		}
		a.Leave()
		a.Settled = true
		return startTemporary(ctx, a, f.UpFlags)
	}
	if !f.needsCopy(a, *d) {
		return stage(ctx, a, f.UpFlags)
	}
	source := local.SourceOf(d.Like, d.LikeFile)
	d.Like = "" // the copy of a file or an address may have another label
	f.copy.NeedsTimeouts = d.LimitsSeconds()
	return f.copy.Start(ctx, a, f.UpFlags, source, temporaryName())
}

func temporaryName() string { return fmt.Sprintf("drill-%d", os.Getpid()) }

// stage returns the running cluster, or starts a temporary one for the drill. end deletes the temporary one.
func stage(ctx context.Context, a *cli.App, f local.UpFlags) (client *control.Client, end func() error, err error) {
	if err := a.Settle(); err != nil {
		return nil, nil, err
	}
	if a.Foreign() {
		return attachToCluster(ctx, a, f)
	}
	isNamed := namesCluster(a) || a.Given("command-config")
	if client, err = a.OpenLocal(); err == nil {
		_, err = client.Status(ctx)
		err = a.Advise(err)
	}
	if _, isAbsent := errors.AsType[cli.AbsentError](err); isAbsent && !namesCluster(a) {
		return startTemporary(ctx, a, f)
	}
	if err != nil {
		return nil, nil, err
	}

	spec, err := client.Spec()
	if err != nil {
		return nil, nil, err
	}
	switch flag := f.UnmetFlag(spec); {
	case flag == "":
		return client, func() error { return nil }, a.Allowed()
	case isNamed:
		const text = "%s: cluster %s differs: leave out this flag, or name no cluster to get a temporary one"
		return nil, nil, cli.Usagef(text, flag, spec.Name)
	default:
		fmt.Fprintf(a.Err, "kdrill: cluster %s differs from %s, so the drill starts a temporary one\n", spec.Name, flag)
	}
	return startTemporary(ctx, a, f)
}

// attachToCluster is [stage] for a cluster that kdrill did not start. end stops the supervisor that the drill has started for it.
func attachToCluster(ctx context.Context, a *cli.App, f local.UpFlags) (client *control.Client, end func() error, err error) {
	if flag := f.GivenFlag(); flag != "" {
		return nil, nil, cli.Usagef("%s is for a new cluster, and kdrill did not start cluster %s: leave out this flag", flag, a.Name())
	}
	if client, err = a.Supervisor(ctx); err != nil {
		return nil, nil, err
	}
	end = func() error { return nil }
	if client.Borrow(ctx) {
		end = func() error { return client.Release(context.WithoutCancel(ctx)) }
	}

	if _, err = client.Status(ctx); err == nil {
		err = a.Allowed()
	}
	if err != nil {
		return nil, nil, errors.Join(a.Advise(err), end())
	}
	return client, end, nil
}

func startTemporary(ctx context.Context, a *cli.App, f local.UpFlags) (client *control.Client, end func() error, err error) {
	if err := local.AskListen(ctx, &a.Streams, f); err != nil {
		return nil, nil, err
	}
	a.Cluster = temporaryName()
	if _, end, err = local.RemoveAfter(&a.Connection); err != nil {
		return nil, nil, err
	}
	if client, err = local.StartQuietly(ctx, a, f); err != nil {
		return nil, nil, errors.Join(err, end())
	}
	return client, end, nil
}

// teller prints new steps of a run.
type teller struct {
	out          io.Writer
	cases, steps int               // printed so far
	replace      func(line string) // if it is set, it gets only the latest step
}

// latestStep returns the running case with its last step.
func latestStep(r play.Run) string {
	c := r.Cases[len(r.Cases)-1]
	line := fmt.Sprintf("%d of %d  %s", len(r.Cases), r.Planned, c.Title())
	if len(c.Steps) > 0 {
		line += "  " + strings.TrimSpace(report.Line(c, c.Steps[len(c.Steps)-1]))
	}
	return line
}

func (t *teller) tell(r play.Run) {
	if t.replace != nil && len(r.Cases) > 0 {
		t.replace(latestStep(r))
		return
	}
	for ; t.cases < len(r.Cases) || t.cases > 0 && t.steps < len(r.Cases[t.cases-1].Steps); t.steps++ {
		if t.cases == 0 || t.steps == len(r.Cases[t.cases-1].Steps) {
			c := r.Cases[t.cases]
			t.cases, t.steps = t.cases+1, -1
			fmt.Fprintf(t.out, "%d of %d  %s\n", t.cases, r.Planned, plain.Text(c.Title()))
			continue
		}
		c := r.Cases[t.cases-1]
		fmt.Fprintln(t.out, report.Line(c, c.Steps[t.steps]))
	}
}

// printRun prints the results of a run, compared with an earlier one unless that is nil.
func printRun(w *cli.Streams, r play.Run, earlier *play.Run) error {
	if w.Output == "json" {
		return w.PrintJSON(r)
	}
	if r.Check != nil && earlier == nil {
		_, err := fmt.Fprintln(w.Out, plain.Text(strings.Join(report.Findings(r), "\n"))) // a history may be another person's
		return err
	}
	rows := report.Table(r, earlier)
	cli.PrintTable(w.Out, report.Figures(r, rows))
	for _, line := range slices.Concat(report.AnswerLines(r), report.WhyLines(r, rows)) {
		fmt.Fprintln(w.Out, line)
	}
	if clients := report.Clients(r); clients != "" {
		fmt.Fprintln(w.Out, clients)
	}
	if r.Drill == script.UpgradeName && r.File == "" { // its title names the step that ends the way back
		fmt.Fprintln(w.Out, r.Title+".")
	}
	fmt.Fprintln(w.Out, report.Conclusion(r))
	if coverage := report.Coverage(r); coverage != "" {
		fmt.Fprintln(w.Out, coverage)
	}
	_, err := fmt.Fprintln(w.Out, report.Headline(r))
	return err
}

func statusOfVerdict(v measure.Outcome) error {
	switch v {
	case measure.Broken:
		return cli.CommandStatus(cli.ExitBroken)
	case measure.Inconclusive:
		return cli.CommandStatus(cli.ExitInconclusive)
	}
	return nil
}
