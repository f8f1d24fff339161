// Package console opens the console: on a cluster for kdrill without a command, and on a file for replay. The command config shows its
// settings.
//
// The observer and the streams of the supervisor each have a goroutine, which sends values to the console. The console calls the adapters
// in this package from goroutines of its own.
package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/reassign"
	"kdrill/admin/security"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/host/destination"
	"kdrill/cmd/cli"
	"kdrill/cmd/drill"
	"kdrill/cmd/local"
	"kdrill/cmd/status"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/idle"
	"kdrill/internal/memory"
	"kdrill/internal/route"
	"kdrill/tui"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/ui"
)

// consoleFlags are the flags of the program without a command.
type consoleFlags struct {
	readOnly, mouse bool
	remember        bool
	mayChange       bool // --read-only=false was given
	refresh         time.Duration
	command, theme  string
	themeGiven      bool // on the command line
	glyphs          string
	keys            ui.Keymap
	muteFile        status.MuteFile
	debug           string // a file
	notice          string // shown when the console opens
	first           string // the cluster that the console opened first

	plan reassign.Work // shown when the console opens

	connector *connector
	unnamed   string // first, if it is neither a local cluster nor a context
}

// AddTo makes the root command open the console.
func AddTo(root *cobra.Command, a *cli.App) {
	var f consoleFlags
	flags := root.Flags()
	f.define(flags)
	a.AddFormat(flags)
	f.muteFile.Define(flags)
	root.RunE = func(c *cobra.Command, _ []string) error {
		var err error
		if f.keys, err = applySettings(&a.Streams, flags); err != nil {
			return err
		}
		f.themeGiven = flags.Changed("theme")
		f.mayChange = flags.Changed("read-only") && !f.readOnly
		return console(c.Context(), a, f)
	}
}

func (f *consoleFlags) define(flags *pflag.FlagSet) {
	flags.BoolVar(&f.readOnly, "read-only", false,
		"disable changes and faults in the console (default for clusters that kdrill did not start)")
	flags.Var(human.NewDurationFlag(&f.refresh, time.Second), "refresh", "time between updates of the console")
	flags.StringVar(&f.command, "command", "",
		`command that selects the first screen, such as "topic orders"; ":" in the console accepts the same commands`)
	addLook(flags, f)
	flags.BoolVar(&f.remember, "remember", true, "restore the filters, columns and sort orders that each screen last had")
	flags.StringVar(&f.debug, "debug", "",
		"file for a debug log of the console's internal events, such as key presses; the contents of records are not logged")
}

// newConsoleFlags returns the flags of the console with their defaults.
func newConsoleFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	new(consoleFlags).define(flags)
	return flags
}

// addLook adds the flags for the look of the console.
func addLook(flags *pflag.FlagSet, f *consoleFlags) {
	flags.StringVar(&f.theme, "theme", "", "colours of the console: a name such as dark, light or plain, or a base16 file "+
		"(default: chosen to match the terminal)")
	flags.StringVar(&f.glyphs, "glyphs", terminal.AutoGlyphs,
		"frames and symbols of the console: unicode, ascii, or auto to ask the terminal")
	flags.BoolVar(&f.mouse, "mouse", false, "enable the mouse in the console")
}

func (f consoleFlags) check() error {
	if !f.themeGiven { // see [checkSetting]
		f.theme = ""
	}
	for name, value := range map[string]string{"theme": f.theme, "glyphs": f.glyphs, "refresh": f.refresh.String()} {
		if err := checkLook(name, value); err != nil {
			return cli.Usagef("--%w", err)
		}
	}
	return nil
}

// checkLook returns an error if the value of a flag is invalid.
func checkLook(flag, value string) error {
	switch flag {
	case "theme":
		return cli.CheckTheme(value)
	case "glyphs":
		if !slices.Contains([]string{"", terminal.AutoGlyphs, terminal.UnicodeGlyphs, terminal.ASCIIGlyphs}, value) {
			return fmt.Errorf("glyphs %s: must be auto, unicode or ascii", value)
		}
	case "refresh":
		if every, err := human.ParseDuration(value); err != nil || every < 100*time.Millisecond {
			return fmt.Errorf("refresh %s: must be at least 100ms", value)
		}
	}
	return nil
}

// console opens the console, and opens it again when the user picks another cluster.
func console(ctx context.Context, a *cli.App, f consoleFlags) error {
	if err := f.check(); err != nil {
		return err
	}
	if err := needsTerminal(&a.Streams); err != nil {
		return err
	}
	defer deferTakeOvers(&a.Connection)()
	given := *a
	if err := a.Settle(); err != nil {
		return err
	}
	a.ReadOnly, given.ReadOnly = f.readOnly, f.readOnly
	f.first = a.Name()
	if a.Foreign() && a.Named == nil {
		f.unnamed = f.first
		given.Bootstrap, given.Context = a.Bootstrap, "" // they may come from a file
	}
	f.connector = &connector{unsaved: map[string]contexts.Context{}, guards: map[string]*contexts.Guard{}}
	var debug io.Writer
	if f.debug != "" {
		file, err := os.OpenFile(f.debug, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		if err != nil {
			return cli.Usagef("--debug: %w", err)
		}
		defer file.Close()
		debug = file
	}
	return showClusters(ctx, a, f, given, debug)
}

// showClusters shows one cluster after the other, until the user leaves. given has the flags of the command line.
func showClusters(ctx context.Context, a *cli.App, f consoleFlags, given cli.App, debug io.Writer) error {
	before := ""        // the previous cluster
	defaultBefore := "" // the default cluster of commands, before the user chose the last one in the console
	for {
		outcome, client, err := openConsole(ctx, a, f, debug)
		f.command, f.notice = "", ""
		f.plan = outcome.Plan
		f.readTheme()
		if outcome.Anew {
			f.notice = "Cluster " + outcome.Context + " was deleted and created again. This is the new one."
		}
		goesBack := err != nil && before != "" // the chosen cluster cannot be shown
		switch {
		case goesBack:
			f.notice, outcome.Context, before = a.Name()+": "+err.Error(), before, ""
		case err != nil:
			return err
		case outcome.Stop:
			fmt.Fprintf(a.Err, "stopping cluster %s\n", client.Name())
			_, err := client.Down(ctx, false)
			return err
		case outcome.Context == "":
			return nil
		}
		if f.notice == "" {
			before = a.Name()
		}
		isChoice, err := switchTo(a, f, given, outcome.Context)
		if err != nil {
			return err
		}
		switch {
		case goesBack:
			_, err = replaceDefault(defaultBefore)
		case isChoice: // only the user changes the default cluster
			defaultBefore, err = replaceDefault(outcome.Context)
		default:
			defaultBefore, err = defaultCluster()
		}
		if err != nil {
			return err
		}
	}
}

// switchTo selects the cluster of the next console. It reports whether that is another one, which commands can use by its name.
func switchTo(a *cli.App, f consoleFlags, given cli.App, name string) (isChoice bool, err error) {
	isOther := name != a.Name()
	a.Leave()
	route.CloseAll()
	if !f.connector.choose(&a.Connection, name) && name == f.first { // restore the flags of the command line
		*a = given
	}
	hasName := !a.Foreign() && a.TargetsPath == ""
	err = turnTo(&a.Connection, name)
	return isOther && hasName && !security.IsHeld(a.CommandConfig), err
}

// turnTo switches the console to another cluster.
func turnTo(conn *cli.Connection, name string) error {
	if conn.Foreign() || conn.TargetsPath != "" {
		return conn.Settle()
	}
	file, err := cli.LoadContexts()
	if err != nil {
		return err
	}
	return conn.Choose(file, name)
}

// openConsole shows one cluster until the user leaves it. The client is nil for a cluster that kdrill did not start.
func openConsole(ctx context.Context, a *cli.App, f consoleFlags, debug io.Writer) (tui.Outcome, *control.Client, error) {
	cfg := tui.Config{Command: f.command, Interval: f.refresh, Debug: debug, Notice: f.notice, Plan: f.plan}
	f.applyLook(&cfg, a.Named)
	if a.Named != nil && a.Named.Theme != "" {
		cfg.SaveTheme = saveThemeOf(a.Context)
	}
	if err := guardChanges(a, f, &cfg); err != nil {
		return tui.Outcome{}, nil, err
	}
	if err := prepareLogin(ctx, a); err != nil {
		return tui.Outcome{}, nil, err
	}
	client, err := configureCluster(ctx, a, f, &cfg)
	if err != nil {
		return tui.Outcome{}, nil, err
	}
	target, err := a.AdminConfig(ctx)
	if _, ok := errors.AsType[cli.UnregisteredError](err); err != nil && !ok { // the console shows what is wrong with ZooKeeper
		return tui.Outcome{}, nil, err
	}
	target.Interval, target.Warn = f.refresh, nil // the screen is the console's
	if doubts := a.Settings().Warnings; len(doubts) > 0 {
		cfg.Notice = cmp.Or(cfg.Notice, strings.Join(doubts, "; "))
	}
	cfg.RetryLogins = security.Retry
	security.Retry() // the user has chosen this cluster, and another one with the same settings may have refused them
	if len(target.Bootstrap) > 0 {
		a.Settings().Login.AskUser(ctx, target.Bootstrap[0])
	}
	cfg.OtherAnswers = func() bool { return len(target.Identity.Others()) > 0 }
	if !a.Foreign() {
		cfg.Recreated = func() bool { return destination.WasRecreated(target.Identity, client.Directory()) }
	}
	target.MayChange = a.MayChange // also for a local cluster
	cfg.Address = cmp.Or(strings.Join(target.Bootstrap, ","), target.ZooKeeper)
	if len(target.Bootstrap) == 0 && cfg.Command == "" { // only ZooKeeper can be shown
		cfg.Command = "zk"
	}
	if !f.readOnly {
		cfg.Launcher = launcher{client}
		copies := &copier{original: *a}
		defer copies.close()
		cfg.Copier = copies
	}
	cfg.Marks, cfg.Proxy = marker{a}, gateway{a}
	cfg.Examine = func(ctx context.Context, tell func(doctor.Finding)) error { return doctor.Examine(ctx, target, tell) }
	cfg.ReadContexts = func(ctx context.Context) []tui.Choice {
		return listClusters(ctx, a, append(f.connector.names(), f.unnamed))
	}
	cfg.SizeOnDisk = sizeOnDisk
	cfg.Connector = f.connector
	cfg.Flags = a.ClusterFlags()
	cfg.Services.Registry, cfg.Services.Connect = a.ServiceFlags()
	cfg.AddFlags = new(*a).Advice // a changes when the user switches to another cluster
	restoreLayouts(&cfg, f.remember)
	shareMutes(&cfg, f.muteFile.Path)
	outcome, err := show(ctx, a, cfg, client, target)
	return outcome, client, err
}

// prepareLogin asks for missing passwords, and tries them: the open console could not take other ones.
func prepareLogin(ctx context.Context, a *cli.App) error {
	if !a.Foreign() {
		return cli.CheckLocalFlags(&a.Connection)
	}
	wasAsked, err := cli.AskPasswords(ctx, a)
	if err != nil || !wasAsked {
		return err
	}

	cfg, err := a.AdminConfig(ctx)
	if err != nil { // the caller decides whether the console opens
		return nil
	}
	if _, err = cfg.Security(); err == nil {
		_, err = cli.ClusterID(ctx, cfg)
		if login := security.Failure(err); login == nil || !login.Refused { // the console shows all other failures
			return nil
		}
	}
	security.Release(a.CommandConfig)
	return err
}

// configureCluster sets the name of the cluster, and the services for its nodes. It returns the supervisor of the nodes, or nil.
func configureCluster(ctx context.Context, a *cli.App, f consoleFlags, cfg *tui.Config) (client *control.Client, err error) {
	switch {
	case a.Targets != nil && !f.readOnly && (a.Named == nil || !a.Named.Locked()):
		if client, err = a.OpenLocal(); err != nil {
			return nil, err
		}
		cfg.Cluster, cfg.Nodes, cfg.Targets = client.Name(), client, true
		if a.Named != nil {
			cfg.Colour, cfg.Production = a.Named.Colour, a.Named.Production
		}
	case !a.Foreign():
		cfg.WasStopped = isStopped(ctx, a)
		if client, err = local.StartIfDown(ctx, a); err != nil {
			return nil, err
		}
		cfg.Cluster, cfg.Nodes, cfg.MayStop = client.Name(), client, !f.readOnly
		if status, err := client.Status(ctx); err == nil {
			cfg.FirstStatus = &status
			cfg.Notice = cmp.Or(cfg.Notice, local.OlderNodes(a, status), local.UnfinishedRoll(status), status.EditWarning())
		}
		notes, notice := describeCopy(client)
		cfg.CopyNotes = notes
		cfg.Notice = cmp.Or(cfg.Notice, notice)
		cfg.Demo = consoleDemo{local.DemoOn(client, "console"), client}
		cfg.Drills = play.Stage{
			Cluster: client, Kept: play.Runs(filepath.Dir(client.Directory())),
			Operator: drill.Operator{App: *a},
			Beside:   func() (func(string), func() error, error) { return drill.TidyAfter(&a.Connection, client) },
			Temporary: func(ctx context.Context) (*control.Client, play.Harness, func() error, error) {
				return drill.Harness(ctx, &a.Streams, drill.CheckCluster())
			},
		}
	case a.Named != nil:
		cfg.Cluster, cfg.Colour, cfg.Production = a.Context, a.Named.Colour, a.Named.Production
		cfg.Targets = a.Targets != nil && !f.readOnly
	default:
		cfg.Cluster = a.ClusterName()
	}
	return client, nil
}

// isStopped reports whether the local cluster exists, and does not run.
func isStopped(ctx context.Context, a *cli.App) bool {
	client, err := a.OpenLocal()
	if err == nil {
		_, err = client.Passive().Status(ctx)
	}
	return errors.Is(err, cluster.ErrDown)
}

// startOver is the time within which a console reads the whole cluster once. This takes much more memory than keeping the result, so
// the console then returns memory to the system.
const startOver = 20 * time.Second

// heapGrowth is the GOGC value of a console: a compromise between memory and the CPU time of an idle console.
const heapGrowth = 50

// heapRoom halves the collections of a small heap. They would take a fifth of the processor time with 3,000 partitions.
const heapRoom = 6 << 20

// asEvents returns a function that puts notices on the timeline, unless it is busy.
func asEvents(events chan<- admin.Event, subject string) func(string) {
	return func(text string) {
		select {
		case events <- admin.Event{At: time.Now(), Subject: subject, Detail: admin.ReachChanged{Text: text}}:
		default:
		}
	}
}

// show runs the observer, the streams of the supervisor and the console until the user leaves.
func show(ctx context.Context, a *cli.App, cfg tui.Config, client *control.Client, target kclient.Config) (tui.Outcome, error) {
	runtime.MemProfileRate = 0 // only the supervisor serves profiles
	memory.TuneForQuickStart(heapGrowth, heapRoom)
	defer time.AfterFunc(startOver, memory.ForgetStart).Stop()
	target.KeepsRunning = true
	events := make(chan admin.Event, 256)
	if target.Fallback != nil {
		target.Fallback.Warn = asEvents(events, "listeners")
	}
	target.Announce = asEvents(events, "ZooKeeper")
	watched := target
	watched.Deadline = 0 // show a hanging broker immediately
	observer := observe.New(watched)
	if a.Foreign() {
		observer.AllowQuiet()
	}
	flags := *a // the console may switch clusters while the recording is read
	connection := &kafka{cfg: target, context: a.Context}
	if !a.Foreign() {
		connection.local = client
	}
	defer connection.close()
	cfg.Clients = newTestClients(a, client, connection)
	cfg.Observer, cfg.Kafka, cfg.Snapshots, cfg.Events = observer, connection, observer.Snapshots(), observer.Events()
	if target.ZooKeeper != "" {
		cfg.Znodes = zookeeper{znodes.Config{Connect: target.ZooKeeper, Access: target.ZooKeeperAccess}, target.Journal}
	}

	ctx, leave := context.WithCancel(ctx)
	defer leave()
	idle.Start(ctx, idle.ConsoleCPU)
	var feeds background.Tasks
	observer.Judge(func() *admin.Snapshot { return flags.Recorded(ctx) })
	views := make(chan apps.View, 1)
	cfg.Apps = views
	before := &past{ctx: ctx, flags: *a, client: client}
	defer before.close()
	cfg.Past = before
	addresses := make(chan string, 1)
	feeds.Go(func() {
		background.Retry(ctx, "the view of the applications", func() { followProxy(ctx, addresses, cfg.Interval, views) })
	})
	var unobserved error
	feeds.Go(func() {
		defer leave()
		unobserved = unlessDone(ctx, observer.Run(ctx))
	})
	if client != nil {
		// The supervisor has its own observer and records all events: the events of this one would be duplicates.
		feeds.Go(func() { drain(ctx, observer.Events()) })
		statuses := make(chan cluster.Status, 1)
		cfg.Events, cfg.Statuses = events, statuses
		feeds.Go(func() {
			for status := range client.Watch(ctx) {
				observer.Beside(status.ZooKeeperSession)
				observer.SetEnsemble(status.ZooKeeper)
				observer.SetFaults(recovery.OrderedFaults(status))
				observer.SetStoppedWriters(status.StoppedWriters)
				newest(addresses, proxyAddress(status))
				newest(statuses, status)
			}
		})
		feeds.Go(func() { follow(ctx, client, events) })
	}
	if client == nil {
		statuses := make(chan cluster.Status, 1)
		cfg.Events, cfg.Statuses = events, statuses
		feeds.Go(func() { followRecord(ctx, a, observer, statuses, addresses, events) })
	}
	outcome, err := runOnTerminal(ctx, &a.Streams, cfg)
	leave()
	feeds.Wait()
	return outcome, cmp.Or(unobserved, err)
}

// defaultCluster returns the name of the current cluster, empty for the default local one.
func defaultCluster() (string, error) {
	file, err := cli.LoadContexts()
	if err != nil {
		return "", err
	}
	return file.Current, nil
}

// replaceDefault makes a cluster the current one, and returns the previous one.
func replaceDefault(name string) (previous string, err error) {
	file, err := cli.LoadContexts()
	if err != nil {
		return "", err
	}
	previous = file.Current
	return previous, cli.UseCluster(file, name)
}
