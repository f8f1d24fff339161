package tui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/cluster/recovery"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/ui"
)

// stopwatch shows how the cluster recovers from faults. The supervisor measures the times.
type stopwatch struct {
	clocks    []recovery.Clock // the newest last
	dismissed time.Time        // the user has dismissed the results from before
	past      bool             // the clocks belong to a recorded moment, which the user cannot change
}

// resultTime is how long the result of a recovery is visible.
const resultTime = 15 * time.Second

// visible returns the open faults and the latest results. While a rolling restart runs, it leaves out the nodes that are done.
func (w *stopwatch) visible(now time.Time) []recovery.Clock {
	restarts := func(c recovery.Clock) bool { return c.Fault.New == string(cluster.Restart) }
	rolling := slices.ContainsFunc(w.clocks, func(c recovery.Clock) bool { return c.Open() && restarts(c) })
	return slices.DeleteFunc(slices.Clone(w.clocks), func(c recovery.Clock) bool {
		return !c.Open() && (rolling && restarts(c) || now.Sub(c.OverAt) > resultTime || !c.OverAt.After(w.dismissed))
	})
}

// dismiss hides the results and reports whether there were any.
func (w *stopwatch) dismiss(now time.Time) bool {
	before := w.visible(now)
	w.dismissed = now
	return len(w.visible(now)) < len(before)
}

// running reports whether a fault is open.
func (w *stopwatch) running() bool {
	return slices.ContainsFunc(w.clocks, func(c recovery.Clock) bool { return c.Open() })
}

// counting reports whether a time on the screen changes every tenth of a second.
func (w *stopwatch) counting(now time.Time) bool {
	return slices.ContainsFunc(w.clocks, func(c recovery.Clock) bool {
		return c.Open() && now.Sub(c.Fault.At) < time.Minute && (c.Left(now) > 0 || !c.Waits())
	})
}

// what names the open faults: broker-2 killed, broker-3 paused.
func (w *stopwatch) what() string {
	var all []string
	for _, c := range w.clocks {
		if c.Open() {
			all = append(all, c.What())
		}
	}
	return strings.Join(all, ", ")
}

// mostClocks limits how many faults are visible at once.
const mostClocks = 3

// lines returns the lines for the top of every screen: all steps of a single fault, or one line for each of several.
func (w *stopwatch) lines(t themes.Theme, now time.Time, width int) []ui.Line {
	newest := w.visible(now)
	if sum, rolled := recovery.Rolled(w.clocks); rolled && len(newest) > 0 {
		what, effect := recovery.RolledWords(w.clocks, sum)
		return append([]ui.Line{ui.Line{}.Gap(1).Add(themes.Good, what), ui.Line{}.Gap(1).Text(effect)}, interruptions(&sum, now)...)
	}
	if len(newest) == 1 {
		return w.detailed(&newest[0], t, now, width)
	}
	slices.Reverse(newest)
	var lines []ui.Line
	for _, c := range newest[:min(mostClocks, len(newest))] {
		lines = append(lines, w.short(&c, now))
	}
	if more := len(newest) - mostClocks; more > 0 {
		lines = append(lines, ui.Line{}.Gap(1).Dim("and "+human.Plural(more, "more fault")))
	}
	return lines
}

// short describes one of several faults in a line.
func (w *stopwatch) short(c *recovery.Clock, now time.Time) ui.Line {
	line := w.head(c, now)
	switch left := c.Left(now); {
	case !c.Open():
		return line.Text("   " + c.Verdict())
	case left > 0:
		return line.Gap(3).Dim("session ends in ").Strong(fmt.Sprintf("%.1f s", left.Seconds()))
	}
	return append(line.Gap(2), steps(c)...)
}

// head names the fault, and what the user can do about it.
func (w *stopwatch) head(c *recovery.Clock, now time.Time) ui.Line {
	line := ui.Line{}.Gap(1)
	if !c.Open() {
		return line.Add(themes.Good, c.What()+", recovered after "+human.Seconds(c.Took()))
	}
	line = line.Add(themes.Bad, c.What()).Dim("   " + ago(now.Sub(c.Fault.At)))
	if why := c.Reason(); why != "" {
		line = line.Add(themes.Bad, "   "+why)
	}
	if remedy := c.Remedy(); remedy != "" && !w.past {
		line = line.Add(themes.Warn, "   "+remedy)
	}
	return line
}

// detailed describes a single fault.
func (w *stopwatch) detailed(c *recovery.Clock, t themes.Theme, now time.Time, width int) []ui.Line {
	if !c.Open() {
		return append([]ui.Line{w.head(c, now), ui.Line{}.Gap(1).Text(c.Verdict())}, interruptions(c, now)...)
	}
	if left := c.Left(now); left > 0 && c.Session > 0 {
		bar := ui.Line{}.Gap(1).Dim("session ends   ")
		bar = append(bar, ui.Bar(t, max(10, min(width-40, 48)), 1-float64(left)/float64(c.Session))...)
		bar = bar.Strong(fmt.Sprintf("  %.1f s", left.Seconds())).Dim(" left")
		return append([]ui.Line{w.head(c, now), bar, steps(c)}, interruptions(c, now)...)
	}
	return append([]ui.Line{w.head(c, now), steps(c)}, interruptions(c, now)...)
}

// mostApplications limits how many applications the banner names.
const mostApplications = 3

// interruptions describes what the fault does to the clients that measure, and to applications behind the proxy. It returns nothing if there are none.
func interruptions(c *recovery.Clock, now time.Time) []ui.Line {
	line := ui.Line{}.Gap(1).Dim("clients")
	empty := len(line)
	add := func(stalled []recovery.Stall, what, more string) {
		if len(stalled) == 0 {
			return
		}
		longest := slices.MinFunc(stalled, func(a, b recovery.Stall) int { return a.Since.Compare(b.Since) })
		line = line.Gap(3).Text(longest.Of+" ").Add(themes.Bad, what+fmt.Sprintf(" %.1f s", now.Sub(longest.Since).Seconds()))
		if others := len(stalled) - 1; others > 0 {
			line = line.Dim(" and " + human.Plural(others, "more "+more))
		}
	}
	add(c.Stalled, "CANNOT WRITE", "partition")
	add(c.Unread, "NOT READING", "group")
	if len(c.Stalled) == 0 && c.Stall > 0 {
		line = line.Gap(3).Text("could not write for " + human.Seconds(c.Stall))
	}
	if len(c.Unread) == 0 && c.ReadStall > 0 {
		line = line.Gap(3).Text("could not read for " + human.Seconds(c.ReadStall))
	}
	for i, f := range c.WorstApplications(now) {
		if i == mostApplications {
			line = line.Dim(" and " + human.Plural(len(c.Applications)-i, "more application"))
			break
		}
		if !f.Waits() {
			line = line.Gap(3).Text(f.String(now))
			continue
		}
		line = line.Gap(3).Text(f.Name)
		if since := f.Write.Since; !since.IsZero() {
			line = line.Add(themes.Bad, fmt.Sprintf(" CANNOT WRITE %.1f s", now.Sub(since).Seconds()))
		}
		if since := f.Read.Since; !since.IsZero() {
			line = line.Add(themes.Bad, fmt.Sprintf(" CANNOT READ %.1f s", now.Sub(since).Seconds()))
		}
	}
	if len(line) == empty {
		return nil
	}
	return []ui.Line{line}
}

func ago(d time.Duration) string {
	if d < time.Minute {
		return fmt.Sprintf("%.1f s ago", d.Seconds())
	}
	return human.Age(d) + " ago"
}

// steps describes the progress of the recovery.
func steps(c *recovery.Clock) ui.Line {
	line := ui.Line{}.Gap(1)
	for i, s := range c.Steps() {
		if i > 0 {
			line = line.Gap(3)
		}
		if s.Value == "" {
			line = line.Add(moodRole(s.Mood, themes.Strong), s.Name)
			continue
		}
		line = line.Dim(s.Name).Gap(1).Add(moodRole(s.Mood, themes.Strong), s.Value)
	}
	return line
}

// moodRole returns the colour of a fact; plain is the one for ordinary facts.
func moodRole(m fault.Mood, plain themes.Role) themes.Role {
	switch m {
	case fault.Bad:
		return themes.Bad
	case fault.Warn:
		return themes.Warn
	}
	return plain
}
