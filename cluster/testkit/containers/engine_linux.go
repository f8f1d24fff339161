// Package containers replaces docker and kubectl in tests, so that they need neither a Docker engine nor Kubernetes.
//
// A container is a process with its own PID namespace and log, so signals behave as in a real container: its first process ignores signals from
// inside. It shares the file system and the network of the test. [Programs] returns the two commands, with the options, messages and exit statuses
// that kdrill relies on. All files are in the folder in the environment variable CONTAINERS. When this folder is removed, all containers end.
package containers

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gofrs/flock"
)

// Folder is the environment variable with the folder of all containers.
const Folder = "CONTAINERS"

// container is the state of a container or a pod. A pod has exactly one container.
type container struct {
	ID        string
	Name      string // of the container or pod
	Namespace string // of a pod, empty for Docker
	Labels    map[string]string
	Ports     map[string]string // published: 2181/tcp -> 32181
	Restart   string            // policy
	Remove    bool              // deletes the container when it ends
	Command   []string

	Status    string // created, running, exited; a deleted pod is absent for a moment
	PID       int
	ExitCode  int
	StartedAt time.Time
	Ended     bool // it has run before
	Deleted   bool // the pod will be replaced
	Manual    bool // it was killed or stopped on request, so no policy restarts it
	Paused    bool
}

func (c *container) folder() string {
	return filepath.Join(os.Getenv(Folder), strings.TrimPrefix(c.Namespace+"."+c.Name, "."))
}

// locked calls f while no other process uses the folder of the container. It does nothing if the folder was removed.
func (c *container) locked(f func()) {
	lock := flock.New(filepath.Join(c.folder(), "lock"))
	err := lock.Lock()
	if _, isUnopened := errors.AsType[*os.PathError](err); isUnopened {
		return
	}
	check(err)
	defer lock.Close()
	if _, err := os.Stat(c.folder()); err == nil {
		f()
	}
}

// change applies a change to the current state and saves it.
func (c *container) change(to func(*container)) {
	c.locked(func() { c.save(to) })
}

func (c *container) save(to func(*container)) {
	if now, err := load(c.folder()); err == nil {
		*c = *now
	}
	to(c)
	text, err := json.Marshal(c)
	check(err)
	next := filepath.Join(c.folder(), "next")
	check(os.WriteFile(next, text, 0o600))
	check(os.Rename(next, filepath.Join(c.folder(), "state")))
}

// remove deletes the folder of the container. It renames it first, because other processes may create files in it.
func (c *container) remove() {
	gone := filepath.Join(os.Getenv(Folder), c.ID+".removed")
	c.locked(func() {
		check(os.Remove(filepath.Join(c.folder(), "state")))
		check(os.Rename(c.folder(), gone))
	})
	check(os.RemoveAll(gone))
}

func load(folder string) (*container, error) {
	text, err := os.ReadFile(filepath.Join(folder, "state"))
	if err != nil {
		return nil, err
	}
	c := &container{}
	return c, json.Unmarshal(text, c)
}

// all returns the containers of docker, or the pods of a namespace.
func all(namespace string) (found []*container) {
	folders, _ := filepath.Glob(filepath.Join(os.Getenv(Folder), "*"))
	for _, folder := range folders {
		if c, err := load(folder); err == nil && c.Namespace == namespace {
			found = append(found, c)
		}
	}
	return found
}

func check(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func fail(format string, args ...any) {
	fmt.Fprintf(os.Stderr, format+"\n", args...)
	os.Exit(1)
}

// launch starts a process that runs the container and survives the current command.
func (c *container) launch() {
	self, err := os.Executable()
	check(err)
	keeper := exec.Command(self, "keep", c.folder())
	keeper.Args[0] = "docker"
	keeper.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	check(keeper.Start())
	for c.change(func(*container) {}); c.Status != "running"; c.change(func(*container) {}) {
		time.Sleep(10 * time.Millisecond)
	}
}

// keep runs a container, and restarts it as its policy says, until it stays down.
func keep(folder string) {
	c, err := load(folder)
	check(err)
	for {
		code := c.once()
		again := false
		c.change(func(c *container) {
			again = c.Namespace != "" || !c.Manual && (c.Restart == "always" || c.Restart == "unless-stopped" || c.Restart == "on-failure" && code != 0)
			c.Status, c.PID, c.ExitCode, c.Ended, c.Paused = "exited", 0, code, true, false
			if c.Deleted {
				c.Status = "absent"
			}
		})
		switch {
		case c.Remove:
			c.remove()
			return
		case !again:
			return
		}
		time.Sleep(300 * time.Millisecond)
		if _, err := os.Stat(folder); err != nil {
			return
		}
	}
}

// podGrace is how long a deleted pod may take to end.
const podGrace = 10 * time.Second

// once runs the process of a container and returns its exit status.
func (c *container) once() int {
	setup := `mount --make-rprivate / && mount -t proc proc /proc && exec "$@"`
	command := exec.Command("sh", append([]string{"-c", setup, "sh"}, c.Command...)...)
	command.SysProcAttr = isolated()
	out, err := command.StdoutPipe()
	check(err)
	command.Stderr = command.Stdout
	log, err := os.OpenFile(filepath.Join(c.folder(), "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	check(err)
	defer log.Close()
	check(command.Start())
	c.change(func(c *container) {
		if c.Deleted {
			c.ID = newID()
		}
		c.Status, c.PID, c.StartedAt, c.Manual, c.Deleted = "running", command.Process.Pid, time.Now(), false, false
	})
	folder := c.folder()
	over := make(chan struct{})
	go func() { // the test may end before the container, and a deleted pod may ignore SIGTERM
		for left := podGrace; ; {
			select {
			case <-over:
				return
			case <-time.After(time.Second):
				now, err := load(folder)
				if err == nil && now.Deleted {
					left -= time.Second
				}
				if err != nil || left <= 0 {
					c.signal(syscall.SIGKILL)
				}
			}
		}
	}()
	for lines := bufio.NewReader(out); ; {
		line, err := lines.ReadString('\n')
		if line != "" {
			fmt.Fprintf(log, "%s %s\n", time.Now().UTC().Format("2006-01-02T15:04:05.000000000Z"), strings.TrimSuffix(line, "\n"))
		}
		if err != nil {
			break
		}
	}
	_ = command.Wait()
	close(over)
	if s := command.ProcessState.Sys().(syscall.WaitStatus); s.Signaled() {
		return 128 + int(s.Signal())
	}
	return command.ProcessState.ExitCode()
}

func newID() string { return strings.ToLower(rand.Text() + rand.Text() + "abcdefghijkl") }

// isolated returns the attributes of a process with its own namespaces. Without root, it also needs a user namespace.
func isolated() *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS}
	if uid := os.Getuid(); uid != 0 {
		a.Cloneflags |= syscall.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{HostID: uid, Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}
	return a
}

// Missing returns why processes cannot have their own namespaces on this machine, nil if they can.
func Missing() error {
	probe := exec.Command("sh", "-c", "mount --make-rprivate / && mount -t proc proc /proc && nsenter --version")
	probe.SysProcAttr = isolated()
	if out, err := probe.CombinedOutput(); err != nil {
		return fmt.Errorf("%w %s", err, out)
	}
	return nil
}

// signal sends a signal to the first process from outside the container.
func (c *container) signal(s syscall.Signal) {
	_ = syscall.Kill(c.PID, s)
	c.wake()
}

// wake resumes the nsenter processes of the container. nsenter pauses when its child is paused, and a container cannot end before nsenter has waited
// for the child.
func (c *container) wake() {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, p := range processes {
		if line, _ := os.ReadFile(p + "/cmdline"); strings.HasPrefix(string(line), fmt.Sprintf("nsenter\x00--target\x00%d\x00", c.PID)) {
			pid, _ := strconv.Atoi(filepath.Base(p))
			_ = syscall.Kill(pid, syscall.SIGCONT)
		}
	}
}

// freeze pauses or resumes every process of the container.
func (c *container) freeze(s syscall.Signal) {
	space, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/pid", c.PID))
	check(err)
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, p := range processes {
		if other, _ := os.Readlink(p + "/ns/pid"); other == space {
			pid, _ := strconv.Atoi(filepath.Base(p))
			_ = syscall.Kill(pid, s)
		}
	}
	if s == syscall.SIGCONT {
		c.wake()
	}
}

// end sends SIGTERM to the container, and kills it after grace.
func (c *container) end(grace time.Duration) {
	c.signal(syscall.SIGTERM)
	c.await(grace)
	if c.Status == "running" {
		c.signal(syscall.SIGKILL)
		c.await(time.Minute)
	}
}

// await waits until this run of the container has ended.
func (c *container) await(limit time.Duration) {
	pid := c.PID
	for deadline := time.Now().Add(limit); c.PID == pid && time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		c.change(func(*container) {})
	}
}

// enter replaces this process with a command in the container.
func (c *container) enter(words []string) {
	path, err := exec.LookPath("nsenter")
	check(err)
	args := []string{"nsenter", "--target", strconv.Itoa(c.PID), "--pid", "--mount"}
	if os.Getuid() != 0 {
		args = append(args, "--user", "--preserve-credentials")
	}
	check(syscall.Exec(path, append(append(args, "--"), words...), os.Environ()))
}

// printLog prints the last lines of a log since a time. With follow, it then prints new lines until the container ends.
func (c *container) printLog(tail int, since time.Time, follow, stamps bool) {
	f, err := os.Open(filepath.Join(c.folder(), "log"))
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	check(err)
	for last := !follow; ; {
		text, err := io.ReadAll(f)
		check(err)
		lines := slices.DeleteFunc(strings.SplitAfter(string(text), "\n"), func(line string) bool {
			at, err := time.Parse(time.RFC3339Nano, strings.SplitN(line, " ", 2)[0])
			return err != nil || at.Before(since)
		})
		if tail >= 0 {
			lines = lines[max(0, len(lines)-tail):]
			tail = -1
		}
		for _, line := range lines {
			if !stamps {
				_, line, _ = strings.Cut(line, " ")
			}
			_, err := io.WriteString(os.Stdout, line)
			check(err)
		}
		if last {
			return
		}
		time.Sleep(50 * time.Millisecond)
		c.change(func(*container) {})
		_, gone := os.Stat(c.folder())
		last = c.Status != "running" || gone != nil
	}
}
