package e2e

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/cmd"
	"kdrill/cmd/cli"
	"kdrill/cmd/testkit"
)

// interrupted is the end of a command that has got a signal.
type interrupted struct {
	status   int // -1 if a signal has ended it
	lastLine string
}

// interruptWhen starts a command, and sends it a signal when busy is closed. wasBusy is false if the command has ended before. A
// command that says that it cleans up gets a second signal.
func interruptWhen(t *testing.T, command *exec.Cmd, busy <-chan struct{}, signal syscall.Signal) (end interrupted, wasBusy bool) {
	t.Helper()
	problems, err := command.StderrPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for lines := bufio.NewScanner(problems); lines.Scan(); {
			if end.lastLine = lines.Text(); strings.Contains(end.lastLine, "press ctrl+c again") {
				_ = command.Process.Signal(signal) // it may have just ended
			}
		}
		_ = command.Wait() // the status is the result
		end.status = command.ProcessState.ExitCode()
	}()

	select {
	case <-ended:
		return end, false
	case <-busy:
	}
	_ = command.Process.Signal(signal) // the status shows if it has ended before
	sent := time.Now()
	<-ended
	t.Logf("ended after %v: %+v", time.Since(sent), end)
	return end, true
}

// silentServer returns flags for servers that never answer. busy is closed at the first connection.
func silentServer(t *testing.T, c *cobra.Command) (flags []string, busy <-chan struct{}) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	connected := make(chan struct{})
	go func() {
		if conn, err := listener.Accept(); err == nil {
			close(connected)
			context.AfterFunc(t.Context(), func() { _ = conn.Close() })
		}
	}()

	address := listener.Addr().String()
	switch {
	case scopeOf(c) == cli.Services && c.Name() != "topics":
		return []string{"--registry", "http://" + address, "--connect", "http://" + address}, connected
	case strings.HasPrefix(c.CommandPath(), "kdrill znode"):
		return []string{"--zookeeper", address}, connected
	}
	return []string{"--bootstrap-server", address}, connected
}

// endlessFile returns the flag for a file whose read never returns, and cannot be cancelled. busy is closed when it is opened.
func endlessFile(t *testing.T) (flags []string, busy <-chan struct{}) {
	path := filepath.Join(t.TempDir(), "client.properties")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	opened := make(chan struct{})
	go func() {
		if file, err := os.OpenFile(path, os.O_WRONLY, 0); err == nil {
			close(opened)
			context.AfterFunc(t.Context(), func() { _ = file.Close() })
		}
	}()
	t.Cleanup(func() {
		if reader, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0); err == nil { // ends the wait above
			_ = reader.Close()
		}
	})
	return []string{"--command-config", path}, opened
}

func scopeOf(c *cobra.Command) cli.Scope {
	for c.Parent().HasParent() {
		c = c.Parent()
	}
	return cli.Scope(c.Annotations[cli.ScopeKey])
}

// finiteCall returns the arguments of the first example of a command that has an end of its own.
func finiteCall(c *cobra.Command) []string {
	for _, args := range exampleCalls(c.Example) {
		isEndless := slices.Contains(args, "-f")
		namesServer := slices.Contains(args, "--bootstrap-server") || slices.Contains(args, "--context")
		if path, _ := parseCall(args); path == c.CommandPath() && !isEndless && !namesServer {
			return args
		}
	}
	return strings.Fields(c.CommandPath())[1:]
}

// neverWait are the commands that only read or write a few local files.
var neverWait = []string{"drill init", "drill check", "drill list", "drill show"}

// ownCalls replace the examples that need files, or that refuse --yes.
var ownCalls = map[string]string{
	"doctor": "doctor", "log-dirs": "log-dirs", "connector apply": "connector apply input --yes",
	"schema check":    "schema check orders-value input --type avro",
	"schema register": "schema register orders-value input --type avro --yes",
}

func TestNoCommandSucceedsAfterASignal(t *testing.T) {
	t.Parallel()
	for _, c := range visibleCommands(cmd.Commands()) {
		path, args := strings.TrimPrefix(c.CommandPath(), "kdrill "), finiteCall(c)
		usesCluster := slices.Contains([]cli.Scope{cli.Brokers, cli.Services, cli.Processes, cli.TestCluster}, scopeOf(c))
		isGroup := c.HasAvailableSubCommands()
		if !usesCluster || isGroup || path == "supervise" || slices.Contains(neverWait, path) {
			continue
		}
		if c.Flags().Lookup("yes") != nil {
			args = append(args, "--yes")
		}
		if own := ownCalls[path]; own != "" {
			args = strings.Fields(own)
		}

		t.Run(path, func(t *testing.T) {
			t.Parallel()
			flags, busy := endlessFile(t) // a server would make these commands start a supervisor
			if scope := scopeOf(c); scope == cli.Brokers || scope == cli.Services {
				flags, busy = silentServer(t, c)
			}
			command := limited(t, "kdrill", slices.Concat(flags, args)...)
			command.Dir, command.Stdin = t.TempDir(), strings.NewReader("tea\n")
			testkit.WriteFile(t, command.Dir, "input", `{"name": "sink", "config": {"connector.class": "Sink"}}`)

			end, wasBusy := interruptWhen(t, command, busy, syscall.SIGTERM)
			hasStopped := end.status == 128+int(syscall.SIGTERM) && strings.Contains(end.lastLine, "interrupted")
			cleansUp := end.status == -1 && strings.Contains(end.lastLine, "cleaning up")
			if !wasBusy || (!hasStopped && !cleansUp) {
				t.Errorf("%v: got %+v (waited: %t), want status 143 and a line about the interruption", args, end, wasBusy)
			}
		})
	}
}

func TestASignalEndsATailWhoseReaderStalls(t *testing.T) {
	t.Parallel()
	client, address := testkit.Orders(t)
	for range 40 {
		if err := client.ProduceSync(t.Context(), kgo.SliceRecord(slices.Repeat([]byte("x"), 50_000))).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	for flag, want := range map[string]interrupted{
		// bash stops a script only after a command that SIGINT has ended. Here, no stream is a terminal.
		"--follow=false":           {-1, "kdrill: interrupted; the output is incomplete, with at least"},
		"--follow":                 {0, ""},
		"--follow --max=100000000": {-1, "kdrill: interrupted; the output is incomplete, with at least"},
	} {
		reader, writer, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _, _ = reader.Close(), writer.Close() })
		printing := make(chan struct{})
		go func() {
			defer close(printing)
			_, _ = io.CopyN(io.Discard, reader, 1) // the status shows an error
		}()

		command := limited(t, "kdrill", strings.Fields("tail orders --from-beginning --values "+flag+" --bootstrap-server "+address)...)
		command.Stdout = writer
		got, _ := interruptWhen(t, command, printing, syscall.SIGINT)
		if got.status != want.status || !strings.HasPrefix(got.lastLine, want.lastLine) {
			t.Errorf("%s: got %+v, want %+v", flag, got, want)
		}
	}
}

func TestCtrlCAlsoEndsTheScriptAroundACommand(t *testing.T) {
	t.Parallel()
	_, address := testkit.Orders(t)
	script := limited(t, "bash", "-c", "kdrill produce orders --bootstrap-server "+address+"; true")
	w := openWindow(t, script)
	w.await("ctrl+d ends")
	w.press("\x03", "interrupted; nothing was sent")
	if err := script.Wait(); err == nil {
		t.Error("the script has continued with its next command")
	}
}

func TestCtrlCAlsoEndsTheScriptAroundRun(t *testing.T) {
	t.Parallel()
	script := limited(t, "bash", "-c", `kdrill run --brokers 1 --coordinators 1 -- sh -c 'echo the program waits; exec cat'; true`)
	script.Env = prepare(t).Env
	w := openWindow(t, script)
	w.await("the program waits")
	w.press("\x03", "^C")
	if err := script.Wait(); err == nil {
		t.Error("the script has continued with its next command")
	}
}
