package parts

import (
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/cluster/recovery"
)

func TestATopicNamesTheFindingsOfItsReaders(t *testing.T) {
	stuck := admin.Finding{Kind: admin.Stuck, Subject: "billing", Urgent: true, Record: &admin.Position{}}
	stuck.Record.Topic = "orders"
	g := &admin.Group{ID: "billing", Partitions: []admin.GroupLag{{Topic: "orders"}, {Topic: "refunds"}}}
	d := Data{Snapshot: &admin.Snapshot{Judgement: admin.Judgement{Findings: []admin.Finding{stuck}}}}
	for topic, isStuck := range map[string]bool{"orders": true, "refunds": false} {
		if got := d.ProgressInTopic(g, topic).Text; (got == "STUCK") != isStuck {
			t.Errorf("%s: %q", topic, got)
		}
	}
	d.Snapshot.Problem = "no broker answers"
	d.Now = g.At.Add(20 * time.Second)
	if got := d.ProgressInTopic(g, "orders").Text; got != "20 s old" {
		t.Errorf("a finding that cannot be checked again hides its age: %q", got)
	}
}

func TestARecoveryCountsThePartitionsThatNoCardShows(t *testing.T) {
	c := &recovery.Clock{Fault: admin.Event{Kind: admin.KindFault, Subject: "broker-2", New: "kill"}, Broker: 2}
	for _, topic := range []string{"orders", "orders", "__consumer_offsets"} {
		c.CountLostLeader(topic)
		c.LedAgain++
	}
	c.Detected = time.Second
	c.Outage = time.Second
	c.OverAt = time.Now()
	if got := (&Data{Now: c.OverAt}).FaultLine(c).String(); !strings.Contains(got, "3 partitions without a leader") {
		t.Error(got)
	}
}
