package backend

import (
	tea "charm.land/bubbletea/v2"

	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// SaveMute stores a mute for other consoles and commands.
func (b *Backend) SaveMute(r contract.Mute) tea.Cmd {
	if b.with.Mutes == nil {
		return nil
	}
	return func() tea.Msg {
		if err := b.with.Mutes.Mute(b.with.Cluster, r.Key, r.Muted); err != nil {
			return ui.Warning("This lasts only as long as the console: " + err.Error() + ".")
		}
		return nil
	}
}

// readLags reads the recorded lag of a group.
func (b *Backend) readLags(r contract.ReadLags) tea.Cmd {
	if b.with.Archive == nil {
		return nil
	}
	return func() tea.Msg {
		points, _ := b.with.Archive.Lags(r.Group, r.From, r.To) // without a recording, the chart has the console's own readings
		return contract.Lags{ReadLags: r, Points: points}
	}
}
