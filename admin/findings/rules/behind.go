package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/internal/human"
)

var behind = Rule{
	Kind: admin.Behind, group: findBehind,
	When: when("A group is `behind` if it still commits, but its oldest unread record has waited %s, and this delay is growing. "+
		"kdrill must have seen the delay grow for %s, or since its previous run.", admin.TrendOver, (behindSteps-1)*admin.ProgressStep),
	Twin: "the saw teeth between two commits; a backlog that gets older, but shrinks",
}

// findBehind is never urgent: the work continues, and a large batch of records causes the same.
func findBehind(out *Report, s *admin.Snapshot, g *admin.Group) {
	steps, least := comparableSteps(g)
	if len(steps) == 0 {
		if g.HasReaders() && slices.ContainsFunc(g.Partitions, mayBeLate) && s.ObservedFor() < ObserveFor && !knowsRates(g) {
			out.need(ObserveFor)
			out.doubt("behind: whether the delay of %s grows; that takes "+human.Age(ObserveFor)+" of observation", g.ID)
		}
		return
	}
	from := steps[0]
	to := steps[len(steps)-1]
	over := to.At.Sub(from.At)
	grown := to.Delay - from.Delay
	if to.Delay < least || g.Lag <= 0 || grown <= 0 || !isAtWork(g) || g.Substitute.IsMirror {
		return
	}
	if g.Lag < steps[len(steps)-2].Lag { // the rest of a burst gets older, but the group catches up
		return
	}
	hasMoved := slices.ContainsFunc(g.Partitions, func(p admin.GroupLag) bool { return p.IsMoving() })
	if !hasMoved && grown >= over*95/100 { // it stands still, or waits for its next commit
		return
	}
	eachMinute := max(time.Second, time.Duration(float64(grown)/over.Minutes()))
	f := admin.Finding{
		Kind: admin.Behind, Subject: g.ID, Since: from.At,
		Summary: fmt.Sprintf("%s behind, %s more each minute", human.Age(max(to.Delay, movingDelay(g))), human.Age(eachMinute)),
		Evidence: []string{fmt.Sprintf("Its delay grew from %s to %s within %s. The lag is %s.",
			human.Age(from.Delay), human.Age(to.Delay), human.Age(over), records(g.Lag))},
	}
	if g.PerSecond >= 0 && g.Trend.Change > 0 && !knowsRates(g) {
		rates := fmt.Sprintf("It reads %s, and producers write %s.", human.Rate(g.PerSecond), human.Rate(g.PerSecond+g.Trend.Change))
		f.Evidence = append(f.Evidence, rates)
	}
	adviseOnSpeed(&f, g)
	out.add(f).IsWeak = !delayGrows(g) || catchesUp(g) || describeStop(g) != ""
}

// mayBeLate reports whether a partition may have a delay for which the group is responsible. A single record cannot show a trend.
func mayBeLate(p admin.GroupLag) bool {
	isOwnLag := max(p.Lag, p.Uncommitted) > 1 && !p.GivenUp && p.Next.State != admin.NextBlocked
	return isOwnLag && (p.Delay() < 0 || p.Delay() >= admin.TrendOver)
}

// adviseOnSpeed adds what has changed, how a group's work is spread, and what would make it faster.
func adviseOnSpeed(f *admin.Finding, g *admin.Group) {
	spread := fmt.Sprintf("It has %s for %s.", human.Plural(len(g.Members), "member"), human.Plural(len(g.Partitions), "partition"))
	if g.CommitsWithoutMembers() {
		spread = "It commits without members, as Flink and Spark do."
	}
	worst := slices.MaxFunc(g.Partitions, func(a, b admin.GroupLag) int { return cmp.Compare(a.Lag, b.Lag) })
	isInOne := len(g.Of(worst.Topic)) > 1 && worst.Lag >= g.Lag*9/10 && worst.IsMoving()
	change, advice := describeChange(g)
	if change != "" { // causes come first, because a narrow screen cuts the line
		f.Summary = change + "; " + f.Summary
	} else if isInOne {
		f.Summary += ", nearly all in " + worst.At().String()
	}
	if rebalances := describeRebalances(g, f.Since); rebalances != "" {
		f.Summary = rebalances + "; " + f.Summary
		advice = "Find out why its members keep leaving: they may crash, or take longer than max.poll.interval.ms for their records."
	}
	idle := phrases.ExplainIdleMembers(g)
	if idle != "" {
		f.Summary += "; " + idle
	}
	switch past := g.CurrentPast(); {
	case advice != "":
		f.Advice = advice
	case idle != "" && !isInOne:
		f.Advice = adviseOnAssignor(g)
	case past != nil && past.Busiest != "":
		f.Advice = past.Busiest + " gets several times the records of any other partition. Count the keys there: " +
			"more members or partitions do not help against one busy key."
	case isInOne:
		f.Advice = "Look at the member that reads " + worst.At().String() + ", and at the records there. " +
			"More members cannot share a partition."
	case g.CommitsWithoutMembers():
		f.Advice = "Let the job read with more tasks, or process records faster."
	case len(g.Members) >= len(g.Partitions):
		f.Advice = "Let each member process records faster. Further members would get no partition."
	case past == nil || past.Writes.Now < 0:
		f.Advice = "Let each member process records faster. If the partitions get similar traffic, more members help, too."
	default:
		f.Advice = "Add members, up to the number of partitions, or let each one process records faster."
	}
	f.Evidence = slices.Concat(describeRates(g), f.Evidence, []string{spread})
}

func adviseOnAssignor(g *admin.Group) string {
	if g.Protocol == "range" {
		return "The assignor range divides each topic on its own. Choose one that spreads all partitions, such as cooperative-sticky " +
			"or uniform."
	}
	return "Check that all members subscribe to the same topics, and that the assignor spreads their partitions."
}

// movingDelay returns the greatest delay of the partitions in which a group commits.
func movingDelay(g *admin.Group) (most time.Duration) {
	for i := range g.Partitions {
		if p := &g.Partitions[i]; !p.GivenUp && p.Trend.Still < admin.TrendOver && !p.Trend.Blocked {
			most = max(most, p.Delay())
		}
	}
	return most
}
