package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/internal/background"
	"kdrill/internal/sleep"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/clusters"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// Model is the root of the console. It sends each message and each request to the part that handles it.
type Model struct {
	cfg *Config

	// Each part may use those above it. None knows the root: like a screen, it returns requests.
	backend   *backend
	terminal  *terminal
	dialogs   *dialogs
	typeahead *typeahead
	feed      *feed
	layouts   *layouts
	inputs    *inputs
	clusters  *switcher
	tasks     *tasks
	router    *router
	playback  *playback
	changes   *changes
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
	tickMsg     time.Time
	snapshotMsg = SnapshotMsg
	statusMsg   cluster.Status
	eventsMsg   []admin.Event
	appsMsg     apps.View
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
	m := &Model{cfg: &cfg, backend: newBackend(cfg), terminal: newTerminal(cfg), dialogs: newDialogs(), typeahead: &typeahead{}}
	m.feed = newFeed(cfg, m.terminal.width)
	m.layouts = &layouts{store: cfg.Layouts, cluster: cfg.Cluster}
	m.inputs = &inputs{layouts: m.layouts, lists: map[inputKind][]string{}}
	m.clusters = &switcher{backend: m.backend, name: cfg.Cluster, known: cfg.Contexts, read: cfg.ReadContexts, recreated: cfg.Recreated}
	m.clusters.sizeOf = cfg.SizeOnDisk
	m.tasks = &tasks{backend: m.backend, moves: &moves{backend: m.backend, feed: m.feed}}
	m.router = &router{feed: m.feed, layouts: m.layouts, backend: m.backend, kept: map[place]contract.Screen{}}
	m.playback = &playback{feed: m.feed, router: m.router, recording: cfg.Past, isReplay: cfg.Replay}
	m.changes = &changes{
		cfg: m.cfg, backend: m.backend, terminal: m.terminal, dialogs: m.dialogs, feed: m.feed, tasks: m.tasks, router: m.router,
		typeahead: m.typeahead,
	}
	m.rehearse = &rehearsal{cfg: m.cfg, feed: m.feed, clusters: m.clusters, router: m.router}
	m.exit = &exit{cfg: m.cfg, terminal: m.terminal, dialogs: m.dialogs, feed: m.feed, tasks: m.tasks}
	m.commands = &commandLine{
		backend: m.backend, terminal: m.terminal, feed: m.feed, clusters: m.clusters, router: m.router, playback: m.playback,
		changes: m.changes, exit: m.exit, inputs: m.inputs, consoleKeys: m.keys,
	}
	m.goTo(place{screen: contract.OverviewScreen})
	return m
}

// Init implements tea.Model.
func (m *Model) Init() tea.Cmd {
	m.router.watch()
	cmds := []tea.Cmd{tick(0), m.request(m.playback.start()), tea.RequestBackgroundColor, m.terminal.measureGlyphs()}
	m.notice.greet(greeting(m.cfg), m.feed.now)
	return tea.Batch(append(cmds, m.request(m.commands.run(m.cfg.Command)), m.request(m.rehearse.start()))...)
}

// Update implements tea.Model.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	m.last.isCurrent = m.changesNothing(msg)
	return m, m.update(msg)
}

func (m *Model) update(msg tea.Msg) (cmd tea.Cmd) {
	m.dialogs.isRequested = false
	handle := func() {
		cmd = m.request(m.route(msg))
		cmd = tea.Batch(cmd, m.takeQueued())
	}
	if err := background.Contain("a part of the console", handle); err != nil {
		m.typeahead.drop()
		m.last.isCurrent = false
		m.onPanic(msg, err)
	}
	if _, isTick := msg.(tickMsg); isTick { // also after a panic
		return tea.Batch(cmd, m.nextTick())
	}
	return cmd
}

// route sends a message to the part that handles it, and returns the request of that part.
func (m *Model) route(msg tea.Msg) ui.Request {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		return m.onResize(msg)
	case tea.KeyPressMsg, tea.PasteMsg:
		return m.onInput(msg)
	case keyWaitEnded:
		return m.typeahead.onWaitEnded(msg)
	case enterReleased:
		m.typeahead.onEnterReleased(msg)
	case tea.MouseWheelMsg:
		m.backend.noteUse()
		m.wheel(msg)
	case tea.MouseClickMsg:
		m.typeahead.drop() // the click may select another target
		m.attend()
		return m.click(msg)
	case tickMsg:
		return m.onTick(time.Time(msg))
	case snapshotMsg:
		return m.onSnapshot(msg.Snapshot)
	case statusMsg:
		return m.onStatus(cluster.Status(msg))
	case eventsMsg:
		m.feed.addEvents(msg)
		if m.feed.mayLack(msg) {
			m.backend.pollSooner()
		}
		return m.router.refresh()
	case appsMsg:
		m.feed.newest().Apps = apps.View(msg)
		return m.router.refresh()
	case runMsg:
		return m.router.showRun(play.Run(msg))
	case rebuilt:
		m.feed.addRebuilt(msg)
		return m.router.refresh()
	case recordedCharts:
		m.feed.addRecordedCharts(msg)
		return m.router.refresh()
	case pastMsg:
		return m.playback.onPast(msg)
	case ui.Armed:
		m.dialogs.arm(msg)
	case clusters.Sizes:
		m.clusters.list.Update(msg)
	case clusters.Result:
		return m.dialogs.answer(msg)
	case choicesMsg:
		m.clusters.setKnown(msg)
		if p, isOpen := m.dialogs.top().(*palette); isOpen {
			p.made = nil
		}
	case restartMsg, launchMsg, copyMsg, saveMsg, judgeMsg:
		m.tasks.progress(msg)
	case savedMsg:
		m.tasks.saving = ""
		return msg.Toast
	case moveMsg, moveStepMsg, planFoundMsg, watchEndedMsg:
		return ui.InOrder(m.tasks.moves.update(msg), m.router.refresh())
	case contract.Done:
		return ui.InOrder(m.changes.onDone(msg), m.clusters.onDone(msg))
	case checked:
		return m.changes.onChecked(msg)
	case changePlanned:
		return m.changes.onChangePlanned(msg)
	case offersLate:
		return m.changes.onOffersLate(msg)
	case outdated:
		return m.changes.onOutdated(msg)
	case contract.Planned:
		m.notice = notice{} // removes "Checking the changes."
		return m.changes.onPlanned(msg)
	case edited:
		return verbs.AskEdited(m.feed.data, msg.Produce, nil)
	case streamed:
		if msg.ctx.Err() == nil {
			return deliver{msg.Msg}
		}
	case examined:
		m.notice = notice{}
		return msg.show(m.cfg.Cluster)
	case contract.Batch, contract.LogLines, contract.Configs, contract.Inspected, contract.Drills, contract.Lags,
		contract.Faults, contract.Replanned:
		return m.router.broadcast(msg)
	case contract.TopicDefaults, contract.Subjects, contract.SchemaRead:
		return m.dialogs.answer(msg)
	case contract.Znodes:
		return m.router.showZnodes(msg)
	case ui.Toast:
		return msg
	default:
		return m.terminal.update(msg)
	}
	return nil
}

// handle does what a screen, a dialog or a part requests, before the next key arrives.
func (m *Model) handle(requests []ui.Request) tea.Cmd {
	var cmds []tea.Cmd
	for _, r := range requests {
		cmds = append(cmds, m.request(r))
	}
	return tea.Batch(cmds...)
}

func (m *Model) request(r ui.Request) tea.Cmd {
	if msg := m.playback.answer(r); msg != nil {
		return answer(msg)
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
	return m.request(m.dispatch(r))
}

// dispatch sends a request to the part that handles it, and returns the request of that part.
func (m *Model) dispatch(r ui.Request) ui.Request {
	if m.feed.needsStart(r) {
		return clusters.AskStart(m.cfg.Cluster)
	}
	switch r := r.(type) {
	case ui.Next:
		return r()
	case deliver:
		return m.route(r.Msg)
	case ui.Open:
		return m.router.open(m.router.withSelectedTopic(place{r.Screen, r.Arg}))
	case contract.Selection:
		return m.router.send(m.router.here(), r)
	case contract.Redirect:
		return m.router.redirect(place{r.Screen, r.Arg})
	case contract.ShowNode:
		return m.router.openNode(r.Name)
	case contract.ShowMoves:
		return ui.InOrder(m.router.showPlan(r), m.tasks.moves.watch())
	case play.Reply:
		return m.router.continueDrill(r)
	case contract.CloseDrill:
		m.feed.closeDrill()
		return m.router.showData()
	case toPresent:
		return m.playback.leaveMoment()
	case ui.Back:
		return m.router.back()
	case contract.ShowMoment:
		return ui.InOrder(m.router.open(place{screen: contract.OverviewScreen}), m.playback.look(r.At, r.Steps))
	case ui.Press:
		key, _ := ui.Find(m.router.screen().Keys(), r.Key)
		return key.Press()
	case ui.Ask:
		return m.changes.ask(r.Overlay)
	case ui.Toast:
		m.notice.show(m.rehearse.offer(r), m.feed.now)
		return nil
	case ui.Copy:
		return copyText(r.Text)
	case contract.ListClusters, clusters.Open, clusters.Connected, clusters.AskConnect, clusters.Check, clusters.Keep:
		return m.serveClusters(r)
	case contract.AskCluster:
		return m.clusters.askNew(r)
	case contract.AskExtent:
		return ui.Ask{Overlay: ask.Extent(m.feed.data, r)}
	case contract.AskFilter:
		return m.openFilter()
	case rememberInput:
		return m.inputs.remember(r)
	case contract.EditRecord:
		return m.terminal.edit(r)
	case contract.SaveRecords:
		return m.tasks.save(r)
	case contract.ReadFaults:
		return m.backend.readFaults(r, m.feed)
	case contract.Mute:
		muted := m.feed.mute(r)
		return ui.InOrder(m.router.showData(), muted, m.backend.saveMute(r))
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
	return m.backend.serve(r)
}

func (m *Model) goTo(p place) tea.Cmd { return m.request(m.router.open(p)) }

func (m *Model) onResize(size tea.WindowSizeMsg) ui.Request {
	resized := m.terminal.resize(size)
	m.feed.data.Page = max(1, m.terminal.bodyHeight()-ui.Border-1)
	m.feed.data.Columns = m.terminal.width
	return ui.InOrder(m.router.showData(), resized)
}

// attend is called for each key and click.
func (m *Model) attend() {
	m.backend.noteUse()
	m.notice.acknowledge(m.feed.now)
	m.changes.awaited = ""
	m.dialogs.isRequested = true
}

// The time between two ticks: ages on the screen are in seconds, an open fault is timed in tenths.
const (
	slowTick = time.Second
	fastTick = 100 * time.Millisecond
)

func tick(after time.Duration) tea.Cmd {
	return tea.Tick(after, func(at time.Time) tea.Msg { return tickMsg(at) })
}

func (m *Model) onTick(at time.Time) ui.Request {
	m.setTime(at)
	if m.cfg.NewBugs != nil {
		for _, p := range m.cfg.NewBugs() {
			m.showBug(p)
		}
	}
	m.router.watch() // the order of the rows may have changed, and so the rows in view
	return m.router.retryBroken()
}

func (m *Model) nextTick() tea.Cmd {
	if m.feed.recorded() == nil && m.feed.stopwatch.counting(m.feed.data.Now) {
		return tick(fastTick)
	}
	return tick(sleep.InStep(slowTick))
}

func (m *Model) setTime(at time.Time) {
	m.feed.setTime(at)
	m.notice.expire(m.feed.now)
}

func (m *Model) onSnapshot(s *admin.Snapshot) ui.Request {
	m.setTime(s.At)
	if m.feed.isPremature(s) {
		return nil
	}
	m.feed.otherAnswers = s.Problem != "" && m.cfg.OtherAnswers != nil && m.cfg.OtherAnswers()
	m.feed.addSnapshot(s)
	return ui.InOrder(m.router.refresh(), m.tasks.moves.onSnapshot(m.feed.newest().Snapshot), m.playback.catchUp(), m.playback.readCharts())
}

func (m *Model) onStatus(s cluster.Status) ui.Request {
	m.setTime(s.At)
	if m.clusters.isReplaced(&s) { // the console opens again, with new connections and without the data of the deleted cluster
		return quit{Outcome{Context: m.cfg.Cluster, Anew: true}}
	}
	m.feed.addStatus(&s)
	m.router.watch() // a fault changes what the charts need
	return ui.InOrder(m.router.refresh(), m.playback.catchUp())
}
