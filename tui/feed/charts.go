package feed

import (
	"cmp"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"kdrill/admin"
	"kdrill/admin/apps"
	"kdrill/admin/failure"
	"kdrill/admin/interests"
	"kdrill/cluster/fault"
	"kdrill/cluster/recording"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/traffic"
	"kdrill/tui/widgets/ui"
)

const (
	keptRates   = 80   // of a topic: about a minute at the usual interval
	keptSamples = 4000 // about an hour

	// rateStep is the time for a cell of a small chart. A refresh may come a little early.
	rateStep      = time.Second
	minRateLength = rateStep * 4 / 5
)

// meters measure the traffic for the charts.
type meters struct {
	fine, coarse traffic.Meter
	averages     traffic.Averages
}

// addRates adds the records that were confirmed until a snapshot. The empty name has the sum, and no history until something is measured.
// Topics that never had a rate are left out. The shown snapshot gets the same averages as the charts.
func (m *meters) addRates(d *contract.Data, s *admin.Snapshot) {
	m.addTraffic(d, s)
	if i, ok := m.coarse.Next(s, minRateLength); ok {
		addInterval(d, s, m.averages.Add(i, lastFault(d)), i.To)
	}
	d.Snapshot = m.averages.Apply(s) // the health does not depend on rates
}

// lastFault returns when the latest fault began or ended, or zero.
func lastFault(d *contract.Data) (at time.Time) {
	for _, t := range failure.TargetsOf(d.Failure().Faults) {
		at = failure.Later(at, failure.Later(t.Event.At, t.End.At))
	}
	return at
}

func (m *meters) addTraffic(d *contract.Data, s *admin.Snapshot) {
	if i, ok := m.fine.Next(s, traffic.Fine); ok && i.To.After(i.From) {
		d.Traffic = traffic.Append(d.Traffic, i.Sample(i.Total()), keptSamples)
	}
}

func addInterval(d *contract.Data, s *admin.Snapshot, i traffic.Interval, at time.Time) {
	d.RateTimes = addRate(d.RateTimes, at)
	idle := d.IdleRates()
	if len(d.Rates) == 0 {
		d.Rates = make(map[string][]float64, len(s.Topics))
	}
	for _, t := range s.Topics {
		if rates, rate := d.Rates[t.Name], i.OfTopic(t); rates != nil {
			d.Rates[t.Name] = addRate(rates, rate)
		} else if rate > 0 {
			d.Rates[t.Name] = addRate(idle, rate)
		}
	}

	total := i.Total()
	if len(d.Rates[""]) == 0 && (total < 0 || len(s.Topics) == 0) {
		return
	}
	d.Rates[""] = addRate(d.Rates[""], total)
	byLeader := i.ByLeader()
	if byLeader == nil {
		byLeader = smoothedByLeader(s)
	}
	for _, b := range s.Brokers {
		rate := byLeader[b.ID]
		if rate == 0 && total < 0 {
			rate = traffic.Unknown
		}
		d.Rates[contract.RatesOf(b.ID)] = addRate(d.Rates[contract.RatesOf(b.ID)], rate)
	}
}

func smoothedByLeader(s *admin.Snapshot) map[int32]float64 {
	rates := map[int32]float64{}
	if s.EndsRead.Only || s.Problem != "" {
		return rates
	}

	internal := failover.InternalTotals(s).By
	for id, load := range s.Loads() {
		rates[id] = max(load.PerSecond-max(internal[id].PerSecond, 0), 0)
	}
	return rates
}

// addClientRates adds the present rate of each client, and forgets the clients without one.
func addClientRates(d *contract.Data) {
	all := make(map[apps.Identity][]float64, len(d.Apps.PerSecond))
	for client, rate := range d.Apps.PerSecond {
		if d.Stale(d.Apps.At) > 0 {
			rate = -1
		}
		all[client] = addRate(d.ClientRates[client], rate)
	}
	d.ClientRates = all
}

// addRate appends a value. Screens hold shorter slices of the same array, which this does not overwrite.
func addRate[T any](values []T, v T) []T {
	if len(values) < keptRates {
		return append(values, v)
	}
	if len(values) == cap(values) {
		values = append(make([]T, 0, 2*keptRates), values[len(values)-keptRates+1:]...)
		return append(values, v)
	}
	return append(values[1:], v)
}

// RecordedCharts has the rates and lags from before the console opened.
type RecordedCharts struct{ contract.Data }

// recordedPeriod is how far the charts of a new console reach back.
const recordedPeriod = 5 * time.Minute

// ReadCharts asks once for the history of the charts. Replaying a large cluster would delay the console, and only has smoothed rates.
func (p *Playback) ReadCharts() ui.Request {
	s := p.feed.seen
	if p.hasCharts || p.recording == nil || p.isReplay || s == nil {
		return nil
	}

	p.hasCharts = true
	if s.Large() {
		return nil
	}
	return tea.Cmd(func() tea.Msg { return readCharts(p.recording, s.At.Add(-recordedPeriod), s.At) })
}

// readCharts returns no history after an error: the charts then begin with the console.
func readCharts(past recording.Source, from, to time.Time) RecordedCharts {
	const maxPause = 30 * time.Second // a longer one is a gap in the recording
	d := contract.Data{Lags: map[string][]admin.LagPoint{}}
	var meter traffic.Meter
	err := past.Moments(from, to, func(m recording.Moment) {
		seen := *m.Snapshot // the next moment overwrites these
		seen.Brokers = slices.Clone(seen.Brokers)
		seen.EndsRead.Topics = nil
		s := seen.Without(fault.MissingIn(&seen, m.Status)...)
		addLags(&d, s)

		i, ok := meter.Next(s, traffic.Fine)
		if !ok || !i.To.After(i.From) || i.To.Sub(i.From) > maxPause {
			return
		}
		d.Traffic = traffic.Append(d.Traffic, i.Sample(i.Total()), keptSamples)
		for at := i.From.Truncate(rateStep).Add(rateStep); !at.After(i.To) && to.Sub(i.To) < keptRates*rateStep; at = at.Add(rateStep) {
			addInterval(&d, s, i, at)
		}
	})
	if err != nil {
		return RecordedCharts{}
	}
	return RecordedCharts{d}
}

// AddRecordedCharts puts the recorded history before the observed one.
func (f *Feed) AddRecordedCharts(earlier RecordedCharts) {
	d := f.Newest()
	if len(d.Traffic) > 0 {
		earlier.Traffic = slices.DeleteFunc(earlier.Traffic, func(s traffic.Sample) bool { return s.At.After(d.Traffic[0].From) })
	}
	d.Traffic = append(earlier.Traffic, d.Traffic...)

	for group, points := range earlier.Lags {
		if own := d.Lags[group]; len(own) > 0 {
			points = slices.DeleteFunc(points, func(p admin.LagPoint) bool { return !p.At.Before(own[0].At) })
		}
		d.Lags[group] = append(points, d.Lags[group]...)
	}

	isRecent := len(earlier.RateTimes) > 0 && len(d.RateTimes) > 0 &&
		d.RateTimes[0].Sub(earlier.RateTimes[len(earlier.RateTimes)-1]) < maxRateGap
	if isRecent {
		prependRates(d, &earlier.Data)
	}
}

// maxRateGap is the longest time between the recording and the first observed rate. A calm cluster is recorded every ten seconds.
const maxRateGap = 15 * time.Second

func prependRates(d, earlier *contract.Data) {
	overlap := len(earlier.RateTimes)
	for overlap > 0 && !earlier.RateTimes[overlap-1].Before(d.RateTimes[0]) {
		overlap--
	}
	dropped := len(earlier.RateTimes) - overlap

	// The first readings of an observer have no rate. As unknown values, they would look like an outage.
	measured := min(len(d.Rates[""]), len(d.RateTimes))
	d.RateTimes = d.RateTimes[len(d.RateTimes)-measured:]
	for name, own := range d.Rates {
		d.Rates[name] = own[max(len(own)-measured, 0):]
	}
	for name, rates := range earlier.Rates {
		own := d.Rates[name]
		rates = rates[:max(len(rates)-dropped, 0)]
		if n := len(rates); n > 0 {
			d.Rates[name] = slices.Concat(rates, slices.Repeat([]float64{traffic.Unknown}, max(len(d.RateTimes)-len(own), 0)), own)
		}
	}
	d.RateTimes = slices.Concat(earlier.RateTimes[:overlap], d.RateTimes)
}

// Watch takes what the open screen needs from the observer, and adds what the feed needs.
func (f *Feed) Watch(i interests.Interest) interests.Interest {
	f.openedGroup = cmp.Or(i.Group, f.openedGroup)
	return f.chartInterest(i)
}

// chartInterest adds what the charts need from a small local cluster: all ends, on every screen. While partitions fail, and for a
// moment around that, it reads them more often, so that the charts show when the writes stopped.
func (f *Feed) chartInterest(i interests.Interest) interests.Interest {
	const moment, atMostFor = 2 * time.Second, 10 * time.Minute
	d := f.Newest()
	if d.Status == nil || d.Status.Attached != nil || d.Snapshot == nil || d.Snapshot.Large() {
		return i
	}

	i.AllOffsets = true
	for _, s := range d.Failure().Spans {
		isRecent := s.IsOpen() && f.now.Sub(s.Begin()) < atMostFor || f.now.Sub(s.To.Moment()) < moment
		i.QuickEnds = i.QuickEnds || isRecent && s.State.Fails()
	}
	return i
}
