package tui

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/doctor"
	"kdrill/admin/operate"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// backend is the only part of the console that talks to the cluster. Each action runs on its own goroutine and returns a message.
type backend struct {
	kafka    Kafka
	znodes   Znodes
	nodes    Nodes
	clients  Clients
	demo     Demo
	launcher Launcher
	copier   Copier
	drills   Drills
	marks    Marks
	proxy    Proxy
	past     Past
	mutes    Mutes
	cluster  string                                            // its name
	checkup  func(context.Context, func(doctor.Finding)) error // see [Config.Examine]
	observer Observer
	interest admin.Interest // that the observer has
	runs     []play.Run     // saved runs of drills, guarded by mu

	followsStatus bool // the console has a stream of statuses

	connector Connector

	ctx     context.Context
	send    func(tea.Msg)
	replies chan play.Reply // to a paused drill

	mu      sync.Mutex
	running map[job]context.CancelFunc
	browse  browsing
	ending  background.Tasks
}

// job is a stream or a task that runs until it ends or is cancelled. There is one of a kind and name at most.
type job struct{ kind, name string }

var (
	restartTask = job{kind: "restart"}
	copyTask    = job{kind: "copy"}
	skipTask    = job{kind: "skip"}
	saveTask    = job{kind: "save"}
	drillTask   = job{kind: "drill"}
)

func newBackend(cfg Config) *backend {
	return &backend{
		kafka: cfg.Kafka, znodes: cfg.Znodes, nodes: cfg.Nodes, clients: cfg.Clients, demo: cfg.Demo, drills: cfg.Drills, marks: cfg.Marks,
		proxy: cfg.Proxy, past: cfg.Past, mutes: cfg.Mutes, cluster: cfg.Cluster, checkup: cfg.Examine, observer: cfg.Observer,
		launcher: cfg.Launcher, copier: cfg.Copier, connector: cfg.Connector,
		replies: make(chan play.Reply), followsStatus: cfg.Statuses != nil,
		ctx: context.Background(), send: func(tea.Msg) {}, running: map[job]context.CancelFunc{},
	}
}

// start returns the context of a new job. It cancels a job of the same kind and name.
func (b *backend) start(j job) context.Context {
	b.cancel(j)
	b.mu.Lock()
	defer b.mu.Unlock()
	ctx, cancel := context.WithCancel(b.ctx)
	b.running[j] = cancel
	return ctx
}

func (b *backend) cancel(j job) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if cancel, ok := b.running[j]; ok {
		cancel()
		delete(b.running, j)
	}
}

// actionTimeout is how long a short action may take.
const actionTimeout = 30 * time.Second

// do carries out an action and returns [contract.Done].
func (b *backend) do(a contract.Action, at time.Time) tea.Cmd {
	return func() tea.Msg {
		var msg tea.Msg
		if err := background.Contain("the change", func() { msg = b.carryOut(a, at) }); err != nil {
			return contract.Done{Action: contract.Unwrap(a), Err: err, At: at}
		}
		if changesNodes(a) {
			b.sendStatus()
		}
		return msg
	}
}

// sendStatus reports the supervisor's status ahead of its stream, because the user's next key may be waiting for it.
func (b *backend) sendStatus() {
	if !b.followsStatus || b.nodes == nil {
		return
	}
	ctx, cancel := context.WithTimeout(b.ctx, time.Second)
	defer cancel()
	if status, err := b.nodes.Status(ctx); err == nil {
		b.send(statusMsg(status))
	}
}

func (b *backend) carryOut(a contract.Action, at time.Time) tea.Msg {
	defer background.Changing(operate.Remains)()
	if m, _ := a.(contract.Measure); m.Stop {
		return b.stopMeasuring(m, at)
	}
	ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
	defer cancel()
	result, err := b.perform(ctx, a, at)
	if confirmed, ok := a.(contract.Confirmed); ok && errors.Is(err, operate.ErrChanged) {
		return outdated{confirmed}
	}
	return contract.Done{Action: contract.Unwrap(a), Result: result, Err: err, At: at}
}

var (
	errNoCluster  = errors.New("there is no connection to the cluster")
	errNotStarted = errors.New("kdrill did not start the nodes of this cluster")
)

// perform carries out an action. Actions that may take long ignore ctx: they have their own limits.
func (b *backend) perform(ctx context.Context, a contract.Action, at time.Time) (string, error) {
	switch a := a.(type) {
	case contract.Confirmed:
		bound, err := operate.Verify(a.Of, a.Plan, func(o contract.Action) (operate.Plan, error) { return b.plan(ctx, o) })
		if err != nil {
			return "", err
		}
		return b.perform(ctx, bound, at)
	case cluster.Order:
		return b.order(a)
	case contract.Heal:
		return b.heal(a)
	case contract.Mark:
		return b.marks.Mark(ctx, fault.Marked{Node: a.Node, What: a.What, Over: a.Over, At: at, By: "console"})
	case contract.StartProxy:
		return b.startProxy(ctx)
	case apps.Fault:
		if b.proxy == nil {
			return "", errNoCluster
		}
		return human.Capital(a.String()) + ".", b.proxy.Fail(ctx, a)
	case contract.HealClients:
		if b.proxy == nil {
			return "", errNoCluster
		}
		ended, err := b.proxy.Heal(ctx)
		return human.Plural(ended, "fault") + " of applications ended.", err
	case contract.PlayDrill:
		return b.play(a)
	case contract.Measure:
		return b.startMeasuring(a)
	case contract.AddClient:
		return b.addClient(a)
	case contract.AddNode:
		return b.addNode(a)
	case contract.StartCluster:
		return b.startCluster(a)
	case clusters.Stop:
		return "Cluster " + a.Name + " stopped.", b.launcher.StopCluster(b.ctx, a.Name)
	case clusters.Remove:
		return "Cluster " + a.Name + " removed.", b.launcher.RemoveCluster(b.ctx, a.Entry)
	case contract.Demo:
		return b.runDemo(a)
	case operate.Mover:
		return b.runMoves(a)
	case operate.CopyRecords:
		return b.copy(a)
	case operate.SkipRecord:
		if b.kafka == nil {
			return "", errNoCluster
		}
		defer b.cancel(skipTask)
		done, err := b.kafka.Do(b.start(skipTask), a)
		if errors.Is(err, context.Canceled) {
			return "Stopped waiting for the members of " + a.Group + ".", nil
		}
		return done, err
	case operate.OnZnode:
		if b.znodes == nil {
			return "", errNoZooKeeper
		}
		return b.znodes.Do(ctx, a)
	case operate.Operation:
		if b.kafka == nil {
			return "", errNoCluster
		}
		return b.kafka.Do(ctx, a)
	}
	return "", fmt.Errorf("%T: not known", a)
}

func (b *backend) startProxy(ctx context.Context) (string, error) {
	if b.proxy == nil {
		return "", errNoCluster
	}
	address, err := b.proxy.Start(ctx)
	return "Applications reach the cluster at " + address + ".", err
}

var errNoClients = errors.New("this console cannot start clients for this cluster")

func (b *backend) addClient(a contract.AddClient) (string, error) {
	if b.clients == nil {
		return "", errNoClients
	}
	return b.clients.Add(b.ctx, measure.Addition(a))
}

func (b *backend) startMeasuring(m contract.Measure) (string, error) {
	if b.clients == nil {
		return "", errNoClients
	}
	return b.clients.Start(b.ctx, measure.Choice{Topic: m.Topic, Itself: m.OnTopic})
}

func (b *backend) stopMeasuring(m contract.Measure, at time.Time) contract.Done {
	if b.clients == nil {
		return contract.Done{Action: m, Err: errNoClients, At: at}
	}
	v, err := b.clients.Stop(measure.WithProgress(b.ctx, func(text string) { b.send(judgeMsg(text)) }))
	if v.Verdict == "" {
		return contract.Done{Action: m, Err: err, At: at}
	}
	return contract.Done{Action: m, Result: ui.Clean(verbs.Conclude(&v).String()), Measured: &v, Err: err, At: at}
}

// runDemo starts or removes the demo.
func (b *backend) runDemo(d contract.Demo) (string, error) {
	switch {
	case b.demo == nil:
		return "", errNotStarted
	case d.Stop:
		return "The shop is removed.", b.demo.Stop(b.ctx)
	}
	return "The shop is running. Within a minute, the Overview shows what needs attention.", b.demo.Start(b.ctx)
}

// copy copies records until the end of the topic, or until the user stops it.
func (b *backend) copy(o operate.CopyRecords) (string, error) {
	if b.kafka == nil {
		return "", errNoCluster
	}
	ctx := b.start(copyTask)
	defer b.cancel(copyTask)
	return b.kafka.Copy(ctx, o, func(progress string) { b.send(copyMsg(progress)) })
}

// preview plans an operation and returns [contract.Planned].
func (b *backend) preview(p contract.Preview) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		plan, err := b.plan(ctx, p.Of)
		planned := contract.Planned{Preview: p, Plan: plan, Err: err}
		if skip, isSkip := p.Of.(operate.SkipRecord); isSkip && err == nil {
			planned.Record = b.describeRecord(skip.Position)
		}
		return planned
	}
}

func (b *backend) plan(ctx context.Context, a contract.Action) (operate.Plan, error) {
	switch o := a.(type) {
	case operate.OnZnode:
		if b.znodes == nil {
			return operate.Plan{}, errNoZooKeeper
		}
		return b.znodes.Plan(ctx, o)
	case operate.Operation:
		if b.kafka == nil {
			return operate.Plan{}, errNoCluster
		}
		return b.kafka.Plan(ctx, o)
	}
	return operate.Plan{}, fmt.Errorf("%T: has no plan", a)
}

// readConfigs reads the configs of a topic and returns [contract.Configs].
func (b *backend) readConfigs(topic string) tea.Cmd {
	return func() tea.Msg {
		if b.kafka == nil {
			return contract.Configs{Topic: topic, Err: errNoCluster}
		}
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		entries, err := b.kafka.TopicConfigs(ctx, topic)
		return contract.Configs{Topic: topic, Entries: entries, Err: err}
	}
}

// readTopicDefaults returns [contract.TopicDefaults].
func (b *backend) readTopicDefaults() tea.Cmd {
	return func() tea.Msg {
		if b.kafka == nil {
			return contract.TopicDefaults{}
		}
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		configs, _ := b.kafka.TopicDefaults(ctx) // the form works without them, and calls them unknown
		return contract.TopicDefaults{Configs: configs}
	}
}

// inspect reads a list and returns [contract.Inspected].
func (b *backend) inspect(r contract.Inspect) tea.Cmd {
	return func() tea.Msg {
		if b.kafka == nil {
			return contract.Inspected{Name: r.Name, Err: errNoCluster}
		}
		ctx, cancel := security.WithTimeout(b.ctx, actionTimeout)
		defer cancel()
		list, err := b.kafka.Inspect(ctx, r.Page)
		return contract.Inspected{Name: r.Name, List: list, Err: err}
	}
}

// setInterest tells the observer what the open screen needs.
func (b *backend) setInterest(i admin.Interest) {
	if b.observer == nil || reflect.DeepEqual(i, b.interest) {
		return
	}
	b.interest = i
	b.observer.SetInterest(i)
}

// pollSooner starts an ordinary poll. Calls that follow each other quickly share one.
func (b *backend) pollSooner() {
	if b.observer != nil {
		b.observer.SetInterest(b.interest)
	}
}

func (b *backend) setInterval(d time.Duration) {
	if b.observer != nil {
		b.observer.SetInterval(d)
	}
}

// noteUse tells the observer that the user is present.
func (b *backend) noteUse() {
	if b.observer != nil {
		b.observer.NoteUse()
	}
}

func (b *backend) refresh() {
	if b.observer != nil {
		b.observer.Refresh()
	}
}

// answer returns a command whose message is already known.
func answer(msg tea.Msg) tea.Cmd { return func() tea.Msg { return msg } }
