package local

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/host"
	"kdrill/cmd/cli"
	"kdrill/cmd/proxy"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

func NewRun(a *cli.App) *cobra.Command {
	var f UpFlags
	var observe bool
	c := &cobra.Command{
		Use:   "run [flags] -- COMMAND [ARGUMENT…]",
		Short: "Run a command, such as a test, with a temporary cluster",
		Long: `Run a command, such as a test, with a temporary cluster.

The environment variables BOOTSTRAP_SERVERS and ZOOKEEPER_CONNECT contain the addresses of the cluster. KDRILL_CLUSTER contains its name,
so that a test can cause faults there, for example with "kdrill kill leader:orders/0". With --schemas, SCHEMA_REGISTRY_URL contains
the URL of the schema registry. Without --schemas, that variable is unset. kdrill also sets the variables for Spring Boot and Quarkus,
such as SPRING_KAFKA_BOOTSTRAP_SERVERS and KAFKA_BOOTSTRAP_SERVERS. All these variables override the values in your environment.

To use one of the variables in an argument, or in a NAME=value before the command, write it in single quotes, as in
'$BOOTSTRAP_SERVERS'. kdrill then expands it, instead of your shell.

kdrill exits with the status of the command. It always deletes the cluster when the command ends, even if the command or kdrill is killed.
If kdrill is killed, the command and its child processes get SIGTERM, and SIGKILL 30 seconds later.`,
		Example: "  kdrill run -- go test ./...\n  kdrill run --brokers 1 --set broker.num.partitions=6 -- ./integration.sh\n" +
			"  kdrill run --proxy -- mvn test",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Usagef("run: the command is missing: write kdrill run -- COMMAND")
			}
			f.Given = c.Flags().Changed
			return run(c.Context(), a, f, observe, args)
		},

		Annotations: cli.ActsOn(cli.OwnCluster),
	}
	c.Flags().SetInterspersed(false)
	f.Define(c.Flags())
	c.Flags().BoolVar(&observe, "proxy", false,
		`connect the command to the cluster through a proxy, and report the errors and waits of each client at the end; `+
			`see "kdrill proxy --help"`)
	return c
}

func run(ctx context.Context, a *cli.App, f UpFlags, observe bool, words []string) (err error) {
	program, err := shell.ParseProgram(words)
	if err != nil {
		return cli.Usagef("run: %w", err)
	}
	if err := AskListen(ctx, &a.Streams, f); err != nil {
		return err
	}
	a.Cluster, a.Settled = fmt.Sprintf("run-%d", os.Getpid()), true
	toRemover, end, err := RemoveAfter(&a.Connection)
	if err != nil {
		return err
	}
	defer func() {
		if left := end(); left != nil { // errors.Join would hide the exit status in err
			err = errors.Join(err, left)
		}
	}()
	client, err := StartQuietly(ctx, a, f)
	if err != nil {
		return err
	}
	status, err := client.Status(ctx)
	if err != nil {
		return a.Advise(err)
	}
	bootstrap := strings.Join(status.Bootstrap, ",")
	if observe {
		n, err := client.OpenProxy(ctx, "command line")
		if err != nil {
			return err
		}
		bootstrap = n.Address
		defer proxy.ReportClients(ctx, a, filepath.Base(program.Words[0]))
	}
	variables := cluster.Variables(status, bootstrap)
	words = program.Expand(cluster.ValuesOf(variables))
	command := exec.Command(words[0], words[1:]...)
	command.Stdin, command.Stdout, command.Stderr = a.In, cli.FileOf(a.Out), cli.FileOf(a.Err)
	command.Env = append(cluster.WithoutRegistry(os.Environ()), variables...) // the last value counts
	return statusOf(passSignals(&a.Streams, command, toRemover))
}

// StartQuietly starts a cluster and waits until it serves. It shows progress only on a terminal, to keep the output of the command clean.
func StartQuietly(ctx context.Context, a *cli.App, f UpFlags) (*control.Client, error) {
	client, before, err := start(ctx, a, f)
	if err != nil {
		return nil, err
	}
	if !f.Given("timeout") {
		f.timeout = client.StartTimeout()
	}
	quiet := *a
	if !cli.IsTerminal(a.Err) {
		quiet.Err = io.Discard
	}
	if err = ready(ctx, &quiet, client, before, f.timeout); ctx.Err() != nil {
		err = cli.Interrupted("interrupted before the cluster was ready; the cluster was deleted")
	}
	return client, err
}

// passSignals runs a command and forwards signals to it, except ctrl+c: the terminal already sends that to both processes. If the
// command ends after a signal, as a shell does, the processes that it has started are ended, too.
func passSignals(w *cli.Streams, command *exec.Cmd, toRemover io.Writer) error {
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(signals)
	if err := command.Start(); err != nil {
		return err
	}
	// Both fail only if the other process has already ended.
	process, _ := host.Identify(command.Process.Pid)
	_ = json.NewEncoder(toRemover).Encode(process)
	var family []host.Marked
	done := make(chan error, 1)
	background.Go(func() { done <- command.Wait() })
	for {
		select {
		case err := <-done:
			if left := host.EndAll(context.Background(), family, host.ProgramGrace); left != nil {
				return left
			}
			return err
		case s := <-signals:
			if s != os.Interrupt || !cli.IsTerminal(w.In) {
				family = host.Family(process)
				_ = command.Process.Signal(s) // it may have just ended
			}
		}
	}
}

// statusOf converts the error of a command into the exit status that a shell would use.
func statusOf(err error) error {
	failed, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return err
	}
	if how, ok := failed.Sys().(syscall.WaitStatus); ok && how.Signaled() {
		return cli.CommandStatus(128 + int(how.Signal()))
	}
	return cli.CommandStatus(failed.ExitCode())
}

// RemoveAfter starts a process that deletes the cluster when this process ends for any reason, or calls end. It first ends the command
// whose [host.Process] was written to input.
func RemoveAfter(conn *cli.Connection) (input io.Writer, end func() error, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	conn.Temporary = true
	stateDir, err := cluster.StateDir()
	if err != nil {
		return nil, nil, err
	}
	control.RemoveAbandoned(context.Background(), stateDir)
	remover := exec.Command(self, "down", "--purge", "--yes", "--cluster", conn.Cluster, "--after-input")
	remover.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // ctrl+c must not reach it
	var said strings.Builder
	remover.Stderr = &said
	life, err := remover.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	if err := remover.Start(); err != nil {
		return nil, nil, err
	}
	return life, func() error {
		if err := errors.Join(life.Close(), remover.Wait()); err != nil {
			err = fmt.Errorf("could not delete cluster %s: %s", conn.Cluster, strings.TrimSpace(said.String()))
			return shell.Advise(err, "delete it with", cli.PurgeCommand(conn.Cluster))
		}
		return nil
	}, nil
}

// Guarded is a line of the input of [RemoveAfter].
type Guarded struct {
	host.Process
	AtOnce bool `json:"at_once,omitempty"` // it gets no time to shut down
}

// endCommandAfter waits for the end of the input from [RemoveAfter], and then ends the commands that still run.
func endCommandAfter(ctx context.Context, input io.Reader) error {
	text, _ := io.ReadAll(input) // an error ends the input, too
	var all []host.Marked
	grace := host.ProgramGrace
	for lines := json.NewDecoder(bytes.NewReader(text)); ; {
		var command Guarded
		if lines.Decode(&command) != nil {
			return host.EndAll(ctx, all, grace)
		}
		if all = append(all, host.Family(command.Process)...); command.AtOnce {
			grace = 0
		}
	}
}
