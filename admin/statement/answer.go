package statement

import (
	"slices"
	"strings"
	"time"
)

// Answer is the cost of a fault. A short line has only Main.
type Answer struct {
	Main    Statement   // writes stopped for 17.3 s on 12 of 18 partitions
	Reasons []Statement // below min ISR
	Notes   []Statement // writes stopped for 1.9 s on 6 other partitions
}

// Only returns an answer without reasons and notes.
func Only(main Statement) Answer { return Answer{Main: main} }

// LedBy returns the answer with a more important statement at its beginning. The others become notes.
func (a Answer) LedBy(main Statement) Answer {
	return Answer{Main: main, Notes: slices.Concat([]Statement{a.Main}, a.Reasons, a.Notes)}
}

// With returns the answer with a further note.
func (a Answer) With(note Statement) Answer {
	a.Notes = append(slices.Clip(a.Notes), note)
	return a
}

// WithFirst returns the answer with a note before the others, because a narrow pane leaves out the last ones.
func (a Answer) WithFirst(note Statement) Answer {
	a.Notes = slices.Concat([]Statement{note}, a.Notes)
	return a
}

// All returns the statements in their order.
func (a Answer) All() []Statement { return slices.Concat([]Statement{a.Main}, a.Reasons, a.Notes) }

// IsOfLoss reports whether the answer begins with lost records.
func (a Answer) IsOfLoss() bool { return a.Main.Condition == Lost || a.Main.Condition == Truncated }

// LongestOutage returns the longest time without writes that the answer states for its own fault, or 0.
func (a Answer) LongestOutage() (longest time.Duration) {
	for _, s := range a.All() {
		if slices.Contains([]Condition{NoWrites, OnlyStopped, OthersTookNoWrites, HadNoLeader}, s.Condition) {
			longest = max(longest, s.Duration.Length)
		}
	}
	return longest
}

// Troubled returns the number of partitions that the answer does not claim to have worked.
func (a Answer) Troubled() (partitions int) {
	for _, s := range a.All() {
		if slices.Contains([]Condition{NoWrites, OnlyStopped, OthersTookNoWrites, HadCutOffLeader, Unjudged}, s.Condition) {
			partitions += s.Subject.Count
		}
	}
	return partitions
}

// Reason words the reasons, or returns "".
func (a Answer) Reason() string { return strings.Join(clausesOf(a.Reasons, Statement.Long), ", ") }

// clausesOf joins the two reasons of an ordinary failover into one clause.
func clausesOf(all []Statement, word func(Statement) string) (clauses []string) {
	for i, s := range all {
		followsLeaders := i > 0 && (all[i-1].Condition == LostLeader || all[i-1].Condition == AwaitedOwnLeader)
		if s.Condition == AwaitedFollower && followsLeaders {
			clauses[len(clauses)-1] += ", " + s.Short()
			continue
		}
		clauses = append(clauses, word(s))
	}
	return clauses
}

// Words returns all statements for a reader.
func (a Answer) Words() string { return a.join(Statement.Long, "; ") }

// String returns all statements for scripts, which search these words.
func (a Answer) String() string { return a.join(Statement.released, ": ") }

func (a Answer) join(word func(Statement) string, beforeReasons string) string {
	text := word(a.Main)
	if len(a.Reasons) > 0 {
		text += beforeReasons + a.Reason()
	}
	return strings.Join(append([]string{text}, clausesOf(a.Notes, word)...), "; ")
}

// Meaning is what a state means for clients: a verdict, and statements that explain it. Each is a sentence.
type Meaning []Statement

// Verdict returns the first statement, which is zero if there is none.
func (m Meaning) Verdict() Statement {
	if len(m) == 0 {
		return Statement{}
	}
	return m[0]
}

// Explanation words all that follows the verdict.
func (m Meaning) Explanation() string {
	var sentences []string
	for i, s := range m {
		if i > 0 {
			sentences = append(sentences, s.Long())
		}
		if reason := s.Reason(); reason != "" {
			sentences = append(sentences, reason)
		}
	}
	return strings.Join(sentences, " ")
}

func (m Meaning) String() string {
	return strings.TrimSpace(m.Verdict().Long() + " " + m.Explanation())
}
