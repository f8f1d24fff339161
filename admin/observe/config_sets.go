package observe

import (
	"context"
	"fmt"
	"hash/crc32"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin/kclient"
	"kdrill/admin/observe/history"
	"kdrill/admin/values/configset"
	"kdrill/internal/lazy"
	"kdrill/internal/secret"
)

// askConfigSets is the name of this query in observation.busy and due.
const askConfigSets = "config sets"

// The limits for reading configs. A response has all configs, also the defaults: about 1.5 kB for a topic, and 20 kB for a broker.
const (
	configSetsEvery  = 30 * time.Second
	configSetsSoon   = 5 * time.Second // while some were never read
	topicsInTurn     = 100
	brokersInTurn    = 3
	topicsInOneLook  = 500
	brokersInOneLook = 12
)

// topicsOfFindings returns some topics that the latest findings are about.
func (w *world) topicsOfFindings() map[string]bool {
	topics := map[string]bool{}
	for _, f := range w.judgement.Findings {
		if len(topics) >= topicsInTurn/2 {
			break
		}
		topics[f.Subject] = true
		if f.Record != nil {
			topics[f.Record.Topic] = true
		}
		if g := w.Groups[f.Subject]; g != nil && len(g.Partitions) > 0 {
			topics[g.Partitions[0].Topic] = true
		}
	}
	return topics
}

// askConfigSets reads configs in turn. New topics and brokers are read soon, because only later changes can be noticed.
func (o *observation) askConfigSets(ctx context.Context, now time.Time) {
	if o.recorded == nil || o.busy[askConfigSets] || o.busy[askRecording] {
		return
	}
	since := now
	if !o.isDue(askConfigSets, configSetsEvery, now) {
		if !o.isDue(askConfigSets+"/new", configSetsSoon, now) {
			return
		}
		since = time.Time{}.Add(1)
	}
	turn := o.world.configHistory.NextTurn(since, o.world.topicsOfFindings(), topicsInTurn, brokersInTurn)
	if len(turn.Topics)+len(turn.Brokers) > 0 {
		o.start(ctx, askConfigSets, func(ctx context.Context, post func(func(*world))) { readConfigTurn(ctx, o.client, turn, post) })
	}
}

// readConfigSetsEarly is [readEarly] for the configs that a single reading compares.
func (l *look) readConfigSetsEarly(ctx context.Context, c *kclient.Client) (await func(post func(func(*world)))) {
	turn := l.world.configHistory.NextTurn(time.Now(), l.world.topicsOfFindings(), topicsInOneLook, brokersInOneLook)
	parts := []history.ConfigTurn{{Topics: turn.Topics}}
	for _, id := range turn.Brokers {
		parts = append(parts, history.ConfigTurn{Brokers: []int32{id}, Shared: turn.Shared})
	}
	var awaits []func(func(func(*world)))
	for _, part := range parts {
		awaits = append(awaits, readEarly(func(post func(func(*world))) { readConfigTurn(ctx, c, part, post) }))
	}
	return func(post func(func(*world))) {
		for _, await := range awaits {
			await(post)
		}
	}
}

func readConfigTurn(ctx context.Context, c *kclient.Client, t history.ConfigTurn, post func(func(*world))) {
	if len(t.Topics) > 0 {
		resp, err := c.DescribeConfigs(ctx, t.Topics)
		at := time.Now()
		post(func(w *world) {
			for _, name := range t.Topics {
				w.configHistory.AskedAt[history.TopicOwner(name)] = at
			}
			w.applyTopicConfigs(resp, err, at)
		})
	}
	for _, id := range t.Brokers {
		resp, err := c.Ask(ctx, c.Addr(id), brokerConfigsRequest(id))
		at := time.Now()
		post(func(w *world) {
			w.configHistory.AskedAt[history.BrokerOwner(id)] = at
			if w.acceptConfigs(err) {
				w.applyBrokerConfigs(id, id == t.Shared, resp.(*kmsg.DescribeConfigsResponse), at)
			}
		})
	}
}

func brokerConfigsRequest(id int32) *kmsg.DescribeConfigsRequest {
	resource := kmsg.NewDescribeConfigsRequestResource()
	resource.ResourceType = kmsg.ConfigResourceTypeBroker
	resource.ResourceName = strconv.Itoa(int(id))
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.IncludeSynonyms = true // they have the values that others override
	req.Resources = append(req.Resources, resource)
	return req
}

// acceptConfigs reports whether there is no error, and records a refusal.
func (w *world) acceptConfigs(err error) bool {
	if kclient.Refused(err) || kclient.Withheld(err) {
		w.configHistory.Refusal = kclient.Plain(err)
	}
	return err == nil
}

// acceptConfigResource is acceptConfigs for one part of a response. A deleted topic is no refusal.
func (w *world) acceptConfigResource(r *kmsg.DescribeConfigsResponseResource, topic string) bool {
	if r.ErrorCode == kerr.UnknownTopicOrPartition.Code {
		return false
	}
	err := kclient.Permission(kclient.ProtocolError(r.ErrorCode, r.ErrorMessage), int16(kmsg.DescribeConfigs), topic)
	return w.acceptConfigs(err) && len(r.Configs) > 0
}

func (w *world) applyTopicConfigs(resp *kmsg.DescribeConfigsResponse, err error, at time.Time) {
	h := &w.configHistory
	h.Refusal = ""
	if !w.acceptConfigs(err) {
		return
	}
	for i := range resp.Resources {
		r := &resp.Resources[i]
		if t := w.Topics[r.ResourceName]; t != nil && w.acceptConfigResource(r, t.Name) {
			w.noteConfigsAnswered(at)
			values := valuesFrom(r.Configs, kmsg.ConfigSourceDynamicTopicConfig)
			h.Apply(configset.ConfigSet{ConfigOwner: history.TopicOwner(t.Name), TopicID: t.ID, Values: values, ReadAt: at})
		}
	}
}

func (w *world) applyBrokerConfigs(id int32, withShared bool, resp *kmsg.DescribeConfigsResponse, at time.Time) {
	if len(resp.Resources) != 1 || !w.acceptConfigResource(&resp.Resources[0], "") {
		return
	}
	own, shared := BrokerConfigSets(id, resp.Resources[0].Configs, at)
	w.configHistory.Apply(own)
	if withShared {
		w.configHistory.Apply(shared)
	}
}

// BrokerConfigSets returns the configs of a broker and of all brokers, from a response with synonyms.
func BrokerConfigSets(id int32, configs []kmsg.DescribeConfigsResponseResourceConfig, at time.Time) (own, shared configset.ConfigSet) {
	own = configset.ConfigSet{
		ConfigOwner: history.BrokerOwner(id), Values: valuesFrom(configs, kmsg.ConfigSourceStaticBrokerConfig), ReadAt: at,
		InternalReplicas: internalReplicas(configs), Replaced: map[string]string{}, HasLayers: true,
		OffsetsRetention: offsetsRetention(configs),
	}
	for name, value := range valuesFrom(configs, kmsg.ConfigSourceDynamicBrokerConfig) {
		own.Replaced[name] = own.Values[name]
		own.Values[name] = value
	}
	defaults := valuesFrom(configs, kmsg.ConfigSourceDynamicDefaultBrokerConfig)
	return own, configset.ConfigSet{ConfigOwner: configset.ConfigOwner{Name: configset.AllBrokers}, Values: defaults, ReadAt: at}
}

// internalReplicas returns [configset.ConfigSet.InternalReplicas].
func internalReplicas(configs []kmsg.DescribeConfigsResponseResourceConfig) map[string]int {
	factors := map[string]int{}
	for topic, name := range configset.InternalTopicFactors {
		for _, c := range configs {
			if c.Name == name {
				factors[topic], _ = strconv.Atoi(orEmpty(c.Value)) // 0 for a hidden value
			}
		}
	}
	return factors
}

// offsetsRetention returns [configset.ConfigSet.OffsetsRetention].
func offsetsRetention(configs []kmsg.DescribeConfigsResponseResourceConfig) time.Duration {
	const century = 100 * 365 * 24 * 60
	for _, c := range configs {
		if c.Name == "offsets.retention.minutes" {
			minutes, _ := strconv.Atoi(orEmpty(c.Value)) // 0 for a hidden value
			return time.Duration(min(max(minutes, 0), century)) * time.Minute
		}
	}
	return 0
}

// valuesFrom returns the configs that are set at one source.
func valuesFrom(configs []kmsg.DescribeConfigsResponseResourceConfig, source kmsg.ConfigSource) map[string]string {
	values := map[string]string{}
	for _, c := range configs {
		if len(c.ConfigSynonyms) == 0 && c.Source == source {
			values[c.Name] = storedValue(c.Name, orEmpty(c.Value), c.IsSensitive)
		}
		for _, synonym := range c.ConfigSynonyms {
			if synonym.Source == source {
				values[synonym.Name] = storedValue(synonym.Name, orEmpty(synonym.Value), c.IsSensitive)
			}
		}
	}
	return values
}

var (
	plainValue    = lazy.Regexp(`^[\w.,:*-]{1,60}$`)
	ordinaryValue = lazy.Regexp(`^(-?\d+|true|false)$`)
)

// storedValue returns a value as in [configset.ConfigSet.Values]. A secret gets no digest, which would help to guess it.
func storedValue(name, value string, sensitive bool) string {
	switch {
	case sensitive, !ordinaryValue().MatchString(value) && secret.IsName(name):
		return configset.HiddenValue
	case value == "":
		return `""`
	case plainValue().MatchString(value):
		return value
	}
	return fmt.Sprintf("%s%04x", configset.DigestPrefix, uint16(crc32.ChecksumIEEE([]byte(secret.Hide(value)))))
}
