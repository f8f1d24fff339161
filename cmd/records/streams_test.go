package records

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/records"
	"kdrill/cmd/cli"
)

// fakeCluster has the topics a and b.
type fakeCluster struct{ *kfake.Cluster }

func startFake(t *testing.T) fakeCluster {
	t.Helper()
	for _, folder := range []string{"STATE", "CONFIG", "DATA", "CACHE"} {
		t.Setenv("XDG_"+folder+"_HOME", t.TempDir())
	}
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "a", "b"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return fakeCluster{c}
}

func (c fakeCluster) run(ctx context.Context, streams cli.Streams, line string) error {
	a := &cli.App{Streams: streams}
	root := cli.NewRoot(a)
	root.AddCommand(NewTail(a), NewConsume(a), NewProduce(a), NewCopy(a))
	root.SetArgs(append(strings.Fields(line), "--bootstrap-server", c.ListenAddrs()[0]))
	return root.ExecuteContext(ctx)
}

// expect checks that a command succeeds, and prints a text once.
func (c fakeCluster) expect(t *testing.T, input, line, want string) {
	t.Helper()
	var out, warnings strings.Builder
	err := c.run(t.Context(), cli.Streams{In: strings.NewReader(input), Out: &out, Err: &warnings}, line)
	if got := out.String() + warnings.String(); err != nil || strings.Count(got, want) != 1 {
		t.Fatalf("%s: got %q, %v, want %q", line, got, err, want)
	}
}

func TestATailOfSeveralTopicsPrintsBeforeItWaits(t *testing.T) {
	c := startFake(t)
	c.expect(t, "tea", "produce a --input whole -k drink", "written")
	ctx, stop := context.WithTimeout(t.Context(), 30*time.Second)
	defer stop()
	printed, out := io.Pipe()
	go func() {
		out.CloseWithError(c.run(ctx, cli.Streams{Out: out, Err: io.Discard}, `tail a b -f --format %k=%s\n`))
	}()

	if line, err := bufio.NewReader(printed).ReadString('\n'); line != "drink=tea\n" || ctx.Err() != nil {
		t.Errorf("got %q, %v, %v, want the record while the tail runs", line, err, ctx.Err())
	}
	stop()
	if _, err := io.Copy(io.Discard, printed); err != nil {
		t.Error(err)
	}
}

func TestAnInterruptedProduceSaysHowFarItGot(t *testing.T) {
	for want, isSilent := range map[string]bool{
		"a has acknowledged 1 record; any further input was not sent":    false,
		"a has acknowledged 0 records, and 1 more may have been written": true,
	} {
		c := startFake(t)
		ctx, interrupt := context.WithCancel(t.Context())
		c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
			interrupt()
			return nil, nil, isSilent
		})

		var out strings.Builder
		err := c.run(ctx, cli.Streams{In: strings.NewReader("tea\n"), Out: &out, Err: io.Discard}, "produce a")
		if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), want) || out.Len() > 0 {
			t.Errorf("got %q, %v, want only the error %q", &out, err, want)
		}
	}
}

func TestAnInterruptedCopyCanContinueAlthoughItsTargetHangs(t *testing.T) {
	c := startFake(t)
	c.expect(t, "tea", "produce a", "written")
	ctx, interrupt := context.WithCancel(t.Context())
	c.ControlKey(int16(kmsg.Produce), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		interrupt()
		return nil, nil, true
	})

	err := c.run(ctx, cli.Streams{Out: io.Discard, Err: io.Discard}, "copy a b")
	if want := "interrupted. Repeat the command with --resume 0:0..0:1"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestCSVSamplesItsColumnsAcrossRequests(t *testing.T) {
	c := startFake(t)
	for _, name := range []string{"early", "late"} { // one answer has room for only one of them
		c.expect(t, `{"`+name+`":"`+strings.Repeat("x", 600_000)+`"}`, "produce a", "written")
	}
	c.expect(t, "", "tail a --from-beginning -o csv", "value,.early,.late,other fields\n")
	c.expectStatus(t, records.CSVTitles+",other fields\n", "produce b", cli.ExitFailed, "header row of kdrill's CSV")
}
