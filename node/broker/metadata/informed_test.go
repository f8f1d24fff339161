package metadata

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/testkit/synctest"
)

func TestAStartingBrokerWaitsForTheListOfBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cache := New()
		time.Sleep(time.Minute) // the broker loads its logs
		time.AfterFunc(time.Second, func() {
			update := &kmsg.UpdateMetadataRequest{LiveBrokers: []kmsg.UpdateMetadataRequestLiveBroker{{ID: 1}}}
			if _, err := cache.Update(update); err != nil {
				t.Error(err)
			}
		})
		began := time.Now()
		if got := cache.Informed(t.Context()); len(got.Brokers) != 1 || time.Since(began) != time.Second {
			t.Errorf("%d brokers after %s, want 1 after a second", len(got.Brokers), time.Since(began))
		}
	})
}

func TestABrokerWithoutAControllerWaitsOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cache := New()
		began := time.Now()
		for range 3 {
			if got := cache.Informed(t.Context()); len(got.Brokers) != 0 || time.Since(began) != firstUpdateWait {
				t.Errorf("%d brokers after %s, want none after %s", len(got.Brokers), time.Since(began), firstUpdateWait)
			}
		}
	})
}
