package records

import (
	"github.com/spf13/cobra"

	"kdrill/cmd/cli"
)

// NewConsume returns tail with another default start.
func NewConsume(a *cli.App) *cobra.Command {
	c := NewTail(a)
	tail := c.RunE
	c.Use, c.Short = "consume TOPIC…", "Print topics from their beginning to their end"
	c.Long = c.Short + ". The command joins no group, and commits no offsets.\n\n" +
		"This is kdrill tail with --from-beginning, unless another flag chooses the start. kdrill tail --help explains the filters."
	c.Example = "  kdrill consume orders --values\n  kdrill consume orders -f"
	c.Flags().Lookup("last").DefValue = "0" // the help then shows no default
	c.RunE = func(c *cobra.Command, args []string) error {
		if starts, _ := chosenStart(c); len(starts) == 0 && !c.Flags().Changed("from-beginning") {
			_ = c.Flags().Set("from-beginning", "true") // the flag exists
		}
		return tail(c, args)
	}
	return c
}
