package settings

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Entry is one configuration for DescribeConfigs. Its sources are ordered by priority.
type Entry struct {
	Definition
	Value    *string
	Source   kmsg.ConfigSource
	Synonyms []Synonym
	ReadOnly bool // changes need a restart
}

// strongest returns the effective value and its source. If no source has a value, it returns the default.
func (e Entry) strongest() (*string, kmsg.ConfigSource) {
	if len(e.Synonyms) == 0 {
		return e.Default, kmsg.ConfigSourceDefaultConfig
	}
	return e.Synonyms[0].Value, e.Synonyms[0].Source
}

// Synonym is a value of a configuration and its source.
type Synonym struct {
	Name   string
	Value  *string
	Source kmsg.ConfigSource
}

// DescribeTopic returns the configurations of a topic and its overrides, sorted by name.
func (v Values) DescribeTopic(overrides map[string]string) []Entry {
	return v.describe(v.topics, overrides, kmsg.ConfigSourceDynamicTopicConfig)
}

// DescribeGroup returns the configurations of a group and its overrides, sorted by name.
func (v Values) DescribeGroup(overrides map[string]string) []Entry {
	return v.describe(v.groups, overrides, kmsg.ConfigSourceGroupConfig)
}

// DescribeClientMetrics returns the configurations of a subscription of client metrics, and its overrides.
func (v Values) DescribeClientMetrics(overrides map[string]string) []Entry {
	return v.describe(clientMetrics(), overrides, kmsg.ConfigSourceClientMetricsConfig)
}

// describe returns configurations that may have a default in the broker's properties.
func (v Values) describe(table Table, overrides map[string]string, source kmsg.ConfigSource) []Entry {
	var entries []Entry
	for _, d := range table {
		e := Entry{Definition: d}
		if value, ok := overrides[d.Name]; ok {
			e.Synonyms = append(e.Synonyms, Synonym{d.Name, &value, source})
		}
		for _, s := range v.synonyms(d.Broker) {
			value := inMillis(s)
			e.Synonyms = append(e.Synonyms, Synonym{s.Name, &value, s.Source})
		}
		if d.Broker != "" {
			e.Synonyms = append(e.Synonyms, Synonym{d.Broker, d.Default, kmsg.ConfigSourceDefaultConfig})
		}
		e.Value, e.Source = e.strongest()
		entries = append(entries, e)
	}
	return entries
}

// DescribeBroker returns the properties of this broker.
func (v Values) DescribeBroker() []Entry {
	var entries []Entry
	for _, d := range slices.Concat(v.table, throttles(), v.owned()) {
		of := d.Name // the broker's property, which a listener may override
		if strings.HasPrefix(of, ownPrefix) {
			of, _ = v.ownName(of)
		}
		e := Entry{Definition: d, Synonyms: v.given(d.Name, of), ReadOnly: !v.Dynamic(d.Name)}
		if len(e.Synonyms) == 0 && isThrottle(d.Name) {
			continue
		}
		if d.Default != nil {
			e.Synonyms = append(e.Synonyms, Synonym{of, d.Default, kmsg.ConfigSourceDefaultConfig})
		}
		e.Value, e.Source = e.strongest()
		entries = append(entries, e)
	}
	return entries
}

// given returns the values of a property by priority. After each value come the values that would apply without it,
// source by source in Kafka's order.
func (v Values) given(name, without string) (found []Synonym) {
	for _, l := range v.layers() {
		for _, n := range slices.Compact([]string{name, without}) {
			if value, ok := l.values[n]; ok && (n == name || len(found) > 0) {
				found = append(found, Synonym{n, &value, l.source})
			}
		}
	}
	return found
}

// owned returns the properties that are set for single listeners.
func (v Values) owned() (t Table) {
	names := map[string]bool{}
	for _, l := range v.layers() {
		for name := range l.values {
			if strings.HasPrefix(name, ownPrefix) {
				names[name] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		d, _ := v.FindDynamic(name) // checked before
		t = append(t, d)
	}
	return t
}

// inMillis converts a value to milliseconds, for a property with several units.
func inMillis(s Synonym) string {
	value := *s.Value
	for _, unit := range inUnits(s.Name) {
		if n, err := strconv.ParseInt(value, 10, 64); err == nil && unit.name == s.Name && unit.millis > 1 && n > 0 {
			value = strconv.FormatInt(n*unit.millis, 10)
		}
	}
	return value
}

type inUnit struct {
	name   string
	millis int64
}

// inUnits returns a property and its variants in larger units, by priority.
func inUnits(name string) []inUnit {
	const minute, hour = 60_000, 3_600_000
	switch name {
	case "log.retention.ms", "log.retention.minutes", "log.retention.hours":
		return []inUnit{{"log.retention.ms", 1}, {"log.retention.minutes", minute}, {"log.retention.hours", hour}}
	case "log.roll.ms", "log.roll.hours":
		return []inUnit{{"log.roll.ms", 1}, {"log.roll.hours", hour}}
	case "log.roll.jitter.ms", "log.roll.jitter.hours":
		return []inUnit{{"log.roll.jitter.ms", 1}, {"log.roll.jitter.hours", hour}}
	case "log.flush.interval.ms":
		return []inUnit{{name, 1}, {"log.flush.scheduler.interval.ms", 1}}
	}
	return []inUnit{{name, 1}}
}

// TopicDefault returns the value of a topic's configuration without an override, or "" if there is none.
func (v Values) TopicDefault(name string) string {
	d, ok := v.topics.Find(name)
	if !ok {
		return ""
	}
	if given := v.synonyms(d.Broker); len(given) > 0 {
		return inMillis(given[0])
	}
	return d.DefaultText()
}

// TopicInt is TopicDefault for whole numbers.
func (v Values) TopicInt(name string) int64 {
	n, _ := strconv.ParseInt(v.TopicDefault(name), 10, 64) // checked before
	return n
}
