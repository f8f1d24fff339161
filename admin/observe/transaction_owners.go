package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/findings/rules"
	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/internal/sleep"
)

// The limits for the owners of open transactions.
const (
	ownersEvery = 20 * time.Second
	mostOwners  = 500 // in one query, the oldest transactions first
)

// ownerQuery finds the producers and the coordinators of open transactions. The timestamps of records say nothing about
// the age of a transaction, but its coordinator knows it.
type ownerQuery struct {
	client   *kclient.Client
	byLeader map[int32]history.PartitionList
	offsets  map[admin.TopicPartition]int64 // the last stable offsets
	brokers  []int32
	waiting  []waitingGroups
	problem  error // why the answers of the coordinators may be incomplete
}

// ownerQuery returns the query for the open transactions, or nil if there are none.
func (w *world) ownerQuery(c *kclient.Client) *ownerQuery {
	open := slices.SortedFunc(maps.Values(w.transactions.Open), func(a, b admin.OpenTransaction) int { return a.Since.Compare(b.Since) })
	q := &ownerQuery{client: c, byLeader: map[int32]history.PartitionList{}, offsets: map[admin.TopicPartition]int64{}}
	for _, t := range open[:min(len(open), mostOwners)] {
		if p := w.Partition(t.TopicPartition); p != nil && w.Answers(p.Leader) {
			q.byLeader[p.Leader] = q.byLeader[p.Leader].With(t.TopicPartition)
			q.offsets[t.TopicPartition] = t.Offset
			q.waiting = append(q.waiting, w.findWaitingGroups(t.TopicPartition, p.Leader)...)
		}
	}
	if len(q.offsets) == 0 {
		return nil
	}
	for id, b := range w.Brokers {
		switch {
		case b.Answers():
			q.brokers = append(q.brokers, id)
		case b.Registered:
			q.problem = fmt.Errorf("%s does not answer", admin.NodeName(id))
		}
	}
	if t := w.Topics["__transaction_state"]; t != nil && slices.ContainsFunc(t.Partitions, admin.Partition.Offline) {
		q.problem = errors.New("a coordinator is missing")
	}
	return q
}

// openProducer is the producer of a partition's oldest open transaction.
type openProducer struct {
	kclient.ActiveProducer
	err error // why it is unknown
}

type coordinated = kmsg.DescribeTransactionsResponseTransactionState

// AreTransactionsInTime reports whether the open transactions that begin at some positions are known to have ended, or to be younger
// than their timeout plus grace. If the coordinators hide one from the user, its producer must have written within [MaxTransactionTime].
func AreTransactionsInTime(ctx context.Context, c *kclient.Client, open []admin.Position, grace time.Duration) bool {
	q := &ownerQuery{client: c, byLeader: map[int32]history.PartitionList{}, offsets: map[admin.TopicPartition]int64{}}
	var topics []string
	for _, at := range open {
		topics = append(topics, at.Topic)
	}
	m, err := c.Metadata(ctx, slices.Compact(topics)...)
	if err != nil {
		return false
	}
	w := newWorld(c.Config())
	w.applyMetadata(m, time.Now())
	for _, at := range open {
		p := w.Partition(at.TopicPartition)
		if p == nil || p.Offline() {
			return false
		}
		q.byLeader[p.Leader] = q.byLeader[p.Leader].With(at.TopicPartition)
		q.offsets[at.TopicPartition] = at.Offset
	}
	for _, b := range m.Brokers {
		q.brokers = append(q.brokers, b.NodeID)
	}

	for _, o := range q.findOwners(ctx) {
		isYoung := o.AskedAt.Sub(o.Started) < o.Timeout+grace
		isWritten := o.Problem != "" && o.AskedAt.Sub(o.WroteAt) < MaxTransactionTime+grace
		if !isYoung && !isWritten {
			return false
		}
	}
	return ctx.Err() == nil
}

// MaxTransactionTime is the default of transaction.max.timeout.ms.
const MaxTransactionTime = 15 * time.Minute

func (q *ownerQuery) run(ctx context.Context, post func(func(*world))) {
	if owners := q.findOwners(ctx); ctx.Err() == nil {
		post(func(w *world) { w.transactions.ApplyOwners(q.offsets, owners) })
	}
}

// findOwners asks the leaders and the coordinators. It asks the leaders again about suspicious transactions, because one that
// has just ended is unknown to its coordinator, too.
func (q *ownerQuery) findOwners(ctx context.Context) map[admin.TopicPartition]admin.TransactionOwner {
	producers := q.describeProducers(ctx)
	known := q.describeTransactions(ctx, producers)
	owners := q.ownersOf(producers, known)
	suspicious := func(o admin.TransactionOwner) bool {
		return o.Orphaned || !o.Started.IsZero() && o.AskedAt.Sub(o.Started) >= min(o.Timeout, rules.HangsAfter)
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(owners)), suspicious) {
		q.checkVisibility(ctx)
		if sleep.For(ctx, time.Second) != nil {
			return nil
		}
		first := owners
		owners = q.ownersOf(q.describeProducers(ctx), known)
		for at, owner := range owners {
			owners[at] = history.ContinueOwner(first[at], owner)
		}
		q.addHeldGroups(ctx, owners)
	}
	return owners
}

// describeProducers returns the producers of the transactions that are still open.
func (q *ownerQuery) describeProducers(ctx context.Context) map[admin.TopicPartition]openProducer {
	all := map[admin.TopicPartition]openProducer{}
	for leader, partitions := range q.byLeader {
		described, err := kclient.ReadProducers(ctx, q.client.To(q.client.Addr(leader)), partitions.Each)
		for at := range partitions.Each {
			all[at] = openProducer{err: cmp.Or(err, kclient.ErrEmptyAnswer)}
		}
		for _, p := range described {
			q.noteOpenProducer(p, all)
		}
	}
	return all
}

func (q *ownerQuery) noteOpenProducer(p kclient.PartitionProducers, all map[admin.TopicPartition]openProducer) {
	at := p.TopicPartition
	delete(all, at)
	if p.Err != nil {
		all[at] = openProducer{err: p.Err}
	}
	for _, producer := range p.Active {
		if producer.CurrentTxnStartOffset >= 0 && producer.CurrentTxnStartOffset <= q.offsets[at] {
			all[at] = openProducer{ActiveProducer: producer}
		}
	}
}

// describeTransactions returns the unfinished transactions of producers. If a producer is unknown, it returns all.
func (q *ownerQuery) describeTransactions(ctx context.Context, producers map[admin.TopicPartition]openProducer) (all []coordinated) {
	var ids []int64
	for _, p := range producers {
		if p.err != nil {
			ids = nil
			break
		}
		ids = append(ids, p.ProducerID)
	}
	for i := 0; i < len(q.brokers) && len(producers) > 0; i++ {
		some, err := q.askCoordinator(ctx, q.client.Addr(q.brokers[i]), ids)
		q.problem = cmp.Or(q.problem, err)
		all = append(all, some...)
	}
	return all
}

func (q *ownerQuery) askCoordinator(ctx context.Context, addr string, producers []int64) ([]coordinated, error) {
	list := kmsg.NewPtrListTransactionsRequest()
	list.StateFilters = []string{"Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"}
	list.ProducerIDFilters = producers
	resp, err := q.client.Ask(ctx, addr, list)
	if err != nil {
		return nil, err
	}
	listed := resp.(*kmsg.ListTransactionsResponse)
	if err := kclient.ProtocolError(listed.ErrorCode, nil); err != nil || len(listed.TransactionStates) == 0 {
		return nil, err
	}
	describe := kmsg.NewPtrDescribeTransactionsRequest()
	for _, t := range listed.TransactionStates[:min(len(listed.TransactionStates), mostOwners)] {
		describe.TransactionalIDs = append(describe.TransactionalIDs, t.TransactionalID)
	}
	resp, err = q.client.Ask(ctx, addr, describe)
	if err != nil {
		return nil, err
	}
	described := resp.(*kmsg.DescribeTransactionsResponse).TransactionStates
	if len(listed.TransactionStates) > mostOwners {
		err = fmt.Errorf("one reading describes %d transactions of a coordinator", mostOwners)
	}
	for _, t := range described {
		err = cmp.Or(err, kclient.ProtocolError(t.ErrorCode, nil))
	}
	return described, err
}

// checkVisibility notes whether transactional ids are hidden from the user. Brokers omit those from lists without an
// error, but refuse to describe any of them.
func (q *ownerQuery) checkVisibility(ctx context.Context) {
	if q.problem != nil || len(q.brokers) == 0 {
		return
	}
	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = []string{"kdrill-permission-check"}
	resp, err := q.client.Ask(ctx, q.client.Addr(q.brokers[0]), req)
	described, ok := resp.(*kmsg.DescribeTransactionsResponse)
	if !ok {
		q.problem = err
		return
	}
	for _, t := range described.TransactionStates {
		if t.ErrorCode == kerr.TransactionalIDAuthorizationFailed.Code {
			q.problem = errors.New("you are not allowed to see all transactional IDs")
		}
	}
}

// ownersOf joins the answers of leaders and coordinators.
func (q *ownerQuery) ownersOf(
	producers map[admin.TopicPartition]openProducer, known []coordinated,
) map[admin.TopicPartition]admin.TransactionOwner {
	now := time.Now()
	owners := map[admin.TopicPartition]admin.TransactionOwner{}
	for at, p := range producers {
		owner := admin.TransactionOwner{AskedAt: now, Sequence: p.LastSequence}
		problem := cmp.Or(q.problem, p.err)
		switch t := oldestIn(known, at, p); {
		case t != nil:
			owner.ID = t.TransactionalID
			owner.Started = time.UnixMilli(t.StartTimestamp)
			owner.Timeout = time.Duration(t.TimeoutMillis) * time.Millisecond
		case problem != nil:
			owner.Problem = kclient.Plain(problem)
		default:
			owner.Orphaned = true
		}
		if p.err == nil {
			owner.WroteAt = lastWrite(time.UnixMilli(p.LastTimestamp), owner.Started, now)
		}
		owners[at] = owner
	}
	return owners
}

// lastWrite returns the timestamp of a producer's last record if it lies within its transaction, and otherwise now.
func lastWrite(stamp, started, now time.Time) time.Time {
	if stamp.UnixMilli() <= 0 || stamp.After(now) || started.Sub(stamp) > history.MaxClockAhead {
		return now
	}
	return stamp
}

// oldestIn returns the oldest transaction that includes a partition and may belong to a producer, or nil.
func oldestIn(known []coordinated, at admin.TopicPartition, p openProducer) (oldest *coordinated) {
	includes := func(t kmsg.DescribeTransactionsResponseTransactionStateTopic) bool {
		return t.Topic == at.Topic && slices.Contains(t.Partitions, at.Partition)
	}
	for i := range known {
		t := &known[i]
		matches := (p.err != nil || t.ProducerID == p.ProducerID) && t.StartTimestamp > 0 && slices.ContainsFunc(t.Topics, includes)
		if matches && (oldest == nil || t.StartTimestamp < oldest.StartTimestamp) {
			oldest = t
		}
	}
	return oldest
}
