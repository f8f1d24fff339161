package wording

import (
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Excess is how far a figure must exceed the median of its peers to stand out: by a factor, and by an amount that matters.
type Excess struct{ Factor, Amount float64 }

// The excess of the writes per second. Keys spread less evenly over partitions than partitions do over brokers.
var (
	HotBroker    = Excess{2, 10}
	HotPartition = Excess{5, 10}
)

// StandsOut compares a figure with a [Median].
func (e Excess) StandsOut(value, median float64) bool {
	return median >= 0 && value >= median*e.Factor && value >= median+e.Amount
}

// Median returns the lower of two middle figures, so that one of two can stand out. It leaves out unknown ones, and is -1 without any.
func Median(values []float64) float64 {
	known := slices.DeleteFunc(slices.Clone(values), func(v float64) bool { return v < 0 })
	if len(known) == 0 {
		return -1
	}
	slices.Sort(known)
	return known[(len(known)-1)/2]
}

// MarkOutlier marks a figure that stands out.
func MarkOutlier(c ui.Cell) ui.Cell {
	c.Text, c.Role = "! "+c.Text, themes.Warn
	return c
}

// Rate returns the cell for records per second.
func Rate(perSecond float64, isHot bool) ui.Cell {
	c := ui.Cell{Text: human.Rate(perSecond), Order: perSecond}
	if isHot && perSecond > 0 {
		return MarkOutlier(c)
	}
	return c
}

// HotSpots has the brokers whose writes stand out, and the topics that have a hot partition or make a broker hot.
type HotSpots struct {
	Brokers map[int32]bool
	Topics  map[string]bool
}

// FindHotSpots marks no broker during a fault, which moves the writes to the other brokers.
func FindHotSpots(d *contract.Data) HotSpots {
	hot := HotSpots{Brokers: map[int32]bool{}, Topics: map[string]bool{}}
	if d.Snapshot == nil {
		return hot
	}
	for _, f := range d.Findings().Shown {
		if f.Kind == admin.Hot {
			hot.Topics[f.Subject] = true
		}
	}
	if d.Facts.HasFaults() {
		return hot
	}

	brokers := slices.DeleteFunc(contract.Nodes(*d), func(n contract.Node) bool { return n.Coordinator || !d.Snapshot.Serves(n.ID) })
	rates := make([]float64, len(brokers))
	for i, n := range brokers {
		rates[i] = n.In
	}
	median := Median(rates)
	for _, n := range brokers {
		if !HotBroker.StandsOut(n.In, median) {
			continue
		}
		hot.Brokers[n.ID] = true
		if at, perSecond := BusiestPartition(d.Snapshot, n.ID); 2*perSecond >= n.In-median {
			hot.Topics[at.Topic] = true
		}
	}
	return hot
}

// BusiestPartition returns the partition with the most writes among those that a broker leads, without internal topics.
func BusiestPartition(s *admin.Snapshot, broker int32) (at admin.TopicPartition, perSecond float64) {
	for _, t := range s.Topics {
		for i := 0; i < len(t.Partitions) && !t.Internal && t.PerSecond != 0; i++ {
			if p := &t.Partitions[i]; p.Leader == broker && p.PerSecond > perSecond {
				at, perSecond = admin.TopicPartition{Topic: t.Name, Partition: p.ID}, p.PerSecond
			}
		}
	}
	return at, perSecond
}

// MedianWrites returns the median rate of a topic's partitions.
func MedianWrites(t *admin.Topic) float64 {
	rates := make([]float64, len(t.Partitions))
	for i := range t.Partitions {
		rates[i] = t.Partitions[i].PerSecond
	}
	return Median(rates)
}
