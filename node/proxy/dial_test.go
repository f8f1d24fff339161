package proxy

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/parallel"
	"kdrill/node/kafka/wire"
)

// paused returns the port of a broker that accepts connections and never responds.
func paused(t *testing.T) net.Listener {
	t.Helper()
	l, err := listenTCP("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// greets sends one request on one connection, and expects the response.
func greets(t *testing.T, address string) {
	t.Helper()
	c, err := (wire.Dialer{}).Dial(t.Context(), address, "billing")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Request(t.Context(), kmsg.NewPtrApiVersionsRequest()); err != nil {
		t.Fatal(err)
	}
}

func TestEntryReachesABrokerThatResponds(t *testing.T) {
	parallel.InShortRun(t)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	serving, silent, dead := cluster.ListenAddrs()[0], paused(t).Addr().String(), fmt.Sprint("127.0.0.1:", freeport.One(t))
	t.Run("among the bootstrap servers", func(t *testing.T) {
		p, _ := begin(t, t.TempDir(), freeport.One(t), silent, dead, serving)
		for range 5 { // their order is random
			greets(t, p.entry.address())
		}
	})
	t.Run("known from metadata", func(t *testing.T) {
		p, _ := begin(t, t.TempDir(), freeport.One(t), silent, dead)
		p.gateTo(4, serving, 0)
		greets(t, p.entry.address())
	})
	t.Run("added to the settings", func(t *testing.T) {
		folder := t.TempDir()
		p, _ := begin(t, folder, freeport.One(t), dead)
		if err := os.WriteFile(filepath.Join(folder, "proxy.properties"), []byte("bootstrap.servers="+dead+","+serving), 0o600); err != nil {
			t.Fatal(err)
		}
		greets(t, p.entry.address())
	})
}

func TestPortsAcceptIPv6(t *testing.T) {
	l, err := net.Listen("tcp", "[::1]:0")
	if err != nil {
		t.Skip("this computer has no IPv6: ", err)
	}
	l.Close()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	p, _ := begin(t, t.TempDir(), freeport.One(t), cluster.ListenAddrs()...)
	for _, g := range []*gate{p.entry, p.gateTo(0, cluster.ListenAddrs()[0], 0)} {
		greets(t, net.JoinHostPort("::1", strconv.Itoa(g.port)))
	}
}
