package kclient

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A client that is kept would request metadata regularly, which a controller does not serve.
func TestNoConnectionToAControllerIsKept(t *testing.T) {
	start := func() string {
		cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(cluster.Close)
		return cluster.ListenAddrs()[0]
	}
	broker, controller := start(), start()
	c, err := NewClient(Config{Bootstrap: []string{broker}, Deadline: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for addr, kept := range map[string]bool{broker: true, controller: false} {
		if _, err := c.Ask(t.Context(), addr, kmsg.NewPtrCreateTopicsRequest()); err != nil {
			t.Fatal(err)
		}
		if _, ok := c.conns[connKey{addr, forwarded}]; ok != kept {
			t.Errorf("the connection to %s is kept: %v, want %v", addr, ok, kept)
		}
	}
}
