package e2e

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin"
	"kdrill/internal/testkit/need"
	"kdrill/tui/testkit/screen"
)

// terminalConsole is a console in a terminal.
type terminalConsole struct {
	*screen.Screen
	t    testing.TB
	keys *os.File
}

// openTerminalConsole opens the console in a terminal of 120x40.
func (c *localCluster) openTerminalConsole(args ...string) *terminalConsole {
	c.T.Helper()
	command := exec.Command("kdrill", args...)
	command.Env = append(slices.Clone(c.Env), "TERM=xterm-256color")
	return startInTerminal(c.T, command)
}

// startInTerminal starts a program in a terminal of 120x40, and ends it with the test.
func startInTerminal(t testing.TB, command *exec.Cmd) *terminalConsole {
	t.Helper()
	tty, err := pty.StartWithSize(command, &pty.Winsize{Rows: 40, Cols: 120})
	if err != nil {
		t.Fatal(err)
	}
	s := &terminalConsole{Screen: screen.New(120, 40), t: t, keys: tty}
	left := make(chan struct{})
	go func() {
		defer close(left)
		_, _ = io.Copy(s, tty)
	}()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the console:\n%s", s)
		}
		_ = command.Process.Signal(syscall.SIGTERM)
		<-left
		_ = command.Wait()
		tty.Close()
	})
	return s
}

func (s *terminalConsole) press(keys string) {
	s.t.Helper()
	if _, err := io.WriteString(s.keys, keys); err != nil {
		s.t.Fatal(err)
	}
}

func (s *terminalConsole) resize(columns, rows uint16) {
	s.Resize(int(columns), int(rows))
	if err := pty.Setsize(s.keys, &pty.Winsize{Rows: rows, Cols: columns}); err != nil {
		s.t.Fatal(err)
	}
}

// waitFor waits until the screen contains text.
func (s *terminalConsole) waitFor(text string) {
	s.t.Helper()
	eventually(s.t, "the console shows "+text, func() bool { return strings.Contains(s.String(), text) })
}

// answer selects an answer to a question, or its fault if the answer is empty, and confirms it. A question that opens by itself
// ignores keys during its first moment.
func (s *terminalConsole) answer(answer string) {
	s.t.Helper()
	eventually(s.t, "the answer is "+answer, func() bool {
		s.press("y")
		return regexp.MustCompile(`\[ ` + cmp.Or(regexp.QuoteMeta(answer), "(Kill|Pause)") + ` \]`).MatchString(s.String())
	})
	s.press("\r")
}

// Brokers that are marked in the console restart one at a time, as on the command line, even if another screen is
// opened meanwhile.
func TestConsoleRestartsBrokersOneByOne(t *testing.T) {
	t.Parallel()
	c := startLocal(t)
	c.Run("topic", "create", "orders", "--partitions", "6", "--replication-factor", "3", "--config", "min.insync.replicas=2")
	before := c.Status()

	client, err := kgo.NewClient(kgo.SeedBrokers(before.Bootstrap...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	ctx, stop := context.WithCancel(t.Context())
	short := map[string]bool{}
	looks := 0
	var watching sync.WaitGroup
	watching.Go(func() {
		for ctx.Err() == nil {
			topics, err := kadm.NewClient(client).ListTopics(ctx, "orders")
			if err != nil {
				continue
			}
			looks++
			for _, p := range topics["orders"].Partitions.Sorted() {
				if p.Leader < 0 || len(p.ISR) < 2 {
					short[fmt.Sprintf("orders/%d: leader %d, in sync %v", p.Partition, p.Leader, p.ISR)] = true
				}
			}
			select {
			case <-ctx.Done():
			case <-time.After(5 * time.Millisecond):
			}
		}
	})

	s := c.openTerminalConsole("--command", "nodes")
	s.waitFor("default  127.0.0.1:") // faults need the supervisor's status, and only that has the address
	s.waitFor("broker-3")
	s.press("   ")
	s.waitFor("3 marked")
	s.press("R")
	s.waitFor("kdrill restart broker-1 broker-2 broker-3")
	s.answer("Restart")
	s.press("3")
	s.waitFor("broker-1, broker-2, broker-3 restarted")
	stop()
	watching.Wait()
	for what := range short {
		t.Error(what)
	}
	after := c.Status()
	for _, n := range before.Nodes {
		if now, _ := after.Node(n.Name); (n.Role == "broker") == (now.PID == n.PID) {
			t.Errorf("%s had pid %d, has %d", n.Name, n.PID, now.PID)
		}
	}
	away := map[string]bool{}
	events := c.Events(before.At)
	slices.SortStableFunc(events, func(a, b admin.Event) int { return a.At.Compare(b.At) }) // the observer's events are recorded later
	for _, e := range events {
		switch e.Kind() {
		case admin.KindExit:
			away[e.Subject] = true
		case "joined":
			delete(away, e.Subject)
		}
		if len(away) > 1 {
			t.Errorf("%s ended while another broker was down", e.Subject)
		}
	}
	if looks == 0 {
		t.Error("the client got no records")
	}

	// Both of these brokers are needed while the third one is down. The restart waits, and can be cancelled.
	c.Run("kill", "broker-1")
	s.press("2")
	s.waitFor("3 marked")
	s.waitFor("  killed  ") // in its row; the status line of every screen has the word, too
	s.press("\x1b")
	eventually(t, "no node is marked", func() bool { return !strings.Contains(s.String(), "marked") })
	s.press("gj  R")
	s.waitFor("kdrill restart broker-2 broker-3")
	s.answer("Restart")
	s.waitFor("0 of 2 restarted   ctrl+x stops here   broker-2 is needed, waiting to restart it: orders/")
	s.press("3")
	s.waitFor("Topics[")
	s.waitFor("0 of 2 restarted")
	s.press("\x18")
	s.waitFor("interrupted: broker-2, broker-3 were not restarted")
}

// A frame for the previous size can reach a terminal after the user has enlarged it. If that frame scrolls, it ends with a scrolling
// region of the previous height.
func TestConsoleIsWholeAfterALateFrame(t *testing.T) {
	t.Parallel()
	s := startLocal(t, "--brokers", "1", "--coordinators", "1").openTerminalConsole()
	s.waitFor("broker-1")
	s.Resize(120, 60)
	if _, err := io.WriteString(s, "\x1b[1;40r"); err != nil {
		t.Fatal(err)
	}
	if err := pty.Setsize(s.keys, &pty.Winsize{Rows: 60, Cols: 120}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the header is in the first row, and the hints are in the last", func() bool {
		rows := strings.Split(s.String(), "\n")
		return strings.Contains(rows[0], "kdrill") && strings.Contains(rows[len(rows)-1], "? help")
	})
}

func TestConsoleFindsARegistryThatIsAddedLater(t *testing.T) {
	t.Parallel()
	c := startLocal(t, "--brokers", "1", "--coordinators", "1")
	s := c.openTerminalConsole("--command", "schemas")
	s.waitFor("No schema registry is known")
	c.Run("add", "registry")
	file := filepath.Join(t.TempDir(), "name.avsc")
	if err := os.WriteFile(file, []byte(`"string"`), 0o600); err != nil {
		t.Fatal(err)
	}
	c.Run("schema", "register", "names-value", file, "--yes")
	s.press("r")
	s.waitFor("names-value")
}

// A pasted command without flags would act on the default cluster.
func TestConsoleAdvisesCommandsForItsCluster(t *testing.T) {
	t.Parallel()
	c := startLocal(t, "--brokers", "2", "--coordinators", "1")
	c.Run("topic", "create", "orders", "--replication-factor", "1")
	here := c.Status().Bootstrap[0]
	s := c.openTerminalConsole("--bootstrap-server", here)
	s.waitFor("fragile")
	s.press("d")
	eventually(t, "the advice names the cluster", func() bool {
		return regexp.MustCompile(`(?s)\(kdrill .*--bootstrap-server .*` + here + `.*move\)`).MatchString(s.String())
	})
}

// After a visit to another cluster, the console uses the flags of the command line again for the first one.
func TestConsoleKeepsFlagsOfFirstCluster(t *testing.T) {
	t.Parallel()
	c := startLocal(t)
	c.Run("topic", "create", "orders")
	here := c.Status().Bootstrap[0]
	s := c.openTerminalConsole("--bootstrap-server", here, "--registry", "http://[::1]:9", "--read-only=false", "--command", "topics")
	s.waitFor("orders")
	s.press("Cdefault\r")
	s.waitFor("default  127.0.0.1:")
	s.press("C" + here + "\r")
	s.waitFor("kdrill  " + here)
	s.press("3")
	s.waitFor("Topics[1]")
	s.press("p")
	s.waitFor("--bootstrap-server " + here)
	s.waitFor("--registry 'http://[::1]:9'")
}

// An open console connects to its cluster again after it was deleted and created anew.
func TestConsoleFindsItsNewCluster(t *testing.T) {
	need.Long(t, "a second cluster")
	t.Parallel()
	small := []string{"--brokers", "1", "--coordinators", "1"}
	c := startLocal(t, small...)
	c.Run("topic", "create", "before", "--partitions", "1")
	c.Run("context", "add", "other", "--bootstrap-server", c.Status().Bootstrap[0])
	c.Run("context", "use", "other")
	s := c.openTerminalConsole("--command", "topics", "--cluster", "default")
	s.waitFor("before")
	c.Run("down", "--purge", "--yes", "--cluster", "default")
	c.Run(append([]string{"up", "--wait", "--cluster", "default"}, small...)...)
	s.waitFor("was deleted and created again")
	c.Run("topic", "create", "after", "--partitions", "1", "--cluster", "default")
	s.press("3")
	s.waitFor("after")
	if list := c.Run("context", "list"); !regexp.MustCompile(`> +other `).MatchString(list) {
		t.Errorf("the console has changed the default cluster:\n%s", list)
	}
	c.Run("context", "use", "default")
}

// The connections of a console follow its user's decision, although the context stays read-only.
func TestConsoleAllowsChangesUntilItCloses(t *testing.T) {
	t.Parallel()
	const toggle, submit = "\x0f", "\x13"
	c := startLocal(t, "--brokers", "1", "--coordinators", "1")
	c.Run("context", "add", "shop", "--bootstrap-server", c.Status().Bootstrap[0])
	s := c.openTerminalConsole("--context", "shop", "--command", "topics")
	s.waitFor("shop  read-only")
	s.press(toggle + "y\r")
	s.waitFor("Changes are allowed")
	s.press("norders" + submit)
	s.waitFor("Topics > orders")

	s.press(toggle)
	s.waitFor("shop  read-only")
	c.Run("context", "add", "shop", "--read-only=false")
	s.waitFor("shop  changes allowed")
}
