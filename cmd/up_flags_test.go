package cmd

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"kdrill/cluster"
	"kdrill/cmd/cli"
	"kdrill/cmd/local"
)

func upFlags(t *testing.T, line string) local.UpFlags {
	t.Helper()
	flags := pflag.NewFlagSet("up", pflag.ContinueOnError)
	f := local.UpFlags{Given: flags.Changed}
	f.Define(flags)
	if err := flags.Parse(strings.Fields(line)); err != nil {
		t.Fatal(err)
	}
	return f
}

func TestADrillUsesAClusterOnlyIfItMeetsTheFlags(t *testing.T) {
	spec := cluster.NewSpec("shop", 1, 2, cluster.Brisk)
	for line, want := range map[string]string{
		"":                              "",
		"--brokers 2 --mode zookeeper":  "",
		"--mode kraft":                  "--mode kraft",
		"--brokers 3":                   "--brokers 3",
		"--schemas":                     "--schemas",
		"--set broker.num.partitions=6": "--set",
	} {
		if got := upFlags(t, line).UnmetFlag(spec); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func TestOnlySomeFlagsDescribeANewCluster(t *testing.T) {
	for line, want := range map[string]string{"--yes --timeout 1m": "", "--yes --brokers 3": "--brokers"} {
		if got := upFlags(t, line).GivenFlag(); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

// errorOf runs a command that needs no node, and returns its error as text.
func errorOf(t *testing.T, line string) string {
	t.Helper()
	root := newRoot(&cli.App{Streams: cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}})
	root.SetArgs(strings.Fields(line))
	return fmt.Sprint(root.ExecuteContext(t.Context()))
}

func TestAMistypedNumberOfNodesIsRefused(t *testing.T) {
	newComputer(t)
	for _, flag := range []string{"--brokers", "--coordinators"} {
		typed := fmt.Sprint(flag, " ", cluster.MaxNodes+1)
		if got := errorOf(t, "up "+typed); !strings.HasPrefix(got, typed+": must be") {
			t.Errorf("%s: got %s", typed, got)
		}
	}
}

func TestTheProgramIsNamedOnceInAMessage(t *testing.T) {
	for _, test := range []struct{ args, message, want string }{
		{"topic create", "kdrill topic create needs a name", "topic create needs a name"},
		{"topic create", "kdrill did not start this cluster", "kdrill did not start this cluster"},
		{"", "kdrill needs a terminal", "kdrill needs a terminal"},
	} {
		if got := withoutProgram(Commands(), strings.Fields(test.args), test.message); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}
