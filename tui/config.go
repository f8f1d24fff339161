package tui

import (
	"context"
	"io"
	"iter"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/doctor"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/background"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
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
	Connector  Connector // nil in a replay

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

	Observer Observer
	Kafka    Kafka
	Znodes   Znodes   // nil where no ZooKeeper is known
	Nodes    Nodes    // nil without a supervisor
	Clients  Clients  // nil without a supervisor
	Demo     Demo     // nil for a cluster that kdrill did not start
	Launcher Launcher // nil if the console must not start processes
	Copier   Copier   // likewise
	Marks    Marks
	Proxy    Proxy
	Drills   Drills  // nil without a supervisor
	Past     Past    // nil if nothing can be recorded
	Layouts  Layouts // nil to remember nothing
	Mutes    Mutes   // nil to remember nothing
	// SharedMutes come from a file, which the console does not change.
	SharedMutes admin.Mutes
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

	ReadOnly bool
	// Targets is true if Nodes are on other hosts. Faults are then allowed, even if the cluster is read-only otherwise.
	Targets bool
	Why     string // why the cluster is read-only, and what to do; empty for the usual reasons
	// Production asks the user to type the name of the cluster before each change.
	Production bool
	Colour     string // the colour of the cluster's name: red, amber, green, blue; empty for none
	// MayStop lets the user stop the cluster when leaving the console.
	MayStop  bool
	Theme    string // a name in Themes, or a file; empty asks the terminal
	Themes   themes.Catalog
	Glyphs   string // empty for [AutoGlyphs]
	Mouse    bool
	Keys     ui.Keymap // the user's own keys
	Notice   string    // a sentence about what happened before the start, empty for none
	Command  string    // a command to run at the start: "topic orders"
	Interval time.Duration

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

// Connector connects to the clusters that the user describes in a form.
type Connector interface {
	// Check logs in. The error is a [doctor.Finding] if the connection has failed.
	Check(ctx context.Context, a clusters.Attempt) error
	// Keep returns the name for [Outcome.Context]. It saves a connection that has a name of its own.
	Keep(a clusters.Attempt) (name string, err error)
}

// Observer reads the state of the cluster.
type Observer interface {
	SetInterest(admin.Interest)
	SetInterval(time.Duration)
	Refresh()
	NoteUse()
}

// Kafka carries out operations, and reads what no snapshot has.
type Kafka interface {
	Do(ctx context.Context, o operate.Operation) (done string, err error)
	// Plan returns the changes that an operation would make.
	Plan(ctx context.Context, o operate.Operation) (operate.Plan, error)
	// Permitted returns an error only if the brokers report that the user lacks a permission for an operation.
	Permitted(ctx context.Context, o operate.Operation) error
	// Copy copies records and reports its progress.
	Copy(ctx context.Context, o operate.CopyRecords, report func(string)) (done string, err error)
	// Move carries out a plan of moves to its end.
	Move(ctx context.Context, o operate.Mover, listener reassign.Listener) (done string, err error)
	// WatchMoves reports the progress of moving replicas, until report returns false.
	WatchMoves(ctx context.Context, report func(reassign.Progress) bool) error
	// MayHavePlan reports whether an unfinished plan may be stored for a cluster. It sends no request.
	MayHavePlan(clusterID string) bool
	TopicConfigs(ctx context.Context, topic string) ([]kclient.ConfigEntry, error)
	// TopicDefaults returns the configs that a new topic would inherit.
	TopicDefaults(ctx context.Context) (map[string]string, error)
	// Offers returns the schemas for a new record of a topic, or those of a decoded record if like is not nil.
	Offers(ctx context.Context, topic string, like *records.Record) schemas.Offers
	// Subjects returns the names of the registry's subjects, and Schema one of its schemas.
	Subjects(ctx context.Context) ([]string, error)
	Schema(ctx context.Context, name string) schemas.Offer
	// Inspect reads a list that no snapshot has.
	Inspect(ctx context.Context, p inspect.Page) (*inspect.List, error)
	Tail(ctx context.Context, spec records.Spec) (*records.Tail, error)
}

// Znodes reads, watches and changes the znodes of ZooKeeper.
type Znodes interface {
	// Browse returns a browser that shows spec. It does not wait for ZooKeeper.
	Browse(spec znodes.Spec) (Browser, error)
	Do(ctx context.Context, o operate.OnZnode) (done string, err error)
	// Plan returns the changes that an operation would make.
	Plan(ctx context.Context, o operate.OnZnode) (operate.Plan, error)
}

// Browser follows a part of the tree of znodes while Run is running.
type Browser interface {
	Show(spec znodes.Spec)
	Views() <-chan *znodes.View // newest wins; closed when Run returns
	Run(ctx context.Context) error
}

// Nodes is the supervisor of a local cluster.
type Nodes interface {
	fault.Healer
	Log(ctx context.Context, node string, lines int, follow bool) iter.Seq2[string, error]
}

// Launcher starts and stops nodes and clusters on this machine. Its methods wait for the result.
type Launcher interface {
	// AddNode adds a node to the open cluster.
	AddNode(ctx context.Context, role cluster.Role, report func(fault.Step)) (cluster.NodeStatus, error)
	// StartCluster creates or starts a cluster with the flags of kdrill up.
	StartCluster(ctx context.Context, name string, flags []string) error
	StopCluster(ctx context.Context, name string) error
	// RemoveCluster deletes a local cluster with its data, or a context.
	RemoveCluster(ctx context.Context, e Choice) error
}

// Copier starts local copies of the open cluster.
type Copier interface {
	// Copy takes further flags of kdrill up --like, and returns when the copy is complete.
	Copy(ctx context.Context, name string, flags []string, report func(step string)) error
	// Newest returns the newest copy. The name is empty if there is none.
	Newest() (name string, origin cluster.Origin)
}

// Marks records faults that kdrill did not cause, and returns a sentence about the result.
type Marks interface {
	Mark(ctx context.Context, m fault.Marked) (string, error)
}

// Clients starts and stops clients that measure the effects of faults.
type Clients interface {
	// Start returns a description of the clients.
	Start(ctx context.Context, c measure.Choice) (string, error)
	// Add starts one consumer or writer on the topic itself, and describes it.
	Add(ctx context.Context, a measure.Addition) (string, error)
	// Stop returns the verdict, also together with the error of a cleanup.
	Stop(ctx context.Context) (measure.Verdict, error)
}

// Demo starts and removes the shop of the demo.
type Demo interface {
	Start(ctx context.Context) error
	Stop(ctx context.Context) error
}

// Proxy is the proxy between applications and the cluster.
type Proxy interface {
	// Start starts the proxy if none runs, and returns its address.
	Start(ctx context.Context) (string, error)
	// Fail begins a fault for applications.
	Fail(ctx context.Context, f apps.Fault) error
	// Heal ends all faults for applications, and returns their number.
	Heal(ctx context.Context) (int, error)
}

// Outcome is how the user left the console.
type Outcome struct {
	Stop    bool   // stop the local cluster
	Context string // switch to this cluster
	Anew    bool   // this cluster was deleted and created again, so the console has to connect again

	Plan reassign.Work // for [Config.Plan] of the next cluster
}
