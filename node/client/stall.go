package client

import (
	"cmp"
	"time"
)

// stalls detects partitions that do not accept a writer's records. The writer's mutex guards it.
type stalls struct {
	late       time.Duration // response time from which a record counts as late, 0 if it is unknown
	partitions []unanswered
}

// unanswered holds the records of one partition that have no response yet.
type unanswered struct {
	records []sentRecord // oldest first
	first   sentRecord   // the first late record of the current stall
	stalled bool
	acked   time.Time // time of the response to first, zero until then
	// known is the length of the last stall, while all records since have been late. Only a longer wait is a new stall, so a slow
	// broker causes one, and not one for each record.
	known time.Duration
}

type sentRecord struct {
	number int64
	at     time.Time
}

func (s *stalls) sent(partition int, number int64, at time.Time) {
	w := &s.partitions[partition]
	w.records = append(w.records, sentRecord{number, at})
}

func (s *stalls) answered(partition int, number int64, at time.Time) {
	w := &s.partitions[partition]
	if w.stalled && w.first.number == number {
		w.acked = at
	}
	for i, r := range w.records {
		if r.number == number {
			if i > 0 {
				copy(w.records[1:i+1], w.records[:i])
			}
			w.records = w.records[1:]
			return
		}
	}
}

// forgive subtracts a pause of this process from the waiting times.
func (s *stalls) forgive(stood time.Duration) {
	for p := range s.partitions {
		w := &s.partitions[p]
		for i := range w.records {
			w.records[i].at = w.records[i].at.Add(stood)
		}
		w.first.at = w.first.at.Add(stood)
	}
}

// update calls report when a partition starts to stall, with length 0, and when it recovers, with the length of the
// stall. All stalls end when the writer ends.
func (s *stalls) update(now time.Time, end bool, report func(partition int, since time.Time, length time.Duration)) {
	if s.late == 0 {
		return
	}
	for p := range s.partitions {
		w := &s.partitions[p]
		var waited time.Duration
		if len(w.records) > 0 {
			waited = now.Sub(w.records[0].at)
		}

		if w.stalled && (end || waited <= s.late || !w.acked.IsZero()) {
			w.stalled, w.known = false, cmp.Or(w.acked, now).Sub(w.first.at)
			report(p, w.first.at, w.known)
		}
		switch {
		case waited <= s.late:
			w.known = 0
		case waited > w.known+s.late && !w.stalled && !end:
			w.stalled, w.first, w.acked = true, w.records[0], time.Time{}
			report(p, w.first.at, 0)
		}
	}
}
