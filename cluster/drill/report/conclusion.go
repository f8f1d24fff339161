package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"kdrill/cluster/drill/play"
	"kdrill/cluster/drill/script"
	"kdrill/cluster/fault/impact"
	"kdrill/cluster/measure"
	"kdrill/internal/human"
	"kdrill/internal/plain"
)

// Opening returns the answers of a run with one case, and otherwise "".
func Opening(r play.Run) string {
	if len(r.Cases) != 1 {
		return ""
	}
	return strings.Join(storedAnswers(r.Cases[0]), " ")
}

// Answers returns the headline of each fault of a case as a sentence. Older runs have only the words of their answers.
func Answers(c play.Case) (sentences []string) {
	if c.Failure.IsZero() {
		return storedAnswers(c)
	}
	for _, i := range play.ImpactsOn(c.Failure) {
		sentences = append(sentences, i.Headline()+".")
	}
	return sentences
}

func storedAnswers(c play.Case) (sentences []string) {
	for _, a := range c.Answers {
		sentences = append(sentences, a.String()+".")
	}
	return sentences
}

// AnswerLines returns the answers of a drill's first round, each between the name of its case and its reasons.
func AnswerLines(r play.Run) (lines []string) {
	for _, c := range r.Cases {
		if c.Round > 1 {
			continue
		}
		impacts := play.ImpactsOn(c.Failure)
		for n, answer := range Answers(c) {
			if n < len(impacts) {
				answer = strings.Join(append([]string{answer}, impacts[n].Why()...), " ")
			}
			lines = append(lines, plain.Text(c.Name+": "+answer))
		}
	}
	return lines
}

// Conclusion says in plain words what a run has shown: whether the promises were kept, and the worst effects on clients.
func Conclusion(r play.Run) string {
	if r.Check != nil {
		return checkConclusion(r)
	}
	text := judgeLimits(r)
	switch effects := Effects(r.Cases); {
	case effects == "":
	case len(r.Cases) > 1:
		text += " Over all cases, " + effects + "."
	default:
		text += " " + human.Capital(effects) + "."
	}
	return uncovered(r.Cases) + text + unexamined(r.Cases) + unmeasuredLosses(r.Cases) + notPlayed(r)
}

// judgeLimits returns a sentence on whether the promises were kept.
func judgeLimits(r play.Run) string {
	var broken []string
	unclear := 0
	for _, c := range r.Cases {
		switch {
		case c.Outcome == measure.Broken && !slices.Contains(broken, c.Name):
			broken = append(broken, c.Name)
		case c.Outcome == measure.Inconclusive:
			unclear++
		}
	}
	text, open := "All promises were kept.", unexamined(r.Cases)
	switch {
	case len(broken) > 0:
		text = "Promises were broken in " + human.Plural(len(broken), "case") + ": " + play.ListSome(broken) + "."
	case r.Verdict == "":
		text = "The drill has not ended."
	case unclear > 0 || r.Verdict != measure.Held:
		text = "No broken promise was found, but not everything could be checked."
	case !slices.ContainsFunc(r.Cases, func(c play.Case) bool { return len(c.Promised) > 0 || c.Measured == nil || len(c.Evidence) == 0 }):
		text = "No client failed, and no limit was checked."
	case hasOnlySteps(r):
		text = "All steps succeeded, and no limit was checked."
	case hasHarm(r.Cases):
		text = "No limit was exceeded."
	case open != "":
		text = "No checked limit was exceeded."
	}
	return text
}

// unmeasuredLosses returns a sentence on the cases without a writer. [unexamined] has one for those with a program of the user.
func unmeasuredLosses(cases []play.Case) string {
	var names []string
	losses := " Losses"
	for _, c := range cases {
		hasProgram := c.Measured != nil && len(c.UserPrograms()) > 0
		if !slices.Contains(c.Unexamined, script.Lost) || hasProgram {
			continue
		}
		if slices.ContainsFunc(play.ImpactsOn(c.Failure), func(i impact.Impact) bool { return !i.Loss.IsZero() }) {
			losses = " Further losses" // than those that the report shows
		}
		if !slices.Contains(names, c.Name) {
			names = append(names, c.Name)
		}
	}
	switch {
	case len(names) == 0:
		return ""
	case slices.ContainsFunc(cases, func(c play.Case) bool { _, isCounted := c.Cost(script.Lost); return isCounted }):
		return losses + " were not measured in " + play.ListSome(names) + ": that needs a writer."
	}
	return losses + " were not measured: that needs a writer."
}

// unexamined returns a sentence on what cannot be seen from outside of the user's programs. It is empty if there are none.
func unexamined(cases []play.Case) string {
	var programs []string
	more := ""
	for _, c := range cases {
		if c.Measured != nil {
			programs = append(programs, c.UserPrograms()...)
		}
		if slices.Contains(c.Unexamined, script.ClusterStall) {
			more = ", and the limit for " + script.ClusterStall.Name()
		}
	}
	if len(programs) == 0 {
		return ""
	}
	slices.Sort(programs)
	return " Not examined: whether " + human.And(slices.Compact(programs)) + " lost, duplicated or reordered records" + more + "."
}

// EffectsOf describes the worst effects of a case of a run, like [Effects].
func EffectsOf(r play.Run, name string) string {
	return human.Capital(cmp.Or(Effects(roundsOf(&r, name)), "unknown"))
}

// Effects describes the worst effects of some cases on clients: writers waited up to 3.0 s, and nothing was lost. It is empty if nothing
// was measured.
func Effects(cases []play.Case) string {
	parts := slices.Concat(describeLongestWaits(cases), describeDamage(cases), []string{partitionEffects(cases)})
	parts = slices.DeleteFunc(parts, func(text string) bool { return text == "" })
	if last := len(parts) - 1; last > 0 {
		return strings.Join(parts[:last], ", ") + ", and " + parts[last]
	}
	return strings.Join(parts, "")
}

func worstOf(cases []play.Case, measures ...script.Measure) (most int64, isKnown bool) {
	for _, m := range measures {
		for i := range cases {
			if cost, ok := cases[i].Cost(m); ok {
				most, isKnown = max(most, cost), true
			}
		}
	}
	return most, isKnown
}

// describeLongestWaits names the clients, so that a wait does not look like the outage of a partition, which is shorter.
func describeLongestWaits(cases []play.Case) (parts []string) {
	write, hasWritten := worstOf(cases, script.ClusterStall, script.ClientStall)
	read, hasRead := worstOf(cases, script.ReadStall)
	switch {
	case write > 0 && read > 0:
		return []string{"writers waited up to " + millis(write) + ", readers up to " + millis(read)}
	case write > 0:
		parts = append(parts, "writers waited up to "+millis(write))
	case read > 0:
		parts = append(parts, "readers waited up to "+millis(read))
	case hasWritten && hasRead:
		return []string{"no writer or reader waited"}
	}

	if hasWritten && write == 0 {
		parts = append(parts, "no writer waited")
	}
	if hasRead && read == 0 {
		parts = append(parts, "no reader waited")
	}
	return parts
}

func describeDamage(cases []play.Case) (parts []string) {
	lostIn, truncatedIn := lossesOfOthers(cases)
	switch lost, isKnown := worstOf(cases, script.Lost); {
	case isKnown && len(lostIn) > 0:
		parts = []string{"records of other writers were lost in " + play.ListSome(lostIn)}
	case !isKnown || lost > 0:
	case len(truncatedIn) > 0 || unexamined(cases) != "":
		parts = []string{"kdrill's writers lost nothing"}
	default:
		parts = []string{"nothing was lost"}
	}

	what := []string{"lost", "written twice", "out of order", "delivered again"}
	for i, m := range []script.Measure{script.Lost, script.Duplicated, script.Reordered, script.Redelivered} {
		if n, _ := worstOf(cases, m); n == 1 {
			parts = append(parts, "1 record was "+what[i])
		} else if n > 1 {
			parts = append(parts, human.Count(n)+" records were "+what[i])
		}
	}
	return parts
}

// lossesOfOthers returns the partitions without a writer of kdrill that have lost committed records, and those that have lost other
// records. These were acknowledged only with acks=1, which Kafka never uses for its own topics.
func lossesOfOthers(cases []play.Case) (lostIn, truncatedIn []string) {
	for i := range cases {
		for partition, loss := range cases[i].UncountedLosses() {
			if loss.IsCommitted {
				lostIn = append(lostIn, partition)
			} else if !strings.HasPrefix(partition, "__") {
				truncatedIn = append(truncatedIn, partition)
			}
		}
	}
	slices.Sort(lostIn)
	return slices.Compact(lostIn), truncatedIn
}

func millis(n int64) string { return human.Seconds(time.Duration(n) * time.Millisecond) }

// Kept is a promise beside the figure that was measured.
type Kept struct {
	What, Promised, Measured string
	Outcome                  measure.Outcome
}

// Promises returns the promises of a case, with the figures of all its rounds.
func Promises(r play.Run, name string) (all []Kept) {
	rounds := roundsOf(&r, name)
	for _, p := range rounds[0].Promised {
		k := Kept{What: p.What.Name(), Promised: "at most " + p.What.Words(p.Most), Measured: spread(rounds, p.What), Outcome: measure.Held}
		if p.Most == 0 {
			k.Promised = "none"
		}
		if k.Measured == unknown {
			k.Outcome = measure.Inconclusive
		}
		for i := range rounds {
			if cost, known := rounds[i].Cost(p.What); known && cost > p.Most {
				k.Outcome = measure.Broken
			}
		}
		all = append(all, k)
	}
	for _, m := range rounds[0].Unexamined {
		all = append(all, Kept{What: m.Name(), Promised: "for kdrill's writers only", Measured: "not examined"})
	}
	return all
}

// Evidence lists what a case has observed, empty if it has saved no evidence. Its doubts have the rest.
func Evidence(c play.Case) string {
	var seen []string
	for _, o := range cmp.Or(c.Measured, &play.Measured{}).Evidence {
		if o.Missing == "" {
			seen = append(seen, script.WithNames(o.What))
		}
	}
	if len(seen) == 0 {
		return ""
	}
	return "Observed: " + strings.Join(seen, "; ") + "."
}

func (k Kept) String() string {
	return fmt.Sprintf("%s: %s, promised %s", k.What, k.Measured, k.Promised)
}
