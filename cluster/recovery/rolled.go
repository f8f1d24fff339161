package recovery

import (
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// rollGap is the longest time between the end of one restart and the next one of the same rolling restart.
const rollGap = 10 * time.Second

// rolls reports whether a fault continues the rolling restart that the latest clock belongs to.
func rolls(clocks []*Clock, e admin.Event) bool {
	if len(clocks) == 0 || e.New != string(cluster.Restart) {
		return false
	}
	last := clocks[len(clocks)-1]
	return last.restarts() && last.Fault.By == e.By && (last.Open() || e.At.Sub(last.OverAt) < rollGap)
}

func (c *Clock) restarts() bool { return c.Fault.New == string(cluster.Restart) }

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
