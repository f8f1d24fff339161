package operate

import (
	"maps"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// warnOfJumps returns the sums of the records that the groups skip and repeat.
func (o ResetOffsets) warnOfJumps(planned map[string][]move) (all []Consequence) {
	var skips, repeats int64
	removed := 0
	for _, moves := range planned {
		removed += len(removalsIn(moves))
		skipped, repeated := countJumps(moves...)
		skips += skipped
		repeats += repeated
	}

	if skips > 0 {
		all = append(all, Consequence{Text: "This skips " + human.Counted(int(skips), "unread record") + "."})
	}
	if repeats > 0 {
		all = append(all, Consequence{Text: "This repeats " + human.Counted(int(repeats), "record") + "."})
	}
	if removed > 0 {
		text := "This removes the offset in " + human.Plural(removed, "partition") + ", where auto.offset.reset then decides."
		all = append(all, Consequence{Text: text})
	}
	return all
}

// maxClockSkew is how far a time such as $(date) of another computer may be ahead.
const maxClockSkew = 5 * time.Second

// warnOfFuture returns a harm for a time in the future, or else the zero value. In Tokyo, the local time of three hours ago is such a time,
// because it is read as UTC.
func (o ResetOffsets) warnOfFuture(s *admin.Snapshot, planned map[string][]move) Consequence {
	skips := func(m move) bool { return m.to > max(m.from, m.start) }
	isSkipping := slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(planned))...), skips)
	if o.To.Option != ToDatetime || !o.To.at.After(s.At.Add(maxClockSkew)) || !isSkipping {
		return Consequence{}
	}
	return Consequence{
		Text:   o.To.at.UTC().Format(time.DateTime) + " UTC is in the future, so the reset skips the unread records.",
		Detail: "Check the date and the time zone.", Harm: LosesData,
	}
}

// mayMissOffsets reports whether the reset begins with all offsets of a group, although access rules may hide some of them.
func (o ResetOffsets) mayMissOffsets(s *admin.Snapshot) bool {
	return (len(o.Only) == 0 || o.HasTopicPattern) && o.To.Option != FromFile && s.MayHide(admin.HiddenTopics)
}

// warnOfHidden returns the zero value unless the reset may miss offsets. That harms a copy, whose new group would begin elsewhere.
func (o ResetOffsets) warnOfHidden(s *admin.Snapshot) (c Consequence) {
	if o.mayMissOffsets(s) {
		c.Text = "The reset leaves out the topics that you are not allowed to describe."
		c.Detail = "To be sure of its topics, name them with --topic."
	}
	if c.Text != "" && o.To.Option == ToGroup {
		c.Harm = Unexamined
	}
	return c
}

// tabulate lists every partition of every group, also those that stay.
func (o ResetOffsets) tabulate(planned map[string][]move) Subjects {
	table := Subjects{Result: 3, Columns: []Column{
		{Title: "group", Kind: tabular.Name, Fill: true},
		{Title: "partition", Kind: tabular.Name, Fill: true},
		{Title: "now", Kind: tabular.Figure, Priority: min(len(o.Groups)-1, 1)},
		{Title: "then", Kind: tabular.Figure},
		{},
	}}
	for _, group := range o.Groups {
		label := group
		if len(o.Groups) == 1 { // the title has it
			label = ""
		}
		for _, m := range planned[group] {
			c := o.describe(m)
			outcome := effect(m)
			if m.stays() {
				outcome = "stays"
			}
			table.add(m.risk(), label, c.What, c.Before, c.After, outcome)
		}
	}
	return table
}

// risk puts skipped records before repeated ones, which are not lost.
func (m move) risk() float64 {
	skips, repeats := countJumps(m)
	switch {
	case m.stays():
		return -1
	case skips > 0:
		return float64(skips)
	}
	return float64(repeats) / float64(repeats+1)
}
