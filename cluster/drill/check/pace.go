package check

import (
	"cmp"
	"slices"
	"time"
)

// poll is the time between two looks at a condition.
const poll = 20 * time.Millisecond

// pace has the times of a program. The limits grow with them, so that a slow program or a busy machine causes no finding.
type pace struct {
	timeout, late time.Duration // of the user, 0 for the defaults
	refusal       time.Duration // the same
	perRecord     time.Duration // the usual time between two deliveries, 0 unless the program is slow
	startup       time.Duration // from the start of the process until it was ready
	latency       time.Duration // from the sending of the calm records until all had arrived
}

// startLimit returns how long the program may take until it is ready.
func (p pace) startLimit() time.Duration { return cmp.Or(p.timeout, max(time.Minute, 4*p.startup)) }

// stallLimit returns how long the program may deliver nothing. Many programs pause for 30 s after an error.
func (p pace) stallLimit() time.Duration {
	return cmp.Or(p.timeout, 40*time.Second+2*p.startup+2*p.latency)
}

// lateLimit returns how long records may take that the program has passed over. It allows for a lease of 30 s.
func (p pace) lateLimit() time.Duration {
	return cmp.Or(p.late, p.timeout, 30*time.Second+p.moment()+2*p.latency)
}

// refusalLimit returns how long a write is refused. It outlasts the ten attempts of Spring, and pauses of 1, 2, 4 and 8 s.
func (p pace) refusalLimit() time.Duration { return cmp.Or(p.refusal, 16*time.Second+12*p.perRecord) }

// sized reduces a usual number of records to those that a slow program handles in ten seconds, but keeps one for each lane.
func (p pace) sized(count, lanes int) int {
	if p.perRecord == 0 || count > calmRecords {
		return count
	}
	return min(count, max(lanes, int(10*time.Second/p.perRecord)))
}

// learnTimePerRecord recognises a slow program by the median gap between its deliveries. One that collects batches has few long gaps.
func (p *pace) learnTimePerRecord(calm []*SentRecord, lanes int) {
	const slow = 400 * time.Millisecond
	var arrivals []time.Time
	for _, r := range calm {
		if n := len(r.Copies); n > 0 {
			arrivals = append(arrivals, r.Copies[n-1].Seen)
		}
	}
	if len(arrivals) < 2 {
		return
	}
	slices.SortFunc(arrivals, time.Time.Compare)
	var gaps []time.Duration
	for i, at := range arrivals[1:] {
		gaps = append(gaps, at.Sub(arrivals[i]))
	}
	slices.Sort(gaps)
	if median := gaps[len(gaps)/2]; median > slow {
		p.perRecord = median
		p.latency -= median * time.Duration(len(calm)-p.sized(len(calm), lanes))
		p.latency = max(p.latency, median*time.Duration(lanes))
	}
}

// moment returns how long to wait for something that the program does at once, or never.
func (p pace) moment() time.Duration {
	return min(max(time.Second, p.startup+p.latency), 3*time.Second)
}

// backlog returns the number of records that the program handles in about half a second.
func (p pace) backlog() int {
	if p.perRecord > 0 {
		return lightLoad / 2
	}
	return min(max(int(calmRecords*time.Second/2/max(p.latency, time.Millisecond)), 18), 120)
}

// quietTime measures for how long nothing has arrived. It advances only with readings of the output, and skips most of a long gap
// between two of them, because the program may not have run either: the machine was suspended or overloaded.
type quietTime struct {
	total        time.Duration
	since, until time.Time
}

func (q *quietTime) advance(reading time.Time) {
	const longestGap = 2 * time.Second
	if reading.After(q.until) {
		q.total += min(reading.Sub(q.until), longestGap)
		q.until = reading
	}
}

// restart begins again at the latest of some events, unless it has already begun there.
func (q *quietTime) restart(events ...time.Time) {
	for _, event := range events {
		if event.After(q.since) {
			*q = quietTime{since: event, until: event}
		}
	}
}
