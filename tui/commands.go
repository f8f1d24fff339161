package tui

import (
	"path"
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/tui/contract"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/widgets/ui"
)

// commandLine has the commands that the user types after a colon. A [palette] reads and completes them.
type commandLine struct {
	backend     *backend
	terminal    *terminal
	feed        *feed
	clusters    *switcher
	router      *router
	playback    *playback
	changes     *changes
	exit        *exit
	inputs      *inputs
	consoleKeys func() []ui.Key
}

// command is one command of the command line.
type command struct {
	names string // separated by spaces; completion uses the first one
	does  string
	args  func() []string // suggestions for the argument, nil if it takes none
	run   func(arg string) ui.Request
}

// all returns the commands, in the order of the suggestions.
func (c *commandLine) all() []command {
	var opening, lists, faults []command
	for i := range screens {
		s := &screens[i]
		opens := command{s.command.names, s.command.does, c.suggest(s.command.args), s.runCommand}
		switch {
		case opens.names == "":
		case s.isList:
			lists = append(lists, opens)
		case s.name == contract.ManageScreen:
			opening = slices.Concat(opening, c.examining(), []command{opens})
		default:
			opening = append(opening, opens)
		}
	}
	for _, f := range fault.Commands() {
		cause := func(arg string) ui.Request { return c.cause(f.Verb, arg) }
		faults = append(faults, command{string(f.Verb), f.Does, c.suggest(nodesAndRoles), cause})
	}
	return slices.Concat(opening, c.others(), lists, faults)
}

// examining returns the commands for a first look at a cluster, which precede those for its administration.
func (c *commandLine) examining() []command {
	demo := func(string) ui.Request { return verbs.DemoKey(c.feed.data).Press() }
	doctor := func(string) ui.Request { return c.backend.examine() }
	return []command{
		{"at", "show the cluster as it was: at 12:04, or at 10m for ten minutes ago", nil, c.playback.lookAt},
		{"demo", "start a small shop with a problem to find, or remove it", nil, demo},
		{"doctor", "find out why the cluster is unreachable, and how to fix it", nil, doctor},
	}
}

func (c *commandLine) others() []command {
	up := func(name string) ui.Request { return contract.AskCluster{Name: name} }
	elect := func(string) ui.Request { return verbs.AskElect(nil) }
	help := func(string) ui.Request { return ui.Ask{Overlay: newHelp(c.router, c.consoleKeys())} }
	leave := func(string) ui.Request { return ui.InOrder(ui.Open{Screen: contract.OverviewScreen}, c.exit.ask()) }
	return []command{
		{"logs log", "the log of a node", c.suggest(nodesAndRoles), c.openLog},
		{"ctx context clusters", "list the clusters, or open one by its name or HOST:PORT", c.clusters.names, c.switchCluster},
		{"up", "start another local cluster, and switch to it", nil, up},
		{"add", "add a node to the local cluster", c.suggest(verbs.AddableRoles), c.addNode},
		{"heal", "undo all faults, or the faults of a node", c.suggest(nodesAndRoles), c.heal},
		{"elect", "elect the preferred leaders of all partitions", nil, elect},
		{"balance", "plan a balance of the brokers, with all topics or some", c.suggest(topicNames), planBalance},
		{"theme", "change the colours, with a preview: a name, or a base16 file", c.terminal.themeNames, c.changeTheme},
		{"save-theme", "keep the present theme for later consoles", nil, c.saveTheme},
		{"help", "help for this screen", nil, help},
		{"quit q", "leave the console", nil, leave},
		{"measure", "measure how faults affect clients of a topic, or stop and see the verdict", c.suggest(topicNames), c.measure},
		{"mark", "record a fault that kdrill did not cause", c.suggest(seenNodes), c.mark},
	}
}

// suggest binds a source of arguments, which may be nil, to the shown data.
func (c *commandLine) suggest(args func(*contract.Data) []string) func() []string {
	if args == nil {
		return nil
	}
	return func() []string { return args(&c.feed.data) }
}

// run runs a line that the user typed.
func (c *commandLine) run(line string) ui.Request {
	word, arg, _ := strings.Cut(strings.TrimSpace(strings.TrimPrefix(line, ":")), " ")
	if word == "" {
		return nil
	}
	for _, o := range c.all() {
		if slices.Contains(strings.Fields(o.names), word) {
			return o.run(strings.TrimSpace(arg))
		}
	}
	return ui.Warning("There is no command or name " + word + ui.Keyed(". Press {:} to see the commands."))
}

func (c *commandLine) cause(verb cluster.Verb, arg string) ui.Request {
	if arg == "" || arg == cluster.ReplicationFlag {
		return ui.Warning("Which node? :" + string(verb) + " broker-1")
	}
	o, err := fault.Parse(verb, strings.Fields(arg))
	if err != nil {
		return ui.Warning(human.Capital(err.Error()) + ".")
	}
	o = fault.Recall(o, c.feed.newest().Status)
	if o.Nodes, err = c.feed.resolve(o.Words); err != nil {
		return ui.Refusal(err.Error())
	}
	if slices.Equal(o.Nodes, o.Words) {
		o.Words = nil
	}
	return o
}

func (c *commandLine) addNode(role string) ui.Request {
	return verbs.AddNodeKey(c.feed.data, role).Press()
}

func (c *commandLine) heal(arg string) ui.Request {
	d := &c.feed.data
	if d.Access.NoFaults != "" && arg == "" && len(d.Apps.Faults) > 0 {
		return c.changes.do(contract.HealClients{})
	}
	if d.Access.NoFaults != "" {
		return ui.RefusalOf("heal", d.Access.NoFaults)
	}
	if words := strings.Fields(arg); fault.AreIDs(words) {
		return c.changes.do(contract.Heal{Nodes: words})
	}
	nodes, err := c.feed.resolve(strings.Fields(arg))
	if err != nil {
		return ui.Refusal(err.Error())
	}
	return c.changes.do(contract.Heal{Nodes: nodes})
}

func (c *commandLine) measure(topic string) ui.Request {
	missing := "name a topic, as in :measure orders"
	if topic != "" {
		missing = ""
		if !slices.Contains(topicNames(&c.feed.data), topic) {
			missing = "there is no topic " + topic
		}
	}
	return verbs.MeasureKey(c.feed.data, topic, missing).Press()
}

func (c *commandLine) mark(arg string) ui.Request {
	node, what, _ := strings.Cut(arg, " ")
	if node == "" || strings.TrimSpace(what) == "" {
		return ui.Warning("Name the node and the fault: :mark broker-1 pulled the plug")
	}
	return c.changes.do(contract.Mark{Node: node, What: strings.TrimSpace(what)})
}

func (c *commandLine) openLog(word string) ui.Request {
	if word == "" {
		return ui.Open{Screen: contract.NodesScreen}
	}
	nodes, err := c.feed.resolve([]string{word})
	if err != nil {
		return ui.Refusal(err.Error())
	}
	if len(nodes) != 1 {
		return ui.Refusal(word + " is not a single node")
	}
	return ui.Open{Screen: contract.LogScreen, Arg: nodes[0]}
}

func showNode(name string) ui.Request { return contract.ShowNode{Name: name} }

func findRecords(filter string) ui.Request {
	if filter == "" {
		return append(contract.Scope{}.Search(), contract.AskFilter{})
	}
	return ui.InOrder(rememberInput{recordFilters, filter}, contract.Scope{Filter: filter}.Search())
}

func openZnode(at string) ui.Request {
	if at != "" {
		at = path.Clean("/" + at)
	}
	return ui.Open{Screen: contract.ZnodesScreen, Arg: at}
}
