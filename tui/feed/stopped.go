package feed

import (
	"slices"

	"kdrill/cluster"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// IsStopped reports whether the screens show a local cluster without any process. The status of one whose supervisor only fails to answer
// keeps its pid.
func (f *Feed) IsStopped() bool {
	s := f.data.Status
	return s != nil && s.Attached == nil && s.Problem != "" && s.PID == 0 && len(s.Nodes) > 0 &&
		!slices.ContainsFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.State != cluster.Stopped })
}

// NeedsStart reports whether a request is for the nodes of a stopped cluster. Only the start of the whole cluster can work there.
func (f *Feed) NeedsStart(r ui.Request) bool {
	switch r.(type) {
	case cluster.Order, contract.Heal:
		return f.IsStopped() && f.data.Access.NoFaults == ""
	}
	return false
}
