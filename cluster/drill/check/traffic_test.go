package check

import (
	"hash/crc32"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/cluster/drill/script"
	"kdrill/node/proxy"
)

func TestOffsetsInTheOldMessageFormat(t *testing.T) {
	var data []byte
	for offset := int64(7); offset < 10; offset++ {
		message := kmsg.MessageV1{Offset: offset, Magic: 1, Value: []byte("order")}
		encoded := message.AppendTo(nil)
		message.MessageSize = int32(len(encoded) - 12)
		message.CRC = int32(crc32.ChecksumIEEE(encoded[16:]))
		data = message.AppendTo(data)
	}
	for size, wantEnd := range map[int]int64{len(data): 10, len(data) - 1: 9} {
		if from, end := fetchedOffsets(data[:size]); from != 7 || end != wantEnd {
			t.Errorf("%d bytes: got %d to %d, want 7 to %d", size, from, end, wantEnd)
		}
	}
}

func TestNoPartitionIsAddedBesideTopicsWithState(t *testing.T) {
	addPartition := script.Step{Action: script.Action{Verb: script.AddPartition}}
	for topic, wantImpossible := range map[string]bool{"prices": false, "blocker-table": true, "shop-loop": true, "_schemas": false} {
		s := newState(&script.Subject{Group: "g"}, nil)
		s.observeReading(&process{activity: newActivity()}, topic, 0, 0)
		if why := s.whyImpossible(addPartition); (why != "") != wantImpossible {
			t.Errorf("it reads %s: got %q", topic, why)
		}
	}
}

// The last fetch of a stopped program still waits at the broker. Its records may be deleted before the next start.
func TestOnlyTheProcessThatAskedGetsRecords(t *testing.T) {
	batch := kmsg.RecordBatch{Magic: 2, NumRecords: 2, LastOffsetDelta: 1}
	batch.Length = int32(len(batch.AppendTo(nil)) - 12)
	response := &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{
		Topic: "orders", Partitions: []kmsg.FetchResponseTopicPartition{{RecordBatches: batch.AppendTo(nil)}},
	}}}
	for name, c := range map[string]struct {
		process *process
		want    bool
	}{
		"it has ended":               {nil, false},
		"its successor has just run": {&process{activity: newActivity()}, false},
		"it runs":                    {&process{activity: activity{lastFetch: time.Now(), fetched: offsetRanges{}}}, true},
	} {
		s := newState(&script.Subject{}, nil)
		s.input = "orders"
		s.instances[0].process = c.process
		(&tap{state: s}).Response(&proxy.Request{Body: &kmsg.FetchRequest{}}, response)
		if got := s.history.Fetched.contains(&SentRecord{Offset: 1}); got != c.want {
			t.Errorf("%s: fetched is %t", name, got)
		}
	}
}

// The proxy recognises KafkaJS by its first Metadata request, which may be the last one of that connection.
func TestSoftwareIsLearnedAtAResponse(t *testing.T) {
	s := newState(&script.Subject{}, nil)
	r := &proxy.Request{Body: &kmsg.MetadataRequest{}}
	r.Software = "kafkajs"
	(&tap{state: s}).Response(r, &kmsg.MetadataResponse{})
	if s.traffic.software != r.Software {
		t.Errorf("got %q", s.traffic.software)
	}
}
