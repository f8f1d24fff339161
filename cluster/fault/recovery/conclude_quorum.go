package recovery

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// withQuorum adds what a lost quorum has meant. It is the reason for the outage of a broker, and the cost of the fault that lost it.
func (e *View) withQuorum(answer statement.Answer, a *Record) statement.Answer {
	switch lost := a.lostQuorum(); {
	case a.lackedQuorum():
		answer.Reasons = []statement.Statement{a.withoutQuorum()}
	case !lost.IsZero():
		var harmed []string
		for i := range e.Faults {
			if other := &e.Faults[i]; other.lackedQuorum() {
				harmed = append(harmed, other.Fault.Subject)
			}
		}
		if len(harmed) > 0 && !answer.IsOfLoss() {
			return statement.Answer{Main: lost, Notes: []statement.Statement{blaming(statement.PreventedFailover, human.Some(harmed, 2))}}
		}
		return answer.LedBy(lost)
	case a.Broker < 0 && a.Quorum > 0:
		return answer.With(timed(statement.QuorumElected, a.Quorum))
	case a.Broker < 0 && a.LedQuorum && a.Open() && a.Returned == 0:
		return answer.With(said(statement.QuorumLacksLeader))
	}
	return answer
}

// lackedQuorum reports whether partitions of the fault had to wait for the quorum.
func (r *Record) lackedQuorum() bool {
	const notable = time.Second
	for _, p := range r.NoQuorum {
		waited := func(s outage.Span) bool {
			shared := slices.MinFunc([]time.Time{cmp.Or(s.To, r.AsOf), cmp.Or(p.To, r.AsOf)}, time.Time.Compare).Sub(later(s.From, p.From))
			return s.Condition.Fails() && (shared > notable || s.IsOpen() && p.To.IsZero())
		}
		if r.Answer.HasOutage() && slices.ContainsFunc(r.Outages.Spans, waited) {
			return true
		}
	}
	return false
}

func (r *Record) withoutQuorum() statement.Statement {
	s := blaming(statement.WithoutQuorum, r.quorumName())
	s.Duration.IsOpen = r.NoQuorum[len(r.NoQuorum)-1].To.IsZero()
	return s
}

func (r *Record) quorumName() string {
	switch setup := cmp.Or(r.Fault.Setup, &admin.Setup{}); cluster.Metadata(setup.Mode) {
	case cluster.ZooKeeper:
		return "ZooKeeper"
	case cluster.KRaft:
		return "KRaft"
	}
	return "the cluster"
}

// lostQuorum returns for how long the quorum was lost during the fault of a voter. It is zero for other faults.
func (r *Record) lostQuorum() (s statement.Statement) {
	if r.Broker >= 0 || !r.IsOfCluster() || len(r.NoQuorum) == 0 {
		return s
	}

	s = blaming(statement.LostQuorum, r.quorumName())
	for _, p := range r.NoQuorum {
		s.Duration.Length += max(cmp.Or(p.To, r.AsOf).Sub(p.From), 0)
		s.Duration.IsOpen = p.To.IsZero()
	}
	return s
}
