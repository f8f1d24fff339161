package observe

import (
	"testing"

	"kdrill/admin/kclient"
)

func TestOnlyAMissingBrokerCostsARequestAtTheEndOfAReading(t *testing.T) {
	f := newFake(t, 2)
	client, err := kclient.Dial(t.Context(), kclient.Config{Bootstrap: f.addrs})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	l := &look{world: newWorld(client.Config())}
	l.world.Broker(0).Registered = true
	l.world.markCutOff([]int32{1})

	f.count()
	hasReturned := l.hasBrokerReturned(t.Context(), client)
	if _, requests := f.counted(); hasReturned || requests["Metadata"] > 0 {
		t.Errorf("a broker that is cut off has returned: %t, after %v", hasReturned, requests)
	}

	l.world.Broker(1).Error = ""
	hasReturned = l.hasBrokerReturned(t.Context(), client)
	if _, requests := f.counted(); !hasReturned || requests["Metadata"] == 0 {
		t.Errorf("a missing broker has returned: %t, after %v", hasReturned, requests)
	}
}
