// Package cmd is the command line of kdrill. It lists the commands, writes their help, and turns an error into the exit status.
//
// The commands are in a package for each noun, such as cmd/topic, and each one is in a file with its name. They turn flags, files and
// the environment into values, start the services that they need, and wait for them. cmd/cli has what they share.
//
// The tests of this package check all commands together, most of them with the real program.
package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/spf13/cobra"

	"kdrill/cmd/access"
	"kdrill/cmd/broker"
	"kdrill/cmd/cli"
	"kdrill/cmd/clients"
	"kdrill/cmd/complete"
	"kdrill/cmd/connector"
	"kdrill/cmd/console"
	"kdrill/cmd/contexts"
	"kdrill/cmd/drill"
	"kdrill/cmd/fault"
	"kdrill/cmd/group"
	"kdrill/cmd/habits"
	"kdrill/cmd/local"
	"kdrill/cmd/node"
	"kdrill/cmd/proxy"
	"kdrill/cmd/recordings"
	"kdrill/cmd/records"
	"kdrill/cmd/schema"
	"kdrill/cmd/status"
	"kdrill/cmd/topic"
	"kdrill/cmd/transaction"
	"kdrill/cmd/undo"
	"kdrill/cmd/zookeeper"
	"kdrill/internal/background"
	"kdrill/internal/route"
)

// Main runs the command line args (without the program's name) and returns the exit status.
func Main(args []string) int {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer route.CloseAll()
	var closed atomic.Bool // the reader of a pipe has ended, as head does
	var unwritten atomic.Pointer[error]
	checkPipe := func(err error) {
		if errors.Is(err, syscall.EPIPE) {
			closed.Store(true)
			cancel()
		}
	}
	out := cli.NewDisplay(os.Stdout, func(err error) { checkPipe(err); unwritten.CompareAndSwap(nil, &err) })
	problems := cli.NewDisplay(os.Stderr, checkPipe)
	defer problems.Flush()
	a := &cli.App{Streams: cli.Streams{In: os.Stdin, Out: out, Err: problems, Extent: &cli.Extent{}}}
	root := newRoot(a)
	signals := watchSignals(root, a.Streams, cancel)
	root.SetArgs(withoutCommandAfterVersion(root, args))
	root.SetIn(a.In)
	root.SetOut(a.Out)
	root.SetErr(a.Err)
	err := execute(ctx, root, a)
	if errors.Is(err, errVersionWanted) {
		_, err = fmt.Fprintln(out, version())
	}
	out.Flush()
	isInterrupted, err := signals.judge(err)
	if isInterrupted {
		signals.printBriefly(withoutProgram(root, args, describeInterruption(cli.DescribeError(a, err))))
		route.CloseAll() // the signal may end the program before its deferred calls
		return signals.end()
	}
	if signals.hasEndedProgram(err) {
		return signals.end()
	}
	if closed.Load() {
		return cli.ExitClosed
	}
	if failed := unwritten.Load(); failed != nil && (err == nil || errors.Is(err, *failed)) {
		err = fmt.Errorf("the output is incomplete: %w", *failed)
	}
	if _, isPrinted := err.(cli.CommandStatus); err == nil || isPrinted {
		return cli.ExitStatus(err)
	}
	status := cli.ExitStatus(err)
	if _, isUsage := errors.AsType[cli.UsageError](err); isUsage {
		err = habits.Advise(Commands, args, hasInput(), err)
	}
	fmt.Fprintf(a.Err, "kdrill: %s\n", withoutProgram(root, args, cli.DescribeError(a, err)))
	a.PrintWarning(cli.PointToKafka(ctx, a, err, cli.UsualAddress))
	cli.PrintIncomplete(a, err)
	return status
}

// withoutProgram removes the program's name from a message that begins with its command, because each message follows that name.
func withoutProgram(root *cobra.Command, args []string, message string) string {
	if c, _, _ := root.Find(args); c != nil && c != root && strings.HasPrefix(message, c.CommandPath()) {
		return strings.TrimPrefix(message, root.Name()+" ")
	}
	return message
}

// hasInput reports whether standard input is a pipe or a file.
func hasInput() bool {
	info, err := os.Stdin.Stat()
	return err == nil && (info.Mode().IsRegular() || info.Mode()&os.ModeNamedPipe != 0)
}

// execute runs the command, and prints a line for each panic that it has survived. The command then fails, because a part of its
// result is unknown.
func execute(ctx context.Context, root *cobra.Command, a *cli.App) (err error) {
	newBugs := background.Watch()
	stopped := background.Contain("the command", func() { err = root.ExecuteContext(ctx) })
	bugs := newBugs()
	for _, p := range bugs {
		if !errors.Is(err, p) && !errors.Is(stopped, p) {
			fmt.Fprintf(a.Err, "kdrill: %s\n", p)
		}
	}
	if len(bugs) > 0 && err == nil {
		err = cli.CommandStatus(cli.ExitFailed)
	}
	return cmp.Or(stopped, err)
}

// Commands returns the root command, for the generated manual and for advice.
func Commands() *cobra.Command {
	return newRoot(&cli.App{Streams: cli.Streams{In: os.Stdin, Out: os.Stdout, Err: os.Stderr}})
}

func init() { cobra.EnableCommandSorting = false } // frequent commands come first

func newRoot(a *cli.App) *cobra.Command {
	root := cli.NewRoot(a)
	console.AddTo(root, a)
	addVersionFlag(root)
	section := func(title string, commands ...*cobra.Command) {
		id := strings.ToLower(title)
		root.AddGroup(&cobra.Group{ID: id, Title: title + ":"})
		for _, c := range commands {
			c.GroupID = id
		}
		root.AddCommand(commands...)
	}
	section("Local clusters",
		local.NewUp(a), local.NewDemo(a), local.NewPS(a), local.NewLogs(a), local.NewDown(a),
		local.NewRun(a), local.NewServe(a, thisBuild().Version), local.NewAdd(a), local.NewClusters(&a.Streams),
		local.NewEngine(&a.Streams))
	section("Faults",
		append(fault.NewFaultCommands(a), fault.NewHeal(a), fault.NewMark(a), fault.NewTargets(a),
			clients.NewClient(a), proxy.NewProxy(a), proxy.NewFail(a), drill.NewDrill(a), drill.NewCheck(a), fault.NewFaults(a))...)
	section("Kafka",
		status.NewStatus(a), topic.NewTopics(a), topic.NewTopic(a),
		records.NewTail(a), records.NewConsume(a), records.NewProduce(a), records.NewCopy(a),
		group.NewGroups(a), group.NewGroup(a), topic.NewElect(a), undo.NewUndo(a), recordings.NewEvents(a))
	section("Access",
		access.NewACLs(a), access.NewACL(a), access.NewUsers(a), access.NewUser(a), access.NewQuotas(a), access.NewQuota(a))
	section("Administration",
		broker.NewBrokers(a), broker.NewBroker(a), broker.NewLogDirs(a),
		transaction.NewProducers(a), transaction.NewTransactions(a), transaction.NewTransaction(a, a), broker.NewFeatures(a, a))
	section("Schemas and connectors",
		schema.NewSchemas(a), schema.NewSchema(a, a, &a.Streams), connector.NewConnectors(a), connector.NewConnector(a, a))
	section("Clusters", contexts.NewContext(a), status.NewDoctor(a), console.NewConfig(&a.Streams))
	section("ZooKeeper", zookeeper.NewCoordinators(a), zookeeper.NewSessions(a), zookeeper.NewZnodes(a), zookeeper.NewZnode(a))
	section("Recordings", recordings.NewRecord(a), console.NewReplay(&a.Streams))
	root.AddCommand(node.NewNode(&a.Streams), node.NewSupervise(a), newVersion(&a.Streams))
	complete.Arguments(a, root)
	complete.GlobalFlags(a, root)
	addHelp(root)
	addReadConfigs(root)
	for _, name := range lists {
		c, _, _ := root.Find(strings.Fields(name))
		cli.OfferList(c, cli.NameOutput)
	}
	for _, name := range namelessLists {
		c, _, _ := root.Find(strings.Fields(name))
		cli.OfferList(c)
	}
	habits.RefuseFormats(root)
	cli.UseDecimalNumbers(root)
	cli.RefuseSecondValues(root)
	return root
}

// lists have rows with names, for -o name. Those of a [cli.Selection] offer it themselves.
var lists = []string{
	"brokers", "acls", "users", "quotas", "transactions", "features", "schemas", "schema versions", "connectors", "coordinators",
	"sessions", "znodes", "faults", "ps", "clusters", "context list", "engine list", "drill list",
}

// namelessLists take --sort and -o csv like [lists], but no single column identifies their rows.
var namelessLists = []string{"log-dirs", "producers", "transaction find-hanging", "schema topics", "connector offsets", "undo"}

// repeatedCommands are run by monitoring jobs, and read the configs of topics only in passing.
var repeatedCommands = []string{
	"status", "brokers", "topics", "topic list", "groups", "group list", "group describe", "events", "produce", cli.DescribesTopic,
}

func addReadConfigs(root *cobra.Command) {
	for _, name := range repeatedCommands {
		if c, _, err := root.Find(strings.Fields(name)); err == nil {
			c.Flags().Bool(cli.ReadConfigsFlag, false,
				"read topic configs even where kdrill skips them: in a script with an empty state folder and no access to ZooKeeper; "+
					"while ZooKeeper is down, each such run blocks a thread of a broker")
		}
	}
}
