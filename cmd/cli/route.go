package cli

import (
	"context"
	"fmt"

	"github.com/spf13/pflag"

	"kdrill/admin/kclient"
	"kdrill/internal/route"
)

// addRoute adds the global flags for the way to a cluster, and for commands that print tokens.
func addRoute(conn *Connection, flags *pflag.FlagSet) {
	flags.StringVar(&conn.Route.SSH, "ssh", "", "reach the cluster through ssh to this host; that host also resolves host names")
	flags.StringVar(&conn.Route.SOCKS, "socks", "",
		"reach the cluster through the SOCKS5 proxy at host:port; the proxy also resolves host names")
	flags.StringVar(&conn.Route.PortForward, "port-forward", "",
		"reach the pods of NAMESPACE/CLUSTER through kubectl; --bootstrap-server is then optional")
	flags.StringVar(&conn.Route.Kube.Context, "kube-context", "", "context of kubectl for --port-forward (default: the current one)")
	flags.StringSliceVar(&conn.Route.Map, "map", nil,
		"connect to another address than a broker advertises, as ADVERTISED=ACTUAL, such as kafka:9092=localhost:29092")
	flags.StringVar(&conn.Tokens.Token, "token-command", "", "shell command that prints a token for OAUTHBEARER, or the password for PLAIN")
	flags.StringVar(&conn.Tokens.RegistryToken, "registry-token-command", "", "shell command that prints a token for the schema registry")
}

// RouteFlags returns the flags of [addRoute] that are set, as names and values.
func (conn *Connection) RouteFlags() [][2]string {
	all := conn.Route.Fields()
	for _, f := range [][2]string{{"token-command", conn.Tokens.Token}, {"registry-token-command", conn.Tokens.RegistryToken}} {
		if f[1] != "" {
			all = append(all, f)
		}
	}
	return all
}

// openRoute opens the tunnel to a cluster that kdrill did not start, and gets its token. Both may take longer than a broker may, and ssh
// may ask for a passphrase.
func openRoute(ctx context.Context, a *App, cfg *kclient.Config) (err error) {
	cfg.Route = cfg.Route.With()
	cfg.Fallback = &kclient.Fallback{Warn: cfg.Warn}
	if err := cfg.Route.Open(ctx, IsTerminal(a.Err)); err != nil {
		return err
	}
	if err := cfg.Tokens.Prepare(ctx); err != nil {
		return fmt.Errorf("%w: run it in a shell, and log in again if it asks for that", err)
	}
	if len(cfg.Bootstrap) == 0 {
		ctx, cancel := context.WithTimeout(ctx, route.OpenTimeout)
		defer cancel()
		cfg.Bootstrap, err = cfg.Route.Brokers(ctx, a.Settings().TLS != nil)
	}
	return err
}
