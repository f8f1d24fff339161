package console

import (
	"context"

	"kdrill/admin/journal"
	"kdrill/admin/operate"
	"kdrill/admin/reassign"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/tui/backend"
)

// zookeeper gives the console access to znodes. Each browser and each operation has its own session and closes it at the end.
type zookeeper struct {
	cfg     znodes.Config
	journal *journal.Journal
}

// The methods are those of [backend.Znodes].

func (z zookeeper) Browse(spec znodes.Spec) (backend.Browser, error) {
	client, err := znodes.Open(z.cfg)
	if err != nil {
		return nil, err
	}
	b := client.Browse()
	b.Show(spec)
	return b, nil
}

func (z zookeeper) Run(
	ctx context.Context, o operate.Operation, consent operate.Consent, _ reassign.Listener,
) (result operate.Result, err error) {
	err = znodes.WithSession(ctx, z.cfg, func(c *znodes.Client) (err error) {
		result, err = operate.PrepareUnexamined(operate.Env{Znodes: c, Journal: z.journal}, o).Run(ctx, consent)
		return err
	})
	return result, err
}

func (z zookeeper) Plan(ctx context.Context, o operate.Operation) (plan operate.Plan, err error) {
	err = znodes.WithSession(ctx, z.cfg, func(c *znodes.Client) error {
		prepared, err := operate.Prepare(ctx, operate.Env{Znodes: c}, o)
		if err == nil {
			plan = prepared.Plan()
		}
		return err
	})
	return plan, err
}
