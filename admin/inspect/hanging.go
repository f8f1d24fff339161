package inspect

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Hanging lists open transactions that no coordinator will end. Readers with isolation.level=read_committed stop in front
// of them. It searches in the same way as kafka-transactions find-hanging.
type Hanging struct {
	Producers               // the partitions to search; all if there is no topic
	Longer    time.Duration // only transactions without a write for this long; the greatest transaction timeout in the cluster
}

// DefaultLonger is the default of the brokers' transaction.max.timeout.ms.
const DefaultLonger = 15 * time.Minute

// Read implements Page.
func (h Hanging) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	list := &List{Columns: []Column{
		{Title: "partition", Kind: tabular.Name, Fill: true},
		{Title: "start offset", Aliases: "start", Kind: tabular.Figure},
		{Title: "last write", Aliases: "write", Kind: tabular.Figure, Unit: tabular.Seconds},
		{Title: "producer id", Aliases: "producer", Kind: tabular.Figure, Priority: 1},
		{Title: "epoch", Kind: tabular.Figure, Priority: 2},
		{Title: "transactional id", Kind: tabular.Name, Priority: 3},
	}}
	found, err := h.find(ctx, c, time.Now(), list)
	if err != nil {
		return nil, err
	}
	for _, p := range found {
		age := time.Since(time.UnixMilli(p.LastWrite))
		list.Rows = append(list.Rows, Row{ID: fmt.Sprintf("%s %d", p.TopicPartition, p.ID), Value: p, Cells: []tabular.Cell{
			{Text: p.String(), Role: themes.Strong},
			Number(p.OpenSince),
			{Text: human.Age(age) + " ago", Role: themes.Warn, Order: age.Seconds()},
			{Text: strconv.FormatInt(p.ID, 10), Order: float64(p.ID)},
			{Text: fmt.Sprint(p.Epoch)},
			{Text: p.TransactionalID},
		}, Facts: []Fact{{Value: "No coordinator will end this transaction. Consumers with isolation.level=read_committed stop at its start offset until it is aborted."}}})
	}
	return list, nil
}

// find adds its notes and omissions to list.
func (h Hanging) find(ctx context.Context, c *kclient.Client, now time.Time, list *List) (hanging []Producer, err error) {
	var topics []string
	if h.Topic != "" {
		topics = append(topics, h.Topic)
	}
	m, err := c.ConfirmedMetadata(ctx, topics...)
	if err != nil {
		return nil, err
	}
	at, err := h.partitions(m)
	if err != nil {
		return nil, err
	}
	if h.Topic == "" {
		hidden, hiddenBy := c.CheckHidden(ctx, c.Hidden(ctx))
		list.omit(listing.OmittedTopics(&admin.Snapshot{Hidden: hidden, HiddenBy: hiddenBy})...)
	}
	all, problems := describeProducers(ctx, c, at)
	for _, problem := range problems {
		list.omit(omission("producers", human.Sentence("Some partitions could not be searched: "+problem.Error())))
	}
	open := slices.DeleteFunc(all, func(p Producer) bool { return p.OpenSince < 0 })
	old := slices.DeleteFunc(slices.Clone(open), func(p Producer) bool { return now.Sub(time.UnixMilli(p.LastWrite)) <= h.Longer })
	if recent := len(open) - len(old); recent > 0 {
		const text = "%s with a write in the last %s left out: the coordinators may still end them."
		list.Notes = append(list.Notes, fmt.Sprintf(text, human.Plural(recent, "open transaction"), human.Age(h.Longer)))
	}
	hanging, unsure, err := Abandoned(ctx, c, old)
	if unsure.Count > 0 {
		list.omit(omission("hidden-transactions", fmt.Sprintf("Whether %s hang is unknown, because %s.",
			human.More(unsure.Count, "open transaction"), unsure.Reason)))
	}
	return hanging, err
}

// Unsure counts the open transactions whose transactional ID may be hidden from the user.
type Unsure struct {
	Count  int
	Reason error
}

// Abandoned returns the producers whose open transaction is unknown to its coordinator. If a coordinator does not answer,
// nothing is certain, and Abandoned returns an error.
func Abandoned(ctx context.Context, c *kclient.Client, open []Producer) (abandoned []Producer, unsure Unsure, err error) {
	if len(open) == 0 {
		return nil, unsure, nil
	}
	owners, err := transactionsOf(ctx, c, open)
	if err != nil {
		return nil, unsure, fmt.Errorf("which transactions hang is unknown: %w", err)
	}
	unsure.Reason = checkAllVisible(ctx, c)
	for _, p := range open {
		t, known := owners[p.ID]
		p.TransactionalID = t.ID
		switch {
		case !known && unsure.Reason != nil:
			unsure.Count++
		case !slices.Contains(t.Partitions, p.String()):
			abandoned = append(abandoned, p)
		}
	}
	return abandoned, unsure, nil
}

// Coordinated returns the open transaction of a producer as its coordinator knows it, or nil if it hangs. It returns an error if that is
// unknown.
func Coordinated(ctx context.Context, c *kclient.Client, p Producer) (*Transaction, error) {
	owners, err := transactionsOf(ctx, c, []Producer{p})
	if err != nil {
		return nil, fmt.Errorf("whether it hangs is unknown: %w", err)
	}
	t, known := owners[p.ID]
	switch {
	case !known:
		return nil, checkAllVisible(ctx, c)
	case slices.Contains(t.Partitions, p.String()):
		return &t, nil
	}
	return nil, nil
}

// transactionsOf returns the current or last transactions of producers, by producer ID. It needs an answer from every coordinator.
func transactionsOf(ctx context.Context, c *kclient.Client, producers []Producer) (map[int64]Transaction, error) {
	if err := checkCoordinators(ctx, c); err != nil {
		return nil, err
	}
	names, err := transactionalIDs(ctx, c, producers)
	if err != nil {
		return nil, err
	}
	byCoordinator := map[int32][]string{}
	for _, o := range names {
		byCoordinator[o.coordinator] = append(byCoordinator[o.coordinator], o.id)
	}
	byName := map[string]Transaction{}
	for coordinator, ids := range byCoordinator {
		described, err := describeTransactions(ctx, c, coordinator, ids)
		if err != nil {
			return nil, err
		}
		for _, t := range described {
			byName[t.ID] = t
		}
	}
	all := map[int64]Transaction{}
	for producerID, o := range names {
		t := byName[o.id]
		t.ID = o.id // also if it has expired meanwhile
		all[producerID] = t
	}
	return all, nil
}

// checkCoordinators returns an error if some transactional IDs have no coordinator now. No broker lists these.
func checkCoordinators(ctx context.Context, c *kclient.Client) error {
	const transactionLog = "__transaction_state"
	m, err := c.Metadata(ctx, transactionLog)
	if err != nil {
		return err
	}
	for _, t := range m.Topics {
		for _, p := range t.Partitions {
			if !slices.ContainsFunc(m.Brokers, func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == p.Leader }) {
				return fmt.Errorf("%s/%d has no leader, so a coordinator is missing: start its brokers", transactionLog, p.Partition)
			}
		}
	}
	return nil
}

// OpenAt returns the producer whose transaction began at an offset of a partition.
func OpenAt(ctx context.Context, c *kclient.Client, at admin.TopicPartition, offset int64) (p Producer, leader int32, err error) {
	return findOpen(ctx, c, at, fmt.Sprint("begins at offset ", offset), func(p Producer) bool { return p.OpenSince == offset })
}

// OpenBy returns the producer with an ID, if it has an open transaction in a partition.
func OpenBy(ctx context.Context, c *kclient.Client, at admin.TopicPartition, id int64) (p Producer, leader int32, err error) {
	return findOpen(ctx, c, at, fmt.Sprint("belongs to producer ", id), func(p Producer) bool { return p.ID == id })
}

// findOpen returns the producer of an open transaction that matches. wanted describes the condition for the error.
func findOpen(
	ctx context.Context, c *kclient.Client, at admin.TopicPartition, wanted string, matches func(Producer) bool,
) (p Producer, leader int32, err error) {
	m, err := c.ConfirmedMetadata(ctx, at.Topic)
	if err != nil {
		return p, -1, err
	}
	leaders, err := Producers{Topic: at.Topic, Partitions: []int32{at.Partition}}.partitions(m)
	if err != nil {
		return p, -1, err
	}
	all, problems := describeProducers(ctx, c, leaders)
	if len(problems) > 0 {
		return p, -1, problems[0]
	}
	i := slices.IndexFunc(all, func(p Producer) bool { return p.OpenSince >= 0 && matches(p) })
	if i < 0 {
		return p, -1, fmt.Errorf("no open transaction of %s %s: %s lists them", at, wanted, shell.Command("kdrill producers", at.String()))
	}
	for leader = range leaders {
	}
	return all[i], leader, nil
}
