package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// copyKey identifies an [admin.Copy].
type copyKey struct {
	topic  string
	broker int32
}

// copies returns the progress of the replicas that moves add.
func (r *reader) copies(ctx context.Context, sizes replicaSizes) []admin.Copy {
	if r.cluster.Moving() == 0 {
		return nil
	}
	resp, err := r.client.AskAny(ctx, func() kmsg.Request { return kmsg.NewPtrListPartitionReassignmentsRequest() }, kclient.Answered)
	if err != nil {
		r.noteGap(admin.Unmoved, "moves", err)
		return nil
	}
	copies := map[copyKey]admin.Copy{}
	for _, topic := range resp.(*kmsg.ListPartitionReassignmentsResponse).Topics {
		for _, move := range topic.Partitions {
			r.addCopies(copies, admin.TopicPartition{Topic: topic.Topic, Partition: move.Partition}, move.AddingReplicas, sizes)
		}
	}
	earlier := map[copyKey]admin.Copy{}
	for _, c := range r.before.Copies {
		earlier[copyKey{c.Topic, c.Broker}] = c
	}
	var all []admin.Copy
	for key, c := range copies {
		all = append(all, r.continueCopy(c, earlier[key]))
	}
	slices.SortFunc(all, func(a, b admin.Copy) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Broker, b.Broker))
	})
	return all
}

// addCopies adds the new replicas of a partition that are not in sync yet, and whose sizes are known.
func (r *reader) addCopies(copies map[copyKey]admin.Copy, at admin.TopicPartition, adding []int32, sizes replicaSizes) {
	p, known := r.cluster.Partition(at)
	if !known {
		return
	}
	for _, broker := range adding {
		if slices.Contains(p.ISR, broker) || sizes[broker] == nil || sizes[p.Leader] == nil {
			continue
		}
		key := copyKey{at.Topic, broker}
		c := copies[key]
		c.Topic = at.Topic
		c.Broker = broker
		c.Partitions++
		c.Bytes += sizes[broker][at]
		c.Wanted += sizes[p.Leader][at]
		if !slices.Contains(c.Sources, p.Leader) {
			c.Sources = append(c.Sources, p.Leader)
		}
		copies[key] = c
	}
}

// continueCopy dates the last progress of a copy. earlier is zero for a new one.
func (r *reader) continueCopy(c, earlier admin.Copy) admin.Copy {
	c.LeastLeft = c.Wanted - c.Bytes
	c.ChangedAt = r.now
	c.CloserAt = r.now
	if c.Partitions != earlier.Partitions {
		return c
	}
	if c.Bytes == earlier.Bytes {
		c.ChangedAt = earlier.ChangedAt
	}
	if c.LeastLeft >= earlier.LeastLeft {
		c.LeastLeft = earlier.LeastLeft
		c.CloserAt = earlier.CloserAt
	}
	return c
}

// A throttle needs both a rate on a broker and a list of replicas in a topic.
const (
	leaderRate       = "leader.replication.throttled.rate"
	followerRate     = "follower.replication.throttled.rate"
	leaderReplicas   = "leader.replication.throttled.replicas"
	followerReplicas = "follower.replication.throttled.replicas"
)

// throttles returns the topics whose replication is limited.
func (r *reader) throttles(ctx context.Context) []admin.Throttle {
	if len(r.cluster.Brokers) < 2 {
		return nil
	}
	rates := askBrokers(r, admin.Throttled, func(broker int32) (int64, error) { return r.throttleRate(ctx, broker) })
	maps.DeleteFunc(rates, func(_ int32, rate int64) bool { return rate == noThrottle })
	if len(rates) == 0 {
		return nil
	}
	var names []string
	for _, t := range r.cluster.Topics {
		names = append(names, t.Name)
	}
	configs := r.topicConfigs(ctx, admin.Throttled, names, leaderReplicas, followerReplicas)
	brokers := slices.Sorted(maps.Keys(rates))
	lowest := slices.Min(slices.Collect(maps.Values(rates)))
	var all []admin.Throttle
	for _, name := range names {
		if configs[name][leaderReplicas] != "" || configs[name][followerReplicas] != "" {
			all = append(all, admin.Throttle{Topic: name, Brokers: brokers, Rate: lowest})
		}
	}
	return all
}

// noThrottle is Apache's default rate. Some tools set it instead of removing a rate.
const noThrottle = 1<<63 - 1

// throttleRate returns the lower rate of a broker, or -1 if it hides a rate that is set, as some versions of Apache's do.
func (r *reader) throttleRate(ctx context.Context, broker int32) (int64, error) {
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType = kmsg.ConfigResourceTypeBroker
	resource.ResourceName = strconv.Itoa(int(broker))
	resource.ConfigNames = []string{leaderRate, followerRate}
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = append(req.Resources, resource)
	resp, err := r.ask(ctx, broker, req)
	if err != nil {
		return 0, err
	}
	lowest := int64(noThrottle)
	for _, described := range resp.(*kmsg.DescribeConfigsResponse).Resources {
		if err := kclient.ProtocolError(described.ErrorCode, described.ErrorMessage); err != nil {
			return 0, kclient.Permission(err, resp.Key(), "")
		}
		for _, config := range described.Configs {
			lowest = min(lowest, rateIn(config))
		}
	}
	return lowest, nil
}

func rateIn(config kmsg.DescribeConfigsResponseResourceConfig) int64 {
	isRate := config.Name == leaderRate || config.Name == followerRate
	isSet := config.Source == kmsg.ConfigSourceDynamicBrokerConfig || config.Source == kmsg.ConfigSourceDynamicDefaultBrokerConfig
	if !isRate || !isSet {
		return noThrottle
	}
	if config.Value == nil {
		return -1
	}
	rate, err := strconv.ParseInt(*config.Value, 10, 64)
	if err != nil {
		return -1
	}
	return rate
}
