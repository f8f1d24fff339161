package tui

import (
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// stoppedLine replaces the faults in the status line.
func (m *Model) stoppedLine() ui.Line {
	line := ui.Line{}.Gap(1).Text("Cluster " + m.cfg.Cluster + " is down.")
	if m.feed.Shown().Access.NoFaults != "" || m.dialogs.Top() != nil {
		return line
	}
	return ui.Justify(line, ui.Styled(themes.Flash, ui.Keyed(" {U} ")).Text(" starts the cluster "), m.terminal.Width())
}

// whyStopped returns the sentence that replaces the Overview of a stopped cluster, which would show an outage. It is empty otherwise.
func (m *Model) whyStopped() string {
	if !m.feed.IsStopped() || m.router.here().Screen != contract.OverviewScreen {
		return ""
	}
	return "All nodes are stopped. Topics and records stay on disk."
}

// stoppedHints replace the hints of that Overview.
func (m *Model) stoppedHints() []ui.Key {
	return []ui.Key{{Keys: "U", Hint: "start", Not: m.feed.Shown().Access.NoFaults}, {Keys: "C", Hint: "clusters"}}
}
