package tui

import (
	"slices"
	"strings"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
	"kdrill/tui/backend"
	"kdrill/tui/contract"
	"kdrill/tui/dialogs/palette"
	"kdrill/tui/feed"
	"kdrill/tui/screens"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/terminal"
	"kdrill/tui/widgets/recall"
	"kdrill/tui/widgets/ui"
)

// commandLine has the commands that the user types after a colon. A [palette.Palette] reads and completes them.
type commandLine struct {
	backend     *backend.Backend
	terminal    *terminal.Terminal
	feed        *feed.Feed
	clusters    *switcher
	router      *router
	playback    *feed.Playback
	changes     *changes
	lock        *lock
	exit        *exit
	inputs      *recall.Lists
	consoleKeys func() []ui.Key
}

// Commands returns the commands, in the order of the suggestions.
func (c *commandLine) Commands() []palette.Command {
	var opening, lists, faults []palette.Command
	for i := range screens.All {
		s := &screens.All[i]
		opens := palette.Command{Names: s.Command.Names, Does: s.Command.Does, Args: c.suggest(s.Command.Args), Run: s.RunCommand}
		switch {
		case opens.Names == "":
		case s.IsList:
			lists = append(lists, opens)
		case s.Name == contract.ManageScreen:
			opening = slices.Concat(opening, c.examining(), []palette.Command{opens})
		default:
			opening = append(opening, opens)
		}
	}
	for _, f := range fault.Commands() {
		cause := func(arg string) ui.Request { return c.cause(f.Verb, arg) }
		faults = append(faults, palette.Command{Names: string(f.Verb), Does: f.Does, Args: c.suggest(screens.NodesAndRoles), Run: cause})
	}
	return slices.Concat(opening, c.others(), lists, faults)
}

// examining returns the commands for a first look at a cluster, which precede those for its administration.
func (c *commandLine) examining() []palette.Command {
	demo := func(string) ui.Request { return verbs.DemoKey(*c.feed.Shown()).Press() }
	doctor := func(string) ui.Request { return c.backend.Examine() }
	return []palette.Command{
		{Names: "at", Does: "show the cluster as it was: at 12:04, or at 10m for ten minutes ago", Args: nil, Run: c.playback.LookAt},
		{Names: "demo", Does: "start a small shop with a problem to find, or remove it", Args: nil, Run: demo},
		{Names: "doctor", Does: "find out why the cluster is unreachable, and how to fix it", Args: nil, Run: doctor},
	}
}

func (c *commandLine) others() []palette.Command {
	up := func(name string) ui.Request { return contract.AskCluster{Name: name} }
	elect := func(string) ui.Request { return verbs.AskElect(nil) }
	help := func(string) ui.Request { return c.router.help(c.consoleKeys()) }
	saveTheme := func(string) ui.Request { return c.terminal.SaveTheme() }
	readOnly := func(string) ui.Request { return c.lock.key().Press() }
	leave := func(string) ui.Request { return ui.InOrder(ui.Open{Screen: contract.OverviewScreen}, c.exit.ask()) }
	return []palette.Command{
		{Names: "find search", Does: "search the records of all topics: find ORD-10100", Args: nil, Run: screens.FindRecords},
		{Names: "logs log", Does: "the log of a node", Args: c.suggest(screens.NodesAndRoles), Run: c.openLog},
		{
			Names: "ctx context clusters", Does: "list the clusters, or open one by its name or HOST:PORT", Args: c.clusters.names,
			Run: c.switchCluster,
		},
		{Names: "up", Does: "start another local cluster, and switch to it", Args: nil, Run: up},
		{Names: "add", Does: "add a node to the local cluster", Args: c.suggest(verbs.AddableRoles), Run: c.addNode},
		{Names: "heal", Does: "heal all faults, or the faults of a node", Args: c.suggest(screens.NodesAndRoles), Run: c.heal},
		{Names: "elect", Does: "elect the preferred leaders of all partitions", Args: nil, Run: elect},
		{
			Names: "balance", Does: "plan a balance of the brokers, with all topics or some", Args: c.suggest(screens.TopicNames),
			Run: planBalance,
		},
		{
			Names: "theme", Does: "change the colours, with a preview: a name, or a base16 file", Args: c.terminal.ThemeNames,
			Run: c.changeTheme,
		},
		{Names: "sort", Does: "sort the list by a column; again to reverse the order", Args: c.sortColumns, Run: c.sort},
		{Names: "read-only", Does: "allow changes, or make the cluster read-only again", Args: nil, Run: readOnly},
		{Names: "save-theme", Does: "keep the present theme for later consoles", Args: nil, Run: saveTheme},
		{Names: "help", Does: "help for this screen", Args: nil, Run: help},
		{Names: "quit q", Does: "leave the console", Args: nil, Run: leave},
		{
			Names: "measure", Does: "measure how faults affect clients of a topic, or stop and see the verdict",
			Args: c.suggest(screens.TopicNames), Run: c.measure,
		},
		{Names: "mark", Does: "record a fault that kdrill did not cause", Args: c.suggest(screens.SeenNodes), Run: c.mark},
	}
}

// suggest binds a source of arguments, which may be nil, to the shown data.
func (c *commandLine) suggest(args func(*contract.Data) []string) func() []string {
	if args == nil {
		return nil
	}
	return func() []string { return args(c.feed.Shown()) }
}

// run runs a line that the user typed.
func (c *commandLine) run(line string) ui.Request { return palette.Run(c.Commands(), line) }

// Names implements [palette.Source].
func (c *commandLine) Names() []palette.Names {
	d := c.feed.Shown()
	return []palette.Names{
		{Command: "topic", All: screens.TopicNames(d)},
		{Command: "group", All: screens.GroupNames(d)},
		{Command: "client", All: screens.ClientNames(d)},
		{Command: "node", All: screens.SeenNodes(d)},
		{Command: "ctx", All: c.clusters.names()},
	}
}

// Describe implements [palette.Source].
func (c *commandLine) Describe(command, arg string) string { return c.clusters.where(command, arg) }

// Keys implements [palette.Source].
func (c *commandLine) Keys() []ui.Key { return append(c.router.screen().Keys(), c.consoleKeys()...) }

// KeysOf implements [palette.Source].
func (c *commandLine) KeysOf(screen ui.ScreenName) []ui.Key {
	return c.router.newScreen(screens.Place{Screen: screen}).Keys()
}

func (c *commandLine) cause(verb cluster.Verb, arg string) ui.Request {
	if arg == "" || arg == cluster.ReplicationFlag {
		return ui.Warning("Which node? :" + string(verb) + " broker-1")
	}
	o, err := fault.Parse(verb, strings.Fields(arg))
	if err != nil {
		return ui.Warning(human.Capital(err.Error()) + ".")
	}
	o = fault.Recall(o, c.feed.Newest().Status)
	if o.Nodes, err = c.feed.Resolve(o.Words); err != nil {
		return ui.Refusal(err.Error())
	}
	if slices.Equal(o.Nodes, o.Words) {
		o.Words = nil
	}
	return o
}

func (c *commandLine) addNode(role string) ui.Request {
	return verbs.AddNodeKey(*c.feed.Shown(), role).Press()
}

func (c *commandLine) heal(arg string) ui.Request {
	d := c.feed.Shown()
	if d.Access.NoFaults != "" && arg == "" && len(d.Apps.Faults) > 0 {
		return c.changes.do(contract.HealClients{})
	}
	if d.Access.NoFaults != "" {
		return ui.RefusalOf("heal", d.Access.NoFaults)
	}
	if words := strings.Fields(arg); fault.AreIDs(words) {
		return c.changes.do(contract.Heal{Nodes: words})
	}
	nodes, err := c.feed.Resolve(strings.Fields(arg))
	if err != nil {
		return ui.Refusal(err.Error())
	}
	return c.changes.do(contract.Heal{Nodes: nodes})
}

func (c *commandLine) measure(topic string) ui.Request {
	missing := "name a topic, as in :measure orders"
	if topic != "" {
		missing = ""
		if !slices.Contains(screens.TopicNames(c.feed.Shown()), topic) {
			missing = "there is no topic " + topic
		}
	}
	return verbs.MeasureKey(*c.feed.Shown(), topic, missing).Press()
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
	nodes, err := c.feed.Resolve([]string{word})
	if err != nil {
		return ui.Refusal(err.Error())
	}
	if len(nodes) != 1 {
		return ui.Refusal(word + " is not a single node")
	}
	return ui.Open{Screen: contract.LogScreen, Arg: nodes[0]}
}

// openPalette returns the action of a key that opens the command line with a text.
func (c *commandLine) openPalette(text string) func() []ui.Request {
	return func() []ui.Request {
		p := palette.New(c, text, c.inputs.Earlier(recall.CommandLines, ""))
		return []ui.Request{ui.Ask{Overlay: p}, c.clusters.readAgain()}
	}
}

// sortColumns returns the titles of the columns in the open list.
func (c *commandLine) sortColumns() (titles []string) {
	for _, k := range c.router.screen().Keys() {
		if k.SortsBy != "" {
			titles = append(titles, k.SortsBy)
		}
	}
	return titles
}

// sort runs :sort. Without a column, it lists them.
func (c *commandLine) sort(column string) ui.Request {
	titles := c.sortColumns()
	if len(titles) == 0 {
		return ui.Warning("This screen has no list to sort: open Nodes, Topics or Groups.")
	}
	if column == "" {
		return c.openPalette("sort ")()
	}
	for _, k := range c.router.screen().Keys() {
		if k.SortsBy != "" && (strings.EqualFold(k.SortsBy, column) || strings.EqualFold("by "+k.SortsBy, column)) {
			return k.Press()
		}
	}
	return ui.Warning("There is no column " + column + ". The list has " + human.And(titles) + ".")
}

const themeCommand = "theme "

// changeTheme runs :theme. Without a name, it lists the themes.
func (c *commandLine) changeTheme(name string) ui.Request {
	if name == "" {
		return c.openPalette(themeCommand)()
	}
	return c.terminal.ChooseTheme(name)
}

// Preview implements [palette.Source].
func (c *commandLine) Preview(line string) string {
	name, isTheme := strings.CutPrefix(line, themeCommand)
	if !isTheme {
		name = ""
	}
	return c.terminal.PreviewTheme(name)
}
