package session

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin/records"
	"kdrill/tui/contract"
	"kdrill/tui/screens/records/entry"
	"kdrill/tui/widgets/ui"
)

// Transactions finds out how the transactions of pending records end. A leader only lists the aborted ones, and only to a reader of
// committed records. So a further tail follows each topic from its first pending records on. It delivers the aborted records, and all
// others that it passes are committed.
type Transactions struct {
	byTopic map[string]*outcomeTail
	ended   map[entry.ID]string // the final states, because a search delivers its matches again and again
}

// outcomeTail is the state of one such tail.
type outcomeTail struct {
	name      string
	from, to  records.Place // the outcomes between them are known
	aborted   map[entry.ID]bool
	isRunning bool
	neededAt  time.Time // when a record was last pending
	retryAt   time.Time // after a failure
}

// outcomeLinger is how long a tail runs without a pending record, so that each transaction does not cost new connections. It is also the
// pause after a failure.
const outcomeLinger = 10 * time.Second

// Take keeps a batch, if it is from one of these tails.
func (t *Transactions) Take(b contract.Batch, now time.Time) {
	for _, o := range t.byTopic {
		if o.name != b.Name {
			continue
		}
		o.isRunning = !b.Ended
		if b.Err != nil {
			o.retryAt = now.Add(outcomeLinger)
		}
		for i := range b.Records {
			o.aborted[entry.IDOf(&b.Records[i])] = true
		}
		maps.Copy(o.to, b.To)
	}
}

// Settle gives a pending record its final state, and reports whether that is known.
func (t *Transactions) Settle(r *records.Record) bool {
	if r.Transaction != records.Pending {
		return false
	}
	id := entry.IDOf(r)
	if state, hasEnded := t.ended[id]; hasEnded {
		r.Transaction = state
		return true
	}
	o := t.byTopic[r.Topic]
	if o == nil || !o.covers(r.Partition, r.Offset) || r.Offset >= o.to[r.Partition] {
		return false
	}

	r.Transaction = ""
	if o.aborted[id] {
		r.Transaction = records.Aborted
	}
	if t.ended == nil || len(t.ended) > 2*MaxRecords {
		t.ended = map[entry.ID]string{}
	}
	t.ended[id] = r.Transaction
	return true
}

func (o *outcomeTail) covers(partition int32, offset int64) bool {
	from, isRead := o.from[partition]
	return isRead && from <= offset
}

// Watch starts and stops the tails for the pending records of a list. owner makes their names unique.
func (t *Transactions) Watch(owner string, list []records.Record, now time.Time) (requests []ui.Request) {
	for topic, first := range firstPending(list) {
		if t.byTopic == nil {
			t.byTopic = map[string]*outcomeTail{}
		}
		if t.byTopic[topic] == nil {
			t.byTopic[topic] = &outcomeTail{name: owner + " transactions of " + topic}
		}
		requests = append(requests, t.byTopic[topic].read(topic, first, now)...)
	}

	for _, o := range t.byTopic {
		if now.Sub(o.neededAt) > outcomeLinger {
			requests = append(requests, o.stop()...)
		}
	}
	return requests
}

// firstPending returns the first offsets of pending records, by topic. The records of a partition are in the order of their offsets.
func firstPending(list []records.Record) map[string]records.Place {
	first := map[string]records.Place{}
	for i := len(list) - 1; i >= 0; i-- {
		if r := &list[i]; r.Transaction == records.Pending {
			if first[r.Topic] == nil {
				first[r.Topic] = records.Place{}
			}
			first[r.Topic][r.Partition] = r.Offset
		}
	}
	return first
}

// read starts the tail, unless it already covers the first pending offsets.
func (o *outcomeTail) read(topic string, first records.Place, now time.Time) []ui.Request {
	o.neededAt = now
	isCovered := o.isRunning
	for partition, offset := range first {
		isCovered = isCovered && o.covers(partition, offset)
	}
	if isCovered || now.Before(o.retryAt) {
		return nil
	}

	from := records.Place{}
	if o.isRunning { // the next transaction may write to these partitions again
		maps.Copy(from, o.to)
	}
	maps.Copy(from, first)
	o.from, o.to, o.aborted, o.isRunning = from, maps.Clone(from), map[entry.ID]bool{}, true
	return []ui.Request{contract.Tail{Name: o.name, Spec: records.Spec{
		Topic: topic, Partitions: slices.Sorted(maps.Keys(from)), Start: records.Start{Kind: records.StartPlace, Place: from},
		Follow: true, Partial: true, Committed: true, OnlyAborted: true,
		Most: 1, Max: MaxRecords, // with Max, a slow screen misses none
	}}}
}

func (o *outcomeTail) stop() []ui.Request {
	if !o.isRunning {
		return nil
	}
	o.isRunning = false
	return []ui.Request{contract.Untail{Name: o.name}}
}

// Stop ends all tails, and forgets what they have read.
func (t *Transactions) Stop() (requests []ui.Request) {
	for _, o := range t.byTopic {
		requests = append(requests, o.stop()...)
	}
	t.byTopic = nil
	return requests
}
