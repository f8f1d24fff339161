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

// unknownCell keeps the column of a figure that has not been read yet.
var unknownCell = ui.Cell{Text: human.Unknown, Role: themes.Faint, Order: -1}

// stateWidth grows cell by cell with the terminal, so that it displaces no column.
func (s *Screen) stateWidth() int {
	const narrow, wide, growsFrom = 16, 26, 130
	return min(narrow+max(s.data.Columns-growsFrom, 0), wide)
}

// fields returns the columns. The versions only have one while they differ. Texts claim fixed widths, so a fault displaces no column.
func (s *Screen) fields() (all tabular.Fields[contract.Node]) {
	type node = *contract.Node
	add := func(c ui.Column, cell func(node) ui.Cell) { all = append(all, tabular.NewField(c, cell)) }
	addFigure := func(title string, unit tabular.Unit, priority, width int, cell func(node) ui.Cell) {
		add(ui.Column{Title: title, Kind: tabular.Figure, Unit: unit, Priority: priority, Min: width}, cell)
	}
	of := func(l load) func(node) ui.Cell { return func(n node) ui.Cell { return s.loadCell(*n, l) } }

	add(ui.Column{Title: "node", Min: 14}, func(n node) ui.Cell { return ui.Cell{Text: n.Name} })
	if s.hasVersions {
		add(ui.Column{Title: "version"}, func(n node) ui.Cell { return ui.Cell{Text: s.version(*n)} })
	}
	add(ui.Column{Title: "address", Kind: tabular.Name, Priority: 7, Max: 24},
		func(n node) ui.Cell { return ui.Cell{Text: n.Address, Role: themes.Dim} })
	add(ui.Column{Title: "rack", Kind: tabular.Name, Priority: 3, Max: 12},
		func(n node) ui.Cell { return ui.Cell{Text: n.Rack, Role: themes.Dim} })
	add(ui.Column{Title: "state", Kind: tabular.Verdict, Min: s.stateWidth(), Max: s.stateWidth(), Watch: true, Fill: true},
		func(n node) ui.Cell { return ui.Cell{Text: n.State, Role: n.Look} })
	add(ui.Column{Title: "role", Min: len("ZK follower"), Max: len("ZK follower"), Priority: 1, Watch: true}, s.roleCell)
	addFigure("pid", tabular.Count, 9, 0, func(n node) ui.Cell { return countIf(n.PID > 0, n.PID) })
	addFigure("up", tabular.Seconds, 4, 6, func(n node) ui.Cell { return figureIf(n.Up > 0, human.RoughAge(n.Up), n.Up.Seconds()) })
	addFigure("mem", tabular.Bytes, 8, 4, func(n node) ui.Cell { return figureIf(n.RSS > 0, human.Memory(n.RSS), float64(n.RSS)) })
	addFigure("cpu", tabular.Share, 6, 5, func(n node) ui.Cell { return s.cpu.cell(n.PID) })
	addFigure("restarts", tabular.Count, 10, 0, func(n node) ui.Cell { return countIf(n.PID > 0 || n.Restarts > 0, n.Restarts) })
	addFigure("leads", tabular.Count, 1, 0, of(leaders))
	addFigure("replicas", tabular.Count, 3, 0, func(n node) ui.Cell { return countIf(!n.Coordinator, n.Holds) })
	addFigure("writes", tabular.Count, 2, 7, of(writes))
	addFigure("size", tabular.Bytes, 6, 7, of(logBytes))
	addFigure("disk", tabular.Share, 2, 0, of(diskShare))
	add(ui.Column{Title: restartTitle, Kind: tabular.Text, Priority: 5, Max: len(restartTitle)},
		func(n node) ui.Cell { return s.restartCell(*n) })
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
	fields, rows := s.fields(), make([]ui.Row, 0, len(s.nodes))
	for _, n := range s.nodes {
		if s.faulty && n.Look == themes.Text && n.Problem == "" {
			continue
		}
		rows = append(rows, ui.Row{ID: n.Name, Group: titles[s.groupOf(n)], Cells: fields.Cells(&n)})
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

func (s *Screen) roleCell(n *contract.Node) ui.Cell {
	cell := ui.Cell{Text: n.Role, Role: themes.Dim}
	if n.Role == "controller" || n.Role == "leader" {
		cell.Role = themes.Accent
	}
	if n.Coordinator && n.Role != "" && s.data.Snapshot != nil && s.data.Snapshot.Mode != admin.ModeKRaft {
		cell.Text = "ZK " + n.Role // its name suggests a group coordinator
	}
	return cell
}

func figureIf(applies bool, text string, value float64) ui.Cell {
	if !applies {
		return ui.Cell{Order: -1}
	}
	return ui.Cell{Text: text, Order: value}
}

func countIf(applies bool, n int) ui.Cell { return figureIf(applies, fmt.Sprint(n), float64(n)) }

// restarts has the verdict of "kdrill brokers" on a restart of each broker.
type restarts struct {
	of       *admin.Snapshot
	health   string
	mutes    []string
	byBroker map[int32]tabular.Cell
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
	cell := ui.Cell{Text: cmp.Or(conditional.Replace(verdict.Text), human.Unknown), Role: themes.Dim}
	if verdict.Role == themes.Warn || verdict.Role == themes.Bad {
		cell.Role = verdict.Role
	}
	return cell
}
