package reassign

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"kdrill/admin/kclient"
)

const (
	leaderReplicas   = "leader.replication.throttled.replicas"
	followerReplicas = "follower.replication.throttled.replicas"
	leaderRate       = "leader.replication.throttled.rate"
	followerRate     = "follower.replication.throttled.rate"
	dirRate          = "replica.alter.log.dirs.io.max.bytes.per.second"

	allReplicas = "*"
	hiddenRate  = "hidden" // some of Apache's brokers report only that a rate is set
)

// throttleKey names a topic's list of replicas or, without a topic, a broker's rate.
type throttleKey struct {
	Topic  string `json:"topic,omitempty"`
	Broker int32  `json:"broker,omitempty"`
	Config string `json:"config"`
}

func (k throttleKey) isRate() bool { return k.Topic == "" }

// throttleSettings has values by key. An empty value is not set. What could not be read has no key.
type throttleSettings map[throttleKey]string

// topics returns the topics that list throttled replicas.
func (all throttleSettings) topics() []string {
	names := map[string]bool{}
	for key, value := range all {
		if !key.isRate() && value != "" {
			names[key.Topic] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// readThrottledReplicas returns the lists of some topics, or of all.
func (e Executor) readThrottledReplicas(ctx context.Context, only ...string) (throttleSettings, error) {
	topics, err := e.Cluster.TopicConfigs(ctx, only, leaderReplicas, followerReplicas)
	if err != nil {
		return nil, fmt.Errorf("could not check for a remaining throttle: %w", err)
	}
	all := throttleSettings{}
	for topic, configs := range topics {
		for _, name := range []string{leaderReplicas, followerReplicas} {
			all[throttleKey{Topic: topic, Config: name}] = configs[name]
		}
	}
	return all, nil
}

// readRates adds the rates of the members that answer. It returns the errors of the others, unless the user lacks the permission.
func (e Executor) readRates(ctx context.Context, into throttleSettings) (failures map[int32]error, err error) {
	m, err := e.Cluster.Metadata(ctx, nil)
	if err != nil {
		return nil, err
	}
	failures = map[int32]error{}
	for _, id := range slices.Sorted(maps.Keys(m.Brokers)) {
		configs, err := e.Cluster.BrokerConfigs(ctx, id, leaderRate, followerRate, dirRate)
		if kclient.Denied(err) || ctx.Err() != nil {
			return nil, cmp.Or(err, ctx.Err())
		}
		if err != nil {
			failures[id] = err
			continue
		}
		for _, name := range []string{leaderRate, followerRate, dirRate} {
			key := throttleKey{Broker: id, Config: name}
			into[key] = ""
			if configs[name].IsOwn {
				into[key] = cmp.Or(configs[name].Value, hiddenRate)
			}
		}
	}
	return failures, nil
}

// writeThrottles changes each broker that answers, and then the topics. It returns the first error, and the keys that may be unchanged.
func (e Executor) writeThrottles(ctx context.Context, all throttleSettings) (failed map[throttleKey]bool, first error) {
	lists := map[string]Configs{}
	rates := map[int32]Configs{}
	for key, value := range all {
		if key.isRate() {
			rates[key.Broker] = withConfig(rates[key.Broker], key.Config, value)
		} else {
			lists[key.Topic] = withConfig(lists[key.Topic], key.Config, value)
		}
	}
	failures := map[int32]error{}
	for _, id := range slices.Sorted(maps.Keys(rates)) { // each broker accepts only its own settings
		failures[id] = e.Cluster.SetBrokerConfigs(ctx, id, rates[id])
		first = cmp.Or(first, failures[id])
	}
	var ofTopics error
	if len(lists) > 0 {
		ofTopics = e.Cluster.SetTopicConfigs(ctx, lists)
	}
	failed = map[throttleKey]bool{}
	for key := range all {
		failed[key] = key.isRate() && failures[key.Broker] != nil || !key.isRate() && ofTopics != nil
	}
	return failed, cmp.Or(ofTopics, first)
}

func withConfig(configs Configs, name, value string) Configs {
	if configs == nil {
		configs = Configs{}
	}
	configs[name] = value
	return configs
}
