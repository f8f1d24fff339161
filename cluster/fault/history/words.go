package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/impact"
	"kdrill/internal/human"
)

// Name returns What for a column, without the partitions of a paused follower.
func (f *Entry) Name() string { return cmp.Or(f.briefly, f.What) }

// Absent returns the brokers of an inferred fault, or its suspects.
func (f *Entry) Absent() string {
	names := []string{phrases.Absent(&f.Inferred.Absence)}
	for _, id := range impact.BrokersOf(f.impact.Fault)[1:] {
		names = append(names, admin.NodeName(id))
	}
	return human.Some(names, 2)
}

// Began returns the time of the fault, with its date unless that is today.
func (f *Entry) Began(now time.Time) string {
	if f.Inferred != nil {
		return phrases.Began(f.Inferred.Began, now)
	}
	at := f.At.In(now.Location())
	if at.Format(time.DateOnly) == now.Format(time.DateOnly) {
		return at.Format(time.TimeOnly)
	}
	return at.Format(time.DateTime)
}

// Duration returns the time until the recovery, or that there was none.
func (f *Entry) Duration() string {
	if f.Inferred != nil {
		return f.end
	}
	switch f.State {
	case Open:
		return "not yet"
	case Ended:
		return "ended by " + f.EndedBy
	case Recovered:
		if f.isRebalance {
			return "rebalance " + millis(f.Took)
		}
		if f.away != "" { // the user has chosen that part
			return millis(f.Took) + " (away " + f.away + ")"
		}
		return millis(f.Took)
	}
	return unknown
}

// Impact returns the cost in the headline of the fault, or the conclusion of a drill.
func (f *Entry) Impact() string {
	if f.Drill != "" {
		return report.Conclusion(f.Run)
	}
	return f.Answer
}

// Paragraph returns the result in two lines: what happened with its cause and its cost, and where and when.
func (f *Entry) Paragraph() string {
	if f.Drill != "" {
		return report.Paragraph(f.Run)
	}
	return f.incident().Paragraph()
}

// Report returns the report of the fault or the drill.
func (f *Entry) Report(chart report.Chart, hasDetails bool) report.Report {
	if f.Drill != "" {
		return report.Of(f.Run, chart)
	}
	return f.incident().Report(chart, hasDetails)
}

func (f *Entry) incident() *Incident {
	i := &Incident{place: impact.Place{Cluster: f.Run.Cluster, At: f.At}, run: f.Run}
	i.conclusion = strings.TrimSpace(report.Opening(f.Run) + " " + cmp.Or(f.Run.Course, f.Recovery))
	if len(f.Run.Cases) > 0 {
		i.place.Setup = f.impact.Fault.Main().Event.Faulted().Setup
		i.failure, i.events, i.impacts = f.Run.Cases[0].Failure, f.Run.Cases[0].Timeline, []impact.Impact{*f.impact}
	}
	return i
}

// Lasted is [Entry.Duration] for a column that names the length of the fault.
func (f *Entry) Lasted() string {
	if f.Inferred != nil {
		return f.end
	}
	switch f.State {
	case Open:
		return "still active"
	case Recovered:
		return millis(f.Took)
	}
	return f.Duration()
}

// unknown stands for an unknown value.
const unknown = "?"

// mostClients is how many clients [Entry.Affected] names. Of more, it returns the number.
const mostClients = 2

// Affected names the clients that had to wait.
func (f *Entry) Affected() string {
	names := f.Clients
	if len(names) > mostClients {
		names = []string{human.Plural(len(names), "client")}
	}
	if len(names) == 0 && f.Inferred != nil { // the logs show only the pauses of groups
		return ""
	}
	if len(names) == 0 && !f.IsMeasured() {
		return string(f.impact.Coverage())
	}
	if len(names) == 0 && f.Unobserved {
		return unknown
	}
	if len(names) == 0 {
		return "none seen"
	}
	return human.And(names)
}

// IsMeasured is false if no test client is known to have used the partitions that the fault has stopped.
func (f *Entry) IsMeasured() bool { return f.impact == nil || f.impact.Coverage() == impact.Measured }

// Caveats returns the most important remarks, for a column.
func (f *Entry) Caveats() string {
	switch {
	case f.Inferred != nil:
		return strings.Join(phrases.AbsenceRemarks(&f.Inferred.Absence), "; ")
	case f.impact == nil:
		return ""
	}

	all := []string{f.impact.Hang(), f.impact.Timeout().Sentence()}
	if len(f.Clients) == 0 { // otherwise their columns have it
		all = slices.Insert(all, 0, f.impact.Clients())
	}
	return strings.Join(slices.DeleteFunc(slices.Concat(f.impact.Why(), all), func(text string) bool { return text == "" }), " ")
}

// Wait returns the longest outage of a partition, or wait of a client. It is empty if none was observed.
func (f *Entry) Wait() string {
	longest := max(f.Longest, f.LongestOutage)
	switch isOutage := f.impact != nil && !f.impact.Outage.IsZero() && f.LongestOutage >= f.clientWait.Milliseconds(); {
	case isOutage && f.impact.Hang() != "" && !f.IsMeasured(): // clients may have waited for the whole pause
		return admin.AtLeast + human.Seconds(f.impact.Outage.Worst.Longest.Length().Min)
	case isOutage:
		return f.impact.Outage.Worst.Length()
	case longest == 0:
		return ""
	}
	return millis(longest)
}

// ClientWait returns the longest wait of the clients that [Entry.Affected] names, or "".
func (f *Entry) ClientWait() string {
	if len(f.Clients) == 0 {
		return ""
	}
	return human.Seconds(f.clientWait)
}

func millis(n int64) string { return human.Seconds(time.Duration(n) * time.Millisecond) }
