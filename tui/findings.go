package tui

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// Mutes remembers the muted findings of each cluster, also for other consoles and commands.
type Mutes interface {
	Muted(cluster string) []string
	Mute(cluster, key string, muted bool) error
}

// mute mutes a finding or unmutes it.
func (m *Model) mute(r parts.Mute) tea.Cmd {
	keys := slices.DeleteFunc(slices.Clone(m.data.Muted), func(key string) bool { return key == r.Key })
	text := r.Key + " is no longer muted."
	if r.Muted {
		keys, text = append(keys, r.Key), r.Key+" is muted for this cluster. U shows muted findings."
	}
	m.data.Muted, m.newest().Muted = keys, keys
	cmds := []tea.Cmd{m.toScreen(m.data), m.toast(ui.Toast{Text: text})}
	if store, cluster := m.cfg.Mutes, m.cfg.Cluster; store != nil {
		cmds = append(cmds, func() tea.Msg {
			if err := store.Mute(cluster, r.Key, r.Muted); err != nil {
				return ui.Toast{Text: "This lasts only as long as the console: " + err.Error() + ".", Role: themes.Warn}
			}
			return nil
		})
	}
	return tea.Batch(cmds...)
}

// countFindings counts the findings that are not muted.
func (m *Model) countFindings() (urgent, risks int) {
	shown := m.data.Findings().Folded
	for _, f := range shown {
		if f.Urgent {
			urgent++
		}
	}
	return urgent, len(shown) - urgent
}

// readLags reads the recorded lag of a group.
func (m *Model) readLags(r parts.ReadLags) tea.Cmd {
	recording := m.cfg.Past
	if recording == nil {
		return nil
	}
	return func() tea.Msg {
		points, _ := recording.Lags(r.Group, r.From, r.To) // without a recording, the chart has the console's own readings
		return parts.Lags{ReadLags: r, Points: points}
	}
}

// The console's own history of each group's lag.
const (
	lagsEvery = 5 * time.Second
	keptLags  = 240 // older ones are thinned out
)

// addLags adds the lags of a snapshot to the history. A lag that stays the same adds nothing.
func addLags(d *parts.Data, s *admin.Snapshot) {
	every := min(time.Duration(len(s.Groups))*50*time.Millisecond+time.Second/2, lagsEvery) // a few groups can show a failover
	for i := range s.Groups {
		g := &s.Groups[i]
		points := d.Lags[g.ID]
		if n := len(points); n > 0 && (points[n-1].Lag == g.Lag || g.At.Sub(points[n-1].At) < every) || n == 0 && g.Lag < 0 {
			continue
		}
		if len(points) == keptLags { // screens hold the old array
			thinned := make([]admin.LagPoint, 0, keptLags)
			for i, p := range points {
				if i >= keptLags/2 || i%2 == 0 {
					thinned = append(thinned, p)
				}
			}
			points = thinned
		}
		d.Lags[g.ID] = append(points, admin.LagPoint{At: g.At, Lag: g.Lag})
	}
	if len(d.Lags) > 2*len(s.Groups) {
		for id := range d.Lags {
			if _, ok := s.Group(id); !ok {
				delete(d.Lags, id)
			}
		}
	}
}
