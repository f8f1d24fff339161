// Package nodes is the list of nodes. It combines what the supervisor and the cluster know about them.
//
// There is one row for each node, and the details of the selected one next to the table or below it.
//
// Like all screens, it runs on the root model's goroutine.
package nodes

import (
	"cmp"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/ask"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/verbs"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// Screen is the list of nodes.
type Screen struct {
	data  contract.Data
	table ui.Table
	nodes []contract.Node
	// faulty shows only nodes with problems.
	faulty bool
	// hasVersions is set while the nodes run several versions of Kafka.
	hasVersions bool
	internal    map[int32]admin.Load // the partitions of internal topics, which the writes leave out
	cpu         cpuMeter
	restarts    restarts
	losses      panes.LossCache
	medians     [loadCount]float64 // of the brokers, -1 unknown
}

var _ interface {
	contract.Screen
	contract.Paned
	contract.Filterable
	contract.Interested
	contract.Selector
	contract.Carrier
	contract.Marker
	contract.Chooser
	contract.Rawer
	contract.Tabular
} = (*Screen)(nil)

// New returns the screen.
func New() *Screen {
	s := &Screen{}
	s.table = ui.NewTable(s.fields().Columns()...)
	s.table.Marks = true
	return s
}

// Interest implements contract.Interested. It needs the sizes and the rates of all topics.
func (s *Screen) Interest() interests.Interest {
	return interests.Interest{LogDirs: true, AllOffsets: true, Versions: true}
}

// Tables implements contract.Tabular.
func (s *Screen) Tables() []*ui.Table { return []*ui.Table{&s.table} }

// Filter implements contract.Filterable.
func (s *Screen) Filter() string { return s.table.Filter() }

// SetFilter implements contract.Filterable.
func (s *Screen) SetFilter(text string) { s.table.SetFilter(text) }

// Unmark implements contract.Marker.
func (s *Screen) Unmark() bool { return s.table.Unmark() }

// Selection implements contract.Selector.
func (s *Screen) Selection() string { return s.table.Selection() }

// Selected implements contract.Carrier.
func (s *Screen) Selected() contract.Selection { return contract.Selection{Node: s.table.Selection()} }

// Select removes the filter and the marks, and moves the cursor to a node. It returns false if there is no such node.
func (s *Screen) Select(node string) bool {
	s.faulty = false
	s.table.SetFilter("")
	s.table.Unmark()
	s.fill()
	s.table.Select(node)
	return s.table.Selection() == node
}

// Update implements contract.Screen.
func (s *Screen) Update(msg any) []ui.Request {
	if chosen, isSelection := msg.(contract.Selection); isSelection {
		s.table.Select(chosen.Node)
	}
	d, ok := msg.(contract.Data)
	if !ok {
		return nil
	}
	if s.data.Snapshot == nil {
		s.table.Renew() // the first snapshot is no change
	}
	isResized := d.Columns != s.data.Columns
	s.data, s.nodes = d, contract.Nodes(d)
	s.cpu.take(d.Status)
	s.restarts.take(d.Snapshot, d.Health, slices.Concat(d.Muted, d.SharedMutes))
	if d.Snapshot != nil {
		s.internal = failover.InternalTotals(d.Snapshot).By
	}
	if isMixed := d.Status != nil && d.Status.HasMixedVersions() || len(s.versions()) > 1; isMixed != s.hasVersions || isResized {
		s.hasVersions = isMixed
		s.table.ChangeColumns(s.fields().Columns())
	}
	s.fill()
	return nil
}

// Chosen implements contract.Chooser.
func (s *Screen) Chosen() []string { return s.table.Chosen() }

// Keys implements contract.Screen. The keys act on the marked nodes, or on the selected one.
func (s *Screen) Keys() []ui.Key {
	node := s.table.Selection()
	log := func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.LogScreen, Arg: node}} }
	keys := verbs.FaultKeys(s.data, node, "", "there is no node yet")
	if s.table.Marked() > 0 {
		keys = verbs.FaultsKeys(s.data, s.table.Chosen())
	}
	chosen := s.table.Chosen()
	one, several := ui.Only(chosen, "node")
	noBrokers := ""
	isChosenVoter := func(n contract.Node) bool { return n.Coordinator && slices.Contains(chosen, n.Name) }
	if len(chosen) == 0 || slices.ContainsFunc(s.nodes, isChosenVoter) {
		noBrokers = "only brokers have replicas"
	}
	writes := cmp.Or(s.data.Access.NoWrites, noBrokers)
	keys = append(append(keys, verbs.BalanceKey(s.data)), verbs.RetireKeys(s.data, chosen...)...)
	keys = append(keys,
		verbs.AddNodeKey(s.data, ""),
		s.openKey(),
		ui.Key{Keys: "l", Does: "show the log of the node", Hint: "log", Not: verbs.NoNode(s.data, node), Act: log},
		ui.Key{
			Keys: "v", Does: "switch to the placement: partitions by broker and rack", Hint: "show replicas",
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.PlacementScreen}} },
		},
		ui.Key{
			Keys: "I", Does: "what if the broker dies, or the marked ones? Nothing is changed", Hint: "preview failure", Not: noBrokers,
			Act: func() []ui.Request {
				return []ui.Request{ui.Open{Screen: contract.PlacementScreen, Arg: strings.Join(chosen, " ")}}
			},
		},
		ask.MarkKey(s.data, one, several),
		ui.Key{
			Keys: "m", Does: "move all replicas away from the broker, or from the marked ones", Task: ui.Changing, Not: writes,
			Act: func() []ui.Request { return verbs.MoveOff(chosen) },
		},
		ui.Key{Keys: "F", Does: "show only nodes with problems, or all", Act: func() []ui.Request {
			s.faulty = !s.faulty
			s.fill()
			return nil
		}},
		ui.Key{
			Keys: "E", Does: "elect the preferred leaders of all partitions", Task: ui.Rehearsing, Hint: "elect preferred",
			Not: s.data.Access.NoWrites,
			Act: func() []ui.Request { return verbs.AskElect(nil) },
		},
		ui.Key{
			Keys: "e", Does: "show and change the configs of the broker", Task: ui.Changing, Hint: "configs",
			Not: cmp.Or(several, notBroker(s.nodes, one)),
			Act: func() []ui.Request { return []ui.Request{ui.Open{Screen: contract.BrokerScreen, Arg: one}} },
		},
		ui.Key{
			Does: "show and change the configs for all brokers", Label: "configs for all brokers", Task: ui.Changing,
			Act: func() []ui.Request {
				return []ui.Request{ui.Open{Screen: contract.BrokerScreen, Arg: kclient.AllBrokers}}
			},
		},
	)
	return s.table.With(slices.Concat(keys, s.repairKeys(one, several), ask.ChangeKeys(s.data, chosen, "there is no node yet")))
}

// openKey opens the page of a broker. Other nodes only have their log, or their row in the quorum.
func (s *Screen) openKey() ui.Key {
	n, exists := s.selected()
	page := ui.Open{Screen: contract.ReplicasScreen, Arg: n.Name}
	key := ui.Key{Keys: "enter", Does: "open the node", Hint: "open", Act: func() []ui.Request { return []ui.Request{page} }}
	switch {
	case !exists:
		key.Not = "no node is selected"
	case n.Coordinator && verbs.NoNode(s.data, n.Name) == "":
		page.Screen = contract.LogScreen
	case n.Coordinator:
		page = ui.Open{Screen: contract.CoordinatorsScreen}
	}
	return key
}

// repairKeys returns the actions for one node that only the menu offers. several is the reason if there is no single node.
func (s *Screen) repairKeys(node, several string) []ui.Key {
	noEmptyStart := ""
	if n, known := s.data.Node(node); !known || n.IsRemote() || !n.Role.Member() {
		noEmptyStart = "only for brokers, controllers and ZooKeeper nodes that kdrill started"
	} else if n.State.Runs() {
		noEmptyStart = node + " is running: stop it first"
	}
	return []ui.Key{
		{
			Does: "move the leaders away from the broker", Task: ui.Changing,
			Not: cmp.Or(s.data.Access.NoWrites, several, notBroker(s.nodes, node)),
			Act: func() []ui.Request {
				i := slices.IndexFunc(s.nodes, func(n contract.Node) bool { return n.Name == node })
				return verbs.AskElectAway(s.nodes[i].ID)
			},
		},
		{
			Does:  "start the node with an empty disk",
			Label: "start with an empty disk", Task: ui.Rehearsing, Not: cmp.Or(s.data.Access.NoFaults, several, noEmptyStart),
			Act: func() []ui.Request {
				return []ui.Request{cluster.Order{Verb: cluster.Start, Nodes: []string{node}, EmptyDisk: true}}
			},
		},
	}
}

// notBroker returns why a node has no configs that brokers report, empty if it has.
func notBroker(nodes []contract.Node, name string) string {
	if slices.ContainsFunc(nodes, func(n contract.Node) bool { return n.Name == name && !n.Coordinator }) {
		return ""
	}
	return "this needs a broker"
}

// Title implements contract.Screen.
func (s *Screen) Title(f contract.Frame) (left, right ui.Line) {
	var rss int64
	for _, n := range s.nodes {
		rss += n.RSS
	}
	if status := s.data.Status; status != nil && status.IsEmbedded() {
		right = right.Dim("kdrill's own brokers")
	} else if versions := s.versions(); len(versions) > 0 {
		right = right.Dim("Kafka ").Text(human.And(versions))
	}
	if rss > 0 {
		right = right.Gap(3 * min(len(right), 1)).Dim("memory ").Text(human.Bytes(rss))
	}
	return s.table.Heading("Nodes"), right
}

// DrawsPanes implements contract.Paned.
func (*Screen) DrawsPanes() {}

// View implements contract.Screen.
func (s *Screen) View(f contract.Frame) string {
	if len(s.nodes) == 0 {
		if f.Snapshot != nil && f.Snapshot.Problem != "" {
			return panes.Notice(f, s, themes.Bad, wording.Trouble(f.Snapshot))
		}
		return panes.Notice(f, s, themes.Dim, "Looking for nodes. They appear here as soon as one of them answers.")
	}
	return panes.List{Pane: panes.MainPane(f, s), Table: &s.table, Detail: s.detail, Reserved: f.Height / 3}.Draw(f)
}

func (s *Screen) selected() (contract.Node, bool) {
	i := slices.IndexFunc(s.nodes, func(n contract.Node) bool { return n.Name == s.table.Selection() })
	if i < 0 {
		return contract.Node{}, false
	}
	return s.nodes[i], true
}

// Raw implements contract.Rawer.
func (s *Screen) Raw() any { return contract.RawNode(s.data, s.table.Selection()) }
