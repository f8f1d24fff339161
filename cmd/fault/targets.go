package fault

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/admin/kclient"
	"kdrill/cluster/host"
	"kdrill/cluster/host/targets"
	"kdrill/cmd/cli"
	"kdrill/internal/document"
	"kdrill/internal/route"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

func NewTargets(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use:   "targets",
		Short: "Cause faults on nodes that run on other hosts, in Docker or in Kubernetes",
		Long: `Cause faults on nodes that run on other hosts, in Docker or in Kubernetes. A targets file lists these nodes and the allowed faults:

  cluster_id: ejPHlhgtYPZoPzVwD-oLTg
  bootstrap: [kafka1:9092, kafka2:9092, kafka3:9092]
  zookeeper: [kafka1:2181, kafka2:2181, kafka3:2181]    # if the cluster has one
  command_config: client.properties                     # if brokers require TLS or a login
  allow: [kill, stop, pause, restart]                   # required: the allowed faults
  max_down: 1                                           # largest number of nodes that may be down at the same time
  revive_after: 10m                                     # a fault is healed after this time, even if kdrill is gone
  nodes:
    broker-1: {ssh: ubuntu@kafka1, unit: kafka}         # a systemd unit on another host
    broker-2: {docker: kafka2}                          # a container
    broker-3: {pod: kafka/my-cluster-kafka-3}           # NAMESPACE/POD of Kubernetes
    coordinator-1: {ssh: ubuntu@kafka1, unit: zookeeper}

kdrill uses your own ssh, docker and kubectl. For a container or pod outside your current docker or kubectl context, add "context: NAME".

With --targets FILE, commands treat these nodes like local ones. This works for the console and for ps, logs, kill, stop, pause, restart, heal,
client and drill. Before every fault, kdrill checks that the process is the right node, and makes sure that the fault will be healed.

To use a name instead of the file, add it to your clusters. After that, --context staging is enough:

  kdrill context add staging --targets staging.yaml --read-only=false`,
		Example: "  kdrill targets check staging.yaml\n  kdrill --targets staging.yaml\n  kdrill kill broker-1 --targets staging.yaml",
		Args:    cli.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		Annotations: cli.ActsOn(cli.NoCluster),
	}
	c.AddCommand(&cobra.Command{
		Use:     "check FILE",
		Short:   "Check whether kdrill could cause and heal faults on the nodes in a targets file, and print missing sudoers lines",
		Example: "  kdrill targets check staging.yaml",
		Args:    cli.OneArg("targets file"),
		RunE:    func(cmd *cobra.Command, args []string) error { return checkTargets(cmd.Context(), a, args[0]) },
	})
	c.AddCommand(newTargetsInit(a))
	return c
}

func newTargetsInit(a *cli.App) *cobra.Command {
	names := map[string]*string{}
	var yes bool
	c := &cobra.Command{
		Use:   "init [FILE]",
		Short: "Write a targets file for a running Docker Compose project or Strimzi cluster",
		Long: `Write a targets file for a running Docker Compose project or Strimzi cluster. Without FILE, print it.

kdrill reads the nodes from the containers, and their addresses from the brokers. It changes neither. In the file, comments mark the
values that you must fill in.`,
		Example: "  kdrill targets init --compose shop\n  kdrill targets init --compose shop shop.yaml\n  kdrill targets init --strimzi kafka/my-cluster staging.yaml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			finders := slices.DeleteFunc(host.Finders(), func(f host.Finder) bool { return *names[f.Flag] == "" })
			if len(finders) != 1 {
				return cli.Usagef("targets init: name one cluster, with --compose PROJECT or --strimzi NAMESPACE/CLUSTER")
			}
			return initTargets(cmd.Context(), a, finders[0], *names[finders[0].Flag], args, yes)
		},
	}
	for _, f := range host.Finders() {
		names[f.Flag] = c.Flags().String(f.Flag, "", "write the file for "+f.Help+" `"+f.Of+"`")
	}
	c.Flags().BoolVarP(&yes, "yes", "y", false, "replace an existing file without asking")
	return c
}

// initTargets writes the targets file of a cluster to the file in args, or prints it.
func initTargets(ctx context.Context, a *cli.App, finder host.Finder, name string, args []string, yes bool) error {
	if len(args) > 0 {
		if _, err := os.Stat(args[0]); err == nil && !yes {
			if !a.Asks(yes) {
				return cli.Usagef("%s already exists: name another file, or add --yes to replace it", args[0])
			}
			if err := a.Confirm(ctx, yes, args[0]+" already exists. Replace it?"); err != nil {
				return err
			}
		}
	}
	nodes, err := finder.Find(ctx, name)
	if err != nil {
		return err
	}
	brokers, err := cli.FileBrokers(&a.Connection)
	if err != nil {
		return err
	}
	access := kclient.Config{Bootstrap: brokers, Properties: a.CommandConfig, Tokens: a.Tokens, Route: route.For(a.Route)}
	if err := access.Route.Open(ctx, cli.IsTerminal(a.Err)); err != nil {
		return err
	}
	text, hasBootstrap, err := targets.Draft(ctx, nodes, access)
	if err != nil {
		return err
	}
	if len(args) == 0 {
		_, err := fmt.Fprint(a.Out, text)
		return err
	}
	if err := os.WriteFile(args[0], []byte(text), 0o644); err != nil {
		return err
	}
	unfinished := ""
	if !hasBootstrap {
		unfinished = "no broker answers this computer, so fill in bootstrap. Then "
	}
	_, err = fmt.Fprintf(a.Out, "wrote %s: %stest it with %s\n", args[0], unfinished, shell.Command("kdrill targets check", args[0]))
	return err
}

func checkTargets(ctx context.Context, a *cli.App, path string) error {
	file, err := targets.Read(path)
	if err != nil {
		return cli.Usage(err)
	}
	file.SetRoute(route.For(a.Route))
	file.Tokens = a.Tokens
	if err := file.Over().Open(ctx, cli.IsTerminal(a.Err)); err != nil {
		return err
	}
	findings, err := targets.Check(ctx, file)
	if err != nil {
		return err
	}
	wrong := 0
	table := document.NewTable(
		tabular.Name.Titled("node"), tabular.Value.Titled("host"), tabular.Value.Titled("unit").Optional(1),
		tabular.Value.Titled("pid").Optional(2), tabular.Text.Titled("ends by itself"),
		tabular.Text.Titled("as a target"),
	)
	for _, f := range findings {
		if len(f.Wrong) > 0 {
			wrong++
		}
		if a.Output == "json" {
			if err := a.PrintJSON(f); err != nil {
				return err
			}
			continue
		}
		state := "ready"
		if len(f.Wrong) > 0 {
			state = strings.Join(f.Wrong, "; ")
		} else if len(f.Limits) > 0 {
			state += ", but " + strings.Join(f.Limits, "; ")
		}
		words, returns := f.Managed().Terms(), "stays down"
		if f.Returns != "" {
			returns = words.Keeper + " starts it: " + f.Returns
		}
		table.Add(f.Node, words.Host, words.Name, fmt.Sprint(f.PID), returns, state)
	}
	if a.Output == "text" {
		cli.PrintTable(a.Out, table)
		printSudoers(&a.Streams, findings)
	}
	if wrong > 0 {
		return fmt.Errorf("%d of %d nodes are not ready for faults: see the last column", wrong, len(findings))
	}
	return nil
}

// printSudoers prints the missing sudoers lines for each host.
func printSudoers(w *cli.Streams, findings []targets.Finding) {
	lines := map[string][]string{}
	hostOf := func(f targets.Finding) string { return f.Managed().Terms().Host }
	for _, f := range findings {
		lines[hostOf(f)] = append(lines[hostOf(f)], f.Sudoers...)
	}
	for _, f := range findings {
		name := hostOf(f)
		if len(lines[name]) > 0 {
			fmt.Fprintf(w.Out, "\n# on %s, with visudo -f /etc/sudoers.d/kdrill\n%s\n",
				name, strings.Join(slices.Compact(lines[name]), "\n"))
		}
		delete(lines, name)
	}
}
