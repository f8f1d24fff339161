package drills

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/drill/report"
	"kdrill/cluster/drill/script"
	"kdrill/internal/human"
	"kdrill/themes"
	"kdrill/tui/shared/panes"
	"kdrill/tui/shared/wording"
	"kdrill/tui/widgets/ui"
)

// detail shows the cases of the selected drill, and its last result.
func (l *List) detail(d *panes.Detail) {
	drill, none := l.selected()
	if none != "" {
		return
	}
	d.Text(ui.Titled("Cases of "+drill.Name), panes.MediumPane, func(p *panes.Sheet) {
		if len(d.Cut) > 0 {
			p.Note(themes.Strong, human.Sentence(drill.Title))
		}
		for _, c := range drill.Cases {
			var steps []string
			for _, step := range c.Steps {
				steps = append(steps, step.Text)
			}
			p.Indented(ui.Plain(c.Name + "  ").Dim(strings.Join(steps, ", ")).Wrap(p.Width - 2*ui.Indent)...)
		}
	})
	if run := latest(l.data, l.all.Runs, drill); run != nil {
		d.Sentence("Last run", wording.VerdictRole(run.Verdict), report.Conclusion(*run))
	}
}

// detail shows the result of the selected case, and its plan.
func (r *Run) detail(d *panes.Detail) {
	run, _ := r.run()
	c, isPlayed := r.selected()
	switch {
	case run != nil && run.Check != nil:
		d.Text(ui.Titled("Result"), panes.WidePane, func(p *panes.Sheet) { p.Lines(checkLines(run, c, p.Width)...) })
	case isPlayed:
		d.CaseChart(c.Name, c)
	case run != nil && run.Problem != "": // it failed before its first case
		d.Text(ui.Titled("Problem"), panes.WidePane, func(p *panes.Sheet) { p.Note(themes.Bad, run.Problem) })
	}
	cases := r.drill().Cases
	if i := slices.IndexFunc(cases, func(c script.Case) bool { return c.Name == r.table.Selection() }); i >= 0 {
		addPlan(d, cases[i])
	}
	if isPlayed && run.Check == nil {
		d.Course(c)
	}
}

func addPlan(d *panes.Detail, c script.Case) {
	d.Text(panes.Named("Steps", c.Name), panes.NarrowPane, func(p *panes.Sheet) {
		for i, step := range c.Steps {
			role := themes.Strong
			if step.Wait > 0 {
				role = themes.Dim
			}
			p.Note(role, fmt.Sprintf("%d. %s", i+1, step.Text))
		}
	})
	if len(c.Expect) > 0 {
		d.Text(ui.Titled("It passes with"), panes.NarrowPane, func(p *panes.Sheet) {
			for _, limit := range c.Expect {
				p.Fact(ui.Fit(limit.What.Name(), len(script.ClusterStall), false), describeLimit(limit), themes.Text)
			}
		})
	}
	if len(c.Topics)+len(c.Clients) > 0 {
		d.Text(ui.Titled("Topics and clients"), panes.MediumPane, func(p *panes.Sheet) { addSetup(p, c) })
	}
}

func describeLimit(l script.Limit) string {
	switch {
	case l.Sessions > 0:
		return fmt.Sprintf("at most %g session timeouts", l.Sessions)
	case l.Most == 0:
		return "none"
	case l.What.Timed():
		return "at most " + human.Seconds(time.Duration(l.Most)*time.Millisecond)
	}
	return "at most " + human.Count(l.Most)
}

func addSetup(p *panes.Sheet, c script.Case) {
	for _, t := range c.Topics {
		facts := []string{"a topic"}
		if t.Partitions > 0 {
			facts = append(facts, human.Plural(t.Partitions, "partition"))
		}
		if t.Replication > 0 {
			facts = append(facts, human.Plural(t.Replication, "replica"))
		}
		p.Fact(t.Name, strings.Join(facts, ", "), themes.Text)
	}
	for _, client := range c.Clients {
		work := "your program" // its command may contain secrets
		switch {
		case len(client.Produce) > 0:
			work = "writes " + human.And(client.Produce)
		case len(client.Consume) > 0:
			work = "reads " + human.And(client.Consume)
		case client.Copy != "":
			work = "copies " + client.Copy + " to " + client.To
		}
		p.Fact(client.Name, work, themes.Text)
	}
}
