package phrases

import (
	"testing"

	"kdrill/admin/values/configset"
)

func TestConfigsAreWrittenAndReadInUnits(t *testing.T) {
	for _, c := range []struct{ config, value, words string }{
		{"retention.ms", "604800000", "7 d"},
		{"retention.ms", "90000", "90 s"},
		{"retention.ms", "-1", "no limit"},
		{"retention.ms", "1500", "1500"},
		{"segment.bytes", "1073741824", "1 GiB"},
		{"retention.bytes", "5000000", "5 MB"},
		{"max.message.bytes", "1048588", "1048588"},
		{"flush.ms", "9223372036854775807", "no limit"},
		{"flush.messages", "9223372036854775807", "no limit"},
		{"min.insync.replicas", "2", "2"},
		{"cleanup.policy", "compact", "compact"},
		{"delete.retention.ms", "0", "0"},
		{"local.retention.ms", "-2", "as retention.ms"},
		{"local.retention.ms", "-1", "no limit"},
		{"log.local.retention.bytes", "-2", "as log.retention.bytes"},
		{"remote.copy.lag.ms", "-1", "as local.retention.ms"},
		{"cleanup.policy", "", "none, keep all records"},
		{"max.connections", "2147483647", "no limit"},
		{"max.connections", "100", "100"},
		{"group.coordinator.append.linger.ms", "-1", "adaptive"},
		{"replica.alter.log.dirs.io.max.bytes.per.second", "300000", "300 kB"},
		{"log.cleaner.dedupe.buffer.size", "134217728", "128 MiB"},
	} {
		if got := ConfigWords(c.config, c.value); got != c.words {
			t.Errorf("%s=%s is written %q, not %q", c.config, c.value, got, c.words)
		}
		if got, err := ParseConfig(c.config, c.words); got != c.value || err != nil {
			t.Errorf("%s %q is read as %q, %v, not %s", c.config, c.words, got, err, c.value)
		}
	}
	for text, want := range map[string]string{
		"7d": "604800000", "1.5h": "5400000", "5m": "300000", " 10 s ": "10000", "2 days": "172800000", "1 Hour": "3600000", "5ms": "5",
	} {
		if got, err := ParseConfig("retention.ms", text); got != want || err != nil {
			t.Errorf("%q is read as %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"7 weeks", "7 d2h", "abc", ""} {
		if got, err := ParseConfig("retention.ms", text); err == nil {
			t.Errorf("%q is read as %q", text, got)
		}
	}
}

func TestAChangedValueIsNamedUnlessOnlyItsDigestIsKnown(t *testing.T) {
	for value, want := range map[string]string{"compact": "compact", "": "default", configset.DigestPrefix + "4f2a": "another value"} {
		if got := describeValue(configset.ConfigChange{Config: "cleanup.policy"}, value, "another value"); got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}
