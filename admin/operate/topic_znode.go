package operate

import (
	"context"
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/internal/human"
)

// maxZnodeBytes is the default of jute.maxbuffer. ZooKeeper closes the connection of a larger request, and the controller then sends
// it again without end.
const maxZnodeBytes = 1<<20 - 1

// partitionsInZnode returns how many partitions fit into the znode of a topic at most. Each takes a text such as "12":[1,2,3],
func partitionsInZnode(replicas int) (partitions int) {
	for size := 0; ; partitions++ {
		if size += len(strconv.Itoa(partitions)) + len(`"":[]`) + 2*replicas; size > maxZnodeBytes {
			return partitions
		}
	}
}

// checkZnode returns an error if the cluster uses ZooKeeper, and that cannot store the topic. replicas is 0 for the brokers' default.
func checkZnode(ctx context.Context, c *kclient.Client, partitions, replicas int) error {
	const alwaysFit = 10_000 // with up to 47 replicas, so that usual topics need no further request
	if partitions <= alwaysFit {
		return nil
	}
	offered, err := c.AskAny(ctx, kclient.APIVersions, kclient.Answered)
	if err != nil || !kclient.UsesZooKeeper(offered.(*kmsg.ApiVersionsResponse)) {
		return err
	}

	if replicas == 0 {
		_, factor, _ := readTopicDefaults(ctx, c) // if it is unknown, only what is too large with one replica is refused
		replicas = max(int(factor), 1)
	}
	if most := partitionsInZnode(replicas); partitions > most {
		const text = "ZooKeeper keeps a topic in one znode of 1 MB, which holds at most %s with replication factor %d: use fewer"
		return fmt.Errorf(text, human.Plural(most, "partition"), replicas)
	}
	return nil
}
