package recovery

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/admin/apps/waits"
	"kdrill/admin/statement"
	"kdrill/cluster"
	"kdrill/cluster/fault"
	"kdrill/internal/human"
)

// A result has three sizes. The line and the paragraph are here, and package history builds the report. What is ordinary, absent or not
// measured appears only in the report.

// Impact returns the greatest harm of a fault, with its reasons unless they are those of every failover.
func (f *Fault) Impact() statement.Answer {
	switch commit := f.longestPause(); {
	case f.Answer.IsOfLoss(), f.Answer.Main.IsOfClient(), f.Answer.Main.Condition == statement.StoodStill, f.Group != "":
	case f.Wait.Duration.Length > 2*f.Answer.LongestOutage()+notableWait:
		return statement.Only(f.Wait)
	case !f.HasOutage && f.Answer.Main.IsCalm() && commit.Duration.Length > notableWait &&
		(commit.Duration.IsOpen || f.Groups[0].Moved > notableWait): // the next commit is late by the group's own interval, too
		return statement.Only(commit)
	}

	if f.isOrdinaryFailover() {
		return statement.Only(f.Answer.Main)
	}
	return statement.Answer{Main: f.Answer.Main, Reasons: f.Answer.Reasons}
}

// Line returns the fault with its impact: "broker-2 killed: writes stopped for 1.5 s on all 6 partitions".
func (f *Fault) Line() string { return f.Names[0] + ": " + f.Impact().Words() }

func (f *Fault) has(conditions ...statement.Condition) bool {
	return slices.ContainsFunc(f.Answer.All(), func(s statement.Statement) bool { return slices.Contains(conditions, s.Condition) })
}

// isOrdinaryFailover reports whether partitions only had to wait until the cluster noticed the fault.
func (f *Fault) isOrdinaryFailover() bool {
	isOrdinary := f.has(statement.LostLeader, statement.AwaitedLeader, statement.AwaitedOwnLeader) ||
		f.has(statement.AwaitedFollower) && f.Timeout.Condition == statement.SessionTimeout
	return isOrdinary && !f.has(statement.Prolonged)
}

// longestPause returns the statement about the first of the groups, or zero if it was idle.
func (f *Fault) longestPause() statement.Statement {
	if len(f.Groups) == 0 {
		return statement.Statement{}
	}
	return f.Groups[0].Pause()
}

// MaxWords limits a paragraph.
const MaxWords = 70

// Place is where and when something happened.
type Place struct {
	Cluster string
	Setup   *admin.Setup // may be nil
	At      time.Time    // in the reader's zone
}

func (p Place) String() string {
	when := p.At.Format("2 January 2006, 15:04 MST.")
	switch {
	case p.Setup == nil || p.Setup.Engine == "":
		return "Cluster " + p.Cluster + ", " + when
	case p.Setup.Engine == cluster.Embedded:
		return "Local cluster " + p.Cluster + ", kdrill's own brokers, " + when
	}
	return "Local cluster " + p.Cluster + ", engine " + p.Setup.Engine + ", " + when
}

// A sentence gets the room of a paragraph by its rank, the lowest first.
type sentence struct {
	text string
	rank int
}

const (
	rankOfLine = iota
	rankOfLoss
	rankOfCause
	rankOfCost
	rankOfRest
)

// Paragraph says what happened, why, and what it cost, in at most [MaxWords] words. The faults overlap, the oldest first. It ends with
// some sentences, such as the state of the cluster, and with a line for the place.
func Paragraph(faults []Fault, place Place, ending ...string) string {
	const maxFaults = 3
	var all []sentence
	if earlier := len(faults) - maxFaults; earlier > 0 {
		faults = faults[earlier:]
		all = append(all, sentence{"After " + human.Plural(earlier, "earlier fault") + ":", rankOfLine})
	}
	for i := range faults {
		for _, s := range faults[i].sentences() {
			if i > 0 && s.rank == rankOfLine {
				s.text = "Then " + s.text
			}
			if !slices.Contains(all, s) { // faults share their timeout
				all = append(all, s)
			}
		}
	}
	for i, text := range ending {
		all = append(all, sentence{text, min(rankOfCause+i, rankOfRest)})
	}

	place.Cluster = firstWords(place.Cluster, MaxWords/4)
	return fitSentences(all, MaxWords-countWords(place.String())) + "\n" + place.String()
}

// fitSentences joins the most important sentences that fit, in their order.
func fitSentences(all []sentence, words int) string {
	texts, free := make([]string, len(all)), words
	for rank := range rankOfRest + 1 {
		for i, s := range slices.Backward(all) { // the latest fault matters most
			if n := countWords(s.text); s.rank == rank && n <= free {
				texts[i], free = s.text, free-n
			}
		}
	}
	if free == words && len(all) > 0 { // a stored answer can have any length
		return firstWords(all[0].text, words)
	}
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}

func countWords(text string) int { return len(strings.Fields(text)) }

func firstWords(text string, n int) string {
	if words := strings.Fields(text); len(words) > n {
		return strings.Join(words[:n], " ") + "..."
	}
	return text
}

// sentences returns all that a paragraph could say about a fault.
func (f *Fault) sentences() []sentence {
	const maxName = 12 // words; the note of a mark may be long
	name := f.Names[max(slices.IndexFunc(f.Names, func(name string) bool { return countWords(name) <= maxName }), 0)]
	impact := f.Impact()
	all := []sentence{{name + ": " + f.qualified(impact) + ".", rankOfLine}}
	add := func(rank int, s statement.Statement) {
		if !s.IsZero() && s != impact.Main {
			all = append(all, sentence{s.Sentence(), rank})
		}
	}

	add(rankOfCause, f.Exit)
	add(rankOfCause, f.OtherCause)
	if impact.Main.Condition == statement.CouldNotWriteTo {
		add(rankOfCause, said(statement.NeighboursCanWait))
	} else if impact.Main.IsOfClient() && !f.has(statement.NoOutageSeen) { // a slow follower makes clients wait for other brokers
		add(rankOfCause, f.WhyWaited)
	}
	all = append(all, f.furtherFacts(impact)...)
	if f.Wait.Duration.Length > f.Answer.LongestOutage()*5/4+notableWait && !impact.Main.IsOfClient() && f.Group == "" {
		add(rankOfCost, f.Wait)
	}
	if f.Wait.IsZero() {
		add(rankOfCost, f.Hang)
	}
	add(rankOfCost, f.longestPause())
	add(rankOfCause, f.Hindrance)
	add(rankOfCost, f.Outcome)
	if f.dependsOnTimeout() {
		add(rankOfCause, f.Timeout)
	}
	return all
}

// qualified words an impact, and says for which writers an outage holds.
func (f *Fault) qualified(impact statement.Answer) string {
	text := impact.Main.Long()
	if impact.Main.Condition == statement.NoWrites {
		text += " (acks=all)"
	}
	if len(impact.Reasons) == 0 && impact.Main == f.Answer.Main && f.Timeout.IsZero() { // nothing else would say why
		impact.Reasons = f.Answer.Reasons
	}
	if len(impact.Reasons) > 0 {
		text += "; " + impact.Reason()
	}
	return text
}

// furtherFacts returns the statements of the answer that its impact lacks.
func (f *Fault) furtherFacts(impact statement.Answer) (all []sentence) {
	rest := f.Answer.Notes
	if impact.Main != f.Answer.Main {
		rest = f.Answer.All()
	}

	isLedByWait := impact.Main.IsOfClient() || impact.Main.Condition == statement.StoodStill
	for _, s := range rest {
		rank := rankOfCost
		switch s.Condition {
		case statement.LostLeader, statement.AwaitedOwnLeader, statement.AwaitedFollower, statement.AwaitedLeader:
			if !f.PausesFollower {
				continue
			}
		case statement.InternalFailed:
			rank = rankOfRest
		case statement.Lost, statement.Truncated, statement.UncleanLossUnknown:
			rank = rankOfLoss
		case statement.NoWrites:
			if isLedByWait && !f.has(statement.Prolonged) {
				s.Condition = statement.OwnOutage
			}
		}
		all = append(all, sentence{s.Sentence(), rank})
	}
	return all
}

// dependsOnTimeout is false if partitions had to wait for a node, so that no timeout could end their outage.
func (f *Fault) dependsOnTimeout() bool {
	return !f.has(statement.InState, statement.SomeInState, statement.SomeOffline)
}

// longestWait returns the longest wait of a client, and its main cause.
func (r *Record) longestWait() (wait, why statement.Statement) {
	if len(r.Waits) == 0 {
		return wait, why
	}

	longest := slices.MaxFunc(r.Waits, func(v, w waits.Wait) int { return cmp.Compare(v.Seconds, w.Seconds) })
	if main := longest.Main(); main.Cause != "" {
		why = because(statement.WaitedBecause, main.Why)
	}
	return describeWait(longest), why
}

// otherCause names the further brokers without which the partitions would have had enough replicas.
func (r *Record) otherCause() statement.Statement {
	var others []string
	if r.Answer.Reason != admin.TooFewInSync && r.Answer.Reason != admin.Leaderless {
		return statement.Statement{}
	}
	for _, span := range r.Outages.In(r.Answer.Reason).OfUsers().Spans {
		others = append(others, slices.DeleteFunc(slices.Clone(span.Causes), func(n string) bool { return slices.Contains(r.Nodes, n) })...)
	}
	slices.Sort(others)
	if others = slices.Compact(others); len(others) == 0 {
		return statement.Statement{}
	}
	return statement.Statement{
		Condition: statement.AlsoMissing,
		Subject:   statement.Subject{Name: human.Some(others, 2), Count: len(others)},
	}
}

// outcome returns what a reader needs about the course of a fault to understand its answer, or zero.
func (r *Record) outcome(f *Fault) statement.Statement {
	awaitedNode := !f.dependsOnTimeout() && !r.Answer.IsOpen() && !f.has(statement.Prolonged)
	switch {
	case r.Abandoned != "", r.Unnoticed, f.Answer.Main.Condition == statement.Unobserved && !r.Open():
		return f.Course
	case r.Late && r.Broker >= 0:
		return said(statement.BeginningUnseen)
	case awaitedNode && r.hasEndedAfter(cmp.Or(r.Resumed, r.Started)):
		return said(statement.EndedByHealing)
	case r.lackedQuorum() && !r.Answer.IsOpen() && !r.withoutQuorum().Duration.IsOpen:
		return said(statement.EndedByQuorum)
	case f.Answer.Main.IsCalm() && r.Broker >= 0 && r.course() == fault.Controlled:
		return said(statement.HandedOver)
	}
	return statement.Statement{}
}

// hasEndedAfter reports whether partitions still failed at a time since the fault, which is 0 if it has not come.
func (r *Record) hasEndedAfter(since time.Duration) bool {
	return since > 0 && len(r.Outages.OfUsers().In(r.Answer.Reason).Since(r.Fault.At.Add(since)).Spans) > 0
}
