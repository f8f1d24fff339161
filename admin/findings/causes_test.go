package findings

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kdrill/admin"
	"kdrill/admin/listing"
)

func TestGroupsThatWaitForABrokerBecomeItsEvidence(t *testing.T) {
	s := with(with(clusterOf("", "", ""), "audit", 1, 1, 1, 1), "orders", 2, 1, 1, 2)
	s.Brokers[1].Registered = false
	s.Brokers[1].GoneAt = noon.Add(-5 * time.Minute)
	s.Topics[1].Partitions[1].Leader = -1
	before := admin.Judgement{At: noon}
	addStuck := func(group string, partition int32, since time.Duration) {
		at := admin.TopicPartition{Topic: "orders", Partition: partition}
		row := admin.GroupLag{Topic: at.Topic, Partition: at.Partition, Committed: 5, End: -1, Lag: -1}
		s.Groups = append(s.Groups, admin.Group{ID: group, At: noon, Members: []admin.Member{{ID: "m"}}, Partitions: []admin.GroupLag{row}})
		before.Findings = append(before.Findings, admin.Finding{
			Kind: admin.Stuck, Subject: group, Since: noon.Add(-since), Record: &admin.Position{TopicPartition: at},
		})
	}
	addStuck("earlier", 1, time.Hour)
	addStuck("elsewhere", 0, time.Minute)
	addStuck("waiting", 1, time.Minute)

	got := Judge(s, before)
	var keys []string
	for _, f := range listing.Lines(&got) {
		keys = append(keys, f.Key())
	}
	if !slices.Equal(keys, []string{"down:broker-2", "stuck:earlier", "stuck:elsewhere"}) {
		t.Fatalf("findings: %v", keys)
	}
	if evidence := strings.Join(listing.Lines(&got)[0].Evidence, "\n"); !strings.Contains(evidence, "Effect on waiting (stuck)") {
		t.Errorf("evidence: %s", evidence)
	}
}

func TestABrokerNamesTheGroupsThatLostTheirCoordinator(t *testing.T) {
	s := with(clusterOf("", ""), offsetsTopic, 4, 1, 1, 2)
	s.Brokers[1].Registered = false
	s.Topics[0].Partitions[1].Leader = -1
	s.Topics[0].Partitions[3].Leader = -1
	got := Judge(s, admin.Judgement{})
	evidence := strings.Join(got.Findings[0].Evidence, "\n")
	if !strings.Contains(evidence, "The groups in 2 of 4 partitions of __consumer_offsets have no coordinator") {
		t.Errorf("evidence: %s", evidence)
	}
}
