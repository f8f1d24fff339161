package host

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"
)

// Process identifies a process. The system may reuse a pid, but not with the same start time.
type Process struct {
	PID      int    `json:"pid"`
	Identity string `json:"identity"` // boot and start time, as the platform reports them
}

func (p Process) IsZero() bool { return p.PID == 0 }

// Vital is the current state of a process.
type Vital struct {
	Identity string
	Halted   bool // by SIGSTOP
	leads    bool // its process group
	RSS      int64
	CPU      time.Duration

	IsUnknown bool // a process has this pid, but could not be examined
}

var ErrGone = errors.New("the process has ended")

var errUnknown = errors.New("cannot examine processes, because ps fails")

// Alive reports whether p may still run. A zombie does not.
func (p Process) Alive() bool {
	v, ok := Look(p.PID)[p.PID]
	return ok && (v.IsUnknown || v.Identity == p.Identity)
}

// Signal sends a signal to the process, and to its process group if it leads one.
func (p Process) Signal(sig syscall.Signal) error {
	if p.IsZero() {
		return ErrGone
	}
	current, err := Identify(p.PID)
	if err != nil {
		return err
	}
	if current != p {
		return ErrGone
	}

	err = syscall.Kill(-p.PID, sig)
	if errors.Is(err, syscall.ESRCH) { // it leads no group
		err = syscall.Kill(p.PID, sig)
	}
	if err != nil {
		if errors.Is(err, syscall.ESRCH) {
			return ErrGone
		}
		return fmt.Errorf("signal %d to process group %d: %w", sig, p.PID, err)
	}
	return nil
}

// Await waits until the process or ctx has ended.
func (p Process) Await(ctx context.Context) {
	for ctx.Err() == nil && p.Alive() {
		Wait(ctx, 5*time.Millisecond)
	}
}

// markVariable is an environment variable that marks the supervisor and the nodes of a cluster. FindMarked accepts it only from processes of the same
// user.
const markVariable = "KDRILL_PROCESS"

// SupervisorName is the name of the supervisor where a function takes the name of a node.
const SupervisorName = "supervisor"

// Mark returns the mark for the environment of a process. name is the name of a node, or [SupervisorName].
func Mark(dir, name string) string { return markVariable + "=" + name + " of " + dir }

// marks returns the name in a mark. ok is false if the variable is not a mark of the cluster in dir.
func marks(variable, dir string) (name string, ok bool) {
	name, ours := strings.CutPrefix(variable, markVariable+"=")
	name, here := strings.CutSuffix(name, " of "+dir)
	return name, ours && here
}

// Marked is a process with a mark.
type Marked struct {
	Process
	Name string
}

// meant reports whether a mark belongs to this process itself. The children of a node inherit its mark, but do not lead a process group.
func (v Vital) meant(name string) bool { return v.leads || name == SupervisorName }

// Identify returns the process that currently has a pid.
func Identify(pid int) (Process, error) {
	v, ok := Look(pid)[pid]
	if !ok {
		return Process{PID: pid}, ErrGone
	}
	if v.IsUnknown {
		return Process{PID: pid}, errUnknown
	}
	return Process{PID: pid, Identity: v.Identity}, nil
}
