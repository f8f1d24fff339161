package group

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/columns"
	"kdrill/admin/predict"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) fillLag(g *admin.Group) {
	fields, isOld := s.lagFields(g), s.data.StaleGroup(g) > 0
	rows := make([]ui.Row, 0, len(g.Partitions))
	column := func(title string) int {
		return slices.IndexFunc(fields.Columns(), func(c ui.Column) bool { return c.Title == title })
	}
	lag, trend := column("lag"), column("trend")
	var row columns.Commit
	for _, p := range g.WorstFirst() {
		row = columns.Commit{GroupLag: p, Group: g, Now: s.data.Now}
		cells := fields.Cells(&row)
		wording.ColourSick(cells[trend], &cells[0], &cells[lag])
		rows = append(rows, ui.Row{ID: p.At().String(), Old: isOld, Cells: cells})
	}
	s.tables[lagTab].ChangeColumns(fields.Columns())
	s.tables[lagTab].SetRows(rows, s.data.Now, s.data.Page)
}

func (s *Screen) lagFields(g *admin.Group) tabular.Fields[columns.Commit] {
	type row = columns.Commit
	names := wording.MemberNames(g)
	member := columns.CommitMember.In(ui.Column{Kind: tabular.Name, Watch: true, Min: 16, Max: 16, Priority: 4})
	fields := tabular.Fields[row]{
		tabular.NewField(ui.Column{Title: "partition", Kind: tabular.Name, Min: 12, Fill: true}, func(c *row) ui.Cell {
			return ui.Cell{Text: c.At().String(), Role: themes.Strong, Order: float64(position(g, c.GroupLag))}
		}),
		columns.Committed.In(ui.Column{Min: 9, Priority: 3}),
		columns.CommitEnd.In(ui.Column{Min: 7, Priority: 7}),
		columns.CommitLag.In(ui.Column{Min: 7}),
		columns.CommitBehind.In(ui.Column{Min: 6}),
		columns.RetentionLeft.Dropped(2).Edited(s.markRetentionBytes),
		tabular.NewField(ui.Column{Title: "trend", Kind: tabular.Verdict, Min: 22, Max: 22}, func(c *row) ui.Cell {
			return s.data.ProgressIn(g, []admin.GroupLag{*c.GroupLag}, wording.Trend(predict.OutlookOfPartition(g, c.GroupLag)))
		}),
		tabular.NewField(ui.Column{Title: "read rate", Aliases: "rate", Kind: tabular.Figure, Priority: 6}, func(c *row) ui.Cell {
			return ui.Cell{Text: human.Rate(c.PerSecond), Role: themes.Dim, Order: c.PerSecond}
		}),
		tabular.NewField(member.Column, func(c *row) ui.Cell { return memberCell(c, names) }),
	}
	if g.Type == admin.Share {
		fields = append(fields, columns.InFlight.In(ui.Column{Min: 9, Priority: 1}))
	}
	return fields
}

// memberCell has the short name of the member, by which the other tab lists it.
func memberCell(c *columns.Commit, names map[string]string) ui.Cell {
	switch {
	case c.Group.Type == admin.Share && len(c.Group.ReadersOf(c.Topic, c.Partition)) > 1:
		return columns.CommitMember.Cell(c)
	case names[c.Member] == "":
		return ui.Cell{Text: "none", Role: themes.Faint}
	}
	return ui.Cell{Text: names[c.Member], Role: themes.Dim}
}

// markRetentionBytes explains a time that is shorter than retention.ms. A record that has waited 1 h has 2 h left in a topic with
// retention.ms=7d if retention.bytes removes it first.
func (s *Screen) markRetentionBytes(c *columns.Commit, cell *ui.Cell) {
	t, exists := s.data.Snapshot.Topic(c.Topic)
	left := c.DeletedAt.Sub(c.Now)
	if !exists || c.DeletedAt.IsZero() || left <= 0 || t.Retention.Bytes < 0 {
		return
	}
	if t.Retention.Time < 0 || left+c.Delay() < t.Retention.Time-time.Minute {
		cell.Text += " (retention.bytes)"
	}
}

// position returns the index of a partition in the order of names.
func position(g *admin.Group, p *admin.GroupLag) int {
	i, _ := slices.BinarySearchFunc(g.Partitions, p, func(a admin.GroupLag, b *admin.GroupLag) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return i
}
