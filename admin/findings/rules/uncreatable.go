package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/admin/values/configset"
	"kdrill/internal/human"
)

var uncreatable = Rule{
	Kind: admin.Uncreatable, cluster: findUncreatable,
	When: when("Kafka's internal topic for offsets or for transactions is `uncreatable` if it does not exist yet, and its " +
		"replication factor is higher than the number of brokers. The problem is urgent for the topic of offsets."),
	Twin: "a cluster on which no group has read yet; a login that may not see the topic",
}

func findUncreatable(out *Report, s *admin.Snapshot) {
	i := slices.IndexFunc(s.ConfigSets, func(set configset.ConfigSet) bool { return len(set.InternalReplicas) > 0 })
	if i < 0 || slices.Contains(s.Hidden, admin.HiddenTopics) {
		return
	}
	for topic, replicas := range s.ConfigSets[i].InternalReplicas {
		if _, exists := s.Topic(topic); exists || replicas <= len(s.Brokers) || topic == offsetsTopic && len(s.Groups) > 0 {
			continue
		}
		config := configset.InternalTopicFactors[topic]
		signal := out.add(admin.Finding{
			Kind: admin.Uncreatable, Subject: topic, Urgent: topic == offsetsTopic, Summary: "no group can read",
			Evidence: []string{fmt.Sprintf("%s is %d, but the cluster has %s.", config, replicas, human.Plural(len(s.Brokers), "broker"))},
			Advice:   fmt.Sprintf("Start the missing brokers, or set %s=%d on each broker and restart it.", config, len(s.Brokers)),
		})
		if topic != offsetsTopic {
			signal.Summary = "no producer can begin a transaction"
			signal.Excuse = "harmless if none needs one"
			signal.Advice += " transaction.state.log.min.isr must not be higher."
		}
	}
}
