package tui

import (
	"context"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/dialogs/palette"
	"kdrill/tui/feed"
	"kdrill/tui/screens"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/tasks"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/recall"
	"kdrill/tui/widgets/ui"
)

// Model is the root of the console. It sends each message and each request to the part that handles it.
type Model struct {
	cfg *Config

	// Each part may use those above it. None knows the root: like a screen, it returns requests.
	backend   *backend.Backend
	terminal  *terminal.Terminal
	dialogs   *dialogs.Stack
	typeahead *typeahead
	feed      *feed.Feed
	layouts   *screens.Layouts
	inputs    *recall.Lists
	clusters  *switcher
	tasks     *tasks.Tasks
	router    *router
	playback  *feed.Playback
	changes   *changes
	lock      *lock
	exit      *exit
	rehearse  *rehearsal
	commands  *commandLine

	notice  notice
	outcome Outcome
	last    lastFrame
}

// SnapshotMsg shows a snapshot. [Run] sends one for each value of [Config.Snapshots].
type SnapshotMsg struct{ *admin.Snapshot }

// Messages from outside the console.
type (
	TickMsg   time.Time
	EventsMsg []admin.Event
	AppsMsg   apps.View
)

// Requests of the console's own parts. A [tea.Cmd] is a request, too, and so is a list of requests.
type (
	deliver struct{ tea.Msg } // handles a message at once
	quit    struct{ Outcome }
)

// New returns the console's model, which [Run] shows on a terminal.
func New(cfg Config) *Model {
	if cfg.Interval <= 0 {
		cfg.Interval = time.Second
	}
	if cfg.Guard != nil {
		cfg.take(cfg.Guard.Permission())
	}
	m := &Model{cfg: &cfg, backend: backend.New(cfg.services()), terminal: terminal.New(cfg.terminal())}
	m.dialogs = dialogs.New()
	m.typeahead = &typeahead{}
	m.feed = feed.New(cfg.feed(m.terminal.Width()))
	m.layouts = screens.NewLayouts(cfg.Layouts, cfg.Cluster)
	m.inputs = recall.NewLists(m.layouts)
	m.clusters = &switcher{backend: m.backend, name: cfg.Cluster, known: cfg.Contexts, read: cfg.ReadContexts, recreated: cfg.Recreated}
	m.clusters.sizeOf = cfg.SizeOnDisk
	m.clusters.canLaunch = cfg.Launcher != nil
	m.tasks = tasks.New(m.backend, m.feed)
	m.router = &router{feed: m.feed, layouts: m.layouts, backend: m.backend, kept: map[screens.Place]contract.Screen{}}
	m.playback = feed.NewPlayback(m.feed, m.router, cfg.Past, cfg.Replay)
	m.changes = &changes{
		cfg: m.cfg, backend: m.backend, terminal: m.terminal, dialogs: m.dialogs, feed: m.feed, tasks: m.tasks, router: m.router,
		typeahead: m.typeahead,
	}
	m.lock = &lock{cfg: m.cfg, dialogs: m.dialogs, feed: m.feed, tasks: m.tasks, router: m.router}
	m.rehearse = &rehearsal{cfg: m.cfg, feed: m.feed, clusters: m.clusters, router: m.router}
	m.exit = &exit{cfg: m.cfg, terminal: m.terminal, dialogs: m.dialogs, feed: m.feed, tasks: m.tasks}
	m.commands = &commandLine{
		backend: m.backend, terminal: m.terminal, feed: m.feed, clusters: m.clusters, router: m.router, playback: m.playback,
		changes: m.changes, lock: m.lock, exit: m.exit, inputs: m.inputs, consoleKeys: m.keys,
	}
	m.GoTo(screens.Place{Screen: contract.OverviewScreen})
	return m
}

// Connect sets the context of all actions, and the function that sends the messages of streams to [Model.Update].
func (m *Model) Connect(ctx context.Context, send func(tea.Msg)) { m.backend.Connect(ctx, send) }

// Init implements tea.Model.
func (m *Model) Init() tea.Cmd {
	m.router.watch()
	cmds := []tea.Cmd{tick(0), m.Do(m.playback.Start()), tea.RequestBackgroundColor, m.terminal.MeasureGlyphs()}
	m.notice.greet(greeting(m.cfg), m.feed.Now())
	return tea.Batch(append(cmds, m.Do(m.commands.run(m.cfg.Command)), m.Do(m.rehearse.start()))...)
}

// Update implements tea.Model.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	m.last.isCurrent = m.changesNothing(msg)
	return m, m.update(msg)
}

func (m *Model) update(msg tea.Msg) (cmd tea.Cmd) {
	m.dialogs.Expect(false)
	handle := func() {
		cmd = m.Do(m.route(msg))
		cmd = tea.Batch(cmd, m.takeQueued())
	}
	if err := background.Contain("a part of the console", handle); err != nil {
		m.typeahead.drop()
		m.last.isCurrent = false
		m.onPanic(msg, err)
	}
	if _, isTick := msg.(TickMsg); isTick { // also after a panic
		return tea.Batch(cmd, m.nextTick())
	}
	return cmd
}

// route sends a message to the part that handles it, and returns the request of that part.
// It handles the input of the user itself. Each of the following functions passes other messages on to the next one.
func (m *Model) route(msg tea.Msg) ui.Request {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		return m.onResize(msg)
	case tea.KeyPressMsg:
		return m.onInput(ui.Normalize(msg))
	case tea.PasteMsg:
		return m.onInput(msg)
	case keyWaitEnded:
		return m.typeahead.onWaitEnded(msg)
	case enterReleased:
		m.typeahead.onEnterReleased(msg)
	case tea.MouseWheelMsg:
		m.backend.NoteUse()
		m.wheel(msg)
	case tea.MouseClickMsg:
		m.typeahead.drop() // the click may select another target
		m.attend()
		return m.click(msg)
	default:
		return m.routeData(msg)
	}
	return nil
}

// routeData handles the time, and the data of the screens.
func (m *Model) routeData(msg tea.Msg) ui.Request {
	switch msg := msg.(type) {
	case TickMsg:
		return m.onTick(time.Time(msg))
	case SnapshotMsg:
		return m.onSnapshot(msg.Snapshot)
	case backend.StatusMsg:
		return m.onStatus(cluster.Status(msg))
	case EventsMsg:
		m.feed.AddEvents(msg)
		if m.feed.MayLack(msg) {
			m.backend.PollSooner()
		}
		return m.router.refresh()
	case AppsMsg:
		m.feed.Newest().Apps = apps.View(msg)
		return m.router.refresh()
	case backend.RunMsg:
		return m.router.showRun(play.Run(msg))
	case feed.RecordedCharts:
		m.feed.AddRecordedCharts(msg)
		return m.router.refresh()
	case feed.PastMsg:
		return m.playback.OnPast(msg)
	case backend.Streamed:
		if current := msg.Current(); current != nil {
			return deliver{current}
		}
	case contract.Batch, contract.LogLines, contract.Configs, contract.Inspected, contract.Drills, contract.Lags,
		contract.Faults, contract.Replanned:
		return m.router.broadcast(msg)
	case contract.Znodes:
		return m.router.showZnodes(msg)
	default:
		return m.routeChange(msg)
	}
	return nil
}

// routeChange handles the plans, the progress and the results of changes.
func (m *Model) routeChange(msg tea.Msg) ui.Request {
	switch msg := msg.(type) {
	case backend.RestartMsg, backend.LaunchMsg, backend.CopyMsg, backend.SaveMsg, backend.JudgeMsg:
		m.tasks.Progress(msg)
	case backend.SavedMsg:
		m.tasks.Progress(msg)
		return msg.Toast
	case backend.MoveMsg, backend.MoveStepMsg, backend.PlanFoundMsg, backend.WatchEndedMsg:
		return ui.InOrder(m.tasks.Moves().Update(msg), m.router.refresh())
	case contract.Done:
		return ui.InOrder(m.changes.onDone(msg), m.clusters.onDone(msg))
	case checked:
		return m.changes.onChecked(msg)
	case changePlanned:
		return m.changes.onChangePlanned(msg)
	case offersLate:
		return m.changes.onOffersLate(msg)
	case contextChanged:
		return m.lock.onContextChanged()
	case backend.Outdated:
		return m.changes.onOutdated(msg)
	case contract.Planned:
		m.notice = notice{} // removes "Checking the changes."
		return m.changes.onPlanned(msg)
	default:
		return m.routeDialog(msg)
	}
	return nil
}

// routeDialog handles the messages for dialogs and notices. The terminal gets the remaining ones.
func (m *Model) routeDialog(msg tea.Msg) ui.Request {
	switch msg := msg.(type) {
	case ui.Armed:
		m.dialogs.Arm(msg)
	case clusters.Sizes:
		m.clusters.list.Update(msg)
	case clusters.Result:
		return m.dialogs.Answer(msg)
	case choicesMsg:
		m.clusters.setKnown(msg)
		if p, isOpen := m.dialogs.Top().(*palette.Palette); isOpen {
			p.Refresh()
		}
	case terminal.Edited:
		return verbs.AskEdited(*m.feed.Shown(), msg.Produce, nil)
	case backend.Examined:
		m.notice = notice{}
		return msg.Show(m.cfg.Cluster)
	case contract.TopicDefaults, contract.Subjects, contract.SchemaRead, contract.TopicOffers:
		return m.dialogs.Answer(msg)
	case ui.Toast:
		return msg
	default:
		return m.terminal.Update(msg)
	}
	return nil
}

// handle does what a screen, a dialog or a part requests, before the next key arrives.
func (m *Model) handle(requests []ui.Request) tea.Cmd {
	var cmds []tea.Cmd
	for _, r := range requests {
		cmds = append(cmds, m.Do(r))
	}
	return tea.Batch(cmds...)
}

// Do does what a screen, a dialog or a part requests.
func (m *Model) Do(r ui.Request) tea.Cmd {
	if msg := m.playback.Answer(r); msg != nil {
		return func() tea.Msg { return msg }
	}
	switch r := r.(type) {
	case nil:
		return nil
	case tea.Cmd:
		return contained(r)
	case []ui.Request:
		return m.handle(r)
	case quit:
		m.typeahead.drop()
		m.outcome = r.Outcome
		return tea.Quit
	}
	return m.Do(m.dispatch(r))
}

// dispatch sends a request to the part that handles it, and returns the request of that part.
func (m *Model) dispatch(r ui.Request) ui.Request {
	if m.feed.NeedsStart(r) {
		return clusters.AskStart(m.cfg.Cluster)
	}
	switch r := r.(type) {
	case ui.Next:
		return r()
	case deliver:
		return m.route(r.Msg)
	case ui.Open:
		return m.router.openRequested(screens.Place{Screen: r.Screen, Arg: r.Arg})
	case contract.Selection:
		return m.router.send(m.router.here(), r)
	case contract.Redirect:
		return m.router.redirect(screens.Place{Screen: r.Screen, Arg: r.Arg})
	case contract.ShowNode:
		return m.router.openNode(r.Name)
	case contract.ShowMoves:
		return ui.InOrder(m.router.showPlan(r), m.tasks.Moves().Watch())
	case play.Reply:
		return m.router.continueDrill(r)
	case contract.CloseDrill:
		m.feed.CloseDrill()
		return m.router.ShowData()
	case feed.ToPresent:
		return m.playback.LeaveMoment()
	case ui.Back:
		return m.router.back()
	case contract.ShowMoment:
		return ui.InOrder(m.router.open(screens.Place{Screen: contract.OverviewScreen}), m.playback.Look(r.At, r.Steps))
	case ui.Press:
		key, _ := ui.Find(m.router.screen().Keys(), r.Key)
		return key.Press()
	case ui.Ask:
		return m.changes.ask(r.Overlay)
	case ui.Toast:
		if m.lock.hasRefused(r) {
			return m.lock.offer()
		}
		m.notice.show(m.rehearse.offer(r), m.feed.Now())
		if r.Text != "" {
			m.notice.isOfPresent = !m.feed.IsEarlier()
		}
		return nil
	case ui.SaveList:
		return ask.SaveList(r.Table, string(m.router.here().Screen)+".csv")
	case ui.Copy:
		return terminal.Copy(r.Text)
	case contract.ListClusters, clusters.Open, clusters.Connected, clusters.AskConnect:
		return m.serveClusters(r)
	case contract.AskCluster:
		return m.clusters.askNew(r)
	case contract.AskExtent:
		return ui.Ask{Overlay: ask.Extent(*m.feed.Shown(), r)}
	case contract.AskFilter:
		return m.openFilter()
	case recall.Remember:
		return m.inputs.Add(r)
	case contract.EditRecord:
		return m.terminal.Edit(r)
	case contract.SaveRecords:
		return m.tasks.Save(r)
	case contract.ReadFaults:
		return m.backend.ReadFaults(r, m.feed.History(), m.feed.IsRecorded())
	case contract.Mute:
		muted := m.feed.Mute(r)
		return ui.InOrder(m.router.ShowData(), muted, m.backend.SaveMute(r))
	case contract.IfPermitted:
		return m.changes.checkPermission(r)
	case contract.ReadOffers:
		return m.changes.readOffers(r)
	case contract.Preview:
		return m.changes.preview(r)
	case cluster.Order:
		return m.changes.askFault(r)
	case contract.Action:
		return m.changes.confirmProduction(r, func() ui.Request { return m.changes.do(r) })
	}
	return m.backend.Serve(r)
}

// GoTo opens a place.
func (m *Model) GoTo(p screens.Place) tea.Cmd { return m.Do(m.router.open(p)) }

func (m *Model) onResize(size tea.WindowSizeMsg) ui.Request {
	resized := m.terminal.Resize(size)
	m.feed.Shown().Page = max(1, m.terminal.BodyHeight()-ui.Border-1)
	m.feed.Shown().Columns = m.terminal.Width()
	return ui.InOrder(m.router.ShowData(), resized)
}

// attend is called for each key and click.
func (m *Model) attend() {
	m.backend.NoteUse()
	m.notice.acknowledge(m.feed.Now())
	m.changes.awaited = ""
	m.lock.pressed = ""
	m.dialogs.Expect(true)
}

// The time between two ticks: ages on the screen are in seconds, an open fault is timed in tenths.
const (
	slowTick = time.Second
	fastTick = 100 * time.Millisecond
)

func tick(after time.Duration) tea.Cmd {
	return tea.Tick(after, func(at time.Time) tea.Msg { return TickMsg(at) })
}

func (m *Model) onTick(at time.Time) ui.Request {
	m.setTime(at)
	if m.cfg.NewBugs != nil {
		for _, p := range m.cfg.NewBugs() {
			m.showBug(p)
		}
	}
	m.router.watch() // the order of the rows may have changed, and so the rows in view
	return ui.InOrder(m.router.retryBroken(), m.lock.watchContext())
}

func (m *Model) nextTick() tea.Cmd {
	if m.feed.IsCounting() {
		return tick(fastTick)
	}
	return tick(sleep.InStep(slowTick))
}

func (m *Model) setTime(at time.Time) {
	m.feed.SetTime(at)
	m.notice.expire(m.feed.Now())
}

func (m *Model) onSnapshot(s *admin.Snapshot) ui.Request {
	m.setTime(s.At)
	if m.feed.IsPremature(s) {
		return nil
	}
	m.feed.AddSnapshot(s)
	m.changes.refreshFaultQuestion()
	return ui.InOrder(m.router.refresh(), m.tasks.Moves().OnSnapshot(m.feed.Newest().Snapshot), m.playback.ReadCharts())
}

func (m *Model) onStatus(s cluster.Status) ui.Request {
	m.setTime(s.At)
	if m.clusters.isReplaced(&s) { // the console opens again, with new connections and without the data of the deleted cluster
		return quit{Outcome{Context: m.cfg.Cluster, Anew: true}}
	}
	finished := verbs.AnnounceFinished(m.feed.Newest().Status, &s)
	m.feed.AddStatus(&s)
	m.router.watch() // a fault changes what the charts need
	return ui.InOrder(m.router.refresh(), finished)
}
