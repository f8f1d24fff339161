package admin_test

import (
	"slices"
	"testing"

	"kdrill/admin/values/election"
)

func TestWhoLeadsAnOfflinePartition(t *testing.T) {
	inSync := election.State{Replicas: []int32{1, 2, 3}, ISR: []int32{2}}
	eligible := election.State{Replicas: []int32{1, 2, 3}, HasELR: true, Eligible: []int32{2, 3}, LastLeader: 3}
	loose := eligible
	loose.AllowsUnclean = true
	for name, c := range map[string]struct {
		state  election.State
		online []int32
		want   int32
		ground election.Ground
	}{
		"the last member of the ISR":          {inSync, []int32{1, 2}, 2, election.AsInSync},
		"no stale replica":                    {inSync, []int32{1, 3}, -1, election.NotElected},
		"an eligible one after a clean stop":  {eligible, []int32{1, 2}, 2, election.AsEligible},
		"none after a crash":                  {eligible.AfterCrash(2), []int32{1, 2}, -1, election.NotElected},
		"the last leader waits for eligibles": {eligible.AfterCrash(3), []int32{3}, -1, election.NotElected},
		"the last leader after all crashed":   {eligible.AfterCrash(2).AfterCrash(3), []int32{1, 2, 3}, 3, election.AsLastLeader},
		"a stale one if the topic allows it":  {loose, []int32{1}, 1, election.AsOutsider},
		"an eligible one before a stale one":  {loose, []int32{1, 3}, 3, election.AsEligible},
	} {
		got, ground := c.state.Winner(func(id int32) bool { return slices.Contains(c.online, id) })
		if got != c.want || ground != c.ground {
			t.Errorf("%s: broker %d on ground %d, want %d on %d", name, got, ground, c.want, c.ground)
		}
	}
}
