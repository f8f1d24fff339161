package supervise

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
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
	"kdrill/cluster/control"
	"kdrill/cluster/host"
	"kdrill/internal/atomicfile"
	"kdrill/internal/testkit/freeport"
)

// testTimeout is enough for every step, even on a busy machine.
const testTimeout = 2 * time.Minute

// newCluster creates a cluster of two ZooKeeper nodes and two brokers, unless change alters it. The cluster is taken down at the end of the test.
func newCluster(t *testing.T, change func(*cluster.Spec)) *control.Client {
	t.Helper()
	stateDir := filepath.Join(t.TempDir(), "kdrill")
	spec := cluster.NewSpec("trial", 2, 2, cluster.Brisk)
	if change != nil {
		change(&spec)
	}
	c, err := control.Create(t.Context(), stateDir, spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
		defer cancel()
		if t.Failed() {
			log, _ := os.ReadFile(filepath.Join(c.Directory(), cluster.SupervisorLog))
			t.Logf("supervisor:\n%s", log)
		}
		if _, err := c.Down(ctx, false); err != nil {
			t.Errorf("down: %v", err)
		}
	})
	return c
}

// up starts the cluster and waits until all nodes serve.
func up(t *testing.T, c *control.Client) cluster.Status {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Up(t.Context(), self); err != nil {
		t.Fatal(err)
	}
	return await(t, c, "every node serves", func(s cluster.Status) bool {
		return !slices.ContainsFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.State != cluster.Serving })
	})
}

func await(t *testing.T, c *control.Client, what string, holds func(cluster.Status) bool) cluster.Status {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	var last cluster.Status
	for last = range c.Watch(ctx) {
		if last.Problem == "" && holds(last) {
			return last
		}
	}
	t.Fatalf("not in time: %s\nlast: %+v", what, last)
	return last
}

func awaitState(t *testing.T, c *control.Client, node string, state cluster.State) cluster.NodeStatus {
	t.Helper()
	s := await(t, c, node+" is "+string(state), func(s cluster.Status) bool { return nodeOf(s, node).State == state })
	return nodeOf(s, node)
}

func nodeOf(s cluster.Status, name string) cluster.NodeStatus {
	n, _ := s.Node(name)
	return n
}

func do(t *testing.T, c *control.Client, node string, verb cluster.Verb) {
	t.Helper()
	if err := c.Do(t.Context(), node, cluster.Order{Verb: verb, By: "test"}); err != nil {
		t.Fatalf("%s %s: %v", verb, node, err)
	}
}

// lockOf is the path of the file that commands lock to start and stop a cluster.
func lockOf(c *control.Client) string {
	return filepath.Join(filepath.Dir(c.Directory()), "."+filepath.Base(c.Directory())+".lock")
}

func pids(s cluster.Status) (all []int) {
	for _, n := range s.Nodes {
		all = append(all, n.PID)
	}
	return all
}

func events(t *testing.T, c *control.Client, kind string) (found []admin.Event) {
	t.Helper()
	for e, err := range c.Events(t.Context(), 0, false) {
		if err != nil {
			t.Fatal(err)
		}
		if e.Kind() == kind {
			found = append(found, e)
		}
	}
	return found
}

func TestUpStartsCoordinatorsThenBrokersAndDownLeavesNothing(t *testing.T) {
	c := newCluster(t, nil)
	s := up(t, c)
	var started []string
	for _, e := range events(t, c, admin.KindStarted) {
		started = append(started, strings.Split(e.Subject, "-")[0])
	}
	if want := []string{"coordinator", "coordinator", "broker", "broker"}; !slices.Equal(started, want) {
		t.Errorf("started %v, want %v", started, want)
	}
	if n := s.Nodes[0]; n.Name != "broker-1" || n.RSS == 0 || n.Session != 2*time.Second || n.Restarts != 0 {
		t.Errorf("first node: %+v", n)
	}
	if _, err := c.Down(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	for _, pid := range append(pids(s), s.PID) {
		if _, runs := host.Look(pid)[pid]; runs {
			t.Errorf("process %d is left behind", pid)
		}
	}
	for _, path := range []string{filepath.Join(c.Directory(), cluster.NotesFile), filepath.Join(c.Directory(), cluster.SocketFile), lockOf(c)} {
		if !host.Missing(path) {
			t.Errorf("%s is left behind", path)
		}
	}
	if _, err := c.Status(t.Context()); !errors.Is(err, cluster.ErrDown) {
		t.Errorf("status after down: %v", err)
	}
	if ran, err := c.Down(t.Context(), true); ran || err != nil || !host.Missing(c.Directory()) {
		t.Errorf("purge: %v %v", ran, err)
	}
}

func TestUpTwiceChangesNothing(t *testing.T) {
	c := newCluster(t, nil)
	first := up(t, c)
	if spec, err := c.Spec(); err != nil || spec.Role(cluster.Broker)[0].Address() != first.Bootstrap[0] {
		t.Errorf("the ports that were chosen are not kept: %+v, %v", spec.Nodes, err)
	}
	second := up(t, c)
	if !slices.Equal(pids(first), pids(second)) || first.PID != second.PID {
		t.Errorf("processes %v of supervisor %d became %v of %d", pids(first), first.PID, pids(second), second.PID)
	}
}

func TestPortsStayOverDownAndUp(t *testing.T) {
	// While the cluster is down, a cluster of another test could take ports that it had chosen itself.
	c := newCluster(t, func(s *cluster.Spec) {
		for i := range s.Nodes {
			for _, port := range s.Nodes[i].Ports() {
				*port = freeport.One(t)
			}
		}
	})
	first := up(t, c)
	if _, err := c.Down(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	if second := up(t, c); !slices.Equal(first.Bootstrap, second.Bootstrap) || first.ZooKeeper != second.ZooKeeper {
		t.Errorf("%v %v became %v %v", first.Bootstrap, first.ZooKeeper, second.Bootstrap, second.ZooKeeper)
	}
}

func TestAKilledNodeStaysDownUntilItIsStarted(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	do(t, c, "broker-2", cluster.Kill)
	n := awaitState(t, c, "broker-2", cluster.Exited)
	if n.Exit != "signal 9" || n.PID != 0 {
		t.Errorf("killed: %+v", n)
	}
	do(t, c, "broker-2", cluster.Start)
	if n := awaitState(t, c, "broker-2", cluster.Serving); n.Restarts != 1 {
		t.Errorf("%d restarts, want 1", n.Restarts)
	}
	fault := events(t, c, admin.KindFault)
	if len(fault) != 1 || fault[0].Subject != "broker-2" || fault[0].Words().Note != "kdrill kill broker-2 --cluster trial" ||
		fault[0].By != "test" {
		t.Fatalf("faults: %+v", fault)
	}
	if exit := events(t, c, admin.KindExit); len(exit) != 1 || exit[0].Fault != fault[0].Fault || exit[0].Since <= 0 || exit[0].By != "" {
		t.Errorf("exits: %+v", exit)
	}
}

func TestAStoppedNodeExitsWithStatus0(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	do(t, c, "broker-1", cluster.Stop)
	if n := awaitState(t, c, "broker-1", cluster.Stopped); n.Exit != "status 0" || n.Reason != "" {
		t.Errorf("stopped: %+v", n)
	}
}

func TestAPausedNodeIsResumedOrStopped(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	do(t, c, "broker-1", cluster.Pause)
	do(t, c, "broker-2", cluster.Pause)
	paused := awaitState(t, c, "broker-1", cluster.Paused)
	await(t, c, "its process is halted", func(cluster.Status) bool { return host.Look(paused.PID)[paused.PID].Halted }) // a signal takes a moment
	do(t, c, "broker-1", cluster.Resume)
	if n := awaitState(t, c, "broker-1", cluster.Serving); n.PID != paused.PID {
		t.Errorf("pid %d became %d", paused.PID, n.PID)
	}
	do(t, c, "broker-2", cluster.Stop)
	awaitState(t, c, "broker-2", cluster.Stopped)
}

func TestRestartReplacesTheProcess(t *testing.T) {
	c := newCluster(t, nil)
	before := nodeOf(up(t, c), "coordinator-1")
	do(t, c, "coordinator-1", cluster.Restart)
	await(t, c, "a new process serves", func(s cluster.Status) bool {
		n := nodeOf(s, "coordinator-1")
		return n.State == cluster.Serving && n.PID != before.PID
	})
}

func TestAKillByAnotherProgramIsAFault(t *testing.T) {
	c := newCluster(t, nil)
	n := nodeOf(up(t, c), "broker-1")
	if err := syscall.Kill(n.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	awaitState(t, c, "broker-1", cluster.Exited)
	if faults := events(t, c, admin.KindFault); len(faults) != 1 || faults[0].Subject != "broker-1" || faults[0].By != "" {
		t.Errorf("faults: %+v", faults)
	}
}

func TestANewSupervisorAdoptsTheNodesOfOneThatWasKilled(t *testing.T) {
	c := newCluster(t, nil)
	before := up(t, c)
	do(t, c, "broker-2", cluster.Pause)
	halted := nodeOf(before, "broker-2").PID
	await(t, c, "its process is halted", func(cluster.Status) bool { return host.Look(halted)[halted].Halted }) // a signal takes a moment
	if err := syscall.Kill(before.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	waitGone(t, before.PID)
	victim := nodeOf(before, "coordinator-2").PID
	if err := syscall.Kill(victim, syscall.SIGKILL); err != nil { // while there is no supervisor
		t.Fatal(err)
	}
	waitGone(t, victim)

	after := await(t, c, "the nodes that live are adopted", func(s cluster.Status) bool {
		return nodeOf(s, "broker-1").State == cluster.Serving && nodeOf(s, "coordinator-1").State == cluster.Serving
	})
	if after.PID == before.PID {
		t.Error("the dead supervisor answers")
	}
	for _, name := range []string{"broker-1", "broker-2", "coordinator-1"} {
		if nodeOf(before, name).PID != nodeOf(after, name).PID {
			t.Errorf("%s: pid %d became %d", name, nodeOf(before, name).PID, nodeOf(after, name).PID)
		}
	}
	if n := nodeOf(after, "broker-2"); n.State != cluster.Paused {
		t.Errorf("broker-2 is %s", n.State)
	}
	if n := nodeOf(after, "coordinator-2"); n.State != cluster.Exited || n.Exit != "unseen" {
		t.Errorf("coordinator-2: %+v", n)
	}

	do(t, c, "broker-1", cluster.Kill) // its process is not a child of the supervisor
	if n := awaitState(t, c, "broker-1", cluster.Exited); n.Exit != "signal 9" {
		t.Errorf("exit of an adopted node: %q", n.Exit)
	}
}

func TestANodeMissingFromRunJSONIsAdopted(t *testing.T) {
	c := newCluster(t, nil)
	before := up(t, c)
	if err := syscall.Kill(before.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	waitGone(t, before.PID)
	r, err := cluster.ReadNotes(c.Directory())
	if err != nil {
		t.Fatal(err)
	}
	delete(r.Nodes, "broker-1") // as if the supervisor had died before it could write the file
	data, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	if err := atomicfile.Write(filepath.Join(c.Directory(), cluster.NotesFile), data, 0o644, false); err != nil {
		t.Fatal(err)
	}
	if n := awaitState(t, c, "broker-1", cluster.Serving); n.PID != nodeOf(before, "broker-1").PID {
		t.Errorf("pid %d became %d", nodeOf(before, "broker-1").PID, n.PID)
	}
}

func TestADeathMissingFromRunJSONIsRecordedOnce(t *testing.T) {
	c := newCluster(t, nil)
	before := up(t, c)
	path := filepath.Join(c.Directory(), cluster.NotesFile)
	stale, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := syscall.Kill(nodeOf(before, "broker-1").PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	awaitState(t, c, "broker-1", cluster.Exited)
	if err := syscall.Kill(before.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	waitGone(t, before.PID)
	if err := atomicfile.Write(path, stale, 0o644, false); err != nil { // as if the disk had been full
		t.Fatal(err)
	}

	awaitState(t, c, "broker-1", cluster.Exited)
	events := collect(t, c.Events(t.Context(), 0, false))
	faults := slices.DeleteFunc(events, func(e admin.Event) bool { return e.Kind() != admin.KindFault })
	if len(faults) != 1 {
		t.Errorf("got the faults %+v, want one", faults)
	}
}

// All requests report a halted supervisor, even those that wait for its next message.
func TestAHaltedSupervisorIsNamed(t *testing.T) {
	c := newCluster(t, nil)
	s := up(t, c)
	want := fmt.Sprintf("the supervisor of cluster trial (pid %d) is halted: kill -CONT %d resumes it", s.PID, s.PID)
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	statuses := c.Watch(ctx)
	<-statuses
	if err := syscall.Kill(s.PID, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	expectProblem := func(problem string) {
		for s := range statuses {
			if s.Problem == problem {
				return
			}
		}
		t.Errorf("not reported: %q", problem)
	}
	expectProblem(want)
	if _, err := c.Status(ctx); err == nil || err.Error() != want {
		t.Errorf("status: %v", err)
	}
	if err := c.Do(ctx, "broker-1", cluster.Order{Verb: cluster.Kill, By: "test"}); err == nil || err.Error() != want {
		t.Errorf("kill: %v", err)
	}
	self, _ := os.Executable()
	if err := c.Up(ctx, self); err == nil || err.Error() != want {
		t.Errorf("up: %v", err)
	}
	if err := syscall.Kill(s.PID, syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	expectProblem("")
	if faults := events(t, c, admin.KindFault); len(faults) > 0 {
		t.Errorf("it later carried out a request that had been reported as failed: %+v", faults)
	}
}

func TestTwoCommandsAtOnceFindOneSupervisor(t *testing.T) {
	c := newCluster(t, nil)
	before := up(t, c)
	if err := syscall.Kill(before.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	type answer struct {
		status cluster.Status
		err    error
	}
	answers := make(chan answer)
	for range 4 {
		go func() {
			s, err := c.Status(t.Context())
			answers <- answer{s, err}
		}()
	}
	supervisors := map[int]bool{}
	for range 4 {
		a := <-answers
		if a.err != nil {
			t.Error(a.err)
		}
		supervisors[a.status.PID] = true
	}
	if len(supervisors) != 1 {
		t.Errorf("supervisors %v", supervisors)
	}
}

func TestANodeThatFailsToStartHasAReason(t *testing.T) {
	c := newCluster(t, func(s *cluster.Spec) {
		s.Settings = cluster.Settings{"broker": {"test.fail": "server.properties:3: log.dirs: no such disk"}}
	})
	self, _ := os.Executable()
	if err := c.Up(t.Context(), self); err != nil {
		t.Fatal(err)
	}
	n := awaitState(t, c, "broker-1", cluster.Exited)
	if n.Exit != "status 1" || n.Reason != "server.properties:3: log.dirs: no such disk" {
		t.Errorf("%+v", n)
	}
}

func TestAPortInUseIsNamed(t *testing.T) {
	c := newCluster(t, nil)
	s := up(t, c)
	do(t, c, "broker-1", cluster.Stop)
	n := awaitState(t, c, "broker-1", cluster.Stopped)
	l, err := net.Listen("tcp", n.Address)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	do(t, c, "broker-1", cluster.Start)
	n = awaitState(t, c, "broker-1", cluster.Exited)
	_, port, _ := net.SplitHostPort(s.Bootstrap[0])
	if !strings.HasPrefix(n.Reason, "port "+port+" is in use") {
		t.Errorf("reason %q", n.Reason)
	}
}

func TestPolicyOnAbnormalRestartsAKilledNode(t *testing.T) {
	c := newCluster(t, func(s *cluster.Spec) { s.Restart = cluster.RestartOnAbnormal })
	before := nodeOf(up(t, c), "broker-1")
	do(t, c, "broker-1", cluster.Kill)
	await(t, c, "it serves again", func(s cluster.Status) bool {
		n := nodeOf(s, "broker-1")
		return n.State == cluster.Serving && n.PID != before.PID
	})
	do(t, c, "broker-1", cluster.Stop)
	awaitState(t, c, "broker-1", cluster.Stopped)
}

func TestAnAddedBrokerContinuesNamesAndPorts(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	name, err := c.AddMember(t.Context(), cluster.Broker, "test")
	if err != nil {
		t.Fatal(err)
	}
	if name != "broker-3" {
		t.Errorf("name %q", name)
	}
	awaitState(t, c, name, cluster.Serving)
	if spec, err := c.Spec(); err != nil || len(spec.Role(cluster.Broker)) != 3 {
		t.Errorf("%v brokers, %v", len(spec.Role(cluster.Broker)), err)
	}
}

func TestASecondSupervisorIsRefused(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	second := exec.Command(cluster.ProgramPath(c.Directory()), "supervise", "--cluster", "trial")
	second.Env = append(os.Environ(), "XDG_STATE_HOME="+filepath.Dir(filepath.Dir(c.Directory())))
	out, err := second.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "cluster trial has a supervisor already") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestALongPathGetsASocketElsewhere(t *testing.T) {
	long := filepath.Join(t.TempDir(), strings.Repeat("long", 25), "kdrill")
	c, err := control.Create(t.Context(), long, cluster.NewSpec("trial", 1, 1, cluster.Brisk))
	if err != nil {
		t.Fatal(err)
	}
	s := up(t, c)
	if len(s.Socket) > 103 {
		t.Errorf("socket %s", s.Socket)
	}
	info, err := os.Stat(filepath.Dir(s.Socket))
	if err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("folder of the socket: %v %v", info.Mode(), err)
	}
	if _, err := c.Down(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Dir(s.Socket)); err == nil {
		t.Error("the folder of the socket is left behind")
	}
}

func TestDownWorksWithADamagedSpec(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	if err := os.WriteFile(filepath.Join(c.Directory(), cluster.SpecFile), []byte("nodes: ["), 0o600); err != nil {
		t.Fatal(err)
	}
	again, err := control.Open(filepath.Dir(c.Directory()), "trial")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := again.Down(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	if _, err := control.Open(filepath.Dir(c.Directory()), "trial"); err == nil || !strings.Contains(err.Error(), cluster.SpecFile) {
		t.Errorf("open after down: %v", err)
	}
}

func TestDownReportsThatNothingRan(t *testing.T) {
	if _, err := control.Open(t.TempDir(), "none"); !errors.Is(err, cluster.ErrNotFound) {
		t.Errorf("open: %v", err)
	}
	if ran, err := newCluster(t, nil).Down(t.Context(), false); ran || err != nil {
		t.Errorf("down: %v %v", ran, err)
	}
}

// waitGone waits until a process has ended.
func waitGone(t *testing.T, pid int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	p, _ := host.Identify(pid)
	if p.Await(ctx); p.Alive() {
		t.Fatalf("process %d still runs", pid)
	}
}

func TestTheAPIIsPrivateAndExplainsErrors(t *testing.T) {
	c := newCluster(t, nil)
	s := up(t, c)
	if info, err := os.Stat(s.Socket); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("socket: %v %v", info.Mode(), err)
	}
	api := http.Client{Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", s.Socket)
	}}}
	defer api.CloseIdleConnections()
	for _, test := range []struct{ method, path, body, want string }{
		{"POST", "/v1/nodes/broker-7/kill", "", `404 {"error":"cluster trial has no node \"broker-7\", it has coordinator-1, coordinator-2, broker-1, broker-2"}`},
		{"POST", "/v1/nodes/broker-1/explode", "", `409 {"error":"verb \"explode\": must be kill, stop, pause, hang, resume, ` +
			`restart, start, cut, slow, throttle, reset, starve, fill, pause-replication"}`},
		{"POST", "/v1/nodes/broker-1/kill", "{", `400 {"error":"body: want {\"by\": \"name\"}: unexpected EOF"}`},
		{"POST", "/v1/events", `{"subject":"x"}`, `400 {"error":"an event is a JSON object with at least a kind"}`},
		{"GET", "/v1/events?from=x", "", `400 {"error":"from=x is not a whole number"}`},
		{"GET", "/v1/nodes/broker-7/log", "", `404 {"error":"no node \"broker-7\""}`},
		{"GET", "/v1/nodes/broker-1/log?lines=1", "", "200 serves on " + s.Bootstrap[0] + " from " + host.NodeFolder(c.Directory(), "broker-1")},
	} {
		req, err := http.NewRequestWithContext(t.Context(), test.method, "http://supervisor"+test.path, strings.NewReader(test.body))
		if err != nil {
			t.Fatal(err)
		}
		resp, err := api.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if got := fmt.Sprintf("%d %s", resp.StatusCode, strings.TrimSpace(string(body))); got != test.want {
			t.Errorf("%s %s: %s\nwant %s", test.method, test.path, got, test.want)
		}
	}
}

func TestAReaderOfEventsGetsNewOnes(t *testing.T) {
	c := newCluster(t, nil)
	up(t, c)
	do(t, c, "broker-1", cluster.Kill)
	awaitState(t, c, "broker-1", cluster.Exited)
	var got []string
	for e, err := range c.Events(t.Context(), -1, true) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, e.Kind()+" "+e.Fault)
		if e.Kind() == admin.KindRecovered {
			break
		}
		if e.Kind() == admin.KindExit {
			for _, e := range []admin.Event{
				{Subject: "orders/1", Detail: admin.LeaderChanged{From: -1, To: 1}}, {Subject: "broker-1", Detail: admin.Recovered{}},
			} {
				if err := c.Record(t.Context(), e); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	if want := []string{"exit f1", "leader f1", "recovered f1"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestListShowsEveryClusterOnceWithoutStartingAnything(t *testing.T) {
	c := newCluster(t, nil)
	stateDir := filepath.Dir(c.Directory())
	if _, err := control.Create(t.Context(), stateDir, cluster.NewSpec("idle", 1, 1, cluster.Brisk)); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(stateDir, "odd"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(stateDir, "odd", cluster.SpecFile), []byte("name: [\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	list := func() (found []string) {
		all, err := control.List(t.Context(), stateDir)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range all {
			runs := 0
			for _, n := range s.Status.Nodes {
				if n.State.Runs() {
					runs++
				}
			}
			found = append(found, fmt.Sprintf("%s %s %d", s.Name, s.Presence, runs))
		}
		return found
	}
	s := up(t, c)
	if got, want := list(), []string{"idle down 0", "odd broken 0", "trial up 4"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	if err := syscall.Kill(s.PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	waitGone(t, s.PID)
	if got, want := list(), []string{"idle down 0", "odd broken 0", "trial unsupervised 4"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
