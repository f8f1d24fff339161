package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kdrill/admin"
	"kdrill/admin/interests"
	"kdrill/admin/kclient"
	"kdrill/admin/observe"
	"kdrill/admin/reassign"
	"kdrill/admin/values/logs"
	"kdrill/internal/human"
	"kdrill/internal/shell"
	"kdrill/internal/tabular"
)

// ElectUnclean gives offline partitions a leader that is not in sync. The records that it lacks are lost.
//
// Kafka elects the first replica that runs, however far it is behind. So the running replica with the newest records is the first one
// for the time of the election.
type ElectUnclean struct {
	Partitions []admin.TopicPartition // all offline partitions if empty

	planned   []candidate // only these get an election
	reorders  []reassign.Reassignment
	unelected int // offline partitions without a candidate
}

// candidate is the replica that an unclean election would choose.
type candidate struct {
	admin.TopicPartition
	broker int32
	log    logs.Log // its end is -1 if it is unknown

	// deadLeader is the leader that the cluster still lists although its process has ended, or -1.
	deadLeader int32
	// order has the replicas with the candidate first, or nil if Kafka elects it anyway.
	order []int32
	// isNewest reports that all replicas run, and none has newer records.
	isNewest bool
	// isUncompared reports that another running replica may have newer records.
	isUncompared bool
}

// Line implements Operation.
func (o ElectUnclean) Line() shell.Line {
	return Elect{Partitions: o.Partitions}.Line().Add("--unclean")
}

// Plan returns the plan for a snapshot.
func (o ElectUnclean) Plan(s *admin.Snapshot) (Plan, error) {
	if s == nil {
		return planNoting(uncleanCost), nil
	}
	all, err := o.findCandidates(s)
	if err != nil {
		return Plan{}, err
	}
	return o.describe(s, all), nil
}

// prepare implements Operation. It asks each running replica for the end of its log.
func (o ElectUnclean) prepare(ctx context.Context, env Env) (Plan, error) {
	s, err := observe.Once(ctx, env.Client, interests.Interest{Groups: true})
	if err != nil {
		return Plan{}, err
	}
	return o.Plan(s)
}

const uncleanCost = "Records that the new leader lacks are lost for good, even if they were acknowledged with acks=all: " +
	"the other replicas delete them when they return. To lose nothing, start a replica that was in sync instead."

func (o ElectUnclean) describe(s *admin.Snapshot, all []candidate) Plan {
	var plan Plan
	o.reorders = nil
	plan.warnOf(reassign.DescribeOutage(s), uncleanCost)
	if len(o.Partitions) == 0 {
		var names []string
		for _, c := range all {
			names = append(names, c.String())
		}
		text := "Without a partition, this elects " + human.Some(names, 3) + "."
		plan.add(inRefusal, Consequence{Text: text, Detail: uncleanCost, Harm: LosesData})
	}
	if len(all) > 1 { // a single partition has room for its whole change
		plan.subjects = tabulateCandidates(s, all)
	}
	for _, c := range all {
		change := Change{What: "leader of " + c.String(), Before: "none", After: admin.NodeName(c.broker), Effect: c.describeLoss(s)}
		plan.Changes = append(plan.Changes, change)
		if p, _ := s.Partition(c.TopicPartition); c.order != nil {
			o.reorders = append(o.reorders, reassign.Reassignment{TopicPartition: c.TopicPartition, From: p.Replicas, To: c.order})
		}
		plan.basis.facts = append(plan.basis.facts, fmt.Sprint(c))
		t, _ := s.Topic(c.Topic)
		plan.basis.noteTopic(t.Name, t.ID)
	}
	if len(o.reorders) > 0 {
		plan.note("Kafka elects the first replica, so the one with the newest records comes first until it leads.")
	}
	o.planned, o.unelected = all, 0
	if len(o.Partitions) == 0 { // a named partition without a candidate is an error
		o.unelected = s.Counted().Offline - len(all)
	}
	plan.basis.bound = o
	return plan
}

// findCandidates returns the best running replica of each offline partition.
func (o ElectUnclean) findCandidates(s *admin.Snapshot) ([]candidate, error) {
	if err := requirePartitions(s, o.Partitions); err != nil {
		return nil, err
	}
	all := []candidate{}
	var stranded error
	for _, t := range s.Topics {
		for _, p := range t.Partitions {
			at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
			named := slices.Contains(o.Partitions, at)
			if !p.Offline() || len(o.Partitions) > 0 && !named {
				continue
			}
			if first, err := firstMember(s, at, &p); err == nil {
				all = append(all, bestCandidate(s, t, &p, first))
			} else if stranded == nil {
				stranded = err
			}
		}
	}
	if len(all) == 0 || len(o.Partitions) > 0 {
		return all, stranded
	}
	return all, nil
}

// bestCandidate returns the running replica with the newest records. first is the one that Kafka would elect.
func bestCandidate(s *admin.Snapshot, t *admin.Topic, p *admin.Partition, first int32) candidate {
	u := s.SuccessionOf(t, p)
	best := u.Newest()
	c := candidate{TopicPartition: admin.TopicPartition{Topic: t.Name, Partition: p.ID}, broker: best, log: u.LogOf(best)}
	c.deadLeader = p.LastLeader()
	c.isNewest = u.IsNewestOf(best, p.Replicas)
	c.isUncompared = len(u.Electable()) > 1 && !u.IsNewestOf(best, u.Electable())
	if best != first {
		c.order = append([]int32{best}, admin.Without(p.Replicas, []int32{best})...)
	}
	return c
}

// firstMember returns the first registered replica whose log directory works, or an error if it does not answer.
func firstMember(s *admin.Snapshot, at admin.TopicPartition, p *admin.Partition) (int32, error) {
	for _, id := range p.Replicas {
		if s.Serves(id) && !slices.Contains(p.OfflineReplicas, id) {
			return id, nil
		}
		if s.IsSilent(id) {
			return 0, fmt.Errorf("%s would lead %s, but does not answer: wait until it does, or leaves the cluster", admin.NodeName(id), at)
		}
	}
	return 0, fmt.Errorf("no replica of %s is running: start one of %s", at, reassign.BrokerNames(p.Replicas))
}

// tabulateCandidates puts the greatest proven loss first.
func tabulateCandidates(s *admin.Snapshot, all []candidate) Subjects {
	table := Subjects{Columns: []Column{
		{
			Title: "partition",
			Kind:  tabular.Name,
			Fill:  true,
		},
		{Title: "leader"},
		{Title: "from offset", Kind: tabular.Figure},
		{Title: "loses"},
	}}
	for _, c := range all {
		lost, loss := int64(0), human.Unknown
		if reached, _ := c.findReached(s); c.log.End >= 0 && reached > c.log.End {
			lost = reached - c.log.End
			loss = "at least " + human.Count(lost)
		}
		table.add(float64(lost), c.String(), admin.NodeName(c.broker), human.Count(c.log.End), loss)
	}
	return table
}

// findReached returns the highest offset that the partition is known to have had. Only the missing leader knows its end, but a commit
// proves a part.
func (c candidate) findReached(s *admin.Snapshot) (reached int64, proof string) {
	p, _ := s.Partition(c.TopicPartition)
	reached = p.End
	proof = "the end was " + human.Count(reached)
	for i := range s.Groups {
		for _, lag := range s.Groups[i].Of(c.Topic) {
			if lag.Partition == c.Partition && lag.Committed > reached {
				reached = lag.Committed
				proof = s.Groups[i].ID + " has committed " + human.Count(reached)
			}
		}
	}
	return reached, proof
}

const uncompared = "the logs could not be compared, so Kafka's order decides"

// describeLoss returns what is known about the lost records.
func (c candidate) describeLoss(s *admin.Snapshot) string {
	reached, proof := c.findReached(s)
	switch {
	case c.log.End >= 0 && reached > c.log.End:
		return fmt.Sprintf("loses offsets %s to at least %s: %s", human.Count(c.log.End), human.Count(reached-1), proof)
	case c.isNewest:
		return "keeps " + human.Count(c.log.End) + " offsets; no other replica has newer records"
	case c.isUncompared:
		return "loses an unknown number of records; " + uncompared
	case c.log.End >= 0: // the end of its log may have diverged, so the loss can begin earlier
		return "loses an unknown number of records; its log ends at offset " + human.Count(c.log.End)
	case reached > 0:
		return "loses an unknown number of records; " + proof
	}
	return "loses an unknown number of records"
}

// apply implements Operation. It returns when the brokers report the new leaders.
func (o ElectUnclean) apply(ctx context.Context, env Env) (Result, error) {
	c := env.Client
	if o.planned == nil {
		plan, err := o.prepare(ctx, env)
		if err != nil {
			return Result{}, err
		}
		o = plan.basis.bound.(ElectUnclean)
	}
	if len(o.planned) == 0 {
		return Result{Done: "Nothing to do: the partitions have leaders."}, nil
	}
	if err := o.electInOrder(ctx, c); err != nil {
		return Result{}, err
	}

	done := describeElected(o.planned)
	if o.unelected > 0 {
		return Result{}, Unfinished(done + " Still offline, without a running replica: " + human.Plural(o.unelected, "partition") + ".")
	}
	return Result{Done: done}, nil
}

// describeElected states a loss only as a condition, because the brokers do not show the log of a replica that is down.
func describeElected(all []candidate) string {
	done := "Elected leaders from outside the ISR for " + human.Plural(len(all), "partition") + "."
	if len(all) == 1 {
		done = "Elected " + admin.NodeName(all[0].broker) + " from outside the ISR for " + all[0].String() + "."
	}
	switch {
	case slices.ContainsFunc(all, func(c candidate) bool { return c.isUncompared }):
		return done + " The loss is unknown: " + uncompared + "."
	case slices.ContainsFunc(all, func(c candidate) bool { return !c.isNewest }):
		return done + " If a replica that is down has further records, they are lost."
	}
	return done + " No other replica had newer records."
}

// electInOrder puts the candidates first, elects them, and restores the order of the replicas.
func (o ElectUnclean) electInOrder(ctx context.Context, c *kclient.Client) error {
	if len(o.reorders) > 0 {
		if err := Executor(c).Reorder(ctx, o.reorders); err != nil {
			err = fmt.Errorf("nothing was elected, because the replica with the newest records could not become the first one: %w", err)
			return errors.Join(err, o.restoreOrder(ctx, c)) // Kafka may have accepted a part
		}
	}

	err := o.elect(ctx, c)
	if err != nil {
		err = fmt.Errorf("unclean election: %w", err)
	}
	return errors.Join(err, o.restoreOrder(ctx, c))
}

// elect first waits for the sessions of dead leaders to end. Until then, Kafka would answer that no election is needed.
func (o ElectUnclean) elect(ctx context.Context, c *kclient.Client) error {
	partitions := kadm.TopicsSet{}
	var dead []int32
	for _, c := range o.planned {
		partitions.Add(c.Topic, c.Partition)
		if c.deadLeader >= 0 {
			dead = append(dead, c.deadLeader)
		}
	}

	if len(dead) > 0 {
		if err := waitForLeaders(ctx, c, partitions, func(p *partitionState) bool { return !slices.Contains(dead, p.Leader) }); err != nil {
			return err
		}
	}
	return electAndWait(ctx, c, kadm.ElectLiveReplica, partitions, func(p *partitionState) bool { return p.Leader >= 0 })
}

// restoreOrder also runs after an interrupt. Otherwise the candidates would stay the preferred leaders.
func (o ElectUnclean) restoreOrder(ctx context.Context, c *kclient.Client) error {
	const timeout = 15 * time.Second
	if len(o.reorders) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()

	var back []reassign.Reassignment
	for _, r := range o.reorders {
		back = append(back, reassign.Reassignment{TopicPartition: r.TopicPartition, From: r.To, To: r.From})
	}
	if err := Executor(c).Reorder(ctx, back); err != nil {
		move := shell.Command("kdrill topic move", back[0].String()).With("--to", admin.IDs(back[0].To))
		err = fmt.Errorf("could not restore the order of the replicas after the election: %w", err)
		return shell.Suggest(err, "restore it as in", move)
	}
	return nil
}
