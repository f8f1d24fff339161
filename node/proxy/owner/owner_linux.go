//go:build !portable

package owner

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"iter"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"kdrill/internal/sockdiag"
)

// Finder finds the processes that own sockets.
type Finder struct {
	search sync.Mutex // held during a search; taken before mu
	recent []int      // the processes that searches found last, the latest first

	mu    sync.Mutex
	known map[string]int // process ids by the inode of a socket, 0 for unknown ones
}

// Peer returns the process at the other end of a connection, if that end is on this machine.
func (f *Finder) Peer(conn net.Conn) Process {
	here, there := address(conn.LocalAddr()), address(conn.RemoteAddr())
	inode, err := inodeOf(there, here)
	if err != nil { // the kernel does not answer such questions, for example in a sandbox
		for _, s := range sockets() {
			if s.local == there && s.remote == here {
				inode = s.inode
			}
		}
	}
	if inode == "" {
		return Process{}
	}
	return f.owners(inode)[inode]
}

// Clients returns the processes with a connection to one of some servers. It omits the processes of these servers, and
// the ones of this program.
func (f *Finder) Clients(servers []netip.AddrPort) (all []Process) {
	var clients, listeners []string
	for _, s := range sockets() {
		switch {
		case s.state == established && slices.Contains(servers, s.remote):
			clients = append(clients, s.inode)
		case s.state == listening && slices.ContainsFunc(servers, func(at netip.AddrPort) bool {
			return at == s.local || s.local.Addr().IsUnspecified() && at.Port() == s.local.Port()
		}):
			listeners = append(listeners, s.inode)
		}
	}
	if len(clients) == 0 {
		return nil
	}
	owners := f.owners(append(clients, listeners...)...)
	omitted := map[int]bool{0: true}
	for _, inode := range listeners {
		omitted[owners[inode].PID] = true
	}
	for _, inode := range clients {
		if p := owners[inode]; !omitted[p.PID] {
			omitted[p.PID] = true
			if !ours(p) {
				all = append(all, p)
			}
		}
	}
	slices.SortFunc(all, func(a, b Process) int { return cmp.Compare(a.PID, b.PID) })
	return all
}

// ours reports whether a process runs this program, which may have been copied.
func ours(p Process) bool {
	self, _ := os.Executable()
	program, err := os.Readlink("/proc/" + strconv.Itoa(p.PID) + "/exe")
	return p.Name == "kdrill" || err == nil && program == self
}

// mostKnown limits the number of sockets that are remembered, and mostRecent the number of processes.
const mostKnown, mostRecent = 100_000, 64

// owners returns the processes that have some sockets.
//
// A client of the proxy waits for the result, and many connect at once after a fault. So searches take turns, and each remembers all sockets of the
// processes that were found.
func (f *Finder) owners(inodes ...string) map[string]Process {
	pids, missing := f.lookUp(inodes)
	if len(missing) > 0 {
		f.search.Lock()
		if pids, missing = f.lookUp(inodes); len(missing) > 0 {
			f.find(missing, pids)
		}
		f.search.Unlock()
	}
	found, names := map[string]Process{}, map[int]string{}
	for inode, pid := range pids {
		if _, named := names[pid]; !named && pid != 0 {
			names[pid] = nameOf(commandOf(pid))
		}
		found[inode] = Process{pid, names[pid]}
	}
	return found
}

// lookUp returns the processes of the known sockets, and the other sockets.
func (f *Finder) lookUp(inodes []string) (pids map[string]int, missing map[string]bool) {
	pids, missing = map[string]int{}, map[string]bool{}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, inode := range inodes {
		if pid, known := f.known[inode]; known {
			pids[inode] = pid
		} else {
			missing[inode] = true
		}
	}
	return pids, missing
}

// find searches for sockets, and adds their processes to pids. The caller holds search.
func (f *Finder) find(missing map[string]bool, pids map[string]int) {
	for pid := range processes(slices.Clone(f.recent)) {
		sockets := socketsOf(pid)
		if !slices.Contains(f.recent, pid) && !slices.ContainsFunc(sockets, func(inode string) bool { return missing[inode] }) {
			continue
		}
		sockets = withoutInherited(pid, sockets)
		f.remember(pid, slices.Values(sockets))
		for _, inode := range sockets {
			if missing[inode] {
				pids[inode] = pid
				delete(missing, inode)
				others := slices.DeleteFunc(f.recent, func(other int) bool { return other == pid })
				f.recent = append([]int{pid}, others[:min(len(others), mostRecent-1)]...)
			}
		}
		if len(missing) == 0 {
			return
		}
	}
	f.remember(0, maps.Keys(missing))
}

func (f *Finder) remember(pid int, inodes iter.Seq[string]) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.known == nil || len(f.known) > mostKnown {
		f.known = map[string]int{}
	}
	for inode := range inodes {
		f.known[inode] = pid
	}
}

// processes returns all processes: some first, because they probably open more sockets, and then the newest ones.
func processes(first []int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for _, pid := range first {
			if !yield(pid) {
				return
			}
		}
		var others []int
		entries, _ := os.ReadDir("/proc")
		for _, e := range entries {
			if pid, err := strconv.Atoi(e.Name()); err == nil && !slices.Contains(first, pid) {
				others = append(others, pid)
			}
		}
		slices.Sort(others)
		for _, pid := range slices.Backward(others) {
			if !yield(pid) {
				return
			}
		}
	}
}

// socketsOf returns the inodes of the sockets that a process has open.
func socketsOf(pid int) (inodes []string) {
	folder := "/proc/" + strconv.Itoa(pid) + "/fd/"
	files, _ := os.ReadDir(folder) // a process of another user has none
	for _, file := range files {
		to, _ := os.Readlink(folder + file.Name())
		if inode, is := strings.CutPrefix(to, "socket:["); is {
			inodes = append(inodes, strings.TrimSuffix(inode, "]"))
		}
	}
	return inodes
}

// withoutInherited removes the sockets that a process shares with its parent. A child has all of them while it starts.
func withoutInherited(pid int, sockets []string) []string {
	parent := parentOf(pid)
	if parent == 0 && !Runs(pid) { // it ended after its sockets were read, so any of them may be inherited
		return nil
	}
	inherited := socketsOf(parent)
	slices.Sort(inherited)
	return slices.DeleteFunc(sockets, func(inode string) bool {
		_, found := slices.BinarySearch(inherited, inode)
		return found
	})
}

// parentOf returns the id of the parent of a process, 0 if it is unknown.
func parentOf(pid int) int {
	status, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/status")
	_, rest, _ := strings.Cut(string(status), "\nPPid:")
	line, _, _ := strings.Cut(rest, "\n")
	parent, _ := strconv.Atoi(strings.TrimSpace(line))
	return parent
}

func commandOf(pid int) []string {
	line, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/cmdline")
	return strings.Split(strings.TrimRight(string(line), "\x00"), "\x00")
}

// socket is a line of /proc/net/tcp: "sl: local remote state queues timer retransmits uid timeout inode …".
type socket struct {
	local, remote netip.AddrPort
	state, inode  string
}

// The states of sockets.
const (
	established = "01"
	listening   = "0A"
)

// sockets returns the sockets of this user.
func sockets() (all []socket) {
	self := strconv.Itoa(os.Geteuid())
	for _, file := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		table, _ := os.ReadFile(file)
		for line := range strings.Lines(string(table)) {
			f := strings.Fields(line)
			if len(f) < 10 || f[9] == "0" || f[7] != self && self != "0" { // only root sees the files of other users
				continue
			}
			all = append(all, socket{parse(f[1]), parse(f[2]), f[3], f[9]})
		}
	}
	return all
}

// parse reads an address as the kernel prints it: numbers of four bytes in the byte order of this computer, then the port.
func parse(text string) netip.AddrPort {
	host, number, _ := strings.Cut(text, ":")
	ip, err := hex.DecodeString(host)
	port, _ := strconv.ParseUint(number, 16, 16)
	if err != nil || len(ip)%4 != 0 {
		return netip.AddrPort{}
	}
	for i := 0; i < len(ip); i += 4 {
		binary.NativeEndian.PutUint32(ip[i:], binary.BigEndian.Uint32(ip[i:]))
	}
	addr, _ := netip.AddrFromSlice(ip)
	return netip.AddrPortFrom(addr.Unmap(), uint16(port))
}

func address(a net.Addr) netip.AddrPort {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return netip.AddrPort{}
	}
	at := tcp.AddrPort()
	return netip.AddrPortFrom(at.Addr().Unmap().WithZone(""), at.Port())
}

// inodeOf returns the inode of the socket between two addresses, empty if this user has none. The kernel finds it at once, while its list of all
// sockets takes milliseconds.
func inodeOf(local, remote netip.AddrPort) (string, error) {
	s, err := sockdiag.LookUp(local, remote)
	if err != nil && !errors.Is(err, syscall.ENOENT) {
		return "", err
	}
	if self := os.Geteuid(); s.Inode == 0 || s.To != remote.Port() || self != 0 && int(s.UID) != self { // only root sees the files of other users
		return "", nil
	}
	return strconv.FormatUint(uint64(s.Inode), 10), nil
}
