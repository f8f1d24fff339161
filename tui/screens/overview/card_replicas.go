package overview

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// leastReplicaTable is the number of free lines that a card needs for its table. Only an enlarged card has them.
const leastReplicaTable = 4

var replicaColumns = []ui.Column{
	{Title: "partition", Kind: tabular.Name, Min: 12, Max: 40},
	{Title: "this replica"},
	{Title: "leader", Priority: 2},
	{Title: "ISR", Priority: 1},
	{Title: "partition state", Kind: tabular.Verdict, Min: 20, Fill: true},
}

// replicaRows returns the partitions that have a replica on a broker: the worst first, and internal ones last among equals.
func replicaRows(d *contract.Data, broker int32) []ui.Row {
	states := d.Snapshot.States()
	byRank := make([][]ui.Row, 2*len(admin.Conditions))
	for _, t := range d.Snapshot.Topics {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			replica := d.Replica(t, p, broker)
			if replica == contract.NoReplica {
				continue
			}
			state := states.Of(t, p)
			rank := 2 * state.Condition.Rank()
			if t.Internal {
				rank++
			}
			byRank[rank] = append(byRank[rank], replicaRow(t, p, replica, state))
		}
	}
	return slices.Concat(byRank...)
}

func replicaRow(t *admin.Topic, p *admin.Partition, replica contract.ReplicaState, state admin.PartitionState) ui.Row {
	words := state.Condition.Predicate(1)
	if why := state.Why(); why != "" {
		words += ": " + why
	}
	return ui.Row{Cells: []ui.Cell{
		{Text: admin.TopicPartition{Topic: t.Name, Partition: p.ID}.String()},
		{Text: replica.Glyph().Text + " " + replica.String(), Role: replica.Glyph().Role},
		{Text: admin.NodeName(p.Leader)},
		{Text: admin.IDs(p.ISR), Role: themes.Dim},
		{Text: words, Role: failover.ConditionRole(state.Condition)},
	}}
}
