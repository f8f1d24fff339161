package cmd

import (
	"slices"
	"strings"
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

func TestEveryFlagReadsNumbersAsDecimal(t *testing.T) {
	for _, c := range allCommands(newRoot(new(cli.App))) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !strings.Contains(f.Value.Type(), "int") {
				return
			}
			if err := f.Value.Set("0012"); err != nil || strings.Trim(f.Value.String(), "[]") != "12" {
				t.Errorf("%s --%s 0012 is %s: %v", c.CommandPath(), f.Name, f.Value, err)
			}
			if f.Value.Set("0x10") == nil {
				t.Errorf("%s --%s takes 0x10", c.CommandPath(), f.Name)
			}
		})
	}
}
