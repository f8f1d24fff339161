package statement

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"kdrill/admin"
	"kdrill/internal/human"
)

// Long returns the statement in full.
func (s Statement) Long() string {
	e := catalogue[s.Condition]
	if s.Duration.IsOpen {
		return s.fill(cmp.Or(e.lasting, e.long))
	}
	return s.fill(e.long)
}

// Short returns the statement for a narrow place. It keeps its figures.
func (s Statement) Short() string {
	e := catalogue[s.Condition]
	s = s.withoutTotal()
	switch {
	case s.Duration.IsOpen && e.shortLasting != "":
		return s.fill(e.shortLasting)
	case e.short != "":
		return s.fill(e.short)
	}
	return s.Long()
}

// Label returns the condition alone, for a cell or a legend. It is empty if the condition deserves none.
func (s Statement) Label() string { return s.fill(catalogue[s.Condition].label) }

// Reason returns the rest of a sentence that begins with [Statement.Long], or "".
func (s Statement) Reason() string { return s.fill(catalogue[s.Condition].reason) }

// released returns [Statement.Long] in the words that scripts search.
func (s Statement) released() string {
	e := catalogue[s.Condition]
	s.Duration.Shortest = 0
	switch {
	case s.Duration.IsOpen && e.releasedLasting != "":
		return s.fill(e.releasedLasting)
	case e.released != "":
		return s.fill(e.released)
	}
	return s.Long()
}

// Sentence returns [Statement.Long] as a sentence. A name or a setting at its beginning keeps its spelling.
func (s Statement) Sentence() string {
	text := s.Long()
	placeholder, _, _ := strings.Cut(catalogue[s.Condition].long, " ")
	word, _, _ := strings.Cut(text, " ")
	isName := placeholder == "{name}" || placeholder == "{subject}" && s.Subject.Name != ""
	switch {
	case s.Condition == TryApacheTiming, s.Condition == TryClientDefaults: // they end with a command
		return text
	case isName, word == "kdrill", strings.ContainsAny(word, "-."): // such as broker-2, or a setting
		return text + "."
	}
	return human.Sentence(text)
}

// Sentences returns the statement with its reason, for a report. It is empty if the statement is zero.
func (s Statement) Sentences() string {
	if s.IsZero() {
		return ""
	}
	return strings.TrimSpace(s.Sentence() + " " + s.Reason())
}

// Clause returns [Statement.Long] for the middle of a sentence.
func (s Statement) Clause() string {
	text, template := s.Long(), catalogue[s.Condition].long
	if template == "" || template[0] == '{' && !strings.HasPrefix(template, "{State}") {
		return text
	}
	return strings.ToLower(text[:1]) + text[1:]
}

// Forms returns the different forms from [Statement.Long] to [Statement.Short].
func (s Statement) Forms() []string {
	return slices.Compact([]string{s.Long(), s.withoutTotal().Long(), s.Short()})
}

func (s Statement) withoutTotal() Statement {
	if s.Subject.Total > 1 {
		s.Subject.Total = 0
	}
	return s
}

// Label returns the label of a condition that needs no further facts.
func (c Condition) Label() string { return Statement{Condition: c}.Label() }

// fill replaces the placeholders of a text in the catalogue. Names in the result are not searched for further ones.
func (s Statement) fill(text string) string {
	var b strings.Builder
	for {
		before, rest, isFound := strings.Cut(text, "{")
		b.WriteString(before)
		if !isFound {
			return b.String()
		}

		var placeholder string
		placeholder, text, _ = strings.Cut(rest, "}")
		b.WriteString(s.valueOf(placeholder))
	}
}

func (s Statement) valueOf(placeholder string) string {
	ofOne, ofSeveral, isChoice := strings.Cut(placeholder, "|")
	switch {
	case !isChoice:
		return placeholders[placeholder](s)
	case s.Subject.Count == 1:
		return ofOne
	}
	return ofSeveral
}

// placeholders has the values that a text of the catalogue can name. {is|are} chooses by the number of the subject.
var placeholders = map[string]func(Statement) string{
	"subject": func(s Statement) string { return s.Subject.words() },
	"name":    func(s Statement) string { return s.Subject.Name },
	"n":       func(s Statement) string { return human.Count(int64(s.Subject.Count)) },
	"partitions": func(s Statement) string {
		if s.Subject.Count == 0 {
			return "its partitions"
		}
		return human.Counted(s.Subject.Count, "partition")
	},

	"for":     func(s Statement) string { return s.Duration.String() },
	"time":    func(s Statement) string { return human.Seconds(s.Duration.Length) },
	"timeout": func(s Statement) string { return s.Duration.besideDefault() },
	"own":     func(s Statement) string { return human.Seconds(s.Duration.Own) },

	"state":     func(s Statement) string { return s.Cause.State.Label() },
	"State":     func(s Statement) string { return human.Capital(s.Cause.State.Label()) },
	"are state": func(s Statement) string { return Predicate(s.Cause.State, s.Subject.Count) },
	"cause":     func(s Statement) string { return s.Cause.Name },
	"why":       func(s Statement) string { return s.Cause.Why },

	"loss":       func(s Statement) string { return s.Loss.String() },
	"loss where": Statement.lossWhere,

	"in sync": func(s Statement) string { return human.Count(int64(s.Replicas.InSync)) },
	"all":     func(s Statement) string { return human.Count(int64(s.Replicas.All)) },
	"out":     func(s Statement) string { return human.Count(int64(s.Replicas.All - s.Replicas.InSync)) },
	"spare": func(s Statement) string {
		if s.Replicas.InSync > s.Replicas.Needed {
			return ""
		}
		return " and none to spare"
	},
}

// Predicate returns the words for a state that follow a number of partitions.
func Predicate(state admin.Condition, partitions int) string {
	if state == admin.TooFewInSync { // findings and predictions name its effect instead
		return state.Label()
	}
	return state.Words(partitions)
}

func (s Statement) lossWhere() string {
	if s.Subject.Name == "" {
		return s.Loss.String()
	}
	return s.Loss.In(s.Subject.Name)
}

func (s Subject) words() string {
	switch {
	case s.IsRepeated && s.Count == 1:
		return "it"
	case s.IsRepeated:
		return "they"
	case s.Name != "":
		return s.Name
	case s.AreInternal:
		return human.Counted(s.Count, "internal partition")
	case s.Total == 0:
		return human.Counted(s.Count, "partition")
	case s.Total == 1:
		return "the only partition"
	case s.Count == s.Total:
		return "all " + human.Counted(s.Total, "partition")
	}
	return human.Count(int64(s.Count)) + " of " + human.Counted(s.Total, "partition")
}

// String returns a phrase such as "for at least 2.0 s".
func (d Duration) String() string {
	switch d.Bound {
	case AtLeast:
		return "for at least " + human.Seconds(d.Length)
	case AtMost:
		if d.Shortest > 0 {
			return "for " + human.Seconds(d.Shortest) + " to " + human.Seconds(d.Length)
		}
		return "for at most " + human.Seconds(d.Length)
	case Unknown:
		return "for an unknown time"
	}
	return "for " + human.Seconds(d.Length)
}

// besideDefault returns a timeout with Apache's default, such as "2 s; Apache's default is 18 s".
func (d Duration) besideDefault() string {
	seconds := func(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) + " s" }
	if d.Length == d.Default {
		return seconds(d.Length) + ", Apache's default"
	}
	return seconds(d.Length) + "; Apache's default is " + seconds(d.Default)
}
