package backend

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/tui/contract"
)

// operatorOf returns the operation of an action, and the connection that it needs.
func (b *Backend) operatorOf(a contract.Action) (Operator, operate.Operation, error) {
	switch o := a.(type) {
	case operate.OnZnode:
		if b.with.Znodes == nil {
			return nil, nil, errNoZooKeeper
		}
		return b.with.Znodes, o, nil
	case operate.Operation:
		if b.with.Kafka == nil {
			return nil, nil, errNoCluster
		}
		return b.with.Kafka, o, nil
	}
	return nil, nil, fmt.Errorf("%T: has no plan", a)
}

func (b *Backend) plan(ctx context.Context, a contract.Action) (operate.Plan, error) {
	operator, o, err := b.operatorOf(a)
	if err != nil {
		return operate.Plan{}, err
	}
	return operator.Plan(ctx, o)
}

// operate carries out an operation. Moves, copies and skips ignore ctx, because they run until they end or the user stops them.
func (b *Backend) operate(ctx context.Context, a contract.Action, consent operate.Consent) (string, error) {
	operator, o, err := b.operatorOf(a)
	if err != nil {
		return "", err
	}

	switch o := o.(type) {
	case operate.Mover:
		return b.runMoves(o, consent)
	case operate.CopyRecords:
		return b.copy(o, consent)
	case operate.SkipRecord:
		return b.skip(o, consent)
	}
	result, err := operator.Run(ctx, o, consent, reassign.Listener{})
	return strings.TrimSpace(result.Done + " " + result.Warning), err
}

// copy copies records until the end of the topic, or until the user stops it.
func (b *Backend) copy(o operate.CopyRecords, consent operate.Consent) (string, error) {
	ctx := b.start(CopyJob)
	defer b.Cancel(CopyJob)
	var notices operate.Notices
	listener := reassign.Listener{Progress: func(progress string) { b.send(CopyMsg(progress)) }, Warn: notices.Add}
	result, err := b.with.Kafka.Run(ctx, o, consent, listener)
	return strings.TrimSpace(result.Done + " " + notices.String()), err
}

// skip skips a record once the members of its group have stopped, unless the user ends the wait.
func (b *Backend) skip(o operate.SkipRecord, consent operate.Consent) (string, error) {
	defer b.Cancel(SkipJob)
	result, err := b.with.Kafka.Run(b.start(SkipJob), o, consent, reassign.Listener{})
	if errors.Is(err, context.Canceled) {
		return "Stopped waiting for the members of " + o.Group + ".", nil
	}
	return strings.TrimSpace(result.Done + " " + result.Warning), err
}
