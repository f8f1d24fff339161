package records

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

// electingCluster has six records in orders, on a network in memory. Its leader refuses to serve orders/1 for the time of an election.
func electingCluster(t *testing.T, duration time.Duration) []kgo.Opt {
	t.Helper()
	var network kfake.VirtualNetwork
	c, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.Ports(9092, 9093), kfake.ListenFn(network.Listen), kfake.SeedTopics(2, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	for p := range int32(2) {
		if err := c.MoveTopicPartition("orders", p, p); err != nil {
			t.Fatal(err)
		}
	}

	options := []kgo.Opt{kgo.SeedBrokers(c.ListenAddrs()...), kgo.Dialer(network.DialContext)}
	producer, err := kgo.NewClient(append(options, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DefaultProduceTopic("orders"))...)
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	if err := producer.ProduceSync(t.Context(), numbered(0, 6)...).FirstErr(); err != nil {
		t.Fatal(err)
	}

	electedAt := time.Now().Add(duration)
	c.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		if c.CurrentNode() != 1 || time.Now().After(electedAt) {
			return nil, nil, false
		}
		asked := r.(*kmsg.FetchRequest).Topics[0]
		refused := []kmsg.FetchResponseTopicPartition{{Partition: 1, ErrorCode: kerr.NotLeaderForPartition.Code}}
		response := r.ResponseKind().(*kmsg.FetchResponse)
		response.Topics = []kmsg.FetchResponseTopic{{Topic: asked.Topic, TopicID: asked.TopicID, Partitions: refused}}
		return response, nil, true
	})
	return options
}

func TestRecordsWaitForAShortElectionButNotForALongOne(t *testing.T) {
	const late = "some records are not in order of time, because orders/1 could not be read for a while"
	for name, test := range map[string]struct {
		duration      time.Duration
		follows       bool
		want, warning string
	}{
		"short":           {duration: time.Second, want: "0 1 2 3 4 5"},
		"long":            {duration: 10 * time.Second, want: "0 2 4 1 3 5", warning: late},
		"while following": {duration: time.Second, follows: true, want: "0 2 4 1 3 5"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				spec := Spec{Topic: "orders", Start: Start{Kind: StartBeginning}, Follow: test.follows, Max: 6}
				tail := NewTail(spec, electingCluster(t, test.duration)...)
				var warnings []string
				tail.Lost = func(problem string) { warnings = append(warnings, problem) }

				var got []Record
				err := tail.Each(t.Context(), func(r Record) error {
					got = append(got, r)
					return nil
				})
				if err != nil || values(got) != test.want || strings.Join(warnings, "; ") != test.warning {
					t.Errorf("got %q, %q and %v, want %q and %q", values(got), warnings, err, test.want, test.warning)
				}
			})
		})
	}
}
