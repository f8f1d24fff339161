package controller

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/kafka/image"
	"kdrill/node/kafka/record"
)

// maxBatch is the greatest number of records that are appended together, as in Apache's controllers. A change that needs
// more must be safe to interrupt between them.
const maxBatch = 10_000

// term is the time in which this node is the active controller.
type term struct {
	*Controller
	epoch    int32
	ahead    *image.Image       // with everything that was written
	out      []record.Record    // written, and not appended yet
	last     int64              // offset of the last appended record
	sessions map[int32]*session // by broker
	refused  map[int32]string   // why brokers could not register
	waiting  []waiting          // by offset
	timers   []*time.Timer
	idle     bool // nothing was appended since the last NoOp was due
}

// waiting is a request whose records are not committed yet.
type waiting struct {
	offset int64
	done   func(error)
}

func newTerm(c *Controller, epoch int32) *term {
	t := &term{
		Controller: c, epoch: epoch, ahead: c.committed.Image(), last: c.committed.Image().Offset,
		sessions: map[int32]*session{}, refused: map[int32]string{},
	}
	for id, b := range t.ahead.Brokers.All() {
		t.sessions[id] = newSession(c.registrations[id])
		if !b.Fenced { // the previous controller knew when it was heard last
			t.sessions[id].contact = time.Now()
		}
	}
	return t
}

// begin writes the records that make the log valid, and starts the controller's tasks.
func (t *term) begin() {
	if t.inTransaction {
		t.write(&record.AbortTransaction{Reason: new("Controller failover")})
	}
	if t.ahead.Version() == 0 {
		t.write(&record.BeginTransaction{Name: new("Bootstrap records")})
		t.write(t.settings.Bootstrap...)
		if t.elr() {
			t.write(t.clusterMinISR())
		}
		t.write(&record.EndTransaction{})
	}
	t.commit(func(error) {})
	if t.term != t { // the lead is lost already
		return
	}
	t.every(t.settings.MaxIdle, t.showLife)
	t.every(t.settings.SessionTimeout/8, t.fenceSilent)
	t.every(t.settings.Rebalance, t.rebalance)
	t.every(t.settings.UncleanCheck, t.electUnclean)
	t.every(t.settings.Values.Millis("delegation.token.expiry.check.interval.ms"), t.removeExpired)
}

// end fails the requests that wait.
func (t *term) end() {
	for _, timer := range t.timers {
		timer.Stop()
	}
	for _, w := range t.waiting {
		w.done(kerr.NotController)
	}
}

// every repeats a task until the term ends. An interval of 0 disables it.
func (t *term) every(interval time.Duration, task func()) {
	if interval <= 0 {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(interval, func() {
		t.queue.add(func() {
			if t.term == t {
				task()
				t.commit(func(error) {})
				timer.Reset(interval)
			}
		})
	})
	t.timers = append(t.timers, timer)
}

func (t *term) showLife() {
	if t.idle {
		t.write(&record.NoOp{})
	}
	t.idle = true
}

// write applies records to the state ahead. They are appended when the event ends.
func (t *term) write(records ...record.Record) {
	next, err := t.ahead.Apply(records...)
	t.report(err)
	t.ahead, t.out = next, append(t.out, records...)
}

// try undoes what change has written if it returns an error.
func (t *term) try(change func() error) error {
	ahead, written := t.ahead, len(t.out)
	err := change()
	if err != nil {
		t.ahead, t.out = ahead, t.out[:written]
	}
	return err
}

// commit appends what was written, and calls done when it and everything before is committed.
func (t *term) commit(done func(error)) {
	for batch := range slices.Chunk(t.out, maxBatch) {
		if !t.append(batch) {
			t.resign()
			done(kerr.NotController)
			return
		}
	}
	t.out = nil
	if t.committed.Image().Offset >= t.last {
		done(nil)
		return
	}
	t.waiting = append(t.waiting, waiting{t.last, done})
}

func (t *term) append(batch []record.Record) bool {
	values := make([][]byte, len(batch))
	for i, r := range batch {
		values[i] = record.Append(nil, r, record.Version(r, t.ahead.Version()))
	}
	last, err := t.log.Append(t.epoch, values)
	if err != nil {
		t.logger.Warn("records were not appended to the metadata log", "err", err)
		return false
	}
	t.last, t.idle = last, false
	for i, r := range batch {
		if b, ok := r.(*record.RegisterBroker); ok {
			t.sessions[b.BrokerID].registered = last - int64(len(batch)-1-i)
		}
	}
	return true
}

// release answers the requests whose records are committed.
func (t *term) release(committed int64) {
	n := 0
	for n < len(t.waiting) && t.waiting[n].offset <= committed {
		n++
	}
	ready := t.waiting[:n]
	t.waiting = t.waiting[n:]
	for _, w := range ready {
		w.done(nil)
	}
}
