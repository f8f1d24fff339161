package cmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"kdrill/cmd/cli"
	"kdrill/internal/lazy"
)

// shortHelp fits a terminal of 80x24, with the next prompt.
const shortHelp = `A terminal console for Kafka that is at its best when a broker dies.
Usage: kdrill [COMMAND] [FLAGS]; without a command, it opens the console

Explore a cluster:  kdrill --bootstrap-server HOST:9092, or kdrill HOST:9092
Fail a broker:      kdrill kill broker-2, then kdrill faults and kdrill heal
Create and tail:    kdrill topic create orders, then kdrill tail orders -f
  in the console:   kdrill --command "tail orders"

Commands:
  up        Start a local cluster; "kdrill demo" adds a small shop to explore
  down      Stop a local cluster
  status    Report what is wrong with a cluster, and what helps
  doctor    Find out why a cluster is unreachable, and how to fix it
  topics    List topics; "kdrill topic" creates, changes and deletes them
  groups    List consumer groups with their lag
  tail      Print the last records of a topic; "kdrill consume" prints all
  produce   Send records from standard input
  kill      Kill nodes; other faults are stop, pause, hang, cut and slow
  faults    List the faults, each with its impact
  heal      Heal all faults
  drill     Run failure tests from a file; "kdrill check" tests an application

More: "kdrill help all" lists all commands, "kdrill help COMMAND" explains one.
`

// globalFlagsHint replaces the global flags in the help of a command.
const globalFlagsHint = `Global flags, such as --context and -o json: see "kdrill help connections".`

const connectionsHelp = `Every command accepts these flags. They select a cluster, the way to it, and the format of the output.

Without them, a command uses the current cluster: the local one from "kdrill up", or the one from "kdrill context use".
For any other cluster, start with --bootstrap-server. "kdrill context add" stores such flags under a name.
If a cluster is unreachable, "kdrill doctor" with the same flags finds the reason.`

const connectionsExamples = `  kdrill topics --cluster next
  kdrill topics --bootstrap-server kafka1:9092
  kdrill topics --bootstrap-server kafka1:9093 --command-config tls.properties
  kdrill topics --bootstrap-server kafka1:9092 --ssh bastion
  kdrill topics --context staging -o json`

// addHelp shortens the help of all commands. "help all" and "help connections" print the parts that it leaves out.
func addHelp(root *cobra.Command) {
	complete := wrappedHelp(root.HelpFunc())
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c == root {
			fmt.Fprint(c.OutOrStdout(), shortHelp)
			return
		}
		complete(c, args)
	})
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.AddCommand(&cobra.Command{
		Use:   "all",
		Short: "List all commands, and the flags of the console",
		Args:  cli.NoArgs,
		Run: func(*cobra.Command, []string) {
			root.InitDefaultHelpFlag()
			complete(root, nil)
		},
	}, newConnectionsHelp())
}

func newConnectionsHelp() *cobra.Command {
	return &cobra.Command{
		Use:     "connections",
		Short:   "List the global flags, which select a cluster and the way to it",
		Example: connectionsExamples,
		Args:    cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			flags := c.Root().PersistentFlags().FlagUsages()
			page := fmt.Sprintf("%s\n\nUsage:\n  kdrill COMMAND [flags]\n\nExamples:\n%s\n\nFlags:\n%s", connectionsHelp, c.Example, flags)
			_, err := fmt.Fprint(c.OutOrStdout(), wrapHelp(page))
			return err
		},
	}
}

// globalFlagsSection matches the inherited flags in a help text of cobra. Its templates could leave them out, but with a template
// the linker keeps all unused methods of the program.
var globalFlagsSection = lazy.Regexp(`(?m)^Global Flags:(?:\n .*)+`)

func withoutGlobalFlags(help string) string {
	return globalFlagsSection().ReplaceAllLiteralString(help, globalFlagsHint)
}
