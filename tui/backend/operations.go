package backend

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/cluster"
	"kdrill/internal/human"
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

// ownMembers returns the running test clients of a group. Without the supervisor's status, the user has to stop them like any member.
func (b *Backend) ownMembers(ctx context.Context, group string) (names []string) {
	if b.with.Nodes == nil || group == "" {
		return nil
	}
	status, err := b.with.Nodes.StatusWithSpans(ctx)
	if err != nil {
		return nil
	}
	for _, n := range status.Nodes {
		if n.Role == cluster.Measuring && n.Group == group && n.State == cluster.Serving {
			names = append(names, n.Name)
		}
	}
	return names
}

// skip stops the test clients of a group, and skips a record. It starts the clients again, even if the skip has failed.
func (b *Backend) skip(o operate.SkipRecord, consent operate.Consent) (string, error) {
	ctx := b.start(SkipJob)
	defer b.Cancel(SkipJob)
	if len(o.Restarts) == 0 {
		return b.awaitSkip(ctx, o, consent)
	}

	var result string
	_, err := b.order(cluster.Order{Verb: cluster.Stop, Nodes: o.Restarts, By: "console"})
	if err == nil {
		result, err = b.awaitSkip(ctx, o, consent)
	}
	names := human.Some(o.Restarts, 3)
	if _, failure := b.order(cluster.Order{Verb: cluster.Start, Nodes: o.Restarts, By: "console"}); failure != nil {
		return "", errors.Join(err, fmt.Errorf("%s Could not start %s again: %w", result, names, failure))
	}
	return "Restarted " + names + ". " + result, err
}

// awaitSkip skips a record once the members of its group have stopped, unless the user ends the wait.
func (b *Backend) awaitSkip(ctx context.Context, o operate.SkipRecord, consent operate.Consent) (string, error) {
	result, err := b.with.Kafka.Run(ctx, o, consent, reassign.Listener{})
	if errors.Is(err, context.Canceled) {
		return "Stopped waiting for the members of " + o.Group + ".", nil
	}
	return strings.TrimSpace(result.Done + " " + result.Warning), err
}
