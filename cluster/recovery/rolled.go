package recovery

import (
	"fmt"
	"slices"
	"time"

	"kdrill/admin"
	"kdrill/cluster"
	"kdrill/internal/human"
)

// rollGap is the longest time between the end of one restart and the next one of the same rolling restart.
const rollGap = 10 * time.Second

// rolls reports whether a fault continues the rolling restart that the latest clock belongs to.
func rolls(clocks []*Clock, e admin.Event) bool {
	if len(clocks) == 0 || e.New != string(cluster.Restart) {
		return false
	}
	last := clocks[len(clocks)-1]
	return last.restarts() && last.Fault.By == e.By && (last.Open() || e.At.Sub(last.OverAt) < rollGap)
}

func (c *Clock) restarts() bool { return c.Fault.New == string(cluster.Restart) }

// Rolled sums up a rolling restart that is over. It returns false if there was none, or if it still runs.
func Rolled(clocks []Clock) (sum Clock, rolled bool) {
	if len(clocks) < 2 || slices.ContainsFunc(clocks, func(c Clock) bool { return c.Open() || !c.restarts() }) {
		return sum, false
	}
	sum = clocks[0]
	sum.Applications = nil
	for _, c := range clocks {
		sum.OverAt = later(sum.OverAt, c.OverAt)
		sum.Outage, sum.Stall, sum.ReadStall = max(sum.Outage, c.Outage), max(sum.Stall, c.Stall), max(sum.ReadStall, c.ReadStall)
		for _, f := range c.Applications {
			sum.addFelt(f)
		}
	}
	sum.Stalled, sum.Unread = clocks[len(clocks)-1].Stalled, clocks[len(clocks)-1].Unread
	sum.ToLead = 0
	sum.Internal = 0
	for _, c := range clocks {
		sum.ToLead += c.ToLead
		sum.Internal += c.Internal
	}
	return sum, true
}

// addFelt keeps the longest interruptions of an application.
func (c *Clock) addFelt(f Felt) {
	i := slices.IndexFunc(c.Applications, func(known Felt) bool { return known.Name == f.Name })
	if i < 0 {
		c.Applications = append(c.Applications, f)
		return
	}
	known := &c.Applications[i]
	known.Write = Interruption{Since: f.Write.Since, Longest: max(known.Write.Longest, f.Write.Longest)}
	known.Read = Interruption{Since: f.Read.Since, Longest: max(known.Read.Longest, f.Read.Longest)}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// RolledWords describes a rolling restart in two sentences: what was restarted, and the effect on partitions.
func RolledWords(clocks []Clock, sum Clock) (what, effect string) {
	noun := "broker"
	if slices.ContainsFunc(clocks, func(c Clock) bool { return c.Broker < 0 }) {
		noun = "node"
	}
	what = fmt.Sprintf("%s restarted one at a time, in %s", human.Plural(len(clocks), noun), human.Seconds(sum.OverAt.Sub(sum.Fault.At)))
	switch {
	case sum.ToLead == 0:
		effect = "no partition changed its leader"
	case sum.Outage == 0:
		effect = "leaders were handed over " + times(sum.ToLead)
	default:
		effect = "leaders were handed over " + times(sum.ToLead) + ", a partition had none for up to " + human.Seconds(sum.Outage)
	}
	return what, effect
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}
