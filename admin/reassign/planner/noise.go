package planner

import "slices"

// Writes differ a little between two readings. That does no harm while the leaders are within their tolerance. But a busy partition can
// put that out of reach, and each reading then finds a few other steps that gain next to nothing. So a plan that only works on leaders
// must remove an overload that is larger than such differences.

// overload is the load beyond the tolerances, summed over the brokers.
type overload struct {
	leaders int64 // above or below the mean
	loss    int64 // after the failure that is worst for each broker
}

func (l *layout) overload() (o overload) {
	for _, b := range l.receivers {
		excess := l.leaderShare.excess(b.led, tolerance)
		o.leaders += max(excess, -excess)
		var worst int64
		for _, d := range l.domains {
			if d.heirs[b.index] > 0 {
				worst = max(worst, d.share.excess(d.loadOf(b), lossTolerance))
			}
		}
		o.loss += worst
	}
	return o
}

// followsNoise reports whether all steps were for leaders that are weighed by their writes, and have gained too little.
func (l *layout) followsNoise(before overload) bool {
	hasWrites := slices.ContainsFunc(l.partitions, func(p *partition) bool { return p.load > idleLoad })
	if !hasWrites || l.steps == 0 || l.steps > l.leaderSteps {
		return false
	}
	after := l.overload()
	mean := float64(l.leaderShare)
	return float64(before.leaders-after.leaders) < precision*mean && float64(before.loss-after.loss) < tolerance*mean
}

// undoSteps gives all partitions their present replicas.
func (l *layout) undoSteps() {
	for _, p := range l.open {
		l.assign(p, p.from)
	}
	l.isWithinNoise = true
}
