package records

import (
	"fmt"
	"slices"

	"github.com/itchyny/gojq"

	"kdrill/internal/human"
)

// Filters select the records of a tail. Package filter implements them. They belong to one goroutine at a time.
type Filters interface {
	Len() int
	// Notes returns sentences about filters that the user may mean in another way.
	Notes() []string
	// SeeksOnlyText reports whether the filters are too quick to be worth another goroutine.
	SeeksOnlyText() bool
	// Clone returns filters for another goroutine.
	Clone() Filters
	// Examine returns the verdict for a record. With maySkip, it need not parse a value whose text proves that it cannot match.
	Examine(r *Record, maySkip bool) Verdict
	// Explain returns a sentence about a record that was not examined.
	Explain(r *Record, d Doubt) string
}

// Result is the result of filters for a record.
type Result uint8

const (
	Miss Result = iota
	Match
	NotExamined // a filter could not be applied to all of the record
)

// Verdict is a result with its details.
type Verdict struct {
	Result      Result
	IsUnparsed  bool  // of a miss: the value was skipped, so it is unknown whether it could have been examined
	IsKept      bool  // of a record that was not examined: it is delivered, for example by a search with an inverted filter
	IsOverLimit bool  // a filter has needed too much time or memory, even if another one has decided the result
	Doubt       Doubt // why it was not examined
}

// Passes reports whether the record is delivered.
func (v Verdict) Passes() bool { return v.Result == Match || v.IsKept }

// Doubt is the reason why a record was not examined. A tail reports one example of each kind.
type Doubt struct {
	Kind   int
	Filter int // its index
	Detail string

	IsUnread bool // the filter has not seen all of its content, for example without its schema
}

// Expr computes a value from a record. Package filter implements it with jq.
type Expr interface {
	fmt.Stringer
	// First returns the first result. ok is false if there is none.
	First(r *Record) (value any, ok bool)
	// Cell returns the first result as text, or "" if there is none.
	Cell(r *Record) string
	// Blind returns why the expression cannot be applied to the value of a record, or "".
	Blind(r *Record) string
}

// CellText returns a result of an expression as text, with strings unquoted.
func CellText(value any) string {
	if text, is := value.(string); is {
		return text
	}
	text, err := gojq.Marshal(value)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// Skipped describes the records that did not match the filters of a tail.
type Skipped struct {
	Count      int64
	Undecided  int64    // of these, the records that a filter could not examine
	KeptUnread int64    // further records that passed, although a filter has not seen all of their content
	Sample     []Record // the first ones; it only grows, so copies may share it

	// HasUnparsed is true if some values could not match and were not parsed. A filter might have failed on them, too.
	HasUnparsed bool
}

func (s *Skipped) add(r *Record) {
	const sampleSize, largest = 200, 16 << 10
	s.Count++
	if len(s.Sample) < sampleSize && r.Held() <= largest {
		s.Sample = append(s.Sample, *r)
	}
}

// String describes a search without a match.
func (s Skipped) String() string { return "no match in " + human.Plural(int(s.Count), "record") }

// Unexamined returns a sentence about the records that a filter could not examine, or "" if none is known.
func (s Skipped) Unexamined() string {
	if s.Undecided == 0 {
		return ""
	}
	count := human.Plural(int(s.Undecided), "record")
	if s.HasUnparsed {
		count = "at least " + count
	}
	return "left out " + count + " that the filter could not examine"
}

// selector applies the filters of a tail, and reports what they cannot decide.
type selector struct {
	filters  Filters // nil for none
	tested   int
	report   func(problem string)
	reported []int // kinds of doubts
	skipped  Skipped

	overLimit  int // records on which a filter has recently exceeded a limit
	sinceLimit int // records after the last of these
}

// newSelector returns a selector, and reports how it reads ambiguous filters. filters may be nil.
func newSelector(filters Filters, report func(problem string)) *selector {
	if filters == nil || filters.Len() == 0 {
		return &selector{report: report}
	}
	for _, note := range filters.Notes() {
		report(note)
	}
	return &selector{filters: filters, report: report}
}

// selects reports whether a record passes all filters.
func (s *selector) selects(r *Record) bool {
	s.tested++
	return s.filters == nil || s.accept(r, examine(s.filters, r, s.tested-1))
}

// Each record over a limit can take a second, so a tail gives up after a few. It forgets those that are rare.
const maxOverLimit, forgetLimitsAfter = 3, 1000

var errEndlessFilter = fmt.Errorf("stopped: the filter needed too much time or memory for %d records; check it for an endless loop",
	maxOverLimit)

// check returns an error if the tail must give up.
func (s *selector) check() error {
	if s.overLimit >= maxOverLimit {
		return errEndlessFilter
	}
	return nil
}

// accept counts a record and reports its doubt. It returns whether the record passes.
func (s *selector) accept(r *Record, v Verdict) bool {
	if s.sinceLimit++; v.IsOverLimit {
		s.overLimit, s.sinceLimit = s.overLimit+1, 0
	} else if s.sinceLimit == forgetLimitsAfter {
		s.overLimit = 0
	}

	if v.Result == NotExamined && !slices.Contains(s.reported, v.Doubt.Kind) {
		s.reported = append(s.reported, v.Doubt.Kind)
		s.report(s.filters.Explain(r, v.Doubt))
	}
	if !v.Passes() {
		s.skipped.add(r)
		s.skipped.HasUnparsed = s.skipped.HasUnparsed || v.IsUnparsed
		if v.Result == NotExamined {
			s.skipped.Undecided++
		}
	} else if v.Doubt.IsUnread {
		s.skipped.KeptUnread++
	}
	return v.Passes()
}

// parsedFirst is the number of records that are parsed even if they cannot match. They reveal a filter that does not fit the topic.
const parsedFirst = 1000

// examine returns the verdict for a record. Its index among all records of the tail decides whether it is parsed, so that the result
// does not depend on the number of workers.
func examine(filters Filters, r *Record, index int) Verdict {
	if filters == nil {
		return Verdict{Result: Match}
	}
	return filters.Examine(r, index >= parsedFirst)
}
