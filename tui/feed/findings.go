package feed

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Mute mutes a finding or unmutes it, and returns the confirmation.
func (f *Feed) Mute(r contract.Mute) ui.Toast {
	keys := slices.DeleteFunc(slices.Clone(f.data.Muted), func(key string) bool { return key == r.Key })
	text := r.Key + " is no longer muted."
	if r.Muted {
		keys, text = append(keys, r.Key), r.Key+ui.Keyed(" is muted for this cluster. {H} shows muted problems.")
	}
	f.Change(func(d *contract.Data) { d.Muted = keys })
	return ui.Toast{Text: text}
}

// The console's own history of each group's lag.
const (
	lagsEvery = 5 * time.Second
	keptLags  = 240 // older ones are thinned out
)

// addLags adds the lags of a snapshot to the history. A lag that stays the same adds nothing.
func addLags(d *contract.Data, s *admin.Snapshot) {
	every := min(time.Duration(len(s.Groups))*50*time.Millisecond+time.Second/2, lagsEvery) // a few groups can show a failover
	for i := range s.Groups {
		g := &s.Groups[i]
		points := d.Lags[g.ID]
		if n := len(points); n > 0 && (points[n-1].Lag == g.Lag || g.At.Sub(points[n-1].At) < every) || n == 0 && g.Lag < 0 {
			continue
		}
		if len(points) == keptLags {
			points = thinOut(points)
		}
		d.Lags[g.ID] = append(points, admin.LagPoint{At: g.At, Lag: g.Lag})
	}
	if len(d.Lags) > 2*len(s.Groups) {
		for id := range d.Lags {
			if _, ok := s.Group(id); !ok {
				delete(d.Lags, id)
				delete(d.EarlierLags, id)
			}
		}
	}
}

// thinOut leaves out every second point of the older half. It returns a copy, because screens hold the old array.
func thinOut(points []admin.LagPoint) []admin.LagPoint {
	thinned := make([]admin.LagPoint, 0, keptLags)
	for i, p := range points {
		if i >= keptLags/2 || i%2 == 0 {
			thinned = append(thinned, p)
		}
	}
	return thinned
}

// addEarlierLags keeps the first lags that Kafka's logs have shown for a group, because they reach back furthest.
func addEarlierLags(d *contract.Data, s *admin.Snapshot) {
	for i := range s.Groups {
		g := &s.Groups[i]
		past := g.History.Past
		if past != nil && len(past.Lags) > 0 && d.EarlierLags[g.ID] == nil && past.Lags[0].At.Before(s.Observed) {
			d.EarlierLags[g.ID] = past.Lags
		}
	}
}
