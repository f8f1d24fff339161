package lanes

import (
	"cmp"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/themes"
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

func (s Subject) laneStateOf(topic *admin.Topic, p *admin.Partition) laneState {
	state := laneState{condition: s.Data.Snapshot.StateOf(topic, p).Condition, hidesFormer: s.Data.HasSeveralFaults()}
	state.former, state.leader = s.Data.Leaders(topic, p)

	meaning := s.Data.Facts.MeaningFor(topic, p)
	state.trouble, state.margin = meaning.Trouble, meaning.Margin
	return state
}

// lanes returns a lane for each partition. With too few rows, it joins equal partitions, and puts the affected ones first.
func (s Subject) lanes(rows int) (all []lane) {
	topic, partitions := s.Topic, s.Partitions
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
