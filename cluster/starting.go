package cluster

import (
	"slices"
	"time"
)

const (
	// startSettles is how long after its last node a starting cluster may still elect leaders and fill its ISRs.
	startSettles = 3 * time.Second
	// maxStart is the time after which a node that does not serve is a problem.
	maxStart = time.Minute
)

// IsStarting reports whether kdrill was starting the whole cluster at a time. Missing brokers and leaders are then no trouble. The
// status may be nil.
func (s *Status) IsStarting(at time.Time) bool {
	if s == nil || s.Attached != nil || s.Problem != "" || len(s.LatestFaults) > 0 {
		return false
	}
	isRecent := false
	for _, n := range s.Nodes {
		switch {
		case !n.Role.Member():
		case s.hasJoinedLater(n):
			return false
		case n.State == Serving:
			isRecent = isRecent || at.Sub(n.Since) < startSettles
		case (n.State == Waiting || n.State == Starting) && at.Sub(n.Since) < maxStart:
			isRecent = true
		default:
			return false
		}
	}
	return isRecent
}

// hasJoinedLater reports whether a node was started in a cluster that had been serving for a while.
func (s *Status) hasJoinedLater(n NodeStatus) bool {
	return slices.ContainsFunc(s.Nodes, func(other NodeStatus) bool {
		return other.Role == Broker && other.State == Serving && n.Started.Sub(other.Since) > startSettles
	})
}
