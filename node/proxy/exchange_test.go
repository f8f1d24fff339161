package proxy

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	pins "kdrill/admin/security/identity"
	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/synctest"
	"kdrill/node/kafka/wire"
)

func write(t *testing.T, to net.Conn, data []byte) {
	t.Helper()
	if _, err := to.Write(data); err != nil {
		t.Fatal(err)
	}
}

func send(t *testing.T, to net.Conn, r kmsg.Request, id int32) {
	t.Helper()
	write(t, to, kmsg.NewRequestFormatter(kmsg.FormatterClientID("billing")).AppendRequest(nil, r, id))
}

func nextFrame(t *testing.T, from net.Conn) []byte {
	t.Helper()
	_ = from.SetReadDeadline(time.Now().Add(time.Minute))
	var size int32
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		t.Fatal(err)
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(from, frame); err != nil {
		t.Fatal(err)
	}
	return frame
}

// roundTrip passes a request to the broker, and its response to the client. It returns what they get.
func roundTrip[Q kmsg.Request, R kmsg.Response](t *testing.T, client, broker net.Conn, request Q, response R) (Q, R) {
	t.Helper()
	send(t, client, request, 7)
	h, rest, err := wire.ParseHeader(nextFrame(t, broker))
	if err != nil {
		t.Fatal(err)
	}
	arrived, err := wire.ParseRequest(h, rest)
	if err != nil {
		t.Fatal(err)
	}
	response.SetVersion(h.Version)
	write(t, broker, wire.AppendFrame(nil, 7, response))
	returned, err := wire.ParseResponse(h.Key, h.Version, nextFrame(t, client))
	if err != nil {
		t.Fatal(err)
	}
	return arrived.(Q), returned.(R)
}

func inject(t *testing.T, p *Proxy, f apps.Injection) {
	t.Helper()
	if _, err := p.faults.add(t.Context(), f); err != nil {
		t.Fatal(err)
	}
}

// closes expects the end of a connection without further data.
func closes(t *testing.T, conn net.Conn) {
	t.Helper()
	_ = conn.SetReadDeadline(time.Now().Add(time.Minute))
	if n, err := conn.Read(make([]byte, 1)); n > 0 || os.IsTimeout(err) {
		t.Errorf("the connection is still open: %d bytes, %v", n, err)
	}
}

func TestDelaysDoNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Proxy{newest: make([]int16, keyMetadata+1), ctx: t.Context()}
		client, fromClient := net.Pipe()
		toBroker, broker := net.Pipe()
		in := &entrance{proxy: p, ctx: t.Context()}
		go newExchange(newGate(in, unknownBroker, ""), &stream{from: fromClient, to: toBroker}).run()
		inject(t, p, apps.Injection{Request: "metadata", Delay: 200, Share: 50})
		inject(t, p, apps.Injection{Request: "metadata", Delay: 100, Times: 50})
		began := time.Now()
		const requests = 100
		go func() {
			for id := range int32(requests) {
				_, _ = client.Write(kmsg.NewRequestFormatter().AppendRequest(nil, kmsg.NewPtrMetadataRequest(), id))
			}
			client.Close()
		}()
		for id := range int32(requests) {
			if h, _, _ := wire.ParseHeader(nextFrame(t, broker)); h.CorrelationID != id || time.Since(began) < 100*time.Millisecond {
				t.Fatalf("request %d arrives as number %d, after %v", h.CorrelationID, id, time.Since(began))
			}
		}
		if took := time.Since(began); took != 200*time.Millisecond {
			t.Errorf("all have arrived after %v", took)
		}
		closes(t, broker)
	})
}

func TestOversizedRequestsEndTheConnectionAtOnce(t *testing.T) {
	for name, start := range map[string]string{
		"TLS":             "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03",
		"large metadata":  "\x06\x40\x00\x01\x00\x03\x00\x01",
		"another program": "SSH-2.0-OpenSSH\r\n",
	} {
		t.Run(name, func(t *testing.T) {
			_, client, _, _ := relayed(t)
			write(t, client, []byte(start))
			closes(t, client)
		})
	}
}

func TestErrorWithoutAcksClosesTheConnection(t *testing.T) {
	for _, after := range []bool{false, true} {
		p, client, broker, _ := relayed(t)
		inject(t, p, apps.Injection{Request: "produce", Error: "NOT_LEADER_OR_FOLLOWER", After: after})
		send(t, client, &kmsg.ProduceRequest{Version: 7}, 1)
		closes(t, client)
		if after {
			nextFrame(t, broker)
		}
		closes(t, broker)
	}
}

func TestFetchErrorKeepsTheSession(t *testing.T) {
	p, client, broker, _ := relayed(t)
	first := &kmsg.FetchRequest{Version: 11, MaxWaitMillis: 500, Topics: []kmsg.FetchRequestTopic{{Topic: "orders", Partitions: []kmsg.FetchRequestTopicPartition{{Partition: 0}, {Partition: 1}}}}}
	inject(t, p, apps.Injection{Request: "fetch", Error: "NOT_LEADER_OR_FOLLOWER"})
	for _, request := range []*kmsg.FetchRequest{first, {Version: 11, MaxWaitMillis: 500, SessionID: 44, SessionEpoch: 1}} {
		arrived, got := roundTrip(t, client, broker, request, &kmsg.FetchResponse{SessionID: 44})
		if arrived.SessionEpoch != request.SessionEpoch || arrived.MaxWaitMillis != 0 {
			t.Errorf("the broker gets %+v", arrived)
		}
		if got.SessionID != 44 || len(got.Topics) != 1 || len(got.Topics[0].Partitions) != 2 {
			t.Fatalf("the client gets %+v", got)
		}
		for _, q := range got.Topics[0].Partitions {
			if q.ErrorCode != kerr.NotLeaderForPartition.Code || q.RecordBatches == nil {
				t.Errorf("the client gets %+v", q)
			}
		}
	}
}

func TestShareConsumersAreSeenAndHit(t *testing.T) {
	p, client, broker, _ := relayed(t)
	id := [16]byte{7}
	p.learn(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{{Topic: new("jobs"), TopicID: id}}})
	roundTrip(t, client, broker, &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: "workers"}, &kmsg.ShareGroupHeartbeatResponse{})
	fetch := func(epoch int32, q kmsg.ShareFetchResponseTopicPartition) (*kmsg.ShareFetchRequest, kmsg.ShareFetchResponseTopicPartition) {
		request := &kmsg.ShareFetchRequest{Version: 1, ShareSessionEpoch: epoch, MaxRecords: 500}
		if epoch == 0 {
			request.Topics = []kmsg.ShareFetchRequestTopic{{TopicID: id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}}}
		}
		arrived, got := roundTrip(t, client, broker, request, &kmsg.ShareFetchResponse{Topics: []kmsg.ShareFetchResponseTopic{{TopicID: id, Partitions: []kmsg.ShareFetchResponseTopicPartition{q}}}})
		return arrived, got.Topics[0].Partitions[0]
	}
	inject(t, p, apps.Injection{Request: "fetch", Error: "OFFSET_OUT_OF_RANGE"}) // not for share groups
	if _, got := fetch(0, kmsg.ShareFetchResponseTopicPartition{Records: batchOf(0, 10, 200), AcquiredRecords: []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord{
		{FirstOffset: 2, LastOffset: 3, DeliveryCount: 2}, {FirstOffset: 5, LastOffset: 9, DeliveryCount: 1},
	}}); got.ErrorCode != 0 {
		t.Errorf("error %d", got.ErrorCode)
	}
	inject(t, p, apps.Injection{Request: "fetch", Group: "workers", Topic: "jobs", Error: "KAFKA_STORAGE_ERROR"})
	arrived, got := fetch(1, kmsg.ShareFetchResponseTopicPartition{AcknowledgeErrorCode: kerr.InvalidRecordState.Code})
	if arrived.MaxRecords != 0 || got.ErrorCode != kerr.KafkaStorageError.Code || got.AcknowledgeErrorCode != kerr.InvalidRecordState.Code {
		t.Errorf("the broker gets %+v, the client %+v", arrived, got)
	}
	c := p.clients.report(time.Now(), time.Time{})[0]
	if !slices.Equal(c.Reads, []string{"jobs"}) || c.Read != 7 || *c.Again != 2 || c.Skipped != nil || c.Errors["KAFKA_STORAGE_ERROR"] != 1 {
		t.Errorf("%+v", c)
	}
}

func TestRequestsAfterALoginWithTokensAreRead(t *testing.T) {
	const noReply = "-"
	for mechanism, tt := range map[string]struct {
		user   string
		frames []string // of the client and the broker in turn
	}{
		"PLAIN":         {"Ann", []string{"\x00Ann\x00a long password", ""}},
		"SCRAM-SHA-256": {"bob", []string{"n,,n=bob,r=abc", "r=abcdef,s=c2FsdA==,i=4096", "c=biws,r=abcdef,p=cHJvb2Y=", "v=c2lnbg=="}},
		"GSSAPI":        {"", []string{"\x60\x82\x02\x10ticket", "\x60\x68reply", "", "\x05\x04\x01\xff", "\x05\x04\x00\xffwrapped data", noReply}},
	} {
		t.Run(mechanism, func(t *testing.T) {
			p, client, broker, _ := relayed(t)
			roundTrip(t, client, broker, &kmsg.SASLHandshakeRequest{Mechanism: mechanism}, &kmsg.SASLHandshakeResponse{})
			from, to := client, broker
			for _, frame := range slices.DeleteFunc(tt.frames, func(frame string) bool { return frame == noReply }) {
				write(t, from, append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
				if got := nextFrame(t, to); !bytes.Equal(got, []byte(frame)) {
					t.Fatalf("%q arrives as %q", frame, got)
				}
				from, to = to, from
			}
			_, got := roundTrip(t, client, broker, &kmsg.MetadataRequest{Version: 1}, &kmsg.MetadataResponse{Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "127.0.0.1", Port: 1}}})
			if got.Brokers[0].Port == 1 {
				t.Error("the client gets the address of the broker")
			}
			if c := p.clients.report(time.Now(), time.Time{}); len(c) != 1 || c[0].User != tt.user {
				t.Errorf("%+v", c)
			}
		})
	}
}

func TestClientsGetErrorsThatTheyKnow(t *testing.T) {
	for _, tt := range []struct {
		name string
		h    wire.Header
		want string
	}{
		{"UNKNOWN_TOPIC_ID", wire.Header{Key: keyFetch, Version: 12}, "UNKNOWN_TOPIC_OR_PARTITION"},
		{"UNKNOWN_TOPIC_ID", wire.Header{Key: keyFetch, Version: 13}, "UNKNOWN_TOPIC_ID"},
		{"UNKNOWN_TOPIC_ID", wire.Header{Key: keyShareFetch, Version: 1}, "UNKNOWN_TOPIC_ID"},
		{"CONCURRENT_TRANSACTIONS", wire.Header{Key: keyProduce, Version: 11}, "NOT_ENOUGH_REPLICAS"},
		{"PRODUCER_FENCED", wire.Header{Key: int16(kmsg.EndTxn), Version: 1}, "INVALID_PRODUCER_EPOCH"},
	} {
		if got := forVersion(tt.name, tt.h); got != tt.want {
			t.Errorf("%s for %s: %s, want %s", tt.name, tt.h, got, tt.want)
		}
	}
	if classic, newer := forMember("STALE_MEMBER_EPOCH", false), forMember("ILLEGAL_GENERATION", true); classic != "ILLEGAL_GENERATION" || newer != "STALE_MEMBER_EPOCH" {
		t.Errorf("a classic member gets %s, a newer one %s", classic, newer)
	}
}

func TestTheBrokersOfAnotherClusterAreWithheld(t *testing.T) {
	s := settings{port: freeport.One(t), bootstrap: []string{"127.0.0.1:1"}}
	s.security.Identity = pins.Expect("dev")
	p, _ := beginWith(t, t.TempDir(), s)
	client, broker, _ := relay(t, p)
	request := &kmsg.MetadataRequest{Version: 4}
	roundTrip(t, client, broker, request, &kmsg.MetadataResponse{ClusterID: new("dev")})
	send(t, client, request, 8)
	nextFrame(t, broker)
	write(t, broker, wire.AppendFrame(nil, 8, &kmsg.MetadataResponse{Version: 4, ClusterID: new("live")}))
	closes(t, client)
}
