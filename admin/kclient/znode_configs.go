package kclient

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/zookeeper/znodes"
	"kdrill/internal/background"
	"kdrill/internal/layout"
)

// A broker answers a request for the configs of a topic from the topic's znode and from its own configs. This file does the same.

type (
	config       = kmsg.DescribeConfigsResponseResourceConfig
	configsOwner = kmsg.DescribeConfigsResponseResource
)

// brokerSynonyms has the configs of a broker that give the default of a topic's config. The first one with a value applies.
// Source: ServerTopicConfigSynonyms in Kafka 3.9.
var brokerSynonyms = map[string][]string{
	"cleanup.policy":                      {"log.cleanup.policy"},
	"compression.gzip.level":              {"compression.gzip.level"},
	"compression.lz4.level":               {"compression.lz4.level"},
	"compression.type":                    {"compression.type"},
	"compression.zstd.level":              {"compression.zstd.level"},
	"confluent.tier.enable":               {"confluent.tier.enable"},
	"delete.retention.ms":                 {"log.cleaner.delete.retention.ms"},
	"file.delete.delay.ms":                {"log.segment.delete.delay.ms"},
	"flush.messages":                      {"log.flush.interval.messages"},
	"flush.ms":                            {"log.flush.interval.ms", "log.flush.scheduler.interval.ms"},
	"index.interval.bytes":                {"log.index.interval.bytes"},
	"local.retention.bytes":               {"log.local.retention.bytes"},
	"local.retention.ms":                  {"log.local.retention.ms"},
	"max.compaction.lag.ms":               {"log.cleaner.max.compaction.lag.ms"},
	"max.message.bytes":                   {"message.max.bytes"},
	"message.downconversion.enable":       {"log.message.downconversion.enable"},
	"message.format.version":              {"log.message.format.version"},
	"message.timestamp.after.max.ms":      {"log.message.timestamp.after.max.ms"},
	"message.timestamp.before.max.ms":     {"log.message.timestamp.before.max.ms"},
	"message.timestamp.difference.max.ms": {"log.message.timestamp.difference.max.ms"},
	"message.timestamp.type":              {"log.message.timestamp.type"},
	"min.cleanable.dirty.ratio":           {"log.cleaner.min.cleanable.ratio"},
	"min.compaction.lag.ms":               {"log.cleaner.min.compaction.lag.ms"},
	"min.insync.replicas":                 {"min.insync.replicas"},
	"preallocate":                         {"log.preallocate"},
	"retention.bytes":                     {"log.retention.bytes"},
	"retention.ms":                        {"log.retention.ms", "log.retention.minutes", "log.retention.hours"},
	"segment.bytes":                       {"log.segment.bytes"},
	"segment.index.bytes":                 {"log.index.size.max.bytes"},
	"segment.jitter.ms":                   {"log.roll.jitter.ms", "log.roll.jitter.hours"},
	"segment.ms":                          {"log.roll.ms", "log.roll.hours"},
	"unclean.leader.election.enable":      {"unclean.leader.election.enable"},
}

// TopicConfigSynonyms returns the usual configs of topics, each with the settings of brokers that are its default.
func TopicConfigSynonyms() map[string][]string { return maps.Clone(brokerSynonyms) }

var errNoZnodes = errors.New("the znodes cannot be read")

// describeFromZnodes answers a request for the configs of topics without a broker's thread. The answer has no documentation, and
// lacks the unset configs for which brokers have no default.
func (c *Client) describeFromZnodes(ctx context.Context, req *kmsg.DescribeConfigsRequest) (*kmsg.DescribeConfigsResponse, error) {
	v, err := c.view(ctx)
	if err != nil || c.lookAtZooKeeper(ctx).state != zooKeeperServes {
		return nil, cmp.Or(err, errNoZnodes)
	}
	defaults, err := c.topicDefaults(ctx, v)
	if err != nil {
		return nil, err
	}
	own, err := c.readOwnConfigs(ctx, req.Resources)
	if err != nil {
		return nil, err
	}
	resp := kmsg.NewPtrDescribeConfigsResponse()
	for i, asked := range req.Resources {
		topic := configsOwner{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		if own[i] == nil {
			topic.ErrorCode = kerr.UnknownTopicOrPartition.Code
		} else {
			topic.Configs = mergeConfigs(asked.ConfigNames, own[i], defaults)
		}
		resp.Resources = append(resp.Resources, topic)
	}
	return resp, nil
}

// readOwnConfigs returns the settings of each topic, nil for a topic that does not exist.
func (c *Client) readOwnConfigs(ctx context.Context, topics []kmsg.DescribeConfigsRequestResource) ([]map[string]string, error) {
	const readsInFlight = 32
	c.zooKeeper.Lock()
	defer c.zooKeeper.Unlock()
	session := c.useSession()
	if session == nil {
		return nil, errNoZnodes
	}
	limited, cancel := context.WithTimeout(ctx, znodeTimeout)
	defer cancel()
	if err := session.Sync(limited, layout.Config); err != nil {
		return nil, err
	}
	own := make([]map[string]string, len(topics))
	whileIntact, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var reading background.Group
	slots := make(chan struct{}, readsInFlight)
	for i := 0; i < len(topics) && whileIntact.Err() == nil; i++ {
		slots <- struct{}{}
		reading.Go(func() {
			defer func() { <-slots }()
			var err error
			if own[i], err = readTopicZnode(whileIntact, session, topics[i].ResourceName); err != nil {
				fail(err)
			}
		})
	}
	reading.Wait()
	return own, context.Cause(whileIntact)
}

func readTopicZnode(ctx context.Context, session *znodes.Client, topic string) (map[string]string, error) {
	at := layout.EntityConfig("topics", topic)
	if strings.Contains(topic, "/") || znodes.Check(at) != nil {
		return nil, kerr.InvalidTopicException
	}
	ctx, cancel := context.WithTimeout(ctx, znodeTimeout)
	defer cancel()
	own := map[string]string{}
	data, err := session.Data(ctx, at)
	if znodes.IsMissing(err) { // other tools have created topics without this znode
		if _, err = session.Data(ctx, layout.Topic(topic)); znodes.IsMissing(err) {
			return nil, nil
		}
	}
	if err != nil || len(data) == 0 {
		return own, err
	}
	stored, err := layout.Decode[layout.EntityConfiguration](at, data)
	maps.Copy(own, stored.Config)
	return own, err
}

// topicDefaults returns the configs of a topic without settings of its own.
func (c *Client) topicDefaults(ctx context.Context, v *clusterView) (map[string]config, error) {
	ofBroker, err := c.configsOfAnyBroker(ctx, v, c.membersByResponse(v), slices.Concat(slices.Collect(maps.Values(brokerSynonyms))...)...)
	defaults := map[string]config{}
	for name, synonyms := range brokerSynonyms {
		if i := slices.IndexFunc(synonyms, func(synonym string) bool { return ofBroker[synonym].Value != nil }); i >= 0 {
			from := ofBroker[synonyms[i]]
			value := inUnitOf(name, from.Name, *from.Value)
			defaults[name] = config{Name: name, Value: &value, Source: from.Source, IsDefault: from.IsDefault}
		}
	}
	return defaults, err
}

// DefaultsOfTopics returns the values that a broker gives to the usual configs of topics. It needs DescribeConfigs on the cluster.
func (c *Client) DefaultsOfTopics(ctx context.Context) (map[string]string, error) {
	v, err := c.view(ctx)
	if err != nil {
		return nil, err
	}
	defaults, err := c.topicDefaults(ctx, v)
	values := map[string]string{}
	for name, one := range defaults {
		values[name] = valueOf(one)
	}
	return values, err
}

// mergeConfigs returns the named configs of a topic, or all of them if none is named.
func mergeConfigs(names []string, own map[string]string, defaults map[string]config) (merged []config) {
	if len(names) == 0 {
		names = slices.AppendSeq(slices.Collect(maps.Keys(defaults)), maps.Keys(own))
		slices.Sort(names)
		names = slices.Compact(names)
	}
	for _, name := range names {
		inherited, hasDefault := defaults[name]
		value, isSet := own[name]
		if !isSet && hasDefault {
			merged = append(merged, inherited)
		}
		if !isSet {
			continue
		}
		set := config{Name: name, Value: new(strings.TrimSpace(value)), Source: kmsg.ConfigSourceDynamicTopicConfig}
		set.ConfigSynonyms = append(set.ConfigSynonyms, asSynonym(set))
		if hasDefault {
			set.ConfigSynonyms = append(set.ConfigSynonyms, asSynonym(inherited))
		}
		merged = append(merged, set)
	}
	return merged
}

func asSynonym(c config) kmsg.DescribeConfigsResponseResourceConfigConfigSynonym {
	return kmsg.DescribeConfigsResponseResourceConfigConfigSynonym{Name: c.Name, Value: c.Value, Source: c.Source}
}

// membersByResponse returns the advertised addresses in the order of [Client.addrs].
func (c *Client) membersByResponse(v *clusterView) []string {
	addrs, _ := c.addrs()
	return slices.DeleteFunc(addrs, func(addr string) bool { return !slices.Contains(v.members, addr) })
}

// configsOfAnyBroker returns some configs of the first broker that answers. A broker has them in its memory.
func (c *Client) configsOfAnyBroker(ctx context.Context, v *clusterView, addrs []string, names ...string) (map[string]config, error) {
	if len(addrs) == 0 {
		return nil, errNoBroker
	}
	addr, _, err := c.firstAlive(ctx, addrs)
	if err != nil {
		return nil, err
	}
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(v.ids[addr])), ConfigNames: names},
	}
	resp, err := c.AskAside(ctx, addr, req)
	if err == nil {
		err = Outcome(resp)
	}
	if err != nil {
		return nil, err
	}
	configs := map[string]config{}
	for _, one := range resp.(*kmsg.DescribeConfigsResponse).Resources[0].Configs {
		configs[one.Name] = one
	}
	return configs, nil
}

func valueOf(c config) string {
	if c.Value == nil {
		return ""
	}
	return *c.Value
}
