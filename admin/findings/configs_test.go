package findings

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/configset"
)

func TestAFindingOnlyNamesChangesThatCanCauseIt(t *testing.T) {
	s := with(clusterOf("", ""), "orders", 1, 1, 1, 2)
	record := &admin.Position{TopicPartition: admin.TopicPartition{Topic: "orders"}}
	for _, tt := range []struct {
		kind            admin.FindingKind
		subject, config string
		isNamed         bool
	}{
		{admin.Down, "broker-1", "retention.ms", false},
		{admin.Full, "broker-1", "retention.ms", true},
		{admin.Slow, "broker-1", "flush.messages", true},
		{admin.Stuck, "billing", "retention.ms", false},
		{admin.Stuck, "billing", "max.message.bytes", true},
		{admin.Losing, "billing", "retention.ms", true},
		{admin.Losing, "billing", "min.insync.replicas", false},
		{admin.Refused, "orders", "min.insync.replicas", true},
		{admin.Hot, "orders", "segment.bytes", false},
	} {
		change := configset.ConfigChange{At: noon.Add(-time.Minute), After: noon.Add(-2 * time.Minute)}
		change.Name, change.IsTopic = "orders", true
		change.Config = tt.config
		s.ConfigChanges = []configset.ConfigChange{change}
		lines := describeChanges(s, &admin.Finding{Kind: tt.kind, Subject: tt.subject, Since: noon, Record: record})
		if len(lines) > 0 != tt.isNamed {
			t.Errorf("%s after a change of %s: %q", tt.kind, tt.config, lines)
		}
	}
}

func TestABrokersFindingNamesItsOwnChangesAndThoseOfAllBrokers(t *testing.T) {
	s := clusterOf("", "")
	for name, want := range map[string]bool{"broker-1": true, configset.AllBrokers: true, "broker-2": false} {
		change := configset.ConfigChange{}
		change.Name, change.Config = name, "log.retention.ms"
		if got := isRelevant(s, change, &admin.Finding{Kind: admin.Full, Subject: "broker-1"}); got != want {
			t.Errorf("a change of %s: got %t", name, got)
		}
	}
}
