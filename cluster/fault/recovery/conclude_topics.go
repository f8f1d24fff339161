package recovery

import (
	"cmp"
	"maps"
	"slices"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster/fault"
)

// PartitionFault is a fault with the answer for one partition.
type PartitionFault struct {
	Fault
	At admin.TopicPartition
}

// OfPartition returns the latest fault of a partition's replicas, or nil. A harmless one hides no open one with a cost.
func (c *Conclusions) OfPartition(topic string, p *admin.Partition) *PartitionFault {
	return c.ofPartition(topic, p, []admin.Partition{*p})
}

// OfWorst is [Conclusions.OfPartition] for the one of some partitions that the latest fault among them has hit hardest. Among equals, it
// prefers one. It counts the lost records of them all, and all that have failed or were waited for.
func (c *Conclusions) OfWorst(topic string, partitions []admin.Partition, preferred int32) *PartitionFault {
	for i := range slices.Backward(c.view.Faults) {
		a := &c.view.Faults[i]
		harm := a.harmIn(topic, partitions)
		harm[preferred]++

		var hit []*admin.Partition
		for n := range partitions {
			if a.hits(topic, &partitions[n]) {
				hit = append(hit, &partitions[n])
			}
		}
		if len(hit) > 0 {
			worst := slices.MaxFunc(hit, func(p, q *admin.Partition) int { return cmp.Compare(harm[p.ID], harm[q.ID]) })
			return c.ofPartition(topic, worst, partitions)
		}
	}
	return nil
}

func (c *Conclusions) ofPartition(topic string, p *admin.Partition, shown []admin.Partition) *PartitionFault {
	e := &c.view
	at := admin.TopicPartition{Topic: topic, Partition: p.ID}
	latest := -1
	for i := range e.Faults {
		hidesCost := latest >= 0 && e.Faults[latest].Open() && e.Faults[latest].harms(at) && !e.Faults[i].harms(at)
		if e.Faults[i].hits(topic, p) && !hidesCost {
			latest = i
		}
	}
	if latest < 0 || e.wasCreatedDuring(topic, &e.Faults[latest]) {
		return nil
	}

	a := &e.Faults[latest]
	f := &PartitionFault{Fault: c.Faults[latest].withoutClients(), At: at}
	ids := make(map[int32]bool, len(shown))
	for i := range shown {
		ids[shown[i].ID] = true
	}
	isShown := func(other admin.TopicPartition) bool { return other.Topic == topic && ids[other.Partition] }

	answer := e.outagesOf(at, a)
	if all := a.answerFor(a.Outages.OfSome(isShown, len(shown))); all.Stopped() > 1 {
		answer = a.withKeptLeaders(all.Statements(a.AsOf, false))
	}
	f.Answer = a.withClients(e.withLoss(answer, a.lossesIn(topic, shown), topic), isShown)
	return f
}

// withoutClients leaves out the clients and groups, which may have waited for other partitions than those of an answer.
func (f Fault) withoutClients() Fault {
	f.Wait, f.WhyWaited, f.Groups = statement.Statement{}, statement.Statement{}, nil
	return f
}

// wasCreatedDuring reports whether a topic is younger than a fault, which then says nothing about it.
func (e *View) wasCreatedDuring(topic string, a *Record) bool {
	created, isNew := e.NewTopics[topic]
	return isNew && !created.Before(a.Fault.At)
}

// outagesOf returns the answer for one partition, without lost records.
func (e *View) outagesOf(at admin.TopicPartition, a *Record) statement.Answer {
	own, name := a.answerFor(a.Outages.Of(at)), at.String()
	isStillUnknown := own.Unknown > 0 && e.Outages.Of(at).Count(admin.ConditionUnknown) > 0
	lacksEvidence := a.Answer.IsOfElections || a.mayDelayUnseen() || a.IsIdle || a.isUnjudged() // only the answer for all partitions has it
	switch {
	case own.HasOutage():
	case own.Already > 0:
		return statement.Only(about(statement.FailingAlready, name))
	case own.ByOthers > 0:
		return statement.Only(about(statement.FailedOtherwise, name))
	case isStillUnknown:
		return statement.Only(about(statement.NotJudgedYet, name))
	case a.awaitsWrite(a.AsOf): // the topic's other partitions may be busy
		return statement.Only(about(statement.AwaitsWriteTo, name))
	case lacksEvidence:
		return a.outages()
	}

	return a.withKeptLeaders(own.StatementsOf(name, a.AsOf))
}

// answerFor returns the cost for some partitions. It has the doubts of the whole answer, and its duration if that is the same for all.
func (r *Record) answerFor(some outage.History) outage.Answer {
	whole := &r.Answer
	own := some.Answer(r.Cause(), r.Fault.At, r.OverAt)
	own.IsPartial, own.IsEndUnseen, own.HasGap = whole.IsPartial, whole.IsEndUnseen, whole.HasGap

	hasEnded := !own.IsOpen() && own.Worst.Partitions > 0
	isSameForAll := whole.Worst.Partitions > 0 && whole.Worst.IsUniform() && whole.Others.Partitions == 0 && !whole.IsOfElections
	if partitions := own.Worst.Partitions; hasEnded && isSameForAll {
		own.Worst = whole.Worst
		own.Worst.Partitions = partitions
	}
	own.Worst.IsAtLeast = own.Worst.IsAtLeast || r.WasIdle
	return own
}

// harms reports whether a fault has stopped a partition, or lost its records.
func (r *Record) harms(at admin.TopicPartition) bool {
	return r.Outages.Of(at).Answer(r.Cause(), r.Fault.At, r.OverAt).HasOutage() || !r.Losses[at.String()].IsZero()
}

func (r *Record) hits(topic string, p *admin.Partition) bool {
	hitsReplica := slices.ContainsFunc(p.Replicas, func(id int32) bool { return slices.Contains(r.Nodes, admin.NodeName(id)) })
	named := fault.ExtentOf(r.Fault).Partitions
	return hitsReplica && (len(named) == 0 || slices.Contains(named, admin.TopicPartition{Topic: topic, Partition: p.ID}.String()))
}

// lossesIn returns the records that a fault has cost some partitions of a topic.
func (r *Record) lossesIn(topic string, partitions []admin.Partition) map[string]admin.LostRecords {
	losses := maps.Clone(r.Losses)
	maps.DeleteFunc(losses, func(name string, _ admin.LostRecords) bool {
		at, _ := admin.ParsePartition(name)
		return at.Topic != topic || !slices.ContainsFunc(partitions, func(p admin.Partition) bool { return p.ID == at.Partition })
	})
	return losses
}

// harmIn ranks the partitions of a topic. The lowest bit stays free for a preference.
func (r *Record) harmIn(topic string, partitions []admin.Partition) map[int32]int {
	const failed, lostLeader, stillFails, lostRecords = 2, 4, 8, 16
	harm := map[int32]int{}
	for name := range r.lossesIn(topic, partitions) {
		at, _ := admin.ParsePartition(name)
		harm[at.Partition] = lostRecords
	}

	for _, span := range r.Outages.Spans {
		if !span.Condition.Fails() {
			continue
		}
		bits := failed
		if span.Condition.StopsReads() {
			bits |= lostLeader
		}
		if span.IsOpen() {
			bits |= stillFails
		}

		for _, at := range span.Partitions {
			if at.Topic == topic {
				harm[at.Partition] |= bits
			}
		}
	}
	return harm
}

// OfTopics returns the latest fault with the answer for some topics, or nil if that is unknown. A younger topic counts only if the
// fault has harmed it.
func (c *Conclusions) OfTopics(names []string) *Fault {
	e := &c.view
	if len(e.Faults) == 0 || e.Snapshot == nil {
		return nil
	}

	latest := &e.Faults[len(e.Faults)-1]
	included, partitions, isHit := make(map[string]bool, len(names)), 0, false
	for _, name := range names {
		t, exists := e.Snapshot.Topic(name)
		if !exists || t.Internal || e.wasCreatedDuring(name, latest) && len(latest.harmIn(name, t.Partitions)) == 0 {
			continue
		}

		included[name] = true
		partitions += len(t.Partitions)
		isHit = isHit || slices.ContainsFunc(t.Partitions, func(p admin.Partition) bool { return latest.hits(name, &p) })
	}
	if partitions == 0 || !latest.IsOfCluster() || latest.Answer.IsOfElections {
		return nil
	}

	own := latest.ofTopics(included, partitions)
	f := c.Faults[len(c.Faults)-1].withoutClients()
	isIncluded := func(at admin.TopicPartition) bool { return included[at.Topic] }
	f.Answer = latest.withClients(e.withLoss(e.withQuorum(own.outages(), &own), own.Losses, ""), isIncluded)
	if !isHit && latest.Broker >= 0 && !own.Answer.HasOutage() {
		f.Answer = statement.Only(said(statement.NoReplicaHit))
	}
	return &f
}

// ofTopics returns the account for some topics, which have a number of partitions.
func (r *Record) ofTopics(topics map[string]bool, partitions int) Record {
	own := *r
	own.Outages = r.Outages.OfTopics(topics, partitions)
	own.Answer = own.Outages.Answer(r.Cause(), r.Fault.At, r.OverAt)
	own.Answer.IsPartial = own.Answer.IsPartial || r.Answer.IsPartial
	own.Answer.IsEndUnseen = r.Answer.IsEndUnseen
	own.Answer.HasGap = r.Answer.HasGap
	own.Answer.PossibleLoss = ""

	own.Losses = maps.Clone(r.Losses)
	maps.DeleteFunc(own.Losses, func(partition string, _ admin.LostRecords) bool {
		at, _ := admin.ParsePartition(partition)
		return !topics[at.Topic]
	})
	return own
}
