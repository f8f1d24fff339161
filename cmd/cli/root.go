package cli

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/cluster"
)

// NewRoot returns the command "kdrill" with the global flags, which it stores in a. It has no subcommands yet.
func NewRoot(a *App) *cobra.Command {
	root := &cobra.Command{
		Use:           "kdrill",
		Short:         "A terminal console for Kafka that is at its best when a broker dies",
		Annotations:   ActsOn(Brokers),
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(c *cobra.Command, args []string) error {
			Prepare(&a.Connection, c)
			a.isCompleting = c.Name() == cobra.ShellCompRequestCmd
			a.isClusterNamed = !c.HasParent()         // the console has it in its header
			a.Sort, _ = c.Flags().GetString(sortFlag) // only lists have it
			tidyFlags(&a.Connection)
			noteUnattended(a, c)
			if err := cmp.Or(RefuseEmpty(c, args), refusePatterns(c, args)); err != nil {
				return err
			}
			if err := a.Route.Check(); err != nil {
				return Usage(err)
			}
			if a.scope == OwnCluster {
				if err := RefuseNamedCluster(&a.Connection, c.Name()+" uses only its own temporary cluster"); err != nil {
					return err
				}
			}
			if a.ReadOnly && changesProcesses(c) {
				return errReadOnly
			}
			if follow, _ := c.Flags().GetBool("follow"); follow {
				ctx, _ := WhileRead(c.Context(), a.Out) // ends with the program
				c.SetContext(ctx)
			}
			return CheckOutput(c, a.Output)
		},
	}
	root.SuggestionsMinimumDistance = 2
	root.SetFlagErrorFunc(flagError)
	flags := root.PersistentFlags()
	flags.StringVar(&a.Cluster, "cluster", cmp.Or(os.Getenv(ClusterVariable), cluster.DefaultName),
		"name of the local cluster; "+ClusterVariable+" sets the default")
	flags.StringVar(&a.Context, "context", "", `name of a cluster from "kdrill context list"; `+ContextVariable+" sets the default")
	a.Given = flags.Changed
	a.warnOf, a.OnTakeOver = a.PrintWarning, a.PrintWarning
	flags.StringSliceVarP(&a.Bootstrap, "bootstrap-server", "b", nil,
		"addresses of brokers, as host:port,…, for a cluster that kdrill did not start")
	flags.StringVar(&a.TargetsPath, "targets", "",
		`file that lists nodes on other hosts, to cause faults there; see "kdrill targets --help"`)
	flags.StringVar(&a.ZooKeeper, "zookeeper", "", "addresses of ZooKeeper, as host:port,…/chroot, for a cluster that kdrill did not start")
	flags.StringVar(&a.ZooKeeperAuth, "zookeeper-auth", "",
		"credentials for znodes with ACLs: digest:USER:PASSWORD, or @FILE to read them from a file")
	flags.StringVar(&a.ZooKeeperTLS, "zk-tls-config-file", "",
		"properties file with zookeeper.ssl.* settings, for a ZooKeeper that requires TLS")
	flags.Uint16Var(&a.AdminPort, "zookeeper-admin-port", defaultAdminPort,
		"port of the AdminServer of each ZooKeeper node (admin.serverPort)")
	flags.StringVar(&a.CommandConfig, "command-config", "",
		"client.properties file with TLS and a login; its bootstrap.servers name the cluster, unless --bootstrap-server replaces them")
	addRoute(&a.Connection, flags)
	flags.StringVar(&a.Registry, "registry", "", "URL of the schema registry")
	flags.StringVar(&a.Connect, "connect", "", "URL of a Kafka Connect worker")
	flags.StringSliceVar(&a.Metrics, "metrics", nil,
		"URL of the brokers' Prometheus metrics, such as http://{host}:7071/metrics, where {host} stands for each broker's host; "+
			"needed to count the in-flight records of share groups")
	flags.BoolP("yes", "y", false, "do not ask for confirmation") // a command that asks has its own flag
	flags.BoolVar(&a.ReadOnly, "read-only", false, "refuse every change and fault; --dry-run still shows them")
	flags.StringVarP(&a.Output, "output", "o", "text",
		"output format: text or json; also name and csv for lists, prometheus for status, and csv for tail")
	return root
}

// topLevel returns the top-level command that c belongs to.
func topLevel(c *cobra.Command) *cobra.Command {
	for c.HasParent() && c.Parent().HasParent() {
		c = c.Parent()
	}
	return c
}

// ExtraOutput annotates a command with its values for --output beside text and json, separated by spaces.
const ExtraOutput = "extra-output"

// CheckOutput returns an error if a command lacks an output format.
func CheckOutput(c *cobra.Command, output string) error {
	formats := append([]string{"text", "json"}, strings.Fields(c.Annotations[ExtraOutput])...)
	if last := len(formats) - 1; !slices.Contains(formats, output) {
		return Usagef("--output %s: must be %s or %s", output, strings.Join(formats[:last], ", "), formats[last])
	}
	return nil
}
