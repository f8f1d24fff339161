package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/phrases"
	"kdrill/admin/statement"
	"kdrill/cluster/drill/report"
	"kdrill/cluster/fault/recovery"
	"kdrill/internal/human"
)

// Name returns What for a column, without the partitions of a paused follower.
func (f *Fault) Name() string { return cmp.Or(f.briefly, f.What) }

// Absent returns the brokers of an inferred fault, or its suspects.
func (f *Fault) Absent() string {
	names := []string{phrases.Absent(&f.Inferred.Absence)}
	for _, id := range f.result.Brokers[1:] {
		names = append(names, admin.NodeName(id))
	}
	return human.Some(names, 2)
}

// Began returns the time of the fault, with its date unless that is today.
func (f *Fault) Began(now time.Time) string {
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
func (f *Fault) Duration() string {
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
		if f.away > 0 { // the user has chosen that part
			return millis(f.Took) + " (away " + human.Seconds(f.away) + ")"
		}
		return millis(f.Took)
	}
	return unknown
}

// Impact returns the greatest harm of the fault, or the conclusion of a drill.
func (f *Fault) Impact() string {
	switch {
	case f.Drill != "":
		return report.Conclusion(f.Run)
	case f.result.Answer.Main.IsZero():
		return f.Answer
	}
	return f.result.Impact().Words()
}

// Paragraph returns the result in two lines: what happened with its cause and its cost, and where and when.
func (f *Fault) Paragraph() string {
	if f.Drill != "" {
		return report.Paragraph(f.Run)
	}
	return f.incident().Paragraph()
}

// Report returns the report of the fault or the drill.
func (f *Fault) Report(chart report.Chart, hasDetails bool) report.Report {
	if f.Drill != "" {
		return report.Of(f.Run, chart)
	}
	return f.incident().Report(chart, hasDetails)
}

func (f *Fault) incident() *Incident {
	i := &Incident{place: recovery.Place{Cluster: f.Run.Cluster, Setup: f.result.Setup, At: f.At}, run: f.Run}
	i.conclusion = strings.TrimSpace(report.Opening(f.Run) + " " + cmp.Or(f.Run.Course, f.Recovery))
	if len(f.Run.Cases) > 0 {
		i.story, i.events, i.results = f.Run.Cases[0].Story, f.Run.Cases[0].Timeline, []recovery.Fault{f.result}
	}
	return i
}

// Lasted is [Fault.Duration] for a column that names the length of the fault.
func (f *Fault) Lasted() string {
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

// mostClients is how many clients [Fault.Affected] names. Of more, it returns the number.
const mostClients = 2

// Affected names the clients that had to wait.
func (f *Fault) Affected() string {
	names := f.Clients
	if len(names) > mostClients {
		names = []string{human.Plural(len(names), "client")}
	}
	if len(names) == 0 && f.Inferred != nil { // the logs show only the pauses of groups
		return ""
	}
	if len(names) == 0 && !f.IsMeasured() {
		return f.result.Coverage.Label()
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
func (f *Fault) IsMeasured() bool {
	return f.result.Coverage.IsZero() || f.result.Coverage.Condition == statement.NoWaitSeen
}

// Caveats returns the most important remarks as clauses, for a column.
func (f *Fault) Caveats() string {
	if f.Inferred != nil {
		return strings.Join(phrases.AbsenceRemarks(&f.Inferred.Absence), "; ")
	}

	clauses := f.result.Clauses()
	if groups := f.result.GroupsAnswer(); !groups.Main.IsZero() {
		clauses = slices.Insert(clauses, 0, groups.String())
	}
	return strings.Join(clauses, "; ")
}

// Wait returns the longest outage of a partition, or wait of a client. It is empty if none was observed.
func (f *Fault) Wait() string {
	if f.isEndUnseen {
		return unknown
	}
	if still := f.result.Answer.Main; len(f.Clients) == 0 && still.Condition == statement.StoodStill {
		return human.Seconds(still.Duration.Length)
	}
	if stated := f.result.Answer.LongestOutage(); len(f.Clients) == 0 && stated > 0 {
		if !f.result.Hang.IsZero() && !f.IsMeasured() { // clients may have waited for the whole pause
			return "at least " + human.Seconds(stated)
		}
		return human.Seconds(stated)
	}
	if longest := max(f.Longest, f.LongestOutage); longest > 0 {
		return millis(longest)
	}
	return ""
}

// ClientWait returns the longest wait of the clients that [Fault.Affected] names. Without them, it is [Fault.Wait].
func (f *Fault) ClientWait() string {
	if len(f.Clients) == 0 {
		return ""
	}
	if f.clientWait == 0 || f.isEndUnseen {
		return f.Wait()
	}
	return human.Seconds(f.clientWait)
}

func millis(n int64) string { return human.Seconds(time.Duration(n) * time.Millisecond) }
