package e2e

import (
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"kdrill/cluster/fault"
	"kdrill/cmd"
	"kdrill/cmd/cli"
)

// The help lists each command and each group of commands once.
func TestCommandsAreListedOnce(t *testing.T) {
	t.Parallel()
	var check func(*cobra.Command)
	check = func(parent *cobra.Command) {
		seen := map[string]bool{}
		for _, c := range parent.Commands() {
			if seen[c.Name()] {
				t.Errorf("%q has the command %s twice", parent.CommandPath(), c.Name())
			}
			seen[c.Name()] = true
			check(c)
		}
		groups := map[string]bool{}
		for _, g := range parent.Groups() {
			if groups[g.ID] {
				t.Errorf("%q has the group %q twice", parent.CommandPath(), g.Title)
			}
			groups[g.ID] = true
		}
	}
	check(cmd.Commands())
}

// A reader who knows the name of a command finds its file: NAME.go, or NAME_SUBCOMMAND.go for a long subcommand.
func TestFilesHaveTheNamesOfTheirCommands(t *testing.T) {
	t.Parallel()
	for _, c := range visibleCommands(cmd.Commands()) {
		words := strings.Fields(strings.ReplaceAll(c.CommandPath(), "-", "_"))[1:]
		if words[0] == "help" || c.Annotations[cli.SameAs] != "" {
			continue
		}
		want := []string{words[0] + ".go", strings.Join(words, "_") + ".go"}
		if slices.ContainsFunc(fault.Faults, func(f fault.Kind) bool { return string(f.Verb) == words[0] }) {
			want = []string{"kill.go"}
		}
		run := runtime.FuncForPC(reflect.ValueOf(c.RunE).Pointer())
		if file, _ := run.FileLine(run.Entry()); !slices.Contains(want, filepath.Base(file)) {
			t.Errorf("%s is in %s, want %s", c.CommandPath(), file, strings.Join(slices.Compact(want), " or "))
		}
	}
}

// What only one noun needs is a function in its package.
func TestTheCoreStaysSmall(t *testing.T) {
	const most = 60
	if n := reflect.TypeFor[*cli.App]().NumMethod(); n > most {
		t.Errorf("cli.App has %d methods with those of its parts, want at most %d", n, most)
	}
}
