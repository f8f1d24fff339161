package replica

import (
	"cmp"
	"errors"
	"slices"
	"sync/atomic"

	"kdrill/node/kafka/log"
)

// traffic counts the data of one topic's partitions. It never decreases, even if partitions are removed.
type traffic struct {
	messagesIn, bytesIn, bytesOut, bytesRejected atomic.Int64
	replicatedIn, replicatedOut                  atomic.Int64
	produces, failedProduces                     atomic.Int64
	fetches, failedFetches                       atomic.Int64
	corrupt, keyless, misnumbered                atomic.Int64
}

// Traffic has the counters of one topic's partitions on this broker since its start. Bytes are those of record batches;
// a request counts once for each of its partitions.
type Traffic struct {
	Topic                                        string
	MessagesIn, BytesIn, BytesOut, BytesRejected int64 // producers and consumers
	ReplicatedIn, ReplicatedOut                  int64 // bytes copied from leaders and to followers
	Produces, FailedProduces                     int64
	Fetches, FailedFetches                       int64 // including those of followers

	// Refused producer batches: with a wrong CRC, without a key in a compacted topic, or with invalid offsets, counts
	// or sequence numbers.
	Corrupt, Keyless, Misnumbered int64
}

// Status is the state of one partition on this broker.
type Status struct {
	Topic          string
	Partition      int32
	Leads, Offline bool
	Replicas, ISR  int   // for a leader
	MinISR         int   // for a leader: min.insync.replicas, limited to the number of replicas
	Start, End, HW int64 // log start, log end and high watermark
	Stable         int64 // last stable offset
	Behind         int64 // for a follower: committed records of its leader that it lacked at the last fetch
	Size           int64 // bytes
	Segments       int
	Acks           int // produce requests that wait for followers
}

// Changes counts the changes of in-sync replicas that leaders on this broker proposed.
type Changes struct{ Shrinks, Expands, Refused int64 }

// changes holds the counters for [Changes].
type changes struct{ shrinks, expands, refused atomic.Int64 }

// count records a change of the in-sync replicas.
func (c *changes) count(before, after int) {
	switch {
	case after < before:
		c.shrinks.Add(1)
	case after > before:
		c.expands.Add(1)
	}
}

// trafficOf returns a topic's counters. The caller holds mu.
func (r *Replicas) trafficOf(topic string) *traffic {
	t := r.traffic[topic]
	if t == nil {
		t = &traffic{}
		r.traffic[topic] = t
	}
	return t
}

// Traffic returns the counters of every topic that had partitions on this broker, by name.
func (r *Replicas) Traffic() []Traffic {
	r.mu.RLock()
	defer r.mu.RUnlock()
	all := make([]Traffic, 0, len(r.traffic))
	for topic, t := range r.traffic {
		all = append(all, Traffic{
			Topic:      topic,
			MessagesIn: t.messagesIn.Load(), BytesIn: t.bytesIn.Load(), BytesOut: t.bytesOut.Load(), BytesRejected: t.bytesRejected.Load(),
			ReplicatedIn: t.replicatedIn.Load(), ReplicatedOut: t.replicatedOut.Load(),
			Produces: t.produces.Load(), FailedProduces: t.failedProduces.Load(),
			Fetches: t.fetches.Load(), FailedFetches: t.failedFetches.Load(),
			Corrupt: t.corrupt.Load(), Keyless: t.keyless.Load(), Misnumbered: t.misnumbered.Load(),
		})
	}
	slices.SortFunc(all, func(a, b Traffic) int { return cmp.Compare(a.Topic, b.Topic) })
	return all
}

// Changes returns the numbers of changes of in-sync replicas.
func (r *Replicas) Changes() Changes {
	return Changes{r.isr.agreed.shrinks.Load(), r.isr.agreed.expands.Load(), r.isr.agreed.refused.Load()}
}

// Statuses returns the state of every partition on this broker, in order.
func (r *Replicas) Statuses() []Status {
	all := r.partitions()
	slices.SortFunc(all, func(a, b *partition) int { return compareKeys(a.key, b.key) })
	out := make([]Status, len(all))
	for i, p := range all {
		out[i] = p.status()
	}
	return out
}

func (p *partition) status() Status {
	s := Status{Topic: p.Topic, Partition: p.Partition, Start: p.log.Start(), Size: p.log.Size(), Segments: p.log.Segments()}
	p.mu.Lock()
	defer p.mu.Unlock()
	s.End, s.HW, s.Stable, s.Offline = p.end, p.hw, p.log.Stable(p.hw), p.failed != nil
	s.Acks = len(p.acks)
	if p.lead != nil {
		s.Leads, s.Replicas, s.ISR, s.MinISR = true, len(p.lead.replicas), len(p.lead.isr), p.lead.effectiveMinISR()
	}
	if p.following {
		s.Behind = p.behind
	}
	return s
}

// produced counts one partition of a produce request.
func (t *traffic) produced(bytes int, a *appended) {
	t.produces.Add(1)
	switch {
	case a.err != nil:
		t.failedProduces.Add(1)
		t.bytesRejected.Add(int64(bytes))
		t.refused(a.err)
	case !a.Duplicate:
		t.bytesIn.Add(int64(bytes))
		t.messagesIn.Add(a.Last - a.First + 1)
	}
}

// refused counts a refusal by its reason.
func (t *traffic) refused(err error) {
	_, named := errors.AsType[*log.RecordErrors](err)
	switch {
	case errors.Is(err, log.ErrCorrupt):
		t.corrupt.Add(1)
	case named && errors.Is(err, log.ErrInvalidRecord): // other errors have no counter for single records
		t.keyless.Add(1)
	case errors.Is(err, log.ErrInvalidRecord):
		t.misnumbered.Add(1)
	}
}

// fetched counts one partition of an answer to a fetch.
func (t *traffic) fetched(by reader, got *reading) {
	t.fetches.Add(1)
	switch {
	case got.err != nil:
		t.failedFetches.Add(1)
	case by.follows():
		t.replicatedOut.Add(int64(len(got.records)))
	default:
		t.bytesOut.Add(int64(len(got.records)))
	}
}

// WaitingFetches returns the number of fetches that wait for records.
func (r *Replicas) WaitingFetches() int64 { return r.waiting.Load() }
