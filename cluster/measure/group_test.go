package measure

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/kclient"
	"kdrill/internal/testkit/synctest"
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

func TestANewGroupBeginsWhereTheUserAsked(t *testing.T) {
	t.Parallel()
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	connection := &brokers{}
	if connection.Client, err = kgo.NewClient(kgo.SeedBrokers(fake.ListenAddrs()...)); err != nil {
		t.Fatal(err)
	}
	if connection.gated, err = kclient.Dial(t.Context(), kclient.Config{Bootstrap: fake.ListenAddrs(), Deadline: time.Minute}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(connection.Close)
	if err := connection.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); err != nil {
		t.Fatal(err)
	}

	for want, c := range []Client{{Name: "early", fromBeginning: true}, {Name: "late"}} {
		c.Consume = []string{"orders"}
		clients := []Client{{Name: "writer", Produce: c.Consume}, c}
		if err := vacant(t.Context(), connection, clients); err != nil {
			t.Errorf("%s, before its start: %v", c.Name, err)
		}
		if err := begin(t.Context(), connection, clients, mark{value: newMarkValue()}); err != nil {
			t.Fatal(err)
		}
		offsets, err := kadm.NewClient(connection.Client).FetchOffsets(t.Context(), c.Joins())
		if got, _ := offsets.Lookup("orders", 0); err != nil || got.At != int64(want) {
			t.Errorf("%s begins at %d, want %d: %v", c.Name, got.At, want, err)
		}
		if _, isTaken := errors.AsType[groupExistsError](vacant(t.Context(), connection, clients)); !isTaken {
			t.Errorf("%s is still vacant", c.Name)
		}
	}
}
