package verbs

import (
	"strings"
	"testing"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/tui/testkit/uitest"
	"kdrill/tui/widgets/ui"
)

func TestTheKeysOfANodeFollowItsState(t *testing.T) {
	serving, paused := cluster.NodeStatus{State: cluster.Serving, PID: 7}, cluster.NodeStatus{State: cluster.Paused, PID: 7}
	for _, test := range []struct {
		verb                   cluster.Verb
		status                 cluster.NodeStatus
		hasHint, isOfFollowers bool
	}{
		{cluster.Kill, serving, true, false},
		{cluster.Resume, paused, true, false},
		{cluster.Resume, serving, true, true},
		{cluster.Restart, serving, false, false},
		{cluster.Restart, cluster.NodeStatus{State: cluster.Exited}, true, false},
	} {
		k := nodeFaultKey(fault.Of(test.verb), "the node", cluster.Order{Nodes: []string{"broker-1"}}, test.status)
		if (k.Hint != "") != test.hasHint || strings.Contains(k.Does, "replication") != test.isOfFollowers {
			t.Errorf("%s while it is %s: the hint is %q, and the help %q", test.verb, test.status.State, k.Hint, k.Does)
		}
	}
}

func TestOnlyTheMenuOffersAFaultOfAGroupsCoordinator(t *testing.T) {
	k, _ := ui.Find(CoordinatorKeys(uitest.Healthy(), "billing", ""), "K")
	if k.Hint != "" || k.Label != "kill group coordinator broker-2" {
		t.Errorf("the hint is %q, and the label %q", k.Hint, k.Label)
	}
}
