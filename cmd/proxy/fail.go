package proxy

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/admin/apps"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
)

func NewFail(a *cli.App) *cobra.Command {
	var f apps.Flags
	var dry bool
	c := &cobra.Command{
		Use:   "fail [REQUEST | broker-N | brokers | consumer]",
		Short: "Cause faults for applications that use the proxy, without affecting the cluster",
		Long: `Cause faults for applications that use "kdrill proxy". The brokers keep running. Only "fail consumer" affects other clients,
because their group rebalances.

A fault affects the requests of one type (REQUEST), or all requests to one broker (broker-N) or to all (brokers). By default, the proxy
closes the connection when it receives such a request; flags such as --error and --silent change this. "kdrill fail consumer" removes
consumers from their group, as a session timeout would, so they have to join again. Without arguments, the command lists the active
faults.

REQUEST is one of ` + strings.Join(apps.Requests(), ", "),
		Example: `  kdrill fail broker-2 --client billing                        # broker-2 seems down, but only to billing
  kdrill fail produce --topic orders --error NOT_ENOUGH_REPLICAS --share 20% --for 30s
  kdrill fail end-txn --after --once                           # the broker commits, but its response is lost
  kdrill fail fetch --group mail --delay 200ms
  kdrill fail fetch --topic orders --corrupt --once            # the cluster keeps the correct records
  kdrill fail consumer --group mail --redeliver --once         # a consumer gets the records since its last commit again
  kdrill heal  # ends all faults`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: cobra.FixedCompletions(append(apps.Requests(), apps.Brokers, apps.Consumer), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(cmd *cobra.Command, args []string) error {
			described := false
			cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) { described = described || flag.Changed })
			if len(args) == 0 && !described {
				return listFaults(cmd.Context(), a)
			}
			if len(args) == 0 {
				return cli.Usagef("the request or the broker is missing, such as produce or broker-2")
			}
			fault, err := f.Fault(args[0])
			if err != nil {
				return cli.Usage(err)
			}
			if dry {
				return previewFail(cmd.Context(), a, fault)
			}
			return fail(cmd.Context(), a, fault)
		},

		Annotations: cli.ActsOn(cli.Processes),
	}
	f.Define(c.Flags())
	c.Flags().BoolVar(&dry, "dry-run", false, "show the fault without causing it")
	completion(c, "error", func(args []string) []string {
		if len(args) == 0 {
			return nil
		}
		return apps.Errors(args[0])
	})
	return c
}

// completion offers values for a flag, which may depend on the arguments.
func completion(c *cobra.Command, flag string, values func(args []string) []string) {
	_ = c.RegisterFlagCompletionFunc(flag, func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		return values(args), cobra.ShellCompDirectiveNoFileComp
	})
}

func fail(ctx context.Context, a *cli.App, fault apps.Injection) error {
	p, err := a.ServingProxy(ctx)
	if err != nil {
		return err
	}
	if err := a.Allowed(); err != nil {
		return err
	}
	if fault, err = p.Fail(ctx, fault); err != nil {
		return err
	}
	report, err := p.Clients(ctx)
	if err != nil {
		return err
	}
	for _, warning := range report.Unseen(fault) {
		fmt.Fprintf(a.Err, "kdrill: %s\n", warning)
	}
	if a.Output == "json" {
		return a.PrintJSON(fault)
	}
	_, err = fmt.Fprintf(a.Out, "%s\n%s ends this, %s shows the effect\n",
		fault, a.Command("kdrill heal"), a.Command("kdrill proxy clients"))
	return err
}

// previewFail prints a fault, and the names in it that the proxy has not seen.
func previewFail(ctx context.Context, a *cli.App, fault apps.Injection) error {
	p, err := a.ServingProxy(ctx)
	if err != nil {
		return err
	}
	report, err := p.Clients(ctx)
	if err != nil {
		return err
	}
	for _, warning := range report.Unseen(fault) {
		fmt.Fprintf(a.Err, "kdrill: %s\n", warning)
	}
	if a.Output == "json" {
		return a.PrintJSON(fault)
	}
	_, err = fmt.Fprintf(a.Out, "%s\nnothing was changed (--dry-run)\n", fault)
	return err
}

func listFaults(ctx context.Context, a *cli.App) error {
	p, err := a.ServingProxy(ctx)
	if err != nil {
		return err
	}
	active, err := p.Faults(ctx)
	if err != nil {
		return err
	}
	for _, f := range active {
		if a.Output == "json" {
			err = a.PrintJSON(f)
		} else {
			_, err = fmt.Fprintf(a.Out, "%s (%s so far)\n", f, human.Plural(f.Hits, "request"))
		}
		if err != nil {
			return err
		}
	}
	if len(active) == 0 && a.Output == "text" {
		fmt.Fprintln(a.Err, "no faults: kdrill fail --help has examples")
	}
	return nil
}
