//go:build !linux || portable

package host

import (
	"context"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"
)

// PollEvery is how often the supervisor checks its processes. Each check runs ps.
const PollEvery = time.Second

// WatchChildren returns nil on this system, because the exit of ps would cause the next check.
func WatchChildren(context.Context) <-chan os.Signal { return nil }

// psColumns are the columns for [parsePS]. lstart comes last, because it has five words.
const psColumns = "pid=,state=,rss=,time=,lstart="

// Look returns the state of the processes that are running, by pid.
func Look(pids ...int) map[int]Vital {
	if len(pids) == 0 {
		return nil
	}
	list := make([]string, len(pids))
	for i, pid := range pids {
		list[i] = strconv.Itoa(pid)
	}
	ps := exec.Command("ps", "-o", psColumns, "-p", strings.Join(list, ","))
	ps.Env = append(os.Environ(), "LC_ALL=C", "TZ=UTC")
	out, _ := ps.Output() // it fails if one of the processes has ended
	return parsePS(string(out))
}

// FindMarked returns the marked processes of the cluster in dir. ps prints the environment of this user's processes after their command: with -E on
// macOS, with e on other systems.
func FindMarked(dir string) (found []Marked) {
	const columns = "pid=,pgid=,uid=,command="
	out, err := exec.Command("ps", "-axwwE", "-o", columns).Output()
	if err != nil {
		if out, err = exec.Command("ps", "axewwo", columns).Output(); err != nil {
			return nil
		}
	}
	names := map[int]string{}
	for line := range strings.Lines(string(out)) {
		f := strings.Fields(line)
		_, rest, ok := strings.Cut(line, " "+markVariable+"=")
		name, _, here := strings.Cut(strings.TrimSpace(rest)+" ", " of "+dir+" ")
		if !ok || !here || len(f) < 3 || f[2] != strconv.Itoa(os.Getuid()) {
			continue
		}
		pid, _ := strconv.Atoi(f[0])
		if (Vital{leads: f[0] == f[1]}).meant(name) {
			names[pid] = name
		}
	}
	running := Look(slices.Collect(maps.Keys(names))...)
	for _, pid := range slices.Sorted(maps.Keys(running)) {
		found = append(found, Marked{Process{PID: pid, Identity: running[pid].Identity}, names[pid]})
	}
	return found
}

// CommandLine returns the command line of a process.
func CommandLine(pid int) string {
	line, _ := exec.Command("ps", "-ww", "-o", "command=", "-p", strconv.Itoa(pid)).Output()
	return string(line)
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
