package supervise

import (
	"testing"

	"kdrill/cluster"
)

func TestUndoResumesOneOfTwoPausedFollowersOfAPartition(t *testing.T) {
	t.Parallel()
	c := newCluster(t, nil)
	up(t, c)
	pause := cluster.Order{Verb: cluster.PauseReplication, Extent: cluster.Extent{Partitions: []string{"pay/0"}}}
	for _, node := range []string{"broker-1", "broker-2"} {
		if err := c.Do(t.Context(), node, pause); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Do(t.Context(), "broker-1", cluster.Order{Verb: cluster.Undo, Fault: "f1"}); err != nil {
		t.Fatal(err)
	}

	status, err := c.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for node, want := range map[string]bool{"broker-1": false, "broker-2": true} {
		if n := nodeOf(status, node); n.PausesFollower("pay/0") != want {
			t.Errorf("%s has the pauses %v, want pay/0 paused: %v", node, n.PausedFollowers, want)
		}
	}
}
