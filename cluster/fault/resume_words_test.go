package fault

import (
	"fmt"
	"strings"
	"testing"

	"kdrill/cluster"
)

func TestThePartitionsOfAResumeFollowItsNodes(t *testing.T) {
	for words, want := range map[string]string{
		"broker-2":                   "[broker-2] []",
		"broker-2 orders/0 pay/1":    "[broker-2] [orders/0 pay/1]",
		"broker-2 orders/0 broker-3": "[broker-2 broker-3] [orders/0]",
		"broker-2 follower:orders/0": "[broker-2 follower:orders/0] []",
		"orders/0":                   "[orders/0] []", // no node has this name, so the order fails
	} {
		nodes, extent, err := Of(cluster.Resume).Read(strings.Fields(words))
		if got := fmt.Sprint(nodes, extent.Partitions); got != want || err != nil {
			t.Errorf("%s: got %s and the error %v, want %s", words, got, err, want)
		}
	}
}
