package e2e

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/cluster/testkit/containers"
	"kdrill/cluster/testkit/stage"
	"kdrill/internal/disk"
	"kdrill/internal/sameuser"
	"kdrill/internal/testkit/need"
	"kdrill/tui/testkit/screen"
)

// scripts is the folder with the scripts. They run against the real program and real processes.
const scripts = "../../testdata/script"

// TestScripts runs every script, each with its own state directory. The functions below describe the commands that are
// added to testscript's.
func TestScripts(t *testing.T) {
	t.Parallel()
	var folder atomic.Pointer[string] // has the folders of all scripts
	t.Cleanup(func() {
		if empty := folder.Load(); empty != nil {
			_ = os.Remove(*empty) // testscript removes it only if all scripts have run
		}
	})
	testscript.Run(t, testscript.Params{
		Dir: scripts,
		Setup: func(env *testscript.Env) error {
			folder.Store(new(filepath.Dir(env.WorkDir)))
			return prepareStory(env)
		},
		Condition: func(name string) (bool, error) { // conditions besides testscript's own
			if name == "mounts" {
				return exec.Command("unshare", "--mount", "mount", "-t", "tmpfs", "tmpfs", "/run").Run() == nil, nil
			}
			holds, known := map[string]bool{"links": host.CanRelay, "owners": sameuser.Supported(), "full": need.Full()}[name]
			if !known {
				return false, fmt.Errorf("unknown condition %s", name)
			}
			return holds, nil
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"alive":      alive,
			"commit":     commitRecords,
			"containers": startContainers,
			"consumer":   joinGroup,
			"eventually": eventuallyMatches,
			"fails":      fails,
			"garbage":    garbage,
			"json":       validJSON,
			"let":        let,
			"needs":      needs,
			"nodes":      nodes,
			"registry":   registry,
			"signal":     sendSignal,
			"terminal":   terminalSession,
		},
	})
}

// story is the key of the test in a [testscript.Env].
type story struct{}

// prepareStory gives a script a home directory, and stops the clusters that it leaves. It may have two clusters at a time. PORT is the
// first port of the second one, for a script that needs to know it in advance.
func prepareStory(env *testscript.Env) error {
	shift := stage.UsualShifts.Reserve(env.Defer)
	env.Setenv(portShift, strconv.Itoa(shift))
	env.Setenv("PORT", strconv.Itoa(cluster.BrokerPort+shift+stage.SecondCluster))
	env.Setenv("HOME", env.WorkDir)
	env.Setenv("TMPDIR", os.TempDir()) // clusters of all scripts reserve their ports there
	env.Setenv("GORACE", os.Getenv("GORACE"))
	env.Setenv("XDG_STATE_HOME", filepath.Join(env.WorkDir, "state"))
	env.Setenv("XDG_CONFIG_HOME", filepath.Join(env.WorkDir, "config"))
	env.Setenv("JAVA_HOME", "") // a script may set it
	if !need.Full() {
		env.Setenv(disk.NoSync, "1") // a killed process loses nothing without syncs
		env.Setenv("GOGC", "200")    // most commands then end before their first collection
	}
	env.Values[story{}] = env
	env.Defer(func() {
		if t, ok := env.T().(testing.TB); ok && t.Failed() {
			t.Log(kdrillOf(env, "events", "-n", "60"), kdrillOf(env, "logs", "-n", "25"))
			stage.KeepLogs(t, filepath.Join(env.Getenv("XDG_STATE_HOME"), "kdrill"))
		}
		for _, name := range localClusters(env) {
			kdrillOf(env, "down", "--purge", "--yes", "--cluster", name)
		}
	})
	return nil
}

func kdrillOf(env *testscript.Env, args ...string) string {
	command := exec.Command("kdrill", args...)
	command.Env = env.Vars
	out, _ := command.CombinedOutput()
	return string(out)
}

func localClusters(env *testscript.Env) (names []string) {
	specs, _ := filepath.Glob(filepath.Join(env.Getenv("XDG_STATE_HOME"), "kdrill", "*", "cluster.yaml"))
	for _, spec := range specs {
		names = append(names, filepath.Base(filepath.Dir(spec)))
	}
	return names
}

// ample is the timeout for each condition in a script. It is long enough for a busy machine.
const ample = 2 * time.Minute

// needs PROGRAM PACKAGE skips the script if the program is missing.
func needs(ts *testscript.TestScript, _ bool, args []string) {
	need.Program(ts.Value(story{}).(*testscript.Env).T(), args[0], args[1])
}

// containers gives the script its own containers, which end with it. If that is impossible, it skips the script.
func startContainers(ts *testscript.TestScript, _ bool, _ []string) {
	if err := containers.Missing(); err != nil {
		ts.Value(story{}).(*testscript.Env).T().Skip("this machine does not allow namespaces: ", err)
	}
	folder := filepath.Join(ts.Getenv("WORK"), "containers")
	ts.Check(os.Mkdir(folder, 0o700))
	ts.Setenv(containers.Folder, folder)
	ts.Defer(func() { _ = os.RemoveAll(folder) })
}

// eventually PATTERN COMMAND… repeats a command until its output matches. With !, it waits until the command succeeds with
// an output that does not match: a command that fails says nothing about the pattern.
func eventuallyMatches(ts *testscript.TestScript, neg bool, args []string) {
	pattern, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	deadline := time.Now().Add(ample)
	for {
		began := time.Now()
		failure := ts.Exec(args[1], args[2:]...)
		out := ts.ReadFile("stdout") + ts.ReadFile("stderr")
		matches := pattern.MatchString(out)
		isGone := !matches && failure == nil
		if neg && isGone || !neg && matches {
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("not within %s: %s of %s; last output:\n%s", ample, args[0], strings.Join(args[1:], " "), out)
		}
		stage.Breathe(began)
	}
}

// fails STATUS COMMAND… runs a command that must end with this exit status and print the reason on its own line.
func fails(ts *testscript.TestScript, _ bool, args []string) {
	err := ts.Exec(args[1], args[2:]...)
	status := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		status = exit.ExitCode()
	}
	if strconv.Itoa(status) != args[0] {
		ts.Fatalf("exit status %d", status)
	}
	lines := strings.Split(strings.TrimSpace(ts.ReadFile("stderr")), "\n")
	if !strings.HasPrefix(lines[len(lines)-1], "kdrill: ") && !strings.HasPrefix(lines[0], "kdrill: ") {
		ts.Fatalf("it prints no reason")
	}
}

// json checks that the last command printed JSON, one value per line.
func validJSON(ts *testscript.TestScript, _ bool, _ []string) {
	printed := strings.TrimSpace(ts.ReadFile("stdout"))
	if printed == "" {
		ts.Fatalf("nothing was printed")
	}
	for line := range strings.Lines(printed) {
		if !json.Valid([]byte(line)) {
			ts.Fatalf("no JSON: %s", line)
		}
	}
}

// nodes sets variables from the supervisor's data: BOOTSTRAP, ZOOKEEPER, SUPERVISOR and PIDS, and for each node, for
// example broker-1, PID_broker_1, ADDRESS_broker_1, DATA_broker_1 and LOG_broker_1.
func nodes(ts *testscript.TestScript, _ bool, _ []string) {
	ts.Check(ts.Exec("kdrill", "ps", "--output", "json"))
	var status cluster.Status
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &status))
	ts.Setenv("BOOTSTRAP", strings.Join(status.Bootstrap, ","))
	ts.Setenv("ZOOKEEPER", status.ZooKeeper)
	ts.Setenv("SUPERVISOR", strconv.Itoa(status.PID))
	pids := []string{strconv.Itoa(status.PID)}
	for _, n := range status.Nodes {
		suffix := strings.ReplaceAll(n.Name, "-", "_")
		pid := strconv.Itoa(n.PID)
		pids = append(pids, pid)
		ts.Setenv("PID_"+suffix, pid)
		ts.Setenv("ADDRESS_"+suffix, n.Address)
		ts.Setenv("PORT_"+suffix, n.Address[strings.LastIndexByte(n.Address, ':')+1:])
		ts.Setenv("LOG_"+suffix, n.Log)
		ts.Setenv("DATA_"+suffix, filepath.Join(filepath.Dir(n.Log), "data"))
	}
	ts.Setenv("PIDS", strings.Join(pids, " "))
}

// registry SUBJECT SCHEMA starts a schema registry with this Avro schema, and sets REGISTRY.
func registry(ts *testscript.TestScript, _ bool, args []string) {
	fake := srfake.New()
	ts.Defer(fake.Close)
	fake.SeedSchema(args[0], 1, 7, sr.Schema{Schema: args[1]})
	ts.Setenv("REGISTRY", fake.URL())
}

// let NAME PATTERN sets a variable to the first group of the pattern in the output of the last command.
func let(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile("(?m)" + args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if found == nil {
		ts.Fatalf("no match of %s", args[1])
	}
	ts.Setenv(args[0], found[1])
}

// signal NAME PID sends a signal to a process.
func sendSignal(ts *testscript.TestScript, _ bool, args []string) {
	known := map[string]syscall.Signal{"INT": syscall.SIGINT, "TERM": syscall.SIGTERM, "KILL": syscall.SIGKILL, "STOP": syscall.SIGSTOP, "CONT": syscall.SIGCONT}
	pid, err := strconv.Atoi(args[1])
	ts.Check(err)
	ts.Check(syscall.Kill(pid, known[args[0]]))
}

// alive "PID …" checks that all these processes run. ! alive checks that none does.
func alive(ts *testscript.TestScript, neg bool, args []string) {
	for _, text := range strings.Fields(strings.Join(args, " ")) {
		pid, err := strconv.Atoi(text)
		ts.Check(err)
		// ps shows whether a process runs, or has ended and waits for its parent.
		state, _ := exec.Command("ps", "-o", "stat=", "-p", text).Output()
		lives := syscall.Kill(pid, 0) == nil && !strings.HasPrefix(string(state), "Z")
		if lives == neg {
			ts.Fatalf("process %d: alive is %v", pid, lives)
		}
	}
}

// garbage ADDRESS HEX sends bytes that are not a valid request. The node must close the connection.
func garbage(ts *testscript.TestScript, _ bool, args []string) {
	data, err := hex.DecodeString(args[1])
	ts.Check(err)
	conn, err := net.DialTimeout("tcp", args[0], ample)
	ts.Check(err)
	defer conn.Close()
	_, err = conn.Write(data)
	ts.Check(err)
	ts.Check(conn.SetReadDeadline(time.Now().Add(ample)))
	if _, err := io.Copy(io.Discard, conn); errors.Is(err, os.ErrDeadlineExceeded) {
		ts.Fatalf("%s keeps a connection that sent garbage", args[0])
	}
}

// terminal PROMPT ANSWER COMMAND… runs a command on a terminal, types the answer after the prompt, and prints the
// output of the terminal. An answer that ends with ^C interrupts the command; ^M is the enter key. The command must
// succeed, or fail with !.
func terminalSession(ts *testscript.TestScript, neg bool, args []string) {
	prompt, answer := args[0], strings.NewReplacer("^C", "\x03", "^M", "\r").Replace(args[1])
	if !strings.HasSuffix(answer, "\x03") {
		answer += "\n"
	}
	command := exec.Command(args[2], args[3:]...)
	for _, variable := range ts.Value(story{}).(*testscript.Env).Vars {
		name, _, _ := strings.Cut(variable, "=")
		command.Env = append(command.Env, name+"="+ts.Getenv(name)) // as set by the script
	}
	const cols, rows = 80, 24
	tty, err := pty.StartWithSize(command, &pty.Winsize{Rows: rows, Cols: cols})
	ts.Check(err)
	defer tty.Close()
	ts.Check(tty.SetReadDeadline(time.Now().Add(ample)))
	shown := screen.New(cols, rows)
	typed := false
	buffer := make([]byte, 4096)
	for {
		n, err := tty.Read(buffer)
		_, _ = shown.Write(buffer[:n])
		if !typed && shown.Shows(prompt) {
			typed = true
			_, err := io.WriteString(tty, answer)
			ts.Check(err)
		}
		if err != nil { // EIO when the command has closed its side
			if errors.Is(err, os.ErrDeadlineExceeded) {
				_ = command.Process.Kill() // otherwise the test would wait for ever
			}
			break
		}
	}
	err = command.Wait()
	_, _ = io.WriteString(ts.Stdout(), strings.ReplaceAll(shown.Sent(), "\r\n", "\n"))
	if !typed {
		ts.Fatalf("the prompt %q did not show on\n%s", prompt, shown)
	}
	if failed := err != nil; failed != neg {
		ts.Fatalf("on a terminal: %v:\n%s", err, shown.Sent())
	}
}
