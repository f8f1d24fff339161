package broker

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/parallel"
	"kdrill/internal/testkit/stranger"
	"kdrill/node/kafka/wire"
)

// A process of another user sends what brokers send each other, as if there were a newer controller; it may
// ask all that clients ask.
func TestOtherUserIsNoBroker(t *testing.T) {
	stranger.Need(t)
	parallel.InShortRun(t)
	c := startCluster(t, 3, 3)
	c.testProduceAndConsume(t) // creates the topic
	controller := c.controller(t)
	other := controller%3 + 1
	conn := wire.NewClient(stranger.Dial(t, c.brokers[other].addr), "controller")
	defer conn.Close()
	ask := func(req kmsg.Request) kmsg.Response {
		t.Helper()
		answer, err := conn.Request(t.Context(), req)
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}

	const epoch = 1 << 20
	lead := kmsg.NewPtrLeaderAndISRRequest()
	lead.Version, lead.ControllerID, lead.ControllerEpoch, lead.BrokerEpoch = 7, other, epoch, -1
	stop := kmsg.NewPtrStopReplicaRequest()
	stop.Version, stop.ControllerID, stop.ControllerEpoch, stop.BrokerEpoch = 4, other, epoch, -1
	update := kmsg.NewPtrUpdateMetadataRequest()
	update.Version, update.ControllerID, update.ControllerEpoch, update.BrokerEpoch = 8, other, epoch, -1
	shutdown := kmsg.NewPtrControlledShutdownRequest()
	shutdown.Version, shutdown.BrokerID, shutdown.BrokerEpoch = 3, controller, -1
	alter := kmsg.NewPtrAlterPartitionRequest()
	alter.Version, alter.BrokerID, alter.BrokerEpoch = 3, controller, -1
	ids := kmsg.NewPtrAllocateProducerIDsRequest()
	ids.BrokerID, ids.BrokerEpoch = controller, -1
	codes := map[string]int16{
		"LeaderAndIsr":        ask(lead).(*kmsg.LeaderAndISRResponse).ErrorCode,
		"StopReplica":         ask(stop).(*kmsg.StopReplicaResponse).ErrorCode,
		"UpdateMetadata":      ask(update).(*kmsg.UpdateMetadataResponse).ErrorCode,
		"ControlledShutdown":  ask(shutdown).(*kmsg.ControlledShutdownResponse).ErrorCode,
		"AlterPartition":      ask(alter).(*kmsg.AlterPartitionResponse).ErrorCode,
		"AllocateProducerIds": ask(ids).(*kmsg.AllocateProducerIDsResponse).ErrorCode,
		"WriteTxnMarkers":     ask(markersFor("first")).(*kmsg.WriteTxnMarkersResponse).Markers[0].Topics[0].Partitions[0].ErrorCode,
	}
	for name, code := range codes {
		if code != kerr.ClusterAuthorizationFailed.Code {
			t.Errorf("%s: %v", name, kerr.ErrorForCode(code))
		}
	}
	if got := ask(fetchAs(controller, "first")).(*kmsg.FetchResponse).Topics[0].Partitions[0].ErrorCode; got != kerr.TopicAuthorizationFailed.Code {
		t.Errorf("a follower's Fetch: %v", kerr.ErrorForCode(got))
	}
	if got := ask(fetchAs(-1, "first")).(*kmsg.FetchResponse).Topics[0].Partitions[0].ErrorCode; got == kerr.TopicAuthorizationFailed.Code {
		t.Errorf("a consumer's Fetch: %v", kerr.ErrorForCode(got))
	}
	if now := c.controller(t); now != controller {
		t.Errorf("the controller is %d, was %d", now, controller)
	}
	produce(t, c.client(t, kgo.RecordDeliveryTimeout(time.Minute)), "first", 2010, 2020)
}

func markersFor(topic string) *kmsg.WriteTxnMarkersRequest {
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	marker := kmsg.NewWriteTxnMarkersRequestMarker()
	marker.Topics = []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: topic, Partitions: []int32{0}}}
	req.Version, req.Markers = 1, append(req.Markers, marker)
	return req
}

// fetchAs asks for records as a broker, or as a consumer where that is -1.
func fetchAs(broker int32, topic string) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	asked := kmsg.NewFetchRequestTopic()
	asked.Topic, asked.Partitions = topic, []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}
	asked.Partitions[0].PartitionMaxBytes = 1 << 10
	req.Version, req.ReplicaID, req.MaxBytes, req.Topics = 11, broker, 1<<10, append(req.Topics, asked)
	return req
}
