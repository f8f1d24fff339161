package overview

import (
	"cmp"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/admin/outage"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/parts"
	"kdrill/tui/ui"
)

// conditionLanes names the conditions that have a lane. The lane of the leaders has the wait for an election.
var conditionLanes = map[admin.Condition]string{
	admin.Leaderless:     "offline",
	admin.StaleLeader:    "stale leader",
	admin.TooFewInSync:   "no writes",
	admin.UnawareLeader:  "not leading",
	admin.AwaitsFollower: "waiting",
}

// outageLanes returns a lane for each condition in which partitions have stayed beyond an ordinary failover.
func outageLanes(d *parts.Data) (lanes []lane) {
	for _, condition := range admin.Conditions {
		outages := d.Outages.Notable(condition, d.Story.Begin)
		if len(outages) == 0 || conditionLanes[condition] == "" {
			continue
		}
		l := lane{name: conditionLanes[condition], rank: outageRank}
		l.addSilence(d)
		l.addSteps(d, outages)
		if outages[len(outages)-1].IsOpen() {
			l.result = describeOpen(d.Troubles, condition)
		} else {
			byLength := func(a, b outage.Outage) int { return cmp.Compare(a.Shares[0].Longest, b.Shares[0].Longest) }
			l.describeEnded(slices.MaxFunc(outages, byLength))
		}
		lanes = append(lanes, l)
	}
	return lanes
}

// addSteps draws the number of partitions as a height. A cell shows the highest number of its time.
func (l *lane) addSteps(d *parts.Data, outages []outage.Outage) {
	levels := []rune(themes.Levels)
	var columns []lanePart
	for _, o := range outages {
		for i, step := range o.Steps {
			from := step.At.Sub(d.Story.Begin)
			to := max(d.Now.Sub(d.Story.Begin), from+time.Millisecond)
			if i+1 < len(o.Steps) {
				to = o.Steps[i+1].At.Sub(d.Story.Begin)
			}
			if step.Partitions > 0 && to > 0 {
				level := (step.Partitions*len(levels) - 1) / max(d.Snapshot.PartitionCount(), step.Partitions)
				look := ui.Span{Role: parts.ConditionRole(o.Condition), Text: string(levels[level])}
				columns = append(columns, lanePart{period{from, to}, look})
			}
		}
	}
	slices.SortStableFunc(columns, func(a, b lanePart) int { return cmp.Compare(b.look.Text, a.look.Text) })
	l.parts = append(l.parts, columns...)
}

func describeOpen(troubles admin.Troubles, c admin.Condition) ui.Line {
	i := slices.IndexFunc(troubles, func(t admin.Trouble) bool { return t.Condition == c })
	if i < 0 {
		return ui.Styled(themes.Warn, "unknown now")
	}
	all := troubles[i].Partitions
	count := ui.Styled(themes.Bad, human.Counted(len(all), "partition"))
	return ui.FirstFitting(resultWidth, count.Text(" of "+nameOrCount(all[0].Topic, len(byTopic(all)))), count)
}

// describeEnded gives each duration the number of the partitions that it is true for.
func (l *lane) describeEnded(o outage.Outage) {
	longest := o.Shares[0]
	partitions := longest.Partitions
	duration := " for "
	l.cause = "of " + nameOrCount(longest.Topic, longest.Topics)
	if len(o.Shares) > 1 {
		others := o.Shares[1]
		partitions += others.Partitions
		duration = ", up to "
		l.cause = human.Count(int64(others.Partitions)) + " of them up to " + human.Seconds(others.Longest)
	}
	l.result = ui.FirstFitting(resultWidth,
		ui.Plain(human.Counted(partitions, "partition")+duration).Strong(human.Seconds(longest.Longest)),
		ui.Plain(human.Count(int64(partitions))+duration).Strong(human.Seconds(longest.Longest)))
}

func nameOrCount(first string, topics int) string {
	if topics == 1 {
		return first
	}
	return human.Counted(topics, "topic")
}

// addSilence draws the time since the last answer of any broker.
func (l *lane) addSilence(d *parts.Data) {
	if d.Snapshot != nil && d.Snapshot.Problem != "" {
		l.add(max(d.Snapshot.TopicsAt.Sub(d.Story.Begin), 0), d.Now.Sub(d.Story.Begin), unknown)
	}
}
