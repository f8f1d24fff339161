package tui

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/operate"
	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Model is the root of the console. It sends messages to the screens and dialogs, and handles their requests.
type Model struct {
	cfg     Config
	backend *backend
	route
	feed
	terminal
	dialogs   dialogs
	tasks     tasks
	stopwatch stopwatch
	notice    notice
	past      past
	study     *study        // nil unless a step of a fault is shown
	lastFault cluster.Order // caused by this console
	actions   []parts.Done  // the action log
	filters   filters
	outcome   Outcome
	last      lastFrame
}

// Messages from outside the console.
type (
	tickMsg     time.Time
	snapshotMsg struct{ *admin.Snapshot }
	statusMsg   cluster.Status
	eventsMsg   []admin.Event
	appsMsg     apps.View
)

// New returns the console's model, which [Run] shows on a terminal.
func New(cfg Config) *Model {
	if cfg.Interval <= 0 {
		cfg.Interval = time.Second
	}
	m := &Model{cfg: cfg, backend: newBackend(cfg), terminal: newTerminal(cfg)}
	m.screens = map[place]parts.Screen{}
	m.data = parts.Data{Interval: cfg.Interval, Rates: map[string][]float64{}, Access: access(cfg), Page: 15, Flags: cfg.Flags, Services: cfg.Services}
	m.data.Lags = map[string][]admin.LagPoint{}
	m.data.FindingCache = &parts.FindingCache{}
	m.data.Columns = m.width
	m.data.SharedMutes = cfg.SharedMutes
	if cfg.Mutes != nil {
		m.data.Muted = cfg.Mutes.Muted(cfg.Cluster)
	}
	m.goTo(place{screen: "overview"})
	return m
}

// access returns why changes and faults are disabled.
func access(cfg Config) parts.Access {
	var a parts.Access
	switch {
	case cfg.ReadOnly && cfg.Targets:
		a.NoWrites = notStarted
	case cfg.ReadOnly && cfg.Nodes == nil:
		a.NoWrites = cmp.Or(cfg.Why, notStarted)
		a.NoFaults = noSupervisor
	case cfg.ReadOnly:
		a.NoFaults = "the console was started with --read-only"
		a.NoWrites = a.NoFaults
	case cfg.Nodes == nil:
		a.NoFaults = noSupervisor
	}
	return a
}

const (
	notStarted   = "kdrill did not start this cluster: to allow changes, start the console with --read-only=false"
	noSupervisor = "kdrill did not start this cluster, so it cannot cause faults on its nodes"
)

// Init implements tea.Model.
func (m *Model) Init() tea.Cmd {
	m.watch()
	cmds := []tea.Cmd{tick(0), m.started(), tea.RequestBackgroundColor, m.measureGlyphs()}
	m.greet(m.cfg.Notice)
	if m.cfg.Command != "" {
		cmds = append(cmds, m.command(m.cfg.Command))
	}
	return tea.Batch(cmds...)
}

// Update implements tea.Model.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	m.last.isCurrent = m.changesNothing(msg)
	return m, m.update(msg)
}

func (m *Model) update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		resized := m.resize(msg)
		m.data.Page, m.data.Columns = max(1, m.bodyHeight()-ui.Border-1), m.width
		return tea.Batch(m.toScreen(m.data), resized)
	case resizedMsg:
		return m.onResized(msg)
	case tea.CursorPositionMsg:
		return m.onGlyphsMeasured(msg)
	case tea.ModeReportMsg:
		m.onModeReport(msg)
	case tea.BackgroundColorMsg:
		m.light = !msg.IsDark()
		m.applyTheme()
	case tea.ColorProfileMsg:
		m.colours = msg.Profile
		m.applyTheme()
	case tea.KeyPressMsg:
		m.attend()
		return m.press(msg)
	case continuedMsg:
		return m.restoreTerminal()
	case tea.PasteMsg:
		m.dialogs.paste(msg)
	case tea.MouseWheelMsg:
		m.backend.noteUse()
		return m.wheel(msg)
	case tea.MouseClickMsg:
		m.attend()
		return m.click(msg)
	case tickMsg:
		return m.onTick(time.Time(msg))
	case snapshotMsg:
		return m.onSnapshot(msg.Snapshot)
	case statusMsg:
		return m.onStatus(cluster.Status(msg))
	case eventsMsg:
		return m.onEvents(msg)
	case appsMsg:
		m.newest().Apps = apps.View(msg)
		return m.refreshScreen()
	case pastMsg:
		return m.onPast(msg)
	case ui.Armed:
		m.dialogs.arm(msg)
	case choicesMsg:
		return m.onChoices(msg)
	case restartMsg, copyMsg, saveMsg, moveMsg:
		m.tasks.progress(msg)
	case savedMsg:
		m.tasks.saving = ""
		return m.toast(msg.Toast)
	case movedMsg:
		return m.onMoved(msg)
	case parts.Done:
		return m.onDone(msg)
	case checked:
		return m.onChecked(msg)
	case permissionChecked:
		return m.onPermissionChecked(msg)
	case outdated:
		return m.onOutdated(msg)
	case parts.Planned:
		m.notice = notice{} // removes "Checking the changes."
		return m.handle(msg.Requests(m.data))
	case edited:
		return m.request(parts.AskEdited(m.data, msg.Produce, nil))
	case streamed:
		if msg.ctx.Err() == nil {
			return m.update(msg.Msg)
		}
	case runMsg:
		return m.onRun(msg)
	case examined:
		return m.onExamined(msg)
	case parts.Batch, parts.LogLines, parts.Configs, parts.Inspected, parts.Drills, parts.Lags, parts.Faults:
		return m.toScreens(msg)
	case parts.Znodes:
		if m.held == nil {
			return m.toScreens(msg)
		}
		m.heldZnodes = &msg
	case ui.Toast:
		return m.toast(msg)
	}
	return nil
}

// toScreen sends a message to the open screen.
func (m *Model) toScreen(msg tea.Msg) tea.Cmd { return m.handle(m.screen().Update(msg)) }

// toScreens sends an answer to all screens, because the user may have left the one that asked.
func (m *Model) toScreens(msg tea.Msg) tea.Cmd {
	var cmds []tea.Cmd
	for _, p := range m.order {
		cmds = append(cmds, m.handle(m.screens[p].Update(msg)))
	}
	return tea.Batch(cmds...)
}

// handle does what a screen or a dialog requests, before the next key arrives.
func (m *Model) handle(requests []ui.Request) tea.Cmd {
	var cmds []tea.Cmd
	for _, r := range requests {
		cmds = append(cmds, m.request(r))
	}
	return tea.Batch(cmds...)
}

func (m *Model) request(r ui.Request) tea.Cmd {
	if msg := m.answerPast(r); msg != nil {
		return answer(msg)
	}
	switch r := r.(type) {
	case nil:
	case ui.Open:
		return m.goTo(place{r.Screen, r.Arg})
	case parts.ShowNode:
		return openNode(m, r.Name)
	case ui.Press:
		key, _ := ui.Find(m.screen().Keys(), r.Key)
		return m.handle(key.Press())
	case ui.Back:
		return m.back()
	case ui.Ask:
		return m.ask(r.Overlay)
	case ui.Toast:
		return m.toast(r)
	case ui.Copy:
		return m.copyText(r.Text)
	case ui.Save:
		return m.backend.save(r)
	case parts.SaveRecords:
		if err := m.tasks.begin(r); err != nil {
			return m.refuse(err.Error())
		}
		return m.backend.saveRecords(r)
	case parts.SaveValue:
		return m.backend.saveValue(r)
	case parts.EditRecord:
		return m.edit(r)
	case parts.Tail:
		return m.backend.tail(r.Name, r.Spec)
	case parts.AskFilter:
		return m.handle(m.openFilter())
	case parts.Untail:
		m.backend.cancel(tailJob(r.Name))
	case parts.ReadLog:
		return m.backend.readLog(r.Node)
	case parts.Unread:
		m.backend.cancel(logJob(r.Node))
	case parts.Browse:
		return m.backend.browseZnodes(r.Spec)
	case parts.Unbrowse:
		m.backend.stopBrowsing()
	case parts.ReadDrills:
		return m.backend.readDrills()
	case parts.ReadFaults:
		return m.readFaults(r)
	case parts.ReadLags:
		return m.readLags(r)
	case parts.Mute:
		return m.mute(r)
	case parts.ShowMoment:
		return m.lookInto(r)
	case parts.StopDrill:
		m.backend.cancel(drillTask)
		return m.toast(ui.Toast{Text: "Stopping the drill and healing the cluster."})
	case parts.ReadConfigs:
		return m.backend.readConfigs(r.Topic)
	case parts.Inspect:
		return m.backend.inspect(r)
	case parts.IfPermitted:
		return m.checkPermission(r)
	case parts.Preview:
		return m.preview(r)
	case cluster.Order:
		return m.askFault(r)
	case parts.Action:
		return m.confirmProduction(r, func() tea.Cmd { return m.do(r) })
	case next:
		return r()
	case quit:
		m.outcome = r.Outcome
		return tea.Quit
	default:
		return m.toast(ui.Toast{Text: fmt.Sprintf("The console cannot do this: %T.", r), Role: themes.Bad})
	}
	return nil
}

// Requests of the console's own keys and dialogs.
type (
	next func() tea.Cmd // continues in the root model
	quit struct{ Outcome }
)

// harmless reports whether an action changes nothing in the cluster.
func harmless(a parts.Action) bool {
	switch a.(type) {
	case parts.Mark, parts.StartProxy, parts.HealClients:
		return true
	}
	return false
}

// ask opens an overlay, unless it is a question about an action that is not allowed here.
func (m *Model) ask(o ui.Overlay) tea.Cmd {
	if question, ok := o.(*ui.Confirm); ok && len(question.Choices) > 0 {
		if a, ok := question.Choices[0].Act.(parts.Action); ok && m.forbidden(a) != "" {
			return m.refuse(m.forbidden(a))
		}
	}
	return m.dialogs.push(o)
}

// confirmProduction asks the user to type the name of a production cluster before a change, and then calls proceed.
func (m *Model) confirmProduction(a parts.Action, proceed next) tea.Cmd {
	if !m.cfg.Production || harmless(a) || m.forbidden(a) != "" {
		return proceed()
	}
	return m.dialogs.push(&ui.Confirm{
		Title: "Change " + m.cfg.Cluster, Body: []ui.Line{ui.Styled(themes.Bad, "This cluster is in production.")}, Same: m.data.Line(a),
		Type: m.cfg.Cluster, Choices: []ui.Choice{{Name: "Continue", Danger: true, Act: proceed}},
	})
}

// forbidden returns why an action is not allowed here, empty if it is.
func (m *Model) forbidden(a parts.Action) string {
	if m.past.shown() {
		return m.data.Access.NoWrites
	}
	switch a.(type) {
	case cluster.Order, parts.Heal:
		return m.data.Access.NoFaults
	case apps.Fault:
		return m.data.Access.NoClientFaults()
	}
	if harmless(a) {
		return ""
	}
	return m.data.Access.NoWrites
}

// do carries out an action if it is allowed.
func (m *Model) do(a parts.Action) tea.Cmd {
	if why := m.forbidden(a); why != "" {
		return m.refuse(why)
	}
	if err := m.tasks.begin(parts.Unwrap(a)); err != nil {
		return m.refuse(err.Error())
	}
	if _, ok := a.(parts.Demo); ok { // it takes seconds
		return tea.Batch(m.toast(ui.Toast{Text: "Running " + m.data.Line(a) + "."}), m.backend.do(a, m.data.Now))
	}
	if o, ok := a.(cluster.Order); ok {
		m.lastFault = o
	}
	return m.backend.do(a, m.data.Now)
}

func (m *Model) refuse(why string) tea.Cmd {
	return m.toast(ui.Toast{Text: "Not done: " + why + ".", Role: themes.Warn})
}

// onDone adds an action to the action log and shows its result.
func (m *Model) onDone(done parts.Done) tea.Cmd {
	var cmd tea.Cmd
	if first, rest, _ := strings.Cut(done.Result, "\n"); rest != "" {
		cmd = m.dialogs.push(resultPager(done))
		done.Result = first
	}
	m.actions = append(m.actions, done)
	m.tasks.end(done.Action)
	if done.Err != nil {
		return tea.Batch(m.onFailed(done), m.toScreens(done))
	}
	m.backend.refresh()
	toast := ui.Toast{Text: done.Result}
	switch a := done.Action.(type) {
	case operate.CreateTopic:
		here := m.here().screen
		if (here == "topics" || here == "overview") && m.dialogs.top() == nil { // the user may have begun to type something else
			cmd = m.goTo(place{screen: "topic", arg: a.Topic})
			toast.Text += " Press p to write its first record, t to read new ones."
		}
	case operate.MoveReplicas:
		m.tasks.move.throttled = m.tasks.move.throttled || a.Throttle > 0
		cmd = m.follow()
	}
	return tea.Batch(m.toast(toast), cmd, m.toScreens(done))
}

// onFailed shows the error of an action. If the user typed the action into a form or an editor, this opens again with the
// same values.
func (m *Model) onFailed(done parts.Done) tea.Cmd {
	if m.dialogs.top() == nil {
		if form := m.dialogs.formOf(done.Action); form != nil {
			return m.dialogs.push(form.Refuse(done.Err))
		}
		if o, writes := done.Action.(operate.Produce); writes {
			return m.request(parts.AskEdited(m.data, o, done.Err))
		}
	}
	m.backend.refresh()
	return m.toast(ui.Toast{Text: done.Err.Error(), Role: themes.Bad})
}

// resultPager shows a result of several lines.
func resultPager(done parts.Done) *ui.Pager {
	return &ui.Pager{Title: done.Action.Line().String(), Copy: done.Result, Lines: func(int) (all []ui.Line) {
		for line := range strings.Lines(done.Result) {
			all = append(all, ui.Plain(strings.TrimSuffix(line, "\n")))
		}
		return all
	}}
}

// watch tells the observer what the open screen needs.
func (m *Model) watch() {
	interest := admin.Interest{}
	if s, ok := m.screen().(parts.Interested); ok {
		interest = s.Interest()
	}
	m.backend.setInterest(interest)
}
