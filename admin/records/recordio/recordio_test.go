package recordio

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/records"
)

func TestRecordsPassABrokerThatClosesAtTheNewestAPIVersions(t *testing.T) {
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	fake.ControlKey(int16(kmsg.ApiVersions), func(r kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		return nil, errors.New("closed"), r.GetVersion() >= 5
	})
	c, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: fake.ListenAddrs()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	producer, err := Producer(t.Context(), c, records.Produce{Topic: "orders"})
	if err != nil {
		t.Fatal(err)
	}
	producer.Send(t.Context(), &records.Record{Value: []byte("hello")})
	if _, err := producer.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	tail, err := Tail(c, records.Spec{Topic: "orders", Start: records.Start{Kind: records.StartBeginning}})
	if err != nil {
		t.Fatal(err)
	}
	var read string
	err = tail.Each(t.Context(), func(r records.Record) error {
		read += string(r.Value)
		return nil
	})
	if err != nil || read != "hello" {
		t.Errorf("read %q, %v", read, err)
	}
}

func TestAClientHasOneDecoder(t *testing.T) {
	c, err := kclient.Open(kclient.Config{Registry: "http://127.0.0.1:1"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if registry, err := Registry(c); err != nil || registry != Decoder(c).Registry() {
		t.Errorf("got another registry, or %v", err)
	}
	if _, err := kclient.Open(kclient.Config{Registry: "no URL"}); err == nil {
		t.Error("a client accepts an invalid URL")
	}
}
