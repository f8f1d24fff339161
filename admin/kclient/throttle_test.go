package kclient

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A broker that delays the requests of a client because of a quota does not hang.
func TestThrottledBrokerIsNotSilent(t *testing.T) {
	const deadline, delay = 300 * time.Millisecond, 800 * time.Millisecond
	fake, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer fake.Close()
	fake.ControlKey(int16(kmsg.ListGroups), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resp := r.ResponseKind().(*kmsg.ListGroupsResponse)
		resp.ThrottleMillis = int32(delay.Milliseconds())
		return resp, nil, true
	})
	c, err := NewClient(Config{Bootstrap: fake.ListenAddrs(), Deadline: deadline})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, want := range []time.Duration{0, delay} {
		if got := c.Throttled(); got != want {
			t.Errorf("throttled by %s, want %s", got, want)
		}
		if _, err := c.Ask(t.Context(), fake.ListenAddrs()[0], kmsg.NewPtrListGroupsRequest()); err != nil {
			t.Error(err)
		}
	}
}
