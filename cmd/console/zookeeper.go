package console

import (
	"context"

	"kdrill/admin/operate"
	"kdrill/admin/zookeeper/znodes"
	"kdrill/tui/backend"
)

// zookeeper gives the console access to znodes. Each browser and each operation has its own session and closes it at the end.
type zookeeper struct{ cfg znodes.Config }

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

func (z zookeeper) Do(ctx context.Context, o operate.OnZnode) (done string, err error) {
	err = znodes.WithSession(ctx, z.cfg, func(c *znodes.Client) error {
		result, err := o.Do(ctx, c)
		done = result.String()
		return err
	})
	return done, err
}

func (z zookeeper) Plan(ctx context.Context, o operate.OnZnode) (plan operate.Plan, err error) {
	err = znodes.WithSession(ctx, z.cfg, func(c *znodes.Client) (err error) {
		plan, err = operate.PreviewZnode(ctx, c, o)
		return err
	})
	return plan, err
}
