package host

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"
	"time"
)

// ProgramGrace is how long a user's program may take to end after SIGTERM. Kubernetes allows a pod the same time by default.
const ProgramGrace = 30 * time.Second

// Program is a shell command of the user. Drills and checks run it as a process group, so that signals reach all that it starts.
type Program struct {
	Command, Folder string
	Environment     []string // nil for that of this process
	Stdout, Stderr  io.Writer
	// SharesGroup keeps the program in the group that this process leads. Otherwise it gets a session, which ctrl+c does not reach.
	SharesGroup bool
	// LeftoverGrace is how long the processes may take to end that a command leaves behind when it exits on its own.
	LeftoverGrace time.Duration
}

// RunningProgram is a program that was started.
type RunningProgram struct {
	PID     int // of its shell
	program Program
	shell   *exec.Cmd
	group   int
}

// Start starts the program. The caller must call [RunningProgram.Wait].
func (p Program) Start() (*RunningProgram, error) {
	shell := exec.Command("/bin/sh", "-c", p.Command, "sh")
	shell.Dir = p.Folder
	shell.Env = p.Environment
	shell.Stdout = p.Stdout
	shell.Stderr = p.Stderr
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: !p.SharesGroup}
	shell.WaitDelay = time.Second // a process that is left behind may keep a pipe open
	if err := shell.Start(); err != nil {
		return nil, err
	}
	r := &RunningProgram{PID: shell.Process.Pid, program: p, shell: shell, group: shell.Process.Pid}
	if p.SharesGroup {
		r.group = os.Getpid()
	}
	return r, nil
}

// Signal sends a signal to all processes of the group, which may have just ended.
func (r *RunningProgram) Signal(sig syscall.Signal) { _ = syscall.Kill(-r.group, sig) }

// Wait returns the exit of the shell when all processes have ended. isStopping reports whether the group has got a signal to end.
// outlived reports whether other processes were still shutting down then: SIGTERM ends a start script at once.
func (r *RunningProgram) Wait(isStopping func() bool) (exit Exit, outlived bool) {
	_ = r.shell.Wait() // ProcessState has the result
	exit = exitOf(r.shell.ProcessState)
	grace := ProgramGrace
	if outlived = r.hasProcesses(); outlived && !isStopping() {
		outlived = false
		grace = r.program.LeftoverGrace
		r.Signal(syscall.SIGTERM)
	}
	for end := time.Now().Add(grace); time.Now().Before(end) && r.hasProcesses(); {
		time.Sleep(groupPoll)
	}
	if !r.program.SharesGroup { // otherwise the supervisor kills the group
		r.Signal(syscall.SIGKILL)
	}
	return exit, outlived
}

// hasProcesses reports whether the group has a member besides this process that is no zombie.
func (r *RunningProgram) hasProcesses() bool {
	isMember := func(k kin) bool { return k.group == r.group && k.pid != os.Getpid() }
	return syscall.Kill(-r.group, 0) == nil && slices.ContainsFunc(allProcesses(), isMember)
}

// RunProgram runs a user's shell command in the process group that the caller leads, and returns its exit.
//
// A supervisor sends its signals to the whole group, and kills the group when the leader has ended. A shell or a start script cannot be that
// leader: SIGTERM ends it at once, while the program behind it is still shutting down.
func RunProgram(command, folder string, output *os.File) (Exit, error) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP) // not Ignore, which the program would inherit
	program := Program{Command: command, Folder: folder, Stdout: output, Stderr: output, SharesGroup: true, LeftoverGrace: ProgramGrace}
	running, err := program.Start()
	if err != nil {
		return Exit{}, err
	}
	if len(signals) > 0 { // it came too early for the shell
		running.Signal(syscall.SIGTERM)
	}
	exit, _ := running.Wait(func() bool {
		select {
		case <-signals:
			return true
		case <-time.After(groupPoll): // the shell may have ended by a signal that has not arrived here yet
			return false
		}
	})
	return exit, nil
}

// groupPoll is the time between two searches for the members of a process group.
const groupPoll = 100 * time.Millisecond

// EndBy ends this process by a signal. It returns only an error. A shell takes its place for this, because Go's runtime handles most signals.
func EndBy(sig int) error {
	// The first process of a container survives its own signal, and must not end with 0 then.
	script := fmt.Sprintf("ulimit -c 0; kill -%d $$; exit %d", sig, 128+sig)
	return syscall.Exec("/bin/sh", []string{"sh", "-c", script}, nil)
}

// kin is a running process with its parent and its process group.
type kin struct{ pid, parent, group int }

// parseKin parses the state, the parent and the group of a process. ok is false for a zombie, which may wait for ever in a container.
func parseKin(pid int, fields string) (k kin, ok bool) {
	var state string
	_, err := fmt.Sscan(fields, &state, &k.parent, &k.group)
	k.pid = pid
	return k, err == nil && state[0] != 'Z' && state[0] != 'X'
}

// Family returns a process and its descendants. It leaves out daemons, which have begun their own session in order to outlive their parent.
func Family(p Process) (family []Marked) {
	session, err := sessionOf(p.PID)
	if err != nil || !p.Alive() {
		return nil
	}
	all := allProcesses()
	for pids := []int{p.PID}; len(pids) > 0; pids = pids[1:] {
		member, err := Identify(pids[0])
		if own, _ := sessionOf(pids[0]); err == nil && own == session {
			family = append(family, Marked{member, "a process of the command"})
		}
		for _, k := range all {
			if k.parent == pids[0] {
				pids = append(pids, k.pid)
			}
		}
	}
	return family
}
