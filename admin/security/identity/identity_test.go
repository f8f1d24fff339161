package identity

import (
	"slices"
	"testing"
	"time"

	"kdrill/internal/testkit/synctest"
)

func TestAnAddressOfAnotherClusterIsTriedAgainAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pin Pin
		for _, id := range []string{"", "dev", "dev"} {
			if err := pin.Check("kafka:9092", id); err != nil {
				t.Errorf("id %q: %v", id, err)
			}
		}
		if pin.Check("kafka:9092", "") == nil || pin.Check("kafka:9092", "live") == nil {
			t.Error("another cluster was accepted")
		}
		if got := pin.Others(); !slices.Equal(got, []string{"live"}) {
			t.Errorf("others: %v", got)
		}
		if pin.Rejected("kafka:9092") == nil || pin.Rejected("kafka:9093") != nil {
			t.Error("only the address of the other cluster has to pause")
		}
		time.Sleep(rejectionTime)
		if pin.Rejected("kafka:9092") != nil || pin.Check("kafka:9092", "dev") != nil {
			t.Error("the cluster is not accepted after its return")
		}
		if got := pin.Others(); got != nil {
			t.Errorf("others after its return: %v", got)
		}
	})
}
