package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
	"kdrill/internal/human"
)

var uncompacted = Rule{
	Kind: admin.Uncompacted, cluster: findUncompacted, needsSurvey: true,
	When: when("A broker is `uncompacted` if its log cleaner seems to have stopped. The sign is a replica of a compacted topic " +
		"that is three times as large as another replica of the same partition. kdrill ignores a difference that two " +
		"segments and `min.cleanable.dirty.ratio` can explain."),
	Twin: "replicas that were rolled and cleaned at different times",
}

func findUncompacted(out *Report, s *admin.Snapshot) {
	byBroker := map[int32][]admin.OversizedReplica{}
	for _, replica := range s.Survey.Oversized {
		byBroker[replica.Broker] = append(byBroker[replica.Broker], replica)
	}
	for broker, replicas := range byBroker {
		slices.SortStableFunc(replicas, func(a, b admin.OversizedReplica) int { return int(b.Bytes - a.Bytes) })
		var own, others int64
		var evidence []string
		for _, r := range replicas {
			own += r.Bytes
			others += r.Smallest
			evidence = append(evidence, fmt.Sprintf("%s has %s here, and %s on another broker in sync.",
				r.TopicPartition, human.Bytes(r.Bytes), human.Bytes(r.Smallest)))
		}
		out.add(admin.Finding{
			Kind: admin.Uncompacted, Subject: admin.NodeName(broker), Evidence: evidence,
			Summary: fmt.Sprintf("does not compact %s: %s instead of %s",
				human.Plural(len(replicas), "partition"), human.Bytes(own), human.Bytes(others)),
			Advice: adviseRestart(s,
				"Its log cleaner has probably stopped. Read its log-cleaner.log, check log.cleaner.enable, and restart it."),
		})
	}
}
