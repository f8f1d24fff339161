package operate

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/inspect"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/records"
	"kdrill/admin/records/recordio"
	"kdrill/admin/security/identity"
	"kdrill/internal/route"
	"kdrill/internal/testkit/link"
	"kdrill/internal/testkit/synctest"
)

const roundTrip = 100 * time.Millisecond

// distantCluster starts brokers on a network in memory. Four groups for each broker have stopped at three records of orders/0.
func distantCluster(t *testing.T, brokers int, hasLogin bool) (*kfake.Cluster, kclient.Config) {
	t.Helper()
	var network kfake.VirtualNetwork
	far := &link.Link{Rate: 1 << 40, Delay: roundTrip / 2}
	ports := make([]int, brokers)
	for i := range ports {
		ports[i] = 9092 + i
	}
	options := []kfake.Opt{kfake.Ports(ports...), kfake.SeedTopics(int32(4*brokers), "orders", "payments")}
	options = append(options, kfake.ListenFn(func(kind, address string) (net.Listener, error) {
		ln, err := network.Listen(kind, address)
		return far.Before(ln), err
	}))
	cfg := kclient.Config{Identity: &identity.Pin{}}
	cfg.Route = route.Over(func(ctx context.Context, address string) (net.Conn, error) {
		time.Sleep(time.Nanosecond) // of the virtual clock: a client measures no round trip that begins at its time 0
		return network.DialContext(ctx, "tcp", address)
	})
	if hasLogin {
		options = append(options, kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-256", "ann", "secret"))
		cfg.Properties = filepath.Join(t.TempDir(), "client.properties")
		const settings = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.username=ann\nsasl.password=secret\n"
		if err := os.WriteFile(cfg.Properties, []byte(settings), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	fake, err := kfake.NewCluster(options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	cfg.Bootstrap = fake.ListenAddrs()[:1]
	countRoundTrips(t, cfg, func(ctx context.Context, c *kclient.Client) (err error) {
		for i := 0; i < 3 && err == nil; i++ {
			value := make([]byte, 8<<10) // a probe gets only one
			_, _ = rand.Read(value)      // never fails
			_, err = carryOut(ctx, c, Produce{Topic: "orders", Partition: new(int32), Record: records.Record{Value: value}})
		}
		for i := 0; i < 4*brokers && err == nil; i++ {
			commit := &kmsg.OffsetCommitRequest{Group: fmt.Sprint("billing-", i), Generation: -1}
			first := []kmsg.OffsetCommitRequestTopicPartition{{Offset: int64(i % 3), LeaderEpoch: -1}}
			commit.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: first}}
			_, err = c.AtGroup(ctx, commit.Group, commit)
		}
		return err
	})
	return fake, cfg
}

// countRoundTrips runs the work of a command, from its first connection to its result.
func countRoundTrips(t *testing.T, cfg kclient.Config, work func(context.Context, *kclient.Client) error, topics ...string) int {
	t.Helper()
	cfg.Topics = topics
	begun := time.Now()
	c, err := kclient.Dial(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := work(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return int(time.Since(begun).Round(roundTrip) / roundTrip)
}

func reading(interest interests.Interest) func(context.Context, *kclient.Client) error {
	return func(ctx context.Context, c *kclient.Client) error {
		s, err := observe.Once(ctx, c, interest)
		if err == nil && interest.Groups && len(s.Groups) != 4*len(s.Brokers) {
			return fmt.Errorf("%d groups on %d brokers", len(s.Groups), len(s.Brokers))
		}
		return err
	}
}

func doing(o Operation) func(context.Context, *kclient.Client) error {
	return func(ctx context.Context, c *kclient.Client) error {
		_, err := carryOut(ctx, c, o)
		return err
	}
}

func tailing(ctx context.Context, c *kclient.Client) error {
	tail, err := recordio.Tail(c, records.Spec{Topic: "orders", Start: records.Start{Kind: records.StartLast, Last: 10}})
	if err != nil {
		return err
	}
	return tail.Each(ctx, func(records.Record) error { return nil })
}

func listingProducers(ctx context.Context, c *kclient.Client) error {
	_, err := inspect.Producers{Topic: "orders"}.Read(ctx, c)
	return err
}

func listingBrokers(ctx context.Context, c *kclient.Client) error {
	_, err := inspect.Brokers{}.Read(ctx, c)
	return err
}

func checkingGroups(ctx context.Context, c *kclient.Client) error {
	m, err := c.RecentBrokers(ctx)
	if err != nil {
		return err
	}
	var o DeleteGroups
	for i := range 4 * len(m.Brokers) {
		o.Groups = append(o.Groups, fmt.Sprint("billing-", i))
	}
	ConnectAhead(c, o)
	return Permitted(ctx, c, o)
}

// SCRAM adds three round trips to a connection. A command waits for two connections in a row: to its first broker, and to all others.
func TestWorkOnADistantClusterTakesFewRoundTrips(t *testing.T) {
	const twoLogins = 6
	orders := []string{"orders"}
	oneTopic := interests.Interest{Only: orders, Offsets: orders, LogDirs: true, Configs: "orders", EachBroker: true}
	works := []struct {
		name   string
		trips  int
		work   func(context.Context, *kclient.Client) error
		topics []string // that the command names
	}{
		{"names of topics", 6, reading(interests.Interest{NamesOnly: true}), nil},
		{"names of groups", 7, reading(interests.Interest{Groups: true, NamesOnly: true}), nil},
		{"a group that no broker lists", 8, reading(interests.Interest{Group: "new"}), nil},
		{"brokers", 7, listingBrokers, nil},
		{"topics with figures", 7, reading(interests.Interest{AllOffsets: true, LogDirs: true}), nil},
		{"one topic", 6, reading(oneTopic), orders},
		{"groups with lag", 8, reading(interests.Interest{Groups: true}), nil},
		{"groups with their readers", 9, reading(interests.Interest{Groups: true, Readers: true}), nil},
		{"the permission to delete all groups", 7, checkingGroups, nil},
		{"producers", 7, listingProducers, nil},
		{"the last records", 7, tailing, orders},
		{"one record", 7, doing(Produce{Topic: "orders", Record: records.Record{Value: []byte("sent")}}), orders},
		{"a new topic", 9, doing(CreateTopic{Topic: "refunds"}), nil},
	}
	for _, cluster := range []struct{ brokers, logins int }{{3, 0}, {12, 0}, {3, twoLogins}} {
		t.Run(fmt.Sprint(cluster), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				_, cfg := distantCluster(t, cluster.brokers, cluster.logins > 0)
				for _, w := range works {
					if got := countRoundTrips(t, cfg, w.work, w.topics...); got > w.trips+cluster.logins {
						t.Errorf("%s: %d round trips, want %d", w.name, got, w.trips+cluster.logins)
					}
				}
			})
		})
	}
}

// offerQuorum makes the brokers look like those of KRaft.
func offerQuorum(t *testing.T, fake *kfake.Cluster, cfg kclient.Config) {
	t.Helper()
	var offered *kmsg.ApiVersionsResponse
	countRoundTrips(t, cfg, func(ctx context.Context, c *kclient.Client) (err error) {
		offered, err = c.Offered(ctx)
		return err
	})
	offered.ApiKeys = append(offered.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: int16(kmsg.DescribeQuorum)})
	fake.ControlKey(int16(kmsg.ApiVersions), func(req kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		return offered, nil, req.GetVersion() == offered.Version
	})
}

func TestATopicIsCreatedOverTheFirstConnectionUnlessItsBrokerIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, cfg := distantCluster(t, 3, false)
		offerQuorum(t, fake, cfg)
		const cutOff, controller = 0, 2 // kfake forwards nothing
		fake.ControlKey(int16(kmsg.CreateTopics), func(req kmsg.Request) (kmsg.Response, error, bool) {
			fake.KeepControl()
			if fake.CurrentNode() == cutOff && !req.(*kmsg.CreateTopicsRequest).ValidateOnly {
				t.Error("a broker that forwards nothing got the change")
			}
			return nil, nil, fake.CurrentNode() == cutOff
		})

		cfg.Bootstrap = []string{fake.ListenAddrs()[controller]}
		if got := countRoundTrips(t, cfg, doing(CreateTopic{Topic: "refunds"})); got > 6 {
			t.Errorf("%d round trips, want 6", got)
		}
		cfg.Bootstrap = []string{fake.ListenAddrs()[cutOff]}
		countRoundTrips(t, cfg, doing(CreateTopic{Topic: "returns"}))
		time.Sleep(time.Second) // of the virtual clock: a ping outlasts its client
	})
}

// kfake has no topic for the offsets, and its own rule for coordinators. With one broker, a topic of that name will do.
func TestThePastOfGroupsTakesFewRoundTrips(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, cfg := distantCluster(t, 1, false)
		countRoundTrips(t, cfg, doing(CreateTopic{Topic: admin.OffsetsTopic, Partitions: 1}))
		countRoundTrips(t, cfg, doing(Produce{Topic: admin.OffsetsTopic, Record: records.Record{Value: []byte("of no group")}}))
		hasLog := func(s *admin.Snapshot, err error) error {
			if err != nil {
				return err
			}
			if g, exists := s.Group("billing-0"); !exists || g.Lag != 3 || !g.HasLog() {
				return fmt.Errorf("want billing-0 with lag 3 and its log, got %+v", g)
			}
			return nil
		}
		for _, w := range []struct {
			name  string
			trips int
			work  func(context.Context, *kclient.Client) error
		}{
			{"all groups", 9, func(ctx context.Context, c *kclient.Client) error {
				return hasLog(observe.Once(ctx, c, interests.Interest{Groups: true, Readers: true}))
			}},
			{"one group with findings", 11, func(ctx context.Context, c *kclient.Client) error {
				return hasLog(observe.Examine(ctx, c, interests.Interest{Group: "billing-0"}, nil))
			}},
		} {
			if got := countRoundTrips(t, cfg, w.work); got > w.trips {
				t.Errorf("%s: %d round trips, want %d", w.name, got, w.trips)
			}
		}
	})
}

// Readers match a note with a commit by their times, also if the reset of all groups takes long.
func TestEachResetOfManyGroupsHasANoteOfItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, cfg := distantCluster(t, 12, false)
		var mu sync.Mutex
		committedAt := map[string]time.Time{}
		fake.ControlKey(int16(kmsg.OffsetCommit), func(req kmsg.Request) (kmsg.Response, error, bool) {
			mu.Lock()
			defer mu.Unlock()
			committedAt[req.(*kmsg.OffsetCommitRequest).Group] = time.Now()
			return nil, nil, false
		})
		o := ResetOffsets{To: Target{Option: ToEarliest}}
		for i := range 48 {
			o.Groups = append(o.Groups, fmt.Sprint("billing-", i))
		}
		countRoundTrips(t, cfg, func(ctx context.Context, c *kclient.Client) error {
			_, err := carryOut(ctx, c, o)
			mu.Lock()
			defer mu.Unlock()
			writes := map[time.Time]bool{}
			for _, group := range o.Groups {
				notes, at := c.ResetTimes(group), committedAt[group]
				isRecent := func(note time.Time) bool { return note.Before(at) && at.Sub(note) < 3*time.Second }
				if isChanged := !at.IsZero(); isChanged != (len(notes) > 0) || isChanged != slices.ContainsFunc(notes, isRecent) {
					t.Errorf("%s: commit at %v, notes at %v", group, at, notes)
				}
				for _, note := range notes {
					writes[note] = true
				}
			}
			if len(committedAt) != 32 || len(writes) >= len(committedAt) {
				t.Errorf("%d writes for %d resets, want fewer for 32", len(writes), len(committedAt))
			}
			return err
		})
	})
}
