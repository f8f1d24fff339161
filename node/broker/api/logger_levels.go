package api

import (
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/loggers"
	"kdrill/node/kafka/refusal"
	"kdrill/node/kafka/settings"
)

// describeLoggers returns the log levels as configurations.
func (b *Broker) describeLoggers() (entries []settings.Entry) {
	levels := b.Loggers.Levels()
	for _, name := range slices.Sorted(maps.Keys(levels)) {
		level := levels[name]
		entries = append(entries, settings.Entry{
			Definition: settings.Definition{Name: name, Type: kmsg.ConfigTypeString}, Value: &level, Source: kmsg.ConfigSourceDynamicBrokerLoggerConfig,
		})
	}
	return entries
}

// alterLoggers changes log levels until the broker restarts.
func (b *Broker) alterLoggers(name string, validateOnly bool, changes []kmsg.IncrementalAlterConfigsRequestResourceConfig) error {
	if err := b.isOwnLogger(name); err != nil {
		return err
	}
	levels := map[string]*slog.Level{}
	for _, c := range changes {
		_, known := b.Loggers.Levels()[c.Name]
		switch {
		case c.Op != kmsg.IncrementalAlterConfigOpSet && c.Op != kmsg.IncrementalAlterConfigOpDelete:
			return refusal.New(kerr.InvalidRequest, "log levels can only be set or deleted")
		case !known:
			return refusal.New(kerr.InvalidConfig, "there is no logger %s, only %s", c.Name, strings.Join(slices.Sorted(maps.Keys(b.Loggers.Levels())), ", "))
		case c.Op == kmsg.IncrementalAlterConfigOpDelete && c.Name == loggers.Root:
			return refusal.New(kerr.InvalidRequest, "the level of the logger root can be set, not deleted")
		case c.Op == kmsg.IncrementalAlterConfigOpDelete:
			levels[c.Name] = nil
			continue
		case c.Value == nil:
			return refusal.New(kerr.InvalidRequest, "null value not supported for %s", c.Name)
		}
		level, ok := loggers.LevelNames[*c.Value]
		if !ok {
			return refusal.New(kerr.InvalidConfig, "logger %s cannot have the level %s, only %s", c.Name, *c.Value, strings.Join(slices.Sorted(maps.Keys(loggers.LevelNames)), ", "))
		}
		levels[c.Name] = &level
	}
	if validateOnly {
		return nil
	}
	b.Loggers.Change(levels)
	for _, c := range changes {
		b.Log.Warn("log level changed", "logger", c.Name, "level", b.Loggers.Levels()[c.Name])
	}
	return nil
}

func (b *Broker) isOwnLogger(name string) error {
	if name == "" {
		return refusal.New(kerr.InvalidRequest, "loggers belong to one broker: give its id")
	}
	return b.isOwnName(name)
}
