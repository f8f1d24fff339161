package cmd

import (
	"slices"
	"testing"

	"github.com/spf13/pflag"

	"kdrill/cmd/cli"
)

func TestEveryFlagReadsDurationsAndTimesAlike(t *testing.T) {
	for _, c := range allCommands(newRoot(new(cli.App))) {
		c.Flags().VisitAll(func(f *pflag.Flag) {
			isTime := slices.Contains([]string{"since", "until", "at", "timestamp"}, f.Name)
			if f.Value.Type() != "duration" {
				return
			}
			if isTime {
				t.Errorf("%s --%s takes only a duration", c.CommandPath(), f.Name)
			}
			for _, text := range []string{"1d", "24h", "P1D", "1 day"} {
				if err := f.Value.Set(text); err != nil || f.Value.String() != "24h0m0s" {
					t.Errorf("%s --%s %s is %s: %v", c.CommandPath(), f.Name, text, f.Value, err)
				}
			}
		})
	}
}
