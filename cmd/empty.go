package cmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// refuseEmpty returns an error for an empty flag or argument. An unset shell variable must not select the default cluster, topic or file.
func refuseEmpty(c *cobra.Command, args []string) (err error) {
	c.Flags().Visit(func(f *pflag.Flag) { // visits only flags that were given
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		if err == nil && (len(values) == 0 || slices.Contains(values, "")) {
			err = usagef("--%s is empty: give it a value or leave it out (is a variable unset?)", f.Name)
		}
	})
	if c.Hidden || strings.Contains(c.Use, " -- ") { // completion by a shell, or the arguments of another program
		return err
	}
	names := strings.Fields(c.Use) // the command, then its arguments
	for i, arg := range args {
		if name := names[min(i+1, len(names)-1)]; arg == "" && err == nil && !strings.Contains(name, "DATA") {
			err = usagef("%s: %s is empty (is a variable unset?)", c.CommandPath(), strings.Trim(name, "[].…"))
		}
	}
	return err
}

// isChosen reports whether a flag was given. A switch with the value false, as in --to-latest=false, chooses nothing.
func isChosen(c *cobra.Command, name string) bool {
	flag := c.Flags().Lookup(name)
	isOff := flag.Value.Type() == "bool" && flag.Value.String() == "false"
	return flag.Changed && !isOff
}
