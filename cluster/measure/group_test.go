package measure

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A group must not miss records that are written right after the start of the clients.
func TestGroupsBeginWhereTheirTopicsEnd(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "orders", "copies"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	old := &kgo.Record{Topic: "orders", Partition: 1, Value: []byte("old")}
	if err := client.ProduceSync(t.Context(), old, old, old).FirstErr(); err != nil {
		t.Fatal(err)
	}
	clients := []Client{{Name: "writer", Produce: []string{"orders"}}, {Name: "reader", Consume: []string{"orders"}, Group: "billing"}, {Name: "copier", Copy: "orders", To: "copies"}}
	if err := begin(t.Context(), &brokers{Client: client}, clients, mark{}); err != nil {
		t.Fatal(err)
	}
	for _, group := range []string{"billing", "copier"} {
		offsets, err := kadm.NewClient(client).FetchOffsets(t.Context(), group)
		first, _ := offsets.Lookup("orders", 0)
		second, there := offsets.Lookup("orders", 1)
		if err != nil || !there || first.At != 0 || second.At != 3 {
			t.Errorf("%s begins at %d and %d: %v", group, first.At, second.At, err)
		}
	}
}

// A new leader does not know the ends of its partitions yet.
func TestWhatIsTooEarlyIsAskedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, tt := range []struct {
			err  error
			want time.Duration // until it is given up
		}{
			{kerr.OffsetNotAvailable, time.Minute},
			{kerr.UnknownTopicOrPartition, spreading + 100*time.Millisecond},
			{kerr.TopicAuthorizationFailed, 0},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			begun := time.Now()
			if err := settled(ctx, func() error { return tt.err }); err != tt.err || time.Since(begun) != tt.want {
				t.Errorf("%v after %s: %v", tt.err, time.Since(begun), err)
			}
			cancel()
		}
		asked := 0
		err := settled(t.Context(), func() error {
			if asked++; asked < 3 {
				return kerr.OffsetNotAvailable
			}
			return nil
		})
		if err != nil || asked != 3 {
			t.Errorf("asked %d times: %v", asked, err)
		}
	})
}
