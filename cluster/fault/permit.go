package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/health"
	"kdrill/admin/kclient"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// Refused is the error for a fault on other hosts that the cluster could not cope with. The user can type the name of the cluster to cause it
// anyway.
type Refused struct {
	Cluster  string
	Warnings []string
}

func (e Refused) Error() string {
	return fmt.Sprintf("refused: %s; to cause the fault anyway, run the command in a terminal and type the name of the cluster, %s", strings.Join(e.Warnings, "; "), e.Cluster)
}

// permitted checks a fault on other hosts before it begins, for all of its nodes together. [Permit] checks each node again.
func (a *attempt) permitted(ctx context.Context, nodes []cluster.NodeStatus) error {
	if !a.fault.Asks || !slices.ContainsFunc(nodes, cluster.NodeStatus.IsRemote) {
		return nil
	}
	for begun := time.Now(); ; {
		status, err := a.supervisor.Status(ctx)
		if err != nil {
			return err
		}
		if why := status.Attached.Forbids(a.Verb); why != "" {
			return errors.New(why)
		}
		s := Look(ctx, status)
		if s != nil && s.ClusterID != status.Attached.ID {
			return fmt.Errorf("the brokers of %s belong to cluster id %s, but the targets file is for cluster id %s", status.Name, s.ClusterID, status.Attached.ID)
		}
		warnings := warnings(a.fault, nodes, &status, s)
		if len(warnings) == 0 || a.Sure {
			return nil
		}
		if len(away(&status, nil)) > 0 || time.Since(begun) > settles {
			return Refused{status.Name, warnings}
		}
		select { // another fault may have just begun: the status shows its node soon
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// settles is how long a cluster that is not healthy may take to show which node is down.
const settles = 2 * time.Second

// Permit checks a fault of one node on another host, for its supervisor. Nothing else changes these nodes meanwhile, and the status is new.
func Permit(ctx context.Context, status cluster.Status, o cluster.Order) error {
	nodes, err := nodesOf(&status, o.Nodes)
	if err != nil {
		return err
	}
	var found []string
	if o.Verb == cluster.Restart { // a rolling restart has already waited until the cluster can do without the node
		found = tooMany(&status, map[string]bool{nodes[0].Name: true}, 1)
	} else if found = warnings(Of(o.Verb), nodes, &status, Look(ctx, status)); len(found) > 0 && len(away(&status, nil)) == 0 {
		found = warnings(Of(o.Verb), nodes, &status, Look(ctx, status)) // one late response is no reason to refuse
	}
	if len(found) > 0 {
		return Refused{status.Name, found}
	}
	return nil
}

// tooMany returns a warning if more nodes than allowed would be down. hit are the nodes of the fault, together is how many of them are down at
// the same time.
func tooMany(status *cluster.Status, hit map[string]bool, together int) []string {
	down := away(status, hit)
	if most := status.Attached.MaxDown; len(down)+together > most {
		return []string{strings.Join(append(down, fmt.Sprintf("max_down is %d", most)), ", ")}
	}
	return nil
}

// away lists the nodes on other hosts that do not serve, or whose state is unknown.
func away(status *cluster.Status, but map[string]bool) (down []string) {
	for _, n := range status.Nodes {
		if n.IsRemote() && n.State != cluster.Serving && !but[n.Name] {
			down = append(down, n.State.Of(n.Name))
		}
	}
	return down
}

// warnings returns the reasons against a fault on other hosts. There are none for a cluster that kdrill started. s is the current state of the
// cluster, nil if no broker answers.
func warnings(f Kind, nodes []cluster.NodeStatus, status *cluster.Status, s *admin.Snapshot) (reasons []string) {
	if status == nil || status.Attached == nil || !f.Asks {
		return nil
	}
	hit := map[string]bool{}
	var lost []admin.Missing
	for _, n := range nodes {
		if n.Role != cluster.Measuring && n.PID != 0 {
			hit[n.Name] = true
			lost = append(lost, missing(n))
		}
	}
	if len(hit) == 0 {
		return nil
	}
	together := len(hit)
	if f.Verb == cluster.Restart { // one at a time
		together = 1
	}
	if s == nil || s.Problem != "" {
		return append(tooMany(status, hit, together), "no broker answers, so the effect of the fault is unknown")
	}
	isUnexpected := len(away(status, hit)) == 0 || s.Failover().State == admin.FailoverLost
	if h := health.Check(s); isUnexpected && h.Level != health.Healthy {
		reasons = append(reasons, "the cluster is not healthy: "+h.Why)
	}
	reasons = append(reasons, tooMany(status, hit, together)...)
	if s.MayHide(admin.HiddenTopics) && slices.ContainsFunc(lost, func(m admin.Missing) bool { return m.Broker }) {
		grant := kclient.Grant("Describe", "--topic", "*")
		reasons = append(reasons, "topics that you may not see could go offline ("+grant+" shows them)")
	}
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n cluster.NodeStatus) bool { return !hit[n.Name] })
	if f.Verb == cluster.Restart && len(hit) > 1 {
		return append(reasons, harmOfRoll(s, status, nodes)...)
	}
	return append(reasons, foreseenHarm(s, status, predict.BlastRadius(s, lost...), slices.ContainsFunc(nodes, Votes))...)
}

// harmOfRoll returns the harm of the first restart that has one. A roll waits for replicas that are behind, but that cannot help a
// partition that needs all its replicas.
func harmOfRoll(s *admin.Snapshot, status *cluster.Status, nodes []cluster.NodeStatus) []string {
	for _, n := range nodes {
		if reasons := foreseenHarm(s, status, predict.BlastRadius(s, missing(n)), Votes(n)); len(reasons) > 0 {
			return []string{"while " + n.Name + " restarts, " + strings.Join(reasons, ", and ")}
		}
	}
	return nil
}

// foreseenHarm returns what a fault would do to partitions and to the quorum. voter reports that it hits a member of the quorum.
func foreseenHarm(s *admin.Snapshot, status *cluster.Status, b predict.Blast, voter bool) (reasons []string) {
	if n := len(b.Offline); n > 0 {
		reasons = append(reasons, some(b.Offline)+" would be offline")
	}
	if at, isRacing := findRevivalRace(s, status, b); isRacing {
		const text = "the hosts revive their brokers in the order of the faults, so an unclean election of %s would lose records, " +
			"unless you heal before"
		reasons = append(reasons, fmt.Sprintf(text, at))
	}
	if n := len(b.BelowMinISR); n > 0 {
		reasons = append(reasons, human.Plural(n, "partition")+" would be below min ISR")
	}
	if voter && b.Quorum == nil {
		reasons = append(reasons, "it is unknown if a quorum would remain")
	}
	if b.Quorum != nil && !b.Quorum.Holds() {
		reasons = append(reasons, "the "+s.Ensemble()+" would lose their quorum")
	}
	return reasons
}

// findRevivalRace returns a partition that goes offline, and whose stale replica a host would start first.
func findRevivalRace(s *admin.Snapshot, status *cluster.Status, b predict.Blast) (admin.TopicPartition, bool) {
	for _, at := range b.Offline {
		t, _ := s.Topic(at.Topic)
		if p, _ := s.Partition(at); t.AllowsUnclean && len(p.Out()) > 0 && status.Attached.ReviveAfter != 0 {
			return at, true
		}
	}
	return admin.TopicPartition{}, false
}

// abroad returns the commands that reach other hosts, and how the nodes return.
func abroad(f Kind, nodes []cluster.NodeStatus, status *cluster.Status) (facts []Fact) {
	revives := status != nil && status.Attached != nil && status.Attached.ReviveAfter != 0 && f.Undo != "" && f.Verb != cluster.Restart
	for _, n := range nodes {
		if !n.IsRemote() {
			continue
		}
		host := n.Managed().Terms()
		facts = append(facts, Fact{"runs", n.Managed().Line(string(f.Verb)), Plain})
		if n.Returns != "" && f.Verb == cluster.Kill {
			facts = append(facts, Fact{"returns", "immediately: " + host.Keeper + " starts it again (" + n.Returns + ")", Warn})
		} else if revives {
			after := human.Age(status.Attached.ReviveAfter.Round(time.Second))
			facts = append(facts, Fact{"revived", "by " + host.Reviver + " after " + after + ", even if kdrill is gone", Plain})
		}
	}
	return facts
}
