package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/measure"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/tabular"
)

// Chart draws faults until a time, as the console does. It may be nil.
type Chart func(f failure.Failure, events []admin.Event, until time.Time) document.Chart

// Draw returns the chart, which may be empty.
func (c Chart) Draw(f failure.Failure, events []admin.Event, until time.Time) document.Chart {
	if c == nil {
		return nil
	}
	return c(f, events, until)
}

// Paragraph returns the verdict of a drill with as much of its conclusion as a paragraph takes, and a line for its place.
func Paragraph(r play.Run) string {
	place := "Played on " + r.Cluster + ", " + r.Began.Format("2 January 2006, 15:04 MST.")
	text := "Drill " + Headline(r) + ". " + Conclusion(r)
	for len(strings.Fields(text+" "+place)) > impact.MaxWords && human.WithoutLastSentence(text) != "" {
		text = human.WithoutLastSentence(text)
	}
	return text + "\n" + place
}

// Of returns the report of a drill: its conclusion, the figures of its cases, the course of each one, and its limits.
func Of(r play.Run, chart Chart) Report {
	d := document.Document{Title: "Drill " + r.Drill}
	d.Add(
		document.Paragraph{Text: human.Capital(cmp.Or(r.Verdict.Word(), "running")) + ". " + Conclusion(r), Tone: document.Lead},
		document.Paragraph{Text: introduction(r), Tone: document.Dim},
	)
	for _, found := range defectsOf(r) {
		heading := document.Heading{Text: found.Label + " " + found.Summary, Tone: document.Warn}
		if found.Fails {
			heading.Tone = document.Bad
		}
		d.Add(heading, document.Paragraph{Text: "Likely cause: " + found.Cause + "."})
		for _, also := range found.Also {
			d.Add(document.Paragraph{Text: "Also: " + also + "."})
		}
		d.Add(document.Listing{Title: "events, first record and command", Rows: found.Details})
	}

	d.AddSection("Cases", figures(Table(r, nil), reportedColumns(r)))
	for _, c := range r.Cases {
		addCase(&d, r, c, chart)
	}

	d.AddSection("Evidence and limits", document.List(limits(r)))
	d.AddSection("Differences from the original", document.List(differences(r)))
	return Report{Document: d, Run: r, Conclusion: Conclusion(r)}
}

func introduction(r play.Run) string {
	text := Headline(r) + ". Played on " + r.Cluster + ", " + r.Began.Format("2 January 2006, 15:04 MST.")
	if r.Title != "" {
		text = asSentence(r.Title) + " " + text
	}
	if r.Problem != "" {
		text += " It ended early: " + r.Problem
	}
	return text
}

func asSentence(text string) string {
	if strings.ContainsAny(text[len(text)-1:], ".?!") {
		return text
	}
	return text + "."
}

// Figures returns the table of some rows of a run.
func Figures(r play.Run, rows []Row) *document.Table { return figures(rows, Columns(r)) }

// reportedColumns leaves out the cluster's wait if the lines of the faults have the outages, and no limit is about it.
func reportedColumns(r play.Run) []script.Measure {
	needsWait := slices.ContainsFunc(r.Cases, func(c play.Case) bool {
		wait, _ := c.Cost(script.ClusterStall)
		hasLimit := slices.ContainsFunc(c.Promised, func(p play.Promise) bool { return p.What == script.ClusterStall })
		return hasLimit || (wait > 0 && !hasOutage(c))
	})
	if needsWait || !slices.ContainsFunc(r.Cases, hasOutage) {
		return Columns(r)
	}
	return slices.DeleteFunc(slices.Clone(Columns(r)), func(m script.Measure) bool { return m == script.ClusterStall })
}

func figures(rows []Row, measures []script.Measure) *document.Table {
	t := document.NewTable(tabular.Text.Titled("case"), tabular.Verdict.Titled("verdict"))
	for i, m := range measures {
		column := tabular.Figure.Titled(m.Name())
		isTelling := func(row Row) bool { return !slices.Contains([]string{"0", unknown}, row.Figures(m)[0]) }
		if !slices.ContainsFunc(rows, isTelling) { // a narrow terminal hides no cost
			column = column.Optional(i + 1)
		}
		t.Columns = append(t.Columns, column)
	}

	for _, row := range rows {
		cells := []any{row.Case, row.Verdict}
		for _, cost := range row.Figures(measures...) {
			cells = append(cells, cost)
		}
		t.AddIn(toneOf(row.Outcome), cells...)
	}
	return t
}

func toneOf(o measure.Outcome) document.Tone {
	return cmp.Or(map[measure.Outcome]document.Tone{measure.Held: document.Good, measure.Broken: document.Bad}[o], document.Warn)
}

func addCase(d *document.Document, r play.Run, c play.Case, chart Chart) {
	d.Add(document.Heading{Text: title(c) + ": " + cmp.Or(c.Outcome.Word(), "running")})
	d.Add(document.Paragraph{Text: strings.Join(Answers(c), " ")})
	for _, why := range c.Explanations() {
		d.Add(document.Paragraph{Text: why, Tone: toneOf(c.Outcome)})
	}

	if c.Round <= 1 { // it has the figures of all rounds
		promises := document.NewTable(
			tabular.Text.Titled("promise"), tabular.Figure.Titled("promised"), tabular.Figure.Titled("measured"),
			tabular.Verdict.Titled(""),
		)
		for _, k := range Promises(r, c.Name) {
			promises.AddIn(toneOf(k.Outcome), k.What, k.Promised, k.Measured, k.Outcome.Word())
		}
		d.Add(promises)
	}

	d.Add(document.List(describeWaits(ShownWaits(c))))
	r.Findings = nil // the report begins with them
	d.Add(document.List(Programs(r, c)))

	_, until := c.Span(r.Ended)
	d.Add(chart.Draw(c.Failure, c.Timeline, until), document.Listing{Title: "steps and events", Rows: Timeline(c)})
}

// limits returns what a run has observed and what it has not, each once.
func limits(r play.Run) (lines []string) {
	if r.Check != nil && r.Check.Followed != "" {
		lines = append(lines, r.Check.String())
	}
	lines = slices.Concat(lines, Unchecked(r), r.Remarks)
	if clients := Clients(r); clients != "" {
		lines = append(lines, clients)
	}

	if slices.ContainsFunc(r.Cases, func(c play.Case) bool { return c.Measured != nil && !c.Failure.IsZero() }) {
		lines = append(lines, "The headline of a fault has the outage that the brokers reported. The waits are those of test clients.")
	}

	var seen []string
	cases := map[string][]string{}
	for _, c := range r.Cases {
		if text := Evidence(c); text != "" && !slices.Contains(cases[text], c.Name) {
			if cases[text] = append(cases[text], c.Name); len(cases[text]) == 1 {
				seen = append(seen, text)
			}
		}
	}
	for _, text := range seen {
		lines = append(lines, play.ListSome(cases[text])+". "+text)
	}
	return lines
}
