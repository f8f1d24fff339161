package topic

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

// keptSamples covers the three minutes for which a fault is shown.
const keptSamples = 600

// writes has the confirmed records of the partitions in view.
type writes struct {
	meter   traffic.Meter
	last    *admin.Snapshot
	samples map[int32][]traffic.Sample
	step    time.Duration // of a cell in a row's chart
	top     float64       // the greatest rate in the charts of all rows, which share their scale
}

func (w *writes) sample(d *contract.Data, shown []admin.TopicPartition) {
	isRewound := d.Facts.IsOfStep()
	if d.Snapshot == w.last || isRewound {
		return
	}
	if w.last != nil && d.Snapshot.At.Before(w.last.At) {
		w.samples = nil
	}
	w.last = d.Snapshot
	w.step = max(d.Interval, time.Second)
	i, ok := w.meter.Next(d.Snapshot, traffic.Fine)
	if !ok || !i.To.After(i.From) {
		return
	}

	next := make(map[int32][]traffic.Sample, len(shown))
	for _, at := range shown {
		t, _ := d.Snapshot.Topic(at.Topic)
		if p, exists := d.Snapshot.Partition(at); exists {
			next[p.ID] = traffic.Append(w.samples[p.ID], i.Sample(i.OfPartition(t, p)), keptSamples)
		}
	}
	w.samples, w.top = next, 0
	for partition := range next {
		w.top = max(w.top, slices.Max(w.rates(partition)))
	}
}

// cell has the recent writes of a partition, or else what happens to a write with acks=all in its state.
func (w *writes) cell(p *admin.Partition, state admin.Condition) ui.Cell {
	if state.Fails() {
		text := cmp.Or(map[admin.Condition]string{admin.TooFewInSync: "refused", admin.AwaitsFollower: "blocked"}[state], "no leader")
		return ui.Cell{Text: ui.Fit(text, trendWidth, false), Role: failover.ConditionRole(state)}
	}
	return ui.Cell{Text: w.trend(p.ID), Role: themes.Dim, Order: p.PerSecond}
}

func (w *writes) trend(partition int32) string {
	if len(w.samples[partition]) == 0 {
		return ui.Spaces(trendWidth)
	}
	return ui.Trend(w.rates(partition), 1.4*w.top, trendWidth) // lower bars keep the rows apart
}

// rates returns a value for each cell of a chart. The partition must have a sample.
func (w *writes) rates(partition int32) []float64 {
	samples := w.samples[partition]
	end := samples[len(samples)-1].At
	rates := make([]float64, trendWidth)
	for i := range rates {
		to := end.Add(-w.step * time.Duration(trendWidth-1-i))
		rates[i] = traffic.Mean(samples, to.Add(-w.step), to)
	}
	return rates
}
