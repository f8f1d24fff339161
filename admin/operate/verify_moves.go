package operate

import (
	"context"
	"strconv"

	"kdrill/admin/reassign"
	"kdrill/internal/shell"
)

// VerifyMoves waits for the end of all moves, and removes their throttles.
type VerifyMoves struct{ reassign.Verification }

// Line implements Operation.
func (o VerifyMoves) Line() shell.Line {
	line := shell.Command("kdrill topic move --verify")
	if o.AllThrottles {
		line = line.Add("--all-throttles")
	}
	if o.Throttle > 0 {
		line = line.With("--throttle", strconv.FormatInt(o.Throttle, 10))
	}
	return line
}

// prepare implements Operation.
func (o VerifyMoves) prepare(ctx context.Context, env Env) (Plan, error) {
	removed, err := Executor(env.Client).PreviewVerification(ctx, o.Verification)
	plan := Plan{Changes: ChangesOf(removed.Changes)}
	for _, s := range removed.Settings {
		of := AlterConfigs{Topic: s.Topic}
		if s.Topic == "" {
			of.Broker = strconv.Itoa(int(s.Broker))
		}
		var after *string
		if s.After != "" {
			after = &s.After
		}
		plan.recordConfig(of, s.Config, present{value: s.Before, own: s.Before != ""}, after)
	}
	return plan, err
}

// apply implements Operation.
func (o VerifyMoves) apply(ctx context.Context, env Env) (Result, error) {
	return resultOf(Executor(env.Client).Verify(ctx, o.Verification, env.Listener))
}
