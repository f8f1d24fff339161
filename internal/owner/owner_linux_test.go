//go:build !portable

package owner

import (
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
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

func TestAnInheritedSocketBelongsToTheParent(t *testing.T) {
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
	defer accepted.Close()
	file, err := client.(*net.TCPConn).File()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	child := exec.Command("sleep", "600")
	child.ExtraFiles = []*os.File{file}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = child.Process.Kill(), child.Wait() }()
	if got := new(Finder).Peer(accepted); got.PID != os.Getpid() {
		t.Errorf("%+v, want process %d", got, os.Getpid())
	}
}
