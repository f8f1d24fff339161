package records

import (
	"context"
	"maps"
	"sync"
	"time"

	"kdrill/internal/background"
)

// Batches returns the channel with the records that Run reads. A slow reader gets the newest ones and the number of
// missed ones. The channel is closed when Run returns.
func (t *Tail) Batches() <-chan Batch { return t.batches }

// cadence is the minimum time between two batches.
const cadence = 40 * time.Millisecond

// Run reads until ctx ends or, without Follow, until the end of the topic. Batches delivers the records.
func (t *Tail) Run(ctx context.Context) error {
	defer close(t.batches)
	if t.spec.Latest {
		return t.runLatest(ctx)
	}
	if !t.spec.ActivityUntil.IsZero() {
		return t.runActivity(ctx)
	}
	if t.spec.several() {
		return t.runSeveral(ctx)
	}
	r, err := t.open(ctx)
	if err != nil {
		return err
	}
	defer r.close()
	c := &conflater{limit: t.spec.Buffer, out: t.batches}
	r.seen = func() { c.note(r.progress()) }
	r.older = c.older
	ctx, stop := context.WithCancel(ctx)
	var flushing background.Tasks
	flushing.Go(func() {
		tick := time.NewTicker(cadence)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case now := <-tick.C:
				c.flush(now)
			}
		}
	})
	page := 0 // bytes
	err = r.run(ctx, func(record *Record) error {
		c.add(*record)
		if page += record.Held(); t.spec.Max > 0 && page > mostPending/2 {
			return errEnough
		}
		return nil
	})
	c.note(r.progress())
	stop()
	flushing.Wait()
	c.flush(time.Now())
	if err == errEnough {
		return nil
	}
	return err
}

// mostPending limits the size of the records that wait for a slow reader, in bytes.
const mostPending = 8 << 20

// conflater adds new records to the ones that the reader has not received yet.
type conflater struct {
	limit int
	out   chan Batch

	mu      sync.Mutex
	pending Batch
	weight  int // bytes of the pending records
	changed bool
}

func (c *conflater) add(r Record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending.Records = append(c.pending.Records, r)
	c.weight += r.Held()
	if len(c.pending.Records) >= 2*c.limit || c.weight > 2*mostPending {
		c.cut()
	}
	c.changed = true
}

// older adds records that are older than all others.
func (c *conflater) older(list []Record) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending.Older = Join(list, c.pending.Older)
	c.changed = c.changed || len(list) > 0
}

// cut drops all but the newest records.
func (c *conflater) cut() {
	if extra := Newest(c.pending.Records, c.limit, mostPending); extra > 0 {
		c.pending.Missed += int64(extra)
		c.pending.Records = append([]Record(nil), c.pending.Records[extra:]...)
	}
	c.weight = 0
	for _, r := range c.pending.Records {
		c.weight += r.Held()
	}
}

func (c *conflater) note(p Progress) {
	c.mu.Lock()
	defer c.mu.Unlock()
	was := &c.pending.Progress
	c.changed = c.changed || was.Searched != p.Searched || was.Problem != p.Problem || was.Live != p.Live || !maps.Equal(was.From, p.From)
	c.changed = c.changed || !haveSameLosses(was.Losses, p.Losses)
	c.changed = c.changed || !maps.Equal(was.Starts, p.Starts) || p.Epochs.IsOfOtherTopic(was.Epochs)
	*was = p
}

// flush sends the new records, together with an unread batch that is still in the channel. The first records wait for the first
// progress, because a reader needs the range to which they belong.
func (c *conflater) flush(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.changed || c.pending.To == nil {
		return
	}
	select {
	case unread := <-c.out:
		c.pending.Older = Join(c.pending.Older, unread.Older)
		c.pending.Records = append(unread.Records[:len(unread.Records):len(unread.Records)], c.pending.Records...)
		c.pending.Missed += unread.Missed
	default:
	}
	c.cut()
	c.pending.At = now
	c.out <- c.pending // does not block: the capacity is 1, and nothing else sends
	c.pending = Batch{Progress: c.pending.Progress}
	c.weight, c.changed = 0, false
}
