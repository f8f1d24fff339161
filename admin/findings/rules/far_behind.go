package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

const farBehindAfter = time.Minute

var farBehind = Rule{
	Kind: admin.Behind, group: findFarBehind,
	When: when("If kdrill cannot tell whether a group's delay is growing, it uses a simpler rule. The group is then `behind` if it "+
		"still commits, but a record has waited %s in a partition that still gets new records.", farBehindAfter),
	Twin: "the rest of a batch; a retry topic. A group that catches up is a risk until the next call",
}

func findFarBehind(out *Report, s *admin.Snapshot, g *admin.Group) {
	hasOnlyPast := s.Observed.IsZero() && g.CurrentPast() != nil
	if knowsRates(g) || !isFirstCall(s, g) && !hasOnlyPast {
		return
	}
	for _, p := range g.WorstFirst() {
		isWritten := g.At.Sub(p.Backlog.WrittenAt) < admin.TrendOver
		if p.Delay() < farBehindAfter || !p.IsMoving() || !isWritten || hasIrregularWrites(p.Topic) {
			continue
		}
		if past := g.CurrentPast(); past != nil && p.Delay() < 2*past.Period { // a job works through the records since its last run
			continue
		}
		f := admin.Finding{
			Kind: admin.Behind, Subject: g.ID, Summary: human.Age(p.Delay()) + " behind",
			Evidence: []string{fmt.Sprintf("It commits, and %s is still written. The lag is %s.", p.At(), records(g.Lag))},
		}
		adviseOnSpeed(&f, g)
		f.Advice = "First look for errors and repeated work in the members' logs. " + f.Advice + observeLonger(s)
		out.add(f).excuseByHabit(g, "is catching up")
		return
	}
}
