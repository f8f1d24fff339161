package check

import (
	"cmp"
	"fmt"
	"slices"

	"kdrill/cluster/drill/script"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
)

// NotTested is the outcome of a case whose moment never came. The other cases decide the verdict of the run.
const NotTested measure.Outcome = "not tested"

// Verdict is what follows from a history.
type Verdict struct {
	Outcome  measure.Outcome
	Why      string        // it is inconclusive, if no case shows that
	Profile  Profile       // with what was not checked
	Cases    []CaseVerdict // one for each case of the history, and of its further stages
	Findings []Finding
}

// CaseVerdict is the outcome of a case. It has no result if the case was interrupted.
type CaseVerdict struct {
	Outcome measure.Outcome
	Why     []string
	Result  *Result
	Limits  []Limit // that were applied
}

// Judge returns the verdict for a history, which may be unfinished. It reads nothing else, and does not change the history.
func Judge(h *History) Verdict {
	v := Verdict{Profile: profileOf(h), Findings: []Finding{}}
	var phases []*evidence
	var infos []CaseInfo
	for _, stage := range h.withStages() {
		own := gatherEvidence(stage)
		v.addCases(stage, own)
		infos = append(infos, stage.Cases...)
		if len(stage.Cases) > 0 {
			phases = append(phases, own...)
		}
	}
	v.Profile.Unchecked = listUnchecked(h, phases)
	v.Outcome, v.Why = judgeRun(&h.Run, infos, v.Cases)
	covered := coverageOf(h)
	switch doubt, reordered := covered.partialOutput(), covered.reorderedOutputs(); {
	case v.Outcome != measure.Held:
	case doubt != "":
		v.Outcome, v.Why = measure.Inconclusive, doubt
	case len(reordered) > 0:
		const text = "records with the same key change their order in %s even without a fault; to accept that, add --any-order"
		v.Outcome, v.Why = measure.Inconclusive, fmt.Sprintf(text, human.And(reordered))
		v.Profile.IsOrderInDoubt = true
	}
	return v
}

// addCases judges the cases of one stage.
func (v *Verdict) addCases(h *History, phases []*evidence) {
	for i, info := range h.Cases {
		if info.Ended.IsZero() {
			v.Cases = append(v.Cases, CaseVerdict{Outcome: measure.Inconclusive})
			continue
		}
		passes := slices.DeleteFunc(slices.Clone(phases), func(e *evidence) bool { return e.owner != i+1 })
		judged, findings := judgeCase(info, &h.Profile, countRecords(passes))
		v.Cases = append(v.Cases, judged)
		v.Findings = append(v.Findings, findings...)
	}
}

// profileOf adds to the profile what only the whole history shows.
func profileOf(h *History) Profile {
	p := h.Profile
	hadOutage := slices.ContainsFunc(h.Phases, func(phase *Phase) bool { return phase.has(commandStarted) })
	hasStore := p.Followed != "" && len(p.Outputs) == 0 && !p.Prints
	p.NoOutage = hasStore && !hadOutage
	for _, topic := range p.Outputs {
		if w, wrote := h.Writers[topic]; wrote && w.Acks != allAcks {
			p.WeakAcks = append(slices.Clip(p.WeakAcks), fmt.Sprintf("%s with acks=%d", topic, w.Acks))
		}
	}
	for _, stage := range h.Stages {
		if len(stage.Cases) > 0 {
			p.Stages = append(slices.Clip(p.Stages), profileOf(stage))
		}
	}
	return p
}

// countRecords applies the rules to each pass of a case, and adds up the results.
func countRecords(passes []*evidence) *Result {
	total := &Result{Lost: new(int64), Duplicated: new(int64), Reordered: new(int64)}
	for _, e := range passes {
		r := e.applyRules()
		if e.Case == 0 { // it can only add to the figures of its case
			r.Lost = cmp.Or(r.Lost, new(int64))
			r.Reordered = new(int64)
			r.Crashed = false
		}
		total.Exits += r.Exits
		total.Sent += r.Sent
		total.Diverted += r.Diverted
		total.Pending += r.Pending
		total.Lost = addKnown(total.Lost, r.Lost)
		total.Duplicated = addKnown(total.Duplicated, r.Duplicated)
		total.Reordered = addKnown(total.Reordered, r.Reordered)
		total.Crashed = total.Crashed || r.Crashed
		total.NotTested = cmp.Or(total.NotTested, r.NotTested)
		total.Doubt = cmp.Or(total.Doubt, r.Doubt)
		total.Findings = append(total.Findings, r.Findings...)
	}
	return total
}

// addKnown returns a sum, which is unknown if one of its parts is.
func addKnown(a, b *int64) *int64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}

// judgeCase compares the result of a case with its limits, and returns the findings to report.
func judgeCase(info CaseInfo, program *Profile, result *Result) (v CaseVerdict, findings []Finding) {
	v = CaseVerdict{Outcome: measure.Held, Result: result, Limits: limitsFor(info, program)}
	for _, f := range result.Findings {
		f.Case = info.Name
		f.Round = info.Round
		f.Again = info.Again
		f.Fails = breaksLimits(f.Kind, result, v.Limits)
		if f.Fails {
			v.Outcome = measure.Broken
			v.Why = append(v.Why, string(f.Kind)+": "+f.Summary)
		}
		isNormal := f.Kind == Duplicated && f.afterCrash && !f.Fails
		if !isNormal {
			findings = append(findings, f)
		}
	}
	switch doubts := doubtsAbout(result, program, v.Limits); {
	case v.Outcome == measure.Broken:
	case len(doubts) > 0:
		v.Outcome = measure.Inconclusive
		v.Why = doubts
	case result.NotTested != "":
		v.Outcome = NotTested
		v.Why = []string{result.NotTested}
	}
	return v, findings
}

func limitsFor(info CaseInfo, program *Profile) []Limit {
	limits := slices.DeleteFunc(slices.Clone(info.Limits), func(l Limit) bool {
		return l.What == script.Reordered && program.NoOrder != "" // the run reports it as not checked
	})
	limitsDuplicates := slices.ContainsFunc(limits, func(l Limit) bool { return l.What == script.Duplicated })
	if program.promisesExactlyOnce() && !limitsDuplicates {
		limits = append(limits, Limit{What: script.Duplicated})
	}
	return limits
}

// breaksLimits reports whether the findings of a kind fail their case.
func breaksLimits(kind Kind, result *Result, limits []Limit) bool {
	if kind == Stalled || kind == CrashLoop {
		return true
	}
	var records int64
	for _, f := range result.Findings {
		if f.Kind == kind {
			records += f.Records
		}
	}
	return slices.ContainsFunc(limits, func(l Limit) bool { return string(l.What) == string(kind) && records > l.Most })
}

// doubtsAbout returns the reasons why a limit could not be checked.
func doubtsAbout(result *Result, program *Profile, limits []Limit) (doubts []string) {
	if result.Doubt != "" {
		return []string{result.Doubt}
	}
	for _, l := range limits {
		switch {
		case l.What == script.Duplicated && program.NoDuplicates != "":
			doubts = append(doubts, "duplicates cannot be counted, because "+program.NoDuplicates)
		case !slices.Contains([]script.Measure{script.Lost, script.Duplicated, script.Reordered}, l.What):
			doubts = append(doubts, fmt.Sprintf("%s is not measured for a program with a sample: remove this limit", l.What))
		}
	}
	return doubts
}

// judgeRun returns the outcome of all cases. A broken case is the most important, then an inconclusive one.
func judgeRun(run *RunInfo, infos []CaseInfo, cases []CaseVerdict) (_ measure.Outcome, why string) {
	count := map[measure.Outcome]int{}
	var killPlanned, killTested bool
	for i, c := range cases {
		count[c.Outcome]++
		killPlanned = killPlanned || infos[i].PlansKill
		killTested = killTested || infos[i].PlansKill && c.Outcome != NotTested
	}
	endedEarly := len(cases) < run.Planned || run.Problem != ""
	switch {
	case count[measure.Broken] > 0:
		return measure.Broken, ""
	case endedEarly, count[measure.Inconclusive] > 0, count[measure.Held] == 0:
		return measure.Inconclusive, ""
	case killPlanned && !killTested:
		return measure.Inconclusive, "no crash could be tested"
	}
	return measure.Held, ""
}
