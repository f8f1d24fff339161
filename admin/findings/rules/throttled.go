package rules

import (
	"kdrill/admin"
	"kdrill/admin/listing"
	"kdrill/internal/shell"
)

var throttled = Rule{
	Kind: admin.Throttled, cluster: findThrottled, needsSurvey: true,
	When: when("A topic is `throttled` if it has a replication throttle, although no replica in the cluster is being moved."),
	Twin: "a throttled move",
}

func findThrottled(out *Report, s *admin.Snapshot) {
	all := s.Survey.Throttles
	if s.Moving() > 0 || len(s.Survey.Copies) > 0 {
		return
	}
	for _, t := range all {
		// The brokers' rates stay: they limit only the replicas in such lists, and other topics may need them.
		remove := shell.Command("kdrill topic alter", t.Topic).
			With("--delete-config", "leader.replication.throttled.replicas,follower.replication.throttled.replicas")
		signal := out.add(admin.Finding{
			Kind: admin.Throttled, Subject: t.Topic, Summary: "its replication is throttled, but no replica moves",
			Evidence: []string{throttleWords(t), "A broker that returns catches up at that rate, and may never be in sync again."},
			Advice:   "If a move has left the throttle behind, remove it: " + remove.String(),
		})
		if len(all) > listing.MostAlike {
			signal.Alias = "throttled:" + admin.NodeName(all[0].Brokers[0])
		}
	}
}
