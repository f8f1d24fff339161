package impact

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kdrill/admin/failure"
	"kdrill/internal/human"
)

// WithoutCoordinator returns the longest time of each group without a coordinator, the worst first.
func (i *Impact) WithoutCoordinator() (all failure.Spans) {
	spans := i.whole.Spans.In(failure.NoCoordinator).Where(func(s *failure.Span) bool {
		// A span has one cause, but a second broker may die before the first one is replaced.
		isAwaited := func(t failure.Target) bool {
			return !t.IsOfFollower && slices.Contains(s.Nodes, t.Node()) && s.Overlaps(t.Event.At, t.End.At)
		}
		return i.Fault.HasKey(s.Cause) || slices.ContainsFunc(i.Fault.Targets, isAwaited)
	})
	slices.SortStableFunc(spans, func(a, b failure.Span) int { return cmp.Compare(b.Length(i.AsOf).Likely, a.Length(i.AsOf).Likely) })
	return firstOfEach(spans)
}

// StrandedGroups returns the groups that had no coordinator for clearly longer than the outage. In an ordinary failover, both end together.
func (i *Impact) StrandedGroups() failure.Spans {
	outage := i.Outage.Worst.Longest.Length().Likely
	return i.WithoutCoordinator().Where(func(s *failure.Span) bool { return s.Length(i.AsOf).Min > outage+time.Second })
}

// describeStranded words [Impact.StrandedGroups] for the headline. It is empty if there are none.
func (i *Impact) describeStranded() string {
	groups := i.StrandedGroups()
	if len(groups) == 0 {
		return ""
	}

	var times Partitions
	for _, s := range groups {
		times.add(failure.Outage{From: s.From, To: cmp.Or(s.To, failure.At(s.End(i.AsOf))), IsOpen: s.IsOpen()})
	}
	subject := "group " + groups[0].Name
	if len(groups) > 1 {
		subject = human.Counted(len(groups), "group")
	}
	return fmt.Sprintf(noCoordinator, subject, times.lengthSoFar())
}

// WhyNoCoordinator returns why the groups in the headline could not fail over, or "".
func (i *Impact) WhyNoCoordinator() string {
	groups := i.StrandedGroups()
	switch single := count(groups, func(s failure.Span) bool { return s.HasOneReplica }); single {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(offsetsOfOne, groups.Where(func(s *failure.Span) bool { return s.HasOneReplica })[0].Name)
	default:
		return fmt.Sprintf(offsetsOfSeveral, human.Counted(single, "group"))
	}
}

// withGroups puts the groups without a coordinator into the forms of a cost that has no loss.
func withGroups(outages []string, groups string) (all []string) {
	for _, outage := range outages {
		all = append(all, groups+", and "+outage)
	}
	return append(all, groups)
}

// withGroupsAndLoss returns the forms of a cost with all three parts. A narrow place loses the outage, and then the groups.
func withGroupsAndLoss(outages []string, groups string, loss Loss) (all []string) {
	switch {
	case len(outages) == 0:
	case loss.IsHarmful:
		all = append(all, loss.describe(true)+", "+groups+", and "+outages[0])
	default:
		all = append(all, groups+", "+outages[0]+", and "+loss.describe(false))
	}
	if loss.IsHarmful {
		return append(all, loss.describe(true)+", and "+groups, loss.describe(true), loss.describe(false))
	}
	return append(all, groups+", and "+loss.describe(false), fmt.Sprintf(truncatedBriefly, groups), loss.describe(false))
}
