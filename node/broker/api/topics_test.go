package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/node/kafka/check"
	"kdrill/node/kafka/settings"
)

func TestTopicNames(t *testing.T) {
	for name, ok := range map[string]bool{
		"orders": true, "a.b_c-D9": true, strings.Repeat("x", 249): true, "...": true,
		"": false, ".": false, "..": false, "a b": false, "ä": false, "a/b": false, strings.Repeat("x", 250): false,
	} {
		if err := check.TopicName(name); (err == nil) != ok {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestIncrementsOfConfigs(t *testing.T) {
	values, err := settings.NewValues(nil)
	if err != nil {
		t.Fatal(err)
	}
	b, orders := &Broker{Settings: &settings.Settings{Values: values}}, entity{kmsg.ConfigResourceTypeTopic, "orders"}
	b.Values = func() settings.Values { return b.Settings.Values }
	type change = kmsg.IncrementalAlterConfigsRequestResourceConfig
	text := func(s string) *string { return &s }
	now := map[string]string{"cleanup.policy": "delete", "retention.ms": "5"}
	got, err := b.increment(orders, now, []change{
		{Name: "cleanup.policy", Op: kmsg.IncrementalAlterConfigOpAppend, Value: text("compact,delete")},
		{Name: "retention.ms", Op: kmsg.IncrementalAlterConfigOpDelete},
		{Name: "segment.ms", Op: kmsg.IncrementalAlterConfigOpSet, Value: text("9")},
	})
	if err != nil || fmt.Sprint(got) != "map[cleanup.policy:delete,compact segment.ms:9]" || len(now) != 2 {
		t.Errorf("%v %v, before %v", got, err, now)
	}
	got, err = b.increment(orders, now, []change{{Name: "cleanup.policy", Op: kmsg.IncrementalAlterConfigOpSubtract, Value: text("delete")}})
	if err != nil || got["cleanup.policy"] != "" {
		t.Errorf("%v %v", got, err)
	}
	for name, changes := range map[string][]change{
		"append to a number": {{Name: "retention.ms", Op: kmsg.IncrementalAlterConfigOpAppend, Value: text("1")}},
		"set to nothing":     {{Name: "retention.ms", Op: kmsg.IncrementalAlterConfigOpSet}},
		"twice":              {{Name: "retention.ms", Op: kmsg.IncrementalAlterConfigOpDelete}, {Name: "retention.ms", Op: kmsg.IncrementalAlterConfigOpDelete}},
	} {
		if got, err := b.increment(orders, now, changes); err == nil {
			t.Errorf("%s: %v", name, got)
		}
	}
}
