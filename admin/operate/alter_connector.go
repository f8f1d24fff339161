package operate

import (
	"context"

	"kdrill/admin/kclient"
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

// PlanNow implements Current. The worker validates the configuration.
func (o AlterConnector) PlanNow(ctx context.Context, c *kclient.Client) (Plan, error) {
	workers, err := c.Connect()
	if err != nil {
		return Plan{}, err
	}
	draft, err := o.prepare(ctx, workers)
	if err != nil {
		return Plan{}, err
	}
	return planDraft(draft, "a new secret"), nil
}

// Do implements Operation.
func (o AlterConnector) Do(ctx context.Context, c *kclient.Client) (string, error) {
	workers, err := changeConnect(ctx, c)
	if err != nil {
		return "", err
	}
	draft, err := o.prepare(ctx, workers)
	if err != nil {
		return "", err
	}
	return applyDraft(ctx, c, workers, o.Name, draft, "")
}

func (o AlterConnector) prepare(ctx context.Context, workers *connect.Client) (connect.Draft, error) {
	if err := checkSetAndRemoved(o.Set, o.Unset); err != nil {
		return connect.Draft{}, err
	}
	return workers.PrepareChange(ctx, o.Name, o.Set, o.Unset)
}
