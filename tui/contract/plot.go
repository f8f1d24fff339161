package contract

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// MarkFaults adds the faults to the axis of a chart. Each name goes to the right of its mark, or else to the left. A name that would
// hide an earlier mark is left out.
func (d *Data) MarkFaults(axis *ui.Axis) {
	const gap = 5 // for the earlier mark, and the space after it
	var faults []*admin.Event
	for i := range d.Events {
		if e := &d.Events[i]; e.Kind == admin.KindFault && !e.At.Before(axis.From) {
			faults = append(faults, e)
		}
	}

	cellOf := func(e *admin.Event) int { return ui.CellOf(e.At, axis.From, axis.To, axis.Cells) }
	for i, e := range slices.Backward(faults) {
		verb := strings.TrimSuffix(e.New, "-replication")
		name := verb + " " + cmp.Or(e.AllNodes, e.Subject)
		labels := []string{themes.Pointer + name}
		if i == 0 || cellOf(e)-cellOf(faults[i-1]) >= ui.Width(name)+gap {
			labels = append(labels, name+themes.Pointer)
		}
		axis.Mark(e.At, themes.Bad, append(labels, themes.Pointer+verb, themes.Pointer)...)
	}
}

// WithTimes returns the rates whose times are known, and these times.
func (d *Data) WithTimes(rates []float64) ([]float64, []time.Time) {
	n := min(len(rates), len(d.RateTimes))
	return rates[len(rates)-n:], d.RateTimes[len(d.RateTimes)-n:]
}

// LagPeriod returns the time that [Sheet.PlotLag] shows, 0 if no lag of the group is known.
func (d *Data) LagPeriod(group string) time.Duration {
	longest := 5 * time.Minute
	points, observedFrom := d.WithEarlierLags(group, d.Lags[group])
	if d.ShownTime().Sub(observedFrom) < longest {
		longest += admin.PastWindow
	}
	if len(points) == 0 || points[0].At.After(d.ShownTime()) {
		return 0
	}
	return min(d.ShownTime().Sub(points[0].At).Truncate(time.Minute)+time.Minute, longest)
}

// ShownTime returns the time of the shown step of a fault, or else the console's.
func (d *Data) ShownTime() time.Time {
	if d.Story != nil && d.Story.Cursor != nil {
		return d.Story.Cursor.At
	}
	return d.Now
}
