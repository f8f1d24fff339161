package kclient

import (
	"context"
	"net"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/security/identity"
)

// replaceCluster ends a cluster with one broker, and starts the cluster "live" on its port. That one must only get handshakes and reads.
func replaceCluster(t *testing.T, old *kfake.Cluster) {
	t.Helper()
	_, number, _ := net.SplitHostPort(old.ListenAddrs()[0])
	port, _ := strconv.Atoi(number)
	old.Close()
	live, err := kfake.NewCluster(kfake.Ports(port), kfake.ClusterID("live"), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(live.Close)
	live.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		if !readOnly(new(kmsg.RequestFormatter).AppendRequest(nil, r, 1)) {
			t.Errorf("the other cluster got %s", kmsg.NameForKey(r.Key()))
		}
		return nil, nil, false
	})
}

func TestNothingChangesAnotherClusterAtTheSameAddress(t *testing.T) {
	for name, change := range map[string]func(ctx context.Context, c *Client, replace func()) error{
		"at the controller": func(ctx context.Context, c *Client, replace func()) error {
			return c.AtController(ctx, func(ctx context.Context, k Controller) error {
				replace() // after the last look at the metadata
				_, err := k.(adminClient).DeleteTopics(ctx, "orders")
				return err
			})
		},
		"at a broker": func(ctx context.Context, c *Client, replace func()) error {
			replace()
			_, err := c.Ask(ctx, c.cfg.Bootstrap[0], &kmsg.DeleteGroupsRequest{Groups: []string{"billing"}})
			return err
		},
		"by a producer": func(ctx context.Context, c *Client, replace func()) error {
			replace()
			opts, err := ClientOptions(c.cfg)
			if err != nil {
				return err
			}
			producer, err := kgo.NewClient(append(opts, kgo.SeedBrokers(c.cfg.Bootstrap...))...)
			if err != nil {
				return err
			}
			defer producer.Close()
			_, err = producer.SeedBrokers()[0].Request(ctx, &kmsg.ProduceRequest{Acks: -1})
			return err
		},
		"in a registry": func(ctx context.Context, c *Client, replace func()) error {
			replace()
			return c.AllowedOutside(ctx)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dev, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID("dev"), kfake.SeedTopics(1, "orders"))
			if err != nil {
				t.Fatal(err)
			}
			c, err := Dial(t.Context(), Config{Bootstrap: dev.ListenAddrs(), Identity: new(identity.Pin), Deadline: commandTimeout})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			err = change(t.Context(), c, func() { replaceCluster(t, dev) })
			if err == nil || !strings.Contains(err.Error(), "id live instead of dev") || strings.Contains(err.Error(), "may have") {
				t.Errorf("got %v", err)
			}
		})
	}
}
