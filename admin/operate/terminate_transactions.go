package operate

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/kclient"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// TerminateTransactions aborts the open transactions of transactional IDs, and stops their present producers from writing.
type TerminateTransactions struct{ IDs []string }

// Line implements Operation.
func (o TerminateTransactions) Line() shell.Line {
	return shell.Command("kdrill transaction terminate", o.IDs...)
}

// Plan returns the part of the plan that needs no request.
func (o TerminateTransactions) Plan(*admin.Snapshot) (plan Plan, err error) {
	for _, id := range o.IDs {
		plan.Changes = append(plan.Changes, Change{What: "transaction of " + id, Before: human.Unknown, After: "aborted"})
	}
	plan.warnOf("The present producer gets the error ProducerFenced at its next write, and has to start again.")
	return plan, nil
}

// prepare implements Operation.
func (o TerminateTransactions) prepare(ctx context.Context, env Env) (Plan, error) {
	all, err := o.find(ctx, env.Client)
	if err != nil {
		return Plan{}, err
	}
	plan, err := o.Plan(nil)
	for i, id := range o.IDs {
		t := all[id]
		plan.Changes[i].Before = t.State
		switch {
		case !t.Open():
			plan.Changes[i].After = "no open transaction; its producer is fenced"
		case t.Ending() == "committed": // the coordinator delays the request until then
			plan.Changes[i].After = "committed, which has begun; its producer is fenced"
		}
		plan.basis.activity = append(plan.basis.activity, fmt.Sprint(t.ProducerID, t.Epoch, t.StartedAt, t.State))
	}
	plan.basis.facts = o.IDs
	plan.basis.whenBusy = "A producer is at work: the transaction that is open at that moment is aborted."
	return plan, err
}

// find returns the transactions by ID, or an error if an ID is unknown.
func (o TerminateTransactions) find(ctx context.Context, c *kclient.Client) (map[string]inspect.Transaction, error) {
	list, err := inspect.Transactions{IDs: o.IDs}.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	all := map[string]inspect.Transaction{}
	for _, r := range list.Rows {
		if t, ok := r.Value.(inspect.Transaction); ok {
			all[t.ID] = t
		}
	}
	missing := slices.IndexFunc(o.IDs, func(id string) bool { return all[id].State == "" })
	switch {
	case missing < 0:
		return all, nil
	case len(list.Notes) > 0:
		return nil, fmt.Errorf("could not look up transactional ID %s: %s", o.IDs[missing], list.Notes[0])
	}
	return nil, inspect.NoTransaction(ctx, c, o.IDs[missing])
}

// apply implements Operation.
func (o TerminateTransactions) apply(ctx context.Context, env Env) (Result, error) {
	all, err := o.find(ctx, env.Client) // the request would create an unknown ID
	if err != nil {
		return Result{}, err
	}
	if err := each(o.IDs, func(id string) error { return fence(ctx, env.Client, all[id]) }); err != nil {
		return Result{}, err
	}
	return Result{Done: "Transactions of " + human.And(o.IDs) + " terminated."}, nil
}

// fence starts a new producer with the same transactional ID, like Apache's fenceProducers. The coordinator aborts what is open, and
// rejects the old producer from then on. The request has no producer ID and epoch: with them, the old producer could recover unnoticed.
func fence(ctx context.Context, c *kclient.Client, t inspect.Transaction) error {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID = &t.ID
	req.TransactionTimeoutMillis = int32(t.Timeout) // the brokers have accepted this one
	req.ProducerID = -1
	req.ProducerEpoch = -1
	if _, err := c.AtTransaction(ctx, t.ID, req); err != nil {
		return fmt.Errorf("terminate the transaction of %s: %w", t.ID, err)
	}
	return nil
}
