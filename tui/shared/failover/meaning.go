package failover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/admin/health"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/widgets/ui"
)

// The sentences about the present. testdata/meanings.txt shows them with real values.
const (
	writesWork       = "Writes work."
	workWithMargin   = "Writes work, with %d of %d replicas in sync."
	othersWork       = "The other brokers take writes, with %d of %d replicas in sync."
	leadersExist     = "Every partition has a leader, but %s."
	nextWriteWaits   = "The next write will wait for the follower."
	writesFail       = "Writes with acks=all fail on %s: %s."
	partitionsFail   = "%s %s: %s."
	writesUnknown    = "It is unknown whether writes work: %s."
	nothingFailsOver = "Nothing can fail over: %s."
	groupWaits       = "Group %s waits for %s."
	groupReads       = "Group %s reads again."
	canLoseRecords   = "Records can be lost, because %s may still accept writes with acks=1."

	partitionWorks = "Partition %d takes writes now."
	producerWaits  = "Partition %d takes writes now, but %s still waits."
	isOffline      = "The partition is offline, so clients can neither write nor read."
	startFirst     = "The partition is offline: start %s first."
	refuses        = "Writes with acks=all fail now: %s in sync, and %d are needed."
	allInSync      = "All replicas are in sync."
	outOfSync      = "%s %s out of sync."
	nextStopsAll   = "If the last replica in sync fails, reads and writes stop."
	nextRefuses    = "If one more replica fails, writes with acks=all fail."
)

// Meaning is what a state means for clients. Its zero value says nothing.
type Meaning struct {
	Verdict ui.Span // a sentence, in the colour of its severity
	Details string  // further sentences
	// Trouble says in a word why writes to a partition wait, and Margin how many of its replicas are in sync, if some are not.
	Trouble, Margin ui.Span
	// AwaitsWrite reports that a paused follower delays nothing, because no record has come.
	AwaitsWrite bool
}

func means(role themes.Role, sentence string, values ...any) Meaning {
	return Meaning{Verdict: ui.Span{Role: role, Text: ui.Clean(fmt.Sprintf(sentence, values...))}}
}

var awaitsWrite = Meaning{Verdict: ui.Span{Role: themes.Warn, Text: nextWriteWaits}, AwaitsWrite: true}

// IsZero reports whether the meaning says nothing.
func (m Meaning) IsZero() bool { return m.Verdict.Text == "" }

// Line returns all sentences, or nil.
func (m Meaning) Line() ui.Line {
	switch {
	case m.IsZero():
		return nil
	case m.Details == "":
		return ui.Line{m.Verdict}
	}
	return ui.Line{m.Verdict}.Text(" " + ui.Clean(m.Details))
}

// ConditionRole returns the colour of a partition's condition.
func ConditionRole(c admin.Condition) themes.Role {
	switch c {
	case admin.Works:
		return themes.Good
	case admin.ConditionUnknown:
		return themes.Dim
	case admin.AwaitsFollower, admin.AwaitsElection:
		return themes.Warn
	}
	return themes.Bad
}

// meaningOf returns what the state of the cluster means. It is zero without a fault while no partition fails, and during an ordinary
// failover, which the headline explains.
func meaningOf(f *Facts) Meaning {
	v, shown := &f.view, f.Shown()
	switch s := v.Counted; {
	case shown == nil, len(v.Troubles) > 0 && v.Troubles[0].Condition.Fails():
		return lastingFailure(v.Troubles.Lasting(), s)
	case s == nil || s.Problem != "":
		return means(themes.Bad, writesUnknown, "no broker answers")
	case s.Failover().State == admin.FailoverLost:
		return means(themes.Bad, nothingFailsOver, s.Failover().Why)
	}

	switch doubt := doubtOf(f); {
	case !doubt.IsZero():
		return doubt
	case v.Health.UnderReplicated > 0:
		return margin(f)
	case v.Health.Level != health.Healthy:
		return means(themes.Warn, leadersExist, v.Health.Why)
	case shown.Fault.Main().Group != "":
		return means(themes.Good, groupReads, shown.Fault.Main().Group)
	}
	return means(themes.Good, writesWork)
}

// lastingFailure returns why partitions fail beyond a failover. The trouble may be nil.
func lastingFailure(t *health.Trouble, s *admin.Snapshot) Meaning {
	if t == nil {
		return Meaning{}
	}

	noun := "partition"
	if slices.ContainsFunc(t.Partitions, admin.TopicPartition.IsInternal) { // its reasons count them, too
		ofUser := health.TroublesOf(health.WithoutInternal(s))
		if i := slices.IndexFunc(ofUser, func(own health.Trouble) bool { return own.Condition == t.Condition }); i >= 0 {
			t = &ofUser[i]
		} else {
			noun = "internal partition"
		}
	}

	own := t.Partitions
	subject := human.Counted(len(own), noun)
	if n := len(own); n == 1 || n == 2 { // with many topics, no card shows them
		subject = human.And([]string{own[0].String(), own[n-1].String()}[:n])
	}
	return failing(subject, len(own), t.Condition, t.Why)
}

func failing(subject string, n int, state admin.Condition, why string) Meaning {
	switch state {
	case admin.TooFewInSync:
		return means(themes.Bad, writesFail, subject, why)
	case admin.Leaderless:
		return means(themes.Bad, partitionsFail, subject, human.Be(n)+" offline", why)
	}
	return means(ConditionRole(state), partitionsFail, subject, state.Words(n), why)
}

// doubtOf returns why clients may suffer although no partition is known to fail.
func doubtOf(f *Facts) Meaning {
	v, open := &f.view, f.spans.Open()
	brokers := v.Counted.Brokers
	cutOff := slices.IndexFunc(brokers, func(b admin.Broker) bool { return b.IsCutOff() })
	hasSilentBroker := slices.ContainsFunc(brokers, func(b admin.Broker) bool { return b.Registered && b.Error != "" })
	switch unread := open.In(failure.NoReader).Last(); {
	case cutOff >= 0:
		return means(themes.Warn, leadersExist, "clients may still ask "+admin.NodeName(brokers[cutOff].ID))
	case unread != nil:
		return means(themes.Warn, groupWaits, unread.Name, awaitedBy(v.Snapshot, unread, open))
	case len(f.Waiting) > 0:
		return means(themes.Warn, leadersExist, f.Waiting[0].Text)
	case hasSilentBroker, len(open.In(failure.CutOff, failure.Slow, failure.DiskFull)) > 0: // all states can look well
		return means(themes.Warn, leadersExist, "clients may still be delayed")
	case len(v.Troubles) > 0:
		return means(themes.Warn, leadersExist, "some may take no writes")
	case len(open.In(failure.NothingToFetch)) > 0:
		return awaitsWrite
	}
	return Meaning{}
}

// awaitedBy returns what the partitions of a failed consumer wait for.
func awaitedBy(s *admin.Snapshot, unread *failure.Span, open failure.Spans) string {
	switch g, exists := s.Group(unread.Name); {
	case exists && g.MemberCount() == 0:
		return "a new member"
	case len(open.Of(unread.Scope).In(failure.Unregistered)) > 0:
		return "the end of its rebalance"
	}
	return "the session timeout of " + unread.Scope
}

// margin describes the partition that can lose the fewest further replicas. While a broker hangs, its clients may still not write.
func margin(f *Facts) Meaning {
	var inSync, needed, all int
	for _, t := range f.view.Counted.Topics {
		for i := 0; t.Totals().UnderReplicated > 0 && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			isTighter := all == 0 || cmp.Or(len(p.ISR)-t.Needs(p)-(inSync-needed), len(p.ISR)-inSync) < 0
			if p.UnderReplicated() && isTighter {
				inSync, needed, all = len(p.ISR), t.Needs(p), len(p.Replicas)
			}
		}
	}

	m := means(themes.Warn, workWithMargin, inSync, all)
	hangs := func(i impact.Impact) bool {
		return impact.Hangs(i.Fault.Main()) && len(f.spans.Of(i.Fault.Main().Node()).In(failure.Paused, failure.Faulty).Open()) > 0
	}
	if slices.ContainsFunc(f.Faults, hangs) {
		m = means(themes.Warn, othersWork, inSync, all)
	}
	m.Details = nextFailure(inSync, needed)
	return m
}

// nextFailure returns what one more failure would do to a partition, or "" if it has a replica to spare.
func nextFailure(inSync, needed int) string {
	switch {
	case inSync == 1:
		return nextStopsAll
	case inSync <= needed:
		return nextRefuses
	}
	return ""
}

// dangerOf returns whether a broker may acknowledge records that it will lose.
func dangerOf(v View) Meaning {
	s := v.Snapshot
	if v.Story == nil || s == nil || s.Problem != "" {
		return Meaning{}
	}

	for i := range s.Brokers {
		if b := &s.Brokers[i]; b.IsCutOff() || s.IsCutFromController(b.ID) && v.Story.hasLostLeaders(b.ID) {
			return means(themes.Bad, canLoseRecords, admin.NodeName(b.ID))
		}
	}
	return Meaning{}
}

// MeaningFor returns whether a partition takes writes now, and what one more failure would do. It is zero without a snapshot.
func (f *Facts) MeaningFor(t *admin.Topic, p *admin.Partition) Meaning {
	s, at := f.view.Snapshot, admin.TopicPartition{Topic: t.Name, Partition: p.ID}
	if s == nil {
		return Meaning{}
	}
	if state := s.StateOf(t, p); state.Condition != admin.Works {
		return failureOf(s, t, p, state)
	}
	if slices.ContainsFunc(p.ISR, func(id int32) bool { return s.IsIdlePause(at, id) }) {
		return awaitsWrite
	}

	m := means(themes.Good, partitionWorks, p.ID)
	isAwaited := func(w *failure.Span) bool {
		return w.State == failure.CannotWrite && w.IsOpen() && slices.Contains(w.Partitions, at)
	}
	if wait := f.spans.Where(isAwaited).Last(); wait != nil { // for example, behind a write to another partition on the same connection
		m = means(themes.Warn, producerWaits, p.ID, cmp.Or(wait.Name, "a producer"))
		m.Trouble = ui.Span{Role: themes.Warn, Text: ProducerWaits}
	} else if f.AllWork() && len(f.Waiting) == 0 && f.view.Health.Level != health.Broken {
		m = means(themes.Good, writesWork)
	}
	if !p.UnderReplicated() {
		m.Details = allInSync
		return m
	}

	m.Verdict.Role = themes.Warn
	m.Margin = ui.Span{Role: themes.Warn, Text: fmt.Sprintf("%d of %d in sync", len(p.ISR), len(p.Replicas))}
	var out []string
	for _, id := range p.Out() {
		out = append(out, admin.NodeName(id))
	}
	missing := fmt.Sprintf(outOfSync, human.And(out), human.Be(len(out)))
	m.Details = strings.TrimSpace(missing + " " + nextFailure(len(p.ISR), t.Needs(p)))
	return m
}

// ProducerWaits is the label of a partition that works, while a producer still waits for it.
const ProducerWaits = "producer waits"

func failureOf(s *admin.Snapshot, t *admin.Topic, p *admin.Partition, state admin.PartitionState) (m Meaning) {
	label := state.Condition.Label()
	switch first := s.Awaits(t, p); {
	case s.Problem == "" && len(first) > 0:
		m, label = means(themes.Bad, startFirst, admin.NodeNames(first)), admin.Leaderless.Label()
	case state.Condition == admin.Leaderless:
		m = means(themes.Bad, isOffline)
	case s.Problem == "" && state.Condition == admin.TooFewInSync:
		m = means(themes.Bad, refuses, human.Plural(len(p.ISR), "replica")+" "+human.Be(len(p.ISR)), t.Needs(p))
	case !state.Condition.Fails():
		return means(themes.Dim, writesUnknown, state.Why())
	default:
		m = failing("The partition", 1, state.Condition, state.Why())
	}
	m.Trouble = ui.Span{Role: m.Verdict.Role, Text: label}
	return m
}
