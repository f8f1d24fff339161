package e2e

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"kdrill/cmd"
)

func helpText(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	root := cmd.Commands()
	root.SetOut(&out)
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		t.Fatalf("kdrill %s: %v", strings.Join(args, " "), err)
	}
	return out.String()
}

func TestHelpFitsOneScreen(t *testing.T) {
	t.Parallel()
	for _, word := range []string{"--help", "-h", "help"} {
		text := helpText(t, word)
		if lines := strings.Count(text, "\n"); lines > 23 {
			t.Errorf("kdrill %s prints %d lines, want at most 23", word, lines)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if len(line) >= 80 {
				t.Errorf("kdrill %s prints a line of %d columns: %s", word, len(line), line)
			}
		}
		jobs, commands, _ := strings.Cut(text, "Commands:")
		for _, job := range []string{"kdrill --bootstrap-server ", "kdrill kill ", "kdrill topic create ", `kdrill --command "tail `} {
			if !strings.Contains(jobs, job) {
				t.Errorf("kdrill %s does not begin with an example of %s", word, job)
			}
		}
		for _, name := range helpCommand.FindAllStringSubmatch(commands, -1) {
			if !strings.Contains(helpText(t, "help", name[1]), "Usage:\n  kdrill "+name[1]+" ") {
				t.Errorf("kdrill %s lists %s, which has no help of its own", word, name[1])
			}
		}
	}
}

func TestHelpAllListsEverything(t *testing.T) {
	t.Parallel()
	text, root := helpText(t, "help", "all"), cmd.Commands()
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() && !strings.Contains(text, "\n  "+c.Name()+" ") {
			t.Errorf("the command %s is missing", c.Name())
		}
	}
	for _, flag := range flagsOf(root) {
		if name, _, _ := strings.Cut(flag, " "); !strings.Contains(text, name+" ") {
			t.Errorf("the flag %s is missing", name)
		}
	}
}

func TestAllHelpFitsEightyColumns(t *testing.T) {
	t.Parallel()
	check := func(name, text string) {
		for line := range strings.SplitSeq(text, "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("%s: too wide: %s", name, line)
			}
		}
	}
	check("help all", helpText(t, "help", "all"))
	check("help connections", helpText(t, "help", "connections"))
	var visit func(*cobra.Command)
	visit = func(c *cobra.Command) {
		var out strings.Builder
		c.SetOut(&out)
		c.HelpFunc()(c, nil)
		check(c.CommandPath(), out.String())
		for word := range strings.FieldsSeq(c.Long + " " + c.Example) {
			if c.HasParent() && !strings.Contains(out.String(), word) {
				t.Errorf("%s: %q is lost or split", c.CommandPath(), word)
			}
		}
		for _, child := range c.Commands() {
			visit(child)
		}
	}
	visit(cmd.Commands())
}

func TestHelpOfTailBeginsWithItsCommonFlags(t *testing.T) {
	t.Parallel()
	_, flags, _ := strings.Cut(helpText(t, "tail", "--help"), "Flags:\n")
	if !strings.HasPrefix(flags, "  -f, --follow") {
		t.Errorf("the flags are:\n%s", flags)
	}
}
