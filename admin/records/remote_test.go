package records

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient/listoffsets"
)

// failingRemoteStore has the records 0 to 9, and fails to read those before offset 6. It reports that its local log begins at localStart.
func failingRemoteStore(t *testing.T, localStart int64) kgo.Opt {
	t.Helper()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	seeds := kgo.SeedBrokers(c.ListenAddrs()...)
	for i := range 10 {
		send(t, seeds, &kgo.Record{Value: []byte{byte('0' + i)}})
	}
	c.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		asked := r.(*kmsg.FetchRequest).Topics[0]
		response := r.ResponseKind().(*kmsg.FetchResponse)
		failed := []kmsg.FetchResponseTopicPartition{{ErrorCode: kerr.UnknownServerError.Code}}
		response.Topics = []kmsg.FetchResponseTopic{{Topic: asked.Topic, TopicID: asked.TopicID, Partitions: failed}}
		return response, nil, asked.Partitions[0].FetchOffset < 6
	})
	c.ControlKey(int16(kmsg.ListOffsets), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		at := r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp
		found := kmsg.ListOffsetsResponseTopicPartition{Offset: localStart, Timestamp: -1}
		if at >= 0 {
			found.ErrorCode = kerr.UnknownServerError.Code
		}
		response := r.ResponseKind().(*kmsg.ListOffsetsResponse)
		response.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: "orders", Partitions: []kmsg.ListOffsetsResponseTopicPartition{found}}}
		return response, nil, at == listoffsets.EarliestLocal || at >= 0
	})
	return seeds
}

func TestAFailingRemoteStoreHidesNoLocalRecords(t *testing.T) {
	const gap = "to 5 are only in remote storage"
	tiered, plain := failingRemoteStore(t, 6), failingRemoteStore(t, 0)
	all := Start{Kind: StartBeginning}
	for name, tt := range map[string]struct {
		seeds           kgo.Opt
		spec            Spec
		values, problem string
	}{
		"forwards":       {tiered, Spec{Topic: "orders", Start: all}, "6789", gap},
		"the first ones": {tiered, Spec{Topic: "orders", Start: all, Max: 2}, "67", gap},
		"backwards":      {tiered, Spec{Topic: "orders", Start: Start{Kind: StartLast, Last: 8}}, "6789", gap},
		"all topics":     {tiered, Spec{AllTopics: true, Start: all}, "6789", gap},
		"since a time":   {tiered, Spec{Topic: "orders", Start: Start{Kind: StartTime, Time: day}}, "", gap},
		"a copy":         {tiered, Spec{Topic: "orders", Start: all, needsAll: true}, "", gap},
		"another cause":  {plain, Spec{Topic: "orders", Start: all}, "", "tail orders/0: UNKNOWN_SERVER_ERROR"},
	} {
		var values string
		err := NewTail(tt.spec, tt.seeds).Each(t.Context(), func(r Record) error {
			values += string(r.Value)
			return nil
		})
		if values != tt.values || err == nil || !strings.Contains(err.Error(), tt.problem) {
			t.Errorf("%s: read %q, %v; want %q, %s", name, values, err, tt.values, tt.problem)
		}
	}
}
