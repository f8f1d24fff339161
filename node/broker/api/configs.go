package api

import (
	"context"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/broker/state"
	"kdrill/node/kafka/check"
	"kdrill/node/kafka/refusal"
)

// entity is the owner of a configuration: a topic, a broker, or, with an empty name, all brokers.
type entity struct {
	kind kmsg.ConfigResourceType
	name string
}

// path returns the path of an entity's configuration in ZooKeeper, below /config.
func (e entity) path() string {
	switch {
	case e.kind == kmsg.ConfigResourceTypeTopic:
		return "topics/" + e.name
	case e.name == "":
		return "brokers/" + state.AllBrokers
	}
	return "brokers/" + e.name
}

// mayChange returns an error if this broker cannot change an entity's configuration.
func (b *Broker) mayChange(e entity) error {
	switch e.kind {
	case kmsg.ConfigResourceTypeTopic:
		if err := check.TopicName(e.name); err != nil {
			return err
		}
		if b.Cache.Current().Topics[e.name] == nil {
			return refusal.New(kerr.UnknownTopicOrPartition, "there is no topic %s", e.name)
		}
		return nil
	case kmsg.ConfigResourceTypeBroker:
		if e.name == "" {
			return nil
		}
		return b.isOwnName(e.name)
	}
	return refusal.New(kerr.InvalidRequest, "only topics and brokers have configurations that can be changed this way, not resource type %v", e.kind)
}

// isOwnName returns an error for a change meant for another broker.
func (b *Broker) isOwnName(name string) error {
	if name != strconv.Itoa(int(b.Settings.BrokerID)) {
		return refusal.New(kerr.InvalidRequest, "unexpected broker id, expected %d or an empty string, but received %s", b.Settings.BrokerID, name)
	}
	return nil
}

// check checks the complete new configuration of an entity and returns it in the form for ZooKeeper.
func (b *Broker) check(e entity, now, next map[string]string) (stored map[string]string, err error) {
	if e.kind == kmsg.ConfigResourceTypeTopic {
		return next, check.TopicConfigs(b.Settings.Topics(), next)
	}
	return b.Own.CheckConfigs(e.name == "", now, next)
}

// changeConfigs writes an entity's configuration and notifies all brokers. If the controllers write it, changeConfigs only
// checks it.
func (b *Broker) changeConfigs(ctx context.Context, e entity, validateOnly bool, change func(entity, map[string]string) (map[string]string, error)) error {
	if err := b.mayChange(e); err != nil {
		return err
	}
	validateOnly = validateOnly || b.Forward != nil
	override := func() error {
		return b.State.Override(ctx, e.path(), func(now map[string]string) (map[string]string, error) {
			next, err := change(e, now)
			if err != nil {
				return nil, err
			}
			if next, err = b.check(e, now, next); err == nil && validateOnly {
				err = state.ErrKeep
			}
			return next, err
		})
	}
	if e.kind != kmsg.ConfigResourceTypeBroker {
		return override()
	}
	return b.Own.Reconfigure(func() error {
		if err := override(); err != nil || validateOnly {
			return err
		}
		return b.Own.FollowConfigs(ctx, e.name == "") // apply it here at once, so that the next request sees it
	})
}
