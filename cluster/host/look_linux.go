//go:build !portable

package host

import (
	"context"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// PollEvery is how often the supervisor checks its processes. Each check reads a few small files.
const PollEvery = 200 * time.Millisecond

// WatchChildren returns a channel that signals when a child process halts, continues or exits, until ctx ends.
func WatchChildren(ctx context.Context) <-chan os.Signal {
	changed := make(chan os.Signal, 1)
	signal.Notify(changed, syscall.SIGCHLD)
	context.AfterFunc(ctx, func() { signal.Stop(changed) })
	return changed
}

var bootID = sync.OnceValue(func() string {
	id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
	return strings.TrimSpace(string(id))
})

// Look returns the state of the processes that are running, by pid.
func Look(pids ...int) map[int]Vital {
	found := make(map[int]Vital, len(pids))
	for _, pid := range pids {
		stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
		if err != nil {
			continue
		}
		if v, ok := parseStat(string(stat), bootID(), int64(os.Getpagesize())); ok {
			found[pid] = v
		}
	}
	return found
}

// FindMarked returns the marked processes of the cluster in dir.
func FindMarked(dir string) (found []Marked, err error) {
	entries, err := os.ReadDir("/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		info, err := e.Info()
		if err != nil || info.Sys().(*syscall.Stat_t).Uid != uint32(os.Getuid()) {
			continue
		}
		environment, _ := os.ReadFile("/proc/" + e.Name() + "/environ")
		for variable := range strings.SplitSeq(string(environment), "\x00") {
			if name, ok := marks(variable, dir); ok {
				if v, lives := Look(pid)[pid]; lives && v.meant(name) {
					found = append(found, Marked{Process{PID: pid, Identity: v.Identity}, name})
				}
			}
		}
	}
	return found, err
}

// CommandLine returns the command line of a process.
func CommandLine(pid int) string {
	line, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/cmdline")
	return strings.ReplaceAll(string(line), "\x00", " ")
}

// allProcesses returns the running processes of this machine.
func allProcesses() (all []kin) {
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		stat, _ := os.ReadFile("/proc/" + e.Name() + "/stat")
		_, rest, _ := cutLast(string(stat), ") ")
		if k, ok := parseKin(pid, rest); ok {
			all = append(all, k)
		}
	}
	return all
}
