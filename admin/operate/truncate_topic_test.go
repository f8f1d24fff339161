package operate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
	"kdrill/internal/testkit/parallel"
)

// While a topic is truncated its leader may step down, which Kafka's brokers report only once the request has timed out,
// and the next one may know less of what is committed for a moment.
func TestATopicWhoseLeaderChangesIsTruncated(t *testing.T) {
	parallel.InShortRun(t)
	for _, refusal := range []*kerr.Error{kerr.NotLeaderForPartition, kerr.RequestTimedOut, kerr.OffsetOutOfRange, kerr.UnknownTopicOrPartition} {
		t.Run(refusal.Message, func(t *testing.T) {
			f, c := dial(t, kfake.SeedTopics(2, "orders"))
			producer, err := kgo.NewClient(kgo.SeedBrokers(f.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
			if err != nil {
				t.Fatal(err)
			}
			defer producer.Close()
			for partition := range int32(2) {
				if err := producer.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Partition: partition}).FirstErr(); err != nil {
					t.Fatal(err)
				}
			}
			listed, deleted := map[int32]int{}, map[int32][]int64{}
			f.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
				f.KeepControl()
				for _, p := range r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions {
					listed[p.Partition]++
				}
				return nil, nil, false
			})
			f.ControlKey(int16(kmsg.DeleteRecords), func(r kmsg.Request) (kmsg.Response, error, bool) {
				f.KeepControl()
				resp := r.ResponseKind().(*kmsg.DeleteRecordsResponse)
				resp.Topics = []kmsg.DeleteRecordsResponseTopic{{Topic: "orders"}}
				for _, p := range r.(*kmsg.DeleteRecordsRequest).Topics[0].Partitions {
					answer := kmsg.DeleteRecordsResponseTopicPartition{Partition: p.Partition, LowWatermark: p.Offset}
					if deleted[p.Partition] = append(deleted[p.Partition], p.Offset); p.Partition == 1 && len(deleted[1]) == 1 {
						answer.ErrorCode = refusal.Code
					}
					resp.Topics[0].Partitions = append(resp.Topics[0].Partitions, answer)
				}
				return resp, nil, true
			})
			if done, err := carryOut(t.Context(), c, TruncateTopics{Topics: []string{"orders"}}); err != nil {
				t.Fatal(done, err)
			}
			if !slices.Equal(deleted[0], []int64{1}) || !slices.Equal(deleted[1], []int64{1, 1}) {
				t.Errorf("deleted up to %v, want once to 1 in partition 0 and twice to 1 in partition 1", deleted)
			}
			// New records stay, unless the next leader has fewer records than the last one.
			if again := refusal == kerr.OffsetOutOfRange; listed[0] != 1 || (listed[1] == 2) != again {
				t.Errorf("ends were looked up %v times", listed)
			}
		})
	}
}

func TestACompactedTopicIsNotTruncated(t *testing.T) {
	f, c := dial(t, kfake.SeedTopics(1, "orders"))
	f.ControlKey(int16(kmsg.DeleteRecords), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resp := r.ResponseKind().(*kmsg.DeleteRecordsResponse)
		resp.Topics = []kmsg.DeleteRecordsResponseTopic{{Topic: "orders", Partitions: []kmsg.DeleteRecordsResponseTopicPartition{{ErrorCode: kerr.PolicyViolation.Code}}}}
		return resp, nil, true
	})
	_, err := carryOut(t.Context(), c, TruncateTopics{Topics: []string{"orders"}})
	if err == nil || !strings.Contains(err.Error(), "the topic is compacted") || !strings.Contains(err.Error(), "0 partitions emptied") {
		t.Error(err)
	}
}

func TestACompactedTopicIsEmptiedAndGetsItsConfigsBack(t *testing.T) {
	for _, refusal := range []*kerr.Error{kerr.PolicyViolation, kerr.TopicAuthorizationFailed} { // a slow leader, and a failure
		f, c := dial(t)
		own := map[string]string{cleanupPolicy: "compact", retentionMS: "60000"}
		if _, err := carryOut(t.Context(), c, CreateTopic{Topic: "prices", Partitions: 1, ReplicationFactor: 1, Configs: own}); err != nil {
			t.Fatal(err)
		}
		price := Produce{Topic: "prices", Record: records.Record{Key: []byte("k"), Value: []byte("v")}}
		if _, err := carryOut(t.Context(), c, price); err != nil {
			t.Fatal(err)
		}
		var changes []string
		f.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
			if req := r.(*kmsg.IncrementalAlterConfigsRequest); !req.ValidateOnly {
				for _, config := range req.Resources[0].Configs {
					changes = append(changes, config.Name+"="+*cmp.Or(config.Value, new(string)))
				}
			}
			return nil, nil, false
		})
		f.ControlKey(int16(kmsg.DeleteRecords), func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.DeleteRecordsResponse)
			refused := []kmsg.DeleteRecordsResponseTopicPartition{{ErrorCode: refusal.Code}}
			resp.Topics = []kmsg.DeleteRecordsResponseTopic{{Topic: "prices", Partitions: refused}}
			return resp, nil, true
		})

		done, err := carryOut(t.Context(), c, TruncateTopics{Topics: []string{"prices"}})
		if (done == "Topic prices is now empty.") != (refusal == kerr.PolicyViolation) {
			t.Errorf("after %v: %q, %v", refusal, done, err)
		}
		if !slices.Contains(changes, "cleanup.policy=compact,delete") || !slices.Contains(changes, "retention.ms=-1") {
			t.Errorf("the changes are %v", changes)
		}
		if after := ownConfigs(t, c, "prices"); !maps.Equal(after, own) {
			t.Errorf("after %v, the configs are %v", refusal, after)
		}
	}
}

// ownConfigs returns the configs of a topic that a truncation changes.
func ownConfigs(t *testing.T, c *kclient.Client, topic string) map[string]string {
	t.Helper()
	resp, err := c.DescribeConfigs(t.Context(), []string{topic}, slices.Collect(maps.Keys(deletable))...)
	if err != nil {
		t.Fatal(err)
	}

	own := map[string]string{}
	for _, config := range resp.Resources[0].Configs {
		if config.Source == kmsg.ConfigSourceDynamicTopicConfig {
			own[config.Name] = *config.Value
		}
	}
	return own
}

// interruptTruncation empties prices, but cannot restore its configs.
func interruptTruncation(s *scene) {
	s.brokers.ControlKey(int16(kmsg.IncrementalAlterConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		isRestoring := func(c kmsg.IncrementalAlterConfigsRequestResourceConfig) bool { return c.Value == nil }
		if !slices.ContainsFunc(r.(*kmsg.IncrementalAlterConfigsRequest).Resources[0].Configs, isRestoring) {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		resp.Resources = []kmsg.IncrementalAlterConfigsResponseResource{{ErrorCode: kerr.PolicyViolation.Code}}
		return resp, nil, true
	})
	if _, err := s.try(TruncateTopics{Topics: []string{"prices"}}); err == nil {
		s.t.Fatal("the configs were restored")
	}
}

func TestTheNextTruncationRestoresOnlyTheConfigsThatAnInterruptedOneLeft(t *testing.T) {
	parallel.InShortRun(t)
	prices := []string{"prices"}
	original := map[string]string{cleanupPolicy: "compact", retentionMS: "60000"}
	interrupted := run(CreateTopic{Topic: "prices", Partitions: 1, Configs: original}, event(interruptTruncation))
	alike := CreateTopic{Topic: "prices", Partitions: 1, Configs: deletable}
	changed := map[string]string{cleanupPolicy: "compact,delete", retentionMS: "5000", retentionBytes: "-1"}

	for name, c := range map[string]struct {
		before event
		want   map[string]string
	}{
		"kdrill has left them":     {interrupted, original},
		"a user has set the same":  {run(alike), deletable},
		"a user has changed them":  {run(interrupted, AlterConfigs{Topic: "prices", Set: changed}), changed},
		"the topic is another one": {run(interrupted, DeleteTopics{Topics: prices}, alike), deletable},
		"they were restored before": {
			run(interrupted, TruncateTopics{Topics: prices}, AlterConfigs{Topic: "prices", Set: deletable}), deletable,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newScene(t)
			c.before(s)

			restores := maps.Equal(c.want, original)
			if plan := s.plan(TruncateTopics{Topics: prices}); (len(plan.Changes) > 0) != restores {
				t.Errorf("the plan for the empty topic is %+v", plan.Changes)
			}
			run(TruncateTopics{Topics: prices})(s)
			if got := ownConfigs(t, s.client, "prices"); !maps.Equal(got, c.want) {
				t.Errorf("got the configs %v, want %v", got, c.want)
			}
		})
	}
}

func TestOnlyACompactedTopicOfAUserGetsOtherConfigsForItsTruncation(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	run(topicWith("prices", cleanupPolicy, "compact"), topicWith("__state", cleanupPolicy, "compact"), topicWith("__log"))(s)
	for topic, want := range map[string]string{"prices": "Topic prices is compacted", "__state": errCompacted.Error(), "__log": "<nil>"} {
		send(&kgo.Record{Topic: topic, Key: []byte("k")})(s)
		plan, err := s.preview(TruncateTopics{Topics: []string{topic}})
		checkSentence(t, topic, fmt.Sprint(plan.Cost(), err), want)
	}

	answer(s, kmsg.IncrementalAlterConfigs, func(*kmsg.IncrementalAlterConfigsResponse) { t.Error("the configs of __log are changed") })
	run(TruncateTopics{Topics: []string{"__log"}})(s)
}

func TestAnOfflinePartitionIsNotTruncated(t *testing.T) {
	_, err := TruncateTopics{Topics: justOrders}.Plan(snapshotAfter(t, replicated(-1, 3)))
	checkSentence(t, "orders", fmt.Sprint(err), "leader")
}
