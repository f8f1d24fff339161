package play

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/kclient"
	"kdrill/admin/operate"
	"kdrill/admin/predict"
	"kdrill/cluster"
	"kdrill/cluster/clone/fidelity"
	"kdrill/cluster/control"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault"
	"kdrill/cluster/fault/recovery"
	"kdrill/cluster/measure"
	"kdrill/node/kafka/weakness"
)

// copied is what a drill knows about the copy on which it runs.
type copied struct {
	*fidelity.Record
	path       string       // of the weaknesses
	weaknesses weakness.Set // with which each case begins
	isChanged  bool         // a user or an operation may have changed it since its start
}

// openCopy takes control of the catching up of brokers. end gives it back.
func (p *Player) openCopy() (end func() error, err error) {
	if p.status.CopyOf == nil || p.Drill.Subject != nil {
		return func() error { return nil }, nil
	}
	c := &copied{path: weakness.Path(p.Cluster.Directory()), isChanged: !p.IsNewCopy}
	if c.Record, err = fidelity.Read(p.Cluster.Directory()); err != nil {
		return nil, err
	}
	runs := func(name string) bool {
		n, exists := p.status.Node(name)
		return !exists || n.State.Runs()
	}
	err = weakness.Update(c.path, func(s *weakness.Set) {
		s.Down = slices.DeleteFunc(s.Down, runs) // the user has started them
		s.Drill = &weakness.Drill{}
		c.weaknesses = *s
	})
	p.copy = c
	p.run.Differences = c.Differences
	return func() error { return endDrillOnCopy(c.path) }, err
}

func endDrillOnCopy(path string) error {
	return weakness.Update(path, func(s *weakness.Set) { s.Drill = nil })
}

// weaknessesOf returns the weaknesses that a copy has now, and none for another cluster.
func weaknessesOf(c *control.Client, status cluster.Status) (weakness.Set, error) {
	if status.CopyOf == nil {
		return weakness.Set{}, nil
	}
	return weakness.Read(weakness.Path(c.Directory()))
}

// restoreWeaknesses undoes steps such as heal broker-2, so that the next case is as hard as the first one.
func (p *Player) restoreWeaknesses(ctx context.Context) error {
	if p.copy == nil {
		return nil
	}
	before := p.copy.weaknesses
	p.book.held = nil
	if err := weakness.Update(p.copy.path, func(s *weakness.Set) { *s = before }); err != nil {
		return err
	}
	status, err := p.Cluster.Status(ctx)
	for _, n := range status.Nodes {
		if n.Role == cluster.Broker && slices.Contains(before.FailedDirs, int32(n.ID)) {
			err = errors.Join(err, fault.FailDir(p.Cluster.Directory(), int32(n.ID)))
		}
		if slices.Contains(before.Down, n.Name) && n.State.Runs() {
			order := cluster.Order{Verb: cluster.Stop, Nodes: []string{n.Name}, By: p.by()}
			err = errors.Join(err, causeFault(ctx, p.Cluster, order, func(s fault.Step) { p.step("as in the original: %s", s.Text) }))
		}
	}
	return err
}

// awaitHealthy waits until the cluster is healthy, apart from the weaknesses of its original.
func (p *Player) awaitHealthy(ctx context.Context) error {
	if p.copy == nil || p.copy.weaknesses.IsEmpty() {
		return recovery.AwaitHealthy(ctx, p.Cluster)
	}
	err := p.awaitState(ctx, func(status cluster.Status, s *admin.Snapshot) error {
		for _, n := range status.Nodes {
			if n.State != cluster.Serving && !n.Finished() && !slices.Contains(p.copy.weaknesses.Down, n.Name) {
				return errors.New(n.State.Of(n.Name))
			}
		}
		if f := s.Failover(); f.State != admin.FailoverWorks {
			return errors.New(f.Why)
		}
		return notInSync(status, s, p.copy.weaknesses)
	})
	if err != nil {
		return fmt.Errorf("the cluster is not healthy: %w", err)
	}
	return nil
}

// electPreferred gives each case the same leaders. A copy keeps those that were not the preferred ones in its original.
func (p *Player) electPreferred(ctx context.Context, client *kclient.Client) error {
	var elect operate.Elect
	if p.copy != nil {
		m, err := client.Metadata(ctx)
		if err != nil {
			return err
		}
		kept := p.copy.Original.HadOtherLeaders()
		for _, t := range m.Topics {
			for _, part := range t.Partitions {
				canChange := t.Topic != nil && slices.Index(part.Replicas, part.Leader) > 0 && slices.Contains(part.ISR, part.Replicas[0])
				if canChange && !kept[admin.TopicPartition{Topic: *t.Topic, Partition: part.Partition}] {
					elect.Partitions = append(elect.Partitions, admin.TopicPartition{Topic: *t.Topic, Partition: part.Partition})
				}
			}
		}
		if len(elect.Partitions) == 0 {
			return nil
		}
	}
	err := changeCluster(ctx, client, elect)
	if _, isPartial := errors.AsType[operate.ElectionsError](err); isPartial { // for example, a preferred replica is not in sync yet
		return nil
	}
	return err
}

// noteFaultOnCopy records what the differences and the prediction depend on, after a fault has taken effect.
func (p *Player) noteFaultOnCopy(ctx context.Context, s script.Step, order cluster.Order) error {
	if p.copy == nil {
		return nil
	}
	b := &p.book
	b.facts.HasFault = true
	if b.isOnlyKilling {
		b.killed = append(b.killed, order.Nodes...)
	}
	b.faulted = append(b.faulted, order.Nodes...)
	if order.Rolling() {
		return nil
	}
	status, err := p.Cluster.Status(ctx)
	if err != nil {
		return err
	}
	for _, word := range s.Nodes {
		b.lost[word] = p.meant[word]
	}
	isHarmed := func(name string) bool {
		n, _ := status.Node(name)
		return slices.Contains(order.Nodes, name) || !slices.Contains(p.copy.weaknesses.Down, name) &&
			(n.State != cluster.Serving || n.Hurt)
	}
	maps.DeleteFunc(b.lost, func(_ string, nodes []string) bool { return !slices.ContainsFunc(nodes, isHarmed) })
	b.facts.Racks = max(b.facts.Racks, countWords(b.lost, "rack:"))
	b.facts.Hosts = max(b.facts.Hosts, countWords(b.lost, "host:"))
	voters := slices.DeleteFunc(status.Nodes, func(n cluster.NodeStatus) bool {
		return !fault.Votes(n) || !isHarmed(n.Name) || slices.Contains(p.copy.weaknesses.Down, n.Name)
	})
	b.facts.Voters = max(b.facts.Voters, len(voters))
	return nil
}

func countWords(words map[string][]string, prefix string) (n int) {
	for word := range words {
		if strings.HasPrefix(word, prefix) {
			n++
		}
	}
	return n
}

// factsOf completes what a case has done with what its steps show.
func (b *runbook) factsOf(c script.Case) fidelity.Case {
	facts := b.facts
	facts.JudgesPartitions = c.HasPartitionLimits() || len(c.Clients) == 0 && c.WatchesPartitions()
	facts.LimitsSeconds = c.LimitsSeconds()
	for _, s := range c.Steps {
		o := s.Operation
		deletesConfig := slices.ContainsFunc(o, func(word string) bool { return strings.HasPrefix(word, "--delete-config") })
		facts.AltersConfigs = facts.AltersConfigs || o.Runs("broker alter") || deletesConfig
		facts.Configs = slices.Concat(facts.Configs, o.ChangedConfigs(), s.Change.Names())
		facts.MovesReplicas = facts.MovesReplicas || o.MovesReplicas()
		facts.AddsController = facts.AddsController || o.Runs("add controller")
		facts.ChangesNodes = facts.ChangesNodes || !s.Change.IsZero()
	}
	facts.KeepsISR = b.keepsISR(c)
	return facts
}

// keepsISR reports whether each replicated partition had a replica in sync that the case has left alone. Only faults that end or halt a
// process are known to spare the others: a slow link or an operation can take any replica out of the ISR.
func (b *runbook) keepsISR(c script.Case) bool {
	mayShrinkISR := func(s script.Step) bool {
		verbs := []cluster.Verb{"", cluster.Kill, cluster.Stop, cluster.Pause, cluster.Start, cluster.Resume, cluster.Restart}
		return len(s.Operation) > 0 || !s.Change.IsZero() || !slices.Contains(verbs, s.Fault)
	}
	if b.before == nil || slices.ContainsFunc(c.Steps, mayShrinkISR) {
		return false
	}
	isSpared := func(id int32) bool { return !slices.Contains(b.faulted, admin.NodeName(id)) }
	for _, t := range b.before.Topics {
		for _, p := range t.Partitions {
			hasSparedISR := p.Leader >= 0 && slices.ContainsFunc(p.ISR, isSpared)
			if len(p.Replicas) > 1 && !hasSparedISR {
				return false
			}
		}
	}
	return true
}

// judgeCopy lets the differences from the original, and the prediction, decide the verdict of a case.
func (p *Player) judgeCopy(now *Case, planned script.Case) {
	if p.copy == nil {
		return
	}
	b := &p.book
	if now.Outcome == measure.Broken && b.hurried != "" {
		now.Why = append(now.Why, b.hurried)
	}
	if len(b.killed) > 0 && now.Partitions != nil {
		var state *admin.Snapshot
		if p.copy.isChanged {
			state = b.before
		}
		now.compare(p.copy.Predict(b.killed, state), planned, b.isOnlyLoss)
	}
	now.addDifferences(p.copy.Judge(b.factsOf(planned), p.Drill.Accept))
	p.copy.isChanged = p.copy.isChanged || planned.HasPermanentSteps()
}

// addDifferences leaves a broken case broken: a difference can hide a failure, but explains none.
func (c *Case) addDifferences(all []fidelity.Judged) {
	c.Differences = all
	for _, d := range all {
		if d.Effect == fidelity.Inconclusive && c.Outcome != measure.Broken {
			c.Outcome = measure.Inconclusive
			c.Why = append(c.Why, d.Reason())
		}
	}
}

// compare holds the outages of the copy against the prediction for the original. isOnlyLoss means that the predicted loss is the only
// possible cause of an outage.
func (c *Case) compare(predicted fidelity.Prediction, planned script.Case, isOnlyLoss bool) {
	if predicted == nil {
		return
	}
	observed := map[admin.TopicPartition]bool{} // whether it is offline
	for _, o := range c.Partitions.Outages {
		for topic, ids := range o.Topics {
			for _, id := range ids {
				at := admin.TopicPartition{Topic: topic, Partition: id}
				observed[at] = observed[at] || o.countsAs(script.Offline)
			}
		}
	}
	const disagreement = "the copy and the prediction disagree: in the original, kill --dry-run predicts "
	missed := missedOutages(predicted, observed, planned)
	isUnconfirmed := len(predicted) == 0 && len(observed) > 0 && isOnlyLoss && len(planned.Topics)+len(planned.Clients) == 0
	switch {
	case len(missed) > 0 && c.Outcome != measure.Broken:
		c.Outcome = measure.Inconclusive
		c.Why = append(c.Why, disagreement+"an outage of "+ListSome(missed))
	case isUnconfirmed && c.Outcome == measure.Broken:
		c.Outcome = measure.Inconclusive
		c.Why = append(c.Why, disagreement+"no outage")
	}
}

// missedOutages returns the sorted partitions whose predicted outage the copy has not shown, as far as a limit is about it.
func missedOutages(predicted fidelity.Prediction, observed map[admin.TopicPartition]bool, planned script.Case) (missed []string) {
	limits := func(m script.Measure) bool {
		return slices.ContainsFunc(planned.Expect, func(l script.Limit) bool { return l.What == m })
	}
	for at, fate := range predicted {
		isOffline, hasFailed := observed[at]
		missesRefusal := fate >= predict.StopsWrites && !hasFailed && limits(script.Refusing)
		if missesRefusal || fate == predict.GoesOffline && !isOffline && limits(script.Offline) {
			missed = append(missed, at.String())
		}
	}
	slices.Sort(missed)
	return missed
}

// lacksRacks reports whether a case is for each rack, and those of the original are unknown. It then adds its result.
func (p *Player) lacksRacks(c script.Case) bool {
	judged := slices.DeleteFunc(p.copy.Judge(fidelity.Case{Racks: 1}, p.Drill.Accept), func(j fidelity.Judged) bool {
		return j.Kind != fidelity.BrokerRacks || j.Effect != fidelity.Inconclusive
	})
	if c.Each != script.Rack || len(judged) == 0 {
		return false
	}
	unplayed := Case{Name: c.Name}
	unplayed.addDifferences(judged)
	p.unplayed = append(p.unplayed, unplayed)
	return true
}

// canFail reports whether a domain of a copy has a broker that runs. Without one, its loss changes no partition.
func (c *copied) canFail(d predict.Domain) bool {
	return c == nil || slices.ContainsFunc(d.Brokers, func(id int32) bool { return !c.isDown(admin.NodeName(id)) })
}

func (c *copied) isDown(node string) bool {
	return c != nil && slices.Contains(c.weaknesses.Down, node)
}
