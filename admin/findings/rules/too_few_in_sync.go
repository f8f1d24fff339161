package rules

import (
	"fmt"

	"kdrill/admin"
	"kdrill/internal/human"
)

var tooFewInSync = Rule{
	Kind: admin.Refused, topic: findTooFewInSync,
	When: when("A topic is reported as `refused` if a partition has fewer replicas in sync than `min.insync.replicas`, so that " +
		"writes with `acks=all` fail. This is always urgent. kdrill also reports `refused` in these cases:\n" +
		"- A replica is out of sync, and kdrill cannot read `min.insync.replicas`.\n" +
		"- Writes wait for a failed follower that cannot be removed from the ISR, because the leader cannot reach a quorum " +
		"or the controller."),
	Twin: "a partition that lacks a spare replica",
}

const catchUpAdvice = "After a restart, wait until the replicas have caught up. Otherwise check their logs, their network and throttles."

func findTooFewInSync(out *Report, s *admin.Snapshot, t *admin.Topic) {
	f := admin.Finding{Kind: admin.Refused, Subject: t.Name, Urgent: true, Advice: catchUpAdvice}
	counts := conditionCounts{}
	lacksQuorum := len(out.stopped[t.Name]) > 0 && s.Failover().State == admin.FailoverLost
	for _, p := range out.stopped[t.Name] {
		keepsWaiting := p.State.Condition == admin.AwaitsFollower && (lacksQuorum || s.IsCutFromController(p.Leader))
		switch {
		case keepsWaiting && lacksQuorum:
			f.Advice = "Check " + s.MetadataStore() + " first. Without it, no follower can leave the ISR."
		case keepsWaiting:
			const advice = "Restore the link between %s and the controller, %s. Without it, no follower can leave the ISR."
			f.Advice = fmt.Sprintf(advice, admin.NodeName(p.Leader), admin.NodeName(s.Controller))
		}
		willRefuse := p.State.Condition == admin.AwaitsFollower && len(p.ISR) < t.Needs(p.Partition)
		if keepsWaiting || willRefuse || p.State.Condition == admin.TooFewInSync {
			counts[p.State.Condition]++
			f.Evidence = append(f.Evidence, fmt.Sprintf("%s/%d: %s.", t.Name, p.ID, p.State.Why()))
		}
	}
	if len(counts) == 0 {
		findDoubtfulISR(out, s, t)
		return
	}
	f.Summary = counts.String()
	out.add(f)
}

func findDoubtfulISR(out *Report, s *admin.Snapshot, t *admin.Topic) {
	if t.MinISR > 0 || t.Totals().UnderReplicated == 0 {
		return
	}
	var lines []string
	for i := range t.Partitions {
		if p := &t.Partitions[i]; s.MayRefuseWrites(t, p) {
			lines = append(lines, fmt.Sprintf("%s/%d has %d of %d replicas in sync.", t.Name, p.ID, len(p.ISR), len(p.Replicas)))
		}
	}
	if len(lines) == 0 {
		return
	}
	out.add(admin.Finding{
		Kind: admin.Refused, Subject: t.Name, Urgent: true, Advice: catchUpAdvice,
		Summary:  human.Plural(len(lines), "partition") + " may refuse writes with acks=all",
		Evidence: append([]string{describeUnreadMinISR(s)}, lines...),
	})
}

func describeUnreadMinISR(s *admin.Snapshot) string {
	return "min.insync.replicas is unknown: " + s.Unread[admin.UnreadMinISR] + "."
}
