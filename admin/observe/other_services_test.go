package observe

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/findings"
	"kdrill/admin/health"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/kclient/listoffsets"
	"kdrill/admin/listing"
)

// configsOfOrders returns the configs of the topic orders from names and values.
func configsOfOrders(pairs ...string) kmsg.DescribeConfigsResponseResource {
	r := kmsg.DescribeConfigsResponseResource{ResourceName: "orders", ResourceType: kmsg.ConfigResourceTypeTopic}
	for i := 0; i < len(pairs); i += 2 {
		r.Configs = append(r.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: pairs[i], Value: &pairs[i+1]})
	}
	return r
}

func TestApachesRulesOnlyJudgeApachesReplication(t *testing.T) {
	const placement, oneObserver = "confluent.placement.constraints", `{"replicas":[{"count":1},{"count":1}],"observers":[{"count":1}]}`
	type ids = []int32
	for name, tt := range map[string]struct {
		cluster, config, value string
		replicas, isr          ids // brokers 1 to 3 run
		want                   string
	}{
		"another config comes first": {"c", "segment.ms", "9", ids{1, 2, 3}, ids{1, 2, 3}, "healthy []"},
		"an observer":                {"c", placement, oneObserver, ids{1, 2, 3}, ids{1, 2}, "healthy []"},
		"a follower beside it lags":  {"c", placement, oneObserver, ids{1, 2, 3}, ids{1}, "degraded [2] down:broker-2"},
		"it was not added yet":       {"c", placement, oneObserver, ids{1, 2}, ids{1}, "degraded [2] down:broker-2"},
		"invalid constraints":        {"c", placement, `{"observers":[{"count":-1}]}`, ids{1, 2}, ids{1}, "degraded [2] down:broker-2"},
		"diskless":                   {"c", "diskless.enable", "true", ids{1}, ids{1}, "unknown []"},
		"not diskless":               {"c", "diskless.enable", "false", ids{1}, ids{1}, "healthy [] fragile:orders"},
		"all of a Raft group":        {"redpanda.x", "", "", ids{1, 2, 3}, ids{1, 2, 3}, "unknown []"},
		"its majority":               {"redpanda.x", "", "", ids{1, 2, 7}, ids{1, 2, 7}, "degraded [] down:broker-7"},
		"its minority":               {"redpanda.x", "", "", ids{1, 7, 8}, ids{1, 7, 8}, "broken [] down:broker-7 down:broker-8"},
	} {
		now := time.Now()
		w := newWorld(kclient.Config{Mode: admin.ModeKRaft})
		partitions := []kmsg.MetadataResponseTopicPartition{{Leader: 1, Replicas: tt.replicas, ISR: tt.isr}}
		w.applyMetadata(&kmsg.MetadataResponse{
			ClusterID: &tt.cluster, Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1}, {NodeID: 2}, {NodeID: 3}},
			Topics: []kmsg.MetadataResponseTopic{{Topic: new("orders"), Partitions: partitions}},
		}, now)
		for _, id := range w.registeredIDs() {
			w.Broker(id).Answered = now
		}
		w.applyNamedConfigs(new(configsOfOrders(tt.config, tt.value, minISRs, "1")))
		s := w.snapshot(now)
		got := fmt.Sprint(health.Check(s).Level, " ", s.Topics[0].Partitions[0].Out())
		for _, f := range listing.Lines(new(findings.Judge(s, admin.Judgement{}))) {
			got += " " + f.Key()
		}
		if got != tt.want || s.Topics[0].MinISR != 1 {
			t.Errorf("%s: %s with min ISR %d, want %s", name, got, s.Topics[0].MinISR, tt.want)
		}
	}
}

// newIdleGroup returns a broker on which the group billing has not read a record of orders for a minute, and a function that examines it.
func newIdleGroup(t *testing.T) (*fake, func(interests.Interest, *admin.Snapshot) *admin.Snapshot) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	f := newFake(t, 1, kfake.SeedTopics(1, "orders"))
	application, err := kgo.NewClient(kgo.SeedBrokers(f.addrs...), kgo.DefaultProduceTopic("orders"))
	must(err)
	defer application.Close()
	for range 3 {
		must(application.ProduceSync(t.Context(), &kgo.Record{Timestamp: time.Now().Add(-time.Minute)}).FirstErr())
	}
	var offsets kadm.Offsets
	offsets.AddOffset("orders", 0, 1, -1)
	must(kadm.NewClient(application).CommitAllOffsets(t.Context(), "billing", offsets))
	client, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.addrs, Deadline: time.Minute})
	must(err)
	t.Cleanup(client.Close)
	return f, func(interest interests.Interest, before *admin.Snapshot) *admin.Snapshot {
		s, err := Examine(t.Context(), client, interest, before)
		must(err)
		return s
	}
}

func TestRemoteStorageIsReadOnceAndHasNoKnownSize(t *testing.T) {
	f, examine := newIdleGroup(t)
	answering(f, kmsg.NewPtrDescribeConfigsRequest(), func(resp *kmsg.DescribeConfigsResponse) {
		tiered := configsOfOrders("remote.storage.enable", "true", "retention.ms", "604800000", "retention.bytes", "9000000")
		resp.Resources = append(resp.Resources, tiered)
	})
	s := examine(interests.Everything(), nil)
	first := s.Groups[0].Partitions[0]
	if size := s.Topics[0].Totals().Size; size != -1 || !first.DeletedAt.IsZero() || first.Backlog.Newest.IsZero() {
		t.Fatalf("size %d, %+v", size, first)
	}
	f.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		list, isList := r.(*kmsg.ListOffsetsRequest)
		if r.Key() == int16(kmsg.Fetch) || isList && list.Topics[0].Partitions[0].Timestamp == listoffsets.Newest {
			t.Errorf("records were read again: %+v", r)
		}
		return nil, nil, false
	})
	for range 2 {
		s = examine(interests.Everything(), s)
		if row := s.Groups[0].Partitions[0]; row.Backlog != first.Backlog || row.Delay() < time.Minute {
			t.Errorf("%+v, but first %+v", row, first)
		}
	}
}

func TestAFruitlessRemoteReadIsNotRepeated(t *testing.T) {
	f, examine := newIdleGroup(t)
	answering(f, kmsg.NewPtrDescribeConfigsRequest(), func(resp *kmsg.DescribeConfigsResponse) {
		resp.Resources = append(resp.Resources, configsOfOrders("remote.storage.enable", "true"))
	})
	fetches := make(chan struct{}, 100)
	answering(f, kmsg.NewPtrFetchRequest(), func(*kmsg.FetchResponse) { fetches <- struct{}{} })
	examine(interests.Everything(), nil)
	if len(fetches) != 1 {
		t.Errorf("%d fetches, want 1", len(fetches))
	}
}

func TestAGroupThatIsNotListedKeepsItsOffsets(t *testing.T) {
	f, examine := newIdleGroup(t)
	listed := examine(interests.Everything(), nil)
	answering(f, kmsg.NewPtrListGroupsRequest(), func(*kmsg.ListGroupsResponse) {})
	for _, s := range []*admin.Snapshot{examine(interests.Interest{Group: "billing"}, nil), examine(interests.Everything(), listed)} {
		if g, found := s.Group("billing"); !found || g.Lag != 2 || len(s.Vanished) > 0 {
			t.Errorf("groups %+v, vanished %+v", s.Groups, s.Vanished)
		}
	}
	if s := examine(interests.Interest{Group: "biling"}, nil); len(s.Groups) > 0 {
		t.Errorf("a group without offsets: %+v", s.Groups)
	}
}

func TestTheTimestampTypeOfATopicChangesOnlyWithItsConfig(t *testing.T) {
	w := newWorld(kclient.Config{})
	w.Topic("orders")
	for _, step := range []struct {
		config, value string
		hasAppendTime bool
	}{
		{timestampType, "CreateTime", false},
		{timestampType, "LogAppendTime", true},
		{minISRs, "1", true},
		{timestampType, "CreateTime", false},
	} {
		if w.applyNamedConfigs(new(configsOfOrders(step.config, step.value))); w.Topics["orders"].HasAppendTime != step.hasAppendTime {
			t.Fatalf("%+v: got the opposite", step)
		}
	}
}
