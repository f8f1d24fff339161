package rules

import (
	"cmp"
	"fmt"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

var outpaced = Rule{
	Kind: admin.Behind, group: findOutpaced,
	When: when("A group is `behind` if the commits and records in Kafka's logs show that it reads less than is written, and its "+
		"oldest unread record has waited %s.", admin.TrendOver),
	Twin: "a burst that has ended; a group that catches up, commits rarely, or holds records for a fixed time",
}

func findOutpaced(out *Report, s *admin.Snapshot, g *admin.Group) {
	past := g.CurrentPast()
	if past == nil || !past.Diverges || !isAtWork(g) || g.Substitute.IsMirror {
		return
	}
	var delay time.Duration
	for i := range g.Partitions {
		p := &g.Partitions[i]
		wasLateAtCommit := p.Delay()-p.Trend.Still >= admin.TrendOver/2
		commits := p.Trend.Still < max(admin.TrendOver, 2*p.Trend.Longest)
		if wasLateAtCommit && commits && !p.GivenUp && !hasIrregularWrites(p.Topic) {
			delay = max(delay, p.Delay())
		}
	}
	hasTurned := g.At.Sub(past.At) > admin.TrendOver && g.Lag < past.Lag
	if delay < admin.TrendOver || hasTurned {
		return
	}
	f := admin.Finding{
		Kind: admin.Behind, Subject: g.ID, Since: cmp.Or(past.ChangedAt, g.At.Add(-delay)), Summary: human.Age(delay) + " behind",
	}
	if past.ChangedAt.IsZero() {
		f.Evidence = []string{"It has been behind since " + clock(f.Since) + " or earlier."}
	}
	adviseOnSpeed(&f, g)
	out.add(f)
}

// describeChange returns why a group falls behind according to its past, and what helps against that. Both may be empty.
func describeChange(g *admin.Group) (change, advice string) {
	past := g.CurrentPast()
	if past == nil {
		return "", ""
	}
	isSlower := past.Reads.Direction < 0 && past.Reads.Now > 0 && past.Reads.Now < past.Writes.Now
	switch {
	case isSlower && len(g.Members) > 0 && past.MembersBefore > len(g.Members):
		change = fmt.Sprintf("it went from %d to %s, and became slower", past.MembersBefore, human.Plural(len(g.Members), "member"))
		advice = "Find out why the members left, and start them again."
	case isSlower && past.Writes.Direction > 0:
		change = "the input rose, and it became slower"
	case isSlower:
		change = "it became slower"
		advice = "Find out what changed at that time: a deployment, the records, or a system that its members call."
	case past.Writes.Direction > 0:
		change = "the input rose"
	case past.Diverges:
		change = "it reads less than is written"
	default:
		return "", ""
	}
	if past.Contrast != "" {
		change += " " + past.Contrast
	}
	return change, advice
}
