package tui

import (
	"path"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/sahilm/fuzzy"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/themes"
	"kdrill/tui/manage"
	"kdrill/tui/nodes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// command is one command of the command line.
type command struct {
	names string // separated by spaces; completion uses the first one
	does  string
	args  func(*Model) []string // suggestions for the argument, nil if it takes none
	run   func(m *Model, arg string) tea.Cmd
}

func opens(screen string) func(*Model, string) tea.Cmd {
	return func(m *Model, arg string) tea.Cmd { return m.goTo(place{screen, arg}) }
}

func opensNamed(list, one string) func(*Model, string) tea.Cmd {
	return func(m *Model, arg string) tea.Cmd {
		if arg == "" {
			return m.goTo(place{screen: list})
		}
		return m.goTo(place{one, arg})
	}
}

func causes(verb cluster.Verb) func(*Model, string) tea.Cmd {
	return func(m *Model, arg string) tea.Cmd {
		if arg == "" {
			return m.toast(ui.Toast{Text: "Which node? :" + string(verb) + " broker-1", Role: themes.Warn})
		}
		nodes, extent, err := fault.Of(verb).Read(strings.Fields(arg))
		if err != nil {
			return m.toast(ui.Toast{Text: capital(err.Error()) + ".", Role: themes.Warn})
		}
		o := cluster.Order{Verb: verb, Extent: extent}
		if o.Nodes, err = m.resolve(nodes); err != nil {
			return m.refuse(err.Error())
		}
		if !slices.Equal(o.Nodes, nodes) {
			o.Words = nodes
		}
		return m.askFault(o)
	}
}

// commands returns all commands of the command line.
func commands() []command {
	list := []command{
		{"overview", "nodes, leaders, latest events", nil, opens("overview")},
		{"nodes node", "processes, or one of them", seenNodes, openNode},
		{"placement whatif", "partitions by broker and rack, or what the loss of one would do", lossNames, opens("placement")},
		{"topics topic", "all topics, or one", topicNames, opensNamed("topics", "topic")},
		{"groups group", "all consumer groups, or one", groupNames, opensNamed("groups", "group")},
		{"records tail", "new records of a topic", topicNames, opens("records")},
		{"find search", "search the records of all topics: find ORD-10100", nil, func(m *Model, arg string) tea.Cmd {
			if arg == "" {
				return m.handle(append(parts.Scope{}.Search(), parts.AskFilter{}))
			}
			return tea.Batch(m.rememberFilter(true, arg), m.handle(parts.Scope{Filter: arg}.Search()))
		}},
		{"keys", "count the newest records of a topic by key", topicNames, opens(parts.KeysScreen)},
		{"timeline events", "events of the cluster", nil, opens("timeline")},
		{"zookeeper zk coordinators", "ZooKeeper nodes, or the controllers of KRaft", nil, opens(parts.CoordinatorsScreen)},
		{"znodes znode", "all znodes, or one", znodePaths, openZnode},
		{"sessions", "ZooKeeper sessions and their owners", nil, opens(parts.SessionsScreen)},
		{"faults fault", "what happened, who had to wait, and how long", nil, opensNamed("faults", "fault")},
		{"drills drill", "rehearse failures, and see the results", nil, opensNamed("drills", "drill")},
		{"clients client applications", "applications that use the proxy, or the waits of one", clientNames, opensNamed("clients", "client")},
		{"at", "show the cluster as it was: at 12:04, or at 10m for ten minutes ago", nil, (*Model).lookAt},
		{"demo", "start a small shop with a problem to find, or remove it", nil, func(m *Model, _ string) tea.Cmd { return m.handle(parts.DemoKey(m.data).Press()) }},
		{"doctor", "find out why the cluster is unreachable, and how to fix it", nil, (*Model).examine},
		{"manage admin", "access, brokers, schemas and more", nil, opens("manage")},
		{"actions", "your changes as command lines", nil, opens("actions")},
		{"logs log", "the log of a node", nodesAndRoles, (*Model).openLog},
		{"ctx context", "switch to another cluster", clusterNames, (*Model).changeContext},
		{"heal", "undo all faults, or the faults of a node", nodesAndRoles, (*Model).heal},
		{"elect", "elect the preferred leaders of all partitions", nil, func(m *Model, _ string) tea.Cmd {
			return m.handle(parts.AskElect(nil))
		}},
		{"theme", "change the colours, with a preview: a name, or a base16 file", themeNames, (*Model).changeTheme},
		{"help", "help for this screen", nil, func(m *Model, _ string) tea.Cmd { return m.dialogs.push(m.help()) }},
		{"quit q", "leave the console", nil, func(m *Model, _ string) tea.Cmd {
			m.goTo(place{screen: "overview"})
			return m.handle(m.quit())
		}},
	}
	list = append(list, command{"measure", "measure how faults affect clients of a topic, or stop and see the verdict", topicNames, (*Model).measure})
	list = append(list, command{"mark", "record a fault that kdrill did not cause", seenNodes, func(m *Model, arg string) tea.Cmd {
		node, what, _ := strings.Cut(arg, " ")
		if node == "" || strings.TrimSpace(what) == "" {
			return m.toast(ui.Toast{Text: "Name the node and the fault: :mark broker-1 pulled the plug", Role: themes.Warn})
		}
		return m.do(parts.Mark{Node: node, What: strings.TrimSpace(what)})
	}})
	for _, k := range manage.Kinds {
		if k.Example == "" {
			list = append(list, command{strings.TrimSpace(k.Name + " " + k.Also), k.Does, nil, opens(k.Name)})
		}
	}
	for _, f := range fault.Faults {
		if f.Key != "" || f.KeepsRunning {
			list = append(list, command{string(f.Verb), f.Does, nodesAndRoles, causes(f.Verb)})
		}
	}
	return list
}

func (m *Model) measure(topic string) tea.Cmd {
	missing := "name a topic, as in :measure orders"
	if topic != "" {
		missing = ""
		if !slices.Contains(topicNames(m), topic) {
			missing = "there is no topic " + topic
		}
	}
	key := parts.MeasureKey(m.data, topic, missing)
	return m.handle(key.Press())
}

// openNode opens the list of nodes and selects the named one.
func openNode(m *Model, arg string) tea.Cmd {
	cmd := m.goTo(place{screen: "nodes"})
	if s, ok := m.screen().(*nodes.Screen); ok && arg != "" && !s.Select(arg) {
		return m.toast(ui.Toast{Text: "There is no node " + arg + ".", Role: themes.Warn})
	}
	return cmd
}

func nodeNames(m *Model) []string {
	var names []string
	if m.data.Status != nil {
		for _, n := range m.data.Status.Nodes {
			names = append(names, n.Name)
		}
	}
	return names
}

// seenNodes returns all nodes, also those that kdrill did not start.
func seenNodes(m *Model) (names []string) {
	for _, n := range parts.Nodes(m.data) {
		names = append(names, n.Name)
	}
	return names
}

// lossNames returns the racks and brokers that can die.
func lossNames(m *Model) (names []string) {
	if s := m.data.Snapshot; s != nil {
		for _, rack := range s.Racks() {
			names = append(names, "rack:"+rack.Rack)
		}
		for _, b := range s.Brokers {
			names = append(names, admin.NodeName(b.ID))
		}
	}
	return names
}

func openZnode(m *Model, arg string) tea.Cmd {
	if arg != "" {
		arg = path.Clean("/" + arg)
	}
	return m.goTo(place{parts.ZnodesScreen, arg})
}

// znodePaths returns suggestions; the user can type any other path.
func znodePaths(m *Model) []string {
	s := m.data.Snapshot
	if s == nil {
		return []string{"/"}
	}
	var paths []string
	if !s.Bare {
		for _, at := range []string{"/brokers/ids", "/brokers/topics", "/controller", "/config", "/admin"} {
			paths = append(paths, s.Chroot+at)
		}
	}
	return append(paths, "/", "/zookeeper")
}

func topicNames(m *Model) []string {
	var names []string
	if m.data.Snapshot != nil {
		for i := range m.data.Snapshot.Topics {
			names = append(names, m.data.Snapshot.Topics[i].Name)
		}
	}
	return names
}

func groupNames(m *Model) []string {
	var names []string
	if m.data.Snapshot != nil {
		for i := range m.data.Snapshot.Groups {
			names = append(names, m.data.Snapshot.Groups[i].ID)
		}
	}
	return names
}

func clientNames(m *Model) (names []string) {
	for _, c := range m.data.Apps.Clients {
		names = append(names, c.Name())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// command runs a line that the user typed.
func (m *Model) command(line string) tea.Cmd {
	word, arg, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(line, ":")), " ")
	if word == "" {
		return nil
	}
	for _, o := range commands() {
		if slices.Contains(strings.Fields(o.names), word) {
			return o.run(m, strings.TrimSpace(arg))
		}
	}
	return m.toast(ui.Toast{Text: "There is no command or name " + word + ". Press : to see the commands.", Role: themes.Warn})
}

// palette is the command line with its suggestions.
type palette struct {
	m     *Model
	input ui.Input
	at    int
	of    string // the text that the suggestions are for
	made  []suggestion
}

// openPalette returns the action of a key that opens the command line with a text.
func (m *Model) openPalette(text string) func() []ui.Request {
	return func() []ui.Request {
		return []ui.Request{ui.Ask{Overlay: &palette{m: m, input: ui.NewInput(text)}}, next(m.readChoices)}
	}
}

// suggestion completes the text of the command line.
type suggestion struct {
	text, does string
	line       string // the command that it runs
	action     next   // replaces the command; nil for none
}

const mostSuggestions = 8

// suggestions returns commands for the typed text, then topics, groups, nodes and clusters with such a name.
func (p *palette) suggestions() []suggestion {
	value := p.input.Value()
	if p.made != nil && p.of == value {
		return p.made
	}
	list := []suggestion{}
	word, arg, has := strings.Cut(value, " ")
	known := false
	for _, o := range commands() {
		names := strings.Fields(o.names)
		if !has {
			if slices.ContainsFunc(names, func(n string) bool { return strings.HasPrefix(n, word) }) {
				list = append(list, suggestion{text: names[0], does: o.does, line: names[0]})
			}
			continue
		}
		if !slices.Contains(names, word) {
			continue
		}
		if known = true; o.args == nil {
			continue
		}
		for _, a := range closest(arg, o.args(p.m)) {
			list = append(list, suggestion{text: word + " " + a, does: p.m.where(word, a), line: word + " " + a})
		}
	}
	if !known && strings.TrimSpace(value) != "" {
		list = append(list, p.m.namesAndActions(value)...)
	}
	p.of, p.made = value, list
	return list
}

// jumps returns the places whose names match the typed text, the best match first.
func (m *Model) jumps(typed string) (list []suggestion) {
	var names []string
	var words []string // the commands that open them
	for _, kind := range []struct {
		word string
		all  []string
	}{{"topic", topicNames(m)}, {"group", groupNames(m)}, {"client", clientNames(m)}, {"node", seenNodes(m)}, {"ctx", clusterNames(m)}} {
		names = append(names, kind.all...)
		for range kind.all {
			words = append(words, kind.word)
		}
	}
	for _, at := range nearest(typed, names) {
		does := words[at]
		if does == "ctx" {
			does = "cluster  " + m.where("ctx", names[at])
		}
		list = append(list, suggestion{text: names[at], does: does, line: words[at] + " " + names[at]})
	}
	return list
}

// mostNames limits the number of suggested names.
const mostNames = 200

// closest returns the names that contain the typed letters in this order.
func closest(typed string, names []string) (all []string) {
	if strings.TrimSpace(typed) == "" {
		return names[:min(len(names), mostNames)]
	}
	for _, at := range nearest(typed, names) {
		all = append(all, names[at])
	}
	return all
}

// nearest returns the indices of these names. Names that contain the text in one piece come first, the shortest of them before the others.
func nearest(typed string, names []string) (all []int) {
	typed = strings.ToLower(strings.TrimSpace(typed))
	found := fuzzy.FindNoSort(typed, names)
	apart := func(m fuzzy.Match) int {
		if strings.Contains(strings.ToLower(m.Str), typed) {
			return len(m.Str)
		}
		return 1<<20 - m.Score
	}
	slices.SortStableFunc(found, func(a, b fuzzy.Match) int { return apart(a) - apart(b) })
	for _, m := range found[:min(len(found), mostNames)] {
		all = append(all, m.Index)
	}
	return all
}

// Press implements ui.Overlay.
func (p *palette) Press(k tea.KeyPressMsg) (bool, []ui.Request) {
	done, requests := p.press(k)
	p.previewTheme(done)
	return done, requests
}

func (p *palette) press(k tea.KeyPressMsg) (bool, []ui.Request) {
	list := p.suggestions()
	switch k.String() {
	case "esc":
		return true, nil
	case "tab":
		if len(list) > 0 {
			text := list[min(p.at, len(list)-1)].line
			if !strings.Contains(text, " ") {
				text += " "
			}
			p.input, p.at = ui.NewInput(text), 0
		}
		return false, nil
	case "down", "ctrl+n":
		p.at = min(p.at+1, max(len(list)-1, 0))
		return false, nil
	case "up", "ctrl+p":
		p.at = max(p.at-1, 0)
		return false, nil
	case "enter":
		return true, []ui.Request{next(func() tea.Cmd { return p.run(list) })}
	}
	if p.input.Key(k) {
		p.at = 0
	}
	return false, nil
}

// line returns the command that enter runs: the typed text, or a suggestion.
func (p *palette) line(list []suggestion) string {
	typed := strings.TrimSpace(p.input.Value())
	if typed == "" && p.at == 0 {
		return ""
	}
	for _, o := range commands() {
		if p.at == 0 && slices.Contains(strings.Fields(o.names), typed) {
			return typed
		}
	}
	if len(list) == 0 || p.at == 0 && strings.Contains(typed, " /") { // a typed path needs no completion
		return typed
	}
	exact := slices.ContainsFunc(list, func(s suggestion) bool { return s.line == typed })
	_, arg, _ := strings.Cut(typed, " ")
	isComplete := exact || admin.IsRole(arg) // a similar role is another node
	if isComplete && p.at == 0 {
		return typed
	}
	return list[min(p.at, len(list)-1)].line
}

// Update implements ui.Updater.
func (p *palette) Update(msg tea.Msg) {
	if paste, ok := msg.(tea.PasteMsg); ok {
		p.input.Paste(paste.Content)
	}
}

// Box implements ui.Overlay.
func (p *palette) Box(f ui.Area) ui.Box {
	list := p.suggestions()
	from := max(0, min(p.at-mostSuggestions+1, len(list)-mostSuggestions))
	shown := list[from:min(from+mostSuggestions, len(list))]
	column := 24 // of the descriptions; it moves for longer names
	for _, s := range shown {
		column = max(column, min(ui.Width(s.text), f.Width/2))
	}
	var lines []ui.Line
	for i, s := range shown {
		line := ui.Line{}.Gap(1)
		name := ui.Clean(s.text)
		if name = ui.Cut(name, f.Width-4, true); ui.Width(name) < column {
			name = ui.Fit(name, column, false)
		}
		if from+i == p.at {
			line = line.Add(themes.Accent, "> ").Strong(name)
		} else {
			line = line.Gap(2).Text(name)
		}
		lines = append(lines, line.Dim("  "+s.does))
	}
	if theme := p.m.previewed; theme != nil && p.at-from < len(lines) {
		lines[p.at-from] = lines[p.at-from].Dim(ui.Clean(theme.Description()))
	}
	line := ui.Line{}.Gap(1).Add(themes.Accent, ":")
	lines = append(lines, append(line, p.input.Line(themes.Text, max(10, f.Width-30), true)...))
	return ui.Box{Lines: lines, Bottom: true}
}

// Keys implements ui.Overlay.
func (p *palette) Keys() []ui.Key { return nil }

func (m *Model) heal(arg string) tea.Cmd {
	if m.data.Access.NoFaults != "" && arg == "" && len(m.data.Apps.Faults) > 0 {
		return m.do(parts.HealClients{})
	}
	if m.data.Access.NoFaults != "" {
		return m.toast(ui.Toast{Text: "heal: " + m.data.Access.NoFaults, Role: themes.Warn})
	}
	nodes, err := m.resolve(strings.Fields(arg))
	if err != nil {
		return m.refuse(err.Error())
	}
	return m.do(parts.Heal{Nodes: nodes})
}
