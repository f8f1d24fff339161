package rules

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

func describeStandstill(out *Report, s *admin.Snapshot, g *admin.Group, all []standstill) *Signal {
	first := &all[0]
	signal := out.add(admin.Finding{
		Kind: admin.Stuck, Subject: g.ID, Urgent: first.urgent, Stopped: true,
		Since:  g.At.Add(-max(first.duration(), first.Trend.Still)),
		Record: &admin.Position{TopicPartition: first.At(), Offset: max(first.Committed, first.Next.Offset)},
		Advice: "Look for errors and failed commits in the members' logs, and at the systems that they write to, such as a database.",
	})
	mayBeOlder := func(still standstill) bool { return !still.arrivedAround(signal.Since) }
	if s.Looks.KindOf(signal.Since) == admin.Before && !slices.ContainsFunc(all, mayBeOlder) {
		signal.SinceKind = admin.Inferred
	}
	signal.Summary = fmt.Sprintf("%s at offset %d", first.At(), signal.Record.Offset)
	if first.Committed < 0 {
		signal.Summary = fmt.Sprintf("%s before its first commit", first.At())
	}
	if member := readerOf(g, first.GroupLag); member != "" {
		signal.Summary += ", on member " + member
	}
	if len(all) > 1 {
		signal.Summary += ", and " + human.More(len(all)-1, "partition")
	} else {
		signal.Advice = "Look at the member's log, and at the next record: the member may be unable to process it."
	}
	if !first.observed {
		signal.Advice += " Its batches may also take longer than max.poll.interval.ms." + observeLonger(s)
	}
	if stop := describeStop(g); stop != "" {
		signal.Summary += "; its commits " + stop
	}
	reason, otherwise := explainStandstill(first)
	switch past := g.History.Past; {
	case past != nil && past.AbortedCommits >= leastAborts && describeStop(g) != "":
		signal.Summary = "its last " + human.Plural(past.AbortedCommits, "transaction") + " were aborted; " + signal.Summary
		signal.Evidence = []string{"It commits within transactions, so an abort also discards its offsets."}
		signal.Advice = "Look at the members' logs. They may fail before each commit, or exceed transaction.timeout.ms."
	case otherwise == "":
		signal.Evidence = []string{reason}
	case first.knowsRhythm() && describeStop(g) != "":
		signal.Caveat = reason
	default:
		signal.excuseByHabit(g, otherwise)
		signal.Caveat = reason
	}
	if past := g.CurrentPast(); past != nil && len(all) > 1 && past.Reads.Direction < 0 {
		signal.Evidence = append(signal.Evidence, describeRates(g)...)
	}
	for i := range all {
		signal.Evidence = append(signal.Evidence, all[i].describe())
	}
	return signal
}

// The sizes from which a record may exceed a limit. Clients and brokers accept about 1 MB by default.
const (
	largeRecord   = 900_000
	unusualRecord = 50_000
	unusualTimes  = 10
)

// noteLargeRecord reports whether the next record is large, and then adds that to a signal. The record is good, so a skip would lose it.
func noteLargeRecord(signal *Signal, s *admin.Snapshot, still *standstill) bool {
	size := still.Next.Bytes
	p, found := s.Partition(still.At())
	isUnusual := found && size >= unusualRecord && float64(size) >= unusualTimes*bytesPerRecord(p)
	if size < largeRecord && !isUnusual {
		return false
	}
	signal.Summary = "the next record is large: " + human.Bytes(size) + "; " + signal.Summary
	signal.Advice = "Look for a size error in the member's log. Raise the limit that it names, such as max.request.size of its producer, " +
		"max.message.bytes of the topic that it writes, or max.partition.fetch.bytes."
	return true
}

// explainStandstill returns the main evidence, and for a risk what a healthy consumer may be doing instead.
func explainStandstill(s *standstill) (reason, otherwise string) {
	keepsUp := "The group keeps up in " + human.Plural(s.topic.KeepsUp, "other partition") + "."
	switch {
	case s.urgent && s.topic.KeepsUp > 0:
		return keepsUp, ""
	case s.urgent:
		return "Until then, records waited at most " + human.Age(max(s.Trend.Longest, time.Second)) + " for a commit.", ""
	case s.mayDrop:
		return "It commits in other partitions. A sink connector that drops records, such as tombstones, looks the same.", "drops records"
	case s.Committed < 0:
		return "A member that begins at the latest offset, or keeps its offsets elsewhere, looks the same.", "does not use commits"
	case s.topic.KeepsUp > 0 && s.Received() <= 2*s.topic.Step:
		return keepsUp + " A consumer that commits after a number of records looks the same.", "commits by size"
	case s.topic.KeepsUp > 0 && s.observed, s.knowsRhythm():
		return "Kafka only shows commits. A restart, a long job, a pause on purpose, or work whose commits fail looks the same.", "pauses"
	}
	return "Its rhythm is not known yet. A consumer that commits rarely, or holds records, looks the same.", "commits rarely"
}

func (s *standstill) describe() string {
	switch {
	case s.Committed < 0 && s.observed:
		return fmt.Sprintf("%s: no commit for at least %s, in which %s arrived", s.At(), human.Age(s.Trend.Held), records(s.Received()))
	case s.Committed < 0:
		return fmt.Sprintf("%s: no commit, although its records reach offset %d", s.At(), s.End)
	}
	line := fmt.Sprintf("%s: committed offset %d unchanged for at least %s, lag %s", s.At(), s.Committed,
		human.Age(s.Trend.Held), human.Count(s.Lag))
	if s.Delay() > s.Trend.Held+admin.TrendOver {
		line += ", the oldest record has waited " + human.Age(s.Delay())
	}
	return line
}
