package drill

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/host"
	"kdrill/cluster/measure"
	"kdrill/cmd/cli"
	"kdrill/cmd/local"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/spelling"
	"kdrill/tui/shared/failover"
)

type checkFlags struct {
	drillFlags
	request check.Request
	save    string
	history string
}

func NewCheck(a *cli.App) *cobra.Command {
	var f checkFlags
	c := &cobra.Command{
		Use:   "check --sample FILE [flags] -- COMMAND [ARGUMENT…]",
		Short: "Find out whether your application loses, duplicates or reorders records",
		Long: `Find out whether your application loses, duplicates or reorders records.

kdrill starts a temporary cluster and your program, which must connect to the address in the environment variable BOOTSTRAP_SERVERS. It
sends copies of the sample with a tag in one field, causes a fault at the worst moment, and searches the output for the tags.
kdrill kills and restarts your program several times. The test records end up wherever your program writes, for example in its database.

If the program takes the address as an argument or from another variable, write '$BOOTSTRAP_SERVERS' there, in single quotes. If its
address is fixed, add --port.

A program that reads a topic and writes topics needs only --sample. Add --results if it writes elsewhere, and --post or --append if it gets
its records from elsewhere.

The exit status is 0 if every tested case passed, 3 if one is broken, and 4 if kdrill cannot tell.`,
		Example: "  kdrill check --sample order.json -- java -jar billing.jar\n" +
			"  kdrill check --sample order.json -- BROKERS='$BOOTSTRAP_SERVERS' ./billing\n" +
			"  kdrill check --sample order.json --results \"sqlite3 shop.db 'select * from orders'\" -- python store.py\n" +
			"  kdrill check --sample order.json --post http://localhost:8080/orders -- node shop.js",
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("history") {
				return judgeHistory(&a.Streams, c.LocalFlags(), f, args)
			}
			if len(args) == 0 {
				return cli.Usagef("check: the command is missing: write kdrill check --sample FILE -- COMMAND")
			}
			return runCheck(c.Context(), a, f, args)
		},

		Annotations: cli.ActsOn(cli.OwnCluster),
	}
	flags, s := c.Flags(), &f.request
	flags.SetInterspersed(false)
	flags.SortFlags = false
	flags.StringVar(&s.Sample, "sample", "", `file with one record that the program accepts: its value, or a line of "kdrill tail -o json"`)
	flags.StringVar(&s.Key, "key", "", "key of the sample, or the name of the field that contains the key (default: a number)")
	flags.StringVar(&s.Results, "results", "", "shell command that prints the records that the program has stored outside of Kafka")
	flags.StringVar(&s.Outage, "outage", "",
		"shell command that makes the program's store unavailable while it runs; adds the case store-fails")
	flags.StringVar(&s.Post, "post", "", "URL on this computer at which the program accepts records by POST")
	flags.StringVar(&s.Append, "append", "", "file from which the program reads records, one in each line")
	flags.IntVar(&s.Port, "port", 0, "port of localhost to which the program always connects, such as 9092; it must be free")
	flags.BoolVar(&s.ExactlyOnce, "exactly-once", false, "fail for every duplicate, also after a crash")
	flags.BoolVar(&s.AnyOrder, "any-order", false, "accept reordered records, for example those that pass a retry topic")
	flags.StringVar(&s.Schema, "schema", "", "file with the Avro, Protobuf or JSON schema with which to encode the sample")
	flags.BoolVar(&s.NoRegistry, "no-registry", false, "encode the sample as plain Avro or Protobuf, without the id of a schema registry")
	flags.StringVar(&s.Message, "message", "", "with --no-registry: Protobuf message of the sample, if the file has several")
	flags.StringVar(&s.Field, "field", "",
		"field of the sample that gets the tags, such as order.id (default: the first one that reaches the output)")
	flags.StringVar(&s.Input, "input", "", "topic for the sample, if the program reads several")
	flags.StringSliceVar(&s.Outputs, "outputs", nil,
		"topics in which every record must arrive (default: those in which it arrives without a fault)")
	flags.StringVar(&s.Group, "group", "", "check only this consumer group (default: each stage of a pipeline)")
	flags.Var(human.NewDurationFlag(&s.Timeout, 0), "timeout",
		"timeout for the start of the program (default 1m), and for a pause in its output (default at least 40s)")
	flags.Var(human.NewDurationFlag(&s.Late, 0), "late",
		"how long to wait for missing records after the last case (default: --timeout, or 30s or more)")
	flags.Var(human.NewDurationFlag(&s.RefuseFor, 0), "refuse-for",
		"how long the case write-refused keeps refusing a write (default: 16s or more)")
	flags.StringArrayVar(&f.only, "case", nil, "run only this case, such as killed-after-commit; may be repeated")
	flags.IntVar(&f.repeat, "repeat", 1, "number of times to run each case")
	flags.StringVar(&f.save, "save", "",
		`also write the drill of this check to a new file, to change it and to run it with "kdrill drill run"`)
	flags.StringSliceVar(&f.reports, "report", nil,
		"write reports to these files; the file extension selects the format: .md, .txt, .json, .xml (JUnit) or .html")
	flags.StringVar(&f.history, "history", "", "judge the history.json of an earlier check again, without running anything")
	_ = c.RegisterFlagCompletionFunc("case", cobra.FixedCompletions(check.Cases(), cobra.ShellCompDirectiveNoFileComp))
	return c
}

func runCheck(ctx context.Context, a *cli.App, f checkFlags, command []string) error {
	program, err := shell.ParseProgram(command)
	if err != nil {
		return cli.Usagef("check: %w", err)
	}
	s := &f.request
	folder, _ := os.Getwd() // without it, the program gets a general name
	s.Name = check.NameIn(folder, program.Words)
	s.Run = program.Script(checkVariables())
	s.Typed = program.String()
	if err := refuseOwnAddress(program, s.Port); err != nil {
		return err
	}
	if err := s.Check("--"); err != nil {
		return cli.Usage(err)
	}
	for _, name := range f.only {
		if !slices.Contains(check.Cases(), name) {
			return cli.Usagef("--case %s: there is no such case: %s", name, spelling.Meant(name, check.Cases()))
		}
	}
	if err := cmp.Or(f.check(), mayCheck(&a.Connection, &s.Subject)); err != nil {
		return err
	}
	a.PrintWarning(check.DescribeSample(&s.Subject))
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	d, err := play.Runs(stateDir).KeepCheck(*s)
	if err != nil {
		return err
	}
	if d, err = d.Only(f.only...); err != nil {
		return cli.Usagef("--case %w", err)
	}
	if f.save != "" {
		if err := saveCheck(&a.Streams, f.save, *s); err != nil {
			return cli.Usagef("--save: %w", err)
		}
	}
	f.UpFlags = CheckCluster()
	return playSubject(ctx, &a.Streams, f.drillFlags, d, func(name string) string { return s.Line(name) })
}

// judgeHistory prints the verdict for a stored history.
func judgeHistory(w *cli.Streams, flags *pflag.FlagSet, f checkFlags, command []string) error {
	unused := command
	flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Name != "history" && flag.Name != "report" {
			unused = append(unused, "--"+flag.Name)
		}
	})
	if len(unused) > 0 {
		return cli.Usagef("--history judges a check that has ended: leave out %s", unused[0])
	}
	if err := f.check(); err != nil {
		return err
	}
	run, err := play.JudgeHistory(f.history)
	if err != nil {
		return cli.Usagef("--history: %w", err)
	}
	err = errors.Join(err, report.Of(run, failover.ReportChart).Write(f.reports...))
	if err := errors.Join(printRun(w, run, nil), err); err != nil {
		return err
	}
	return statusOfVerdict(run.Verdict)
}

// saveCheck writes the drill of a check. Only the user can read it, because its commands may contain secrets.
func saveCheck(w *cli.Streams, path string, r check.Request) error {
	if err := writeNew(path, r.Plan(), 0o600); err != nil {
		return err
	}
	fmt.Fprintf(w.Err, "wrote %s: run it in this folder with %s\n", path, shell.Command("kdrill drill run", path))
	if r.HasSecrets() {
		fmt.Fprintf(w.Err, "kdrill: %s contains a password or a token: replace it by a variable before you share the file\n", path)
	}
	return nil
}

// writeNew writes a file that does not exist yet.
func writeNew(path string, text []byte, mode fs.FileMode) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists: name another file", path)
	}
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}

// CheckCluster returns the flags for the cluster of a check. One ZooKeeper node is enough, because no case affects it.
func CheckCluster() (f local.UpFlags) {
	f.Define(pflag.NewFlagSet("", pflag.ContinueOnError))
	f.Coordinators, f.Given = 1, func(string) bool { return false }
	return f
}

// mayCheck returns an error if a drill with a subject cannot begin.
func mayCheck(conn *cli.Connection, s *script.Subject) error {
	if err := cli.RefuseNamedCluster(conn, "a check uses only its own temporary cluster"); err != nil {
		return err
	}
	if err := check.Validate(s); err != nil {
		return cli.Usage(err)
	}
	return nil
}

// Harness starts a temporary cluster for a drill with a subject. end deletes it, which also happens if this process is killed.
func Harness(ctx context.Context, w *cli.Streams, f local.UpFlags) (client *control.Client, h play.Harness, end func() error, err error) {
	own := &cli.App{Streams: cli.Streams{In: w.In, Out: io.Discard, Err: io.Discard}} // whichever cluster the user has selected
	own.Cluster, own.Settled, own.Given = fmt.Sprintf("check-%d", os.Getpid()), true, func(string) bool { return false }
	f.Schemas, f.AnyPorts = true, true
	toRemover, end, err := local.RemoveAfter(&own.Connection)
	if err != nil {
		return nil, h, nil, err
	}
	var status cluster.Status
	if client, err = local.StartQuietly(ctx, own, f); err == nil {
		status, err = client.Status(ctx)
	}
	if err != nil {
		return nil, h, nil, errors.Join(err, end())
	}
	var writing sync.Mutex
	h.Guard = func(p host.Process) {
		writing.Lock()
		defer writing.Unlock()
		_ = json.NewEncoder(toRemover).Encode(local.Guarded{Process: p, AtOnce: true}) // fails only if the other process was killed
	}
	h.Registry = status.Registry
	h.Environment = func(bootstrap string) []string { return append(os.Environ(), cluster.Variables(status, bootstrap)...) }
	return client, h, end, nil
}

// playSubject runs a drill with a subject, and prints its findings.
func playSubject(ctx context.Context, w *cli.Streams, f drillFlags, d script.Drill, again func(string) string) error {
	stateDir, err := cluster.StateDir()
	if err != nil {
		return err
	}
	fmt.Fprintln(w.Err, check.Warning(d.Subject.Name))
	client, harness, end, err := Harness(ctx, w, f.UpFlags)
	if err != nil {
		return err
	}
	harness.Again = again
	progress := checkProgress{out: w.Err}
	player := play.Player{Cluster: client, Drill: d, Repeat: f.repeat, Keep: play.Runs(stateDir), Harness: harness, Tell: progress.show}
	run, early := player.Play(ctx)
	if errors.As(early, new(check.Unclear)) { // the result has the reason
		early = nil
	}
	err = errors.Join(early, end())
	err = errors.Join(err, report.Of(run, failover.ReportChart).Write(f.reports...))
	if len(run.Cases) == 0 && early != nil {
		return err
	}
	if err := errors.Join(printRun(w, run, nil), err); err != nil {
		return err
	}
	return statusOfVerdict(run.Verdict)
}

// checkProgress prints a line for each case of a check: its name when it begins, and its outcome when it ends.
type checkProgress struct {
	out          io.Writer
	calm, done   bool
	waiting      bool
	begun, ended int // cases
}

func (p *checkProgress) show(r play.Run) {
	if r.Check == nil || p.done {
		return
	}
	begin := func(number, name string) { fmt.Fprintf(p.out, "%8s  %-22s ", number, name) }
	if !p.calm {
		p.calm = true
		begin("", "without a fault")
	}
	if p.begun == 0 && len(r.Cases) > 0 {
		fmt.Fprintf(p.out, "%-12s %8s\n", "learned", human.Seconds(r.Cases[0].Began.Sub(r.Began)))
	}
	for ; p.ended < len(r.Cases); p.ended++ {
		c := r.Cases[p.ended]
		if p.begun == p.ended {
			p.begun++
			begin(fmt.Sprintf("%d of %d", p.begun, r.Planned), c.Name)
		}
		if c.Ended.IsZero() {
			break
		}
		fmt.Fprintf(p.out, "%-12s %8s%s\n", preliminaryOutcome(r, c), human.Seconds(c.Ended.Sub(c.Began)), describeExits(c))
	}
	if r.Check.Waiting != "" && !p.waiting {
		fmt.Fprintln(p.out, r.Check.Waiting+" (--late changes this time).")
	}
	p.waiting = r.Check.Waiting != ""
	if p.done = !r.Ended.IsZero(); p.done {
		if p.begun == 0 || p.begun > p.ended {
			fmt.Fprintln(p.out)
		}
		fmt.Fprintln(p.out)
	}
}

func preliminaryOutcome(r play.Run, c play.Case) string {
	if c.Records != nil && c.Records.Pending > 0 {
		return fmt.Sprintf("%d missing", c.Records.Pending)
	}
	if found := report.FindingsOf(r, c); len(found) > 0 {
		return report.Label(found[0])
	}
	if c.Outcome == measure.Held { // a late copy can still break it
		return "ok so far"
	}
	return string(c.Outcome)
}

func describeExits(c play.Case) string {
	if c.Records == nil || c.Records.Exits == 0 {
		return ""
	}
	return "  restarted after " + human.Plural(c.Records.Exits, "exit")
}
