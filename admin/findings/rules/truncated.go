package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"kdrill/admin"
	"kdrill/admin/values/logs"
	"kdrill/internal/human"
)

var truncated = Rule{
	Kind: admin.Truncated, cluster: findTruncations,
	When: when("A partition is `truncated` if acknowledged records have disappeared from it. The problem is urgent if kdrill can "+
		"prove the loss. It is only a risk if the only sign is an unclean election, or a committed offset beyond the end of "+
		"the log that a person may have set. kdrill shows the problem for %s, or for as long as a group's committed offset "+
		"is beyond the end.", admin.TruncationsKept),
	Twin: "a clean election; a topic that was created again",
}

// partitionLoss is the evidence that one partition has lost records.
type partitionLoss struct {
	truncations []admin.Truncation
	commits     []admin.LostCommit
}

// certain returns the least number of records that are proven to be gone, and the first of their offsets.
func (l *partitionLoss) certain() (lost, from int64) {
	from = -1
	for _, t := range l.truncations {
		lost += t.Lost()
		if t.Lost() > 0 {
			from = t.From
		}
	}
	for _, c := range l.commits {
		isProven := c.Proof == admin.ReadBeforeEnd || from >= 0 && c.LogEnd == from
		if isProven && c.Offset-c.LogEnd > lost {
			lost = c.Offset - c.LogEnd
			from = c.LogEnd
		}
	}
	return lost, from
}

// count prefers the number in the answer to a fault, so that all screens agree.
func (l *partitionLoss) count() logs.LostRecords {
	if len(l.truncations) == 1 && !l.truncations[0].OfFault.IsZero() {
		return l.truncations[0].OfFault
	}
	n, _ := l.certain()
	return logs.LostRecords{Records: n, Acknowledged: n, IsAtLeast: true, IsCommitted: true}
}

func findTruncations(out *Report, s *admin.Snapshot) {
	topics := map[string]map[int32]*partitionLoss{}
	lossOf := func(at admin.TopicPartition) *partitionLoss {
		if topics[at.Topic] == nil {
			topics[at.Topic] = map[int32]*partitionLoss{}
		}
		if topics[at.Topic][at.Partition] == nil {
			topics[at.Topic][at.Partition] = &partitionLoss{}
		}
		return topics[at.Topic][at.Partition]
	}
	for _, t := range s.Truncations {
		loss := lossOf(t.TopicPartition)
		loss.truncations = append(loss.truncations, t)
	}
	for _, c := range s.LostCommits {
		loss := lossOf(c.TopicPartition)
		loss.commits = append(loss.commits, c)
	}
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		addTruncated(out, topic, topics[topic])
	}
	if len(s.Truncations) >= admin.MostTruncations {
		out.note("truncated: further partitions may have lost records; kdrill remembers the last " + human.Count(admin.MostTruncations))
	}
	const usualCheck = 5 * time.Second
	for _, end := range s.FormerEnds {
		p, found := s.Partition(end.TopicPartition)
		if found && (!runs(s, p.Leader) || s.At.Sub(end.Since) > usualCheck || p.End < end.Offset) {
			out.doubt("truncated: whether the next leaders of %s have all records", end.Topic)
		}
	}
}

func addTruncated(out *Report, topic string, losses map[int32]*partitionLoss) {
	f := admin.Finding{Kind: admin.Truncated, Subject: topic}
	c := Reach{Partitions: map[admin.TopicPartition]bool{}}
	var lost logs.LostRecords
	var all partitionLoss
	for _, id := range slices.Sorted(maps.Keys(losses)) {
		at := admin.TopicPartition{Topic: topic, Partition: id}
		_, from := losses[id].certain()
		lost = lost.Add(losses[id].count())
		c.Partitions[at] = true
		all.truncations = append(all.truncations, losses[id].truncations...)
		all.commits = append(all.commits, losses[id].commits...)
		if len(losses) == 1 {
			f.Subject = at.String()
			f.Record = &admin.Position{TopicPartition: at, Offset: from}
		}
	}
	for _, t := range all.truncations {
		f.Evidence = append(f.Evidence, describeTruncation(t))
		if f.Since.IsZero() || t.At.Before(f.Since) {
			f.Since = t.At
		}
	}
	for _, commit := range all.commits {
		c.Groups = append(c.Groups, commit.Group)
		f.Evidence = append(f.Evidence, describeLostCommit(commit, losses[commit.Partition]))
	}
	f.Groups = c.Groups
	f.Urgent = lost.Records > 0
	f.Summary, f.Advice = summarizeLoss(lost, &all)
	if len(losses) > 1 {
		f.Summary += ", in " + human.Plural(len(losses), "partition")
	}
	if f.Urgent {
		out.add(f).Reach = c
		return
	}
	out.add(f)
}

func summarizeLoss(lost logs.LostRecords, all *partitionLoss) (summary, advice string) {
	const resend = "Let the producers send them again. If another replica is still stopped, copy its log directory before you start it: " +
		"it deletes these records when it returns."
	const reset = "Its members may skip records or read some twice. Find out what commits these offsets before you reset them: "
	switch {
	case lost.Records > 0:
		return lost.String(), resend
	case len(all.truncations) > 0:
		return "an unclean election may have lost records", "Find out whether records are missing. " + resend
	}
	first := all.commits[0]
	beyond := human.Count(first.Offset - first.LogEnd)
	return fmt.Sprintf("the commit of %s is %s beyond the log's records", first.Group, beyond), reset + describeGroup(first.Group)
}

func describeTruncation(t admin.Truncation) string {
	leader := admin.NodeName(t.Leader)
	if t.Lost() == 0 {
		return fmt.Sprintf("%s: %s became the leader although it was not in sync", t.TopicPartition, leader)
	}
	end := strconv.FormatInt(t.From+cmp.Or(t.OfFault.Records, t.Lost()), 10)
	if t.OfFault.IsZero() || t.OfFault.IsAtLeast {
		end = admin.AtLeast + end
	}
	line := fmt.Sprintf("%s: the end went back from %s to %d", t.TopicPartition, end, t.From)
	switch {
	case t.Unclean:
		return line + ", when " + leader + " became the leader although it was not in sync"
	case t.From == 0:
		return line + "; " + leader + " became the leader with an empty log"
	}
	return line + "; the leader is " + leader
}

func describeLostCommit(c admin.LostCommit, loss *partitionLoss) string {
	line := fmt.Sprintf("%s: %s has committed %d", c.TopicPartition, c.Group, c.Offset)
	lost, _ := loss.certain()
	switch {
	case lost > 0:
		return fmt.Sprintf("%s, but those records now end at %d", line, c.LogEnd)
	case c.Proof == admin.NoElection:
		const causes = "No election explains that: a client or a person has committed a wrong offset, or the topic was created again."
		return fmt.Sprintf("%s, but the log ends at %d. %s", line, c.LogEnd, causes)
	}
	return fmt.Sprintf("%s, but those records end at %d. The others are lost, or the offset is wrong.", line, c.LogEnd)
}
