package client

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// startOtherCluster returns a cluster that fails the test if it gets more than a question for its id.
func startOtherCluster(t *testing.T, asked func()) *kfake.Cluster {
	t.Helper()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID("live"), kfake.SeedTopics(1, "orders", "copies"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	c.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		m, isMetadata := request.(*kmsg.MetadataRequest)
		switch {
		case isMetadata && len(m.Topics) == 0:
			asked()
		case request.Key() != int16(kmsg.ApiVersions):
			t.Errorf("the other cluster got %s", kmsg.NameForKey(request.Key()))
			asked()
		}
		return nil, nil, false
	})
	return c
}

func TestNoClientUsesAnotherCluster(t *testing.T) {
	t.Parallel()
	const expects, reads = "expected.cluster.id=dev\n", "consume=orders\ngroup.id=g\n"
	for name, settings := range map[string]string{
		"a writer":                  expects + "produce=orders\nprobe=true\n",
		"a reader":                  expects + reads,
		"a copier":                  expects + reads + "to=copies\ntransactional=true\n",
		"a writer with no known id": "expected.cluster.nodes=/nowhere\nproduce=orders\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			log, err := begin(ctx, t, startOtherCluster(t, func() {}), "", settings)
			if err == nil || !strings.Contains(err.Error(), "leads to another cluster (id live instead of") {
				t.Errorf("%v\n%s", err, log)
			}
		})
	}
}

func TestAClientChecksTheClusterBehindAProxy(t *testing.T) {
	t.Parallel()
	own, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.ClusterID("dev"), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(own.Close)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	other := startOtherCluster(t, cancel)
	if log, err := begin(ctx, t, own, "", "expected.cluster.id=dev\nproduce=orders\nproxy="+other.ListenAddrs()[0]); err != nil {
		t.Errorf("%v\n%s", err, log)
	}
}
