package operate

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// AbortTransaction aborts the transaction that is open in a partition. If its coordinator knows it, the coordinator aborts all of it and
// fences the producer. Only a hanging transaction gets an abort marker in this one partition (KIP-664).
type AbortTransaction struct {
	admin.TopicPartition
	StartOffset int64
	// Producer identifies the transaction for brokers before Kafka 2.8, which cannot find it by its offset. It is nil
	// otherwise.
	Producer *inspect.Producer

	planned string // the identity of the transaction that the plan showed
}

// Line implements Operation.
func (o AbortTransaction) Line() shell.Line {
	line := shell.Command("kdrill transaction abort").With("--topic", o.Topic).Add(fmt.Sprintf("--partition %d", o.Partition))
	if o.Producer != nil {
		return line.Add(fmt.Sprintf("--producer-id %d --producer-epoch %d --coordinator-epoch %d", o.Producer.ID, o.Producer.Epoch, o.Producer.CoordinatorEpoch))
	}
	return line.Add(fmt.Sprintf("--start-offset %d", o.StartOffset))
}

// Plan returns the part of the plan that needs no request.
func (o AbortTransaction) Plan(*admin.Snapshot) (Plan, error) {
	what := fmt.Sprintf("transaction from offset %d of %s", o.StartOffset, o.TopicPartition)
	if o.Producer != nil {
		what = fmt.Sprintf("transaction of producer %d in %s", o.Producer.ID, o.TopicPartition)
	}
	plan := Plan{Changes: []Change{{What: what, Before: "open", After: "aborted"}}}
	plan.note("Consumers with isolation.level=read_committed skip its records and continue.")
	return plan, nil
}

// prepare implements Operation.
func (o AbortTransaction) prepare(ctx context.Context, env Env) (Plan, error) {
	open, err := o.find(ctx, env.Client)
	if err != nil {
		return Plan{}, err
	}
	plan, err := o.Plan(nil)
	switch {
	case open.unchecked:
		plan.harm(Unexamined, uncheckedAbort)
	case open.live != nil:
		plan.Changes[0].Effect = "fences " + open.live.ID
		plan.remarks = nil
		plan.harm(StopsWork, fmt.Sprintf("This transaction does not hang, so its coordinator aborts it in all its partitions. "+
			"The producer with the transactional ID %s gets an error, and has to start again.", open.live.ID))
	}
	o.planned = open.identity()
	plan.basis = basis{bound: o, ids: []string{o.planned}}
	return plan, err
}

const uncheckedAbort = "These brokers cannot report whether it hangs, which needs Kafka 3.0. " +
	"If its producer still runs, it loses these records without an error."

// openTransaction is a transaction that is open in a partition.
type openTransaction struct {
	producer  inspect.Producer
	leader    int32
	live      *inspect.Transaction // nil if its coordinator does not know it
	unchecked bool                 // the brokers are too old to be asked
}

func (t openTransaction) identity() string {
	return fmt.Sprint(t.producer.ID, t.producer.Epoch, t.producer.OpenSince, t.live != nil)
}

// find returns the transaction. It returns an error if it is unknown whether the transaction hangs.
func (o AbortTransaction) find(ctx context.Context, c *kclient.Client) (open openTransaction, err error) {
	listsTransactions, err := supports(ctx, c, kmsg.ListTransactions, 0)
	switch {
	case err != nil:
		return open, err
	case !listsTransactions && o.Producer == nil:
		return open, errors.New("these brokers cannot report whether a transaction hangs, which needs Kafka 3.0: " +
			"if you are sure, name it with --producer-id, --producer-epoch and --coordinator-epoch")
	case !listsTransactions:
		leader, err := leaderOf(ctx, c, o.TopicPartition)
		return openTransaction{producer: *o.Producer, leader: leader, unchecked: true}, err
	}
	before, _, err := o.findProducer(ctx, c)
	if err != nil {
		return open, err
	}
	if open.live, err = inspect.Coordinated(ctx, c, before); err != nil {
		return open, fmt.Errorf("the transaction in %s stays open, because it may be in use: %w", o.TopicPartition, err)
	}
	if open.live != nil && open.live.Ending() != "" {
		return open, fmt.Errorf("the transaction of %s is already being %s: its coordinator completes it", open.live.ID, open.live.Ending())
	}
	// A transaction that has just ended is unknown to its coordinator, too. A marker would then abort the producer's next one.
	open.producer, open.leader, err = inspect.OpenAt(ctx, c, o.TopicPartition, before.OpenSince)
	return open, err
}

func (o AbortTransaction) findProducer(ctx context.Context, c *kclient.Client) (p inspect.Producer, leader int32, err error) {
	if o.Producer == nil {
		return inspect.OpenAt(ctx, c, o.TopicPartition, o.StartOffset)
	}
	p, leader, err = inspect.OpenBy(ctx, c, o.TopicPartition, o.Producer.ID)
	if err == nil && p.Epoch != o.Producer.Epoch {
		err = fmt.Errorf("--producer-epoch %d: producer %d has epoch %d in %s", o.Producer.Epoch, p.ID, p.Epoch, o.TopicPartition)
	}
	return p, leader, err
}

// apply implements Operation.
func (o AbortTransaction) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	open, err := o.find(ctx, c)
	switch {
	case err != nil:
		return Result{}, err
	case o.planned != "" && o.planned != open.identity():
		return Result{}, ErrChanged
	case open.live != nil:
		done := fmt.Sprintf("Transaction of %s aborted in %s. It did not hang, so its producer is fenced and has to start again.",
			open.live.ID, human.And(open.live.Partitions))
		return Result{Done: done}, fence(ctx, c, *open.live)
	}
	return Result{Done: fmt.Sprintf("Transaction aborted in %s.", o.TopicPartition)}, o.writeMarker(ctx, c, open.producer, open.leader)
}

// writeMarker ends a transaction in the partition. Its producer and its coordinator do not learn of it.
func (o AbortTransaction) writeMarker(ctx context.Context, c *kclient.Client, p inspect.Producer, leader int32) error {
	topic := kmsg.NewWriteTxnMarkersRequestMarkerTopic()
	topic.Topic, topic.Partitions = o.Topic, []int32{o.Partition}
	marker := kmsg.NewWriteTxnMarkersRequestMarker()
	// A transaction that was the first of its producer has no epoch of a coordinator. Every coordinator has at least 0.
	marker.ProducerID, marker.ProducerEpoch, marker.CoordinatorEpoch = p.ID, int16(p.Epoch), max(0, p.CoordinatorEpoch)
	marker.Topics = append(marker.Topics, topic)
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	req.Markers = append(req.Markers, marker)
	resp, err := c.AtLeader(ctx, leader, req)
	if err == nil {
		err = kclient.Outcome(resp)
	}
	switch {
	case errors.Is(err, kerr.InvalidProducerEpoch):
		err = errors.New("its producer has begun another transaction meanwhile")
	case errors.Is(err, kerr.TransactionCoordinatorFenced):
		err = errors.New("a newer coordinator manages it")
	}
	if err != nil {
		return fmt.Errorf("abort the transaction in %s: %w", o.TopicPartition, err)
	}
	return nil
}

// leaderOf returns the leader of a partition.
func leaderOf(ctx context.Context, c *kclient.Client, at admin.TopicPartition) (int32, error) {
	m, err := c.Metadata(ctx, at.Topic)
	if err != nil {
		return -1, err
	}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if p.Partition == at.Partition && p.Leader >= 0 {
				return p.Leader, nil
			}
		}
	}
	return -1, fmt.Errorf("%s has no leader, or does not exist", at)
}
