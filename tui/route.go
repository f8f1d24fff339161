package tui

import (
	"cmp"
	"slices"
	"strconv"

	tea "charm.land/bubbletea/v2"

	"kdrill/tui/actions"
	"kdrill/tui/client"
	"kdrill/tui/clients"
	"kdrill/tui/coordinators"
	"kdrill/tui/drills"
	"kdrill/tui/faults"
	"kdrill/tui/group"
	"kdrill/tui/groups"
	"kdrill/tui/manage"
	"kdrill/tui/nodelog"
	"kdrill/tui/nodes"
	"kdrill/tui/overview"
	"kdrill/tui/parts"
	"kdrill/tui/placement"
	"kdrill/tui/records"
	"kdrill/tui/sessions"
	"kdrill/tui/timeline"
	"kdrill/tui/topic"
	"kdrill/tui/topics"
	"kdrill/tui/ui"
	"kdrill/tui/znodes"
)

// place is a screen and its subject, such as the name of a topic.
type place struct{ screen, arg string }

// tab is a screen that has a tab.
type tab struct{ name, title string }

// key returns the key of the tab at index i: 1 to 9, then 0.
func (tab) key(i int) string { return strconv.Itoa((i + 1) % 10) }

var tabs = []tab{
	{"overview", "Overview"},
	{"nodes", "Nodes"},
	{"topics", "Topics"},
	{"groups", "Groups"},
	{"records", "Records"},
	{"timeline", "Timeline"},
	{parts.CoordinatorsScreen, "ZooKeeper"},
	{"drills", "Drills"},
	{"clients", "Clients"},
	{"manage", "Manage"},
}

// parents are the tabs of the screens that have no tab.
var parents = map[string]string{"topic": "topics", "group": "groups", "log": "nodes", "placement": "nodes", parts.SearchScreen: "records", parts.KeysScreen: "records", "actions": "overview", "drill": "drills", "faults": "timeline", "fault": "timeline", "client": "clients", parts.ZnodesScreen: parts.CoordinatorsScreen, parts.SessionsScreen: parts.CoordinatorsScreen}

// parentOf returns the tab of a screen that has none itself.
func parentOf(screen string) (string, bool) {
	if k, ok := manage.Find(screen); ok {
		return cmp.Or(k.Parent, "manage"), true
	}
	parent, ok := parents[screen]
	return parent, ok
}

// tab returns the name of the tab that a place belongs to.
func (p place) tab() string {
	if parent, ok := parentOf(p.screen); ok {
		return parent
	}
	return p.screen
}

// newScreen returns a new screen for a place, nil if there is no screen of that name.
func (m *Model) newScreen(p place) parts.Screen {
	switch p.screen {
	case "overview":
		return overview.New()
	case "nodes":
		return nodes.New()
	case "placement":
		return placement.New(p.arg)
	case "log":
		return nodelog.New(p.arg)
	case "topics":
		return topics.New()
	case "topic":
		return topic.New(p.arg)
	case "groups":
		return groups.New()
	case "group":
		return group.New(p.arg)
	case "records":
		if p.arg == "" {
			return topics.Pick()
		}
		return records.New(p.arg)
	case parts.SearchScreen:
		return records.NewSearch(p.arg)
	case parts.KeysScreen:
		return records.NewKeys(p.arg)
	case "timeline":
		return timeline.New()
	case parts.CoordinatorsScreen:
		return coordinators.New()
	case parts.ZnodesScreen:
		return znodes.New(p.arg)
	case parts.SessionsScreen:
		return sessions.New()
	case "drills":
		return drills.NewList()
	case "drill":
		return drills.NewRun(p.arg)
	case "faults":
		return faults.NewList()
	case "fault":
		return faults.NewPage(p.arg)
	case "clients":
		return clients.New()
	case "client":
		return client.New(p.arg)
	case "actions":
		return actions.New(m.actions)
	case "manage":
		return manage.NewMenu()
	}
	if k, ok := manage.Find(p.screen); ok {
		return manage.New(k, p.arg)
	}
	return nil
}

// keptScreens is how many screens keep their cursor and filter when the user leaves them.
const keptScreens = 40

// route has the open screen and the history.
type route struct {
	history []place
	at      int // the open place in history
	screens map[place]parts.Screen
	order   []place      // of screens, the most recently opened last
	layout  parts.Layout // of the open screen, as it is remembered
}

func (r *route) here() place { return r.history[r.at] }

func (r *route) screen() parts.Screen { return r.screens[r.here()] }

// load creates the screen of a place if it was not kept. It returns false if there is no such screen.
func (m *Model) load(p place) bool {
	r := &m.route
	if _, ok := r.screens[p]; !ok {
		s := m.newScreen(p)
		if s == nil {
			return false
		}
		m.arrange(p, s)
		r.screens[p] = s
	}
	r.order = append(slices.DeleteFunc(r.order, func(q place) bool { return q == p }), p)
	if len(r.order) > keptScreens {
		delete(r.screens, r.order[0])
		r.order = r.order[1:]
	}
	return true
}

// goTo opens a place. It removes the places after the current one from the history.
func (m *Model) goTo(p place) tea.Cmd {
	if len(m.history) > 0 && p == m.here() {
		return nil
	}
	leave := m.leave()
	if !m.load(p) {
		return m.toast(ui.Toast{Text: "There is no screen " + p.screen + "."})
	}
	if len(m.history) > 0 {
		m.history = m.history[:m.at+1]
	}
	m.history = append(m.history, p)
	m.at = len(m.history) - 1
	return tea.Batch(leave, m.enter())
}

// travel goes back or forward in the history.
func (m *Model) travel(steps int) tea.Cmd {
	if m.at+steps < 0 || m.at+steps >= len(m.history) {
		where := "back"
		if steps > 0 {
			where = "forward"
		}
		return m.toast(ui.Toast{Text: "There is nothing to go " + where + " to."})
	}
	leave := m.leave()
	m.at += steps
	m.load(m.here())
	return tea.Batch(leave, m.enter())
}

// back returns to the previous place, or to the tab of the screen if there is none.
func (m *Model) back() tea.Cmd {
	if m.at > 0 {
		return m.travel(-1)
	}
	if parent, ok := parentOf(m.here().screen); ok {
		return m.goTo(place{screen: parent})
	}
	return nil
}

func (m *Model) leave() tea.Cmd {
	if len(m.history) == 0 {
		return nil
	}
	if v, ok := m.screen().(parts.Visited); ok {
		return m.handle(v.Leave())
	}
	return nil
}

func (m *Model) enter() tea.Cmd {
	if m.study != nil { // only the Overview can show a step
		return tea.Batch(m.endStudy(), m.enter())
	}
	cmds := []tea.Cmd{m.toScreen(m.data)}
	if v, ok := m.screen().(parts.Visited); ok {
		cmds = append(cmds, m.handle(v.Enter()))
	}
	m.watch()
	m.noteLayout()
	return tea.Batch(cmds...)
}
