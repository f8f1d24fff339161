package cmd

import (
	"fmt"

	"github.com/spf13/cobra"
)

// shortHelp fits a terminal of 80x24, with the next prompt.
const shortHelp = `A terminal console for Kafka that is at its best when a broker dies.
Usage: kdrill [COMMAND] [FLAGS]; without a command, it opens the console

Explain a cluster:     kdrill status --bootstrap-server HOST:9092
Rehearse failures:     kdrill drill run tutorial
Check an application:  kdrill check --sample order.json -- ./my-app

Commands:
  up        Start a local cluster; "kdrill demo" adds a small shop to explore
  down      Stop a local cluster
  status    Report what is wrong with a cluster, and what helps
  doctor    Find out why a cluster is unreachable, and how to fix it
  topics    List topics; "kdrill topic" creates, changes and deletes them
  groups    List consumer groups with their lag
  tail      Print the last records of a topic
  produce   Send records from standard input
  kill      Kill nodes; other faults are stop, pause, hang, cut and slow
  heal      Undo all faults
  drill     Run failure tests from a file
  check     Find out whether your application loses or duplicates records
  proxy     Start a proxy that shows how faults affect your applications

More: "kdrill help all" lists all commands, "kdrill help COMMAND" explains one.
`

// addHelp shortens the help of the root command, and moves the complete one to "help all".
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
		Args:  noArgs,
		Run: func(*cobra.Command, []string) {
			root.InitDefaultHelpFlag()
			complete(root, nil)
		},
	})
}
