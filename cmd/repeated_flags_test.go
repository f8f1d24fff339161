package cmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Each flag gets two different values. It must keep both, or refuse the second.
func TestNoValueOfARepeatedFlagIsDropped(t *testing.T) {
	presentation := []string{"output", "theme", "glyphs", "refresh", "lines", "timeout"}
	checked := 0
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			isNumberOfNodes := f.Value.Type() == "int" && (f.Name == "brokers" || f.Name == "coordinators")
			if f.Value.Type() == "bool" || isNumberOfNodes || slices.Contains(presentation, f.Name) {
				return
			}
			checkRepeated(t, c, f)
			checked++
		})
		for _, below := range c.Commands() {
			walk(below)
		}
	}
	walk(Commands())
	if checked < 300 {
		t.Errorf("only %d flags were checked", checked)
	}
}

func checkRepeated(t *testing.T, c *cobra.Command, f *pflag.Flag) {
	first, second := "17", "23"
	switch {
	case f.Value.Type() == "duration":
		first, second = "17s", "23s"
	case f.Name == "strict":
		first, second = "urgent", f.NoOptDefVal
	}
	if err := c.LocalFlags().Set(f.Name, first); err != nil {
		t.Errorf("%s: %v", c.CommandPath(), err)
	}
	err := c.LocalFlags().Set(f.Name, second)
	if value := f.Value.String(); err == nil && (!strings.Contains(value, first) || !strings.Contains(value, second)) {
		t.Errorf("%s --%s is %s after %s and %s", c.CommandPath(), f.Name, value, first, second)
	}
}
