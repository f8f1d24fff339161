package server

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/wire"
)

// The quota controller_mutation_rate refuses changes of topics, or lets older clients pause.
func TestMutationQuota(t *testing.T) {
	controller := format(t, 1)[0]
	controller.start()
	address, _ := startBroker(t, controller.address, 1)
	admin := kadm.NewClient(awaitBroker(t, address))
	for _, id := range []string{"new", "old", "direct"} {
		set, err := admin.AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
			Entity: kadm.ClientQuotaEntity{{Type: "client-id", Name: &id}}, Ops: []kadm.AlterClientQuotaOp{{Key: "controller_mutation_rate", Value: 0.1}},
		}})
		if err != nil || set[0].Err != nil {
			t.Fatal(set, err)
		}
	}
	for _, c := range []struct {
		client, address string
		version         int16
		refused         int16 // error code of the second topic
		pauses          bool
	}{
		{"new", address, 7, kerr.ThrottlingQuotaExceeded.Code, true},
		{"old", address, 5, 0, true},
		{"direct", controller.address, 7, kerr.ThrottlingQuotaExceeded.Code, true},
		{"unlimited", address, 7, 0, false},
	} {
		req := kmsg.NewPtrCreateTopicsRequest()
		req.Version = c.version
		for i := range 2 {
			topic := kmsg.NewCreateTopicsRequestTopic()
			topic.Topic, topic.NumPartitions, topic.ReplicationFactor = fmt.Sprint(c.client, i), 5, 1
			req.Topics = append(req.Topics, topic)
		}
		resp := askOnce(t, c.address, c.client, req).(*kmsg.CreateTopicsResponse)
		if first, second := resp.Topics[0].ErrorCode, resp.Topics[1].ErrorCode; first != 0 || second != c.refused || resp.ThrottleMillis > 0 != c.pauses {
			t.Errorf("%s: errors %d and %d, throttled for %d ms", c.client, first, second, resp.ThrottleMillis)
		}
	}
	add := kmsg.NewPtrCreatePartitionsRequest()
	add.Version, add.Topics = 3, []kmsg.CreatePartitionsRequestTopic{{Topic: "new0", Count: 6}}
	if code := askOnce(t, address, "new", add).(*kmsg.CreatePartitionsResponse).Topics[0].ErrorCode; code != kerr.ThrottlingQuotaExceeded.Code {
		t.Errorf("CreatePartitions: error %d", code)
	}
	remove := kmsg.NewPtrDeleteTopicsRequest()
	remove.Version, remove.TopicNames = 5, []string{"new0"}
	if code := askOnce(t, address, "new", remove).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode; code != kerr.ThrottlingQuotaExceeded.Code {
		t.Errorf("DeleteTopics: error %d", code)
	}
}

// askOnce sends a request over a connection of its own, which no throttling delays.
func askOnce(t *testing.T, address, clientID string, req kmsg.Request) kmsg.Response {
	t.Helper()
	conn, err := wire.Dialer{}.Dial(t.Context(), address, clientID)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	resp, err := conn.Request(t.Context(), req)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}
