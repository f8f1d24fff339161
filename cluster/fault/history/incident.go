package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Incident is what a paragraph or a report is about: some faults that overlap, the present state of their cluster, or both.
type Incident struct {
	place   recovery.Place
	story   recovery.Story
	results []recovery.Fault // of the records, and then of the departures
	events  []admin.Event

	snapshot   *admin.Snapshot // may be nil
	departures []recovery.Fault
	now        time.Time

	// run and conclusion are for JSON, which has the layout of a drill.
	run        play.Run
	conclusion string
}

// Paragraph says what happened, why, and what it cost. Its second line has the place.
func (i *Incident) Paragraph() string {
	if len(i.results) == 0 {
		return recovery.Paragraph(nil, i.place, append([]string{i.conclusion}, i.run.Remarks...)...)
	}
	return recovery.Paragraph(i.results, i.place)
}

// Report returns a post-mortem. With details, it also lists all events and partitions.
func (i *Incident) Report(chart report.Chart, hasDetails bool) report.Report {
	var names []string
	for n := range i.results {
		names = append(names, i.results[n].Names[0])
	}
	d := document.Document{Title: cmp.Or(strings.Join(human.Shorten(names, 3), "; "), i.run.Title)}
	lead, place, _ := strings.Cut(i.Paragraph(), "\n")
	d.Add(document.Paragraph{Text: lead, Tone: document.Lead}, document.Paragraph{Text: place, Tone: document.Dim})
	if i.run.Problem != "" {
		d.Add(document.Paragraph{Text: "Incomplete: " + i.run.Problem + ".", Tone: document.Warn})
	}

	table, rest := i.impact(hasDetails)
	d.AddSection("Impact", table, document.Paragraph{Text: strings.Join(rest, " ")})
	d.AddSection("Course", chart.Draw(i.story, i.events, i.end()), i.course())
	d.AddSection("State, and what to do", document.List(i.state()))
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
	return report.Report{Document: d, Run: i.run, Conclusion: i.conclusion}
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
	if i.story.IsOpen() {
		return i.story.AsOf
	}
	end := i.story.End()
	for _, w := range i.story.AllWaits() {
		if w.End().After(end) {
			end = w.End()
		}
	}
	return end
}

// state returns how far each fault is, and the findings.
func (i *Incident) state() (lines []string) {
	for n := range i.story.Records {
		r, name := &i.story.Records[n], i.results[n].Names[0]
		switch {
		case r.IsReplaced && !r.Marked() && r.EndedBy != "":
			lines = append(lines, name+": ended by "+r.EndedBy+" after "+human.Seconds(r.OverAt.Sub(r.Fault.At))+".")
		case r.Abandoned != "" || r.IsReplaced:
			lines = append(lines, name+": "+r.Course(r.AsOf).Long()+".")
		case !r.Open():
			lines = append(lines, name+": over; "+r.Course(r.AsOf).Long()+".")
		case i.run.Problem != "": // the rest of its recording is missing
			lines = append(lines, name+": its end is unknown.")
		default:
			text := name + ": still open after " + human.Seconds(max(r.AsOf.Sub(r.Fault.At), 0)) + "; " + r.Pending(r.AsOf).Long() + "."
			if !r.Marked() && r.BackAfter() == 0 {
				text += " To heal it: " + shell.Command("kdrill heal").String()
			}
			lines = append(lines, text)
		}
	}
	if i.snapshot == nil {
		return lines
	}

	if len(i.results) > 0 { // otherwise the paragraph has it
		lines = append(lines, describeHealth(i.snapshot))
	}
	return slices.Concat(lines, describeBrokers(i.snapshot, downOf(i.departures), i.now), i.advice())
}

// limits returns the evidence for the times, and what is not known. Each sentence appears once.
func (i *Incident) limits(hasDetails bool) (lines []string) {
	add := func(texts ...string) {
		for _, text := range texts {
			if text != "" && !slices.Contains(lines, text) {
				lines = append(lines, text)
			}
		}
	}

	if len(i.results) == 0 { // the paragraph may lack room for them
		add(i.run.Remarks...)
	}
	for n := range i.story.Records {
		add(limitsOf(&i.results[n])...)
	}
	if setup := i.place.Setup; setup != nil {
		add(cluster.DescribeSetup(setup) + ".")
	}
	if i.snapshot != nil {
		add(shortened(i.evidence(hasDetails), hasDetails)...)
		if slices.ContainsFunc(i.departures, func(d recovery.Fault) bool { return wasSearched(d.Absence) }) {
			add(logsShowNoWaits)
		}
		for _, line := range i.snapshot.Judgement.Unjudged {
			add("Not checked: " + line + ".")
		}
	}
	return lines
}

func limitsOf(f *recovery.Fault) (lines []string) {
	for _, s := range f.Answer.All() {
		if s.IsDoubt() && s != f.Answer.Main {
			lines = append(lines, s.Sentence())
		}
	}
	if f.HasOutage {
		lines = append(lines, "An outage is the time in which a partition took no writes with acks=all.")
	}
	return append(lines, f.Hang.Sentences(), f.Neighbours.Sentences(), f.Coverage.Sentences(), f.DescribeTimeout())
}

func (i *Incident) allEvents() []string {
	if i.story.IsZero() {
		return nil
	}
	return report.Timeline(play.Case{Began: i.story.Begin(), Steps: orders(i.events), Timeline: i.events})
}

// allPartitions returns the outage of each partition, or else its present state.
func (i *Incident) allPartitions() (lines []string) {
	if i.story.IsZero() && i.snapshot != nil {
		return describePartitions(i.snapshot, isHitBy(downOf(i.departures)))
	}
	for n := range i.story.Records {
		r := &i.story.Records[n]
		for _, span := range r.Outages.Notable().Spans {
			for _, at := range span.Partitions {
				from, to := span.From.Sub(i.story.Begin()), cmp.Or(span.To, r.AsOf).Sub(i.story.Begin())
				lines = append(lines, at.String()+" "+statement.Predicate(span.Condition, 1)+": "+human.Since(from)+" to "+human.Since(to))
			}
		}
	}
	slices.Sort(lines)
	return lines
}
