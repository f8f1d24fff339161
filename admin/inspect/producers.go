package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/internal/background"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Producers lists the idempotent and transactional producers that have recently written to partitions.
type Producers struct {
	Topic      string
	Partitions []int32 // all if empty
	Broker     *int32  // ask this replica; nil for the leaders
}

// Producer is the state of a producer in a partition.
type Producer struct {
	admin.TopicPartition
	ID           int64 `json:"producer_id"`
	Epoch        int32 `json:"epoch"`
	LastSequence int32 `json:"last_sequence"`
	LastWrite    int64 `json:"last_timestamp"` // ms since 1970, from the producer's clock; -1 if unknown
	// CoordinatorEpoch is that of the transaction coordinator when it last ended a transaction here, -1 for none.
	CoordinatorEpoch int32 `json:"coordinator_epoch"`
	// OpenSince is the first offset of its open transaction, -1 for none.
	OpenSince int64 `json:"transaction_start_offset"`
	// TransactionalID is empty for producers without transactions, or if it is unknown.
	TransactionalID string `json:"transactional_id,omitempty"`
}

// Read implements Page.
func (p Producers) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	m, err := c.Metadata(ctx, p.Topic)
	if err != nil {
		return nil, err
	}
	return kclient.WhileConfirming(ctx, c, m, func(ctx context.Context, m *kmsg.MetadataResponse) (*List, error) {
		return p.list(ctx, c, m)
	})
}

func (p Producers) list(ctx context.Context, c *kclient.Client, m *kmsg.MetadataResponse) (*List, error) {
	at, err := p.partitions(m)
	if err != nil {
		return nil, err
	}
	all, problems := describeProducers(ctx, c, at)
	if len(all) == 0 && len(problems) > 0 {
		return nil, problems[0]
	}
	list := &List{Columns: []Column{
		{Title: "#", Kind: tabular.Figure},
		{Title: "producer id", Aliases: "producer", Kind: tabular.Figure},
		{Title: "epoch", Kind: tabular.Figure, Priority: 3},
		{Title: "last sequence", Aliases: "sequence", Kind: tabular.Figure, Priority: 2},
		{Title: "last write", Aliases: "write", Kind: tabular.Figure, Unit: tabular.Seconds},
		{Title: "transaction"},
		{Title: "transactional id", Kind: tabular.Name, Fill: true, Priority: 1},
	}}
	for _, problem := range problems {
		list.omit(omission("producers", human.Sentence("Some producers are unknown: "+problem.Error())))
	}
	if err := nameTransactions(ctx, c, all); err != nil {
		list.omit(minor("transactions", human.Sentence("Some transactional IDs are unknown: "+err.Error())))
	}
	slices.SortFunc(all, func(a, b Producer) int {
		return cmp.Or(cmp.Compare(a.Partition, b.Partition), cmp.Compare(b.LastWrite, a.LastWrite))
	})
	now := time.Now()
	for _, one := range all {
		list.Rows = append(list.Rows, one.row(now))
	}
	return list, nil
}

// partitions returns the partitions by the broker to ask.
func (p Producers) partitions(m *kmsg.MetadataResponse) (map[int32][]admin.TopicPartition, error) {
	at := map[int32][]admin.TopicPartition{}
	found := 0
	for _, t := range m.Topics {
		if err := kclient.Permission(kclient.ProtocolError(t.ErrorCode, nil), m.Key(), p.Topic); err != nil && p.Topic != "" {
			return nil, fmt.Errorf("%s: %w", p.Topic, err)
		}
		for _, q := range t.Partitions {
			if t.Topic == nil || len(p.Partitions) > 0 && !slices.Contains(p.Partitions, q.Partition) {
				continue
			}
			found++
			broker := q.Leader
			if p.Broker != nil {
				if broker = *p.Broker; !slices.Contains(q.Replicas, broker) {
					continue
				}
			}
			at[broker] = append(at[broker], admin.TopicPartition{Topic: *t.Topic, Partition: q.Partition})
		}
	}
	if found < max(1, len(p.Partitions)) && p.Topic != "" {
		return nil, fmt.Errorf("topic %s has no such partition", p.Topic)
	}
	return at, nil
}

// describeProducers returns the producers of partitions, and why some are missing. It asks all brokers at the same time.
func describeProducers(ctx context.Context, c *kclient.Client, at map[int32][]admin.TopicPartition) ([]Producer, []error) {
	brokers := slices.Sorted(maps.Keys(at))
	all, problems := make([][]Producer, len(brokers)), make([][]error, len(brokers))
	var asking background.Group
	for i, broker := range brokers {
		asking.Go(func() { all[i], problems[i] = producersAt(ctx, c, broker, at[broker]) })
	}
	asking.Wait()
	return slices.Concat(all...), slices.Concat(problems...)
}

func producersAt(ctx context.Context, c *kclient.Client, broker int32, wanted []admin.TopicPartition) (all []Producer, problems []error) {
	const atOnce = 500 // as in Apache's kafka-transactions
	if broker < 0 {
		return nil, []error{fmt.Errorf("%s has no leader", wanted[0])}
	}
	for some := range slices.Chunk(wanted, atOnce) {
		described, err := kclient.ReadProducers(ctx, c.To(c.Addr(broker)), slices.Values(some))
		if err != nil {
			return all, append(problems, err)
		}
		found, err := producersIn(described)
		if all = append(all, found...); err != nil {
			problems = append(problems, err)
		}
	}
	return all, problems
}

func producersIn(partitions []kclient.PartitionProducers) (all []Producer, err error) {
	for _, p := range partitions {
		if p.Err != nil {
			err = fmt.Errorf("%s: %w", p.TopicPartition, p.Err)
			continue
		}
		for _, a := range p.Active {
			all = append(all, Producer{
				TopicPartition: p.TopicPartition, ID: a.ProducerID, Epoch: a.ProducerEpoch, LastSequence: a.LastSequence,
				LastWrite: a.LastTimestamp, CoordinatorEpoch: a.CoordinatorEpoch, OpenSince: a.CurrentTxnStartOffset,
			})
		}
	}
	return all, err
}

// nameTransactions adds the transactional IDs to producers. It returns an error if a coordinator did not answer.
func nameTransactions(ctx context.Context, c *kclient.Client, all []Producer) error {
	if len(all) == 0 {
		return nil
	}
	names, err := transactionalIDs(ctx, c, all)
	for i := range all {
		all[i].TransactionalID = names[all[i].ID].id
	}
	return err
}

// owner is a transactional ID with its coordinator.
type owner struct {
	id          string
	coordinator int32
}

// transactionalIDs returns the owners of producer IDs. An error means that some may be missing.
func transactionalIDs(ctx context.Context, c *kclient.Client, all []Producer) (map[int64]owner, error) {
	var ids []int64
	for _, p := range all {
		ids = append(ids, p.ID)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	names := map[int64]owner{}
	answers, err := askBrokers(ctx, c, func() kmsg.Request {
		req := kmsg.NewPtrListTransactionsRequest()
		req.ProducerIDFilters = ids
		return req
	})
	for _, a := range answers {
		if a.err == nil { // a coordinator that is still loading lists nothing
			a.err = kclient.ProtocolError(a.resp.(*kmsg.ListTransactionsResponse).ErrorCode, nil)
		}
		if a.err != nil {
			err = errors.New(admin.NodeName(a.broker) + " " + kclient.Reason(a.err))
			continue
		}
		for _, t := range a.resp.(*kmsg.ListTransactionsResponse).TransactionStates {
			names[t.ProducerID] = owner{t.TransactionalID, a.broker}
		}
	}
	return names, err
}

func (p Producer) row(now time.Time) Row {
	last := tabular.Cell{Text: human.Unknown, Order: -1}
	if p.LastWrite > 0 {
		age := max(0, now.Sub(time.UnixMilli(p.LastWrite)))
		last = tabular.Cell{Text: human.Age(age) + " ago", Order: age.Seconds()}
	}
	transaction := tabular.Cell{Text: "none open", Role: themes.Dim, Order: -1}
	if p.OpenSince >= 0 {
		transaction = tabular.Cell{Text: "open since offset " + human.Count(p.OpenSince), Role: themes.Warn, Order: float64(p.OpenSince)}
	}
	return Row{ID: fmt.Sprintf("%s %d", p.TopicPartition, p.ID), Value: p, Cells: []tabular.Cell{
		Number(int64(p.Partition)),
		{Text: fmt.Sprint(p.ID), Role: themes.Strong, Order: float64(p.ID)},
		{Text: fmt.Sprint(p.Epoch), Order: float64(p.Epoch)},
		{Text: fmt.Sprint(p.LastSequence), Order: float64(p.LastSequence)},
		last, transaction,
		{Text: p.TransactionalID},
	}}
}

// ProducersOf returns the list for a topic or a partition, such as orders or orders/3.
func ProducersOf(name string) Producers {
	if at, ok := admin.ParsePartition(name); ok {
		return Producers{Topic: at.Topic, Partitions: []int32{at.Partition}}
	}
	return Producers{Topic: name}
}
