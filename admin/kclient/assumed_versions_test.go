package kclient

import (
	"context"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security/identity"
	"kdrill/internal/route"
	"kdrill/internal/testkit/link"
	"kdrill/internal/testkit/synctest"
)

const oneTrip = 100 * time.Millisecond

// dialDistant starts three brokers on a network in memory, where a connection opens at once, and dials the first.
func dialDistant(t *testing.T, cfg Config) (*kfake.Cluster, *Client) {
	t.Helper()
	var network kfake.VirtualNetwork
	far := &link.Link{Rate: 1 << 40, Delay: oneTrip / 2}
	fake, err := kfake.NewCluster(kfake.Ports(9092, 9093, 9094), kfake.ListenFn(func(kind, address string) (net.Listener, error) {
		ln, err := network.Listen(kind, address)
		return far.Before(ln), err
	}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	cfg.Bootstrap, cfg.Identity = fake.ListenAddrs()[:1], new(identity.Pin)
	cfg.Route = route.Over(func(ctx context.Context, address string) (net.Conn, error) {
		return network.DialContext(ctx, "tcp", address)
	})
	c, err := Dial(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return fake, c
}

func TestALaterConnectionDoesNotWaitForTheVersions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		_, c := dialDistant(t, Config{})
		first := time.Since(begun)
		_, err := c.MetadataOf(t.Context(), 1)
		if second := time.Since(begun) - first; err != nil || (first-second).Round(oneTrip) != oneTrip {
			t.Errorf("the first broker took %s, and the second %s: %v", first, second, err)
		}
	})
}

func TestAnOlderBrokerGetsAChangeOnceInItsOwnVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, c := dialDistant(t, Config{})
		older := *c.recentVersions(c.Addr(0))
		older.ApiKeys = slices.Clone(older.ApiKeys)
		for i := range older.ApiKeys {
			if k := &older.ApiKeys[i]; k.ApiKey == int16(kmsg.DeleteGroups) {
				k.MaxVersion = 0
			}
		}
		versions := make(chan int16, 2)
		fake.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			if r.Key() == int16(kmsg.DeleteGroups) {
				versions <- r.GetVersion()
			}
			return &older, nil, r.Key() == int16(kmsg.ApiVersions)
		})
		_, err := c.askWithin(t.Context(), time.Second, c.Addr(1), &kmsg.DeleteGroupsRequest{Groups: []string{"billing"}})
		if err != nil || len(versions) != 1 || <-versions != 0 {
			t.Errorf("the change was not sent once in version 0: %v", err)
		}
	})
}

func TestTheNamesOfTopicsArriveWithTheFirstResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := dialDistant(t, Config{ListsNames: true})
		begun := time.Now()
		_, err := c.Metadata(t.Context())
		if c.Hidden(t.Context()); err != nil || time.Since(begun) > oneTrip/2 {
			t.Errorf("the names and the rights took %s more: %v", time.Since(begun), err)
		}
	})
}

func TestABrokerThatHangsIsWaitedForOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, c := dialDistant(t, Config{Deadline: 4 * time.Second})
		fake.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			if fake.CurrentNode() == 2 {
				return nil, nil, true // no response
			}
			return &kmsg.DescribeACLsResponse{Version: r.GetVersion(), ErrorCode: kerr.SecurityDisabled.Code}, nil,
				r.Key() == int16(kmsg.DescribeACLs)
		})
		if _, err := c.MetadataOf(t.Context(), 2); !TimedOut(err) {
			t.Fatalf("got %v", err)
		}
		begun := time.Now()
		cutOff := c.unregistered(t.Context(), c.cluster.Load(), []int32{0, 1})
		if _, err := c.ACLs(t.Context()); err == nil || len(cutOff) > 0 || time.Since(begun) > time.Second {
			t.Errorf("after %s, %v are cut off, and the ACLs give %v", time.Since(begun), cutOff, err)
		}
	})
}
