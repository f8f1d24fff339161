package nodes

import (
	"math"

	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// load is a figure by which an operator compares brokers.
type load int

const (
	writes load = iota
	leaders
	logBytes
	diskShare
	loadCount
)

var loads = [loadCount]struct {
	name   string
	excess wording.Excess
	format func(float64) string
}{
	writes:    {"writes", wording.HotBroker, human.Rate},
	leaders:   {"leads", wording.Excess{Factor: 1.5, Amount: 5}, func(n float64) string { return human.Count(int64(n)) }},
	logBytes:  {"size", wording.Excess{Factor: 1.5, Amount: 100e6}, func(bytes float64) string { return human.Bytes(int64(bytes)) }},
	diskShare: {"disk", wording.Excess{Factor: 1, Amount: 0.2}, func(n float64) string { return human.Percent(math.Round(100 * n)) }},
}

// loadOf returns a figure of a broker, or -1 if it is unknown.
func (s *Screen) loadOf(n contract.Node, l load) float64 {
	switch {
	case l == writes:
		return n.In
	case l == leaders:
		return float64(n.Leads)
	case l == logBytes:
		return float64(n.LogBytes)
	case n.DiskShare == 0, s.data.IsLocal(): // local brokers report the computer's disk
		return -1
	}
	return n.DiskShare
}

// findMedians leaves out the brokers that are down.
func (s *Screen) findMedians() {
	for l := range loadCount {
		var values []float64
		for _, n := range s.nodes {
			if !n.Coordinator && s.data.Snapshot != nil && s.data.Snapshot.Serves(n.ID) {
				values = append(values, s.loadOf(n, l))
			}
		}
		s.medians[l] = wording.Median(values)
	}
}

func (s *Screen) standsOut(n contract.Node, l load) bool {
	return !n.Coordinator && loads[l].excess.StandsOut(s.loadOf(n, l), s.medians[l])
}

// loadCell marks a figure that stands out. A plus marks a rate that lacks some partitions.
func (s *Screen) loadCell(n contract.Node, l load) ui.Cell {
	value := s.loadOf(n, l)
	if n.Coordinator || l == diskShare && value < 0 && s.data.IsLocal() {
		return ui.Cell{Order: -1}
	}
	if l == diskShare && value < 0 { // older brokers do not report their disks
		return unknownCell
	}

	cell := ui.Cell{Text: loads[l].format(value), Order: value}
	if l == writes && value >= 0 && n.Rated < n.Leads-s.internal[n.ID].Leads {
		cell.Text += "+"
		cell.IsLowerLimit = true
	}
	if s.standsOut(n, l) {
		return wording.MarkOutlier(cell)
	}
	return cell
}

// addOutliers adds the median for each figure of a broker that stands out, and the partition behind its writes.
func (s *Screen) addOutliers(p *panes.Sheet, n contract.Node) {
	for l, about := range loads {
		if s.standsOut(n, load(l)) {
			p.Fact("! "+about.name, "median of the brokers "+about.format(s.medians[l]), themes.Warn)
		}
	}
	if !s.standsOut(n, writes) {
		return
	}

	if at, perSecond := wording.BusiestPartition(p.Snapshot, n.ID); perSecond > 0 {
		rate := "  " + human.Rate(perSecond)
		p.Fact("busiest", p.Names.Short(at.String(), p.Width-panes.FactIndent-len(rate))+rate, themes.Text)
	}
}
