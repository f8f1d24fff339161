package e2e

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cmd"
	"kdrill/cmd/cli"
	"kdrill/internal/testkit/need"
)

// visibleCommands returns the commands below c that the help lists.
func visibleCommands(c *cobra.Command) (all []*cobra.Command) {
	for _, below := range c.Commands() {
		if !below.Hidden {
			all = append(append(all, below), visibleCommands(below)...)
		}
	}
	return all
}

func TestHelpShowsOnlyOwnFlags(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	for _, c := range visibleCommands(cmd.Commands()) {
		text := helpText(t, append(strings.Fields(c.CommandPath())[1:], "--help")...)
		_, flags, _ := strings.Cut(text, "\nFlags:\n")
		var got, want []string
		for _, found := range helpFlag.FindAllStringSubmatch(flags, -1) {
			got = append(got, found[2])
		}
		c.InitDefaultHelpFlag()
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				want = append(want, f.Name)
			}
		})
		if !slices.Equal(got, want) || strings.Count(text, `"kdrill help connections"`) != 1 {
			t.Errorf("%s lists %q, want %q and one line about connections:\n%s", c.CommandPath(), got, want, text)
		}
	}
}

func TestHelpConnectionsListsAllGlobalFlags(t *testing.T) {
	t.Parallel()
	text := helpText(t, "help", "connections")
	cmd.Commands().PersistentFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && !strings.Contains(text, " --"+f.Name+" "+typeName(f)) {
			t.Errorf("--%s is missing in\n%s", f.Name, text)
		}
	})
	if c, _, _ := cmd.Commands().Find([]string{"connections"}); c.HasParent() {
		t.Error("connections is a command, and not only a page of the help")
	}
}

func typeName(f *pflag.Flag) string {
	name, _ := pflag.UnquoteUsage(f)
	return name
}

// Each command with arguments has an example of itself, and kdrill accepts all examples.
func TestExamples(t *testing.T) {
	need.NotShort(t)
	t.Parallel()
	for _, c := range visibleCommands(cmd.Commands()) {
		var shown []string
		for _, args := range exampleCalls(c.Example) {
			path, err := parseCall(args)
			if err != nil {
				t.Errorf("%s has the example kdrill %s: %v", c.CommandPath(), strings.Join(args, " "), err)
			}
			shown = append(shown, path)
		}
		hasArguments := c.Use != c.Name() && c.Name() != "help"
		if hasArguments && !slices.Contains(shown, c.CommandPath()) {
			t.Errorf("%s takes arguments, so it needs an Example", c.CommandPath())
		}
	}
}

func TestWrongExamplesAreFound(t *testing.T) {
	t.Parallel()
	for _, example := range []string{
		"kdrill topic craete orders",
		"kdrill topic create",
		"kdrill topic create orders --partitions six",
		"kdrill tail orders -o json | kdrill produce orders --inptu json",
		"kdrill slow broker-1",
	} {
		calls := exampleCalls(example)
		if _, err := parseCall(calls[len(calls)-1]); err == nil {
			t.Errorf("%s was accepted", example)
		}
	}
}

var shellWord = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\S)+`)

// exampleCalls returns the arguments of each call of kdrill in lines for a shell.
func exampleCalls(examples string) (calls [][]string) {
	unquote := strings.NewReplacer(`'`, "", `"`, "")
	for line := range strings.Lines(examples) {
		isInCall := false
		for _, word := range shellWord.FindAllString(line, -1) {
			switch {
			case slices.Contains([]string{"|", "<", ">", "#"}, word):
				isInCall = false
			case isInCall:
				calls[len(calls)-1] = append(calls[len(calls)-1], unquote.Replace(word))
			case word == "kdrill":
				isInCall = true
				calls = append(calls, nil)
			}
		}
	}
	return calls
}

// parseCall checks a command line without running it, and returns the path of its command.
func parseCall(args []string) (path string, err error) {
	c, rest, err := cmd.Commands().Find(args)
	if err != nil {
		return "", err
	}
	if err := c.ParseFlags(rest); err != nil {
		return c.CommandPath(), err
	}
	words := c.Flags().Args()
	err = errors.Join(c.ValidateArgs(words), cli.RefuseEmpty(c, words))
	isFault := func(f fault.Kind) bool { return c.CommandPath() == "kdrill "+string(f.Verb) }
	if err == nil && slices.ContainsFunc(fault.Faults, isFault) {
		_, _, err = fault.Of(cluster.Verb(c.Name())).Read(words)
	}
	return c.CommandPath(), err
}
