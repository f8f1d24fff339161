package play

import (
	"fmt"
	"slices"

	"kdrill/cluster"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
)

// timeouts compares the timeouts of a cluster with those that the limits in seconds are meant for. Shorter ones can hide a broken
// limit, and longer ones can break a good one.
type timeouts struct {
	meant                 cluster.Timing
	areShorter, areLonger bool
}

// compareTimeouts examines a local cluster. A cluster of others is judged with its own timeouts, and a copy by its differences from the
// original. A temporary cluster has the timeouts that the drill and its flags have asked for.
func (p *Player) compareTimeouts() error {
	if p.status.Attached != nil {
		return nil
	}
	spec, err := p.Cluster.Spec()
	if err != nil {
		return err
	}
	p.run.HasShortTimeouts, _ = spec.CompareTimeouts(cluster.Apache)
	if spec.CopyOf == nil && !p.IsOwnCluster {
		p.timeouts.meant = p.Drill.MeantTiming()
		p.timeouts.areShorter, p.timeouts.areLonger = spec.CompareTimeouts(p.timeouts.meant)
	}
	return nil
}

// judge is [Case.judgeAll], but leaves a limit in seconds open if other timeouts may have decided it.
func (t timeouts) judge(c *Case, planned script.Case, judgeAll func(script.Case)) {
	var doubts []string
	if t.areShorter && planned.LimitsSeconds() {
		doubt := "limits in seconds are meant for " + t.meant.Words() + ", and this cluster has shorter ones"
		if t.meant == cluster.Apache {
			doubt += `: play the drill with --timing apache, or write "timing: short" in it`
		}
		doubts = append(doubts, doubt)
	}
	planned.Expect = slices.DeleteFunc(slices.Clone(planned.Expect), func(l script.Limit) bool {
		cost, _ := c.Cost(l.What)
		isExcused := t.areLonger && l.What.Timed() && l.Sessions == 0 && cost > l.Most
		if isExcused {
			const text = "%s %s exceeds %s, but that limit is meant for %s, and this cluster has longer ones"
			doubts = append(doubts, fmt.Sprintf(text, l.What, l.What.Words(cost), l.What.Words(l.Most), t.meant.Words()))
		}
		return isExcused
	})

	judgeAll(planned)
	if len(doubts) > 0 && c.Outcome != measure.Broken {
		c.Outcome, c.Why = measure.Inconclusive, slices.Concat(c.Why, doubts)
	}
}
