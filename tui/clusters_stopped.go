package tui

import (
	"slices"

	"kdrill/cluster"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// isStopped reports whether the screens show a local cluster without any process. The status of one whose supervisor only fails to answer
// keeps its pid.
func (f *feed) isStopped() bool {
	s := f.data.Status
	return s != nil && s.Attached == nil && s.Problem != "" && s.PID == 0 && len(s.Nodes) > 0 &&
		!slices.ContainsFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.State != cluster.Stopped })
}

// needsStart reports whether a request is for the nodes of a stopped cluster. Only the start of the whole cluster can work there.
func (f *feed) needsStart(r ui.Request) bool {
	switch r.(type) {
	case cluster.Order, contract.Heal:
		return f.isStopped() && f.data.Access.NoFaults == ""
	}
	return false
}

// stoppedLine replaces the faults in the status line.
func (m *Model) stoppedLine() ui.Line {
	line := ui.Line{}.Gap(1).Text("Cluster " + m.cfg.Cluster + " is down.")
	if m.feed.data.Access.NoFaults != "" || m.dialogs.top() != nil {
		return line
	}
	return ui.Justify(line, ui.Styled(themes.Flash, ui.Keyed(" {U} ")).Text(" starts the cluster "), m.terminal.width)
}

// whyStopped returns the sentence that replaces the Overview of a stopped cluster, which would show an outage. It is empty otherwise.
func (m *Model) whyStopped() string {
	if !m.feed.isStopped() || m.router.here().screen != contract.OverviewScreen {
		return ""
	}
	return "All nodes are stopped. Topics and records stay on disk."
}

// stoppedHints replace the hints of that Overview.
func (m *Model) stoppedHints() []ui.Key {
	return []ui.Key{{Keys: "U", Hint: "start", Not: m.feed.data.Access.NoFaults}, {Keys: "C", Hint: "clusters"}}
}
