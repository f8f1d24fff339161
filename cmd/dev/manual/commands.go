package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kdrill/cmd"
)

// preface has the facts about all commands, which no help text repeats.
const preface = "# Commands\n\n" +
	"`kdrill` without a command opens the console. `kdrill --help` shows the main commands, and `kdrill help all` lists all of them. `kdrill COMMAND --help` prints the text on this page. `kdrill completion SHELL` prints a script that completes commands, flags and names in bash, zsh, fish or PowerShell.\n\n" +
	"- Every command takes the [global flags](#global-flags), which `kdrill help connections` lists. " +
	"With `--output json` it prints JSON.\n" +
	"- In a terminal, kdrill asks for confirmation before a change. `--dry-run` only shows the changes. " +
	"[Questions](administration.md#questions) has the rules for scripts and `--yes`.\n" +
	"- NODE is the name of a node or a [role](#kdrill-kill), such as `leader:orders/0`. " +
	"If you name several nodes, a command skips and lists the nodes that need no change.\n" +
	"- A command waits up to 5 s for a first response from a broker.\n" +
	"- 1 kB is 1000 bytes. `?` stands for an unknown value, and `-` for one that does not exist.\n" +
	"- An empty flag or argument, such as an unset variable, is an error.\n" +
	"- If you interrupt `up`, or run `down` at the same time, you get either a complete cluster or no cluster. The output says which. " +
	"`down` also works with a full disk, a damaged `cluster.yaml`, or a missing folder.\n" +
	"- A background process, the supervisor, starts and stops the nodes of each local cluster. Other users of the computer cannot " +
	"control it.\n\n" +
	"[Files](files.md) has the exit statuses, and the variables that set defaults.\n\n"

// commandsPage returns the page of all commands with their flags.
func commandsPage() string {
	for _, variable := range []string{"KDRILL_CLUSTER", "KDRILL_CONTEXT"} { // they would change the defaults of flags
		os.Unsetenv(variable)
	}
	root := cmd.Commands()
	root.InitDefaultHelpFlag()
	var out strings.Builder
	out.WriteString(generated + preface)
	for _, g := range root.Groups() {
		var rows [][]string
		for _, c := range root.Commands() {
			if c.GroupID == g.ID && c.IsAvailableCommand() {
				rows = append(rows, []string{fmt.Sprintf("[%s](#%s)", c.Name(), anchor(c)), words(c.Short)})
			}
		}
		out.WriteString("**" + g.Title + "**\n\n" + table([]string{"command", "what it does"}, rows))
	}
	out.WriteString("## Global flags\n\n" + flags(root.PersistentFlags()))
	out.WriteString("## kdrill\n\nOpen the console.\n\n" + flags(root.LocalNonPersistentFlags()))
	for _, c := range root.Commands() {
		describe(&out, c)
	}
	return strings.TrimRight(out.String(), "\n") + "\n"
}

func anchor(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

func describe(out *strings.Builder, c *cobra.Command) {
	if !c.IsAvailableCommand() || c.Name() == "help" || c.Name() == "completion" {
		return
	}
	fmt.Fprintf(out, "## %s\n\n%s", c.CommandPath(), paragraphs(cmp.Or(c.Long, c.Short)))
	if c.Runnable() {
		out.WriteString(block(c.UseLine()))
	}
	if c.Example != "" {
		out.WriteString("Examples:\n\n" + block(unindent(c.Example)))
	}
	out.WriteString(flags(c.LocalNonPersistentFlags()))
	for _, below := range c.Commands() {
		describe(out, below)
	}
}

func unindent(text string) string {
	return strings.TrimPrefix(strings.ReplaceAll(text, "\n  ", "\n"), "  ")
}

// flags returns a table of flags, empty if --help is the only one.
func flags(set *pflag.FlagSet) string {
	var rows [][]string
	set.VisitAll(func(f *pflag.Flag) {
		if f.Hidden || f.Name == "help" {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		name := "--" + f.Name
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		preset := f.DefValue
		switch {
		case strings.Contains(usage, "(default"), slices.Contains([]string{"", "[]", "false", "0", "0s"}, preset):
			preset = ""
		default:
			preset = code(preset)
		}
		rows = append(rows, []string{code(strings.TrimSpace(name + " " + value)), preset, words(usage)})
	})
	if len(rows) == 0 {
		return ""
	}
	return table([]string{"flag", "default", "meaning"}, rows)
}
