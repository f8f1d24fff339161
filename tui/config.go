package tui

import (
	"context"
	"io"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/internal/background"
	"kdrill/themes"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/feed"
	"kdrill/tui/screens"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/ui"
)

// Config has the cluster to show, the connections to it, and what the user may do.
type Config struct {
	Cluster  string // the name, or the bootstrap address of a cluster without one
	Contexts []Choice
	// OtherAnswers reports whether an address of the cluster leads to another one. It may be nil.
	OtherAnswers func() bool
	// Recreated reports whether the local cluster was deleted and created again. It is nil for other clusters.
	Recreated func() bool
	// ReadContexts returns what Contexts should be now, nil if it never changes. With it, Contexts may be nil.
	ReadContexts func(context.Context) []Choice
	// SizeOnDisk returns the bytes in the folder of a local cluster, or -1. It may be nil.
	SizeOnDisk func(ctx context.Context, folder string) int64
	Connector  backend.Connector // nil in a replay

	Flags    string            // selects this cluster in a command line: "--cluster other"
	Services contract.Services // select its schema registry and Kafka Connect
	// AddFlags adds those flags to the commands that a text names. It may be nil.
	AddFlags func(text string) string

	FirstStatus *cluster.Status // of a local cluster, or nil
	WasStopped  bool            // the console has started that cluster again

	Snapshots <-chan *admin.Snapshot // newest wins
	Events    <-chan admin.Event
	Statuses  <-chan cluster.Status // nil without a supervisor; the newest value wins
	Apps      <-chan apps.View      // the applications that use the proxy; the newest value wins

	Observer backend.Observer
	Kafka    backend.Kafka
	Znodes   backend.Znodes   // nil where no ZooKeeper is known
	Nodes    backend.Nodes    // nil without a supervisor
	Clients  backend.Clients  // nil without a supervisor
	Demo     backend.Demo     // nil for a cluster that kdrill did not start
	Launcher backend.Launcher // nil if the console must not start processes
	Copier   backend.Copier   // likewise
	Marks    backend.Marks
	Proxy    backend.Proxy
	Drills   backend.Drills      // nil without a supervisor
	Past     Past                // nil if nothing can be recorded
	Layouts  screens.LayoutStore // nil to remember nothing
	Mutes    backend.Mutes       // nil to remember nothing
	// SharedMutes come from a file, which the console does not change.
	SharedMutes listing.Mutes
	// CopyNotes describe how the cluster differs from its original, if it is a copy.
	CopyNotes []string
	// Plan is shown at the start, as a draft. It comes from the original of a copy, and may be nil.
	Plan reassign.Work
	// Replay shows only the past. There is no cluster then.
	Replay bool

	// NewBugs returns the panics that the process has contained since the last call. It may be nil.
	NewBugs func() []*background.Panic
	// RetryLogins permits another attempt for logins that were refused. It may be nil.
	RetryLogins func()
	// Examine checks the connection to the cluster and reports each finding.
	Examine func(ctx context.Context, report func(doctor.Finding)) error

	// ReadOnly disables changes. With a Guard, the console keeps it and Production up to date.
	ReadOnly bool
	// Guard lets the user allow and forbid changes. It is nil for a local cluster, a replay, and with --read-only.
	Guard   *contexts.Guard
	Address string // of the brokers
	// Targets is true if a targets file lists the nodes. Without a context, faults are then allowed on a read-only cluster, too.
	Targets bool
	// Production asks the user to type the name of the cluster before each change.
	Production bool
	protector  string // see [contexts.Permission]
	Colour     string // the colour of the cluster's name: red, amber, green, blue; empty for none
	// MayStop lets the user stop the cluster when leaving the console.
	MayStop  bool
	Theme    string // a name in Themes, or a file; empty asks the terminal
	Themes   themes.Catalog
	Glyphs   string // empty for [terminal.AutoGlyphs]
	Mouse    bool
	Keys     ui.Keymap // the user's own keys
	Notice   string    // a sentence about what happened before the start, empty for none
	Command  string    // a command to run at the start: "topic orders"
	Interval time.Duration
	Location *time.Location // of the times on the screens; nil for the local one

	// SaveTheme stores a theme for later consoles, and returns where. It may be nil.
	SaveTheme func(name string) (where string, err error)

	Input       io.Reader // nil is the terminal
	Output      io.Writer
	Environment []string
	// LendKeyboard is called before an editor starts, and its result afterwards. In between, ctrl+c must not end the context of the console.
	LendKeyboard func() (takeBack func())
	Debug        io.Writer // the log of all messages, nil for none
}

// Choice is a cluster that the user can switch to.
type Choice = clusters.Entry

// Outcome is how the user left the console.
type Outcome struct {
	Stop    bool   // stop the local cluster
	Context string // switch to this cluster
	Anew    bool   // this cluster was deleted and created again, so the console has to connect again

	Plan reassign.Work // for [Config.Plan] of the next cluster
}

func (cfg *Config) services() backend.Services {
	return backend.Services{
		Cluster: cfg.Cluster, FollowsStatus: cfg.Statuses != nil,
		Observer: cfg.Observer, Kafka: cfg.Kafka, Znodes: cfg.Znodes, Nodes: cfg.Nodes, Clients: cfg.Clients, Demo: cfg.Demo,
		Launcher: cfg.Launcher, Copier: cfg.Copier, Connector: cfg.Connector, Drills: cfg.Drills, Marks: cfg.Marks, Proxy: cfg.Proxy,
		Mutes: cfg.Mutes, Archive: cfg.Past, Examine: cfg.Examine, Guard: cfg.Guard,
	}
}

func (cfg *Config) terminal() terminal.Config {
	return terminal.Config{
		Theme: cfg.Theme, Themes: cfg.Themes, SaveTheme: cfg.SaveTheme, Glyphs: cfg.Glyphs, Environment: cfg.Environment,
		LendKeyboard: cfg.LendKeyboard,
	}
}

func (cfg *Config) feed(columns int) feed.Config {
	first := contract.Data{
		Interval: cfg.Interval, Access: access(*cfg), Page: 15, Columns: columns, Flags: cfg.Flags, Services: cfg.Services,
		Cluster: cfg.Cluster, SharedMutes: cfg.SharedMutes, AddFlags: cfg.AddFlags, Location: cfg.Location,
	}
	if cfg.Mutes != nil {
		first.Muted = cfg.Mutes.Muted(cfg.Cluster)
	}
	return feed.Config{Data: first, FirstStatus: cfg.FirstStatus, OtherAnswers: cfg.OtherAnswers}
}

// Past is a recording of the cluster.
type Past interface {
	feed.Recording
	backend.Archive
}

// access returns why changes and faults are disabled.
func access(cfg Config) contract.Access {
	a := contract.Access{NoSamples: cfg.Production || cfg.Replay || kclient.ForbidsRecords()}
	switch {
	case !cfg.ReadOnly:
	case cfg.Replay:
		a.NoWrites = "this is a recording"
	case cfg.Guard == nil:
		a.NoWrites = clusters.StartedReadOnly
	default:
		a.NoWrites = ui.Keyed("the cluster is read-only: {ctrl+o} allows changes")
	}
	switch hasContext := cfg.Guard != nil && cfg.Guard.HasContext(); {
	case cfg.Nodes == nil && cfg.Targets:
		a.NoFaults = "faults need a context that allows changes: allow them always, and start the console again"
	case cfg.Nodes == nil:
		a.NoFaults = noSupervisor
	case !cfg.Targets || hasContext:
		a.NoFaults = a.NoWrites
	}
	return a
}

const noSupervisor = "kdrill did not start this cluster, so it cannot cause faults on its nodes"
