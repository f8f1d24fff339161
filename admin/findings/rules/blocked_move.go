package rules

import (
	"fmt"
	"slices"

	"kdrill/admin"
)

var blockedMove = Rule{
	Kind: admin.Unmoved, topic: findBlockedMove,
	When: when("A topic is `unmoved` if one of its partitions is being reassigned, and the move is waiting for a broker " +
		"that is down."),
	Twin: "a move between brokers that run",
}

func findBlockedMove(out *Report, s *admin.Snapshot, t *admin.Topic) {
	if t.Totals().Moving == 0 {
		return
	}
	isGone := func(id int32) bool {
		b, found := s.Broker(id)
		return found && !b.Registered
	}
	for i := range t.Partitions {
		p := &t.Partitions[i]
		gone := slices.IndexFunc(p.Replicas, isGone)
		if p.Adding == 0 || gone < 0 || slices.ContainsFunc(p.Out(), s.Serves) { // a running broker may be replacing the other
			continue
		}
		out.add(admin.Finding{
			Kind: admin.Unmoved, Subject: t.Name, Summary: "its move waits for " + admin.NodeName(p.Replicas[gone]) + ", which is down",
			Evidence: []string{fmt.Sprintf("The move of %s/%d ends when its new replicas are in sync.", t.Name, p.ID)},
			Advice:   "Start that broker. " + cancelAdvice,
		})
		return
	}
}
