package coordinators

import (
	"cmp"
	"strings"

	"kdrill/admin"
	"kdrill/admin/values/zkstate"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

var sessionColumns = []ui.Column{
	{Title: "owner", Kind: tabular.Name, Min: 12, Max: 24},
	{Title: "connected to", Min: 14},
	{Title: "timeout", Kind: tabular.Figure},
	{Title: "ephemeral znodes", Kind: tabular.Text, Min: 16, Fill: true},
}

// addSessions lists the sessions if they were just read. Those of the selected node come first: they must move if it fails.
func addSessions(d *panes.Detail, selected admin.Coordinator) {
	sessions := d.Snapshot.Sessions
	if !d.IsTall() || d.Stale(sessions.At) > 0 || sessions.Error != "" {
		return
	}
	var own, others []ui.Row
	for _, s := range sessions.List {
		server := ui.Cell{Text: human.Unknown, Role: themes.Dim}
		switch s.Connected {
		case zkstate.ConnectedYes:
			server.Text = wording.CoordinatorName(d.Data, s.Server)
		case zkstate.ConnectedNo:
			server = ui.Cell{Text: "not connected", Role: themes.Warn}
		}
		timeout := human.Unknown
		if s.Timeout > 0 {
			timeout = human.Seconds(s.Timeout)
		}
		list := &others
		if s.Server == selected.Address && s.Connected == zkstate.ConnectedYes {
			server.Role = themes.Accent
			list = &own
		}
		*list = append(*list, ui.Row{Cells: []ui.Cell{
			{Text: cmp.Or(s.Owner, s.Client, human.Unknown)},
			server,
			{Text: timeout},
			{Text: strings.Join(s.Ephemerals, "  "), Role: themes.Dim},
		}})
	}
	d.Table("Sessions", len(sessions.List), append(own, others...), sessionColumns...)
}
