package operate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
)

// A throttle limits the data that brokers copy for a move, in the same way as Apache's kafka-reassign-partitions: each
// broker has a rate, and each topic lists the affected replicas. It must be removed after the move, because it would
// slow down a broker that returns later.

const (
	leaderReplicas   = "leader.replication.throttled.replicas"
	followerReplicas = "follower.replication.throttled.replicas"
	leaderRate       = "leader.replication.throttled.rate"
	followerRate     = "follower.replication.throttled.rate"
)

// throttle first lists the affected replicas in the topics, and then sets the rate of every broker. If the second step
// fails, [Unthrottle] can still find the throttle.
func throttle(ctx context.Context, c *kclient.Client, all []relocation, rate int64) error {
	topics := map[string]map[string]*string{}
	list := func(r relocation, config string, brokers []int32) {
		for _, id := range brokers {
			if topics[r.Topic] == nil {
				topics[r.Topic] = map[string]*string{}
			}
			one := fmt.Sprintf("%d:%d", r.Partition, id)
			if old := topics[r.Topic][config]; old != nil {
				one = *old + "," + one
			}
			topics[r.Topic][config] = &one
		}
	}
	for _, r := range all {
		if adding := r.adding(); len(adding) > 0 {
			list(r, leaderReplicas, r.from)
			list(r, followerReplicas, adding)
		}
	}
	if len(topics) == 0 { // no data is copied
		return nil
	}
	if err := setTopics(ctx, c, topics); err != nil {
		return err
	}
	value := strconv.FormatInt(rate, 10)
	return setRates(ctx, c, &value)
}

// Throttled returns the topics that list throttled replicas.
func Throttled(ctx context.Context, c *kclient.Client) (topics []string, err error) {
	m, err := c.Metadata(ctx)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, t := range m.Topics {
		if t.Topic != nil {
			names = append(names, *t.Topic)
		}
	}
	if len(names) == 0 {
		return nil, nil
	}
	resp, err := c.DescribeConfigs(ctx, names, leaderReplicas, followerReplicas)
	if err != nil {
		return nil, fmt.Errorf("could not check for a remaining throttle: %w", err)
	}
	for _, r := range resp.Resources {
		if slices.ContainsFunc(r.Configs, func(e kmsg.DescribeConfigsResponseResourceConfig) bool { return e.Value != nil && *e.Value != "" }) {
			topics = append(topics, r.ResourceName)
		}
	}
	return topics, nil
}

// Unthrottle removes the throttle of moves, if there is one.
func Unthrottle(ctx context.Context, c *kclient.Client) error {
	names, err := Throttled(ctx, c)
	if err != nil || len(names) == 0 {
		return err
	}
	topics := map[string]map[string]*string{}
	for _, name := range names {
		topics[name] = map[string]*string{leaderReplicas: nil, followerReplicas: nil}
	}
	err = setRates(ctx, c, nil) // change the topics last, because they show that a throttle must be removed
	if err == nil {
		err = setTopics(ctx, c, topics)
	}
	if err != nil {
		return fmt.Errorf("could not remove the throttle everywhere, try again with kdrill topic move --verify: %w", err)
	}
	return nil
}

// setTopics sets configs of topics at the controller. In KRaft mode clients cannot reach it; a broker then forwards the
// request.
func setTopics(ctx context.Context, c *kclient.Client, all map[string]map[string]*string) error {
	m, err := c.Brokers(ctx)
	if err != nil {
		return err
	}
	return setConfigs(ctx, c, m.ControllerID, kmsg.ConfigResourceTypeTopic, all)
}

// setRates sets the rate of every running broker, or removes it if rate is nil. Each broker accepts only its own
// settings.
func setRates(ctx context.Context, c *kclient.Client, rate *string) error {
	m, err := c.Brokers(ctx)
	if err != nil {
		return err
	}
	for _, b := range m.Brokers {
		name := strconv.Itoa(int(b.NodeID))
		err := setConfigs(ctx, c, b.NodeID, kmsg.ConfigResourceTypeBroker, map[string]map[string]*string{name: {leaderRate: rate, followerRate: rate}})
		if err != nil {
			return err
		}
	}
	return nil
}

// setConfigs sets configs by resource and name at one broker. Nil values remove them.
func setConfigs(ctx context.Context, c *kclient.Client, at int32, kind kmsg.ConfigResourceType, all map[string]map[string]*string) error {
	return sendConfigs(ctx, c, at, configsRequest(kind, all))
}

func configsRequest(kind kmsg.ConfigResourceType, all map[string]map[string]*string) *kmsg.IncrementalAlterConfigsRequest {
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		r := kmsg.NewIncrementalAlterConfigsRequestResource()
		r.ResourceType, r.ResourceName = kind, name
		for _, config := range slices.Sorted(maps.Keys(all[name])) {
			one := kmsg.NewIncrementalAlterConfigsRequestResourceConfig()
			one.Name, one.Value = config, all[name][config]
			if one.Value == nil {
				one.Op = kmsg.IncrementalAlterConfigOpDelete
			}
			r.Configs = append(r.Configs, one)
		}
		req.Resources = append(req.Resources, r)
	}
	return req
}

func sendConfigs(ctx context.Context, c *kclient.Client, at int32, req *kmsg.IncrementalAlterConfigsRequest) error {
	resp, err := c.AtLeader(ctx, at, req)
	if err == nil {
		err = kclient.Outcome(resp)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", admin.NodeName(at), err)
	}
	return nil
}
