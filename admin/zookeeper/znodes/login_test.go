package znodes

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kdrill/admin/security"
	"kdrill/admin/zookeeper/ensemble"
)

// disableDigest forwards requests to a server, and renames the scheme of logins to one that the server refuses. It
// leaves the second login unchanged.
func disableDigest(client, server net.Conn, logins *atomic.Int32) {
	defer server.Close()
	go func() {
		defer client.Close()
		_, _ = io.Copy(client, server)
	}()
	for {
		var size uint32
		if binary.Read(client, binary.BigEndian, &size) != nil {
			return
		}
		request := make([]byte, size)
		if _, err := io.ReadFull(client, request); err != nil {
			return
		}
		renamed := strings.Replace(string(request), "digest", "absent", 1)
		if renamed != string(request) && logins.Add(1) == 2 {
			renamed = string(request)
		}
		_, _ = server.Write(append(binary.BigEndian.AppendUint32(nil, size), renamed...))
	}
}

// This test is not parallel, because Retry applies to the whole process.
func TestARefusedLoginIsNamedAndRepeatedOnlyOnRequest(t *testing.T) {
	address := serve(t)
	dial(t, address) // the server runs
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	var logins atomic.Int32
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			if server, err := net.Dial("tcp", address); err == nil {
				go disableDigest(client, server, &logins)
			}
		}
	}()
	who, _ := ensemble.ParseCredential("digest:carol:s3cret")
	c, err := Open(Config{Connect: listener.Addr().String(), Access: ensemble.Access{Auth: []ensemble.Credential{who}}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if got := fmt.Sprint(c.ready(t.Context())); !strings.HasPrefix(got, "ZooKeeper refuses the login digest:carol:…") {
		t.Fatal(got)
	}
	for { // a request is answered when the library has connected again
		if _, _, err := c.session.Exists("/"); err == nil {
			break
		}
	}
	if logins.Load() != 1 || c.ready(t.Context()) == nil {
		t.Errorf("%d logins, or the anonymous session is used", logins.Load())
	}
	online := c.online
	security.Retry()
	select {
	case <-online:
	case <-time.After(10 * time.Second):
	}
	if err := c.ready(t.Context()); err != nil || logins.Load() != 2 {
		t.Errorf("%d logins after a retry: %v", logins.Load(), err)
	}
}
