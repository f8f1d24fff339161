package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// withDefaults fills in the controller's defaults if the brokers cannot apply them. They can since CreateTopics 4, in Kafka 2.4 (KIP-464).
func (o CreateTopic) withDefaults(ctx context.Context, c *kclient.Client) (CreateTopic, error) {
	if o.Partitions > 0 && o.ReplicationFactor > 0 {
		return o, nil
	}
	offered, err := c.Offered(ctx)
	if err != nil {
		return o, err
	}
	lacksDefaults := func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == int16(kmsg.CreateTopics) && k.MaxVersion < 4
	}
	if !slices.ContainsFunc(offered.ApiKeys, lacksDefaults) {
		return o, nil
	}
	partitions, factor, err := readTopicDefaults(ctx, c)
	if err != nil {
		const text = "these brokers apply no defaults, and kdrill could not read them (%w): give --partitions and --replication-factor"
		return o, fmt.Errorf(text, err)
	}
	o.Partitions = cmp.Or(o.Partitions, partitions)
	o.ReplicationFactor = cmp.Or(o.ReplicationFactor, factor)
	return o, nil
}

func readTopicDefaults(ctx context.Context, c *kclient.Client) (partitions int32, factor int16, err error) {
	const partitionsConfig, factorConfig = "num.partitions", "default.replication.factor"
	m, err := c.Brokers(ctx)
	if err != nil {
		return 0, 0, err
	}
	entries, err := c.BrokerConfigs(ctx, strconv.Itoa(int(m.ControllerID)), partitionsConfig, factorConfig)
	if err != nil {
		return 0, 0, err
	}
	values := map[string]int64{}
	for _, e := range entries {
		values[e.Name], _ = strconv.ParseInt(e.Value, 10, 32) // 0 is refused below
	}
	partitions, factor = int32(values[partitionsConfig]), int16(values[factorConfig])
	if partitions < 1 || factor < 1 {
		return 0, 0, errors.New("the controller did not report " + partitionsConfig + " and " + factorConfig)
	}
	return partitions, factor, nil
}

// KnownBrokers returns the number of brokers, including those that are down.
func KnownBrokers(s *admin.Snapshot) (n int) {
	for i := range s.Brokers {
		if !s.Removed(&s.Brokers[i]) {
			n++
		}
	}
	return n
}

// MaxReplicas returns the highest replication factor for a new topic. KRaft also places replicas on fenced brokers.
func MaxReplicas(s *admin.Snapshot) int {
	if s.Mode == admin.ModeKRaft {
		return KnownBrokers(s)
	}
	return s.Members()
}
