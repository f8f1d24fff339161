package phrases

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"kdrill/admin/values/configset"
	"kdrill/internal/lazy"
)

// unit is a unit of time or size.
type unit struct {
	name string
	is   int64 // value in milliseconds or bytes
}

var (
	times = []unit{{"d", 24 * time.Hour.Milliseconds()}, {"h", time.Hour.Milliseconds()}, {"min", time.Minute.Milliseconds()}, {"s", 1000}, {"ms", 1}}
	sizes = []unit{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"GB", 1e9}, {"MB", 1e6}, {"kB", 1000}, {"B", 1}}
)

// unitsOf returns the units for a config by its name, or nil if it has none.
func unitsOf(config string) []unit {
	switch {
	case strings.HasSuffix(config, ".ms"):
		return times
	case strings.HasSuffix(config, ".bytes"), strings.HasSuffix(config, ".bytes.per.second"), strings.HasSuffix(config, ".buffer.size"):
		return sizes
	}
	return nil
}

const noLimit = "no limit"

// special is a value with a meaning of its own in Kafka's documentation.
type special struct{ value, words string }

var specials = map[string]special{
	"local.retention.ms":                    {"-2", "as retention.ms"},
	"local.retention.bytes":                 {"-2", "as retention.bytes"},
	"log.local.retention.ms":                {"-2", "as log.retention.ms"},
	"log.local.retention.bytes":             {"-2", "as log.retention.bytes"},
	"remote.copy.lag.ms":                    {"-1", "as local.retention.ms"},
	"remote.copy.lag.bytes":                 {"-1", "as local.retention.bytes"},
	"log.remote.copy.lag.ms":                {"-1", "as log.local.retention.ms"},
	"log.remote.copy.lag.bytes":             {"-1", "as log.local.retention.bytes"},
	"cleanup.policy":                        {"", "none, keep all records"},
	"log.cleanup.policy":                    {"", "none, keep all records"},
	"group.coordinator.append.linger.ms":    {"-1", "adaptive"},
	"share.coordinator.append.linger.ms":    {"-1", "adaptive"},
	"socket.send.buffer.bytes":              {"-1", "set by the operating system"},
	"socket.receive.buffer.bytes":           {"-1", "set by the operating system"},
	"metadata.max.idle.interval.ms":         {"0", "never"},
	"metadata.log.max.snapshot.interval.ms": {"0", "never"},
	"connections.max.reauth.ms":             {"0", "never"},
	"log.cleaner.io.max.bytes.per.second":   {"1.7976931348623157E308", noLimit},
	"max.connections":                       mostInt32,
	"max.connections.per.ip":                mostInt32,
	"max.connection.creation.rate":          mostInt32,
	"group.max.size":                        mostInt32,
	"group.consumer.max.size":               mostInt32,
	"group.streams.max.size":                mostInt32,
}

// mostInt32 is the highest value of a config with 32 bits.
var mostInt32 = special{strconv.Itoa(math.MaxInt32), noLimit}

// ConfigWords formats the value of a config with a unit and without rounding: 604800000 of retention.ms is 7 d.
func ConfigWords(config, value string) string {
	if known, ok := specials[config]; ok && known.value == value {
		return known.words
	}
	n, err := strconv.ParseInt(value, 10, 64)
	units := unitsOf(config)
	switch {
	case err != nil:
		return value
	case n == math.MaxInt64, n == -1 && strings.Contains(config, "retention"):
		return noLimit
	case n <= 0 || units == nil:
		return value
	}
	for _, u := range units {
		if n%u.is == 0 && (u.is > 1 || n < 1000) {
			return strconv.FormatInt(n/u.is, 10) + " " + u.name
		}
	}
	return value
}

// spelledUnits has the names of units by their words, in the singular.
var spelledUnits = map[string]string{
	"day": "d", "hour": "h", "minute": "min", "min": "min", "second": "s", "sec": "s", "millisecond": "ms", "byte": "B",
}

var quantity = lazy.Regexp(`^(\d+(?:\.\d+)?)\s*([A-Za-z]+)$`)

// ParseConfig parses a value with a unit, such as 7d for retention.ms or 1GiB for segment.bytes. It returns all other
// values unchanged, and the broker checks them.
func ParseConfig(config, text string) (string, error) {
	text = strings.TrimSpace(text)
	if known, ok := specials[config]; ok && known.words == text {
		return known.value, nil
	}
	units := unitsOf(config)
	if text == noLimit {
		if strings.Contains(config, "retention") {
			return "-1", nil
		}
		return strconv.Itoa(math.MaxInt64), nil
	}
	if _, err := strconv.ParseInt(text, 10, 64); err == nil || units == nil {
		return text, nil
	}
	parts := quantity().FindStringSubmatch(text)
	if parts == nil {
		parts = []string{"", "", ""}
	}
	spelled := spelledUnits[strings.TrimSuffix(strings.ToLower(parts[2]), "s")]
	for _, u := range units {
		if strings.EqualFold(parts[2], u.name) || u.name == "min" && parts[2] == "m" || u.name == spelled {
			n, err := strconv.ParseFloat(parts[1], 64)
			if n *= float64(u.is); err == nil && n < 1<<62 {
				return strconv.FormatInt(int64(math.Round(n)), 10), nil
			}
		}
	}
	example := "7d, 12h, 30min, 10s or 500ms"
	if units[0] == sizes[0] {
		example = "1GiB, 512MiB or 1000000"
	}
	return "", fmt.Errorf("%s: %q is not a number with a unit: write %s", config, text, example)
}

// ChangedValues returns both values for readers.
func ChangedValues(c configset.ConfigChange) (before, after string) {
	return describeValue(c, c.Old, "a value"), describeValue(c, c.New, "a new value")
}

func describeValue(c configset.ConfigChange, value, unnamed string) string {
	if strings.HasPrefix(value, configset.DigestPrefix) {
		return unnamed
	}
	if value == "" {
		return "default"
	}
	return cmp.Or(ConfigWords(c.Config, value), value)
}
