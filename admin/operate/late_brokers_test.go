package operate

import (
	"errors"
	"net"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
)

// dialTwoBrokers connects to two brokers. answer may replace the response of the one with an id.
func dialTwoBrokers(t *testing.T, timeout time.Duration, answer func(broker int, req kmsg.Request) kmsg.Response) *kclient.Client {
	t.Helper()
	f, err := kfake.NewCluster(kfake.NumBrokers(2))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	f.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		resp := answer(int(f.CurrentNode()), req)
		if m, isMetadata := resp.(*kmsg.MetadataResponse); isMetadata {
			for id, address := range f.ListenAddrs() {
				host, port, _ := net.SplitHostPort(address)
				number, _ := strconv.Atoi(port)
				m.Brokers = append(m.Brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: host, Port: int32(number)})
			}
		}
		return resp, nil, resp != nil
	})

	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.ListenAddrs()[:1], ConfirmTimeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// denyTopic returns the response of a broker that does not know the requested topic yet, or nil for other requests.
func denyTopic(req kmsg.Request) kmsg.Response {
	asked, isMetadata := req.(*kmsg.MetadataRequest)
	if !isMetadata || len(asked.Topics) != 1 {
		return nil
	}
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	resp.Topics = []kmsg.MetadataResponseTopic{{Topic: asked.Topics[0].Topic, ErrorCode: kerr.UnknownTopicOrPartition.Code}}
	return resp
}

func TestANewTopicWaitsForABrokerThatLags(t *testing.T) {
	t.Parallel()
	const denials = 70 // they take longer than spreadTimeout
	var asked atomic.Int32
	c := dialTwoBrokers(t, time.Minute, func(broker int, req kmsg.Request) kmsg.Response {
		if denial := denyTopic(req); broker == 0 && denial != nil && asked.Add(1) <= denials {
			return denial
		}
		return nil
	})

	_, err := carryOut(t.Context(), c, CreateTopic{Topic: "late", Partitions: 1, ReplicationFactor: 1})
	if err != nil || asked.Load() <= denials {
		t.Errorf("got %v after %d requests, want success after the broker has the topic", err, asked.Load())
	}
}

func TestANewTopicIsFoundAlthoughABrokerNeverGetsIt(t *testing.T) {
	t.Parallel()
	c := dialTwoBrokers(t, 3*time.Second, func(broker int, req kmsg.Request) kmsg.Response {
		if broker == 0 {
			return nil
		}
		return denyTopic(req)
	})
	if _, err := carryOut(t.Context(), c, CreateTopic{Topic: "late", Partitions: 1, ReplicationFactor: 1}); err != nil {
		t.Fatal(err)
	}
	if m, err := c.Metadata(t.Context(), "late"); err != nil || led(m) != 1 {
		t.Errorf("got %v, %v, want the topic", m, err)
	}
}

func TestANewTopicThatNoBrokerReportsIsUnconfirmed(t *testing.T) {
	t.Parallel()
	c := dialTwoBrokers(t, time.Millisecond, func(_ int, req kmsg.Request) kmsg.Response { return denyTopic(req) })
	_, err := carryOut(t.Context(), c, CreateTopic{Topic: "late", Partitions: 1, ReplicationFactor: 1})
	if _, isUnfinished := errors.AsType[Unfinished](err); !isUnfinished {
		t.Errorf("got %v, want an unfinished change", err)
	}
}

// withoutSynonym answers as Apache's brokers do, which send no synonym in another unit.
func withoutSynonym(own string) func(int, kmsg.Request) kmsg.Response {
	return func(_ int, req kmsg.Request) kmsg.Response {
		asked, isDescribe := req.(*kmsg.DescribeConfigsRequest)
		if !isDescribe {
			return nil
		}
		resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, r := range asked.Resources {
			config := kmsg.DescribeConfigsResponseResourceConfig{Name: "log.retention.hours", Value: new("168")}
			if r.ResourceType == kmsg.ConfigResourceTypeTopic {
				config.Name, config.Value, config.Source = retentionMS, &own, kmsg.ConfigSourceDynamicTopicConfig
			}
			described := kmsg.DescribeConfigsResponseResource{ResourceType: r.ResourceType, ResourceName: r.ResourceName}
			described.Configs = append(described.Configs, config)
			resp.Resources = append(resp.Resources, described)
		}
		return resp
	}
}

func TestADeletedRetentionIsComparedWithTheBrokersHours(t *testing.T) {
	t.Parallel()
	for own, want := range map[string]int{"3600000": 0, "8640000000": 1} {
		c := dialTwoBrokers(t, 0, withoutSynonym(own))
		if _, err := carryOut(t.Context(), c, CreateTopic{Topic: "purged", Partitions: 1, ReplicationFactor: 1}); err != nil {
			t.Fatal(err)
		}
		record := Produce{Topic: "purged"}
		record.Record.Value = []byte("tea")
		if _, err := carryOut(t.Context(), c, record); err != nil {
			t.Fatal(err)
		}

		deleted := []string{retentionMS}
		one, several := AlterConfigs{Topic: "purged", Unset: deleted}, AlterTopics{Topics: []string{"purged"}, Unset: deleted}
		for _, o := range []Operation{one, several} {
			if plan, err := planNow(t.Context(), c, o); err != nil || len(plan.Harms()) != want {
				t.Errorf("%T from %s ms: got %v, %v, want %d harms", o, own, plan.Harms(), err, want)
			}
		}
	}
}
