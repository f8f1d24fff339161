package cluster

import (
	"testing"
	"time"

	"kdrill/admin/failure"
)

func TestOnlyTheStartOfAWholeClusterIsStarting(t *testing.T) {
	now := time.Now()
	broker := func(state State, age time.Duration) NodeStatus {
		return NodeStatus{Role: Broker, State: state, Since: now.Add(-age), Started: now.Add(-age)}
	}
	for name, c := range map[string]struct {
		status Status
		want   bool
	}{
		"no broker serves yet":  {Status{Nodes: []NodeStatus{broker(Waiting, 0), broker(Starting, time.Second)}}, true},
		"one is slower":         {Status{Nodes: []NodeStatus{broker(Serving, 9*time.Second), broker(Starting, 20*time.Second)}}, true},
		"all have just started": {Status{Nodes: []NodeStatus{broker(Serving, time.Second)}}, true},
		"all serve":             {Status{Nodes: []NodeStatus{broker(Serving, 5*time.Second)}}, false},
		"one never serves":      {Status{Nodes: []NodeStatus{broker(Starting, 2*time.Minute)}}, false},
		"one has died":          {Status{Nodes: []NodeStatus{broker(Starting, 0), broker(Exited, 0)}}, false},
		"one was added":         {Status{Nodes: []NodeStatus{broker(Serving, time.Hour), broker(Starting, 0)}}, false},
		"after a fault":         {Status{Nodes: []NodeStatus{broker(Starting, 0)}, LatestFaults: make([]failure.Fault, 1)}, false},
	} {
		if got := c.status.IsStarting(now); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
