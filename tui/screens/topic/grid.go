package topic

import (
	"cmp"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

const (
	firstReplicaColumn = 1
	replicaWidth       = len("[o catching up]")
	trendWidth         = 10
)

// grid is the arrangement of the replicas in the table of partitions.
type grid struct {
	brokers  []int32 // of the columns; nil if they are too many, so that the columns are the replicas in their order
	columns  int
	hasWords bool // beside the glyphs
}

func gridOf(t *admin.Topic) (g grid) {
	const mostBrokers, mostWithWords = 4, 3 // they fit into the narrowest terminal
	for i := range t.Partitions {
		g.columns = max(g.columns, len(t.Partitions[i].Replicas))
		for _, id := range t.Partitions[i].Replicas {
			if at, isListed := slices.BinarySearch(g.brokers, id); !isListed {
				g.brokers = slices.Insert(g.brokers, at, id)
			}
		}
	}
	if len(g.brokers) > max(g.columns, mostBrokers) {
		return grid{columns: g.columns}
	}
	g.columns = len(g.brokers)
	g.hasWords = g.columns <= mostWithWords
	return g
}

func (g grid) brokersOf(p *admin.Partition) []int32 {
	if g.brokers == nil {
		return p.Replicas
	}
	return g.brokers
}

func (s *Screen) columns() []ui.Column {
	all := []ui.Column{{Title: "#", Kind: tabular.Figure, Min: 2}}
	for i := range s.grid.columns {
		c := ui.Column{Title: " replica " + strconv.Itoa(i+1)}
		if s.grid.brokers != nil {
			c.Title = " " + admin.NodeName(s.grid.brokers[i])
		}
		if s.grid.hasWords {
			c.Min = replicaWidth
		}
		all = append(all, c)
	}
	const name, move, roomForMove = len("x consumer-1"), len("consumer-1 > consumer-2"), 128
	width := max(name, move-max(roomForMove-s.data.Columns, 0)) // it grows cell by cell, so that it displaces no column
	reader := ui.Column{Title: "consumer", Priority: 2, Min: width, Max: width}
	reader.Watch = len(s.laggards()) == 0 // a change from a member to a group is no reassignment
	lag := "lag"
	if len(s.readers) > 1 {
		lag = "max lag"
	}
	return append(all,
		ui.Column{Title: "ISR", Priority: 3, Min: 5},
		ui.Column{Title: "watermark", Kind: tabular.Figure, Priority: 7},
		ui.Column{Title: "writes", Priority: 5},
		ui.Column{Title: "rate", Kind: tabular.Figure, Priority: 4, Min: 7},
		ui.Column{Title: lag, Kind: tabular.Figure, Priority: 1, Min: 5},
		reader,
		ui.Column{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes, Priority: 6, Min: 6},
		ui.Column{Title: "first offset", Aliases: "first", Kind: tabular.Figure, Priority: 8},
		ui.Column{Title: "leader", Priority: 9},
		ui.Column{Title: "epoch", Kind: tabular.Figure, Priority: 10},
		ui.Column{Title: "replicas", Priority: 11},
	)
}

func (s *Screen) rows(d *contract.Data, t *admin.Topic) []ui.Row {
	lags := s.lags()
	members := s.membersByPartition()
	states := d.Snapshot.States()
	median := wording.MedianWrites(t)
	rows := make([]ui.Row, len(t.Partitions))
	for i := range t.Partitions {
		p := &t.Partitions[i]
		condition := states.Of(t, p).Condition
		cells := append(make([]ui.Cell, 0, len(s.partitions.Columns)), number(int64(p.ID), themes.Text))
		for column := range s.grid.columns {
			cells = append(cells, s.grid.cell(d, t, p, column))
		}
		rows[i] = ui.Row{ID: strconv.Itoa(int(p.ID)), Old: d.Stale(d.Snapshot.TopicsAt) > 0, Cells: append(cells,
			isrCell(d, p, condition),
			number(p.End, themes.Text),
			s.writes.cell(p, condition),
			wording.Rate(p.PerSecond, wording.HotPartition.StandsOut(p.PerSecond, median)),
			lags[p.ID],
			members[p.ID],
			ui.Cell{Text: human.Bytes(p.Size), Role: themes.Dim, Order: float64(p.Size)},
			number(p.Start, themes.Dim),
			ui.Cell{Text: admin.NodeName(p.Leader), Role: themes.Dim},
			number(int64(p.LeaderEpoch), themes.Dim),
			ui.Cell{Text: admin.IDs(p.Replicas), Role: themes.Dim},
		)}
	}
	return rows
}

func (g grid) cell(d *contract.Data, t *admin.Topic, p *admin.Partition, column int) ui.Cell {
	brokers := g.brokersOf(p)
	if column >= len(brokers) {
		return ui.Cell{}
	}
	state := d.Replica(t, p, brokers[column])
	label := ""
	switch {
	case g.brokers == nil:
		label = admin.NodeName(brokers[column])
	case g.hasWords:
		label = state.String()
	}
	return ui.Cell{Text: " " + state.Glyph().Text + " " + label + " ", Role: state.Glyph().Role, Order: float64(state)}
}

func number(n int64, role themes.Role) ui.Cell {
	return ui.Cell{Text: human.Count(n), Role: role, Order: float64(n)}
}

// isrCell agrees with the replicas beside it, also while those show a prediction.
func isrCell(d *contract.Data, p *admin.Partition, condition admin.Condition) ui.Cell {
	if d.Predicted != nil {
		isLost := func(id int32) bool { return slices.Contains(d.Predicted.Loss.Brokers, id) }
		if rest := slices.DeleteFunc(slices.Clone(p.ISR), isLost); len(rest) < len(p.ISR) {
			return ui.Cell{Text: cmp.Or(admin.IDs(rest), "none"), Role: themes.Warn}
		}
	}
	return ui.Cell{Text: wording.ISR(p), Role: isrRole(p, condition)}
}

func isrRole(p *admin.Partition, condition admin.Condition) themes.Role {
	switch {
	case condition.Fails():
		return themes.Bad
	case p.UnderReplicated():
		return themes.Warn
	}
	return themes.Text
}

// lags returns the greatest lag of [Screen.countedReaders] by partition.
func (s *Screen) lags() map[int32]ui.Cell {
	lags := map[int32]ui.Cell{}
	for _, g := range s.countedReaders() {
		for _, p := range g.Of(s.name) {
			if old, ok := lags[p.Partition]; !ok || float64(p.Lag) > old.Order {
				lags[p.Partition] = number(p.Lag, s.groupRole(g, themes.Text))
			}
		}
	}
	return lags
}
