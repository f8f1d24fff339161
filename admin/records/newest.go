package records

import (
	"context"
	"errors"
	"time"

	"kdrill/internal/sleep"
)

// firstRange is the number of offsets that a search with a filter first reads in each partition.
const firstRange = 1 << 14

// newest keeps the newest matches of several topics. Unlike [reading.back], it reads further only in the partitions that may have
// newer ones, because there may be thousands.
type newest struct {
	reading *reading
	held    matches
	keep    int

	arrivals     int
	hasDropped   bool
	isChanged    bool // since the last batch
	isOverweight bool // matches were dropped because of their size
}

func (r *reading) deliverNewest(ctx context.Context) error {
	n := newest{reading: r, keep: r.spec.Start.Last}
	if err := n.search(ctx); err != nil {
		return err
	}
	return r.passFound(ctx, n.held.sorted())
}

func (n *newest) search(ctx context.Context) error {
	r := n.reading
	r.take = n.add
	for n.keep > 0 {
		for _, c := range r.open {
			if c.isDone() && !c.isAbandoned && c.from > c.start {
				n.extend(c)
			}
		}
		if !r.sweep() {
			break
		}
		if err := r.step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// extend begins an earlier range if that may have newer matches than the oldest one that is held.
func (n *newest) extend(c *cursor) {
	r := n.reading
	if len(n.held.list) >= n.keep && c.timeBeforeRange() <= n.held.list[0].at.UnixMilli() {
		r.counts.Searched += c.from - c.start
		n.hasDropped = true
		return
	}

	size := int64(2*n.keep/len(r.cursors) + 2) // the last records are probably spread over all partitions
	if c.until > c.from {
		size = min(4*(c.until-c.from), mostAtOnce)
	} else if r.spec.HasFilters() {
		size = max(size, firstRange)
	}
	c.setRange(max(c.start, c.from-size), c.from)
}

// add keeps a match, and drops the oldest ones if there are too many, or if they are too large.
func (n *newest) add(_ *cursor, r *Record) error {
	if len(n.held.list) >= n.keep && r.Time.Before(n.held.list[0].at) {
		n.hasDropped = true
		return nil
	}
	if n.reading.phase == following {
		n.arrivals++
	}
	n.held.add(match{r.Time, n.reading.hold(r), n.arrivals})
	n.isChanged = true

	for len(n.held.list) > n.keep || n.isTooLarge() {
		if len(n.held.list) <= n.keep && !n.isOverweight {
			n.isOverweight = true
			n.reading.lost("older records are left out, because the newer ones fill the limit of 64 MB")
		}
		n.held.takeOldest()
		n.keep = min(n.keep, len(n.held.list)) // so that no older record fills the gap
		n.hasDropped = true
	}
	return nil
}

func (n *newest) isTooLarge() bool {
	return n.held.weight > mostHeld && len(n.held.list) > 1 && !n.reading.spec.Whole
}

// runSeveral is [Tail.Run] for several topics. Each batch has all the matches that are kept, so a slow reader misses
// nothing.
func (t *Tail) runSeveral(ctx context.Context) error {
	if t.spec.Start.Kind != StartLast || t.spec.Start.Last < 1 {
		return errors.New("batches of several topics need a number of last records")
	}
	r, err := t.open(ctx)
	if err != nil {
		return err
	}
	defer r.close()

	n := newest{reading: r, keep: t.spec.Start.Last}
	var last Batch
	r.seen = func() {
		if !n.isBatchDue(&last) {
			return
		}
		if n.publish(&last, t.batches); last.Live && t.spec.Follow { // new records gather at the brokers meanwhile
			_ = sleep.For(ctx, cadence)
		}
	}
	r.seen()
	if err := r.runWith(ctx, n.search, n.add); err != nil {
		return err
	}

	r.phase = following // the last batch reports that all existing records are read
	r.seen()
	return nil
}

func (n *newest) isBatchDue(last *Batch) bool {
	r := n.reading
	if r.phase != following {
		return time.Since(last.At) >= 2*cadence
	}
	return !last.Live || n.isChanged || r.problem() != last.Problem || !haveSameLosses(r.counts.Losses, last.Losses)
}

// publish updates the last batch, and sends it.
func (n *newest) publish(last *Batch, batches chan Batch) {
	if n.isChanged {
		last.Records = n.held.sorted()
		n.isChanged = false
	}
	last.Progress = n.reading.progress()
	last.Begins = !n.hasDropped
	last.At = time.Now()

	select {
	case <-batches: // the reader has not received it, and this one replaces it
	default:
	}
	batches <- *last
}
