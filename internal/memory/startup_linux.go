//go:build !portable

package memory

import (
	"bufio"
	"bytes"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// ForgetStart releases memory that only the start of the process needed: free pages of the heap, and unmodified pages
// of the program, which the system reads again when necessary. A node uses only a small part of this program's code.
// Call ForgetStart when a node starts to serve. It repeats the release later, after the first requests.
func ForgetStart() {
	releaseUnused()
	time.AfterFunc(settleTime, releaseUnused)
}

// settleTime is the time after which the elections, loads and first requests of a new node are over.
const settleTime = 5 * time.Second

func releaseUnused() {
	debug.FreeOSMemory()
	if b, err := os.ReadFile("/proc/self/smaps"); err == nil {
		for _, r := range unchanged(b) {
			syscall.Syscall(syscall.SYS_MADVISE, r.from, r.to-r.from, syscall.MADV_DONTNEED)
		}
	}
}

// region is a range of addresses.
type region struct{ from, to uintptr }

// unchanged returns the read-only regions of files without modified pages, from /proc/<pid>/smaps.
func unchanged(smaps []byte) []region {
	var found []region
	var now region
	for scan := bufio.NewScanner(bytes.NewReader(smaps)); scan.Scan(); {
		line := scan.Bytes()
		if r, ok := header(line); ok {
			now = r
		} else if now.to > 0 && bytes.HasPrefix(line, []byte("Anonymous:")) && bytes.HasSuffix(line, []byte(" 0 kB")) {
			found = append(found, now)
		}
	}
	return found
}

// header parses the first line of a region. It returns an empty region for memory without a file and for writable
// memory.
func header(line []byte) (r region, ok bool) {
	addresses, rest, _ := bytes.Cut(line, []byte(" "))
	from, to, ok := strings.Cut(string(addresses), "-")
	if !ok {
		return region{}, false
	}
	first, err1 := strconv.ParseUint(from, 16, 64)
	last, err2 := strconv.ParseUint(to, 16, 64)
	if err1 != nil || err2 != nil {
		return region{}, false
	}
	fields := bytes.Fields(rest) // mode, offset, device, inode, path, which can contain spaces
	if len(fields) < 5 || fields[4][0] != '/' || fields[0][0] != 'r' || fields[0][1] != '-' {
		return region{}, true
	}
	return region{uintptr(first), uintptr(last)}, true
}
