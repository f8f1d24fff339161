package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/failure"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Incident is what a paragraph or a report is about: some faults that overlap, the present state of their cluster, or both.
type Incident struct {
	place   impact.Place
	failure failure.Failure
	impacts []impact.Impact // of its faults, and then of the departures
	events  []admin.Event

	snapshot   *admin.Snapshot // may be nil
	departures []impact.Impact
	now        time.Time

	// run and conclusion are for JSON, which has the layout of a drill.
	run        play.Run
	conclusion string
}

// Paragraph says what happened, why, and what it cost. Its second line has the place.
func (i *Incident) Paragraph() string {
	if len(i.impacts) == 0 {
		return impact.Paragraph(nil, i.place, append([]string{i.conclusion}, i.run.Remarks...)...)
	}
	return impact.Paragraph(i.impacts, i.place)
}

// Report returns a post-mortem: the result, its cause and the events. With details, it also lists the impact on each topic and client, and
// all events and partitions.
func (i *Incident) Report(chart report.Chart, hasDetails bool) report.Report {
	var names []string
	for n := range i.impacts {
		names = append(names, i.impacts[n].Names[0])
	}
	d := document.Document{Title: cmp.Or(strings.Join(human.Shorten(names, 3), "; "), i.run.Title)}
	results, causes := i.account()
	for _, text := range results {
		d.Add(document.Paragraph{Text: text, Tone: document.Lead})
	}
	if i.run.Problem != "" {
		d.Add(document.Paragraph{Text: "Incomplete: " + i.run.Problem + ".", Tone: document.Warn})
	}

	table := i.impactTable(hasDetails)
	d.Add(document.Paragraph{Text: strings.Join(table.rest, " ")})
	d.AddSection("Cause", document.List(withoutRepeats(slices.Concat(table.causes, causes))))
	title := "Also affected"
	if hasDetails || i.failure.IsZero() {
		title = "Impact"
	}
	d.AddSection(title, table.Table)
	d.AddSection("Events", i.drawChart(chart), i.course())
	isCause := func(text string) bool { return slices.Contains(causes, text) }
	d.AddSection("State, and what to do", document.List(slices.DeleteFunc(i.state(), isCause)))
	d.AddSection("Evidence and limits", document.List(i.limits(hasDetails)))

	if i.snapshot == nil { // the logs have shown the fault
		for _, s := range i.run.Sections {
			d.AddSection(s.Title, document.List(shortened(s.Lines, hasDetails)))
		}
	}
	if hasDetails {
		d.AddSection("All events", document.Listing{Title: "events", Rows: i.allEvents()})
		d.AddSection("All affected partitions", document.Listing{Title: "partitions", Rows: i.allPartitions()})
	}
	place := i.place.String()
	if setup := i.place.Setup; setup != nil {
		place += " " + cluster.DescribeSetup(setup) + "."
	}
	d.Add(document.Paragraph{Text: place, Tone: document.Dim})
	return report.Report{Document: d, Run: i.run, Conclusion: i.conclusion}
}

// account returns a paragraph for each fault, and the reasons of all.
func (i *Incident) account() (results, causes []string) {
	if len(i.impacts) == 0 {
		lead, _, _ := strings.Cut(i.Paragraph(), "\n")
		return []string{lead}, nil
	}

	var advice []string
	for n := range i.impacts {
		f := &i.impacts[n]
		a := f.Account()
		results, causes = append(results, strings.Join(a.Result, " ")), append(causes, a.Causes...)
		advice = append(advice, f.Timeout().Advice())
	}
	return results, append(causes, advice...)
}

// withoutRepeats also leaves out empty lines.
func withoutRepeats(all []string) (lines []string) {
	for _, text := range all {
		if text != "" && !slices.Contains(lines, text) {
			lines = append(lines, text)
		}
	}
	return lines
}

// drawChart adds the faults that share the outage of a single one, so that the axis shows all the time in the headline.
func (i *Incident) drawChart(chart report.Chart) document.Chart {
	if len(i.failure.Faults) != 1 || len(i.impacts[0].Together().Faults) < 2 {
		return chart.Draw(i.failure, i.events, i.end())
	}
	f := &i.impacts[0]
	return chart.Draw(f.Together(), i.events, failure.Later(i.end(), f.Outage.Worst.Longest.To.Moment()))
}

// maxRows limits each list of a report without details.
const maxRows = 10

func shortened(lines []string, hasDetails bool) []string {
	if hasDetails || len(lines) <= maxRows+1 {
		return lines
	}
	return append(lines[:maxRows:maxRows], human.More(len(lines)-maxRows, "")+", which --details lists")
}

// end returns when the last fault and the last wait have ended, as far as that is known.
func (i *Incident) end() time.Time {
	if i.failure.IsOpen() {
		return i.failure.AsOf
	}
	end := i.failure.End()
	for _, s := range i.failure.Spans.In(failure.Waiting...) {
		end = failure.Later(end, s.End(i.failure.AsOf))
	}
	return end
}

// isHealed reports whether the events have all that is known about the end of a fault.
func isHealed(f *impact.Impact) bool {
	return !f.Fault.IsOpen() && f.Fault.End().IsRecovery() && f.Fault.Main().Event.Faulted().Turn == 0
}

// state returns how far each fault is unless it is healed, and the findings.
func (i *Incident) state() (lines []string) {
	for n := range i.failure.Faults {
		f := &i.impacts[n]
		if isHealed(f) {
			continue
		}
		text := f.Course(f.AsOf).Sentence
		if len(i.failure.Faults) > 1 {
			text = f.Names[0] + ": " + text
		}
		switch t := f.Fault.Main(); {
		case !f.Fault.IsOpen():
		case i.run.Problem != "": // the rest of its recording is missing
			text = "The end of the fault is unknown."
		case !impact.IsMarked(t) && len(f.Spans.In(failure.Harmed...).Open()) > 0:
			text += " To heal it: " + shell.Command("kdrill heal").String()
		}
		lines = append(lines, text)
	}
	if i.snapshot == nil {
		return lines
	}

	if len(i.impacts) > 0 { // otherwise the paragraph has it
		lines = append(lines, describeHealth(i.snapshot))
	}
	return slices.Concat(lines, describeBrokers(i.snapshot, downOf(i.departures), i.now), i.advice())
}

// limits returns the evidence for the times, and what is not known. Each sentence appears once.
func (i *Incident) limits(hasDetails bool) (lines []string) {
	if len(i.impacts) == 0 { // the paragraph may lack room for them
		lines = append(lines, i.run.Remarks...)
	}
	faults := i.impacts[:len(i.failure.Faults)]
	for n := range faults {
		lines = append(lines, impact.Limits(&faults[n])...)
	}
	if i.snapshot == nil {
		return withoutRepeats(lines)
	}

	lines = append(lines, shortened(i.evidence(hasDetails), hasDetails)...)
	if slices.ContainsFunc(i.departures, func(d impact.Impact) bool { return wasSearched(d.Absence) }) {
		lines = append(lines, logsShowNoWaits)
	}
	for n := 0; len(faults) == 0 && n < len(i.snapshot.Judgement.Unjudged); n++ { // they are no limits of a fault
		lines = append(lines, "Not checked: "+i.snapshot.Judgement.Unjudged[n]+".")
	}
	return withoutRepeats(lines)
}

func (i *Incident) allEvents() []string {
	if i.failure.IsZero() {
		return nil
	}
	return report.Timeline(play.Case{Began: i.failure.Begin(), Steps: orders(i.events), Timeline: i.events})
}

// allPartitions returns the outage of each partition, or else its present state.
func (i *Incident) allPartitions() (lines []string) {
	if i.failure.IsZero() && i.snapshot != nil {
		return describePartitions(i.snapshot, isHitBy(downOf(i.departures)))
	}
	begin := i.failure.Begin()
	for n := range i.failure.Faults {
		for _, s := range i.impacts[n].Spans.In(failure.Conditions...).Notable() {
			times := human.Since(s.Begin().Sub(begin)) + " to " + human.Since(s.End(i.failure.AsOf).Sub(begin))
			for _, at := range s.Partitions {
				lines = append(lines, at.String()+" "+admin.Condition(s.State).Predicate(1)+": "+times)
			}
		}
	}
	slices.Sort(lines)
	return lines
}
