package proxy

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kdrill/admin/apps"
	"kdrill/internal/testkit/freeport"
)

func TestAnErrorForOneTopicSparesTheOthersInItsRequest(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "invoices", "audit"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	p, _ := begin(t, t.TempDir(), freeport.One(t), cluster.ListenAddrs()...)
	client, err := kgo.NewClient(kgo.SeedBrokers(p.entry.address()), kgo.ManualFlushing())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	writeBoth := func() (invoice, audit kgo.ProduceResult) {
		client.Produce(t.Context(), &kgo.Record{Topic: "invoices"}, func(r *kgo.Record, err error) {
			invoice = kgo.ProduceResult{Record: r, Err: err}
		})
		client.Produce(t.Context(), &kgo.Record{Topic: "audit"}, func(r *kgo.Record, err error) {
			audit = kgo.ProduceResult{Record: r, Err: err}
		})
		if err := client.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		return invoice, audit
	}
	writeBoth() // the client learns the leaders, so that the next records share a request

	if _, err := p.faults.add(t.Context(), apps.Injection{Request: "produce", Topic: "invoices", Error: "INVALID_RECORD"}); err != nil {
		t.Fatal(err)
	}
	invoice, audit := writeBoth()
	if !errors.Is(invoice.Err, kerr.InvalidRecord) || audit.Err != nil || audit.Record.Offset != 1 {
		t.Fatalf("the invoice got %v, and the audit record %v at offset %d", invoice.Err, audit.Err, audit.Record.Offset)
	}

	p.faults.heal()
	if invoice, _ = writeBoth(); invoice.Err != nil || invoice.Record.Offset != 1 {
		t.Errorf("the next invoice got %v at offset %d", invoice.Err, invoice.Record.Offset)
	}
}
