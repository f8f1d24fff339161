//go:build !linux || portable

package host

import (
	"context"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"
)

// PollEvery is how often the supervisor checks its processes. Each check runs ps.
const PollEvery = time.Second

// WatchChildren returns nil on this system, because the exit of ps would cause the next check.
func WatchChildren(context.Context) <-chan os.Signal { return nil }

// Look returns the state of the processes that are running, by pid.
func Look(pids ...int) map[int]Vital { return lookWithPS(pids) }

// FindMarked returns the marked processes of the cluster in dir.
func FindMarked(dir string) ([]Marked, error) { return findWithPS(dir) }

// CommandLine returns the command line of a process.
func CommandLine(pid int) string {
	line, _ := runPS(unicodeLocale(), "-ww", "-o", "command=", "-p", strconv.Itoa(pid))
	return line
}

// allProcesses returns the running processes of this machine.
func allProcesses() (all []kin) {
	ps := exec.Command("ps", "-ax", "-o", "pid=,state=,ppid=,pgid=")
	out, _ := ps.Output()
	for line := range strings.Lines(string(out)) {
		first, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		pid, _ := strconv.Atoi(first)
		if k, ok := parseKin(pid, rest); ok && pid != ps.Process.Pid {
			all = append(all, k)
		}
	}
	return all
}
