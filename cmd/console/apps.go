package console

import (
	"context"
	"time"

	"kdrill/admin/apps"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cmd/cli"
	"kdrill/internal/sleep"
)

// gateway is the proxy for the console.
type gateway struct{ app *cli.App }

func (g gateway) Start(ctx context.Context) (string, error) {
	c, err := g.app.Supervisor(ctx)
	if err != nil {
		return "", err
	}
	n, err := c.OpenProxy(ctx, "console")
	return n.Address, g.app.Advise(err)
}

func (g gateway) Fail(ctx context.Context, f apps.Injection) error {
	p, err := g.app.ServingProxy(ctx)
	if err == nil {
		_, err = p.Fail(ctx, f)
	}
	return err
}

func (g gateway) Heal(ctx context.Context) (int, error) {
	c, err := g.app.Supervisor(ctx)
	if err != nil {
		return 0, err
	}
	return fault.HealApplications(ctx, c)
}

// proxyAddress returns the address of the proxy, empty if none serves.
func proxyAddress(s cluster.Status) string {
	if n, found := s.Proxy(); found && n.State == cluster.Serving {
		return n.Address
	}
	return ""
}

// followProxy sends what the proxy reports, once in each interval. The proxy may start, end or move to another address.
func followProxy(ctx context.Context, addresses <-chan string, every time.Duration, views chan apps.View) {
	var view apps.View
	tick := time.NewTimer(sleep.InStep(every))
	defer tick.Stop()
	at := ""
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-addresses:
			if now == at {
				continue
			}
			at = now
		case <-tick.C:
			if tick.Reset(sleep.InStep(every)); at == "" {
				continue
			}
		}
		if at == "" {
			view = apps.View{}
		} else {
			view, _ = apps.Proxy{Address: at}.Next(ctx, view) // the view has the error
		}
		newest(views, view)
	}
}
