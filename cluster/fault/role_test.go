package fault

import (
	"errors"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/selector"
	"kdrill/cluster"
	"kdrill/cluster/host"
)

func TestARoleMayBeAllNodesOfAKind(t *testing.T) {
	t.Parallel()
	targets, err := Resolve(t.Context(), newStage().status, []string{"brokers", "coordinators"})
	if err != nil || len(targets) != 6 || targets[2].Name != "broker-3" || targets[3].Name != "coordinator-1" {
		t.Errorf("%+v, %v", targets, err)
	}
}

// The role is as many nodes as it takes to lose the quorum, whatever has exited before.
func TestTheMajorityIsWhatTheQuorumNeeds(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ states, want string }{
		{"sss", "coordinator-1 coordinator-2"},
		{"sssss", "coordinator-1 coordinator-2 coordinator-3"},
		{"ssss", "coordinator-1 coordinator-2"},
		{"xss", "coordinator-2"},
		{"s", "coordinator-1"},
		{"xxs", "coordinator-majority: there is already no quorum, only 1 of 3 serve: kdrill ps lists them"},
	} {
		var status cluster.Status
		for i, s := range tt.states {
			state := map[rune]cluster.State{'s': cluster.Serving, 'x': cluster.Exited}[s]
			status.Nodes = append(status.Nodes, cluster.NodeStatus{Name: "coordinator-" + string(rune('1'+i)), Role: cluster.Coordinator, State: state})
		}
		targets, err := Resolve(t.Context(), status, []string{"coordinator-majority"})
		var got []string
		for _, target := range targets {
			got = append(got, target.Name)
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: %v, want %s", tt.states, got, tt.want)
		}
	}
}

func TestEveryRoleFailsWithoutANodeToActOn(t *testing.T) {
	t.Parallel()
	clients := []cluster.NodeStatus{{Name: "reader-1", Role: cluster.Measuring}}
	status := cluster.Status{Name: "far", Attached: &cluster.Attached{}, Nodes: clients}
	s := newStage()
	s.withGroup()
	examples := strings.NewReplacer("TOPIC", "orders", "PARTITION", "0", "GROUP", "billing", "NAME", "a")
	for _, role := range selector.Roles {
		word := examples.Replace(role)
		if targets, err := ResolveSeen(status, &s.now, []string{"reader-1", word}); err == nil {
			t.Errorf("%s: %+v", word, targets)
		}
	}
}

func TestARoleWithoutNodesNamesTheReason(t *testing.T) {
	t.Parallel()
	remote := []cluster.NodeStatus{{Name: "broker-1", Role: cluster.Broker, Place: host.Place{SSH: "kafka1"}}}
	for want, status := range map[string]cluster.Status{
		"kdrill did not start cluster far":                            {Name: "far", Attached: &cluster.Attached{}},
		"the targets file of cluster far describes no ZooKeeper node": {Name: "far", Attached: &cluster.Attached{}, Nodes: remote},
		"kdrill sees no ZooKeeper node or controller of cluster far":  {Name: "far", Nodes: remote},
	} {
		for _, role := range []string{"coordinators", coordinatorLeader, coordinatorMajority} {
			_, err := Resolve(t.Context(), status, []string{role})
			if misnamed, _ := errors.AsType[Misnamed](err); !strings.HasPrefix(string(misnamed), role+": "+want) {
				t.Errorf("%s: %v, want %s", role, err, want)
			}
		}
	}
}

// A paused leader loses its role to another broker, which the user may pause by the same role.
func TestResumingARoleEndsItsLatestPause(t *testing.T) {
	t.Parallel()
	const role = "leader:orders/0"
	pause := func(node string) failure.Fault {
		e := admin.Event{Subject: node, Detail: admin.Faulted{Verb: string(cluster.Pause), Role: role}}
		return failure.Fault{Targets: []failure.Target{{Event: e}}}
	}
	faults := []failure.Fault{pause("broker-1"), pause("broker-2")}

	o := Recall(cluster.Order{Verb: cluster.Resume, Words: []string{role}}, &cluster.Status{LatestFaults: faults})
	if got := strings.Join(o.Words, " "); got != "broker-2" {
		t.Errorf("resumes %s, want broker-2", got)
	}
}
