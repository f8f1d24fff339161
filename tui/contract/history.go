package contract

import (
	"time"

	"kdrill/cluster/fault/history"
)

// ReadFaults reads the faults of the cluster until the shown moment; the answer is [Faults].
type ReadFaults struct {
	Runs bool // also read the saved runs of drills again
}

// ShowMoment shows the overview as it was at a time.
type ShowMoment struct {
	At    time.Time
	Steps int // the number of moments after the last one at that time
}

// Faults has the faults and drills of the cluster, the newest first.
type Faults struct {
	All []history.Fault
	Err error
}
