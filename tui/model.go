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
	lastFault cluster.Order // caused by this console
	actions   []ui.Done     // the action log
	outcome   Outcome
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
	m.screens = map[place]ui.Screen{}
	m.data = ui.Data{Interval: cfg.Interval, Rates: map[string][]float64{}, Access: access(cfg), Page: 15, Flags: cfg.Flags, Services: cfg.Services}
	m.goTo(place{screen: "overview"})
	return m
}

// access returns why changes and faults are disabled.
func access(cfg Config) ui.Access {
	var a ui.Access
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
	cmds := []tea.Cmd{tick(0), m.started()}
	if m.chosen == "" {
		cmds = append(cmds, tea.RequestBackgroundColor)
	}
	m.greet(m.cfg.Notice)
	if m.cfg.Command != "" {
		cmds = append(cmds, m.command(m.cfg.Command))
	}
	return tea.Batch(cmds...)
}

// Update implements tea.Model.
func (m *Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) { return m, m.update(msg) }

func (m *Model) update(msg tea.Msg) tea.Cmd {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height, m.released = msg.Width, msg.Height, false
		m.data.Page, m.data.Columns = max(1, m.bodyHeight()-1), m.width
		return m.toScreen(m.data)
	case tea.BackgroundColorMsg:
		if m.light = !msg.IsDark(); m.chosen == "" {
			m.applyTheme()
		}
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
	case ui.Done:
		return m.onDone(msg)
	case checked:
		return m.onChecked(msg)
	case ui.Planned:
		m.notice = notice{} // removes "Checking the changes."
		return m.handle(msg.Requests(m.data))
	case edited:
		return m.request(ui.AskEdited(m.data, msg.Produce, nil))
	case streamed:
		if msg.ctx.Err() == nil {
			return m.update(msg.Msg)
		}
	case runMsg:
		return m.onRun(msg)
	case examined:
		return m.onExamined(msg)
	case ui.Batch, ui.LogLines, ui.Configs, ui.Inspected, ui.Drills, ui.Faults:
		return m.toScreens(msg)
	case ui.Znodes:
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
	case ui.Back:
		return m.back()
	case ui.Ask:
		return m.dialogs.push(r.Overlay)
	case ui.Toast:
		return m.toast(r)
	case ui.Copy:
		return m.copyText(r.Text)
	case ui.Save:
		return m.backend.save(r)
	case ui.SaveRecords:
		if err := m.tasks.begin(r); err != nil {
			return m.refuse(err.Error())
		}
		return m.backend.saveRecords(r)
	case ui.SaveValue:
		return m.backend.saveValue(r)
	case ui.EditRecord:
		return m.edit(r)
	case ui.Tail:
		return m.backend.tail(r.Name, r.Spec)
	case ui.Untail:
		m.backend.cancel(tailJob(r.Name))
	case ui.ReadLog:
		return m.backend.readLog(r.Node)
	case ui.Unread:
		m.backend.cancel(logJob(r.Node))
	case ui.Browse:
		return m.backend.browseZnodes(r.Spec)
	case ui.Unbrowse:
		m.backend.stopBrowsing()
	case ui.ReadDrills:
		return m.backend.readDrills()
	case ui.ReadFaults:
		return m.readFaults(r)
	case ui.ShowMoment:
		return m.lookInto(r)
	case ui.StopDrill:
		m.backend.cancel(drillTask)
		return m.toast(ui.Toast{Text: "Stopping the drill and healing the cluster."})
	case ui.ReadConfigs:
		return m.backend.readConfigs(r.Topic)
	case ui.Inspect:
		return m.backend.inspect(r)
	case ui.Preview:
		return m.preview(r)
	case cluster.Order:
		return m.askFault(r)
	case ui.Action:
		return m.confirmProduction(r)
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
func harmless(a ui.Action) bool {
	switch a.(type) {
	case ui.Mark, ui.StartProxy, ui.HealClients:
		return true
	}
	return false
}

// confirmProduction asks the user to type the name of a production cluster before a change.
func (m *Model) confirmProduction(a ui.Action) tea.Cmd {
	if !m.cfg.Production || harmless(a) || m.forbidden(a) != "" {
		return m.do(a)
	}
	return m.dialogs.push(&ui.Confirm{
		Title: "Change " + m.cfg.Cluster, Body: []ui.Line{ui.Styled(themes.Bad, "This cluster is in production.")}, Same: m.data.Line(a),
		Type: m.cfg.Cluster, Choices: []ui.Choice{{Name: "Continue", Danger: true, Act: next(func() tea.Cmd { return m.do(a) })}},
	})
}

// forbidden returns why an action is not allowed here, empty if it is.
func (m *Model) forbidden(a ui.Action) string {
	if m.past.shown() {
		return m.data.Access.NoWrites
	}
	switch a.(type) {
	case cluster.Order, ui.Heal:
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
func (m *Model) do(a ui.Action) tea.Cmd {
	if why := m.forbidden(a); why != "" {
		return m.refuse(why)
	}
	if err := m.tasks.begin(a); err != nil {
		return m.refuse(err.Error())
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
func (m *Model) onDone(done ui.Done) tea.Cmd {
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
func (m *Model) onFailed(done ui.Done) tea.Cmd {
	if m.dialogs.top() == nil {
		if form := m.dialogs.formOf(done.Action); form != nil {
			return m.dialogs.push(form.Refuse(done.Err))
		}
		if o, writes := done.Action.(operate.Produce); writes {
			return m.request(ui.AskEdited(m.data, o, done.Err))
		}
	}
	m.backend.refresh()
	return m.toast(ui.Toast{Text: done.Err.Error(), Role: themes.Bad})
}

// resultPager shows a result of several lines.
func resultPager(done ui.Done) *ui.Pager {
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
	if s, ok := m.screen().(ui.Interested); ok {
		interest = s.Interest()
	}
	m.backend.setInterest(interest)
}
