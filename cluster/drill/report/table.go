// Package report words the results of drills, and writes all reports to files.
//
// [Of] builds the document of a [play.Run], so that old runs can be reported, too. Package history builds those of faults and of a status.
// [Report.Write] chooses the format by the name of the file.
package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// Row is a case in the table, with all of its repetitions.
type Row struct {
	Case    string
	Verdict string
	Outcome measure.Outcome // the worst outcome
	Costs   []string        // see [Row.Figures]
	Why     []string
	Clients []string // what the user's programs and others behind the proxy felt
}

// Table returns a row for each case. For repeated cases, it has the least and the greatest figures. With an earlier run, it also has the figures
// that differ.
func Table(r play.Run, earlier *play.Run) (rows []Row) {
	for _, c := range r.Cases {
		if slices.ContainsFunc(rows, func(row Row) bool { return row.Case == c.Name }) {
			continue
		}
		rounds := roundsOf(&r, c.Name)
		worst, count := worstOutcome(rounds)
		row := Row{Case: c.Name, Outcome: worst, Verdict: cmp.Or(worst.Word(), "running")}
		if len(rounds) > 1 {
			row.Verdict += fmt.Sprintf(" %d of %d", count, len(rounds))
		}
		for _, m := range allMeasures {
			cost := spread(rounds, m)
			if earlier != nil {
				if was := spread(roundsOf(earlier, c.Name), m); was != cost && was != unknown {
					cost += " (" + was + ")"
				}
			}
			row.Costs = append(row.Costs, cost)
		}
		for _, c := range rounds {
			add := func(to *[]string, lines []string) {
				for _, line := range lines {
					if c.Round > 0 {
						line = fmt.Sprintf("round %d: %s", c.Round, line)
					}
					*to = append(*to, line)
				}
			}
			add(&row.Why, c.Explanations())
			add(&row.Clients, Programs(r, c))
		}
		rows = append(rows, row)
	}
	return rows
}

// Programs describes why a case was repeated, what the proxy observed of its clients, and the output of failed programs.
// For a subject, it returns the findings.
func Programs(r play.Run, c play.Case) (lines []string) {
	for _, reason := range c.Repeated {
		lines = append(lines, "repeated, because "+reason)
	}
	if c.Measured == nil {
		return append(lines, findingLines(r, c)...)
	}
	for _, p := range c.Programs {
		lines = append(lines, p.String())
		for _, line := range p.Output {
			lines = append(lines, "  "+line)
		}
		if p.Log != "" && c.Outcome == measure.Broken {
			lines = append(lines, "the output of "+p.Name+" is in "+p.Log)
		}
	}
	return lines
}

func roundsOf(r *play.Run, name string) (rounds []play.Case) {
	for _, c := range r.Cases {
		if c.Name == name {
			rounds = append(rounds, c)
		}
	}
	return rounds
}

// worstOutcome returns the worst outcome of the rounds of a case, and how many rounds have it.
func worstOutcome(rounds []play.Case) (worst measure.Outcome, count int) {
	order := []measure.Outcome{play.NotTested, measure.Held, "", measure.Inconclusive, measure.Broken}
	for _, c := range rounds {
		switch d := cmp.Compare(slices.Index(order, c.Outcome), slices.Index(order, worst)); {
		case count == 0 || d > 0:
			worst, count = c.Outcome, 1
		case d == 0:
			count++
		}
	}
	return worst, count
}

const unknown = "?"

// spread returns the figure of one measure, or its range.
func spread(rounds []play.Case, m script.Measure) string {
	var costs []int64
	for _, c := range rounds {
		if cost, known := c.Cost(m); known {
			costs = append(costs, cost)
		}
	}
	if len(costs) == 0 {
		return unknown
	}
	least, most := m.Words(slices.Min(costs)), m.Words(slices.Max(costs))
	if least == most {
		return most
	}
	return least + " to " + most
}

// mostSubject limits the width of the column with the subjects of events.
const mostSubject = 32

// Timeline returns the steps and events of a case, with the seconds since the first step.
func Timeline(c play.Case) (lines []string) {
	all := slices.Clone(c.Steps)
	// The steps include the faults.
	events := slices.DeleteFunc(slices.Clone(c.Timeline), func(e admin.Event) bool { return e.Kind() == admin.KindFault })
	width := 14
	for _, e := range events {
		width = max(width, min(len(e.Subject), mostSubject))
	}
	for _, e := range events {
		tag, subject, change, note := phrases.EventColumns(e)
		text := fmt.Sprintf("%-6s %-*s  %s", tag, width, subject, change)
		if note != "" {
			text += "  " + note
		}
		all = append(all, play.Step{At: e.At, Text: text})
	}
	slices.SortStableFunc(all, func(a, b play.Step) int { return a.At.Compare(b.At) })
	for _, e := range all {
		lines = append(lines, Line(c, e))
	}
	return lines
}

// Line returns a step with the time since the first one. Preparations have no time.
func Line(c play.Case, s play.Step) string {
	since := ""
	if !c.Began.IsZero() && !s.At.Before(c.Began) {
		since = human.Since(s.At.Sub(c.Began))
	}
	return fmt.Sprintf("%9s  %s", since, s.Text)
}

// Clients names the client libraries whose waits the clients of a run imitated, empty if there are none.
func Clients(r play.Run) string {
	if like := r.Like(); len(like) > 0 {
		return "The clients waited like those of " + measure.Titles(like) + "."
	}
	return ""
}

// Headline summarizes a run in a line.
func Headline(r play.Run) string {
	held := 0
	for _, c := range r.Cases {
		if c.Outcome == measure.Held {
			held++
		}
	}
	cases := human.Plural(r.Planned, "case")
	if r.Planned != 1 && (r.Verdict != measure.Held || held != r.Planned) {
		cases = fmt.Sprintf("%d of %s passed", held, cases)
	}
	text := r.Drill + ": " + cmp.Or(r.Verdict.Word(), "running") + ", " + cases
	if !r.Ended.IsZero() {
		text += " in " + human.Age(r.Ended.Sub(r.Began))
	}
	if r.HasShortTimeouts {
		text += ", with " + cluster.Brisk.Words()
	}
	return strings.TrimSpace(text + qualifications(r))
}
