package cmd

import (
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kdrill/cluster"
	"kdrill/cmd/cli"
)

// build describes the version of this program.
type build struct {
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"` // of the repository it was built in
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

func thisBuild() build {
	b := build{Version: cluster.Version(), Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return b
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			b.Revision = s.Value
		}
	}
	return b
}

func version() string {
	b := thisBuild()
	return fmt.Sprintf("kdrill %s (%s, %s)", b.Version, b.Go, b.Platform)
}

// errVersionWanted ends the root command before it checks anything else, as pflag.ErrHelp does.
var errVersionWanted = errors.New("the version was requested")

// addVersionFlag adds --version. Cobra's own flag needs a template, for which the linker would keep all unused methods of the program.
func addVersionFlag(root *cobra.Command) {
	isWanted := root.Flags().BoolP("version", "v", false, "print the version of kdrill")
	root.Args = func(c *cobra.Command, args []string) error {
		if *isWanted {
			return errVersionWanted
		}
		return cli.TakeAddress(c, args)
	}
}

// withoutCommandAfterVersion drops the word after the root's --version. Cobra would pass the flag to a command that does not know it.
func withoutCommandAfterVersion(root *cobra.Command, args []string) []string {
	next := 1 + slices.IndexFunc(args, func(arg string) bool { return arg == "--version" || arg == "-v" })
	if next == 0 || next == len(args) || strings.HasPrefix(args[next], "-") {
		return args
	}
	if strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) { // Find does not know this command yet
		return args
	}
	if owner, _, err := root.Find(args[:next]); err != nil || owner != root {
		return args
	}
	return slices.Concat(args[:next], args[next+1:])
}

func newVersion(w *cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version of kdrill",
		Args:  cli.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if w.Output == "json" {
				return w.PrintJSON(thisBuild())
			}
			_, err := fmt.Fprintln(w.Out, version())
			return err
		},

		Annotations: cli.ActsOn(cli.NoCluster),
	}
}
