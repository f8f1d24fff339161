package play

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/cluster/measure"
	"kdrill/internal/sleep"
	"kdrill/node/kafka/weakness"
)

// permitted asks whether the drill may run its operations, and write to existing topics.
func (p *Player) permitted(ctx context.Context) error {
	if err := p.permitOperations(); err != nil {
		return err
	}
	client, err := kclient.Dial(ctx, fault.Observed(p.status))
	if err != nil {
		return err
	}
	defer client.Close()
	var allowed []string
	for { // another topic may be created while the question is open
		existing, err := p.existingTopics(ctx, client)
		if err != nil || !slices.ContainsFunc(existing, func(name string) bool { return !slices.Contains(allowed, name) }) {
			return err
		}
		if err := p.Ask(existing); err != nil {
			return err
		}
		allowed = existing
	}
}

// checkLosses refuses the return of some nodes, or of all, if an election would then lose records of a topic that the drill does not name.
func (p *Player) checkLosses(ctx context.Context, status cluster.Status, nodes ...string) error {
	if p.IsOwnCluster {
		return nil
	}
	if loss := lossOutside(ctx, status, p.ownTopics(), nodes...); loss != "" {
		return errors.New(loss + lossAdvice)
	}
	return nil
}

const lossAdvice = ": use another cluster, or list each topic that may lose records under topics in the drill's file"

func (p *Player) ownTopics() (names []string) {
	for _, c := range p.Drill.Cases {
		for _, t := range c.Topics {
			names = append(names, t.Name)
		}
	}
	return names
}

// checkReturn is [Player.checkLosses] for any order. One that returns no node loses nothing.
func (p *Player) checkReturn(ctx context.Context, status cluster.Status, o cluster.Order) error {
	if !fault.Returns(o.Verb) {
		return nil
	}
	if err := p.checkEmptyDisks(ctx, status, o); err != nil {
		return err
	}
	return p.checkLosses(ctx, status, o.Nodes...)
}

// checkEmptyDisks refuses to delete the last copy of records in a topic that the drill does not name.
func (p *Player) checkEmptyDisks(ctx context.Context, status cluster.Status, o cluster.Order) error {
	var emptied []int32
	for _, n := range status.Nodes {
		if o.EmptyDisk && n.Role == cluster.Broker && slices.Contains(o.Nodes, n.Name) {
			emptied = append(emptied, int32(n.ID))
		}
	}
	if len(emptied) == 0 {
		return nil
	}
	return p.checkPartitions(ctx, status, func(s *admin.Snapshot, t *admin.Topic, partition *admin.Partition) bool {
		hasReplica := len(admin.Without(partition.Replicas, emptied)) < len(partition.Replicas)
		return hasReplica && s.SuccessionOf(t, partition).LosesWithDisks(emptied)
	})
}

// checkElection refuses an unclean election in a topic that the drill does not name. Without arguments, it has all offline partitions.
func (p *Player) checkElection(ctx context.Context, status cluster.Status, o script.Operation) error {
	if !o.ElectsUnclean() {
		return nil
	}
	var named []admin.TopicPartition
	for _, word := range o {
		if at, isPartition := admin.ParsePartition(word); isPartition {
			named = append(named, at)
		}
	}
	return p.checkPartitions(ctx, status, func(_ *admin.Snapshot, t *admin.Topic, partition *admin.Partition) bool {
		isSelected := len(named) == 0 || slices.Contains(named, admin.TopicPartition{Topic: t.Name, Partition: partition.ID})
		return isSelected && partition.Offline()
	})
}

// checkPartitions returns an error if a partition outside the drill's own topics would lose records, or if that is unknown.
func (p *Player) checkPartitions(
	ctx context.Context, status cluster.Status, loses func(*admin.Snapshot, *admin.Topic, *admin.Partition) bool,
) error {
	if p.IsOwnCluster {
		return nil
	}
	s, err := readPartitions(ctx, status)
	if err != nil {
		return fmt.Errorf("this may lose records of other topics, whose partitions could not be read: %w", err)
	}

	own := p.ownTopics()
	for _, t := range s.Topics {
		for i := range t.Partitions {
			if !slices.Contains(own, t.Name) && loses(s, t, &t.Partitions[i]) {
				return errors.New(describeLossIn(t.Name) + lossAdvice)
			}
		}
	}
	return nil
}

func describeLossIn(topic string) string {
	return "this would lose records of " + topic + ", which is no topic of this drill"
}

// lossOutside returns a clause if the return of some nodes, or of all, can lose records outside the drill's own topics, and otherwise "".
func lossOutside(ctx context.Context, status cluster.Status, own []string, nodes ...string) string {
	order := fault.PlanStarts(ctx, status, nodes...)
	for _, loss := range order.Losses {
		if !slices.Contains(own, loss.Topic) {
			return describeLossIn(loss.Topic)
		}
	}
	for _, erasure := range order.Erasures {
		if !slices.Contains(own, erasure.Topic) {
			return "this would delete the last copy of lost records of " + erasure.Topic + ", which is no topic of this drill"
		}
	}
	if order.Doubt != "" {
		return "this may lose records, because no broker answers, and no recording shows which replicas have all records"
	}
	return ""
}

// healAfterError heals the faults that a failed case may have left, unless that loses records.
func (p *Player) healAfterError(ctx context.Context) error {
	status, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	if p.checkLosses(ctx, status) != nil {
		return errFaultsStay
	}
	p.step(HealStep)
	return healNodes(ctx, p.Cluster, p.by(), p.healed)
}

var errFaultsStay = errors.New("the faults stay, because no order of starts keeps all records: kdrill status shows what to do")

// existingTopics returns the topics of the drill that exist already.
func (p *Player) existingTopics(ctx context.Context, client *kclient.Client) (existing []string, err error) {
	seen := map[string]bool{}
	for _, c := range p.Drill.Cases {
		for _, t := range c.Topics {
			if seen[t.Name] {
				continue
			}
			seen[t.Name] = true
			exists, err := p.agrees(ctx, client, t)
			if err != nil {
				return nil, err
			}
			if exists {
				existing = append(existing, t.Name)
			}
		}
	}
	return existing, nil
}

// topics creates the topics of a case and returns the new ones. Existing topics must have the settings of the case.
func (p *Player) topics(ctx context.Context, topics []script.Topic) (made []string, err error) {
	client, err := kclient.Dial(ctx, fault.Observed(p.status))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	if p.status.Attached == nil { // otherwise the cluster does this some seconds later, which would affect the clients of this case
		if err := p.electPreferred(ctx, client); err != nil {
			return nil, err
		}
	}
	var there []string
	for _, t := range topics {
		exists, err := p.agrees(ctx, client, t)
		if err != nil {
			return nil, err
		}
		if exists {
			there = append(there, t.Name)
		}
	}
	for _, t := range topics {
		if slices.Contains(there, t.Name) {
			continue
		}
		p.making(t.Name)
		create := operate.CreateTopic{Topic: t.Name, Partitions: int32(t.Partitions), ReplicationFactor: int16(t.Replication), Configs: t.Configs}
		if err := createOnceDeleted(ctx, client, create); err != nil {
			return append(made, t.Name), fmt.Errorf("%w (%s)", err, p.Drill.Where(t.Line)) // the topic may exist despite the error
		}
		made = append(made, t.Name)
	}
	return made, nil
}

// createOnceDeleted creates a topic that the brokers do not list. If the last case has deleted it, ZooKeeper may still have the name, and
// Kafka 3.0 then only responds that the topic exists.
func createOnceDeleted(ctx context.Context, client *kclient.Client, create operate.CreateTopic) error {
	for deadline := time.Now().Add(patience); ; {
		err := changeCluster(ctx, client, create)
		if !operate.Exists(err) || time.Now().After(deadline) || sleep.For(ctx, pollInterval) != nil {
			return err
		}
	}
}

// agrees reports whether a topic exists. It returns an error if the topic has other settings than the case.
func (p *Player) agrees(ctx context.Context, client *kclient.Client, t script.Topic) (there bool, err error) {
	m, err := client.Metadata(ctx, t.Name)
	if err != nil || len(m.Topics) == 0 || len(m.Topics[0].Partitions) == 0 {
		return false, err
	}
	differs := func(what string, has, wants any) (bool, error) {
		return true, fmt.Errorf("topic %s exists with %s %v, but the drill needs %v: choose another topic, or change one of them (%s)", t.Name, what, has, wants, p.Drill.Where(t.Line))
	}
	partitions := m.Topics[0].Partitions
	if len(partitions) != t.Partitions {
		return differs("partitions", len(partitions), t.Partitions)
	}
	if replicas := len(partitions[0].Replicas); replicas != t.Replication {
		return differs("replication", replicas, t.Replication)
	}
	configs, err := client.TopicConfigs(ctx, t.Name)
	if err != nil {
		return true, err
	}
	for _, c := range configs {
		words, ok := t.Configs[c.Name]
		if !ok {
			continue
		}
		if wants, err := phrases.ParseConfig(c.Name, words); err != nil || wants != c.Value {
			return differs(c.Name, c.Value, words)
		}
	}
	return true, nil
}

// Tidy cleans up after a player that was killed: it heals the cluster and removes the clients and these topics.
func Tidy(ctx context.Context, c *control.Client, topics []string) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	if lossOutside(ctx, status, topics) != "" {
		return errFaultsStay
	}
	const by = "drill, after its end"
	err = healNodes(ctx, c, by, func(fault.Step) {})
	return errors.Join(err, sweep(ctx, measure.Team{Cluster: c, By: by, Timeout: fault.Patience(status)}, topics, func([]string) {}))
}

// healNodes heals all nodes except the clients, which are removed next, and ends the faults of applications.
func healNodes(ctx context.Context, c *control.Client, by string, tell func(fault.Step)) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	weaknesses, err := weaknessesOf(c, status)
	if err != nil {
		return err
	}
	var own []string
	for _, n := range status.Nodes {
		if n.Role != cluster.Measuring && !slices.Contains(weaknesses.Down, n.Name) {
			own = append(own, n.Name)
		}
	}
	_, err = fault.HealApplications(ctx, c)
	if weaknesses.Drill != nil {
		err = errors.Join(err, endDrillOnCopy(weakness.Path(c.Directory())))
	}
	return errors.Join(err, changeNodes(ctx, c, fault.Healing{Nodes: own, KeepsWeaknesses: true, By: by}, tell))
}

// sweep removes the clients and the topics that exist. It calls onKept with the groups that stay, because others use them.
func sweep(ctx context.Context, team measure.Team, topics []string, onKept func(groups []string)) error {
	kept, err := team.Discard(ctx)
	onKept(kept)
	if err != nil {
		return err
	}
	if len(topics) == 0 {
		return nil
	}
	status, err := team.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	client, err := kclient.Dial(ctx, fault.Observed(status))
	if err != nil {
		return err
	}
	defer client.Close()
	m, err := client.Metadata(ctx, topics...)
	if err != nil {
		return err
	}
	var there []string
	for _, t := range m.Topics {
		if len(t.Partitions) > 0 {
			there = append(there, *t.Topic)
		}
	}
	if len(there) == 0 {
		return nil
	}
	return changeCluster(ctx, client, operate.DeleteTopics{Topics: there})
}
