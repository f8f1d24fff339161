package operate

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/reassign"
	"kdrill/internal/background"
)

// This file has the requests of [reassignCluster] for configs and retirements.

func (c reassignCluster) TopicConfigs(ctx context.Context, topics []string, names ...string) (map[string]reassign.Configs, error) {
	if topics == nil {
		m, err := c.client.Metadata(ctx)
		if err != nil {
			return nil, err
		}
		for _, t := range m.Topics {
			if t.Topic != nil {
				topics = append(topics, *t.Topic)
			}
		}
	}
	return c.describeTopics(ctx, topics, names, func(kmsg.ConfigSource) bool { return true })
}

func (c reassignCluster) TopicOverrides(ctx context.Context, topics []string, names ...string) (map[string]reassign.Configs, error) {
	return c.describeTopics(ctx, topics, names, func(s kmsg.ConfigSource) bool { return s == kmsg.ConfigSourceDynamicTopicConfig })
}

func (c reassignCluster) describeTopics(
	ctx context.Context, topics, names []string, isWanted func(kmsg.ConfigSource) bool,
) (map[string]reassign.Configs, error) {
	all := map[string]reassign.Configs{}
	const topicsAtOnce = 2000
	for chunk := range slices.Chunk(topics, topicsAtOnce) {
		resp, err := c.client.DescribeConfigs(ctx, chunk, names...)
		if err != nil {
			return nil, err
		}
		for _, topic := range resp.Resources {
			if topic.ErrorCode == 0 {
				all[topic.ResourceName] = topicConfigs(topic, isWanted)
			}
		}
	}
	return all, nil
}

func topicConfigs(topic kmsg.DescribeConfigsResponseResource, isWanted func(kmsg.ConfigSource) bool) reassign.Configs {
	values := reassign.Configs{}
	for _, config := range topic.Configs {
		if isWanted(config.Source) {
			values[config.Name] = *cmp.Or(config.Value, new(""))
		}
	}
	return values
}

// SetTopicConfigs prefers the controller, but any broker can do it. In KRaft mode, metadata may name a dead broker as the controller.
func (c reassignCluster) SetTopicConfigs(ctx context.Context, topics map[string]reassign.Configs) error {
	m, err := c.client.Brokers(ctx)
	if err != nil {
		return err
	}
	all := map[string]map[string]*string{}
	for name, configs := range topics {
		all[name] = configChanges(configs)
	}
	candidates := []int32{m.ControllerID}
	for _, b := range m.Brokers {
		candidates = append(candidates, b.NodeID)
	}
	answers := func(id int32) bool {
		addr := c.client.Addr(id)
		if addr == "" {
			return false
		}
		_, err := c.client.Ask(ctx, addr, kclient.APIVersions())
		return err == nil
	}
	return setConfigs(ctx, c.client, candidates[max(0, slices.IndexFunc(candidates, answers))], kmsg.ConfigResourceTypeTopic, all)
}

func configChanges(configs reassign.Configs) map[string]*string {
	changes := map[string]*string{}
	for name, value := range configs {
		changes[name] = nil
		if value != "" {
			changes[name] = &value
		}
	}
	return changes
}

func (c reassignCluster) BrokerConfigs(ctx context.Context, broker int32, names ...string) (map[string]reassign.BrokerConfig, error) {
	entries, err := c.client.BrokerConfigs(ctx, strconv.Itoa(int(broker)), names...)
	all := map[string]reassign.BrokerConfig{}
	for _, e := range entries {
		own, isOwn := e.From(kclient.SourceThisBroker)
		all[e.Name] = reassign.BrokerConfig{Value: cmp.Or(own, e.Value), IsOwn: isOwn}
	}
	return all, err
}

func (c reassignCluster) ConfigsOfBrokers(ctx context.Context, brokers []int32, names ...string) map[int32]reassign.Configs {
	all := map[int32]reassign.Configs{}
	var mu sync.Mutex
	var asking background.Group
	for _, id := range brokers {
		asking.Go(func() {
			configs, err := c.BrokerConfigs(ctx, id, names...)
			if err != nil || len(configs) == 0 {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			all[id] = reassign.Configs{}
			for name, config := range configs {
				all[id][name] = config.Value
			}
		})
	}
	asking.Wait()
	return all
}

func (c reassignCluster) SetBrokerConfigs(ctx context.Context, broker int32, configs reassign.Configs) error {
	own := map[string]map[string]*string{strconv.Itoa(int(broker)): configChanges(configs)}
	return setConfigs(ctx, c.client, broker, kmsg.ConfigResourceTypeBroker, own)
}

func (c reassignCluster) SetCordon(ctx context.Context, broker int32, dirs string) error {
	o := AlterConfigs{Broker: strconv.Itoa(int(broker)), Set: map[string]string{reassign.CordonConfig: dirs}}
	if dirs == "" {
		o = AlterConfigs{Broker: o.Broker, Unset: []string{reassign.CordonConfig}}
	}
	_, err := o.apply(ctx, Env{Client: c.client})
	return err
}

func (c reassignCluster) Fenced(ctx context.Context) ([]admin.Broker, bool) {
	return c.client.Fenced(ctx)
}

func (c reassignCluster) Unregister(ctx context.Context, broker int32) error {
	req := kmsg.NewPtrUnregisterBrokerRequest()
	req.BrokerID = broker
	_, err := c.client.Change(ctx, req)
	if errors.Is(err, kclient.ErrEmptyAnswer) { // the response has no items, and its own code reports no error
		return nil
	}
	return err
}

func (c reassignCluster) Retirements() map[int32]kclient.RetirementNote {
	return c.client.Retirements()
}

func (c reassignCluster) NoteRetirement(ctx context.Context, broker int32, note kclient.RetirementNote) error {
	return c.client.NoteRetirement(ctx, broker, note)
}
