package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"kdrill/internal/atomicfile"
)

// Machine runs the nodes of one cluster as processes on this machine.
type Machine struct {
	dir  string
	held *Ports
	said map[string]os.FileInfo // the log of each node at its last start
}

func NewMachine(dir string, held *Ports) *Machine {
	return &Machine{dir: dir, held: held, said: map[string]os.FileInfo{}}
}

// ScratchFolder has the temporary files of a node.
const ScratchFolder = "tmp"

// Start writes a node's files and starts its program as the leader of a process group, with its output in node.out.
func (h *Machine) Start(p Plan) (Process, func() Exit, error) {
	h.held.release(p.Ports...)
	if err := h.portsFree(p.Ports); err != nil {
		return Process{}, nil, err
	}
	folder := NodeFolder(h.dir, p.Node)
	for name, text := range p.Files {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return Process{}, nil, err
		}
		if err := atomicfile.Write(path, []byte(text), 0o644, false); err != nil {
			return Process{}, nil, err
		}
	}
	// A killed process leaves files there, such as the libraries of a JVM. Errors are ignored here: if the folder is missing, the node reports it.
	scratch := filepath.Join(folder, ScratchFolder)
	_ = os.RemoveAll(scratch)
	_ = os.Mkdir(scratch, 0o700)
	console, err := OpenConsole(filepath.Join(folder, LogFile))
	if err != nil {
		return Process{}, nil, err
	}
	defer console.Close()
	h.said[p.Node], _ = os.Stat(filepath.Join(folder, LogFile)) // nil if there is none yet
	command := p.command(folder)
	command.Stdout, command.Stderr = console, console
	command.Env = append(slices.Concat(p.Inherited, p.Env), Mark(h.dir, p.Node))
	// The node needs its own session, not just its own process group. When a supervisor dies, the system sends SIGHUP to all groups in its session
	// that have a paused process.
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := command.Start(); err != nil {
		return Process{}, nil, err
	}
	wait := func() Exit {
		_ = command.Wait() // ProcessState has the result
		// End the processes that the node has started. The system does not reuse the id of a group that has members.
		_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL)
		return exitOf(command.ProcessState)
	}
	id, err := Identify(command.Process.Pid)
	if err != nil && !errors.Is(err, ErrGone) { // if the process has already ended, wait returns its exit
		_ = command.Process.Kill() // no supervisor could recognise it later
		wait()
		return Process{}, nil, err
	}
	return id, wait, nil
}

// portsFree returns an error if another program listens on a port of a node.
func (h *Machine) portsFree(ports []int) error {
	advice := "stop that one, or change the port in " + filepath.Join(h.dir, "cluster.yaml") + " while this cluster is down"
	for _, port := range ports {
		if err := h.held.Name(port); err != nil {
			return fmt.Errorf("%w: %s", err, advice)
		}
		if !isFree(port) {
			return fmt.Errorf("port %d is in use by another program: %s", port, advice)
		}
	}
	return nil
}

// isFree reports whether a node can listen on a port. It tries several times: if the supervisor has just closed its own listener on the port, a
// process that it is starting may still have a copy of the socket for a moment.
func isFree(port int) bool {
	const attempts = 20
	for range attempts {
		l, err := bind(port)
		if err == nil {
			return l.Close() == nil
		}
		time.Sleep(probePause)
	}
	return false
}

const probePause = 20 * time.Millisecond

func (*Machine) Signal(p Process, sig syscall.Signal) error { return p.Signal(sig) }

func (*Machine) Look(pids ...int) map[int]Vital { return Look(pids...) }

func (h *Machine) Reason(node string) string {
	if full := FullDisk(h.dir); full != "" {
		return full
	}
	log := filepath.Join(NodeFolder(h.dir, node), LogFile)
	if err := AppendConsole(log); err != nil {
		return err.Error()
	}
	return LastError(log, h.said[node])
}

func NodeFolder(dir, name string) string { return filepath.Join(dir, "nodes", name) }
