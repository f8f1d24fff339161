package operate

import (
	"cmp"
	"context"
	"fmt"

	"kdrill/admin/kclient/connect"
	"kdrill/internal/shell"
)

// ResetConnector deletes the offsets of a stopped connector (KIP-875).
type ResetConnector struct {
	onConnect
	Name string
}

// Line implements Operation.
func (o ResetConnector) Line() shell.Line {
	return shell.Command("kdrill connector reset", o.Name).Add("--yes")
}

// read returns the connector with its offsets, or an error unless it is stopped. A worker that is too old has its own error.
func (o ResetConnector) read(ctx context.Context, workers *connect.Client) (connect.Connector, []connect.Offset, error) {
	is, err := workers.Connector(ctx, o.Name)
	if err != nil {
		return is, nil, err
	}
	offsets, err := workers.Offsets(ctx, is)
	if err == nil && is.State != connect.Stopped {
		problem := fmt.Errorf("connector %s is %s, and only a stopped one can be reset", o.Name, cmp.Or(is.State, "starting"))
		err = shell.Suggest(problem, "stop it with", shell.Command("kdrill connector stop", o.Name))
	}
	return is, offsets, err
}

// prepare implements Operation.
func (o ResetConnector) prepare(ctx context.Context, env Env) (Plan, error) {
	workers, err := env.Client.Connect()
	if err != nil {
		return Plan{}, err
	}
	is, offsets, err := o.read(ctx, workers)
	if err != nil || len(offsets) == 0 {
		return Plan{}, err
	}

	var plan Plan
	for _, offset := range offsets {
		plan.Changes = append(plan.Changes, Change{What: offset.Partition, Before: offset.Offset, After: "none"})
	}
	switch {
	case is.Type != "sink":
		plan.warnOf("When it is resumed, the source starts like a new one, and may write all its data again.")
	case startsAtLatest(is):
		plan.harm(LosesData, "When it is resumed, the sink skips all unread records: its auto.offset.reset is latest.")
	default:
		plan.warnOf("When it is resumed, the sink writes all records of its topics again, unless its workers set auto.offset.reset.")
	}
	return plan, nil
}

// apply implements Operation.
func (o ResetConnector) apply(ctx context.Context, env Env) (Result, error) {
	workers, err := changeConnect(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	is, _, err := o.read(ctx, workers)
	if err != nil {
		return Result{}, err
	}
	if is.Type == "sink" {
		env.Client.NoteReset(ctx, is.SinkGroup())
	}
	isWhole, err := workers.ResetOffsets(ctx, is)
	if err != nil {
		return Result{}, err
	}

	done := "The offsets of " + o.Name + " are reset."
	if !isWhole {
		done += " Any that the connector stores outside Kafka remain."
	}
	return Result{Done: done}, nil
}
