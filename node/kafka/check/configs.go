package check

import (
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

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

// AlterList appends items to a list, or removes them from it.
func AlterList(now, items []string, op kmsg.IncrementalAlterConfigOp) []string {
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
