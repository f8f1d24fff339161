package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/cluster/recording"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// reportGap warns if the moment is the last one before a gap. The user gets it for every time within the gap, too.
func (m *Model) reportGap(p recording.Past) tea.Cmd {
	clock := func(at time.Time) string { return m.data.Local(at).Format(time.TimeOnly) }
	isShown := func(at time.Time) bool { return p.At().Sub(at).Abs() <= time.Millisecond } // times of moments are rounded
	if p.Ended && isShown(p.To) {
		return m.toast(ui.Toast{Text: "Nothing was recorded after " + clock(p.To) + ".", Role: themes.Warn})
	}
	for _, gap := range p.Gaps {
		if isShown(gap.From) {
			text := "Nothing was recorded between " + clock(gap.From) + " and " + clock(gap.To) + "."
			return m.toast(ui.Toast{Text: text, Role: themes.Warn})
		}
	}
	return nil
}
