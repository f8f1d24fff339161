package recovery

import (
	"cmp"
	"slices"
	"strconv"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/health"
	"kdrill/admin/statement"
)

// MeaningFor returns whether a partition takes writes now, and what one more failure would do. It is empty without a snapshot.
func (c *Conclusions) MeaningFor(t *admin.Topic, p *admin.Partition) statement.Meaning {
	e := &c.view
	if e.Snapshot == nil {
		return nil
	}

	at := admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	if state := e.Snapshot.StateOf(t, p); state.Condition != admin.Works {
		return statement.Meaning{e.failureOf(t, p, state)}
	}
	if slices.ContainsFunc(p.ISR, func(id int32) bool { return e.Snapshot.IsIdlePause(at, id) }) {
		return statement.Meaning{said(statement.NextWriteWaits)}
	}

	verdict := about(statement.PartitionWorks, strconv.Itoa(int(p.ID)))
	isClusterWell := len(e.Troubles) == 0 && len(c.Waiting) == 0 && e.Health.Level != health.Broken
	isAwaited := func(w waits.Wait) bool { return w.Does == waits.Write && partitionOf(w) == at }
	if i := slices.IndexFunc(e.openWaits, isAwaited); i >= 0 { // for example, behind a write to another partition on the same connection
		verdict.Condition, verdict.Cause.Name = statement.ProducerWaits, cmp.Or(e.openWaits[i].Client, "a producer")
	} else if isClusterWell {
		verdict.Condition = statement.WritesWork
	}

	if !p.UnderReplicated() {
		return statement.Meaning{verdict, said(statement.AllInSync)}
	}
	meaning := statement.Meaning{verdict, e.missingReplicas(at, t, p)}
	switch {
	case len(p.ISR) == 1:
		return append(meaning, said(statement.NextFailureStopsAll))
	case len(p.ISR) <= t.Needs(p):
		return append(meaning, said(statement.NextFailureRefuses))
	}
	return meaning
}

func (e *View) failureOf(t *admin.Topic, p *admin.Partition, state admin.PartitionState) statement.Statement {
	isRefusing := state.Condition == admin.TooFewInSync
	first := e.Snapshot.Awaits(t, p)
	switch {
	case e.Snapshot.Problem != "":
	case len(first) > 0:
		return blaming(statement.StartFirst, admin.NodeNames(first))
	case p.Offline():
		return said(statement.Offline)
	case isRefusing && p.End < 0: // KIP-207: its high watermark cannot reach the start of its epoch
		return said(statement.RefusesWithoutEnd)
	case isRefusing:
		return said(statement.Refuses)
	}

	if !state.Condition.Fails() {
		return because(statement.StateUnknown, state.Why())
	}
	return statement.Statement{Condition: statement.FailsBecause, Cause: statement.Cause{State: state.Condition, Why: state.Why()}}
}

func (e *View) missingReplicas(at admin.TopicPartition, t *admin.Topic, p *admin.Partition) statement.Statement {
	out := p.Out()
	s := blaming(statement.LeftISR, admin.NodeName(out[0]))
	s.Replicas = replicasOf(t, p)

	isRunning := e.Snapshot.Serves(out[0])
	switch {
	case len(out) > 1:
		s.Condition = statement.SeveralLeftISR
	case isRunning && e.Snapshot.IsPaused(at, out[0]):
		s.Condition = statement.DroppedFromISR
	case isRunning && e.Snapshot.Comparisons.Of(at, p.Leader).IsCatchingUp(out[0]):
		s.Condition = statement.ReplicaCatchesUp
	}
	return s
}

// WriteIn returns what happens to a write with acks=all in a state. It is zero unless the write is known to fail.
func (*Conclusions) WriteIn(state admin.Condition) statement.Statement {
	s := statement.Statement{Condition: statement.WriteLacksLeader, Cause: statement.Cause{State: state}}
	switch {
	case !state.Fails():
		return statement.Statement{}
	case state == admin.TooFewInSync:
		s.Condition = statement.WriteRefused
	case state == admin.AwaitsFollower:
		s.Condition = statement.WriteBlocked
	}
	return s
}

// Failure is the worst state in a topic, and the number of its partitions in that state.
type Failure struct {
	State      admin.Condition
	Partitions int
}

// FailingTopics returns the topics with partitions that fail now, also in an ordinary failover.
func (c *Conclusions) FailingTopics() map[string]Failure {
	all := map[string]Failure{}
	for _, t := range c.view.Troubles {
		if !t.Condition.Fails() {
			continue
		}
		for _, p := range t.Partitions {
			if known := all[p.Topic]; known.Partitions == 0 || known.State == t.Condition {
				all[p.Topic] = Failure{t.Condition, known.Partitions + 1}
			}
		}
	}
	return all
}

// AllWork reports whether every partition is known to take writes.
func (c *Conclusions) AllWork() bool { return len(c.view.Troubles) == 0 }

// IsFailingOver reports whether some partitions are in a step of an ordinary failover, before their ISRs have shrunk.
func (c *Conclusions) IsFailingOver() bool {
	return slices.ContainsFunc(c.view.Troubles, func(t health.Trouble) bool { return t.IsPassing })
}
