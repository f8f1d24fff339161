package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/listing"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
	"kdrill/themes"
)

// Transactions lists the transactional IDs of the cluster with their current or last transaction.
type Transactions struct {
	IDs    []string       // only these; all if empty
	Match  *regexp.Regexp // only matching IDs; nil for all
	Longer time.Duration  // only transactions that have been open for longer, 0 for all
}

// Transaction is the current or last transaction of a transactional ID.
type Transaction struct {
	ID          string   `json:"transactional_id"` // the producer's transactional.id
	State       string   `json:"state"`            // in Kafka's words, such as Ongoing or CompleteCommit
	Coordinator int32    `json:"coordinator"`      // broker id
	ProducerID  int64    `json:"producer_id"`      // the id that the coordinator has assigned
	Epoch       int16    `json:"epoch"`            // the producer's epoch, -1 if unknown
	Timeout     int64    `json:"timeout"`          // the transaction timeout in ms, -1 if unknown
	StartedAt   int64    `json:"started"`          // start of the open transaction in ms since 1970, -1 if none is open
	Partitions  []string `json:"partitions"`       // the partitions of the open transaction

	age time.Duration // of an open transaction, -1 for none
}

// Open reports whether the transaction has not ended.
func (t Transaction) Open() bool {
	return t.StartedAt > 0 && t.State != "CompleteCommit" && t.State != "CompleteAbort"
}

// Ending returns the result of a transaction whose end is already decided, but not yet written to all its partitions. It
// returns "" for others.
func (t Transaction) Ending() string {
	return map[string]string{"PrepareCommit": "committed", "PrepareAbort": "aborted"}[t.State]
}

// Read implements Page.
func (p Transactions) Read(ctx context.Context, c *kclient.Client) (*List, error) {
	all, omissions, err := p.find(ctx, c, time.Now())
	if err != nil {
		return nil, err
	}
	list := &List{Columns: []Column{
		{Title: "transactional id", Kind: tabular.Name, Fill: true},
		{Title: "state", Kind: tabular.Verdict},
		{Title: "open for", Aliases: "open", Kind: tabular.Figure, Unit: tabular.Seconds},
		{Title: "timeout", Kind: tabular.Figure, Unit: tabular.Seconds, Priority: 2},
		{Title: "coordinator", Priority: 3},
		{Title: "producer id", Aliases: "producer", Kind: tabular.Figure, Priority: 1},
		{Title: "epoch", Kind: tabular.Figure, Priority: 4},
		{Title: "partitions", Kind: tabular.Figure},
	}}
	if len(p.IDs) > 0 && len(all) >= len(p.IDs) { // a silent broker has none of them
		omissions = listing.Minor(omissions...)
	}
	list.omit(omissions...)
	for _, t := range all {
		list.Rows = append(list.Rows, t.row())
	}
	if len(p.IDs) > 0 {
		return list, nil
	}
	list.omit(omittedCoordinators(ctx, c)...)
	if hidden := checkAllVisible(ctx, c); hidden != nil {
		list.omit(minor("hidden-transactions", "The list may be incomplete: "+hidden.Error()+"."))
	}
	return list, nil
}

// GrantTransactions returns the command that allows a user to see a transactional ID, or all of them.
func GrantTransactions(id string) string { return kclient.Grant("Describe", "--transactional-id", id) }

// NoTransaction returns the error for a transactional ID that is not listed.
func NoTransaction(ctx context.Context, c *kclient.Client, id string) error {
	if checkAllVisible(ctx, c) != nil {
		return fmt.Errorf("there is no transactional ID %s, or you are not allowed to see it (%s): kdrill transactions lists the others", id, GrantTransactions(id))
	}
	return fmt.Errorf("there is no transactional ID %s: kdrill transactions lists them", id)
}

// find returns the transactions, the longest open ones first, and the brokers that did not answer.
func (p Transactions) find(
	ctx context.Context, c *kclient.Client, now time.Time,
) (all []Transaction, omissions []listing.Omission, err error) {
	answers, err := askBrokers(ctx, c, func() kmsg.Request { return kmsg.NewPtrListTransactionsRequest() })
	if err != nil {
		return nil, nil, err
	}
	for _, a := range answers {
		if a.err != nil {
			omissions = append(omissions, a.silence("The transactions"))
			continue
		}
		ids := p.matching(a.resp.(*kmsg.ListTransactionsResponse))
		var described []Transaction
		if described, a.err = describeTransactions(ctx, c, a.broker, ids); a.err != nil {
			omissions = append(omissions, a.silence("The transactions"))
		}
		all = append(all, described...)
	}
	for i := range all {
		t := &all[i]
		if t.age = -1; t.Open() {
			t.age = max(0, now.Sub(time.UnixMilli(t.StartedAt)))
		}
	}
	if p.Longer > 0 {
		all = slices.DeleteFunc(all, func(t Transaction) bool { return t.age <= p.Longer })
	}
	slices.SortFunc(all, func(a, b Transaction) int { return cmp.Or(cmp.Compare(b.age, a.age), cmp.Compare(a.ID, b.ID)) })
	return all, omissions, nil
}

func (p Transactions) matching(resp *kmsg.ListTransactionsResponse) (ids []string) {
	for _, t := range resp.TransactionStates {
		isNamed := len(p.IDs) == 0 || slices.Contains(p.IDs, t.TransactionalID)
		if isNamed && (p.Match == nil || p.Match.MatchString(t.TransactionalID)) {
			ids = append(ids, t.TransactionalID)
		}
	}
	return ids
}

// omittedCoordinators returns an omission if a part of the transaction log has no leader. No broker lists its transactions then.
func omittedCoordinators(ctx context.Context, c *kclient.Client) []listing.Omission {
	const topic, subject, missing = "__transaction_state", "transactions", "Transactions may be missing: "
	m, err := c.Metadata(ctx, topic)
	if err != nil {
		return []listing.Omission{omission(subject, human.Sentence(missing+kclient.Reason(err)))}
	}
	for _, t := range m.Topics {
		if slices.ContainsFunc(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader < 0 }) {
			return []listing.Omission{omission(subject, missing+"no broker leads some partitions of "+topic+".")}
		}
	}
	return nil
}

// describedAtOnce limits the transactional IDs in a request.
const describedAtOnce = 1000

// describeTransactions asks a coordinator for its transactions. IDs that have expired meanwhile are left out.
func describeTransactions(ctx context.Context, c *kclient.Client, coordinator int32, ids []string) (all []Transaction, err error) {
	for some := range slices.Chunk(ids, describedAtOnce) {
		req := kmsg.NewPtrDescribeTransactionsRequest()
		req.TransactionalIDs = some
		resp, err := c.Ask(ctx, c.Addr(coordinator), req)
		if err != nil {
			return all, err
		}
		for _, s := range resp.(*kmsg.DescribeTransactionsResponse).TransactionStates {
			if err := kclient.Permission(kclient.ProtocolError(s.ErrorCode, nil), resp.Key(), s.TransactionalID); errors.Is(err, kerr.TransactionalIDNotFound) {
				continue
			} else if err != nil {
				return all, fmt.Errorf("%s: %w", s.TransactionalID, err)
			}
			t := Transaction{
				ID: s.TransactionalID, State: s.State, Coordinator: coordinator, ProducerID: s.ProducerID, Epoch: s.ProducerEpoch,
				Timeout: int64(s.TimeoutMillis), StartedAt: s.StartTimestamp, Partitions: []string{},
			}
			slices.SortFunc(s.Topics, func(a, b kmsg.DescribeTransactionsResponseTransactionStateTopic) int {
				return cmp.Compare(a.Topic, b.Topic)
			})
			for _, topic := range s.Topics {
				slices.Sort(topic.Partitions)
				for _, p := range topic.Partitions {
					t.Partitions = append(t.Partitions, admin.TopicPartition{Topic: topic.Topic, Partition: p}.String())
				}
			}
			all = append(all, t)
		}
	}
	return all, nil
}

func (t Transaction) row() Row {
	state, age := tabular.Cell{Text: t.State, Role: themes.Dim}, tabular.Cell{Text: "-", Role: themes.Dim, Order: -1}
	timeout := time.Duration(t.Timeout) * time.Millisecond
	if t.Open() {
		state.Role, age = themes.Text, tabular.Cell{Text: human.Age(t.age), Order: t.age.Seconds()}
		if t.age > timeout {
			age.Role = themes.Warn
		}
	}
	r := Row{ID: t.ID, Value: t, Cells: []tabular.Cell{
		{Text: t.ID, Role: themes.Strong},
		state, age,
		{Text: human.Age(timeout), Role: themes.Dim, Order: timeout.Seconds()},
		{Text: admin.NodeName(t.Coordinator), Role: themes.Dim},
		{Text: fmt.Sprint(t.ProducerID), Order: float64(t.ProducerID)},
		{Text: fmt.Sprint(t.Epoch), Role: themes.Dim, Order: float64(t.Epoch)},
		Number(int64(len(t.Partitions))),
	}}
	if len(t.Partitions) > 0 {
		r.Facts = append(r.Facts, Fact{Name: "writes to", Value: human.And(t.Partitions)})
	}
	switch {
	case t.Open() && t.age > timeout:
		r.Facts = append(r.Facts,
			Fact{Value: "It has been open for longer than its timeout, so the coordinator should have aborted it.", Role: themes.Warn})
	case t.Ending() != "":
		r.Facts = append(r.Facts, Fact{Value: "It is being " + t.Ending() + "."})
	case t.Open():
		r.Facts = append(r.Facts, Fact{Value: "Consumers with isolation.level=read_committed wait for its end. The coordinator aborts it after its timeout."})
	}
	return r
}
