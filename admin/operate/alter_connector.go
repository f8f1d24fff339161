package operate

import (
	"context"

	"kdrill/admin/kclient/connect"
	"kdrill/internal/shell"
)

// AlterConnector changes some settings of a connector. The others keep their stored values.
type AlterConnector struct {
	onConnect
	Name  string
	Set   map[string]string
	Unset []string
	// Known is the connector as it was last read, or zero. It knows which settings its plugins declare as passwords.
	Known connect.Connector
}

// Line implements Operation.
func (o AlterConnector) Line() shell.Line {
	line := withConfigs(shell.Command("kdrill connector alter", o.Name), o.Known.HideSettings(o.Set))
	for _, name := range o.Unset {
		line = line.With("--delete-config", name)
	}
	return line.Add("--yes")
}

// prepare implements Operation. The worker validates the configuration.
func (o AlterConnector) prepare(ctx context.Context, env Env) (Plan, error) {
	workers, err := env.Client.Connect()
	if err != nil {
		return Plan{}, err
	}
	draft, err := o.draft(ctx, workers)
	if err != nil {
		return Plan{}, err
	}
	return planDraft(draft, "a new secret"), nil
}

// apply implements Operation.
func (o AlterConnector) apply(ctx context.Context, env Env) (Result, error) {
	workers, err := changeConnect(ctx, env.Client)
	if err != nil {
		return Result{}, err
	}
	draft, err := o.draft(ctx, workers)
	if err != nil {
		return Result{}, err
	}
	return resultOf(applyDraft(ctx, env.Client, workers, o.Name, draft, ""))
}

func (o AlterConnector) draft(ctx context.Context, workers *connect.Client) (connect.Draft, error) {
	if err := checkSetAndRemoved(o.Set, o.Unset); err != nil {
		return connect.Draft{}, err
	}
	return workers.PrepareChange(ctx, o.Name, o.Set, o.Unset)
}
