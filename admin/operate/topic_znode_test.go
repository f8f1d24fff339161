package operate

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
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

func TestOnlyZooKeeperLimitsThePartitionsOfATopic(t *testing.T) {
	t.Parallel()
	const tooMany = 90_000
	kraft := newScene(t)
	if err := checkZnode(t.Context(), kraft.client, tooMany, 3); err != nil {
		t.Errorf("KRaft: got %v", err)
	}

	s := newScene(t)
	versions, err := s.client.AskAny(t.Context(), kclient.APIVersions, kclient.Answered)
	s.must(err)
	answer(s, kmsg.ApiVersions, func(resp *kmsg.ApiVersionsResponse) {
		zooKeeper := kmsg.ApiVersionsResponseApiKey{ApiKey: int16(kmsg.LeaderAndISR)}
		resp.ApiKeys = append(slices.Clone(versions.(*kmsg.ApiVersionsResponse).ApiKeys), zooKeeper)
	})
	checkSentence(t, "few", fmt.Sprint(checkZnode(t.Context(), s.client, 20_000, 3)), "<nil>")
	checkSentence(t, "the default", fmt.Sprint(checkZnode(t.Context(), s.client, 99_000, 0)), "with replication factor 1: use fewer")
	for total, want := range map[int32]string{99_000: "one znode of 1 MB", maxPartitions + 1: "must be 1 to 100000"} {
		checkSentence(t, fmt.Sprint(total), fmt.Sprint(AddPartitions{"orders", total}.askBrokers(t.Context(), s.client)), want)
	}
}
