package contract

import (
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster/fault/history"
)

// ReadFaults reads the faults of the cluster until the shown moment; the answer is [Faults].
type ReadFaults struct {
	Runs bool // also read the saved runs of drills again
	// LookBack is the cluster whose logs the first such request searches for absences of brokers, or nil.
	LookBack *admin.Snapshot
}

// MayLookBack reports whether enough is known for a search in Kafka's logs. A local cluster needs none, because its supervisor has seen
// all of its life.
func (d *Data) MayLookBack() bool {
	const firstReading = 8 * time.Second // groups and configs may also be denied
	s := d.Snapshot
	if d.IsLocal() || d.IsPast || s == nil || s.Problem != "" || s.TopicsAt.IsZero() {
		return false
	}
	lacksConfigs := slices.ContainsFunc(s.Topics, func(t *admin.Topic) bool { return t.MinISR == 0 })
	isRead := !s.GroupsAt.IsZero() && s.Mode != admin.ModeUnknown && !lacksConfigs
	return isRead || d.Now.Sub(s.Looks.Last()) >= firstReading
}

// ShowMoment shows the overview as it was at a time.
type ShowMoment struct {
	At    time.Time
	Steps int // the number of moments after the last one at that time
}

// Faults has the faults and drills of the cluster, the newest first.
type Faults struct {
	All []history.Entry
	Err error

	Searching string          // the progress of a search in the logs
	Searched  *admin.Absences // its result, or nil
}
