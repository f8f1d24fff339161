package rules

import (
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// HangsAfter is [admin.HangsAfter].
const HangsAfter = admin.HangsAfter

// silentProducer is the time without a write after which a producer may have ended.
const silentProducer = time.Minute

// longTransaction is the age at which a group's wait for a working producer is a risk.
// Jobs commit at checkpoints, often every 5 minutes.
const longTransaction = 6 * time.Minute

var hanging = Rule{
	Kind: admin.Hanging, cluster: findHanging,
	When: when("A transaction is `hanging` if it has been open for %s, and its producer has written nothing for %s. If the "+
		"producer is still writing, the transaction is reported only after %s, and only if a group is waiting for it. The "+
		"problem is urgent in these cases:\n"+
		"- No transaction coordinator knows the transaction.\n"+
		"- The transaction is still open %s after its timeout.\n"+
		"- The transaction contains the offsets of a group, and a new member of that group is waiting for them.",
		HangsAfter, silentProducer, longTransaction, HangsAfter),
	Twin: "a job that commits its transaction at checkpoints; records with the times of old events",
}

// findHanging offers no remedy for a transaction within its timeout, because its producer may still commit it.
func findHanging(out *Report, s *admin.Snapshot) {
	byOwner := map[string]*Signal{}
	for i := range s.Open {
		t := &s.Open[i]
		p, exists := s.Partition(t.TopicPartition)
		if !exists {
			continue
		}
		f, found := judgeTransaction(out, s, t)
		if !found {
			continue
		}
		blocked := waitingAt(s, t.Position)
		signal := byOwner[t.Owner.ID]
		if signal != nil && t.Owner.ID != "" {
			signal.Evidence = append(signal.Evidence, fmt.Sprintf("In %s, it %s.", t.TopicPartition, describeHidden(t, p, blocked)))
		} else {
			f.Summary = fmt.Sprintf("%s is open since offset %d, and %s", f.Summary, t.Offset, describeHidden(t, p, blocked))
			f.Evidence = append(f.Evidence, "Consumers with isolation.level=read_committed get no later record until it ends.")
			signal = out.add(f)
			byOwner[t.Owner.ID] = signal
		}
		signal.Stopped = signal.Stopped || len(blocked) > 0
		noteHeldGroups(signal, s, t.Owner.Holds)
	}
}

func describeHidden(t *admin.OpenTransaction, p *admin.Partition, blocked []string) string {
	hides := "hides " + records(max(1, p.End-t.Offset))
	switch {
	case len(t.Owner.Holds) > 0:
		return "holds the offsets of " + some(t.Owner.Holds)
	case len(blocked) > 0:
		return hides + " from " + some(blocked)
	}
	return hides
}

// noteHeldGroups adds the groups whose offsets a transaction holds. A member that has joined since its start is certain to wait for it.
func noteHeldGroups(signal *Signal, s *admin.Snapshot, groups []string) {
	for _, id := range groups {
		g, found := s.Group(id)
		if !found || longestStandstill(g) == nil {
			continue
		}
		signal.Reach.Groups = append(signal.Reach.Groups, id)
		signal.Urgent = signal.Urgent || g.HasJustJoined("", g.At.Sub(signal.Since)) && longestStandstill(g).Trend.Held >= admin.StuckAfter
		signal.Evidence = append(signal.Evidence, "New members of "+id+" get UNSTABLE_OFFSET_COMMIT until it ends.")
		signal.IsUnchanged = func(at *admin.Position) bool { return at != nil && *at == *signal.Record }
	}
}

// judgeTransaction returns the finding for an open transaction, with the beginning of its summary.
func judgeTransaction(out *Report, s *admin.Snapshot, t *admin.OpenTransaction) (f admin.Finding, found bool) {
	o := &t.Owner
	age := t.Age()
	f = admin.Finding{
		Kind: admin.Hanging, Subject: t.String(), Since: t.Seen.Add(-age), Record: &t.Position,
		Summary: "a transaction", TransactionalID: o.ID,
	}
	var silent time.Duration
	if !o.WroteAt.IsZero() {
		silent = o.AskedAt.Sub(o.WroteAt)
	}
	switch {
	case o.ID != "":
		return judgeCoordinated(out, s, f, t, silent)
	case o.Orphaned && max(age, silent) >= HangsAfter:
		f.Urgent = true
		f.Remedy = admin.RemedyAbort
		f.Evidence = []string{"No coordinator knows it, so neither its producer nor a timeout will end it."}
		f.Advice = "Abort it in this partition. Its records there are then skipped."
		return f, true
	case o.Orphaned:
		out.suspect(admin.Hanging, f.Subject, "the transaction in %s, which no coordinator knows", HangsAfter)
	case age >= HangsAfter:
		f.Evidence = []string{fmt.Sprintf("The last stable offset has been %d for at least %s.", t.Offset, human.Age(age))}
		if o.Problem != "" {
			f.Evidence = append(f.Evidence, human.Sentence("Its producer and its timeout are unknown: "+o.Problem))
		}
		f.Advice = "Find its producer. If that still runs, let it commit."
		return f, true
	case o.Problem != "" && s.ObservedFor() < HangsAfter:
		out.suspect(admin.Hanging, f.Subject, "the open transaction in %s", HangsAfter)
	}
	return f, false
}

// judgeCoordinated completes the finding for a transaction that its coordinator knows. Its producer has been silent for a time.
func judgeCoordinated(
	out *Report, s *admin.Snapshot, f admin.Finding, t *admin.OpenTransaction, silent time.Duration,
) (admin.Finding, bool) {
	o := &t.Owner
	age := o.AskedAt.Sub(o.Started)
	f.Since = o.Started
	f.Summary = "the transaction of " + o.ID
	f.Evidence = []string{fmt.Sprintf("It began %s ago, and its timeout is %s.", human.Age(s.At.Sub(o.Started)), human.Age(o.Timeout))}
	switch {
	case age >= o.Timeout+HangsAfter:
		f.Urgent = true
		f.Remedy = admin.RemedyTerminate
		f.Advice = "Its coordinator should have aborted it. End it there, and look at that broker's log."
	case age < HangsAfter:
		return f, false
	case silent < silentProducer && !o.WroteAt.IsZero():
		return judgeWritten(out, s, f, t)
	default:
		if silent > 0 {
			f.Evidence = append(f.Evidence, fmt.Sprintf("Its producer has not written to this partition for %s.", human.Age(silent)))
		}
		f.Advice = fmt.Sprintf("If its producer has ended, start it again, or end the transaction at its coordinator: %s. "+
			"Otherwise the timeout ends it %s.", shell.Command("kdrill transaction terminate", o.ID), in(s, o.Started.Add(o.Timeout)))
	}
	return f, true
}

// judgeWritten completes the finding for a long transaction whose producer still writes. It only harms the groups that wait for it.
func judgeWritten(out *Report, s *admin.Snapshot, f admin.Finding, t *admin.OpenTransaction) (admin.Finding, bool) {
	o := &t.Owner
	waiting := waitingAt(s, t.Position)
	if len(waiting) > 0 && o.AskedAt.Sub(o.Started) >= longTransaction {
		f.Evidence = append(f.Evidence, "Its producer still writes, but has not committed.")
		deadline := in(s, o.Started.Add(o.Timeout))
		f.Advice = "Let its producer commit more often. Otherwise the timeout aborts the transaction " + deadline + "."
		return f, true
	}

	if len(waiting) > 0 {
		const reason = "whether the transaction of %s, for which %s waits, is committed in time: " +
			"it is still written, and its timeout is %s"
		out.doubtBecause(admin.Hanging, f.Subject, fmt.Sprintf(reason, o.ID, some(waiting), human.Age(o.Timeout)))
	}
	if s.ObservedFor() < silentProducer {
		out.suspect(admin.Hanging, f.Subject, "whether the producer of the long transaction in %s still writes", silentProducer)
	}
	return f, false
}

// waitingAt returns the groups with members that have read everything before an open transaction.
func waitingAt(s *admin.Snapshot, at admin.Position) (groups []string) {
	for i := range s.Groups {
		if g := &s.Groups[i]; g.WaitsAt(at) && g.HasReaders() {
			groups = append(groups, g.ID)
		}
	}
	return groups
}
