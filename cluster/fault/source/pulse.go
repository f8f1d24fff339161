package source

import "time"

// pulse follows a number that grows now and then: the end of a partition, or the committed offsets of a group.
//
// Traffic has pauses without any fault. So a silence is evidence only if the number has grown steadily before it, and if it is several
// times as long as the longest recent pause.
type pulse struct {
	value               int64
	readAt              time.Time
	steadySince, grewAt time.Time
	longestPause        time.Duration // between two readings with growth, if there was one without
	pausedAt            time.Time     // the end of that pause
}

const (
	minSteady    = 3 * time.Second
	minSilence   = 2 * time.Second
	silentFactor = 3
	pauseMemory  = time.Minute
)

// next returns the pulse after a reading.
func (p pulse) next(value int64, at time.Time) pulse {
	switch {
	case p.readAt.IsZero() || value == p.value:
	case p.grewAt.IsZero() || p.isSilent():
		p.steadySince, p.grewAt = at, at
	default:
		if at.Sub(p.pausedAt) > pauseMemory {
			p.longestPause = 0
		}
		if pause := at.Sub(p.grewAt); p.readAt.After(p.grewAt) && pause >= p.longestPause {
			p.longestPause, p.pausedAt = pause, at
		}
		p.grewAt = at
	}
	p.value, p.readAt = value, at
	return p
}

// isSilent reports whether steady growth has ceased.
func (p pulse) isSilent() bool {
	wasSteady := p.grewAt.Sub(p.steadySince) >= max(minSteady, 2*p.longestPause)
	return wasSteady && p.readAt.Sub(p.grewAt) > max(minSilence, silentFactor*p.longestPause)
}
