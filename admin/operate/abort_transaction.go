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

// AbortTransaction aborts an open transaction in one partition. It is for transactions that no coordinator will end.
type AbortTransaction struct {
	admin.TopicPartition
	StartOffset int64
	// Producer identifies the transaction for brokers before Kafka 2.8, which cannot find it by its offset. It is nil
	// otherwise.
	Producer *inspect.Producer
}

// Line implements Operation.
func (o AbortTransaction) Line() shell.Line {
	line := shell.Command("kdrill transaction abort").With("--topic", o.Topic).Add(fmt.Sprintf("--partition %d", o.Partition))
	if o.Producer != nil {
		return line.Add(fmt.Sprintf("--producer-id %d --producer-epoch %d --coordinator-epoch %d", o.Producer.ID, o.Producer.Epoch, o.Producer.CoordinatorEpoch))
	}
	return line.Add(fmt.Sprintf("--start-offset %d", o.StartOffset))
}

// Plan implements Operation.
func (o AbortTransaction) Plan(*admin.Snapshot) (Plan, error) {
	what := fmt.Sprintf("transaction from offset %d of %s", o.StartOffset, o.TopicPartition)
	if o.Producer != nil {
		what = fmt.Sprintf("transaction of producer %d in %s", o.Producer.ID, o.TopicPartition)
	}
	return Plan{Changes: []Change{{What: what, Before: "open", After: "aborted"}}, Cost: "Consumers with isolation.level=read_committed skip its records and continue."}, nil
}

// PlanNow implements Current.
func (o AbortTransaction) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	plan, err := o.Plan(nil)
	if err != nil || o.Producer != nil {
		return plan, err
	}
	p, _, err := inspect.OpenAt(ctx, c, o.TopicPartition, o.StartOffset)
	if err != nil {
		return Plan{}, err
	}
	switch abandoned, unsure, err := inspect.Abandoned(ctx, c, []inspect.Producer{p}); {
	case unsure > 0:
		plan.Cost += " Whether its producer still runs is unknown, because you are not allowed to see its transactional ID (" + inspect.GrantTransactions("*") + ")."
	case err != nil:
		plan.Cost += " " + human.Sentence("Whether its producer still runs is unknown: "+err.Error())
	case len(abandoned) == 0:
		plan.Cost = "This transaction does not hang: its coordinator will end it. If you abort it here, its producer may still commit the rest, so that only a part of its records is visible. To abort all of it, use kdrill transaction terminate."
	}
	return plan, nil
}

// Do implements Operation.
func (o AbortTransaction) Do(ctx context.Context, c *kclient.Client) (string, error) {
	var p inspect.Producer
	var leader int32
	var err error
	if o.Producer != nil {
		p = *o.Producer
		leader, err = leaderOf(ctx, c, o.TopicPartition)
	} else {
		p, leader, err = inspect.OpenAt(ctx, c, o.TopicPartition, o.StartOffset)
	}
	if err != nil {
		return "", err
	}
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
		return "", fmt.Errorf("abort the transaction in %s: %w", o.TopicPartition, err)
	}
	return "Transaction aborted in " + o.TopicPartition.String() + ".", nil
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

// TerminateTransactions aborts the open transactions of transactional IDs, and stops their present producers from writing.
type TerminateTransactions struct{ IDs []string }

// Line implements Operation.
func (o TerminateTransactions) Line() shell.Line {
	return shell.Command("kdrill transaction terminate", o.IDs...)
}

// Plan implements Operation.
func (o TerminateTransactions) Plan(*admin.Snapshot) (plan Plan, err error) {
	for _, id := range o.IDs {
		plan.Changes = append(plan.Changes, Change{What: "transaction of " + id, Before: human.Unknown, After: "aborted"})
	}
	plan.Cost = "The present producer gets the error ProducerFenced at its next write, and has to start again."
	return plan, nil
}

// PlanNow implements Current.
func (o TerminateTransactions) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	list, err := inspect.Transactions{IDs: o.IDs}.Read(ctx, c)
	if err != nil {
		return Plan{}, err
	}
	plan, err := o.Plan(nil)
	for i, id := range o.IDs {
		known := false
		for _, r := range list.Rows {
			if t, ok := r.Value.(inspect.Transaction); ok && t.ID == id {
				known, plan.Changes[i].Before = true, t.State
				switch {
				case !t.Open():
					plan.Changes[i].After = "no open transaction; its producer is fenced"
				case t.Ending() == "committed": // the coordinator delays the request until then
					plan.Changes[i].After = "committed, which has begun; its producer is fenced"
				}
			}
		}
		if !known && len(list.Notes) > 0 {
			return Plan{}, fmt.Errorf("could not look up transactional ID %s: %s", id, list.Notes[0])
		} else if !known {
			return Plan{}, inspect.NoTransaction(ctx, c, id)
		}
	}
	return plan, err
}

// Do implements Operation. A new producer with the same transactional ID fences the old one, and its coordinator aborts
// what was open.
func (o TerminateTransactions) Do(ctx context.Context, c *kclient.Client) (string, error) {
	if _, err := o.PlanNow(ctx, c); err != nil { // the request would create an unknown ID
		return "", err
	}
	err := each(o.IDs, func(id string) error {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis, req.ProducerID, req.ProducerEpoch = &id, 30_000, -1, -1
		if _, err := c.AtTransaction(ctx, id, req); err != nil {
			return fmt.Errorf("terminate the transaction of %s: %w", id, err)
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	return "Transactions of " + human.And(o.IDs) + " terminated.", nil
}
