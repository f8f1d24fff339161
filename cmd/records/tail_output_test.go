package records

import (
	"bufio"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/creack/pty"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
)

// firstLineOnTerminal runs a command whose output is short enough for the terminal's buffer.
func (c fakeCluster) firstLineOnTerminal(t *testing.T, line string) string {
	t.Helper()
	screen, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}

	runErr := c.run(t.Context(), cli.Streams{Out: terminal, Err: terminal}, line)
	_, writeErr := terminal.WriteString("\n") // ends the read if the command prints no line
	first, readErr := bufio.NewReader(screen).ReadString('\n')
	if err := errors.Join(runErr, writeErr, readErr, terminal.Close(), screen.Close()); err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(first)
}

func TestOneRecordIsDecodedOnlyOnATerminal(t *testing.T) {
	c := startFake(t)
	schema := filepath.Join(t.TempDir(), "order.avsc")
	const order = `{"type":"record","name":"Order","fields":[{"name":"item","type":"string"}]}`
	if err := os.WriteFile(schema, []byte(order), 0o600); err != nil {
		t.Fatal(err)
	}
	c.expect(t, "\x06tea\nNULL\n\n", "produce a --null-marker NULL", "3 of 3")

	c.expect(t, "", "tail a --record 0/0 --schema "+schema, "\x06tea")
	for flags, want := range map[string]string{
		"0/0 --schema " + schema: `{"item":"tea"}`,
		"0/1":                    "kdrill: record 1 of a/0 is a tombstone: it has no value",
		"0/2":                    "",
	} {
		if got := c.firstLineOnTerminal(t, "tail a --record "+flags); got != want {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}
}

func TestOneRecordOfAnAbortedTransaction(t *testing.T) {
	c := startFake(t)
	client, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.TransactionalID("x"), kgo.DefaultProduceTopic("a"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	err = errors.Join(
		client.BeginTransaction(),
		client.ProduceSync(t.Context(), kgo.StringRecord("tea")).FirstErr(),
		client.EndTransaction(t.Context(), kgo.TryAbort),
	)
	if err != nil {
		t.Fatal(err)
	}

	c.expect(t, "", "tail a --record 0/0", "it is aborted")
	for flags, want := range map[string]string{"0/1": "transaction marker", "0/0 --committed": "leave out --committed"} {
		err := c.run(t.Context(), cli.Streams{Out: io.Discard, Err: io.Discard}, "tail a --record "+flags)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", flags, err, want)
		}
	}
}

func TestOnlyATerminalGetsShortenedValues(t *testing.T) {
	screen, terminal, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	for out, want := range map[io.Writer]int{terminal: maxPrinted, io.Discard: maxPassedOn} {
		if got, err := (tailFlags{}).output(&cli.Streams{Out: out}, records.Spec{Topic: "a"}); err != nil || got.maxBytes != want {
			t.Errorf("%T: got %d bytes, %v, want %d", out, got.maxBytes, err, want)
		}
	}
	if err := errors.Join(terminal.Close(), screen.Close()); err != nil {
		t.Fatal(err)
	}
}
