package fault

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/phrases"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// Preview is what an order would do now.
type Preview struct {
	Question
	Nodes []string       // the nodes that it would change
	Blast *predict.Blast // nil if it does not take nodes out of the cluster together, or if no broker answers
}

// PreviewOf returns the effect of an order without carrying it out. s is the current state of the cluster, nil if it is
// unknown. It returns an error if the order is impossible for all of its nodes.
func PreviewOf(o cluster.Order, status *cluster.Status, s *admin.Snapshot) (Preview, error) {
	all, err := nodesOf(status, o.Nodes)
	if err = cmp.Or(err, CheckRecalled(o, status)); err != nil {
		return Preview{}, err
	}
	var impossible []error
	nodes := slices.DeleteFunc(all, func(n cluster.NodeStatus) bool {
		err := status.Possible(o.Verb, n)
		if err != nil && n.State != cluster.Unseen {
			impossible = append(impossible, err)
			return true
		}
		return false
	})
	if len(nodes) == 0 {
		return Preview{}, sentence(impossible)
	}
	o.Nodes = namesOf(nodes)
	p, f := Preview{Nodes: o.Nodes}, Of(o.Verb)
	if !NeedsAnswer(o) {
		p.Title = PlainTitle(o)
		p.Facts = []Fact{{"", "This ends a fault, and takes no node out of the cluster.", Plain}}
	} else if p.Question, err = Ask(o, status, s); err != nil {
		return Preview{}, err
	}
	for _, err := range impossible {
		p.Facts = append(p.Facts, Fact{"", human.Sentence(err.Error()), Plain})
	}
	if f.Links() && !status.HasLinks() {
		p.Facts = append(p.Facts, Fact{"needs", "a cluster that was started with kdrill up --links", Warn})
	}
	if lost := members(nodes); f.Asks && len(lost) > 0 && s != nil && !o.Rolling() && CourseOf(f, o.Extent) != KeepsMembership {
		p.Blast = new(predict.BlastRadius(s, lost...))
	}
	return p, nil
}

// PlainTitle returns the title of an order that ends a fault: Start broker-1.
func PlainTitle(o cluster.Order) string { return human.Capital(string(o.Verb)) + " " + list(o.Nodes) }

// Suppose returns the preview of an order for a cluster without a targets file. It only needs the brokers.
func Suppose(ctx context.Context, client *kclient.Client, name string, o cluster.Order) (Preview, *admin.Snapshot, error) {
	s, err := observe.Once(ctx, client, interests.Interest{Groups: true})
	if err != nil {
		return Preview{}, nil, err
	}
	if why := s.Unread[admin.UnreadTopics]; why != "" {
		return Preview{}, nil, errors.New("the effect is unknown, because the topics cannot be read: " + why)
	}
	status := statusOf(name, s)
	inferRacks(&status)
	targets, err := resolver{status: status, client: client}.resolve(ctx, o.Words)
	if err != nil {
		return Preview{}, nil, err
	}
	o.Nodes = Names(targets)
	p, err := PreviewOf(o, &status, s)
	return p, s, err
}

// statusOf returns the nodes of a snapshot as a supervisor would report them.
func statusOf(name string, s *admin.Snapshot) cluster.Status {
	status := cluster.Status{Name: name, Mode: cluster.Metadata(s.Mode)}
	state := map[bool]cluster.State{true: cluster.Serving, false: cluster.Exited}
	for _, b := range s.Brokers {
		status.Nodes = append(status.Nodes, cluster.NodeStatus{
			Name: admin.NodeName(b.ID), Role: cluster.Broker, ID: int(b.ID), Rack: b.Rack, State: state[b.Registered],
			Address: b.Address(),
		})
	}
	for i, c := range s.Coordinators {
		n := cluster.NodeStatus{
			Name: phrases.KeeperName(s, i), Role: cluster.Coordinator, ID: int(c.ID), Address: c.Address, State: state[c.Error == ""],
		}
		if s.Mode == admin.ModeKRaft {
			n.Role = cluster.Controller
		}
		if at := slices.IndexFunc(status.Nodes, func(b cluster.NodeStatus) bool { return b.Name == n.Name }); at >= 0 {
			status.Nodes[at].Voter = true
			continue
		}
		status.Nodes = append(status.Nodes, n)
	}
	return status
}
