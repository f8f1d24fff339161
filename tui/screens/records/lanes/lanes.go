// Package lanes draws the pane above a tail during a fault: a lane for each partition, with its leader and its arrivals.
//
// [Lanes] counts the offsets of each batch. Everything else comes with the frame, as a [Subject].
//
// Everything runs on the root model's goroutine.
package lanes

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/records"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/screens/records/session"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// Lanes is the pane with the leader and the arrivals of each partition.
type Lanes struct {
	arrivals   arrivals
	isWatching bool          // the tail has read all existing records
	length     time.Duration // of the lanes in the last frame
}

// Subject has the partitions that the lanes show.
type Subject struct {
	Data       *contract.Data
	Name       string       // of the topic
	Topic      *admin.Topic // nil if the snapshot lacks it
	Partitions []admin.Partition
	Target     int32 // the partition for faults
	// Records has the newest records, the oldest first. It is nil if some between them are missing, as after a search.
	Records []records.Record
}

const (
	columnGap    = entry.ColumnGap
	minNameWidth = 3
)

// IsWatching reports whether the next batch has records that have just arrived.
func (ls *Lanes) IsWatching() bool { return ls.isWatching }

// Add counts the arrivals of a batch. isAtEnd is true if the tail now waits for new records.
func (ls *Lanes) Add(b *records.Batch, isAtEnd bool) {
	ls.arrivals.add(b, ls.isWatching)
	ls.isWatching = isAtEnd
}

// StopWatching notes that new records are no longer read as they arrive.
func (ls *Lanes) StopWatching(now time.Time) {
	if ls.isWatching {
		ls.arrivals.leftAt = now
	}
	ls.isWatching = false
}

// Cut prepares the counts for new records at the offsets of lost ones.
func (ls *Lanes) Cut(cuts records.Place) { session.Cut(ls.arrivals.reached, cuts) }

// ForgetOffsets prepares the counts for a topic that was created again.
func (ls *Lanes) ForgetOffsets() { ls.arrivals.reached = nil }

// ForgetArrivals prepares the counts for other partitions.
func (ls *Lanes) ForgetArrivals() { ls.arrivals, ls.isWatching = arrivals{}, false }

// Arrivals returns the new records of some partitions in cells of half a second. A cell that was not watched is negative.
func (ls *Lanes) Arrivals(partitions []int32, from time.Time, cells int) []float64 {
	return ls.arrivals.sums(partitions, from, cells)
}

// IsSilent reports whether the last seconds had at most one arrival.
func (ls *Lanes) IsSilent(now time.Time) bool { return ls.arrivals.isSilent(now) }

// areNeeded reports whether a partition has a fault or a problem. Until then, the records get the room.
func (ls *Lanes) areNeeded(s Subject) bool {
	topic, partitions := s.Topic, s.Partitions
	for i := range partitions {
		state := s.laneStateOf(topic, &partitions[i])
		if s.Data.Predicted == nil {
			state.former = state.leader // a new leader outlasts its fault, and is no problem
		}
		if state.rank() < calmRank {
			return true
		}
	}
	return ls.HasFault(s)
}

// Slot has a size that depends only on the terminal and the number of partitions, so that no frame moves during a fault.
// It is empty unless the lanes are allowed and needed.
func (ls *Lanes) Slot(f contract.Frame, s Subject, isAllowed bool) ui.Slot {
	const minRows, pageShare = 3, 4
	rows := min(max(len(s.Partitions), 1), max(minRows, (f.Page-minRows)/pageShare))
	_, _, cells := s.laneWidths(f.Width, rows)
	ls.length = time.Duration(cells) * cellTime
	if !isAllowed || !ls.areNeeded(s) {
		return ui.Slot{}
	}
	draw := func(f contract.Frame) string { return ls.draw(f, s) }
	return ui.Slot{Least: ui.Border + 1, Wanted: ui.Border + rows, Rank: 1, Draw: f.Draws(draw)}
}

// laneWidths returns the width of a lane's name, that of all its labels on the left, and the number of its cells.
func (s Subject) laneWidths(width, rows int) (name, left, cells int) {
	const leaderWidth, remarkWidth = len("leaders vary  "), len("  awaits follower  ")
	name = minNameWidth
	if partitions := len(s.Partitions); partitions > rows {
		name = min(len(human.Plural(partitions, "partition")), len("0, ")*partitions)
	}
	left = 1 + name + columnGap + leaderWidth
	return name, left, min(max(width-ui.Margin-left-remarkWidth, 1), maxCells)
}

func (ls *Lanes) draw(f contract.Frame, s Subject) string {
	rows := max(f.Height-ui.Border, 1)
	nameWidth, left, cells := s.laneWidths(f.Width, rows)
	now := f.Now
	if ls.arrivals.latest.After(now) {
		now = ls.arrivals.latest
	}
	length := time.Duration(cells) * cellTime

	lanes := s.lanes(rows)
	from := now.Truncate(cellTime).Add(-length)
	drawn, legend := ls.drawArrivals(s, lanes, from, cells)
	lines := make([]ui.Line, len(lanes))
	for i, l := range lanes {
		lines[i] = ui.Plain(" ")
		if s.Data.Access.NoFaults == "" && slices.Contains(l.partitions, s.Target) {
			lines[i] = ui.Styled(themes.Accent, ">")
		}
		label := append(lines[i].Dim(ui.Fit(l.name(nameWidth), nameWidth, true)).Gap(columnGap), l.describeLeader()...)
		lines[i] = slices.Concat(label.To(left), drawn[i].Line().Gap(columnGap), l.lastLabel())
	}

	pane := ui.Pane{Title: s.headline(&f), Note: ui.Styled(themes.Dim, "last "+human.Age(length)), Footer: legend}
	if fault := s.Fault(); fault != nil { // its headline has replaced the title
		rows := append(ui.Styled(themes.Dim, "rows: partitions").Gap(min(len(legend), 1)*columnGap), legend...)
		pane.Footer = failover.Footer(fault.Timeout(), f.Width, rows, legend)
		if fault.Hang() != "" {
			pane.Note = ui.Styled(themes.Warn, failover.ClientsCanHang)
		}
	}
	return pane.Lines(f.Area(), lines...)
}

// drawArrivals draws all lanes on one scale. A cell without arrivals shows the outage of its partitions, or else a producer's wait.
func (ls *Lanes) drawArrivals(s Subject, lanes []lane, from time.Time, cells int) (drawn []ui.Lane, legend ui.Line) {
	sums := make([][]float64, len(lanes))
	spans := s.Data.Failure().Spans.During(from, time.Time{}).Where(func(s *failure.Span) bool { return s.State != failure.NoReader })
	spans = spans.OfPartitions(func(at admin.TopicPartition) bool { return at.Topic == s.Name })
	for i, l := range lanes {
		sums[i] = ls.Arrivals(l.partitions, from, cells)
		drawn = append(drawn, ui.NewLane(cells, ui.Span{}))
		isOwn := func(at admin.TopicPartition) bool { return slices.Contains(l.partitions, at.Partition) }
		failover.Paint(drawn[i], spans.OfPartitions(isOwn), from, cellTime)
		if ls.isWatching {
			fillUnwatched(sums[i], drawn[i], s.timesOf(l.partitions, from, cells))
		}
	}

	top := clampPeaks(sums)
	unwatched := ui.Span{Role: themes.Faint, Text: "?"}
	for i := range drawn {
		for x, bar := range []rune(ui.Trend(sums[i], top, cells)) {
			switch {
			case sums[i][x] > 0:
				drawn[i][x] = ui.Span{Role: themes.Dim, Text: string(bar)}
			case drawn[i][x].Text != "":
			case sums[i][x] < 0 && ls.arrivals.hadStarted(from.Add(time.Duration(x)*cellTime)): // a hole would look like an outage
				drawn[i][x] = unwatched
			default:
				drawn[i][x] = ui.Span{Role: themes.Faint, Text: string(bar)}
			}
		}
	}
	return drawn, ui.Legend(drawn, append(slices.Clip(failover.WritesLegend), ui.Line{unwatched}.Dim(" not watched"))...)
}

// timesOf counts the records of some partitions by their timestamps. The cells before the first record are negative. So are all cells
// if no record has a time in them, because the timestamps may have nothing to do with the time of the writes.
func (s Subject) timesOf(partitions []int32, from time.Time, cells int) []float64 {
	counts := make([]float64, cells)
	first := cells
	for i := range s.Records {
		r := &s.Records[i]
		x := int(r.Time.Sub(from) / cellTime)
		if r.Time.Before(from) || x >= cells {
			continue
		}
		if first = min(first, x); slices.Contains(partitions, r.Partition) {
			counts[x]++
		}
	}
	if first < cells && s.Records[0].Time.Before(from) {
		first = 0
	}
	for x := range first {
		counts[x] = -1
	}
	return counts
}

// fillUnwatched fills the unwatched cells of a lane from the timestamps of records. An outage stays, because a producer dates a record
// before it waits.
func fillUnwatched(sums []float64, drawn ui.Lane, byTime []float64) {
	for x := range sums {
		if sums[x] < 0 && drawn[x].Text == "" {
			sums[x] = byTime[x]
		}
	}
}

// clampPeaks limits values to twice the usual one of the busiest lane, and returns that limit. Otherwise the backlog after an outage
// would flatten all other cells.
func clampPeaks(lanes [][]float64) (top float64) {
	for _, values := range lanes {
		sorted := slices.DeleteFunc(slices.Sorted(slices.Values(values)), func(v float64) bool { return v <= 0 })
		if len(sorted) > 0 {
			top = max(top, 2*sorted[len(sorted)/2])
		}
	}
	for _, values := range lanes {
		for x := range values {
			values[x] = min(values[x], top)
		}
	}
	return top
}

// HasFault reports whether a shown fault has hit one of the partitions, and has not yet left the time of the lanes.
func (ls *Lanes) HasFault(s Subject) bool {
	fault := s.Fault()
	return fault != nil && (fault.Fault.IsOpen() || s.Data.ShownTime().Sub(fault.Fault.End().At) < ls.length)
}

// Fault returns the latest fault that has hit one of the partitions, or nil.
func (s Subject) Fault() *impact.Impact {
	return s.Data.Facts.Hitting(s.Name, s.Partitions...)
}

func (s Subject) headline(f *contract.Frame) ui.Line {
	if fault := s.Fault(); fault != nil {
		return failover.Headline(f.Names, fault, f.Facts.IsOfStep(), f.Width-ui.Border-ui.Margin)
	}
	return ui.Styled(themes.Strong, "Leader and writes of each partition")
}
