package ask

import (
	"slices"
	"testing"

	"kdrill/admin"
)

func TestTheExampleSpreadsLeadersAndReplicas(t *testing.T) {
	brokers := []admin.Broker{{ID: 1}, {ID: 2}, {ID: 3}}
	for partition, want := range [][]int32{{1, 2}, {2, 3}, {3, 1}} {
		if got := chooseReplicas(brokers, partition, 2); !slices.Equal(got, want) {
			t.Errorf("partition %d is on %v, want %v", partition, got, want)
		}
	}
}
