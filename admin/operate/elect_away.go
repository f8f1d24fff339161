package operate

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/reassign"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// ElectAway moves the leaders of a broker to other replicas that are in sync. It copies no data.
//
// Kafka can only elect the first replica of a partition. So the broker becomes the last one, which also keeps the controller from
// returning the leaders to it.
type ElectAway struct {
	Broker     int32
	Partitions []admin.TopicPartition // all partitions if empty

	planned []reassign.Reassignment // only these are changed
	kept    int                     // partitions of the plan that no other replica can lead
}

// Line implements Operation.
func (o ElectAway) Line() shell.Line {
	return Elect{Partitions: o.Partitions}.Line().With("--away-from", admin.NodeName(o.Broker))
}

// Plan returns the plan for a snapshot.
func (o ElectAway) Plan(s *admin.Snapshot) (Plan, error) {
	name := admin.NodeName(o.Broker)
	cost := "No data is copied. " + name + " becomes the last replica, so the leaders do not return by themselves: " +
		"kdrill undo brings them back."
	if s == nil {
		return planNoting(cost), nil
	}
	o, err := o.bind(s)
	if err != nil {
		return Plan{}, err
	}

	var plan Plan
	plan.subjects = leaderTable(Column{Title: "replicas"})
	for _, r := range o.planned {
		p, _ := s.Partition(r.TopicPartition)
		plan.subjects.add(0, r.String(), admin.NodeName(p.Leader), admin.NodeName(r.To[0]), admin.IDs(r.From)+" -> "+admin.IDs(r.To))
		change := Change{What: "leader of " + r.String(), Before: admin.NodeName(p.Leader), After: admin.NodeName(r.To[0])}
		if p.Leader != o.Broker {
			change.What = "preferred " + change.What
			change.Before = name
		}
		change.Effect = "replicas " + admin.IDs(r.From) + " -> " + admin.IDs(r.To)
		plan.Changes = append(plan.Changes, change)
		plan.recordOrder(s, r)
	}
	plan.alertOf(reassign.DescribeOutage(s), o.describeKept())
	plan.note(cost)
	plan.basis.bound = o
	return plan, nil
}

// bind returns the operation with the new order of the replicas of each partition.
func (o ElectAway) bind(s *admin.Snapshot) (ElectAway, error) {
	if _, found := s.Broker(o.Broker); !found {
		problem := fmt.Errorf("there is no %s", admin.NodeName(o.Broker))
		return o, shell.Suggest(problem, "list all brokers with", shell.Command("kdrill brokers"))
	}
	if err := requirePartitions(s, o.Partitions); err != nil {
		return o, err
	}
	leads := map[int32]int{}
	for id, load := range s.Loads() {
		leads[id] = load.Leads
	}
	o.planned = []reassign.Reassignment{}
	o.kept = 0
	for at, p := range s.Replicas(o.Broker) {
		named := len(o.Partitions) == 0 || slices.Contains(o.Partitions, at)
		if !named || p.Leader != o.Broker && p.Replicas[0] != o.Broker {
			continue
		}
		next, found := chooseSuccessor(s, p, o.Broker, leads)
		if !found {
			if p.Leader == o.Broker {
				o.kept++
			}
			continue
		}
		others := slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return id == o.Broker || id == next })
		order := slices.Concat([]int32{next}, others, []int32{o.Broker})
		o.planned = append(o.planned, reassign.Reassignment{TopicPartition: at, From: p.Replicas, To: order})
	}
	if len(o.planned) == 0 && o.kept > 0 {
		return o, fmt.Errorf("no leader can move. %s Repair its followers first", o.describeKept())
	}
	return o, nil
}

// chooseSuccessor returns the replica that leads instead of a broker, and counts it in leads. It chooses the least busy one.
func chooseSuccessor(s *admin.Snapshot, p *admin.Partition, broker int32, leads map[int32]int) (next int32, found bool) {
	if p.Offline() || p.Adding > 0 {
		return 0, false
	}
	if p.Leader != broker {
		return p.Leader, s.Serves(p.Leader)
	}
	for _, id := range p.Replicas {
		able := id != broker && slices.Contains(p.ISR, id) && s.Serves(id) && !s.IsCutFromController(id)
		if able && (!found || leads[id] < leads[next]) {
			next = id
			found = true
		}
	}
	if found {
		leads[next]++
	}
	return next, found
}

func (o ElectAway) describeKept() string {
	if o.kept == 0 {
		return ""
	}
	return fmt.Sprintf("%s keeps %s without another replica in sync.", admin.NodeName(o.Broker), human.Plural(o.kept, "partition"))
}

// askBrokers returns a refusal that no snapshot shows. A new order of replicas would replace a move.
func (o ElectAway) askBrokers(ctx context.Context, c *kclient.Client) error {
	ongoing, err := reassignCluster{c}.Reassignments(ctx)
	if err != nil {
		return fmt.Errorf("could not check for current moves: %w", err)
	}
	return reassign.RequireIdle(ongoing)
}

// prepare implements Operation.
func (o ElectAway) prepare(ctx context.Context, env Env) (Plan, error) {
	return planChecked(ctx, env.Client, o, interests.Interest{}, o.askBrokers)
}

// apply implements Operation. It returns when the brokers report the new leaders.
func (o ElectAway) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	name := admin.NodeName(o.Broker)
	if o.planned == nil {
		s, err := observe.Once(ctx, c, interests.Interest{})
		if err != nil {
			return Result{}, err
		}
		if o, err = o.bind(s); err != nil {
			return Result{}, err
		}
	}
	if len(o.planned) == 0 {
		return Result{Done: "Nothing to do: " + name + " leads none of the partitions."}, nil
	}
	partitions := kadm.TopicsSet{}
	for _, r := range o.planned {
		partitions.Add(r.Topic, r.Partition)
	}
	if err := Executor(c).Reorder(ctx, o.planned); err != nil {
		return Result{}, fmt.Errorf("make %s the last replica: %w", name, err)
	}
	err := electAndWait(ctx, c, kadm.ElectPreferredReplica, partitions, func(p *partitionState) bool { return p.Leader != o.Broker })
	if err != nil {
		return Result{}, fmt.Errorf("%s is now the last replica, but the election failed: %w; kdrill elect repeats it", name, err)
	}
	done := "Other brokers than " + name + " lead " + human.Plural(len(o.planned), "partition") + "."
	if o.kept > 0 {
		return Result{}, Unfinished(sentences(done, o.describeKept()))
	}
	return Result{Done: done}, nil
}

// electAndWait runs elections, and waits until the brokers report an acceptable leader for each partition.
func electAndWait(
	ctx context.Context, c *kclient.Client, how kadm.ElectLeadersHow, all kadm.TopicsSet, accept func(*partitionState) bool,
) error {
	results, err := elect(ctx, c, how, all)
	if err != nil {
		return err
	}
	if err := firstRefusal(results); err != nil {
		return err
	}
	return waitForLeaders(ctx, c, all, accept)
}

type partitionState = kmsg.MetadataResponseTopicPartition

// waitForLeaders waits until the brokers report an acceptable state for each partition.
func waitForLeaders(ctx context.Context, c *kclient.Client, all kadm.TopicsSet, accept func(*partitionState) bool) error {
	elected := func(m *kmsg.MetadataResponse) bool {
		for _, t := range m.Topics {
			for _, p := range t.Partitions {
				if t.Topic != nil && all.Lookup(*t.Topic, p.Partition) && !accept(&p) {
					return false
				}
			}
		}
		return true
	}
	return until(ctx, c, "the brokers do not report the new leaders", elected, all.Topics()...)
}
