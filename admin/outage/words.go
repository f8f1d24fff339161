package outage

import (
	"cmp"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Words is an answer for people. A short line has only Main.
type Words struct {
	Main   string   // 12 of 18 partitions took no writes for 17.3 s
	Reason string   // below min ISR
	Notes  []string // 6 other partitions took no writes for 1.9 s

	IsOfLoss bool // Main is about lost records, and the outage is the first note
}

// WithLoss begins the answer with its lost records, if there are any.
func (w Words) WithLoss(loss admin.LostRecords) Words {
	if loss.IsZero() {
		return w
	}
	notes := []string{w.Main}
	if w.Reason != "" {
		notes = append(notes, w.Reason)
	}
	return Words{Main: loss.String(), Notes: append(notes, w.Notes...), IsOfLoss: true}
}

func (w Words) String() string {
	text := w.Main
	if w.Reason != "" {
		text += ": " + w.Reason
	}
	return strings.Join(append([]string{text}, w.Notes...), "; ")
}

var reasonWords = map[admin.Condition]string{
	admin.Leaderless:     "no leader",
	admin.TooFewInSync:   "below min ISR",
	admin.AwaitsElection: "no election",
	admin.UnawareLeader:  "their leader has not heard of its election",
	admin.AwaitsFollower: "a follower in the ISR does not fetch",
}

// Words describes the answer at a time. mayBeSlow is true for a fault that can delay writes while all states look well.
func (a Answer) Words(now time.Time, mayBeSlow bool) Words {
	if a.IsOfElections {
		lost := human.Counted(a.Worst.Partitions, "partition")
		return Words{Main: "at least " + lost + " had no leader, the longest for " + human.Seconds(a.Worst.Longest)}
	}
	var clauses []string
	add := func(partitions int, predicate string) {
		switch {
		case partitions == 0:
		case len(clauses) == 0:
			clauses = append(clauses, a.ofTotal(partitions)+" "+predicate)
		default:
			clauses = append(clauses, human.Counted(partitions, "partition")+" "+predicate)
		}
	}
	add(a.Worst.Partitions, a.describeWorst(now))
	add(a.Stale, "had only a cut-off leader")
	if a.Others.Partitions > 0 {
		clauses = append(clauses, human.Counted(a.Others.Partitions, "other partition")+" took no writes "+a.durationOf(a.Others))
	}
	add(a.Unknown, "could not be judged")
	if len(clauses) == 0 {
		clauses = []string{a.describeCalm(mayBeSlow)}
	}
	if a.Already == 1 {
		clauses = append(clauses, "1 partition was failing already")
	} else {
		add(a.Already, "were failing already")
	}
	if !a.HasOutage() && a.ByOthers > 0 { // otherwise each later fault would change this answer
		clauses = append(clauses, human.Counted(a.ByOthers, "partition")+" failed for another reason")
	}
	if a.Continued.Length > 0 {
		clauses = append(clauses, a.describeContinued())
	}
	if a.Internal > 0 {
		clauses = append(clauses, "+"+human.Count(int64(a.Internal))+" internal")
	}
	if a.HasGap || a.IsEndUnseen {
		clauses = append(clauses, "the recording has a gap")
	}
	return Words{Main: clauses[0], Reason: a.describeReason(), Notes: clauses[1:]}
}

func (a Answer) describeContinued() string {
	c := a.Continued
	took := a.durationOf(Share{Shortest: c.Length, Longest: c.Length, IsAtLeast: c.IsAtLeast})
	text := c.Partition + " " + took + " including other faults"
	if c.Own > 0 {
		text += " (this fault: " + human.Seconds(c.Own) + " in all)"
	}
	return text
}

func (a Answer) describeReason() string {
	switch some := human.Counted(a.WithReason, "partition"); {
	case a.WithReason == 0:
	case a.Reason == admin.Leaderless && a.IsOpen(): // the others may lack a leader, too, until their election
		return some + " offline"
	case a.Reason == admin.Leaderless:
		return human.Count(int64(a.WithReason)) + " of them went offline"
	default:
		return reasonWords[a.Reason] + " in " + some
	}
	return cmp.Or(reasonWords[a.Reason], a.describeFailover())
}

// describeFailover returns why the partitions of an ordinary failover took no writes, or "" if that is unknown.
func (a Answer) describeFailover() string {
	waited, waits := "waited", "waited"
	if a.IsOpen() {
		waited, waits = "wait", "waits"
	}
	clause := func(partitions int, isFirst bool, ofOne, ofSeveral string) string {
		subject := human.Count(int64(partitions))
		switch {
		case partitions == 0:
			return ""
		case a.Partition != "":
			subject = a.Partition
		case partitions == a.Worst.Partitions:
			subject = "they"
			if partitions == 1 {
				subject = "it"
			}
		case isFirst:
			subject = human.Counted(partitions, "partition")
		}
		if partitions == 1 {
			return subject + " " + ofOne
		}
		return subject + " " + ofSeveral
	}

	return joinClauses(
		clause(a.LostLeader, true, "lost its leader", "lost their leader"),
		clause(a.AwaitedFollower, a.LostLeader == 0, waits+" for a follower's ack", waited+" for a follower's ack"),
	)
}

// WordsOfPartition is [Answer.Words] for the answer of [History.Of] a partition.
func (a Answer) WordsOfPartition(name string, now time.Time) Words {
	a.Total = 1
	a.Partition = "it"
	words := a.Words(now, false)
	words.Main = strings.Replace(words.Main, a.ofTotal(1), name, 1)
	return words
}

func (a Answer) ofTotal(partitions int) string {
	switch {
	case a.Total == 1:
		return "the only partition"
	case partitions == a.Total:
		return "all " + human.Counted(a.Total, "partition")
	}
	return human.Count(int64(partitions)) + " of " + human.Counted(a.Total, "partition")
}

func (a Answer) describeWorst(now time.Time) string {
	verb, took := "took", a.Worst.Longest
	if a.IsOpen() {
		verb, took = "have taken", max(now.Sub(a.Since), 0)
	}
	if a.IsOpen() && a.Worst.Partitions == 1 {
		verb = "has taken"
	}
	switch {
	case (a.Worst.IsAtLeast || a.IsEndUnseen || a.IsPartial) && !a.IsOpen():
		return verb + " no writes " + a.durationOf(a.Worst)
	case a.IsPartial, a.Worst.IsAtLeast:
		return verb + " no writes for at least " + human.Seconds(took)
	case !areAlike(a.Worst.Longest, a.Worst.Shortest):
		return verb + " no writes for at most " + human.Seconds(took)
	}
	return verb + " no writes for " + human.Seconds(took)
}

// StatedDuration returns the fault's own longest outage as [Answer.Words] states it. A lower limit holds for all of its partitions.
func (a Answer) StatedDuration(now time.Time) time.Duration {
	stated := func(s Share) time.Duration {
		if s.IsAtLeast || a.IsPartial {
			return s.Shortest
		}
		return s.Longest
	}
	if a.IsOpen() {
		return max(now.Sub(a.Since), stated(a.Others))
	}
	return max(stated(a.Worst), stated(a.Others))
}

func (a Answer) durationOf(s Share) string {
	s.IsAtLeast = s.IsAtLeast || a.IsPartial
	switch {
	case !a.IsEndUnseen:
		return s.duration()
	case s.IsAtLeast:
		return "for an unknown time"
	}
	return "for at most " + human.Seconds(s.Longest)
}

func (a Answer) describeCalm(mayBeSlow bool) string {
	worked, unobserved := a.Unaccounted()
	switch {
	case unobserved > 0, a.IsPartial:
		return "its effect on partitions was not observed"
	case a.Total == 0:
		return "the cluster has no partitions of its own"
	case mayBeSlow:
		return "no outage was seen; only a client shows delays"
	case worked == 0, a.IsBesideOutage && worked == a.Total:
		return "caused no outage"
	}
	return a.ofTotal(worked) + " stayed writable"
}
