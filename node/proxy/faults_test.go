package proxy

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/apps"
	"kdrill/admin/apps/waits"
	"kdrill/internal/testkit/freeport"
	"kdrill/internal/testkit/parallel"
	"kdrill/node/kafka/wire"
)

// through starts a cluster with the topics orders and other, and a proxy for it. connect returns a client that uses the
// proxy.
func through(t *testing.T) (p *Proxy, connect func(client string, opts ...kgo.Opt) *kgo.Client) {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(2), kfake.SeedTopics(1, "orders", "other"),
		kfake.BrokerConfigs(map[string]string{"group.consumer.heartbeat.interval.ms": "100"}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	p, _ = begin(t, t.TempDir(), freeport.One(t), cluster.ListenAddrs()...)
	return p, func(client string, opts ...kgo.Opt) *kgo.Client {
		t.Helper()
		c, err := kgo.NewClient(append(opts, kgo.SeedBrokers(p.entry.address()), kgo.ClientID(client), kgo.DefaultProduceTopic("orders"),
			kgo.MetadataMinAge(10*time.Millisecond), kgo.RetryBackoffFn(func(int) time.Duration { return 10 * time.Millisecond }))...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		return c
	}
}

func TestFaultsHitMatchingRequests(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	billing, shop := connect("billing", kgo.RecordRetries(0), kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck())), connect("shop")
	write := func(c *kgo.Client) error { return c.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr() }
	hit := func(f apps.Injection) {
		t.Helper()
		if _, err := p.faults.add(t.Context(), f); err != nil {
			t.Fatal(err)
		}
	}
	hit(apps.Injection{Request: "produce", Client: "billing", Error: "MESSAGE_TOO_LARGE", Times: 2})
	for i, want := range []error{kerr.MessageTooLarge, kerr.MessageTooLarge, nil} {
		if err := write(billing); !errors.Is(err, want) {
			t.Errorf("write %d: %v, want %v", i, err, want)
		}
		if err := write(shop); err != nil {
			t.Errorf("another client: %v", err)
		}
	}
	if healed := p.faults.heal(); healed != 1 {
		t.Errorf("%d faults healed", healed)
	}
	hit(apps.Injection{Request: "produce", Topic: "other", Error: "INVALID_RECORD"})
	if err := write(billing); err != nil {
		t.Errorf("another topic: %v", err)
	}
	if err := billing.ProduceSync(t.Context(), &kgo.Record{Topic: "other"}).FirstErr(); !errors.Is(err, kerr.InvalidRecord) {
		t.Errorf("the topic: %v", err)
	}
	p.faults.heal()

	// The report contains these errors, like errors from brokers.
	for _, c := range p.clients.report(time.Now(), time.Time{}) {
		if c.Client == "billing" && (c.Errors["MESSAGE_TOO_LARGE"] != 2 || c.Errors["INVALID_RECORD"] != 1) || c.Client == "shop" && len(c.Errors) > 0 {
			t.Errorf("%s got %v", c.Client, c.Errors)
		}
	}
}

// The response is lost after the broker has written the record. A client without idempotence then writes it twice, and
// one with idempotence writes it once.
func TestLostResponse(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	plain, idempotent := connect("plain", kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck())), connect("idempotent")
	for _, c := range []*kgo.Client{plain, idempotent} {
		if _, err := p.faults.add(t.Context(), apps.Injection{Request: "produce", After: true, Times: 1}); err != nil {
			t.Fatal(err)
		}
		name := c.OptValue(kgo.ClientID).(string)
		if err := c.ProduceSync(t.Context(), kgo.StringRecord(name)).FirstErr(); err != nil {
			t.Fatal(err)
		}
		p.faults.heal()
	}
	reader := connect("reader", kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	var got []string
	for len(got) < 3 {
		reader.PollFetches(t.Context()).EachRecord(func(r *kgo.Record) { got = append(got, string(r.Value)) })
	}
	if want := []string{"plain", "plain", "idempotent"}; !slices.Equal(got, want) {
		t.Errorf("written: %v, want %v", got, want)
	}
}

// The broker commits the transaction, and the client does not hear of it.
func TestWritesWithWeakAcksAreReported(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	for _, c := range []*kgo.Client{connect("weak", kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck())), connect("safe")} {
		for range 2 { // the proxy has then noted the first response
			if err := c.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}

	got := map[string]bool{}
	for _, c := range p.clients.report(time.Now(), time.Time{}) {
		got[c.Client] = got[c.Client] || c.HasWeakAcks
	}
	if !got["weak"] || got["safe"] {
		t.Errorf("weak acks: got %v, want them only for weak", got)
	}
}

func TestLostResponseToACommit(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	client := connect("billing", kgo.TransactionalID("billing"))
	if _, err := p.faults.add(t.Context(), apps.Injection{Request: "end-txn", After: true, Times: 1}); err != nil {
		t.Fatal(err)
	}
	if err := client.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	if err := client.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if err := client.EndTransaction(t.Context(), kgo.TryCommit); err != nil {
		t.Errorf("the client does not repeat the commit: %v", err)
	}
	if hits := p.faults.active()[0].Hits; hits != 1 {
		t.Errorf("%d responses were lost", hits)
	}
	reader := connect("reader", kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if got := reader.PollFetches(t.Context()).Records(); len(got) != 1 || string(got[0].Value) != "x" {
		t.Errorf("the transaction has %v", got)
	}
}

func TestFaultsForAShareOfTheRequests(t *testing.T) {
	var fs faults
	if _, err := fs.add(t.Context(), apps.Injection{Request: "produce", Share: 20}); err != nil {
		t.Fatal(err)
	}
	hits := 0
	const requests = 10_000
	for range requests {
		if fs.hit(onRequest, wire.Header{Key: keyProduce}, sender{}, nil) != nil {
			hits++
		}
	}
	if share := float64(hits) / requests; share < 0.17 || share > 0.23 { // 7 standard deviations
		t.Errorf("%.3f of the requests", share)
	}
}

func TestSilenceAndDelayEnd(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	client := connect("billing")
	if err := client.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	for _, f := range []apps.Injection{{Silent: true}, {Silent: true, After: true, Request: "produce"}, {Delay: 60_000}} {
		if _, err := p.faults.add(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		done := make(chan error, 1)
		client.Produce(t.Context(), kgo.StringRecord("x"), func(_ *kgo.Record, err error) { done <- err })
		select {
		case err := <-done:
			t.Errorf("%s: written meanwhile: %v", f, err)
		case <-ctx.Done():
		}
		cancel()
		p.faults.heal()
		if err := <-done; err != nil {
			t.Errorf("%s: after the end of the fault: %v", f, err)
		}
	}
}

func TestConsumersGetErrorsOfBrokers(t *testing.T) {
	parallel.InShortRun(t)
	p, connect := through(t)
	if err := connect("writer").ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr(); err != nil {
		t.Fatal(err)
	}
	reader := connect("reader", kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	if got := reader.PollFetches(t.Context()).NumRecords(); got != 1 {
		t.Fatalf("%d records", got)
	}
	if _, err := p.faults.add(t.Context(), apps.Injection{
		Request: "fetch", Topic: "orders",
		Error: "TOPIC_AUTHORIZATION_FAILED",
	}); err != nil {
		t.Fatal(err)
	}
	for {
		fetches := reader.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			if !errors.Is(err, kerr.TopicAuthorizationFailed) {
				t.Errorf("error %v", err)
			}
			return
		}
	}
}

func TestEveryErrorCanBeReturnedInEveryVersion(t *testing.T) {
	p := &Proxy{ids: map[string][16]byte{}}
	for _, name := range apps.Requests() {
		key := apps.KeyOf(name)
		for _, message := range apps.Errors(name) {
			for version := range kmsg.RequestForKey(key).MaxVersion() + 1 {
				request := kmsg.RequestForKey(key)
				request.SetVersion(version)
				switch r := request.(type) {
				case *kmsg.ProduceRequest:
					r.Topics = []kmsg.ProduceRequestTopic{{Topic: "orders", Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: 3}}}}
				case *kmsg.OffsetCommitRequest:
					r.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: 3}}}}
				}
				if r, ok := request.(*kmsg.AddPartitionsToTxnRequest); ok {
					r.Topics = []kmsg.AddPartitionsToTxnRequestTopic{{Topic: "orders", Partitions: []int32{3}}}
				}
				h := wire.Header{Key: key, Version: version}
				response := p.refusal(h, request, message, []waits.Partition{{Topic: "orders", Number: 3}})
				if response == nil {
					t.Errorf("%s v%d: no response with %s", name, version, message)
					continue
				}
				received, err := wire.ParseResponse(key, version, wire.AppendFrame(nil, 7, response)[4:])
				if err != nil {
					t.Errorf("%s v%d: %v", name, version, err)
				} else if got := kerr.TypedErrorForCode(errorOf(received)); got == nil || got.Code != errorOf(received) || got.Message != forVersion(message, h) || version == request.MaxVersion() && got.Message != message {
					t.Errorf("%s v%d: %v, want %s", name, version, got, message)
				}
			}
		}
	}
}
