package supervise

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
)

// writeNotes writes a run.json, for example as another release would.
func writeNotes(t *testing.T, dir string, r cluster.Notes) {
	t.Helper()
	data, err := json.Marshal(r)
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, cluster.NotesFile), data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestAnOlderSupervisorIsReplacedAndItsNodesRunOn(t *testing.T) {
	c := newCluster(t, nil)
	before := up(t, c)
	r, err := cluster.ReadNotes(c.Directory())
	if err != nil {
		t.Fatal(err)
	}
	r.Build = cluster.Build{ID: "earlier", Modified: r.Build.Modified.AddDate(0, 0, -1)}
	for name, l := range r.Nodes {
		l.Build = r.Build
		r.Nodes[name] = l
	}
	writeNotes(t, c.Directory(), r)
	if seen, err := c.Passive().Status(t.Context()); err != nil || seen.PID != before.PID {
		t.Errorf("a passive client replaced the supervisor: %d became %d, %v", before.PID, seen.PID, err)
	}
	after, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if after.PID == before.PID || after.API != cluster.APIVersion {
		t.Errorf("supervisor %d with API %d, before it was %d", after.PID, after.API, before.PID)
	}
	if older := after.Older(); len(older) != len(before.Nodes) {
		t.Errorf("older are %q", older)
	}
	for _, n := range before.Nodes {
		if now := nodeOf(after, n.Name); now.PID != n.PID {
			t.Errorf("%s is process %d, was %d", n.Name, now.PID, n.PID)
		}
	}
	do(t, c, "broker-1", cluster.Restart)
	await(t, c, "broker-1 is of this release", func(s cluster.Status) bool {
		return nodeOf(s, "broker-1").State == cluster.Serving && !nodeOf(s, "broker-1").Older && nodeOf(s, "broker-2").Older
	})
}

func TestATakeoverKeepsTheAgesOfStates(t *testing.T) {
	for name, tolerance := range map[string]time.Duration{"from run.json": 0, "from the timeline of format 11": time.Second} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, nil)
			up(t, c)
			do(t, c, "broker-1", cluster.Kill)
			awaitState(t, c, "broker-1", cluster.Exited)
			do(t, c, "broker-2", cluster.Pause)
			before := await(t, c, "broker-2 is halted", func(s cluster.Status) bool {
				pid := nodeOf(s, "broker-2").PID
				return host.Look(pid)[pid].Halted
			})
			killed := killSupervisor(t, c.Directory(), before.PID, tolerance > 0)

			after := await(t, c, "a new supervisor answers", func(s cluster.Status) bool { return s.PID != before.PID })
			for _, old := range before.Nodes {
				n := nodeOf(after, old.Name)
				isExact := n.Since.Sub(old.Since).Abs() <= tolerance || tolerance > 0 && n.State == cluster.Serving // no event dates that
				if n.State != old.State || !isExact || n.Since.IsZero() || n.Since.After(killed) {
					t.Errorf("%s is %s since %v, and was %s since %v", n.Name, n.State, n.Since, old.State, old.Since)
				}
			}
		})
	}
}

// killSupervisor kills a supervisor, and returns when it was gone. If it was older, its notes lack the ages of states.
func killSupervisor(t *testing.T, dir string, pid int, wasOlder bool) time.Time {
	t.Helper()
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	waitGone(t, pid)

	notes, err := cluster.ReadNotes(dir)
	if err != nil {
		t.Fatal(err)
	}
	for name, l := range notes.Nodes {
		if wasOlder {
			l.Since = time.Time{}
		}
		notes.Nodes[name] = l
	}
	writeNotes(t, dir, notes)
	return time.Now()
}

func TestAClusterOfANewerReleaseIsLeftAlone(t *testing.T) {
	c := newCluster(t, nil)
	writeNotes(t, c.Directory(), cluster.Notes{API: cluster.APIVersion + 1, Nodes: map[string]cluster.Life{}})
	if _, err := c.AddMember(t.Context(), cluster.Broker, "test"); err == nil || !strings.Contains(err.Error(), "cluster trial runs a newer kdrill: use that one") {
		t.Errorf("%v", err)
	}
	if err := os.Remove(filepath.Join(c.Directory(), cluster.NotesFile)); err != nil {
		t.Fatal(err)
	}
}

// Processes without a mark are listed only in run.json. If the folder was copied, they belong to the original.
func TestAClusterOfAnEarlyReleaseMustBeStoppedFirst(t *testing.T) {
	c := newCluster(t, nil)
	dir := c.Directory()
	node := exec.Command("sh", "-c", "echo; read _", filepath.Join(dir, "nodes", "broker-1", "server.properties"))
	node.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	input, err := node.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := node.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	end := sync.OnceFunc(func() { input.Close(); _ = node.Wait() })
	defer end()
	if _, err := output.Read(make([]byte, 1)); err != nil { // its command line can be read only after it runs
		t.Fatal(err)
	}
	p, err := host.Identify(node.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	r := cluster.Notes{Nodes: map[string]cluster.Life{
		"broker-1": {Process: p}, "broker-2": {Process: host.Process{PID: p.PID, Identity: "of another time"}},
	}}
	writeNotes(t, dir, r)
	twin := filepath.Join(t.TempDir(), "twin")
	writeNotes(t, twin, r)
	if err := cluster.CheckTooOld(twin); err != nil {
		t.Errorf("a copy: %v", err)
	}

	_, statusErr := c.Status(t.Context())
	_, downErr := c.Down(t.Context(), true)
	for _, err := range []error{statusErr, downErr} {
		if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("stop it with kill %d, ", p.PID)) {
			t.Errorf("got %v", err)
		}
	}
	end()
	up(t, c)
}
