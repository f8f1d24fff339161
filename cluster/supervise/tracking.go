package supervise

import (
	"bytes"
	"context"
	"encoding/json"
	"sync/atomic"
	"time"

	"kdrill/admin/failure"
)

// tracking compares the timeline with the faults in the status. A tracker derives the faults from the timeline, a moment later.
type tracking struct {
	expected bool         // there is a tracker
	recorded atomic.Int64 // the number of events that a status must include
	included atomic.Int64 // the number of events that the faults include
}

// ShowFaults takes the faults of a status. They include the first events of the timeline, up to the given number.
func (s *Supervisor) ShowFaults(faults []failure.Fault, spans json.RawMessage, at time.Time, events int) {
	s.post(func() {
		isSame := failure.Failure{Faults: faults}.IsSame(failure.Failure{Faults: s.faults}) && bytes.Equal(spans, s.spans)
		if !isSame || !at.Equal(s.faultsAt) {
			s.faults, s.spans, s.faultsAt = faults, spans, at
			s.view.set(s.status())
		}
		s.tracking.included.Store(int64(events))
	})
}

// EarlierEvents returns the numbers of the events that earlier supervisors have recorded since their first fault.
func (s *Supervisor) EarlierEvents() (first, end int) {
	return s.timeline.firstNeeded, s.timeline.earlier
}

// awaitEarlierFaults makes a status wait until the tracker has read the faults of earlier supervisors. Until then, none would seem open.
func (s *Supervisor) awaitEarlierFaults() {
	if s.timeline.firstNeeded < s.timeline.length {
		s.tracking.recorded.Store(int64(s.timeline.length))
	}
}

// Interrupted reports whether the last supervisor ended while the cluster was not down.
func (s *Supervisor) Interrupted() bool { return s.interrupted }

// trackTime limits how long a status waits for its faults. A tracker needs this long only if thousands of partitions change at once.
const trackTime = 5 * time.Second

// tracked waits until the faults in the status include what this supervisor has recorded. So a program that kills a node and then requests the
// status finds the fault.
func (s *Supervisor) tracked(ctx context.Context) {
	if !s.tracking.expected {
		return
	}
	recorded := s.tracking.recorded.Load()
	limit := time.After(trackTime)
	for s.tracking.included.Load() < recorded {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-limit:
			return
		case <-s.ended:
			return
		case <-ctx.Done():
			return
		}
	}
}
