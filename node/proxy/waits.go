package proxy

import (
	"slices"
	"time"

	"kdrill/admin/apps/waits"
)

// noticeable is the shortest wait that is reported.
const noticeable = 500 * time.Millisecond

// wait is the state of one partition for one client. from is the time since which requests have failed or got no
// response.
type wait struct {
	from     time.Time // zero while requests succeed
	tried    time.Time // time of the last request
	worked   time.Time // time of the last success
	pending  int
	through  *exchange // connection of the last request
	supposed           // start of a wait for writes
	arrival            // of records for a consumer
	interest           // of a consumer
}

// supposed tells how long a producer really waited whose connection was lost while it wrote nothing. Java's producers avoid
// a partition without a leader, if they may choose. So the wait begins with the first record that they had for it.
type supposed struct {
	unsure bool          // nothing was being written when the wait began, and timestamps tell what followed
	first  time.Time     // timestamp of the first record that was sent since the last success
	ahead  time.Duration // time between the timestamp and the request, if nothing is wrong
}

// chosen is the difference to the clock from which the application seems to choose its timestamps. They then say nothing about
// waits.
const chosen = time.Minute

// arrival describes when a consumer last got records.
type arrival struct {
	got     time.Time
	lag     time.Duration // how old they were, by their timestamps
	broker  int32
	trouble time.Time // start of the last wait, until records arrive
}

// interest describes whether a consumer wants records of a partition. One that does not fetch does not wait, such as the restore consumer of
// Kafka Streams between two restorations.
type interest struct {
	wanted time.Time // when it last fetched the partition
	lost   time.Time // when it lost the connection while it was not fetching
}

// mostStalls limits the number of stalls that are kept for a client.
const mostStalls = 1000

func waitFor(waits map[waits.Partition]*wait, p waits.Partition) *wait {
	w := waits[p]
	if w == nil {
		w = &wait{}
		if len(waits) < mostNames {
			waits[p] = w
		}
	}
	return w
}

// begin records a request.
func (w *wait) begin(now time.Time) {
	w.tried = now
	w.pending++
	if w.from.IsZero() {
		w.from = now
	}
}

// fail records an error or a lost connection, for a request that was sent at the time sent.
func (w *wait) fail(sent, now time.Time) {
	w.pending = max(0, w.pending-1)
	w.tried = now
	w.lose(sent)
}

// lose records that the client waits since a time, because of a lost connection for example. Another request may have
// succeeded since then: it ended an earlier wait.
func (w *wait) lose(since time.Time) {
	if since.Before(w.worked) {
		since = w.worked
	}
	if w.from.IsZero() || since.Before(w.from) {
		w.from = since
	}
}

// suppose records that the client lost the connection on which it usually writes. dated tells whether its timestamps can be
// relied on, see library.Library.
func (w *wait) suppose(now time.Time, dated bool) {
	if w.from.IsZero() {
		w.from, w.unsure = now, dated
	}
}

// holds records the timestamp of the first record of a request.
func (w *wait) holds(created, sent time.Time) {
	if created.IsZero() {
		return
	}
	if w.first.IsZero() || created.Before(w.first) {
		w.first = created
	}
	if w.from.Equal(sent) { // neither a repetition nor one of several requests at the same time
		w.ahead = sent.Sub(created)
	}
}

// end records a success, and returns the start of the wait that it ends.
func (w *wait) end(now time.Time) (from time.Time) {
	from = w.from
	if had := w.first.Add(w.ahead); w.unsure && !w.first.IsZero() && w.ahead.Abs() < chosen && had.After(from) && had.Before(now) {
		from = had
	}
	w.unsure, w.first = false, time.Time{}
	if !from.IsZero() {
		w.trouble = from
	}
	w.from, w.worked = time.Time{}, now
	if w.pending = max(0, w.pending-1); w.pending > 0 {
		w.from = now
	}
	return from
}

// settling is the longest time between the first success after a wait and records that were written before it.
const settling = 4 * time.Second

// arrives records that a consumer gets records with these timestamps from a broker. It returns the start of the wait that this ends, zero if there
// was none.
//
// A consumer gets empty responses while its leader cannot replicate, while the leader does not know that it has been replaced, and often also at
// first from a new leader. So its wait is longer than the time of the errors: it begins with the first record that it did not get, and ends with the
// record's arrival. Timestamps alone prove no wait, because applications may choose them. They only count if something has gone wrong.
func (w *wait) arrives(created, latest time.Time, broker int32, now time.Time) (from time.Time) {
	written, before := created.Add(w.lag), w.arrival
	from = w.from
	switch {
	case !from.IsZero():
	case now.Sub(w.worked) < settling && written.Before(w.worked):
		from = w.trouble
	case broker != w.broker && !w.got.IsZero() && latest.Sub(created) >= noticeable:
		from = now
	}
	w.arrival = arrival{got: now, lag: w.lag, broker: broker}
	if from.IsZero() {
		w.lag = now.Sub(created)
	} else if !before.got.IsZero() && written.Before(from) && written.After(before.got.Add(-steady)) { // it may have been on its way with the last ones
		from = written
		if from.Before(before.got) {
			from = before.got
		}
	}
	w.from, w.worked = time.Time{}, now
	return from
}

// prolong adds a wait for records to the stalls, in place of the part that seemed to be all of it.
func (c *client) prolong(at waits.Partition, seemed, from, now time.Time) {
	if from.IsZero() {
		return
	}
	c.stalls = slices.DeleteFunc(c.stalls, func(s waits.Wait) bool { return s.Does == "read" && s.Partition == at && s.From.Equal(seemed) })
	c.over(from, "read", at, now)
}

// over adds a wait that has ended to the stalls, if it was long enough.
func (c *client) over(from time.Time, does string, at waits.Partition, now time.Time) {
	if from.IsZero() || now.Sub(from) < noticeable {
		return
	}
	if len(c.stalls) == mostStalls {
		c.stalls = c.stalls[1:]
	}
	c.stalls = append(c.stalls, waits.Wait{Does: does, Partition: at, From: from, Seconds: now.Sub(from).Seconds(), Steps: c.between(from, now)})
}
