package columns

import (
	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Partition is a row of the list of a topic's partitions.
type Partition struct {
	*admin.Partition
	Condition admin.Condition // only the console shows it
}

// The columns of partitions.
var (
	PartitionID = figure(tabular.Figure.Titled("#"), themes.Text, func(p *Partition) int64 { return int64(p.ID) })
	Leader      = tabular.RoleField(tabular.Value.Titled("leader"), themes.Dim,
		func(p *Partition) string { return admin.NodeName(p.Leader) })
	LeaderEpoch = figure(tabular.Figure.Titled("epoch"), themes.Dim, func(p *Partition) int64 { return int64(p.LeaderEpoch) })
	Replicas    = tabular.RoleField(tabular.Value.Titled("replicas"), themes.Dim,
		func(p *Partition) string { return admin.IDs(p.Replicas) })
	ISR         = tabular.RoleField(tabular.Value.Titled("ISR"), themes.Text, func(p *Partition) string { return admin.IDs(p.ISR) })
	FirstOffset = figure(tabular.Figure.Titled("first offset").Aliased("first"), themes.Dim, func(p *Partition) int64 { return p.Start })
	Watermark   = figure(tabular.Figure.Titled("watermark"), themes.Text, func(p *Partition) int64 { return p.End })

	PartitionSize = tabular.NewField(tabular.Column{Title: "size", Kind: tabular.Figure, Unit: tabular.Bytes},
		func(p *Partition) tabular.Cell {
			return tabular.Cell{Text: human.Bytes(p.Size), Role: themes.Dim, Order: float64(p.Size)}
		})
)
