package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/broker/share/delivery"
	"kdrill/node/kafka/log"
)

// A Summary is a state without its batches. Unknown numbers are -1.
type Summary struct {
	StateEpoch, LeaderEpoch int32
	Start                   int64
	Done                    int32 // records from Start on that will not be delivered again
}

func (s *state) summary() Summary { return Summary{s.stateEpoch, s.leaderEpoch, s.start, s.done} }

// Initialize begins a state at an offset, or at -1 if the first leader shall choose it.
func (c *Coordinator) Initialize(k Key, stateEpoch int32, start int64) error {
	return c.change(k, true, func(now *state, at time.Time) (*state, *log.Record, error) {
		next := state{stateEpoch: stateEpoch, start: start, created: at.UnixMilli(), written: at.UnixMilli()}
		if start < 0 {
			next.start, next.done = -1, -1
		}
		if now != nil {
			if now.stateEpoch > stateEpoch && stateEpoch >= 0 {
				return nil, nil, kerr.FencedStateEpoch
			}
			next.snapshotEpoch = now.snapshotEpoch + 1
		}
		r := next.snapshot(k, at)
		return &next, &r, nil
	})
}

// Read returns a state to the leader of its partition. Older leaders cannot change it any more.
func (c *Coordinator) Read(k Key, leaderEpoch int32) (summary Summary, batches []delivery.Batch, err error) {
	err = c.change(k, false, func(now *state, at time.Time) (*state, *log.Record, error) {
		switch {
		case now == nil:
			return nil, nil, kerr.InvalidRequest
		case now.leaderEpoch > leaderEpoch:
			return nil, nil, kerr.FencedLeaderEpoch
		}
		summary, batches = now.summary(), now.batches
		if now.leaderEpoch == leaderEpoch {
			return nil, nil, nil
		}
		next := now.change(-1, now.done, nil)
		next.leaderEpoch = leaderEpoch
		r := c.record(&next, k, now.start, nil, at)
		return &next, &r, nil
	})
	return summary, batches, err
}

// Write changes a state.
func (c *Coordinator) Write(k Key, by Summary, changed []delivery.Batch) error {
	return c.change(k, false, func(now *state, at time.Time) (*state, *log.Record, error) {
		switch {
		case now == nil:
			return nil, nil, kerr.InvalidRequest
		case by.LeaderEpoch >= 0 && now.leaderEpoch > by.LeaderEpoch:
			return nil, nil, kerr.FencedLeaderEpoch
		case by.StateEpoch >= 0 && now.stateEpoch > by.StateEpoch:
			return nil, nil, kerr.FencedStateEpoch
		}
		next := now.change(by.Start, by.Done, changed)
		r := c.record(&next, k, by.Start, changed, at)
		return &next, &r, nil
	})
}

// record returns the record of a changed state: the changes, or a snapshot after enough of them.
func (c *Coordinator) record(next *state, k Key, start int64, changed []delivery.Batch, now time.Time) log.Record {
	if next.updates <= c.cfg.Settings.UpdatesPerSnapshot {
		return next.update(k, start, delivery.Combine(nil, changed, start), now)
	}
	next.created = now.UnixMilli()
	return next.renew(k, now)
}

// renew begins the next snapshot.
func (s *state) renew(k Key, now time.Time) log.Record {
	s.snapshotEpoch, s.written, s.updates = s.snapshotEpoch+1, now.UnixMilli(), 0
	return s.snapshot(k, now)
}

// Delete removes a state, if it exists.
func (c *Coordinator) Delete(k Key) error {
	return c.change(k, false, func(now *state, at time.Time) (*state, *log.Record, error) {
		if now == nil {
			return nil, nil, nil
		}
		r := k.record(snapshotType, nil, at)
		return nil, &r, nil
	})
}

// Summarize returns a state without its batches. A state that does not exist has no start.
func (c *Coordinator) Summarize(k Key) (summary Summary, err error) {
	summary = Summary{Start: -1, Done: -1}
	err = c.change(k, false, func(now *state, _ time.Time) (*state, *log.Record, error) {
		if now != nil {
			summary = now.summary()
		}
		return nil, nil, nil
	})
	return summary, err
}
