package coordinators

import (
	"fmt"

	"kdrill/admin/columns"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

func (s *Screen) controllerFields() tabular.Fields[columns.QuorumNode] {
	return tabular.Fields[columns.QuorumNode]{
		columns.QuorumName.In(ui.Column{Min: 14}),
		columns.QuorumAddress.In(ui.Column{Kind: tabular.Name, Priority: 3, Max: 28}),
		columns.QuorumRole.In(ui.Column{Min: 9, Watch: true}),
		columns.LogEnd.In(ui.Column{Min: 8}),
		columns.QuorumLag.In(ui.Column{Min: 6}),
		tabular.NewField(ui.Column{Kind: tabular.Text, Min: 25, Fill: true, Priority: 1}, s.noteCell),
	}
}

func (s *Screen) zooKeeperFields() tabular.Fields[columns.QuorumNode] {
	return tabular.Fields[columns.QuorumNode]{
		columns.QuorumName.In(ui.Column{Min: 13}),
		columns.QuorumAddress.In(ui.Column{Kind: tabular.Name, Priority: 6, Max: 28}),
		columns.QuorumRole.In(ui.Column{Min: 9, Watch: true}),
		columns.Zxid.In(ui.Column{Min: 11, Priority: 1}).Edited(hideUnread),
		columns.Latency.In(ui.Column{Min: 8, Priority: 2}).Edited(addMaxLatency).Edited(hideOld),
		columns.Connections.In(ui.Column{Min: 5, Priority: 3}).Edited(hideOld),
		columns.Queued.In(ui.Column{Min: 6, Priority: 4}).Edited(hideOld),
		columns.Synced.In(ui.Column{Min: 6, Priority: 5}).Edited(hideUnread),
		columns.ZnodeCount.In(ui.Column{Min: 6, Priority: 7}).Edited(hideUnread),
		columns.Watches.In(ui.Column{Min: 7, Priority: 9}).Edited(hideUnread),
		tabular.NewField(ui.Column{Kind: tabular.Text, Fill: true, Priority: 2}, s.noteCell),
	}
}

func (s *Screen) noteCell(n *columns.QuorumNode) ui.Cell {
	return ui.Cell{Text: s.note(*n.Coordinator), Role: themes.Warn}
}

// hideUnread empties the cell of a node that has never answered.
func hideUnread(n *columns.QuorumNode, c *ui.Cell) {
	if n.Answered.IsZero() {
		*c = ui.Cell{}
	}
}

// hideOld also empties the cell of a node that no longer answers. A dead node still has its znodes, but no connections.
func hideOld(n *columns.QuorumNode, c *ui.Cell) {
	if n.Answered.IsZero() || n.Error != "" {
		*c = ui.Cell{}
	}
}

func addMaxLatency(n *columns.QuorumNode, c *ui.Cell) {
	if d := n.Details; n.LatencyAvg >= 0 && d != nil && d.LatencyMax >= 0 {
		c.Text += fmt.Sprintf(", max %.0f", d.LatencyMax)
	}
}
