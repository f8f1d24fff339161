package host

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

func runPS(locale string, args ...string) (string, error) {
	ps := exec.Command("ps", args...)
	ps.Env = append(os.Environ(), "LC_ALL="+locale, "TZ=UTC")
	out, err := ps.Output()
	return string(out), err
}

// unicodeLocale returns a locale in which ps need not escape the letters of a path.
func unicodeLocale() string {
	if runtime.GOOS == "darwin" {
		return "en_US.UTF-8"
	}
	return "C.UTF-8"
}

// lookWithPS is [Look] for systems without /proc. The exit status of ps may only mean that a process has ended, so it is also asked for
// this process: without that line, ps has failed.
func lookWithPS(pids []int) map[int]Vital {
	const columns = "pid=,state=,rss=,time=,lstart=" // lstart comes last, because it has five words
	pids = slices.DeleteFunc(slices.Clone(pids), isGone)
	if len(pids) == 0 {
		return nil
	}
	list := strconv.Itoa(os.Getpid())
	for _, pid := range pids {
		list += "," + strconv.Itoa(pid)
	}

	out, _ := runPS("C", "-o", columns, "-p", list)
	listed := parsePS(out)
	_, works := listed[os.Getpid()]
	found := map[int]Vital{}
	for _, pid := range pids {
		if v, isListed := listed[pid]; isListed {
			found[pid] = v
		} else if !works {
			found[pid] = Vital{IsUnknown: true}
		}
	}
	return found
}

func isGone(pid int) bool { return pid <= 0 || errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

// findWithPS is [FindMarked] for those systems. ps prints the environment of this user's processes after their command: with -E on macOS,
// with e on other systems.
func findWithPS(dir string) (found []Marked, err error) {
	const columns = "pid=,pgid=,uid=,command="
	out, err := runPS(unicodeLocale(), "-axwwE", "-o", columns)
	if err != nil {
		out, err = runPS(unicodeLocale(), "axewwo", columns)
	}
	if err != nil || out == "" {
		return nil, errUnknown
	}

	names := parseMarks(out, dir)
	running := lookWithPS(slices.Collect(maps.Keys(names)))
	for _, pid := range slices.Sorted(maps.Keys(running)) {
		if running[pid].IsUnknown {
			return nil, errUnknown
		}
		found = append(found, Marked{Process{PID: pid, Identity: running[pid].Identity}, names[pid]})
	}
	return found, nil
}

// parseMarks returns the names of this user's marked processes, by pid.
func parseMarks(out, dir string) map[int]string {
	names := map[int]string{}
	for line := range strings.Lines(out) {
		f := strings.Fields(line)
		_, rest, isMarked := strings.Cut(line, " "+markVariable+"=")
		if !isMarked || len(f) < 3 || f[2] != strconv.Itoa(os.Getuid()) {
			continue
		}
		name, folder, _ := strings.Cut(strings.TrimSpace(rest)+" ", " of ")
		isHere := strings.HasPrefix(folder, dir+" ") || strings.HasPrefix(folder, escapeLikeBSD(dir)+" ")
		if pid, _ := strconv.Atoi(f[0]); isHere && (Vital{leads: f[0] == f[1]}).meant(name) {
			names[pid] = name
		}
	}
	return names
}

// escapeLikeBSD writes the bytes above ASCII as vis(3) does with VIS_NOSLASH: ü is M-CM-<.
func escapeLikeBSD(path string) string {
	var escaped []byte
	for _, b := range []byte(path) {
		switch low := b &^ 0x80; {
		case b == low:
			escaped = append(escaped, b)
		case low == ' ':
			escaped = append(escaped, `\240`...)
		case low < ' ':
			escaped = append(escaped, 'M', '^', low+'@')
		default:
			escaped = append(escaped, 'M', '-', low)
		}
	}
	return string(escaped)
}

// parsePS parses the output of ps, with the columns pid, state, rss, time and lstart: "412 S 18220 0:01.25 Fri Nov 20 19:27:56 2026".
func parsePS(out string) map[int]Vital {
	found := map[int]Vital{}
	for line := range strings.Lines(out) {
		f := strings.Fields(line)
		if len(f) < 5 || strings.HasPrefix(f[1], "Z") {
			continue
		}
		pid, err := strconv.Atoi(f[0])
		if err != nil {
			continue
		}
		kib, _ := strconv.ParseInt(f[2], 10, 64)
		found[pid] = Vital{
			Identity: strings.Join(f[4:], " "),
			Halted:   strings.HasPrefix(f[1], "T"),
			RSS:      kib << 10,
			CPU:      parseCPU(f[3]),
		}
	}
	return found
}

// parseCPU parses a time such as 1:02.25, 1:00:02 or 2-01:00:02.
func parseCPU(text string) time.Duration {
	days, clock, ok := strings.Cut(text, "-")
	if !ok {
		days, clock = "0", text
	}
	total, err := strconv.ParseFloat(days, 64)
	if err != nil {
		return 0
	}
	seconds := 0.
	for part := range strings.SplitSeq(clock, ":") {
		n, err := strconv.ParseFloat(part, 64)
		if err != nil {
			return 0
		}
		seconds = seconds*60 + n
	}
	return time.Duration((total*24*3600 + seconds) * float64(time.Second))
}
