package backend

import (
	"context"
	"iter"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/contexts"
	"kdrill/admin/doctor"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/records"
	"kdrill/admin/records/schemas"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/cluster"
	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/measure"
	"kdrill/cluster/recording"
	"kdrill/tui/dialogs/clusters"
)

// Connector connects to the clusters that the user describes in a form.
type Connector interface {
	// Check logs in. The error is a [doctor.Finding] if the connection has failed.
	Check(ctx context.Context, a clusters.Attempt) error
	// Keep returns the name for [tui.Outcome.Context]. It saves a connection that has a name of its own.
	Keep(a clusters.Attempt) (name string, err error)
}

// Observer reads the state of the cluster.
type Observer interface {
	SetInterest(interests.Interest)
	SetInterval(time.Duration)
	Refresh()
	NoteUse()
}

// Operator connects to a cluster, and passes operations through [operate.Prepare] and [operate.Prepared.Run]. The screens keep only the
// plan, which is a value.
type Operator interface {
	// Plan returns the changes that an operation would make.
	Plan(ctx context.Context, o operate.Operation) (operate.Plan, error)
	// Run carries out an operation to its end. The listener gets the progress of a move or a copy.
	Run(ctx context.Context, o operate.Operation, consent operate.Consent, listener reassign.Listener) (operate.Result, error)
}

// Kafka carries out operations, and reads what no snapshot has.
type Kafka interface {
	Operator
	// Permitted returns an error only if the brokers report that the user lacks a permission for an operation.
	Permitted(ctx context.Context, o operate.Operation) error
	// WatchMoves reports the progress of moving replicas, until report returns false.
	WatchMoves(ctx context.Context, report func(reassign.Progress) bool) error
	// MayHavePlan reports whether an unfinished plan may be stored for a cluster. It sends no request.
	MayHavePlan(clusterID string) bool
	TopicConfigs(ctx context.Context, topic string) ([]kclient.ConfigEntry, error)
	// TopicDefaults returns the configs that a new topic would inherit.
	TopicDefaults(ctx context.Context) (map[string]string, error)
	// Absences searches the logs for absences of brokers since a time.
	Absences(ctx context.Context, s *admin.Snapshot, since time.Time, progress func(done, all int)) (admin.Absences, error)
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
	Operator
	// Browse returns a browser that shows spec. It does not wait for ZooKeeper.
	Browse(spec znodes.Spec) (Browser, error)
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
	StatusWithSpans(context.Context) (cluster.Status, error)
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
	RemoveCluster(ctx context.Context, e clusters.Entry) error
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
	// ChangeRate gives a client another rate, and describes it.
	ChangeRate(ctx context.Context, c measure.RateChange) (string, error)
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
	Fail(ctx context.Context, f apps.Injection) error
	// Heal ends all faults for applications, and returns their number.
	Heal(ctx context.Context) (int, error)
}

// Services are the connections of a backend. The console's Config says when each one is nil.
type Services struct {
	Cluster       string // its name
	FollowsStatus bool   // the console has a stream of statuses

	Observer  Observer
	Kafka     Kafka
	Znodes    Znodes
	Nodes     Nodes
	Clients   Clients
	Demo      Demo
	Launcher  Launcher
	Copier    Copier
	Connector Connector
	Drills    Drills
	Marks     Marks
	Proxy     Proxy
	Mutes     Mutes
	Archive   Archive
	Guard     *contexts.Guard
	Examine   func(context.Context, func(doctor.Finding)) error
}

// Drills plays drills on the open cluster.
type Drills interface {
	Programme() (play.Programme, error)
	Play(ctx context.Context, name string, cases, allowed []string, report func(play.Run), guide play.Guide) (play.Run, error)
	KeepCheck(check.Request) error
}

// Mutes remembers the muted findings of each cluster, also for other consoles and commands.
type Mutes interface {
	Muted(cluster string) []string
	Mute(cluster, key string, muted bool) error
}

// Archive has the recorded moments, events and lags of the cluster.
type Archive interface {
	recovery.Archive
	// Look returns the last moment at or before a time, or one some steps away from it.
	Look(at time.Time, steps int) (recording.Past, error)
	// Events returns all recorded events, the oldest first.
	Events() ([]admin.Event, error)
	// Lags returns the recorded lag of a group between two times, the oldest first.
	Lags(group string, from, to time.Time) ([]admin.LagPoint, error)
}
