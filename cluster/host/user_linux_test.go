//go:build !portable

package host

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/stranger"
)

// A port that another user has named is free; one that a process of this user has named is not.
func TestAnotherUserKeepsNobodyFromAPort(t *testing.T) {
	port := freeport.One(t)
	stranger.Hold(t, "kdrill-port-"+strconv.Itoa(port))
	first, second := NewPorts(), NewPorts()
	defer first.Close()
	defer second.Close()
	if _, err := first.Claim(port); err != nil {
		t.Errorf("named by another user: %v", err)
	}
	other := freeport.One(t)
	if _, err := first.Claim(other); err != nil {
		t.Fatal(err)
	}
	first.unbind(other)
	if _, err := second.Claim(other); err == nil {
		t.Error("a port of this user's other cluster was taken")
	}
}

// The mode of the socket's file keeps others out; where that fails, they still get no answer.
func TestTheSupervisorAnswersNoOtherUser(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "s")
	l, err := net.Listen("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	for _, open := range []string{filepath.Dir(dir), dir, path} {
		if err := os.Chmod(open, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	defer l.Close()
	go func() {
		for {
			conn, err := OwnOnly{l}.Accept()
			if err != nil {
				return
			}
			io.WriteString(conn, "answer")
			conn.Close()
		}
	}()
	own, err := net.Dial("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	for _, c := range []struct {
		who  string
		conn net.Conn
		want string
	}{{"another user", stranger.Dial(t, path), ""}, {"its own user", own, "answer"}} {
		if got, _ := io.ReadAll(c.conn); string(got) != c.want {
			t.Errorf("%s reads %q", c.who, got)
		}
	}
}
