package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/health"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// failing counts the partitions that fail now, unless an ordinary failover explains them all.
func (e *View) failing() (byState []statement.Statement) {
	if e.Health.Level != health.Broken && e.Troubles.Lasting() == nil {
		return nil
	}

	own := e.Outages.Open().OfUsers()
	topic := onlyTopic(own)
	for _, state := range admin.Conditions {
		if n := own.Count(state); n > 0 && state.Fails() {
			cause := statement.Cause{State: state, Name: topic}
			byState = append(byState, statement.Statement{Condition: statement.Failing, Subject: statement.Partitions(n), Cause: cause})
		}
	}
	slices.SortStableFunc(byState, func(a, b statement.Statement) int { return b.Subject.Count - a.Subject.Count })
	return byState
}

// AllFailing sums up [Conclusions.Failing].
func (c *Conclusions) AllFailing() statement.Statement {
	sum := said(statement.AllFailing)
	for _, s := range c.Failing {
		sum.Subject.Count += s.Subject.Count
	}
	return sum
}

// onlyTopic returns the topic that has all failing partitions, or "".
func onlyTopic(outages outage.History) (topic string) {
	for _, span := range outages.Where(func(s *outage.Span) bool { return s.Condition.Fails() }).Spans {
		for _, at := range span.Partitions {
			if topic != "" && at.Topic != topic {
				return ""
			}
			topic = at.Topic
		}
	}
	return topic
}

// waiting returns a statement for each client that cannot write, or cannot read.
func (e *View) waiting() (all []statement.Statement) {
	for _, w := range Worst(e.openWaits) {
		s := about(statement.CannotRead, w.Client)
		s.Duration = statement.Duration{Length: w.Took(), IsOpen: true}
		if unread := UnreadPartitions(e.clocks, w); unread > 0 {
			s.Condition, s.Subject.Count = statement.CannotReadSome, unread
		}
		if w.Does == waits.Write {
			s.Condition, s.Cause.Name = statement.CannotWrite, e.stalledPlace(w.Client)
		}
		if s.Cause.Name != "" {
			s.Condition = statement.CannotWriteTo
		}
		all = append(all, s)
	}
	return all
}

// UnreadPartitions returns for how many partitions of a failed consumer its group waits, or 0 if the wait has another cause.
func UnreadPartitions(clocks []Clock, w waits.Wait) int {
	for _, c := range slices.Backward(clocks) {
		if w.Client == c.Group && w.Does == waits.Read && c.Partitions > 0 && c.Open() {
			return c.Partitions
		}
	}
	return 0
}

// stalledPlace names or counts the partitions that a client cannot write to now. It returns "" if they are unknown.
func (e *View) stalledPlace(client string) (place string) {
	partitions := map[string]bool{}
	for _, w := range e.openWaits {
		if w.Client == client && w.Does == waits.Write && w.Topic != "" {
			place = w.Partition.String()
			partitions[place] = true
		}
	}
	if len(partitions) > 1 {
		return human.Counted(len(partitions), "partition")
	}
	return place
}

// meaning returns what the state of the cluster means for its clients. It is empty without a fault while no partition fails, and during
// an ordinary failover, which the answer explains.
func (e *View) meaning(waiting []statement.Statement) statement.Meaning {
	s, shown := e.Counted, e.shown()
	switch {
	case shown == nil, len(e.Troubles) > 0 && e.Troubles[0].Condition.Fails():
		return e.lastingFailure()
	case s == nil || s.Problem != "":
		return statement.Meaning{said(statement.NoBrokerAnswers)}
	case s.Failover().State == admin.FailoverLost:
		return statement.Meaning{because(statement.NothingFailsOver, s.Failover().Why)}
	}

	if doubt := e.doubt(shown, waiting); !doubt.IsZero() {
		return statement.Meaning{doubt}
	}
	lacksVoter := shown.Broker < 0 && shown.Open() && s.Failover().State == admin.FailoverWorks && e.Health.Level == health.Degraded
	switch {
	case e.Health.UnderReplicated > 0:
		return margin(s, e.hasHangingBroker())
	case lacksVoter:
		return statement.Meaning{because(statement.QuorumHolds, e.Health.Why)}
	case e.Health.Level != health.Healthy:
		return statement.Meaning{because(statement.Impaired, e.Health.Why)}
	case shown.Group != "":
		return statement.Meaning{about(statement.ReadsWork, shown.Group)}
	}
	return statement.Meaning{said(statement.WritesWork)}
}

// lastingFailure returns why partitions fail beyond a failover. It counts them unless an answer does.
func (e *View) lastingFailure() statement.Meaning {
	trouble := e.Troubles.Lasting()
	if trouble == nil {
		return nil
	}

	own := slices.DeleteFunc(slices.Clone(trouble.Partitions), admin.TopicPartition.IsInternal)
	s := statement.Statement{
		Condition: statement.SomeFailBecause, Subject: statement.Partitions(len(own)),
		Cause: statement.Cause{State: trouble.Condition, Why: trouble.Why},
	}
	if len(own) == 0 {
		own = trouble.Partitions
		s.Subject = statement.Subject{Count: len(own), AreInternal: true}
	}
	if len(e.Faults) > 0 {
		s.Cause.Why += nameFew(own)
	}
	if len(e.Faults) > 0 && len(e.Troubles) == 1 {
		s.Condition = statement.FailsBecause
	}
	return statement.Meaning{s}
}

// nameFew returns " (orders/0)", or "" for more than two partitions. With many topics, no card shows them.
func nameFew(partitions []admin.TopicPartition) string {
	switch len(partitions) {
	case 1:
		return " (" + partitions[0].String() + ")"
	case 2:
		return " (" + partitions[0].String() + ", " + partitions[1].String() + ")"
	}
	return ""
}

// doubt returns why clients may suffer although no partition is known to fail.
func (e *View) doubt(shown *Record, waiting []statement.Statement) statement.Statement {
	brokers := e.Counted.Brokers
	cutOff := slices.IndexFunc(brokers, func(b admin.Broker) bool { return b.IsCutOff() })
	hasSilentBroker := slices.ContainsFunc(brokers, func(b admin.Broker) bool { return b.Registered && b.Error != "" })
	hasIdlePause := slices.ContainsFunc(e.clocks, func(c Clock) bool { return c.IsIdle && c.Open() })
	switch {
	case cutOff >= 0:
		return e.oldLeader(brokers[cutOff].ID)
	case shown.Group != "" && !e.hasHappened(shown, shown.Returned):
		return e.unreadGroup(shown)
	case len(waiting) > 0 && waiting[0].Condition == statement.CannotReadSome:
		return statement.Statement{Condition: statement.ConsumerFailed, Subject: waiting[0].Subject}
	case len(waiting) > 0:
		return because(statement.ClientWaits, waiting[0].Long())
	case hasSilentBroker, slices.ContainsFunc(e.clocks, mayHarmUnseen):
		return said(statement.MayBeDelayed)
	case len(e.Troubles) > 0:
		return said(statement.WritesUnknown)
	case hasIdlePause:
		return said(statement.NextWriteWaits)
	}
	return statement.Statement{}
}

// hasHappened reports whether a time of a clock has passed at the moment of the evidence.
func (e *View) hasHappened(a *Record, sinceFault time.Duration) bool {
	return sinceFault > 0 && (e.Step.IsZero() || !a.Fault.At.Add(sinceFault).After(e.Step))
}

// mayHarmUnseen reports whether a fault can stop clients while leaders and ISRs look well, as a full disk does.
func mayHarmUnseen(c Clock) bool {
	return c.Open() && !c.StopsProcess() && !c.Marked() && !c.PausesFollower()
}

// StopsProcess reports whether the fault ends or halts its node.
func (c *Clock) StopsProcess() bool {
	return slices.Contains([]cluster.Verb{cluster.Kill, cluster.Stop, cluster.Pause, cluster.Restart}, cluster.Verb(c.Fault.New))
}

// oldLeader names the partitions that a cut-off broker has lost without learning of it.
func (e *View) oldLeader(broker int32) statement.Statement {
	const mostNames = 2
	var names []string
	for at, former := range e.FormerLeaders {
		if former == broker && !at.IsInternal() {
			names = append(names, at.String())
		}
	}

	s := blaming(statement.MayAskOldLeader, admin.NodeName(broker))
	if len(names) > 0 {
		slices.Sort(names)
		s.Condition, s.Subject.Name = statement.MayAskOldLeaderOf, human.And(human.Shorten(names, mostNames))
	}
	return s
}

func (e *View) unreadGroup(a *Record) statement.Statement {
	s := about(statement.AwaitsSession, a.Group)
	s.Cause.Name = a.Fault.Subject
	if a.Empty {
		s.Condition = statement.AwaitsMembers
	} else if e.hasHappened(a, a.Detected) {
		s.Condition = statement.AwaitsRebalance
	}
	return s
}

func (e *View) hasHangingBroker() bool {
	return slices.ContainsFunc(e.Faults, func(a Record) bool {
		return a.hangs() && !a.IsReplaced && !e.hasHappened(&a, cmp.Or(a.Resumed, a.Exited))
	})
}

// margin describes the partition that can lose the fewest further replicas. While a broker hangs, its clients may still not write.
func margin(s *admin.Snapshot, hasHangingBroker bool) statement.Meaning {
	weakest := said(statement.WorksWithMargin)
	if hasHangingBroker {
		weakest.Condition = statement.OthersWork
	}

	replicas := &weakest.Replicas
	for _, t := range s.Topics {
		if t.Totals().UnderReplicated == 0 {
			continue
		}
		for i := range t.Partitions {
			p := &t.Partitions[i]
			isTighter := replicas.Needed == 0 || len(p.ISR)-t.Needs(p) < replicas.InSync-replicas.Needed
			if p.UnderReplicated() && isTighter {
				*replicas = replicasOf(t, p)
			}
		}
	}
	return statement.Meaning{weakest}
}

func replicasOf(t *admin.Topic, p *admin.Partition) statement.Replicas {
	return statement.Replicas{InSync: len(p.ISR), Needed: t.Needs(p), All: len(p.Replicas)}
}

// danger returns whether a broker may acknowledge records that it will lose.
func (e *View) danger() statement.Meaning {
	s := e.Snapshot
	if len(e.Faults) == 0 || s == nil || s.Problem != "" {
		return nil
	}

	for i := range s.Brokers {
		b := &s.Brokers[i]
		if b.IsCutOff() || s.IsCutFromController(b.ID) && e.hasLostLeaders(b.ID) {
			return statement.Meaning{blaming(statement.CanLoseRecords, admin.NodeName(b.ID))}
		}
	}
	return nil
}

func (e *View) hasLostLeaders(broker int32) bool {
	for _, former := range e.FormerLeaders {
		if former == broker {
			return true
		}
	}
	return false
}
