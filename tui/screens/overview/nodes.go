package overview

import (
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

func newNodes() list {
	return list{table: ui.NewTable(
		ui.Column{},
		ui.Column{Min: 8, Max: 22},
		ui.Column{Priority: 2}, // role
		ui.Column{Priority: 1}, // leads
		ui.Column{Priority: 6}, // its bar
		ui.Column{Kind: tabular.Figure, Priority: 3, Min: 6}, // rate
		ui.Column{Kind: tabular.Figure, Priority: 4, Min: 6}, // disk
		ui.Column{Priority: 5},                               // up
		ui.Column{Priority: 7, Max: 22},                      // port
	)}
}

func (s *Screen) fillNodes(d contract.Data) {
	nodes := contract.Nodes(d)
	mostLeads := 1
	for _, n := range nodes {
		mostLeads = max(mostLeads, s.leaders[n.ID].now)
	}
	found := d.Findings().ByBroker
	s.nodes.trouble = map[string]themes.Role{}
	s.brokers, s.voters, s.clients = nil, nil, nil
	for _, n := range nodes {
		n = withFinding(n, contract.Worst(found[n.Name]))
		switch status, isSupervised := d.Node(n.Name); {
		case !n.Coordinator:
			s.brokers = append(s.brokers, n)
		case !isSupervised || status.Role.Member():
			s.voters = append(s.voters, n)
		case status.Role == cluster.Measuring || n.Look != themes.Text:
			s.clients = append(s.clients, n)
		}
	}
	var rows []ui.Row
	for _, n := range slices.Concat(s.brokers, s.voters, s.clients) {
		if n.Look == themes.Warn || n.Look == themes.Bad {
			s.nodes.trouble[n.Name] = n.Look
		}
		rows = append(rows, nodeRow(n, s.leaders[n.ID], mostLeads, s.hot.Brokers[n.ID]))
	}
	s.nodes.table.SetRows(rows, d.Now, d.Page)
	s.usage = usage(nodes, d.Snapshot)
}

// withFinding lets a finding replace the state of a node that looks well.
func withFinding(n contract.Node, f *admin.Finding) contract.Node {
	if f != nil && f.Kind != admin.Down && n.Look == themes.Text {
		n.State = string(f.Kind)
		n.Look = severityOf(f).Role
	}
	return n
}

// barWidth is the longest bar, for the broker that leads the most partitions.
const barWidth = 12

func nodeRow(n contract.Node, led leaders, mostLeads int, isHot bool) ui.Row {
	role := themes.Dim
	if n.Role == "controller" || n.Role == "leader" {
		role = themes.Accent
	}
	var up, leads, bar, disk string
	var in ui.Cell
	if n.Up > 0 {
		up = "up " + human.RoughAge(n.Up)
	}
	if !n.Coordinator {
		leads = ui.Spaces(len(human.Count(int64(mostLeads)))-len(human.Count(int64(led.now)))) + led.line().String()
		bar = strings.Repeat(themes.Filled, (led.now*barWidth+mostLeads-1)/mostLeads)
		in = wording.Rate(n.In, isHot)
		disk = human.Bytes(n.LogBytes)
	}
	return ui.Row{ID: n.Name, Cells: []ui.Cell{
		{Text: n.Name},
		{Text: n.State, Role: n.Look},
		{Text: n.Role, Role: role},
		{Text: leads},
		{Text: bar, Role: themes.Dim},
		in,
		{Text: disk, Role: themes.Dim},
		{Text: up, Role: themes.Dim},
		{Text: n.Port(), Role: themes.Dim},
	}}
}

// usage returns how much disk and memory the nodes use.
func usage(nodes []contract.Node, s *admin.Snapshot) (line ui.Line) {
	var disk, memory int64
	more := ""
	for _, n := range nodes {
		memory += n.RSS
		if disk += max(n.LogBytes, 0); n.LogBytes < 0 && !n.Coordinator {
			more = "+"
		}
	}
	name := "disk"
	if s != nil && slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.Storage.Remote }) {
		name = "local disk"
	}
	if disk > 0 {
		line = line.Dim("   " + name + " ").Text(human.Bytes(disk) + more)
	}
	if memory > 0 {
		line = line.Dim("   memory ").Text(human.Bytes(memory))
	}
	return line
}
