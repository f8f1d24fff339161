// Package backend is the only part of the console that talks to the cluster. It carries out requests on goroutines of their own, which
// return messages.
package backend

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin/apps"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/operate"
	"kdrill/admin/security"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/cluster/recording"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/feed"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Backend carries out actions and runs streams. Each action runs on its own goroutine and returns a message.
type Backend struct {
	with Services

	interest interests.Interest // that the observer has
	runs     []play.Run         // saved runs of drills, guarded by mu

	lookBack lookBack

	ctx     context.Context
	send    func(tea.Msg)
	replies chan play.Reply // to a paused drill

	mu      sync.Mutex
	running map[Job]context.CancelFunc
	browse  browsing
	ending  background.Tasks
}

// Job is a stream or a task that runs until it ends or is cancelled. There is one of a kind and name at most.
type Job struct{ kind, name string }

// The jobs that the console can cancel.
var (
	RestartJob    = Job{kind: "restart"}
	CopyJob       = Job{kind: "copy"}
	SkipJob       = Job{kind: "skip"}
	SaveJob       = Job{kind: "save"}
	WatchMovesJob = Job{kind: "moves"}
)

var drillJob = Job{kind: "drill"}

// New returns a backend whose streams reach nobody until [Backend.Connect].
func New(with Services) *Backend {
	return &Backend{
		with: with, replies: make(chan play.Reply),
		ctx: context.Background(), send: func(tea.Msg) {}, running: map[Job]context.CancelFunc{},
	}
}

// Connect sets the context of all actions, and the function that takes the messages of streams.
func (b *Backend) Connect(ctx context.Context, send func(tea.Msg)) {
	b.ctx = ctx
	b.send = send
}

// Context returns the context that ends with the console.
func (b *Backend) Context() context.Context { return b.ctx }

// Wait waits for the work that must not be cut off, after the context has ended.
func (b *Backend) Wait() { b.ending.Wait() }

// start returns the context of a new job. It cancels a job of the same kind and name.
func (b *Backend) start(j Job) context.Context {
	b.Cancel(j)
	b.mu.Lock()
	defer b.mu.Unlock()
	ctx, cancel := context.WithCancel(b.ctx)
	b.running[j] = cancel
	return ctx
}

// Cancel ends a job, if it runs.
func (b *Backend) Cancel(j Job) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if cancel, ok := b.running[j]; ok {
		cancel()
		delete(b.running, j)
	}
}

// ActionTimeout is how long a short action may take.
const ActionTimeout = 30 * time.Second

// timeoutOf returns how long an action or its plan may take.
func timeoutOf(a contract.Action) time.Duration {
	if slow, isSlow := contract.Unwrap(a).(interface{ Timeout() time.Duration }); isSlow {
		return slow.Timeout()
	}
	return ActionTimeout
}

// Do carries out an action and returns [contract.Done].
func (b *Backend) Do(a contract.Action, at time.Time) tea.Cmd {
	return func() tea.Msg {
		var msg tea.Msg
		if err := background.Contain("the change", func() { msg = b.carryOut(a, at) }); err != nil {
			return contract.Done{Action: contract.Unwrap(a), Err: err, At: at}
		}
		if ChangesNodes(a) {
			b.sendStatus()
		}
		return msg
	}
}

// sendStatus reports the supervisor's status ahead of its stream, because the user's next key may be waiting for it.
func (b *Backend) sendStatus() {
	if !b.with.FollowsStatus || b.with.Nodes == nil {
		return
	}
	ctx, cancel := context.WithTimeout(b.ctx, time.Second)
	defer cancel()
	if status, err := b.with.Nodes.StatusWithSpans(ctx); err == nil {
		b.send(StatusMsg(status))
	}
}

func (b *Backend) carryOut(a contract.Action, at time.Time) tea.Msg {
	if b.isGuarded(a) {
		end, err := b.with.Guard.Begin()
		if err != nil {
			return contract.Done{Action: contract.Unwrap(a), Err: err, At: at}
		}
		defer end()
	}
	defer background.Changing(operate.Remains)()
	if m, _ := a.(contract.Measure); m.Stop {
		return b.stopMeasuring(m, at)
	}
	ctx, cancel := security.WithTimeout(b.ctx, timeoutOf(a))
	defer cancel()
	result, err := b.perform(ctx, a, at)
	if _, isAccepted := errors.AsType[*operate.ConnectorResultError](err); isAccepted { // its form must not open again
		err = nil
	}
	if confirmed, ok := a.(contract.Confirmed); ok && errors.Is(err, operate.ErrChanged) {
		return Outdated{confirmed}
	}
	return contract.Done{Action: contract.Unwrap(a), Result: result, Err: err, At: at}
}

// isGuarded reports whether an action needs the guard's permission. A targets file without a context allows its faults itself.
func (b *Backend) isGuarded(a contract.Action) bool {
	if b.with.Guard == nil {
		return false
	}
	switch a.(type) {
	case cluster.Order, contract.Heal:
		return b.with.Guard.HasContext()
	case apps.Injection:
		return b.with.Guard.HasContext() || b.with.Nodes == nil
	}
	return !feed.Harmless(a)
}

var errNoCluster = errors.New("there is no connection to the cluster")

// ErrNotStarted is the error for a change of nodes that have no supervisor.
var ErrNotStarted = errors.New("kdrill did not start the nodes of this cluster")

// perform carries out an action. Actions that may take long ignore ctx: they have their own limits.
func (b *Backend) perform(ctx context.Context, a contract.Action, at time.Time) (string, error) {
	switch a := a.(type) {
	case contract.Confirmed:
		return b.operate(ctx, a.Of, operate.Confirmed{Plan: a.Plan, Timeout: timeoutOf(a)})
	case operate.Operation: // its form or its key was the question
		return b.operate(ctx, a, operate.Yes)
	case cluster.Order:
		return b.order(a)
	case contract.Heal:
		return b.heal(a)
	case contract.Mark:
		return b.with.Marks.Mark(ctx, fault.Marked{Node: a.Node, What: a.What, Over: a.Over, At: at, By: "console"})
	case contract.StartProxy:
		return b.startProxy(ctx)
	case apps.Injection:
		if b.with.Proxy == nil {
			return "", errNoCluster
		}
		return human.Capital(a.String()) + ".", b.with.Proxy.Fail(ctx, a)
	case contract.HealClients:
		if b.with.Proxy == nil {
			return "", errNoCluster
		}
		ended, err := b.with.Proxy.Heal(ctx)
		return human.Plural(ended, "fault") + " of applications ended.", err
	case contract.PlayDrill:
		return b.play(a)
	case contract.Measure:
		return b.startMeasuring(a)
	case contract.AddClient:
		return b.addClient(a)
	case measure.RateChange:
		return b.changeRate(a)
	case contract.AddNode:
		return b.addNode(a)
	case contract.StartCluster:
		return b.startCluster(a)
	case clusters.Stop:
		return "Cluster " + a.Name + " stopped.", b.with.Launcher.StopCluster(b.ctx, a.Name)
	case clusters.Remove:
		return "Cluster " + a.Name + " removed.", b.with.Launcher.RemoveCluster(b.ctx, a.Entry)
	case contract.Demo:
		return b.runDemo(a)
	}
	return "", fmt.Errorf("%T: not known", a)
}

func (b *Backend) startProxy(ctx context.Context) (string, error) {
	if b.with.Proxy == nil {
		return "", errNoCluster
	}
	address, err := b.with.Proxy.Start(ctx)
	return "Applications reach the cluster at " + address + ".", err
}

var errNoClients = errors.New("this console cannot start clients for this cluster")

func (b *Backend) addClient(a contract.AddClient) (string, error) {
	if b.with.Clients == nil {
		return "", errNoClients
	}
	return b.with.Clients.Add(b.ctx, measure.Addition(a))
}

func (b *Backend) changeRate(c measure.RateChange) (string, error) {
	if b.with.Clients == nil {
		return "", errNoClients
	}
	return b.with.Clients.ChangeRate(b.ctx, c)
}

func (b *Backend) startMeasuring(m contract.Measure) (string, error) {
	if b.with.Clients == nil {
		return "", errNoClients
	}
	return b.with.Clients.Start(b.ctx, measure.Choice{Topic: m.Topic, Itself: m.OnTopic})
}

func (b *Backend) stopMeasuring(m contract.Measure, at time.Time) contract.Done {
	if b.with.Clients == nil {
		return contract.Done{Action: m, Err: errNoClients, At: at}
	}
	v, err := b.with.Clients.Stop(measure.WithProgress(b.ctx, func(text string) { b.send(JudgeMsg(text)) }))
	if v.Verdict == "" {
		return contract.Done{Action: m, Err: err, At: at}
	}
	return contract.Done{Action: m, Result: ui.Clean(verbs.Conclude(&v).String()), Measured: &v, Err: err, At: at}
}

// runDemo starts or removes the demo.
func (b *Backend) runDemo(d contract.Demo) (string, error) {
	switch {
	case b.with.Demo == nil:
		return "", ErrNotStarted
	case d.Stop:
		return "The shop is removed.", b.with.Demo.Stop(b.ctx)
	}
	return "The shop is running. Within a minute, the Overview shows what needs attention.", b.with.Demo.Start(b.ctx)
}

// Preview plans an operation and returns [contract.Planned].
func (b *Backend) Preview(p contract.Preview) tea.Cmd {
	return func() tea.Msg {
		ctx, cancel := security.WithTimeout(b.ctx, timeoutOf(p.Of))
		defer cancel()
		skip, isSkip := p.Of.(operate.SkipRecord)
		if isSkip {
			skip.Restarts = b.ownMembers(ctx, skip.Group)
			p.Of = skip
		}
		plan, err := b.plan(ctx, p.Of)
		planned := contract.Planned{Preview: p, Plan: plan, Err: err}
		if isSkip && err == nil {
			planned.Record = b.describeRecord(skip.Position)
		}
		return planned
	}
}

// readConfigs reads the configs of a topic and returns [contract.Configs].
func (b *Backend) readConfigs(topic string) tea.Cmd {
	return func() tea.Msg {
		if b.with.Kafka == nil {
			return contract.Configs{Topic: topic, Err: errNoCluster}
		}
		ctx, cancel := security.WithTimeout(b.ctx, ActionTimeout)
		defer cancel()
		entries, err := b.with.Kafka.TopicConfigs(ctx, topic)
		return contract.Configs{Topic: topic, Entries: entries, Err: err}
	}
}

// readTopicDefaults returns [contract.TopicDefaults].
func (b *Backend) readTopicDefaults() tea.Cmd {
	return func() tea.Msg {
		if b.with.Kafka == nil {
			return contract.TopicDefaults{}
		}
		ctx, cancel := security.WithTimeout(b.ctx, ActionTimeout)
		defer cancel()
		configs, _ := b.with.Kafka.TopicDefaults(ctx) // the form works without them, and calls them unknown
		return contract.TopicDefaults{Configs: configs}
	}
}

// inspect reads a list and returns [contract.Inspected].
func (b *Backend) inspect(r contract.Inspect) tea.Cmd {
	return func() tea.Msg {
		if b.with.Kafka == nil {
			return contract.Inspected{Name: r.Name, Err: errNoCluster}
		}
		ctx, cancel := security.WithTimeout(b.ctx, ActionTimeout)
		defer cancel()
		if _, isLastWrites := r.Page.(inspect.LastWrites); isLastWrites && b.with.Archive != nil {
			r.Page = inspect.LastWrites{Growth: recording.Growth(b.with.Archive.Look)}
		}
		list, err := b.with.Kafka.Inspect(ctx, r.Page)
		return contract.Inspected{Name: r.Name, List: list, Err: err}
	}
}

// SetInterest tells the observer what the open screen needs.
func (b *Backend) SetInterest(i interests.Interest) {
	if b.with.Observer == nil || reflect.DeepEqual(i, b.interest) {
		return
	}
	b.interest = i
	b.with.Observer.SetInterest(i)
}

// PollSooner starts an ordinary poll. Calls that follow each other quickly share one.
func (b *Backend) PollSooner() {
	if b.with.Observer != nil {
		b.with.Observer.SetInterest(b.interest)
	}
}

// SetInterval sets the time between two snapshots.
func (b *Backend) SetInterval(d time.Duration) {
	if b.with.Observer != nil {
		b.with.Observer.SetInterval(d)
	}
}

// NoteUse tells the observer that the user is present.
func (b *Backend) NoteUse() {
	if b.with.Observer != nil {
		b.with.Observer.NoteUse()
	}
}

// Refresh asks for a snapshot now.
func (b *Backend) Refresh() {
	if b.with.Observer != nil {
		b.with.Observer.Refresh()
	}
}

// answer returns a command whose message is already known.
func answer(msg tea.Msg) tea.Cmd { return func() tea.Msg { return msg } }

// StatusMsg has a new status of the supervisor.
type StatusMsg cluster.Status

// Outdated is the result of an operation whose confirmed plan no longer holds. Nothing was changed.
type Outdated struct{ contract.Confirmed }

// Permitted returns an error only if the user lacks a permission for an operation. It blocks.
func (b *Backend) Permitted(o operate.Operation) error {
	ctx, cancel := context.WithTimeout(b.ctx, ActionTimeout)
	defer cancel()
	return b.with.Kafka.Permitted(ctx, o)
}

// Messages about tasks.
type (
	RestartMsg fault.Step
	CopyMsg    string
	LaunchMsg  string
	SaveMsg    string
	JudgeMsg   string
	SavedMsg   struct{ ui.Toast }
)
