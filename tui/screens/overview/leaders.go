package overview

import (
	"strings"

	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/shared/failover"
	"kdrill/tui/widgets/ui"
)

// leaders is the number of partitions that brokers led before the shown or predicted fault, and the number that they lead after it.
type leaders struct {
	before, now int
	hidesChange bool // after several faults, "(-1)" would look like the effect of the latest one
}

type leadersByBroker map[int32]leaders

func (by leadersByBroker) add(broker int32, before, now int) {
	by[broker] = leaders{before: by[broker].before + before, now: by[broker].now + now}
}

// countLeaders leaves out internal topics, as the cards and the changes of leaders do.
func countLeaders(d *contract.Data) leadersByBroker {
	by := leadersByBroker{}
	if d.Snapshot == nil {
		return by
	}
	internal := failover.InternalTotals(d.Snapshot).By
	for id, load := range d.Snapshot.Loads() {
		leads := load.Leads - internal[id].Leads
		by.add(id, leads, leads)
	}
	if !d.Facts.HasFaults() && d.Predicted == nil {
		return by
	}
	for m, n := range countMoves(d) {
		by.add(m.counted, -n, -n)
		by.add(m.former, n, 0)
		by.add(m.present, 0, n)
	}
	for id, l := range by {
		l.hidesChange = d.HasSeveralFaults()
		by[id] = l
	}
	return by
}

// leaderMove has the leader of a partition in the snapshot, before a fault, and after it.
type leaderMove struct{ counted, former, present int32 }

func countMoves(d *contract.Data) map[leaderMove]int {
	moves := map[leaderMove]int{}
	for _, t := range d.Snapshot.Topics {
		for i := 0; i < len(t.Partitions) && !t.Internal; i++ {
			p := &t.Partitions[i]
			if former, present := d.Leaders(t, p); former != present {
				moves[leaderMove{p.Leader, former, present}]++
			}
		}
	}
	return moves
}

func (by leadersByBroker) of(brokers []contract.Node) (all leaders) {
	for _, n := range brokers {
		all.before += by[n.ID].before
		all.now += by[n.ID].now
		all.hidesChange = all.hidesChange || by[n.ID].hidesChange
	}
	return all
}

// line returns "1,004 leaders (+337)".
func (l leaders) line() ui.Line {
	count, noun, _ := strings.Cut(human.Counted(l.now, "leader"), " ")
	line := ui.Styled(themes.Strong, count).Dim(" " + noun)
	switch change := int64(l.now - l.before); {
	case l.hidesChange:
	case change > 0:
		return line.Add(themes.Changed, " (+"+human.Count(change)+")")
	case change < 0:
		return line.Dim(" (-" + human.Count(-change) + ")")
	}
	return line
}

// bar draws the leaders that were kept and those that were gained. most fills the width.
func (l leaders) bar(most, width int) ui.Line {
	cells := func(n int) int { return (n*width + most - 1) / max(most, 1) }
	all := max(cells(l.now), 0)
	kept := max(min(cells(l.before), all), 0)
	line := ui.Styled(themes.Accent, strings.Repeat(themes.Filled, kept)).Add(themes.Changed, strings.Repeat(themes.Filled, all-kept))
	return line.Add(themes.Border, strings.Repeat(themes.Dot, width-all))
}
