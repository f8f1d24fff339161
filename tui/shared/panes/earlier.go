package panes

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// MarkEarlier names the part of a chart that comes from Kafka's logs, and returns a scale that dims it.
func MarkEarlier(scale ui.Scale, axis *ui.Axis, until time.Time) ui.Scale {
	if until.After(axis.From) {
		scale.Dimmed = min(ui.CellOf(until, axis.From, axis.To, axis.Cells), axis.Cells)
		labels := []string{"from Kafka's logs", "from logs", "logs"}
		axis.Mark(axis.From, themes.Dim, slices.DeleteFunc(labels, func(text string) bool { return 2*len(text) > scale.Dimmed })...)
	}
	return scale
}

// PlotWrites is [Sheet.PlotRates] for a topic. While the observation is short, it begins with the writes from Kafka's logs.
func (p *Sheet) PlotWrites(t *admin.Topic) {
	rates, times := p.WithTimes(p.History(t))
	past := p.Snapshot.PastOf(t.Name)
	if past == nil || len(past.Rates) == 0 || len(times) == 0 || !past.Rates[0].At.Before(p.Snapshot.Observed) {
		p.PlotRates(rates)
		return
	}
	var earlierRates []float64
	var earlierTimes []time.Time
	hasGap := times[0].Sub(past.At) > time.Minute
	for i, point := range past.Rates {
		if hasGap && i == len(past.Rates)-1 {
			point.PerSecond = -1
		}
		if point.At.Before(times[0]) {
			earlierRates = append(earlierRates, point.PerSecond)
			earlierTimes = append(earlierTimes, point.At)
		}
	}
	period := min(times[len(times)-1].Sub(past.Rates[0].At).Truncate(time.Minute)+time.Minute, admin.PastWindow)
	p.plotRates(append(earlierRates, rates...), append(earlierTimes, times...), period, times[0])
}
