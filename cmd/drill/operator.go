package drill

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/cluster/drill/script"
	"kdrill/cmd/broker"
	"kdrill/cmd/cli"
	"kdrill/cmd/local"
	"kdrill/cmd/topic"
	"kdrill/internal/sleep"
)

// Operator runs the operations of a drill with the commands of the shell. They lack the global flags, so no step reaches another cluster.
type Operator struct{ App cli.App }

func (o Operator) app(report func(string)) *cli.App {
	out := &lineWriter{report: report}
	a := &o.App
	a.Streams = cli.Streams{In: strings.NewReader(""), Out: out, Err: out, Output: "text"}
	a.Given = func(flag string) bool { return flag == "context" } // the user has confirmed a production cluster for the whole drill
	return a
}

// Run implements play.Operator.
func (o Operator) Run(ctx context.Context, words script.Operation, report func(string)) error {
	c, args, err := parseOperation(o.app(report), words)
	if err != nil {
		return err
	}
	c.SetContext(ctx)
	if err = c.RunE(c, args); err == nil || o.App.Temporary {
		return err
	}
	return cli.DescribedError{Text: cli.DescribeError(&o.App, err), Cause: err}
}

func parseOperation(a *cli.App, words []string) (*cobra.Command, []string, error) {
	root := &cobra.Command{Use: "kdrill"}
	root.SetOut(a.Out)
	root.AddCommand(topic.NewTopic(a), topic.NewElect(a), broker.NewBroker(a), broker.NewLogDirs(a), local.NewAdd(a))
	root.AddCommand(broker.NewFeatures(a, a))
	cli.UseDecimalNumbers(root)
	c, rest, err := root.Find(words)
	if err != nil {
		return nil, nil, err
	}
	if c.Flags().Lookup("yes") != nil {
		rest = slices.Concat([]string{"--yes"}, rest)
	}
	if err := c.ParseFlags(rest); errors.Is(err, pflag.ErrHelp) {
		return nil, nil, errors.New("a step shows no help: leave out this flag")
	} else if err != nil {
		return nil, nil, fmt.Errorf("%w: see %s --help; a step takes no global flags", err, c.CommandPath())
	}
	args := c.Flags().Args()
	return c, args, errors.Join(c.ValidateArgs(args), c.ValidateFlagGroups(), cli.RefuseEmpty(c, args))
}

// Check implements play.Operator. Each command runs until it needs its cluster.
func (Operator) Check(d script.Drill) error {
	for _, c := range d.Cases {
		for _, s := range c.Steps {
			if err := checkOperation(s.Operation, s.ReadsLaterFile); err != nil {
				return fmt.Errorf("%s: %s: %s", d.Where(s.Line), s.Text, s.Operation.HideSecrets(err.Error()))
			}
		}
	}
	return nil
}

func checkOperation(words script.Operation, readsLaterFile bool) error {
	if words == nil {
		return nil
	}
	words = slices.Clone(words)
	for i, w := range words {
		if script.StandsForBrokers(w) {
			words[i] = fmt.Sprint(1_000_000 + i) // any id that the step does not name
		}
	}
	var parser Operator
	parser.App.OnlyParses = true
	if readsLaterFile {
		_, _, err := parseOperation(parser.app(func(string) {}), words)
		return err
	}
	err := parser.Run(context.Background(), words, func(string) {})
	if errors.Is(err, cli.ErrOnlyParses) {
		return nil
	}
	return err
}

// AwaitMoves implements play.Operator.
func (o Operator) AwaitMoves(ctx context.Context) error {
	pause := 10 * time.Millisecond // the replicas of a local cluster are small
	if o.App.Foreign() {
		pause = time.Second
	}
	return o.app(func(string) {}).WithClient(ctx, func(client *kclient.Client) error {
		for {
			moving, err := operate.Executor(client).Cluster.Reassignments(ctx)
			if len(moving) > 0 || kclient.Denied(err) {
				return err
			}
			if err := sleep.For(ctx, pause); err != nil {
				return err
			}
		}
	})
}

// lineWriter reports each complete line that is not empty.
type lineWriter struct {
	report func(string)

	mu      sync.Mutex
	pending string
}

func (w *lineWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := strings.Split(w.pending+string(b), "\n")
	w.pending = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		if line != "" {
			w.report(strings.TrimPrefix(line, "kdrill: "))
		}
	}
	return len(b), nil
}

// askPermanent asks before a drill changes a cluster that it has not created.
func askPermanent(ctx context.Context, a *cli.App, yes bool, lines []string) error {
	if yes || a.Temporary {
		return nil
	}
	fmt.Fprintf(a.Err, "The drill changes cluster %s, and does not undo these steps:\n  %s\n", a.Name(), strings.Join(lines, "\n  "))
	if !a.Asks(yes) {
		return cli.Usagef("drill run: add --yes to confirm, or play the drill on a copy with --like")
	}
	return a.Confirm(ctx, yes, "Continue?")
}
