package state

import (
	"context"
	"errors"

	"github.com/go-zookeeper/zk"

	"kdrill/internal/layout"
	"kdrill/node/broker/zookeeper"
)

// CreateTopic writes a new topic and its overrides. The controller then creates the partitions.
func (z ZooKeeper) CreateTopic(ctx context.Context, name string, a layout.TopicAssignment, overrides map[string]string) error {
	path, configPath := layout.Topic(name), layout.EntityConfig("topics", name)
	data := layout.Encode(a)
	config := layout.Encode(layout.EntityConfiguration{Version: 1, Config: overrides})
	_, err := z.Session.Multi(ctx, zookeeper.CreateRequest(path, data, 0), zookeeper.CreateRequest(configPath, config, 0))
	if errors.Is(err, zk.ErrNodeExists) { // possibly only a configuration, left over or created in advance
		_, err = z.Session.Multi(ctx, zookeeper.CreateRequest(path, data, 0), &zk.SetDataRequest{Path: configPath, Data: config, Version: -1})
	}
	if errors.Is(err, zk.ErrNodeExists) {
		if found, _, readErr := z.Session.Get(ctx, path); readErr == nil && string(found) == string(data) {
			return nil // our own: the answer to an earlier attempt was lost
		}
	}
	if errors.Is(err, zk.ErrNodeExists) || errors.Is(err, zk.ErrNoNode) {
		return ErrExists
	}
	return err
}

// Assignment returns the brokers of each partition of a topic. The version is for [ZooKeeper.Assign].
func (z ZooKeeper) Assignment(ctx context.Context, topic string) (a layout.TopicAssignment, version int32, err error) {
	data, stat, err := z.Session.Get(ctx, layout.Topic(topic))
	if errors.Is(err, zk.ErrNoNode) {
		return a, 0, ErrMissing
	}
	if err != nil {
		return a, 0, err
	}
	a, err = layout.Decode[layout.TopicAssignment](layout.Topic(topic), data)
	return a, stat.Version, err
}

// Assign replaces the assignment of a topic, unless it has changed since the given version.
func (z ZooKeeper) Assign(ctx context.Context, topic string, a layout.TopicAssignment, version int32) error {
	return z.Session.Set(ctx, layout.Topic(topic), layout.Encode(a), version)
}

// DeleteTopic marks a topic for deletion. The controller then deletes it.
func (z ZooKeeper) DeleteTopic(ctx context.Context, name string) error {
	if _, err := z.Session.Create(ctx, layout.DeleteTopic(name), nil, 0); err != nil && !errors.Is(err, zk.ErrNodeExists) {
		return err
	}
	return nil
}

// BeingDeleted reports whether a topic is marked for deletion.
func (z ZooKeeper) BeingDeleted(ctx context.Context, name string) (bool, error) {
	return z.Session.Exists(ctx, layout.DeleteTopic(name))
}
