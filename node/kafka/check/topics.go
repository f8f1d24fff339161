// Package check checks the requests that change a cluster: names and configurations of topics. The controllers of both
// modes, with and without ZooKeeper, use it. Errors have a code and a message for the client, see package refusal.
package check

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"kdrill/node/kafka/log"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/settings"
)

// MetadataTopic is the metadata log of controllers without ZooKeeper. A topic with that name would be mistaken for it.
const MetadataTopic = "__cluster_metadata"

// TopicName returns an error if the name is invalid for any topic.
func TopicName(name string) error {
	if err := log.CheckTopic(name); err != nil {
		return refusal.New(kerr.InvalidTopicException, "%v", err)
	}
	return nil
}

// Collision returns an error if a new name differs from an existing one only by . and _. Names of metrics have _ for
// both.
func Collision(name string, existing iter.Seq[string]) error {
	if !strings.ContainsAny(name, "._") {
		return nil
	}
	metric := strings.ReplaceAll(name, ".", "_")
	for other := range existing {
		if strings.ReplaceAll(other, ".", "_") == metric {
			return refusal.New(kerr.InvalidTopicException, "%s collides with topic %s: . and _ are treated as equal", name, other)
		}
	}
	return nil
}

// TopicConfigs returns an error if a topic's overrides are invalid. table has the configurations that it can have.
func TopicConfigs(table settings.Table, overrides map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(overrides)) {
		d, ok := table.Find(name)
		if !ok {
			return refusal.New(kerr.InvalidConfig, "unknown topic config name: %s", name)
		}
		if err := d.Validate(overrides[name]); err != nil {
			return refusal.New(kerr.InvalidConfig, "%v", err)
		}
		if name == "remote.storage.enable" && strings.EqualFold(overrides[name], "true") {
			return refusal.New(kerr.InvalidConfig, "tiered storage is disabled in the broker: remote.storage.enable cannot be true")
		}
	}
	return nil
}
