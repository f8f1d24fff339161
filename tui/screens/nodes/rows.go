package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/inspect"
	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

const restartTitle = "safe to restart"

func columns(hasVersions bool) []ui.Column {
	all := []ui.Column{
		{Title: "node", Min: 14},
		{Title: "address", Kind: tabular.Name, Priority: 7, Max: 24},
		{Title: "rack", Kind: tabular.Name, Priority: 3, Max: 12},
		{Title: "state", Kind: tabular.Verdict, Min: 12, Max: 26, Watch: true, Fill: true},
		{Title: "role", Min: 10, Priority: 1, Watch: true},
		{Title: "pid", Kind: tabular.Figure, Priority: 9},
		{Title: "up", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 4, Min: 6},
		{Title: "mem", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 8, Min: 4},
		{Title: "cpu", Kind: tabular.Figure, Unit: tabular.Share, Priority: 6, Min: 4},
		{Title: "restarts", Kind: tabular.Figure, Priority: 10},
		{Title: "leads", Kind: tabular.Figure, Priority: 1},
		{Title: "replicas", Kind: tabular.Figure, Priority: 3},
		{Title: "writes", Kind: tabular.Figure, Priority: 2, Min: 7},
		{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 6, Min: 7},
		{Title: "disk", Kind: tabular.Figure, Unit: tabular.Share, Priority: 2},
		{Title: restartTitle, Kind: tabular.Text, Priority: 5, Max: 24},
	}
	if hasVersions {
		return slices.Insert(all, 1, ui.Column{Title: "version"})
	}
	return all
}

// The groups of nodes, in their order.
const (
	brokersGroup = iota
	quorumGroup
	clientsGroup
	servicesGroup
)

func (s *Screen) groupOf(n contract.Node) int {
	status, isSupervised := s.data.Node(n.Name)
	switch {
	case !n.Coordinator:
		return brokersGroup
	case !isSupervised || status.Role.Member():
		return quorumGroup
	case status.Role == cluster.Measuring:
		return clientsGroup
	}
	return servicesGroup
}

func (s *Screen) fill() {
	titles := [...]string{"Brokers", "Quorum", "Clients", "Services"}
	if s.data.Snapshot != nil && s.data.Snapshot.Mode != admin.ModeKRaft {
		titles[quorumGroup] = "ZooKeeper"
	}
	slices.SortStableFunc(s.nodes, func(a, b contract.Node) int { return s.groupOf(a) - s.groupOf(b) })
	s.findMedians()
	rows := make([]ui.Row, 0, len(s.nodes))
	for _, n := range s.nodes {
		if s.faulty && n.Look == themes.Text && n.Problem == "" {
			continue
		}
		r := ui.Row{ID: n.Name, Group: titles[s.groupOf(n)], Cells: s.cells(n)}
		if s.hasVersions {
			r.Cells = slices.Insert(r.Cells, 1, ui.Cell{Text: s.version(n)})
		}
		rows = append(rows, r)
	}

	s.table.Empty = "No node is known yet."
	if s.faulty {
		s.table.Empty = ui.Keyed("No node has problems. Press {F} to see all.")
	}
	s.table.SetRows(rows, s.data.Now, s.data.Page)
}

// versions returns the releases of Kafka that the brokers run.
func (s *Screen) versions() []string {
	if s.data.Snapshot == nil {
		return nil
	}
	return s.data.Snapshot.Versions()
}

// version prefers the engine of a local node, which also has the third number.
func (s *Screen) version(n contract.Node) string {
	if exact := s.data.Version(n.Name); exact != "" || n.Coordinator || s.data.Snapshot == nil {
		return exact
	}
	return cmp.Or(admin.MustBroker(s.data.Snapshot, n.ID).Version, human.Unknown)
}

func (s *Screen) cells(n contract.Node) []ui.Cell {
	role := themes.Dim
	if n.Role == "controller" || n.Role == "leader" {
		role = themes.Accent
	}
	some := func(shown bool, text string, order float64) ui.Cell {
		if !shown {
			return ui.Cell{Order: -1}
		}
		return ui.Cell{Text: text, Order: order}
	}

	if n.Coordinator && n.Role != "" && s.data.Snapshot != nil && s.data.Snapshot.Mode != admin.ModeKRaft {
		n.Role = "ZK " + n.Role // its name suggests a group coordinator
	}

	broker := !n.Coordinator
	return []ui.Cell{
		{Text: n.Name},
		{Text: n.Address, Role: themes.Dim},
		{Text: n.Rack, Role: themes.Dim},
		{Text: n.State, Role: n.Look},
		{Text: n.Role, Role: role},
		some(n.PID > 0, fmt.Sprint(n.PID), float64(n.PID)),
		some(n.Up > 0, human.Age(n.Up), n.Up.Seconds()),
		some(n.RSS > 0, human.Memory(n.RSS), float64(n.RSS)),
		s.cpu.cell(n.PID),
		some(n.PID > 0 || n.Restarts > 0, fmt.Sprint(n.Restarts), float64(n.Restarts)),
		s.loadCell(n, leaders),
		some(broker, fmt.Sprint(n.Holds), float64(n.Holds)),
		s.loadCell(n, writes),
		s.loadCell(n, logBytes),
		s.loadCell(n, diskShare),
		s.restartCell(n),
	}
}

// restarts has the verdict of "kdrill brokers" on a restart of each broker.
type restarts struct {
	of       *admin.Snapshot
	health   string
	mutes    []string
	byBroker map[int32]inspect.Cell
}

// take judges a new snapshot. That is slow in a large cluster, whose verdicts stay for some seconds unless its health changes.
func (r *restarts) take(s *admin.Snapshot, h health.Health, mutes []string) {
	const largeEvery = 5 * time.Second
	if s == nil || s == r.of && slices.Equal(mutes, r.mutes) {
		return
	}

	health := string(h.Level) + h.Why + s.Problem
	if r.of != nil && s.Large() && health == r.health && slices.Equal(mutes, r.mutes) && s.At.Sub(r.of.At).Abs() < largeEvery {
		return
	}
	*r = restarts{of: s, health: health, mutes: mutes, byBroker: inspect.RestartVerdicts(s, mutes)}
}

// conditional keeps the harm of a restart from reading like the present state.
var conditional = strings.NewReplacer(
	"goes offline", "would go offline", "go offline", "would go offline",
	"refuses writes", "would refuse acks=all", "refuse writes", "would refuse acks=all",
)

func (s *Screen) restartCell(n contract.Node) ui.Cell {
	if status, isSupervised := s.data.Node(n.Name); n.Coordinator || (isSupervised && (status.PID == 0 || status.State == cluster.Paused)) {
		return ui.Cell{}
	}
	verdict := s.restarts.byBroker[n.ID]
	roles := map[inspect.State]themes.Role{inspect.Warn: themes.Warn, inspect.Bad: themes.Bad}
	return ui.Cell{Text: cmp.Or(conditional.Replace(verdict.Text), human.Unknown), Role: cmp.Or(roles[verdict.State], themes.Dim)}
}
