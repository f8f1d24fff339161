package wording

import (
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/tui/contract"
)

func TestATopicNamesTheFindingsOfItsReaders(t *testing.T) {
	stuck := admin.Finding{Kind: admin.Stuck, Subject: "billing", Urgent: true, Record: &admin.Position{}}
	stuck.Record.Topic = "orders"
	g := &admin.Group{ID: "billing", Partitions: []admin.GroupLag{{Topic: "orders"}, {Topic: "refunds"}}}
	d := contract.Data{Snapshot: &admin.Snapshot{Judgement: admin.Judgement{Findings: []admin.Finding{stuck}}}}
	for topic, isStuck := range map[string]bool{"orders": true, "refunds": false} {
		if got := ProgressInTopic(&d, g, topic).Text; (got == "STUCK") != isStuck {
			t.Errorf("%s: %q", topic, got)
		}
	}
	d.Snapshot.Problem = "no broker answers"
	d.Now = g.At.Add(20 * time.Second)
	if got := ProgressInTopic(&d, g, "orders").Text; got != "20 s old" {
		t.Errorf("a finding that cannot be checked again hides its age: %q", got)
	}
}
