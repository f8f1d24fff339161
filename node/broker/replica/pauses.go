package replica

import (
	"slices"
	"sync"
	"time"

	"kdrill/node/kafka/weakness"
)

// pauseInterval is the least time between two readings of the pauses, and so the delay with which one begins or ends.
const pauseInterval = 25 * time.Millisecond

// pauses has the followers that the user has paused. The file is read on demand, so that an idle broker does not wake up for it.
type pauses struct {
	mu       sync.Mutex
	readAt   time.Time
	all      weakness.Pauses
	isBroken bool // the last reading failed, which was logged once
}

// pausesOf returns the pauses of a broker's followers.
func (r *Replicas) pausesOf(broker int32, now time.Time) []weakness.Pause {
	path := r.cfg.Settings.PausesFile
	if path == "" {
		return nil
	}

	p := &r.pauses
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.readAt) < pauseInterval {
		return p.all[broker]
	}

	all, err := weakness.ReadPauses(path)
	if err == nil {
		p.all = all
	} else if !p.isBroken {
		r.log.Error("the pauses of followers cannot be read", "err", err)
	}
	p.isBroken = err != nil
	p.readAt = now
	return p.all[broker]
}

func isPaused(all []weakness.Pause, p *partition) bool {
	return slices.ContainsFunc(all, func(pause weakness.Pause) bool { return pause.Covers(p.String()) })
}
