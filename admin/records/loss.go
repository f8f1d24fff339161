package records

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Loss is a range of records that a former leader had, and that the new one lacks. New records reuse its offsets.
type Loss struct {
	Topic     string
	Partition int32
	From, To  int64     // To is exclusive
	Epoch     int32     // no lost record has a later leader epoch
	At        time.Time // when the tail detected it
}

// Covers reports whether r is one of the lost records.
func (l Loss) Covers(r *Record) bool {
	isInRange := r.Partition == l.Partition && r.Offset >= l.From && r.Offset < l.To && r.Topic == l.Topic

	// A later record can have an earlier epoch: after a second unclean election, or in a topic that was created again.
	return isInRange && r.LeaderEpoch <= l.Epoch && !r.fetchedAt.After(l.At)
}

func (l Loss) String() string {
	offsets := fmt.Sprintf("offsets %d to %d", l.From, l.To-1)
	if l.To-l.From == 1 {
		offsets = fmt.Sprintf("offset %d", l.From)
	}
	return fmt.Sprintf("%s/%d lost %s in a change of leader: reading continues at %d", l.Topic, l.Partition, offsets, l.From)
}

// maxLosses limits [Progress.Losses]. One failure can cause a loss in each partition of a broker.
const maxLosses = 4096

// appendLoss drops the oldest loss of a full list. It changes no element, so earlier lists stay valid.
func appendLoss(all []Loss, l Loss) []Loss {
	return append(all[max(len(all)+1-maxLosses, 0):], l)
}

// haveSameLosses compares two lists of one tail.
func haveSameLosses(a, b []Loss) bool {
	return len(a) == len(b) && slices.Equal(a[max(len(a)-1, 0):], b[max(len(b)-1, 0):])
}

// applyCheck reports whether the fetched records follow those that were read. After a loss, it moves the cursor back.
func (r *reading) applyCheck(c *cursor, check *epochCheck) bool {
	if !check.isDone { // none was due
		return true
	}
	if check.err != nil {
		c.checksLeft = cmp.Or(c.checksLeft, maxFailedChecks) - 1
		return c.checksLeft == 0
	}

	loss := Loss{Topic: c.topic, Partition: c.partition, From: check.next, To: c.next, Epoch: c.epochs.last(), At: time.Now()}
	c.checksLeft = 0
	c.epochs = check.history
	if loss.From == loss.To {
		return true
	}

	r.counts.Losses = appendLoss(r.counts.Losses, loss)
	r.tell(loss.String())
	c.next = loss.From
	c.first = min(c.first, c.next)
	c.missing = absence{}
	return false
}
