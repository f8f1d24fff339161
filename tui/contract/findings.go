package contract

import (
	"time"

	"kdrill/admin"
)

// Mute mutes a finding for this cluster, or unmutes it.
type Mute struct {
	Key   string
	Muted bool
}

// ReadLags reads the recorded lag of a group; the answer is [Lags].
type ReadLags struct {
	Group    string
	From, To time.Time
}

// Lags is the recorded lag of a group. It has no points if the cluster is not recorded.
type Lags struct {
	ReadLags
	Points []admin.LagPoint
}

// StaleGroup is [Data.Stale] for a group. Many groups are read less often than the interval.
func (d Data) StaleGroup(g *admin.Group) time.Duration {
	if age := d.Stale(g.At); age > 2*d.Snapshot.GroupsEvery {
		return age
	}
	return 0
}
