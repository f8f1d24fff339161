package nodes

import (
	"math"
	"time"

	"kdrill/cluster"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// shareOver is the least time over which a share is measured. The system counts CPU time in steps of 10 ms.
const shareOver = 2 * time.Second

// cpuMeter derives the share of one core that each process uses from its total CPU time.
type cpuMeter struct {
	earlier *cluster.Status
	shares  map[int]float64 // by pid
}

func (m *cpuMeter) take(now *cluster.Status) {
	if now == nil || m.earlier == nil {
		*m = cpuMeter{earlier: now}
		return
	}
	passed := now.At.Sub(m.earlier.At)
	if 0 <= passed && passed < shareOver {
		return
	}

	shares := map[int]float64{}
	isRecent := 0 < passed && passed < time.Minute // the screen may have been closed, or may show another moment
	for _, n := range now.Nodes {
		if before, _ := m.earlier.Node(n.Name); isRecent && n.CPU > 0 && before.PID == n.PID {
			shares[n.PID] = float64(n.CPU-before.CPU) / float64(passed)
		}
	}
	*m = cpuMeter{earlier: now, shares: shares}
}

func (m *cpuMeter) cell(pid int) ui.Cell {
	share, isKnown := m.shares[pid]
	switch {
	case pid == 0:
		return ui.Cell{Order: -1}
	case !isKnown: // until the second reading
		return unknownCell
	}
	return ui.Cell{Text: human.Percent(math.Round(100 * share)), Order: share}
}
