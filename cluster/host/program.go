package host

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// ProgramGrace is how long a user's program may take to end after SIGTERM. Kubernetes allows a pod the same time by default.
const ProgramGrace = 30 * time.Second

// RunProgram runs a user's shell command, and returns its exit when all processes of this process group have ended. The caller must lead the group.
//
// A supervisor sends its signals to the whole group, and kills the group when the leader has ended. A shell or a start script cannot be that
// leader: SIGTERM ends it at once, while the program behind it is still shutting down.
func RunProgram(command, folder string, output *os.File) (Exit, error) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP) // not Ignore, which the program would inherit
	terminate := func() { _ = syscall.Kill(-os.Getpid(), syscall.SIGTERM) }
	shell := exec.Command("/bin/sh", "-c", command, "sh")
	shell.Dir, shell.Stdout, shell.Stderr = folder, output, output
	if err := shell.Start(); err != nil {
		return Exit{}, err
	}
	if len(signals) > 0 { // it came too early for the shell
		terminate()
	}
	_ = shell.Wait() // ProcessState has the result
	ctx, cancel := context.WithTimeout(context.Background(), ProgramGrace)
	defer cancel()
	select {
	case <-signals:
	case <-time.After(groupPoll): // the shell may have ended by a signal that has not arrived here yet
		terminate()
	}
	for ctx.Err() == nil && slices.ContainsFunc(allProcesses(), func(k kin) bool { return k.group == os.Getpid() && k.pid != os.Getpid() }) {
		Wait(ctx, groupPoll)
	}
	return exitOf(shell.ProcessState), nil
}

// groupPoll is the time between two searches for the members of a process group.
const groupPoll = 100 * time.Millisecond

// EndBy ends this process by a signal. It returns only an error. A shell takes its place for this, because Go's runtime handles most signals.
func EndBy(sig int) error {
	return syscall.Exec("/bin/sh", []string{"sh", "-c", "ulimit -c 0; kill -" + strconv.Itoa(sig) + " $$"}, nil)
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
