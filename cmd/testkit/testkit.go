// Package testkit runs commands in the process of a test, without the real program.
package testkit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/cmd/cli"
)

// Orders starts a Kafka cluster in this process, with the topic orders of one partition.
func Orders(t *testing.T) (client *kgo.Client, address string) {
	t.Helper()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	client, err = kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.DefaultProduceTopic("orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client, strings.Join(c.ListenAddrs(), ",")
}

// Program returns the commands that a test needs.
type Program func(*cli.App) []*cobra.Command

// run runs a command in this process, without a terminal.
func (p Program) run(t *testing.T, input string, args ...string) (out string, err error) {
	t.Helper()
	var printed strings.Builder
	a := &cli.App{Streams: cli.Streams{In: strings.NewReader(input), Out: &printed, Err: &printed}}
	root := cli.NewRoot(a)
	root.AddCommand(p(a)...)
	root.SetArgs(args)
	err = root.ExecuteContext(t.Context())
	return printed.String(), err
}

// Call is a command with the expected output or error. Runs of spaces count as one.
type Call struct {
	Command string
	Input   string
	Want    string // lines that the output contains, in this order
	Fails   string // what the error contains
}

// Expect runs a command with further flags, and checks its result.
func (p Program) Expect(t *testing.T, s Call, global ...string) {
	t.Helper()
	out, err := p.run(t, s.Input, append(strings.Fields(s.Command), global...)...)
	if s.Fails != "" {
		if err == nil || !strings.Contains(err.Error(), s.Fails) {
			t.Errorf("%s fails with %v, want %s", s.Command, err, s.Fails)
		}
		return
	}
	if err != nil {
		t.Errorf("%s: %v", s.Command, err)
		return
	}
	rest := fields(out)
	for line := range strings.SplitSeq(strings.TrimSpace(s.Want), "\n") {
		_, after, ok := strings.Cut(rest, fields(line))
		if !ok {
			t.Errorf("%s prints\n%s\nwithout %q", s.Command, out, line)
			return
		}
		rest = after
	}
}

func fields(text string) string { return strings.Join(strings.Fields(text), " ") }

// WriteFile writes a file for a command.
func WriteFile(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
