package columns

import (
	"fmt"
	"strconv"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// QuorumNode is a row of the list of ZooKeeper nodes or KRaft controllers.
type QuorumNode struct {
	*admin.Coordinator
	Name   string
	Voters int // in the whole quorum
}

// The columns of both kinds of quorum.
var (
	QuorumName    = tabular.RoleField(tabular.Value.Titled("node"), themes.Strong, func(n *QuorumNode) string { return n.Name })
	QuorumAddress = tabular.RoleField(tabular.Value.Titled("address"), themes.Dim, func(n *QuorumNode) string { return n.Address })
	QuorumRole    = tabular.NewField(tabular.Verdict.Titled("role"), (*QuorumNode).roleCell)
)

// The columns of KRaft controllers.
var (
	LogEnd    = figure(tabular.Figure.Titled("log end").Aliased("end"), themes.Text, func(n *QuorumNode) int64 { return n.Zxid })
	QuorumLag = figure(tabular.Figure.Titled("lag"), themes.Text, func(n *QuorumNode) int64 { return n.Lag })
)

// The columns of ZooKeeper nodes.
var (
	Zxid = tabular.NewField(tabular.Value.Titled("zxid"), func(n *QuorumNode) tabular.Cell {
		return tabular.Cell{Text: FormatZxid(n.Zxid), Order: float64(n.Zxid)}
	})
	Latency     = tabular.NewField(tabular.Figure.Titled("latency ms").Aliased("latency"), (*QuorumNode).latencyCell)
	Connections = figure(tabular.Figure.Titled("conns").Aliased("connections"), themes.Text,
		func(n *QuorumNode) int64 { return int64(n.Connections) })
	Queued     = figure(tabular.Figure.Titled("queued"), themes.Text, func(n *QuorumNode) int64 { return int64(n.Outstanding) })
	Synced     = tabular.NewField(tabular.Figure.Titled("synced"), (*QuorumNode).syncedCell)
	ZnodeCount = figure(tabular.Figure.Titled("znodes"), themes.Text, func(n *QuorumNode) int64 { return int64(n.Znodes) })
	Watches    = figure(tabular.Figure.Titled("watches"), themes.Text, func(n *QuorumNode) int64 {
		if n.Details == nil {
			return -1
		}
		return int64(n.Details.Watches)
	})
)

// FormatZxid returns the id of a transaction as ZooKeeper's tools print it.
func FormatZxid(n int64) string {
	if n < 0 {
		return human.Unknown
	}
	return "0x" + strconv.FormatInt(n, 16)
}

func (n *QuorumNode) roleCell() tabular.Cell {
	switch {
	case n.Role == "leader" || n.Role == "standalone":
		return tabular.Cell{Text: n.Role, Role: themes.Accent}
	case n.Role != "":
		return tabular.Cell{Text: n.Role}
	case n.Untold():
		return tabular.Cell{Text: human.Unknown, Role: themes.Warn}
	case n.Error != "":
		return tabular.Cell{Text: "no reply", Role: themes.Bad}
	}
	return tabular.Cell{Text: "not seen", Role: themes.Dim}
}

func (n *QuorumNode) latencyCell() tabular.Cell {
	if n.LatencyAvg < 0 {
		return tabular.Cell{Text: human.Unknown, Order: n.LatencyAvg}
	}
	return tabular.Cell{Text: strconv.FormatFloat(n.LatencyAvg, 'f', 1, 64), Order: n.LatencyAvg}
}

// syncedCell is empty for a follower, because only the leader counts the followers.
func (n *QuorumNode) syncedCell() tabular.Cell {
	if n.Details == nil || n.Details.Synced < 0 || n.Error != "" {
		return tabular.Cell{}
	}
	cell := tabular.Cell{Text: fmt.Sprintf("%d of %d", n.Details.Synced, n.Voters-1), Order: float64(n.Details.Synced)}
	if n.Details.Synced < n.Voters-1 {
		cell.Role = themes.Warn
	}
	return cell
}
