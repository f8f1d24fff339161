package operate

import (
	"encoding/json"
	"slices"
	"testing"
)

func TestHowManyPartitionsFitIntoAZnode(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		assignment := map[int][]int{}
		for partition := range partitionsInZnode(replicas) {
			assignment[partition] = slices.Repeat([]int{1}, replicas)
		}
		text, err := json.Marshal(assignment)
		if spare := maxZnodeBytes - len(text); err != nil || spare < -1 || spare > 16 {
			t.Errorf("%d replicas: got %d bytes, %v, want just below %d", replicas, len(text), err, maxZnodeBytes)
		}
	}
}
