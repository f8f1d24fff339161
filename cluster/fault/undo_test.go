package fault

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
)

// pausedFollowers is a supervisor that only notes its orders.
type pausedFollowers struct {
	status cluster.Status
	orders []string
}

func (p *pausedFollowers) Status(context.Context) (cluster.Status, error) { return p.status, nil }

func (p *pausedFollowers) Do(_ context.Context, node string, o cluster.Order) error {
	p.orders = append(p.orders, fmt.Sprint(node, o.Extent.Partitions))
	return nil
}

func (p *pausedFollowers) Await(_ context.Context, node string, _ func(cluster.NodeStatus) bool) (cluster.NodeStatus, error) {
	n, _ := p.status.Node(node)
	return n, nil
}

// newPausedFollowers takes pauses such as "broker-2 rs/0 rs/1".
func newPausedFollowers(pauses []string) *pausedFollowers {
	p := &pausedFollowers{status: newStage().status}
	for _, pause := range pauses {
		node, extent, _ := strings.Cut(pause, " ")
		e := admin.Event{Subject: node, Detail: admin.Faulted{Verb: string(cluster.PauseReplication), Extent: extent}}
		p.status.LatestFaults = append(p.status.LatestFaults, failure.Fault{Targets: []failure.Target{{Event: e}}})
		n := &p.status.Nodes[2*(admin.ParseBroker(node)-1)]
		for name := range strings.SplitSeq(extent, " ") {
			n.PausedFollowers = append(n.PausedFollowers, cluster.ReplicationPause{Partition: name})
		}
	}
	return p
}

func TestTheRoleOfAFollowerResumesOnlyPausesOfItsPartition(t *testing.T) {
	for _, c := range []struct {
		pauses      []string
		words, want string
	}{
		{[]string{"broker-2 rs/1"}, "follower:rs/0", "no follower of rs/0 is paused"},
		{[]string{"broker-2 rs/1", "broker-3"}, "follower:rs/0", "no pause names rs/0"},
		{[]string{"broker-2"}, "follower:rs/0", "broker-2[]"},
		{[]string{"broker-2 rs/1", "broker-3 rs/0 rs/2"}, "follower:rs/0", "broker-3[rs/0 rs/2]"},
		{[]string{"broker-2 rs/0", "broker-2 rs/1", "broker-3 rs/2"}, "follower:rs/0 follower:rs/2", "broker-2[rs/0] broker-3[rs/2]"},
		{[]string{"broker-2 rs/0", "broker-2 rs/1", "broker-3 rs/2"}, "follower:rs/0 broker-3", "broker-2[rs/0] broker-3[]"},
		{[]string{"broker-2 rs/0", "broker-2 rs/1", "broker-3"}, "broker-3 follower:rs/0", "broker-3[] broker-2[rs/0]"},
		{[]string{"broker-2 rs/0", "broker-2 rs/1"}, "follower:rs/0 broker-2", "broker-2[]"},
		{[]string{"broker-2 rs/0", "broker-2 rs/2", "broker-3 rs/2"}, "follower:rs/0 follower:rs/2", "broker-2[rs/0] broker-3[rs/2]"},
	} {
		p := newPausedFollowers(c.pauses)
		o := Recall(cluster.Order{Verb: cluster.Resume, Words: strings.Fields(c.words)}, &p.status)
		o.Nodes = strings.Fields(strings.ReplaceAll(strings.Join(o.Words, " "), "follower:rs/0", "broker-2"))
		err := cause(t.Context(), p, o, func(Step) {})
		if got := fmt.Sprint(strings.Join(p.orders, " "), err); !strings.HasPrefix(got, c.want) {
			t.Errorf("resume %s after %q: got %q, want %q", c.words, c.pauses, got, c.want)
		}
	}
}

func TestTheLineOfAResumeOfARoleAndABrokerKeepsTheRole(t *testing.T) {
	p := newPausedFollowers([]string{"broker-2 rs/0", "broker-3"})
	o := Recall(cluster.Order{Verb: cluster.Resume, Words: []string{"follower:rs/0", "broker-3"}}, &p.status)
	if got := o.Line().String(); got != "kdrill resume follower:rs/0 broker-3" {
		t.Errorf("got %q", got)
	}
}
