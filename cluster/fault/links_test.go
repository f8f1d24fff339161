package fault

import (
	"slices"
	"testing"
	"time"

	"kdrill/cluster"
)

func TestABrokerThatIsCutOffIsAskedLast(t *testing.T) {
	t.Parallel()
	status := cluster.Status{
		Bootstrap: []string{"h:1", "h:2", "h:3"}, Links: []cluster.Link{{From: "broker-1", To: "coordinator-1", Cut: true}},
		Nodes: []cluster.NodeStatus{
			{Name: "broker-1", ID: 1, Role: cluster.Broker, Address: "h:1", State: cluster.Serving, Hurt: true},
			{Name: "broker-2", ID: 2, Role: cluster.Broker, Address: "h:2", State: cluster.Paused},
			{Name: "broker-3", ID: 3, Role: cluster.Broker, Address: "h:3", State: cluster.Serving},
		},
	}
	if got := Observed(status).Bootstrap; !slices.Equal(got, []string{"h:3", "h:1", "h:2"}) {
		t.Errorf("asked in this order: %q", got)
	}
}

func TestLinksAreToldTogether(t *testing.T) {
	t.Parallel()
	links := []cluster.Link{
		{From: "broker-3", To: "coordinator-1", Cut: true},
		{From: "coordinator-1", To: "broker-3", Cut: true},
		{From: "broker-3", To: "coordinator-2", Cut: true},
		{From: "coordinator-2", To: "broker-3", Cut: true},
		{From: "broker-1", To: "broker-3", Delay: 100 * time.Millisecond, Rate: 1e6},
	}
	for node, want := range map[string][]string{
		"":              {"broker-3 and coordinator-1, coordinator-2: cut", "broker-1 to broker-3: 100 ms late, 1.0 MB/s at most"},
		"broker-3":      {"broker-3 and coordinator-1, coordinator-2: cut", "broker-3 from broker-1: 100 ms late, 1.0 MB/s at most"},
		"coordinator-2": {"coordinator-2 and broker-3: cut"},
		"broker-2":      nil,
	} {
		if got := Links(links, node); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", node, got, want)
		}
	}
}

func TestAPauseOfSomeFollowersIsNotOneOfTheBroker(t *testing.T) {
	t.Parallel()
	for want, pauses := range map[string][]cluster.ReplicationPause{
		"1 follower paused":  {{Partition: "orders/0"}},
		"2 followers paused": {{Partition: "orders/0"}, {Partition: "orders/1"}},
		"replication paused": {{Partition: "orders/0"}, {}},
	} {
		if got := Impairment(&cluster.Status{}, cluster.NodeStatus{Role: cluster.Broker, PausedFollowers: pauses}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
