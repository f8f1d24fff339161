package control

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/host"
	"kdrill/internal/background"
	"kdrill/internal/shell"
)

// dial connects to the supervisor. If the cluster runs without one, dial starts it.
func (c *Client) dial(ctx context.Context) (net.Conn, error) {
	for {
		conn, err := dialSocket(ctx, c.dir)
		if err == nil && !c.passive && c.outdated() { // replace the supervisor; this does not affect the nodes
			conn.Close()
			if err := host.EndAll(ctx, supervisors(c.dir), host.HardDeadline); err != nil {
				return nil, err
			}
			continue
		}
		if err == nil && !c.passive && c.supervisorIsOlder() {
			conn.Close()
			if err := c.replaceSupervisor(ctx); err != nil {
				return nil, err
			}
			continue
		}
		switch {
		case err == nil:
			return &supervisorConn{Conn: conn, dir: c.dir}, nil
		case ctx.Err() != nil:
			return nil, err
		case !c.hasProcesses() && (c.attached == nil || c.passive):
			return nil, c.downError()
		case c.passive:
			return nil, errUnsupervised
		}
		lock, err := c.connectOrLock(ctx)
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.ENOSPC) {
			problem := fmt.Errorf("cannot start a supervisor: %w", err)
			return nil, shell.Suggest(problem, "make the folder writable, or end the cluster with", shell.Command("kdrill down"))
		}
		if err != nil {
			return nil, err
		}
		if lock == nil {
			continue
		}
		if c.attached != nil {
			if err := c.writeAttachedSpec(); err != nil {
				lock.Release()
				return nil, err
			}
		} else if !c.hasProcesses() { // another command has taken the cluster down
			lock.Release()
			return nil, c.downError()
		}
		if err := c.startSupervisor(ctx, lock, ToAdopt); err != nil {
			return nil, err
		}
	}
}

var errUnsupervised = errors.New("the cluster runs without a supervisor: kdrill ps starts one")

// hasProcesses reports whether any process of the cluster runs. If there is neither a lock file nor run.json, none does, and the search is skipped.
func (c *Client) hasProcesses() bool {
	hasNeverRun := host.Missing(lockPath(c.dir)) && host.Missing(filepath.Join(c.dir, cluster.NotesFile))
	return !hasNeverRun && cluster.MayRun(c.dir)
}

// connectOrLock waits until a supervisor listens, or until the lock is free. In the second case there is no supervisor, and the caller gets the lock.
func (c *Client) connectOrLock(ctx context.Context) (*Lock, error) {
	if err := cluster.CheckTooOld(c.dir); err != nil {
		return nil, err
	}
	for {
		if conn, err := dialSocket(ctx, c.dir); err == nil {
			conn.Close()
			return nil, nil
		}
		if l, err := tryLock(c.dir); l != nil || err != nil {
			return l, err
		}
		if err := checkNotHalted(c.dir); err != nil {
			return nil, err
		}
		host.Wait(ctx, 10*time.Millisecond)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
}

// startSupervisor starts a supervisor, passes the lock to it and waits until it listens. The supervisor has its own session, so it gets no signals from
// the terminal.
func (c *Client) startSupervisor(ctx context.Context, lock *Lock, purpose string) error {
	defer lock.Close() // the supervisor has its own descriptor
	self, err := os.Executable()
	switch {
	case err != nil:
	case c.supervisorIsOlder():
		err = c.upgradeFolder(self)
	case host.Missing(cluster.ProgramPath(c.dir)) || c.attached != nil:
		err = installProgram(c.dir, self)
	}
	if err != nil {
		return err
	}
	log := filepath.Join(c.dir, cluster.SupervisorLog)
	console, err := host.OpenConsole(log)
	if err != nil {
		return err
	}
	defer console.Close()
	before, _ := os.Stat(log) // nil if there is no log yet
	supervisor := exec.Command(cluster.ProgramPath(c.dir), "supervise", "--cluster", filepath.Base(c.dir), "--log", log)
	supervisor.Dir = c.dir
	supervisor.Env = append(os.Environ(), "XDG_STATE_HOME="+filepath.Dir(filepath.Dir(c.dir)), purposeVariable+"="+purpose,
		host.Mark(c.dir, cluster.SupervisorName))
	supervisor.Stdout, supervisor.Stderr = console, console
	supervisor.ExtraFiles = []*os.File{lock.File}
	supervisor.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := supervisor.Start(); errors.Is(err, fs.ErrPermission) {
		lock.Release()
		return fmt.Errorf("nodes run a copy of kdrill in %s, but programs may not run there, as on a file system that is mounted with noexec: set XDG_STATE_HOME to another folder", c.dir)
	} else if err != nil {
		return fmt.Errorf("start supervisor: %w", err)
	}
	ended := make(chan error, 1)
	background.Go(func() { ended <- supervisor.Wait() })
	for {
		if conn, err := dialSocket(ctx, c.dir); err == nil {
			return conn.Close()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-ended:
			if err == nil {
				return c.downError() // it was taken down at once
			}
			err = errors.Join(err, host.AppendConsole(log))
			lock.Release()
			reason := cmp.Or(host.FullDisk(c.dir), host.LastError(log, before)) // on a full disk, it cannot log the reason
			return fmt.Errorf("supervisor of %s ended (%v): %s", c.name, err, reason)
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// haltedError reports that the supervisor is halted, for example by SIGSTOP.
type haltedError struct {
	host.Process
	cluster string
}

func (h haltedError) Error() string {
	return fmt.Sprintf("the supervisor of cluster %s (pid %d) is halted: kill -CONT %d resumes it", h.cluster, h.PID, h.PID)
}

// checkNotHalted returns a [haltedError] if the supervisor of the cluster in dir is halted.
func checkNotHalted(dir string) error { return findHalted(dir, supervisors(dir)) }

func findHalted(dir string, supervisors []host.Marked) error {
	for _, p := range supervisors {
		if v := host.Look(p.PID)[p.PID]; v.Halted && v.Identity == p.Identity {
			return haltedError{p.Process, filepath.Base(dir)}
		}
	}
	return nil
}

// supervisors finds the supervisor of the cluster in dir. There may be two if the lock file was removed.
func supervisors(dir string) []host.Marked {
	return slices.DeleteFunc(cluster.Processes(dir), func(m host.Marked) bool { return m.Name != cluster.SupervisorName })
}

// supervisorConn is a connection to the supervisor. Reads fail once the supervisor is halted.
type supervisorConn struct {
	net.Conn
	dir string
	// supervisors is filled when a read first has to wait, since the search examines every process. It stays valid as long as the connection.
	supervisors []host.Marked
}

func (a *supervisorConn) Read(b []byte) (int, error) {
	for {
		patience := host.PollEvery
		if a.supervisors != nil { // a stream, or a long request
			patience = 2 * time.Second
		}
		if err := a.SetReadDeadline(time.Now().Add(patience)); err != nil {
			return 0, err
		}
		n, err := a.Conn.Read(b)
		if n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
		if a.supervisors == nil {
			a.supervisors = supervisors(a.dir)
		}
		if err := findHalted(a.dir, a.supervisors); err != nil {
			return 0, err
		}
	}
}

// StartTimeout returns how long nodes may take to start: JVMs on a busy machine are much slower than embedded nodes.
func (c *Client) StartTimeout() time.Duration {
	if spec, err := c.Spec(); err == nil && spec.RunsApache() {
		return 5 * time.Minute
	}
	return time.Minute
}
