package kclient

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestABrokerThatClosesAtOneRequestLacksNoLogin(t *testing.T) {
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	fake.ControlKey(int16(kmsg.DescribeProducers), func(kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		return nil, errors.New("closed"), true
	})
	c, err := Dial(t.Context(), Config{Bootstrap: fake.ListenAddrs()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Metadata(t.Context()); err != nil {
		t.Fatal(err)
	}
	_, err = c.AskAside(t.Context(), fake.ListenAddrs()[0], kmsg.NewPtrDescribeProducersRequest())
	if err == nil || Reason(err) != "closed the connection at this request, but has answered others" {
		t.Errorf("got %v", err)
	}
}
