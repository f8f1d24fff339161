package records

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// lane is a row of the pane above a list that follows: partitions with their leader and their arrivals.
type lane struct {
	laneState
	partitions []int32
}

// laneState is equal for the partitions that can share a lane.
type laneState struct {
	leader, former int32
	condition      admin.Condition
	// trouble says why writes wait, and margin how many replicas are in sync, if some are not.
	trouble, margin ui.Span
	hidesFormer     bool // after several faults, it need not be the previous leader
	isMixed         bool // the lane has all partitions that found no room
}

// calmRank is the rank of a lane without a problem.
const calmRank = 5

// rank is lower for the lanes that a fault has hit harder.
func (l laneState) rank() int {
	worstFirst := []bool{
		l.condition.StopsReads(), l.leader != l.former, l.condition.Fails(), l.trouble.Text != "", l.margin.Text != "", true,
	}
	return slices.Index(worstFirst, true)
}

func (s *Screen) laneStateOf(topic *admin.Topic, p *admin.Partition) laneState {
	state := laneState{condition: s.data.Snapshot.StateOf(topic, p).Condition, hidesFormer: s.data.HasSeveralFaults()}
	state.former, state.leader = s.data.Leaders(topic, p)

	meaning := s.data.Facts.MeaningFor(topic, p)
	state.trouble, state.margin = meaning.Trouble, meaning.Margin
	return state
}

// lanes returns a lane for each partition. With too few rows, it joins equal partitions, and puts the affected ones first.
func (s *Screen) lanes(rows int) (all []lane) {
	topic, partitions := s.described(), s.shownPartitions()
	index := map[laneState]int{}
	for i := range partitions {
		p := &partitions[i]
		state := s.laneStateOf(topic, p)
		at, exists := index[state]
		if !exists || len(partitions) <= rows {
			at = len(all)
			index[state] = at
			all = append(all, lane{laneState: state})
		}
		all[at].partitions = append(all[at].partitions, p.ID)
	}
	if len(partitions) <= rows {
		return all
	}

	slices.SortStableFunc(all, func(a, b lane) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.leader, b.leader)) })
	if len(all) <= rows {
		return all
	}
	rest := lane{laneState: laneState{isMixed: true}}
	for _, l := range all[rows-1:] {
		rest.partitions = append(rest.partitions, l.partitions...)
	}
	return append(all[:rows-1], rest)
}

func (l lane) name(width int) string {
	if listed := wording.Ranges(l.partitions); len(listed) <= width {
		return listed
	}
	return human.Plural(len(l.partitions), "partition")
}

func (l lane) describeLeader() ui.Line {
	name := " " + admin.NodeName(l.leader)
	switch {
	case l.isMixed:
		return ui.Styled(themes.Dim, "leaders vary")
	case l.leader < 0:
		return ui.Styled(themes.Bad, themes.Out+" no leader")
	case l.condition.StopsReads():
		return ui.Styled(themes.Bad, themes.Out+name)
	case l.leader != l.former:
		return ui.Styled(themes.Changed, themes.NewLeader+name)
	}
	return ui.Styled(themes.Accent, themes.Leader).Text(name)
}

// lastLabel returns the most important label of a lane.
func (l lane) lastLabel() ui.Line {
	hasNewLeader := l.leader != l.former && l.former >= 0 && !l.hidesFormer
	switch {
	case l.trouble.Text != "":
		return ui.Line{l.trouble}
	case hasNewLeader:
		return ui.Styled(themes.Dim, "was "+admin.NodeName(l.former))
	}
	return ui.Line{l.margin}
}

// needsLanes reports whether a partition has a fault or a problem. Until then, the records get the room.
func (s *Screen) needsLanes() bool {
	topic, partitions := s.described(), s.shownPartitions()
	for i := range partitions {
		state := s.laneStateOf(topic, &partitions[i])
		if s.data.Predicted == nil {
			state.former = state.leader // a new leader outlasts its fault, and is no problem
		}
		if state.rank() < calmRank {
			return true
		}
	}
	return s.hasFault()
}

// lanesSlot has a size that depends only on the terminal and the number of partitions, so that no frame moves during a fault.
func (s *Screen) lanesSlot(f contract.Frame) ui.Slot {
	const minRows, pageShare = 3, 4
	rows := min(max(len(s.shownPartitions()), 1), max(minRows, (f.Page-minRows)/pageShare))
	_, _, cells := s.laneWidths(f.Width, rows)
	s.laneTime = time.Duration(cells) * cellTime
	if s.readsNewest() || !s.needsLanes() {
		return ui.Slot{}
	}
	return ui.Slot{Least: ui.Border + 1, Wanted: ui.Border + rows, Rank: 1, Draw: f.Draws(s.drawLanes)}
}

// laneWidths returns the width of a lane's name, that of all its labels on the left, and the number of its cells.
func (s *Screen) laneWidths(width, rows int) (name, left, cells int) {
	const leaderWidth, remarkWidth = len("leaders vary  "), len("  awaits follower  ")
	name = partitionWidth
	if partitions := len(s.shownPartitions()); partitions > rows {
		name = min(len(human.Plural(partitions, "partition")), len("0, ")*partitions)
	}
	left = 1 + name + columnGap + leaderWidth
	return name, left, min(max(width-ui.Margin-left-remarkWidth, 1), maxCells)
}

func (s *Screen) drawLanes(f contract.Frame) string {
	rows := max(f.Height-ui.Border, 1)
	nameWidth, left, cells := s.laneWidths(f.Width, rows)
	now := f.Now
	if s.arrivals.latest.After(now) {
		now = s.arrivals.latest
	}
	length := time.Duration(cells) * cellTime

	lanes := s.lanes(rows)
	from := now.Truncate(cellTime).Add(-length)
	drawn, legend := s.drawArrivals(lanes, from, cells)
	lines := make([]ui.Line, len(lanes))
	for i, l := range lanes {
		lines[i] = ui.Plain(" ")
		if s.data.Access.NoFaults == "" && slices.Contains(l.partitions, s.targetID()) {
			lines[i] = ui.Styled(themes.Accent, ">")
		}
		label := append(lines[i].Dim(ui.Fit(l.name(nameWidth), nameWidth, true)).Gap(columnGap), l.describeLeader()...)
		lines[i] = slices.Concat(label.To(left), drawn[i].Line().Gap(columnGap), l.lastLabel())
	}

	pane := ui.Pane{Title: s.headline(&f), Note: ui.Styled(themes.Dim, "last "+human.Age(length)), Footer: legend}
	if fault := s.shownFault(); fault != nil { // its headline has replaced the title
		rows := append(ui.Styled(themes.Dim, "rows: partitions").Gap(min(len(legend), 1)*columnGap), legend...)
		pane.Footer = failover.Footer(fault.Timeout(), f.Width, rows, legend)
		if fault.Hang() != "" {
			pane.Note = ui.Styled(themes.Warn, failover.ClientsCanHang)
		}
	}
	return pane.Lines(f.Area(), lines...)
}

// drawArrivals draws all lanes on one scale. A cell without arrivals shows the outage of its partitions, or else a producer's wait.
func (s *Screen) drawArrivals(lanes []lane, from time.Time, cells int) (drawn []ui.Lane, legend ui.Line) {
	sums := make([][]float64, len(lanes))
	spans := s.data.Failure().Spans.During(from, time.Time{}).Where(func(s *failure.Span) bool { return s.State != failure.NoReader })
	spans = spans.OfPartitions(func(at admin.TopicPartition) bool { return at.Topic == s.topic })
	for i, l := range lanes {
		sums[i] = s.arrivals.sums(l.partitions, from, cells)
		drawn = append(drawn, ui.NewLane(cells, ui.Span{}))
		isOwn := func(at admin.TopicPartition) bool { return slices.Contains(l.partitions, at.Partition) }
		failover.Paint(drawn[i], spans.OfPartitions(isOwn), from, cellTime)
	}

	top := clampPeaks(sums)
	unwatched := ui.Span{Role: themes.Faint, Text: "?"}
	for i := range drawn {
		for x, bar := range []rune(ui.Trend(sums[i], top, cells)) {
			switch {
			case sums[i][x] > 0:
				drawn[i][x] = ui.Span{Role: themes.Accent, Text: string(bar)}
			case drawn[i][x].Text != "":
			case sums[i][x] < 0 && x > 0 && drawn[i][x-1].Text != " ": // a hole would look like an outage
				drawn[i][x] = unwatched
			default:
				drawn[i][x] = ui.Span{Role: themes.Faint, Text: string(bar)}
			}
		}
	}
	return drawn, ui.Legend(drawn, append(slices.Clip(failover.WritesLegend), ui.Line{unwatched}.Dim(" not watched"))...)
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

// ShowsAnswer implements contract.Answering.
func (s *Screen) ShowsAnswer() bool {
	return s.follow && s.focus == onList && !s.readsNewest() && s.hasFault()
}

// hasFault reports whether a shown fault has hit one of the partitions, and has not yet left the time of the lanes.
func (s *Screen) hasFault() bool {
	fault := s.shownFault()
	return fault != nil && (fault.Fault.IsOpen() || s.data.ShownTime().Sub(fault.Fault.End().At) < s.laneTime)
}

// shownFault returns the latest fault that has hit one of the partitions, or nil.
func (s *Screen) shownFault() *impact.Impact {
	return s.data.Facts.Hitting(s.topic, s.shownPartitions()...)
}

func (s *Screen) headline(f *contract.Frame) ui.Line {
	if fault := s.shownFault(); fault != nil {
		return failover.Headline(f.Names, fault, f.Facts.IsOfStep(), f.Width-ui.Border-ui.Margin)
	}
	return ui.Styled(themes.Strong, "Leader and writes of each partition")
}
