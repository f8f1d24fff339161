package status

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"kdrill/admin"
	"kdrill/admin/findings/mutecheck"
	"kdrill/admin/listing"
	"kdrill/cmd/cli"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// MuteFile is the value of --mute-file.
type MuteFile struct {
	Path     string
	patterns listing.Mutes // after allMutes; the file may be a pipe that can be read only once
}

// Define adds the flag to a command.
func (m *MuteFile) Define(flags *pflag.FlagSet) {
	const usage = "file with problems to mute, a line for each KIND:SUBJECT; " + cli.MuteFileVariable + " sets the default"
	flags.StringVar(&m.Path, "mute-file", os.Getenv(cli.MuteFileVariable), usage)
}

// AllMutes returns the user's own mutes, and those of the shared file.
func AllMutes(a *cli.App, file *MuteFile) (listing.Mutes, error) {
	shared, warnings, err := cli.ReadMuteFile(file.Path)
	for _, warning := range warnings {
		a.PrintWarning(plain.Line(warning))
	}
	file.patterns = shared
	return append(slices.Clip(shared), cli.OwnMutes(a)...), err
}

// mute mutes findings of the cluster, or unmutes them.
func mute(a *cli.App, texts []string, muted bool) error {
	for _, text := range texts {
		pattern, err := listing.ParseMute(text)
		if err == nil {
			err = listing.CheckMutedKind(pattern)
		}
		if err != nil {
			return cli.Usage(err)
		}
		warnOfUselessChange(a, pattern, muted)
		layouts, err := cli.LoadLayouts()
		if err == nil {
			err = layouts.Mute(a.Name(), pattern, muted)
		}
		if err != nil {
			return fmt.Errorf("remember problem %s: %w", text, err)
		}
	}
	return nil
}

func warnOfUselessChange(a *cli.App, pattern string, muted bool) {
	switch why := mutecheck.WhyNeverMatched(pattern); {
	case muted && why != "":
		a.PrintWarning(plain.Line(pattern + " mutes nothing: " + why))
	case !muted && !slices.Contains(cli.OwnMutes(a), pattern):
		a.PrintWarning(plain.Line("--unmute " + pattern + " changes nothing: write the pattern as it was given to --mute"))
	}
}

// warnOfIdleMutes reports the patterns of --mute and --mute-file for which the cluster has no subject. In a file, a pattern that ends
// with a star is usually meant for subjects that come and go.
func warnOfIdleMutes(a *cli.App, added []string, file MuteFile, s *admin.Snapshot) {
	const mostNamed = 5
	shared := slices.DeleteFunc(slices.Clone(file.patterns), func(pattern string) bool { return strings.HasSuffix(pattern, "*") })
	idle := mutecheck.FindIdle(slices.Concat(added, shared), s)
	if more := len(idle) - mostNamed; more > 1 {
		idle = append(idle[:mostNamed], human.More(more, "pattern")+" mute nothing now")
	}
	for _, line := range idle {
		a.PrintWarning(plain.Line(line))
	}
}
