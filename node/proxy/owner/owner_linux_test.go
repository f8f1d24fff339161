//go:build !portable

package owner

import (
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestOwners(t *testing.T) {
	for _, listen := range []string{"127.0.0.1:0", "[::1]:0", ":0"} {
		l, err := net.Listen("tcp", listen)
		if err != nil {
			t.Logf("%s: %v", listen, err) // no IPv6
			continue
		}
		defer l.Close()
		_, port, _ := net.SplitHostPort(l.Addr().String())
		host := map[string]string{"127.0.0.1:0": "127.0.0.1", "[::1]:0": "::1", ":0": "127.0.0.1"}[listen]
		client, err := net.Dial("tcp", net.JoinHostPort(host, port))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		conn, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		var f Finder
		if got := f.Peer(conn); got.PID != os.Getpid() || got.Name != filepath.Base(os.Args[0]) {
			t.Errorf("%s: %+v", listen, got)
		}
		if inode, err := inodeOf(address(client.LocalAddr()), address(client.RemoteAddr())); err != nil || inode == "" {
			t.Errorf("%s: socket %q, %v", listen, inode, err)
		}
		// This process is the server, too.
		if got := f.Clients([]netip.AddrPort{address(client.RemoteAddr())}); len(got) > 0 {
			t.Errorf("clients of %s: %+v", listen, got)
		}
	}
}

// A program connects to a server of another process.
func TestClients(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	client := exec.CommandContext(t.Context(), "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/"+port+"; read -u 3; exit 0")
	if err := client.Start(); err != nil {
		t.Skip(err)
	}
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	var f Finder
	for range 2 { // the second time from memory
		if got := f.Clients([]netip.AddrPort{address(l.Addr())}); len(got) != 1 || got[0] != (Process{client.Process.Pid, "bash"}) {
			t.Errorf("%+v, want the process %d", got, client.Process.Pid)
		}
	}
	if got := f.Peer(conn); got.PID != client.Process.Pid {
		t.Errorf("the peer is %+v", got)
	}
	conn.Close()
	_ = client.Wait()
}

// BenchmarkPeer finds the process behind a new connection.
func BenchmarkPeer(b *testing.B) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	var f Finder
	for b.Loop() {
		client, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			b.Fatal(err)
		}
		conn, err := l.Accept()
		if err != nil {
			b.Fatal(err)
		}
		if f.Peer(conn).PID != os.Getpid() {
			b.Error("unknown process")
		}
		client.Close()
		conn.Close()
	}
}

// connection returns the client's socket and the server's end of a new connection within this process.
func connection(t *testing.T) (*os.File, net.Conn) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	accepted, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = accepted.Close() })
	file, err := client.(*net.TCPConn).File()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	return file, accepted
}

// startChild starts a process that inherits sockets, and returns its id and a function that ends it.
func startChild(t *testing.T, sockets ...*os.File) (pid int, end func()) {
	t.Helper()
	child := exec.Command("sleep", "600")
	child.ExtraFiles = sockets
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	return child.Process.Pid, func() { _, _ = child.Process.Kill(), child.Wait() }
}

func TestAnInheritedSocketBelongsToTheParent(t *testing.T) {
	shared, sharedPeer := connection(t)
	handedOver, handedOverPeer := connection(t)
	child, end := startChild(t, shared, handedOver)
	defer end()
	_ = handedOver.Close()

	var knowsChild Finder
	if got := knowsChild.Peer(handedOverPeer); got.PID != child {
		t.Errorf("the socket that only the child has belongs to %+v, want process %d", got, child)
	}
	for name, f := range map[string]*Finder{"first search": {}, "after finding the child": &knowsChild} {
		if got := f.Peer(sharedPeer); got.PID != os.Getpid() {
			t.Errorf("%s: %+v, want process %d", name, got, os.Getpid())
		}
	}
}

func TestAChildThatEndsDuringTheSearchOwnsNothing(t *testing.T) {
	socket, peer := connection(t)
	copies := slices.Repeat([]*os.File{socket}, 400) // so that reading them takes a while
	for round := range 100 {
		_, end := startChild(t, copies...)
		ended := make(chan struct{})
		time.AfterFunc(time.Duration(round)*20*time.Microsecond, func() {
			end()
			close(ended)
		})
		got := new(Finder).Peer(peer)
		<-ended
		if got.PID != os.Getpid() {
			t.Fatalf("round %d: %+v, want process %d", round, got, os.Getpid())
		}
	}
}
