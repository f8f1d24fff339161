// Package stage runs kdrill commands on clusters of real processes, for tests and benchmarks.
//
// The test binary must also be the kdrill program: its TestMain registers "kdrill" with testscript.Main.
package stage

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
)

// Cluster is a cluster of real processes for one test. It has its own state directory.
type Cluster struct {
	T     testing.TB
	State string // its state directory
	Env   []string
	// Wrap is a command that starts kdrill, such as nice; empty for none. Nodes inherit its effects.
	Wrap []string
	// UsesOwnSessions keeps commands from slowing a test that measures time. Linux divides the processors among sessions.
	UsesOwnSessions bool
}

// New prepares a cluster, and takes it down at the end of the test. If the test has failed, it prints the ends of the
// logs, and keeps them whole.
func New(t testing.TB, env ...string) *Cluster {
	t.Helper()
	home := filepath.Join(t.TempDir(), "zoë's #1 home") // nodes must work with special characters in the path
	if err := os.Mkdir(home, 0o700); err != nil {
		t.Fatal(err)
	}
	folders := []string{"XDG_STATE_HOME=" + home, "XDG_CONFIG_HOME=" + filepath.Join(home, "config")}
	c := &Cluster{T: t, State: filepath.Join(home, "kdrill"), Env: slices.Concat(os.Environ(), folders, env)}
	t.Cleanup(func() {
		if t.Failed() {
			c.report()
			KeepLogs(t, c.State)
		}
		if _, errText, err := c.Try("down", "--purge", "--yes"); err != nil {
			t.Errorf("kdrill down: %v\n%s", err, errText)
		}
	})
	return c
}

// Run runs a kdrill command, which must succeed, and returns its output.
func (c *Cluster) Run(args ...string) string {
	c.T.Helper()
	out, errText, err := c.Try(args...)
	if err != nil {
		c.T.Fatalf("kdrill %s: %v\n%s%.4000s", strings.Join(args, " "), err, errText, out)
	}
	return out
}

// Try runs a kdrill command and returns standard output and standard error.
func (c *Cluster) Try(args ...string) (out, errText string, err error) {
	var stdout, stderr bytes.Buffer
	words := append(append(c.Wrap[:len(c.Wrap):len(c.Wrap)], "kdrill"), args...)
	command := exec.Command(words[0], words[1:]...) // without the test's context, because the cleanup runs after its end
	command.Env, command.Stdout, command.Stderr = c.Env, &stdout, &stderr
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: c.UsesOwnSessions}
	err = command.Run()
	return stdout.String(), stderr.String(), err
}

// Status returns the status from the supervisor.
func (c *Cluster) Status() cluster.Status {
	c.T.Helper()
	var status cluster.Status
	if err := json.Unmarshal([]byte(c.Run("ps", "--output", "json")), &status); err != nil {
		c.T.Fatalf("ps: %v", err)
	}
	return status
}

// Events returns the events in the timeline since a time.
func (c *Cluster) Events(since time.Time) (events []admin.Event) {
	c.T.Helper()
	for line := range strings.Lines(c.Run("events", "--output", "json")) {
		var e admin.Event
		if json.Unmarshal([]byte(line), &e) == nil && !e.At.Before(since) {
			events = append(events, e)
		}
	}
	return events
}

// report prints the logs of the nodes.
func (c *Cluster) report() {
	out, errText, err := c.Try("ps", "--output", "json")
	if err != nil {
		c.T.Logf("ps: %s", errText)
		return
	}
	var status cluster.Status
	_ = json.Unmarshal([]byte(out), &status)
	out, _, _ = c.Try("ps")
	c.T.Logf("ps:\n%s", out)
	out, _, _ = c.Try("events")
	c.T.Logf("events:\n%s", lastLines(out, 60))
	for _, n := range status.Nodes {
		data, _ := os.ReadFile(n.Log)
		c.T.Logf("%s:\n%s", n.Name, lastLines(string(data), 25))
	}
}

func lastLines(text string, lines int) string {
	all := strings.Split(strings.TrimRight(text, "\n"), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

// Eventually waits until holds returns true. If this takes longer than patience, it fails the test; what describes the
// condition. Choose a patience that is enough on a busy machine.
func Eventually(t testing.TB, patience time.Duration, what string, holds func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for began := time.Now(); !holds(); began = time.Now() {
		if time.Now().After(deadline) {
			t.Fatalf("not within %s: %s", patience, what)
		}
		Breathe(began)
	}
}

// Breathe waits before a test looks at a state again. began is the start of its last look. On a busy machine, a look takes long. Without longer pauses,
// the looks would delay the state.
func Breathe(began time.Time) {
	<-time.After(max(50*time.Millisecond, 2*time.Since(began)))
}
