package topic

import (
	"cmp"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/admin/columns"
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

// fields returns the columns of the partitions. d may be a prediction, and not the screen's own data.
func (s *Screen) fields(d *contract.Data, t *admin.Topic) tabular.Fields[columns.Partition] {
	type row = columns.Partition
	all := tabular.Fields[row]{columns.PartitionID.In(ui.Column{Min: 2})}
	for i := range s.grid.columns {
		all = append(all, tabular.NewField(s.grid.column(i), func(p *row) ui.Cell { return s.grid.cell(d, t, p.Partition, i) }))
	}

	const name, move, roomForMove = len("x consumer-1"), len("consumer-1 > consumer-2"), 126
	width := max(name, move-max(roomForMove-s.data.Columns, 0)) // it grows cell by cell, so that it displaces no column
	reader := ui.Column{Title: "consumer", Priority: 2, Min: width, Max: width}
	reader.Watch = len(s.laggards()) == 0 // a change from a member to a group is no reassignment
	lag := ui.Column{Title: "lag", Kind: tabular.Figure, Priority: 1, Min: 5}
	if len(s.readers) > 1 {
		lag.Title = "max lag"
		lag.Aliases = "lag"
	}

	lags, members, median := s.lags(), s.membersByPartition(), wording.MedianWrites(t)
	s.showSickReaders(lags, members, width)
	return append(all,
		columns.ISR.In(ui.Column{Priority: 3, Min: 5}).Edited(func(p *row, c *ui.Cell) { *c = isrCell(d, p.Partition, p.Condition) }),
		columns.Watermark.Dropped(7),
		tabular.NewField(ui.Column{Title: "writes", Priority: 5}, func(p *row) ui.Cell { return s.writes.cell(p.Partition, p.Condition) }),
		tabular.NewField(ui.Column{Title: "rate", Kind: tabular.Figure, Priority: 4, Min: 7}, func(p *row) ui.Cell {
			return wording.Rate(p.PerSecond, wording.HotPartition.StandsOut(p.PerSecond, median))
		}),
		tabular.NewField(lag, func(p *row) ui.Cell { return lags[p.ID] }),
		tabular.NewField(reader, func(p *row) ui.Cell { return members[p.ID] }),
		columns.PartitionSize.In(ui.Column{Priority: 6, Min: 6}),
		columns.FirstOffset.Dropped(8), columns.Leader.Dropped(9), columns.LeaderEpoch.Dropped(10), columns.Replicas.Dropped(11),
	)
}

func (s *Screen) rowsOf(fields tabular.Fields[columns.Partition], d *contract.Data, t *admin.Topic) []ui.Row {
	states, isOld := d.Snapshot.States(), d.Stale(d.Snapshot.TopicsAt) > 0
	rows := make([]ui.Row, len(t.Partitions))
	var row columns.Partition
	for i := range t.Partitions {
		p := &t.Partitions[i]
		row = columns.Partition{Partition: p, Condition: states.Of(t, p).Condition}
		rows[i] = ui.Row{ID: strconv.Itoa(int(p.ID)), Old: isOld, Cells: fields.Cells(&row)}
		rows[i].Cells[0].Role = s.roleOf(p, row.Condition)
	}
	return rows
}

// roleOf returns the colour of a partition's number: that of its own state, or of its sick reader.
func (s *Screen) roleOf(p *admin.Partition, condition admin.Condition) themes.Role {
	if role := isrRole(p, condition); role == themes.Bad || s.sick[p.ID].Rank() == 0 {
		return role
	}
	return s.sick[p.ID].Role
}

func (g grid) column(i int) ui.Column {
	c := ui.Column{Title: " replica " + strconv.Itoa(i+1)}
	if g.brokers != nil {
		c.Title = " " + admin.NodeName(g.brokers[i])
	}
	if g.hasWords {
		c.Min = replicaWidth
	}
	return c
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
				lags[p.Partition] = columns.Count(p.Lag, s.groupRole(g, themes.Text))
			}
		}
	}
	return lags
}

// showSickReaders colours the lags that findings concern, and adds the finding to the consumer. If both do not fit, the finding stays.
func (s *Screen) showSickReaders(lags, members map[int32]ui.Cell, width int) {
	for id, reader := range s.sick {
		lag, hasLag := lags[id]
		if !hasLag {
			continue
		}
		lag.Role = reader.Role
		lags[id] = lag

		name := reader.Group
		if name == s.readers[0].ID {
			name = members[id].Text
		}
		text := name + ", " + string(reader.Kind)
		if ui.Width(text) > width {
			text = string(reader.Kind)
		}
		members[id] = ui.Cell{Text: text, Role: reader.Role}
	}
}
