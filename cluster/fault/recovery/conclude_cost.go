package recovery

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault"
)

// Result returns the statements of [Conclude] about a record alone.
func (r *Record) Result() Fault { return Conclude(View{Now: r.AsOf, Faults: []Record{*r}}).Faults[0] }

// answer returns the cost of a fault among the others.
func (e *View) answer(index int) statement.Answer {
	a := e.Faults[index]
	if a.Saved != "" {
		return statement.Only(because(statement.Stored, a.Saved))
	}
	if len(e.Faults) > 1 && a.Answer.IsBesideOutage { // the other answers explain those partitions
		a.Answer.ByOthers = 0
	}

	answer := e.withQuorum(a.outages(), &a)
	if slices.ContainsFunc(e.Faults[index+1:], a.isContinuedBy) { // a short line has no notes, and must say that the outage did not end
		answer.Notes = slices.Concat(answer.Reasons, answer.Notes)
		answer.Reasons = []statement.Statement{said(statement.Prolonged)}
	}
	return a.withClients(e.withLoss(answer, a.Losses, ""), everywhere)
}

// isContinuedBy reports whether an outage of a later fault begins where one of this fault ends. One partition stands for its span.
// Observers may divide the spans differently, so the later answer, which they share, must not leave these partitions to this fault.
func (r *Record) isContinuedBy(later Record) bool {
	wereFailingAlready := later.Answer.Already >= r.Answer.Stopped() && later.Answer.Continued.Length == 0
	if wereFailingAlready || !later.Answer.HasOutage() {
		return false
	}

	const moment = 100 * time.Millisecond
	for _, ended := range r.Outages.Spans {
		continues := func(s outage.Span) bool {
			return s.Condition.Fails() && s.From.Sub(ended.To).Abs() < moment && slices.Contains(s.Partitions, ended.Partitions[0])
		}
		if ended.Condition.Fails() && len(ended.Partitions) > 0 && slices.ContainsFunc(later.Outages.Spans, continues) {
			return r.Answer.HasOutage()
		}
	}
	return false
}

// outages returns the answer without lost records. A fault of clients leaves the partitions alone, so its answer is about these clients.
func (r *Record) outages() statement.Answer {
	switch {
	case r.Group != "":
		return r.costOfConsumer()
	case r.forApplications(), !r.IsOfCluster():
		return statement.Only(said(statement.BrokersUnaffected))
	case r.awaitsWrite(r.AsOf):
		return statement.Only(said(statement.AwaitsWrite))
	case r.IsIdle && !r.Answer.HasOutage(): // a write may be waiting already
		return statement.Only(said(statement.NoBlockedWrite))
	case r.isUnjudged():
		return statement.Only(said(statement.NotKnownYet))
	}

	measured := r.Answer
	measured.Worst.IsAtLeast = measured.Worst.IsAtLeast || r.WasIdle // only a later reading has shown the first write
	answer := r.withKeptLeaders(measured.Statements(r.AsOf, r.mayDelayUnseen()))

	wasReplacedUnawares := r.course() == fault.Isolated && r.Gone > 0 && r.ToLead > r.Internal && r.Answer.Stale == 0
	isCalm := !r.Answer.HasOutage() && r.Answer.Unknown == 0 && !r.Answer.IsPartial
	if wasReplacedUnawares && isCalm {
		answer.Main = said(statement.LeadersMoved)
	} else if wasReplacedUnawares {
		answer = answer.With(said(statement.MayHaveWaitedLonger))
	}

	doubt, mayHaveLost := possibleLosses[r.Answer.PossibleLoss]
	if mayHaveLost && r.Marked() && r.Loss().IsZero() { // no log will show a truncation
		answer = answer.WithFirst(said(doubt))
	}
	return answer
}

// firstReadings is how long readings after a fault may still show the state before it.
const firstReadings = time.Second

// isUnjudged reports whether it is too early for good news: the readings may be older than the fault, or the failover is still to come.
func (r *Record) isUnjudged() bool {
	awaitsFailover := r.Phase() == Unnoticed && r.Broker >= 0 && (r.course() == fault.Crash || r.course() == fault.Controlled)
	isEarly := r.AsOf.Sub(r.Fault.At) < firstReadings || awaitsFailover && !r.Marked()
	return isEarly && r.Open() && !r.Answer.HasOutage() && r.Answer.Unknown == 0
}

// withKeptLeaders corrects the reasons of an answer if the node has returned before any election.
func (c *Clock) withKeptLeaders(answer statement.Answer) statement.Answer {
	for i := range answer.Reasons {
		if reason := &answer.Reasons[i]; c.Unnoticed && reason.Condition == statement.LostLeader {
			reason.Condition = statement.AwaitedOwnLeader
		}
	}
	return answer
}

var possibleLosses = map[outage.PossibleLoss]statement.Condition{
	outage.LeaderWasBehind: statement.WeakLossUnknown,
	outage.UncleanElection: statement.UncleanLossUnknown,
}

// awaitsWrite reports whether a paused follower is known to delay nothing, because no record has come since its pause.
func (c *Clock) awaitsWrite(now time.Time) bool {
	return c.IsIdle && c.WasIdle && !c.isNewPause(now) && !c.Answer.HasOutage()
}

// mayDelayUnseen reports whether the fault can delay writes while all states look well.
func (c *Clock) mayDelayUnseen() bool {
	return (c.course() >= fault.ExitsLater && !c.PausesFollower()) || c.Marked() || c.WasIdle
}

func (c *Clock) costOfConsumer() statement.Answer {
	s := statement.Statement{Subject: statement.Subject{Name: c.Group, Count: c.Partitions}}
	switch {
	case c.IsReplaced:
		s.Condition = statement.UnreadUntilNextFault
	case c.Returned == 0 && c.Detected == 0:
		s.Condition, s.Duration.IsOpen = statement.Unread, true
		return statement.Answer{Main: s, Reasons: []statement.Statement{blaming(statement.SessionPending, c.Fault.Subject)}}
	case c.Returned == 0 && c.Empty:
		s.Condition = statement.GroupEmpty
	case c.Returned == 0:
		s.Condition = statement.UnreadYet
	case c.ReadStall > 0:
		s.Condition, s.Duration = statement.Unread, statement.Exactly(c.ReadStall)
	case c.Detected > 0:
		s.Condition, s.Duration = statement.SessionEnded, statement.Exactly(c.Detected)
	default:
		s.Condition = statement.GroupWhole
	}
	return statement.Only(s)
}

// withLoss adds the lost records to an answer, if there are any. It names their partition or else their topic, unless that is "".
func (e *View) withLoss(answer statement.Answer, losses map[string]admin.LostRecords, topic string) statement.Answer {
	loss := lossOf(losses)
	if loss.IsZero() {
		return answer
	}
	if topic == "" || len(losses) > 1 {
		loss.Subject.Name = topic
	}
	if !e.isHarmful(losses) {
		return answer.WithFirst(loss)
	}
	return answer.LedBy(loss)
}

// isHarmful reports whether records are lost that a writer takes for written. A writer with acks=all sends uncommitted ones again.
func (e *View) isHarmful(losses map[string]admin.LostRecords) bool {
	for partition, loss := range losses {
		at, _ := admin.ParsePartition(partition)
		writesWeakly := func(n cluster.NodeStatus) bool { return n.Traffic.HasWeakAcks && slices.Contains(n.Writes, at.Topic) }
		if loss.IsCommitted || e.Status != nil && slices.ContainsFunc(e.Status.Nodes, writesWeakly) {
			return true
		}
	}
	return false
}

// lossOf sums up the losses of partitions. It names the only one, or else counts them. Records that were not committed are lost only for
// a producer with acks=1.
func lossOf(losses map[string]admin.LostRecords) (s statement.Statement) {
	for partition, loss := range losses {
		s.Loss, s.Subject = s.Loss.Add(loss), statement.Named(partition)
	}
	if len(losses) > 1 {
		s.Subject = statement.Partitions(len(losses))
	}

	switch {
	case s.Loss.IsCommitted:
		s.Condition = statement.Lost
	case !s.Loss.IsZero():
		s.Condition = statement.Truncated
	}
	return s
}

// loss returns the records that all faults have lost. It leaves out the topics that are known to be deleted.
func (e *View) loss() statement.Statement {
	all := map[string]admin.LostRecords{}
	for i := range e.Faults {
		for partition, loss := range e.Faults[i].Losses {
			all[partition] = all[partition].Add(loss)
		}
	}

	if e.Snapshot != nil && e.Snapshot.Problem == "" {
		maps.DeleteFunc(all, func(partition string, _ admin.LostRecords) bool {
			at, _ := admin.ParsePartition(partition)
			_, exists := e.Snapshot.Topic(at.Topic)
			return !exists
		})
	}
	if !e.isHarmful(all) {
		return statement.Statement{}
	}
	return lossOf(all)
}
