package check

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/internal/properties"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/settings"
)

// BrokerConfigs returns an error if the configuration of a broker, or of all with an empty name, cannot change from now to
// next. It checks for a controller: what depends on the broker's listeners and files, only the broker itself can change.
func BrokerConfigs(values settings.Values, name string, now, next map[string]string) error {
	if err := values.CheckAll(now, next, name == ""); err != nil {
		return refusal.New(kerr.InvalidRequest, "%v", err)
	}
	for _, key := range slices.Sorted(maps.Keys(next)) {
		if before, had := now[key]; settings.OfListeners(key) && (!had || before != next[key]) {
			return refusal.New(kerr.InvalidRequest, "only broker %s can check %s: send the change to that broker, not to a controller", name, key)
		}
	}
	if err := values.After(name == "", next).Contradiction(); err != nil {
		return refusal.New(kerr.InvalidRequest, "%v", err)
	}
	return nil
}

// GroupConfigs returns an error if the configuration of a group is invalid. values has the limits for all groups.
func GroupConfigs(values settings.Values, overrides map[string]string) error {
	table := settings.Group()
	for _, name := range slices.Sorted(maps.Keys(overrides)) {
		d, ok := table.Find(name)
		if !ok {
			return refusal.New(kerr.InvalidConfig, "unknown group config name: %s", name)
		}
		value := overrides[name]
		if err := d.Validate(value); err != nil {
			return refusal.New(kerr.InvalidConfig, "%v", err)
		}
		if name != "share.auto.offset.reset" {
			continue
		}
		if ago, ok := strings.CutPrefix(strings.ToLower(value), settings.ByDuration); ok {
			if _, err := settings.ParseDuration(ago); err != nil {
				return refusal.New(kerr.InvalidConfig, "invalid value %s for configuration %s: %v", value, name, err)
			}
		} else if !slices.Contains([]string{"latest", "earliest"}, strings.ToLower(value)) {
			return refusal.New(kerr.InvalidConfig, "invalid value %s for configuration %s: it is none of latest, earliest, by_duration:PT1H", value, name)
		}
	}
	if err := values.CheckGroup(overrides); err != nil {
		return refusal.New(kerr.InvalidConfig, "%v", err)
	}
	return nil
}

// Increment returns the new values of the configurations that IncrementalAlterConfigs changes, nil for those that it deletes.
// A list that a broker does not set starts with its default, as in Kafka: a controller cannot know its server.properties.
func Increment(values settings.Values, kind kmsg.ConfigResourceType, now map[string]string, changes []kmsg.IncrementalAlterConfigsRequestResourceConfig) (map[string]*string, error) {
	next := map[string]*string{}
	for _, c := range changes {
		if _, twice := next[c.Name]; twice {
			return nil, refusal.New(kerr.InvalidRequest, "%s occurs more than once", c.Name)
		}
		switch {
		case c.Op == kmsg.IncrementalAlterConfigOpDelete:
			next[c.Name] = nil
			continue
		case c.Value == nil:
			return nil, refusal.New(kerr.InvalidRequest, "null value not supported for %s", c.Name)
		case c.Op == kmsg.IncrementalAlterConfigOpSet:
			next[c.Name] = c.Value
			continue
		}
		d, ok := values.FindDynamic(c.Name)
		if kind == kmsg.ConfigResourceTypeTopic {
			d, ok = values.Topics().Find(c.Name)
		}
		if !ok || d.Type != kmsg.ConfigTypeList {
			return nil, refusal.New(kerr.InvalidConfig, "%s is not a list: it can only be set or deleted", c.Name)
		}
		value, ok := now[c.Name]
		if !ok && kind == kmsg.ConfigResourceTypeTopic {
			value = values.TopicDefault(c.Name)
		} else if !ok {
			value = d.DefaultText()
		}
		next[c.Name] = new(strings.Join(alterList(properties.List(value), properties.List(*c.Value), c.Op), ","))
	}
	return next, nil
}

// alterList appends items to a list, or removes them from it.
func alterList(now, items []string, op kmsg.IncrementalAlterConfigOp) []string {
	if op == kmsg.IncrementalAlterConfigOpSubtract {
		return slices.DeleteFunc(now, func(item string) bool { return slices.Contains(items, item) })
	}
	for _, item := range items {
		if !slices.Contains(now, item) {
			now = append(now, item)
		}
	}
	return now
}
