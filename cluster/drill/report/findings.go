package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kdrill/cluster/drill/check"
	"kdrill/cluster/drill/play"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/shell"
)

// Label returns the word before a finding: its kind, in capitals if it breaks its case.
func Label(f check.Finding) string {
	if f.Fails {
		return strings.ToUpper(string(f.Kind))
	}
	return string(f.Kind)
}

// LabelWidth is the width of the time or the name with which each line of [Details] begins.
const LabelWidth = 14

// Details returns the lines below the summary of a finding.
func Details(f check.Finding) (lines []string) {
	add := func(name, text string) { lines = append(lines, fmt.Sprintf("%-*s%s", LabelWidth, name, text)) }
	for _, e := range f.Events {
		add(e.At.Format("15:04:05.000"), e.Text)
	}
	if f.First != nil {
		add("first record", f.First.String())
	}
	for i, line := range f.Output {
		add(map[bool]string{true: "its output"}[i == 0], line)
	}
	add("likely cause", f.Cause)
	if !f.Fails && f.Kind == check.Duplicated {
		add("warning", "nothing crashed; duplicates fail a check only with --exactly-once, or with transactions")
	}
	if !f.Fails && f.Kind == check.Reordered {
		add("warning", "this check accepts the changed order")
	}
	add("again", f.Again)
	return lines
}

// FindingsOf returns the findings of a case.
func FindingsOf(r play.Run, c play.Case) []check.Finding {
	return slices.DeleteFunc(slices.Clone(r.Findings), func(f check.Finding) bool { return f.Case != c.Name || f.Round != c.Round })
}

// findingLines returns the findings of a case with their details.
func findingLines(r play.Run, c play.Case) (lines []string) {
	for _, f := range FindingsOf(r, c) {
		lines = append(lines, Label(f)+"  "+f.Summary)
		for _, line := range Details(f) {
			lines = append(lines, "  "+line)
		}
	}
	return lines
}

// Findings returns the result of a drill with a subject for a terminal. Of findings with the same kind and cause, only the first has its details.
func Findings(r play.Run) (lines []string) {
	add := func(label, text string) { lines = append(lines, fmt.Sprintf("%-12s  %s", label, text)) }
	if r.Check.Followed != "" {
		lines = append(lines, r.Check.String(), "")
	}
	for _, d := range defectsOf(r) {
		add(d.Label, d.Summary)
		for _, line := range d.Details {
			add("", line)
		}
		for _, also := range d.Also {
			add("", fmt.Sprintf("%-12s  %s", "also", also))
		}
		lines = append(lines, "")
	}
	var held []string
	rows := Table(r, nil)
	for _, row := range rows {
		if row.Outcome == measure.Held {
			held = append(held, row.Case)
		}
	}
	label := measure.Held.Word()
	for _, names := range joinInLines(held) {
		add(label, names)
		label = ""
	}
	for _, row := range rows {
		isOpen := row.Outcome != measure.Held && row.Outcome != measure.Broken && len(row.Why) > 0
		if isOpen && !strings.Contains(r.Problem, row.Why[0]) { // the conclusion has the problem
			add(string(row.Outcome), row.Case+": "+row.Why[0])
		}
	}
	for _, u := range r.Check.Unchecked {
		add("not checked", u.String())
	}
	if len(rows) > 0 {
		lines = append(lines, "")
	}
	lines = append(lines, Conclusion(r))
	if len(r.Check.Output) > 0 {
		lines = append(lines, "The output of "+r.Check.Program+" ends with:")
	}
	for _, line := range r.Check.Output {
		lines = append(lines, "  "+line)
	}
	if r.Verdict != measure.Held && r.Check.Log != "" && len(r.Findings)+len(r.Check.Output) > 0 {
		lines = append(lines, "More of its output is in "+r.Check.Log)
	}
	if len(r.Findings) > 0 && r.Check.History != "" {
		lines = append(lines, "To judge this run again: "+shell.Command("kdrill check").With("--history", r.Check.History).String())
	}
	return append(lines, Headline(r))
}

// joinInLines lists names in lines that fit into 100 columns behind a label.
func joinInLines(names []string) (lines []string) {
	const width = 100 - LabelWidth
	for _, name := range names {
		if last := len(lines) - 1; last >= 0 && len(lines[last]+", "+name) <= width {
			lines[last] += ", " + name
		} else {
			lines = append(lines, name)
		}
	}
	return lines
}

// Unchecked returns a sentence for each topic, group and set of records that a check has seen and not judged.
func Unchecked(r play.Run) (lines []string) {
	for _, u := range cmp.Or(r.Check, &play.Checked{}).Unchecked {
		lines = append(lines, "Not checked: "+u.String()+".")
	}
	return lines
}

// checkConclusion is the [Conclusion] of a drill with a subject.
func checkConclusion(r play.Run) string {
	var kinds []string
	var sent, normal, diverted int64
	for _, f := range r.Findings {
		words := map[check.Kind]string{check.Stalled: "stalled", check.CrashLoop: "got into a crash loop"}[f.Kind]
		if words = cmp.Or(words, string(f.Kind)+" records"); f.Fails && !slices.Contains(kinds, words) {
			kinds = append(kinds, words)
		}
	}
	for _, c := range r.Cases {
		if c.Records == nil {
			continue
		}
		sent, diverted = sent+c.Records.Sent, diverted+c.Records.Diverted
		if n := c.Records.Duplicated; n != nil && !slices.ContainsFunc(FindingsOf(r, c), func(f check.Finding) bool { return f.Kind == check.Duplicated }) {
			normal += *n
		}
	}
	var parts []string
	switch name := r.Check.Program; {
	case len(kinds) > 0:
		parts = append(parts, name+" "+human.And(kinds)+".")
	case r.Verdict == "":
		return "The check has not ended."
	case r.Check.IsOrderInDoubt:
		parts = append(parts, "Cannot tell whether faults make "+name+" reorder records: "+r.Check.Untested+".")
	case r.Verdict != measure.Held && r.Problem == "":
		parts = append(parts, "Cannot tell whether "+name+" loses records: "+cmp.Or(r.Check.Untested, "not enough could be tested")+".")
	case r.Verdict != measure.Held:
	case slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return f.Kind == check.Lost }):
		parts = append(parts, name+" lost no more records than the drill allows.")
	default:
		parts = append(parts, fmt.Sprintf("%s lost none of %s records.", name, human.Count(sent)))
	}
	if r.Problem != "" {
		parts = append(parts, human.Sentence(r.Problem))
	}
	if normal > 0 {
		parts = append(parts, fmt.Sprintf("Duplicates after a crash are normal without transactions: %s here.", human.Count(normal)))
	}
	parts = append(parts, describeRecoveries(r)...)
	if diverted > 0 {
		parts = append(parts, human.Plural(int(diverted), "record")+" went to another topic than usual.")
	}
	if len(r.Check.WeakAcks) > 0 {
		parts = append(parts, "It writes "+human.And(r.Check.WeakAcks)+", so the death of a broker can lose records: use acks=all.")
	}
	if r.Check.Followed != "" {
		parts = append(parts, r.Check.Limits())
	}
	return strings.Join(parts, " ")
}

// describeRecoveries returns a sentence on the cases that held although the program exited, if there are any.
func describeRecoveries(r play.Run) []string {
	var names []string
	for _, c := range r.Cases {
		hasRecovered := c.Outcome == measure.Held && c.Records != nil && c.Records.Exits > 0
		if hasRecovered && !slices.Contains(names, c.Name) {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{"It exited in " + human.And(names) + ", and recovered after a restart."}
}

// defect is the first of the findings with one kind and cause.
type defect struct {
	check.Finding
	Label   string
	Details []string
	Also    []string // the summaries of the others
}

// defectsOf returns the defects of a run, those that break a case first.
func defectsOf(r play.Run) (all []defect) {
	for _, f := range r.Findings {
		if i := slices.IndexFunc(all, func(d defect) bool { return d.Label == Label(f) && d.Cause == f.Cause }); i >= 0 {
			all[i].Also = append(all[i].Also, fmt.Sprintf("%s (%s)", f.Summary, f.Case))
		} else {
			all = append(all, defect{Finding: f, Label: Label(f), Details: Details(f)})
		}
	}
	slices.SortStableFunc(all, func(a, b defect) int { return cmp.Compare(a.Label, b.Label) }) // capitals come first
	return all
}
