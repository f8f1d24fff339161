package cli

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"kdrill/admin/listing"
	"kdrill/internal/glob"
	"kdrill/internal/human"
	"kdrill/internal/plain"
	"kdrill/internal/query"
	"kdrill/internal/tabular"
)

// Patterns are the names and patterns that select the rows of a list. Without any, all rows are selected.
type Patterns struct {
	Names       []string // the words that are no patterns
	HasWildcard bool

	list glob.List
}

// NewPatterns compiles the words for topics or groups. isName reports whether a word is the name of a row although it has a wildcard, such
// as the group job[1]. It may be nil.
func NewPatterns(kind string, words []string, isName func(string) bool) (p Patterns, err error) {
	if isName == nil {
		isName = func(string) bool { return false }
	}
	if err := refuseForeign(kind, words, glob.HasWildcard, isName); err != nil {
		return p, err
	}

	words = slices.Clone(words)
	for i, word := range words {
		switch {
		case !glob.HasWildcard(word):
			p.Names = append(p.Names, word)
		case isName(word):
			p.Names, words[i] = append(p.Names, word), glob.Quote(word)
		default:
			p.HasWildcard = true
		}
	}
	if p.list, err = glob.Compile(words...); err != nil {
		return p, Usage(err)
	}
	return p, nil
}

// IsEmpty reports whether there are neither names nor patterns.
func (p Patterns) IsEmpty() bool { return len(p.Names) == 0 && !p.HasWildcard }

// Match reports whether a name is selected.
func (p Patterns) Match(name string) bool { return p.IsEmpty() || p.list.Match(name) }

// PatternArgs checks the arguments of the list of a noun. It refuses words that were meant as a command or an address, as in topics
// delete orders, which would otherwise end like a success.
func PatternArgs(noun string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if i := slices.IndexFunc(args, regexp.MustCompile(`^[\w.-]+:\d{4,5}(,|$)`).MatchString); i >= 0 {
			return ExtraWord(c, args[i])
		}
		if len(args) > 0 && c.Parent() == c.Root() {
			verb, _, _ := c.Root().Find([]string{noun, args[0]})
			if verb.Name() != noun || args[0] == "list" || args[0] == "ls" {
				return ExtraWord(c, args[0])
			}
		}
		if _, err := glob.Compile(args...); err != nil {
			return Usage(err)
		}
		return nil
	}
}

// Selection filters and prints a list whose columns the console has, too. The first column has the names.
type Selection[T any] struct {
	Shown  tabular.Fields[T]
	Others tabular.Fields[T] // they are shown if the filter or the order compares them

	filters  []string
	queries  []query.Query // a row must pass all of them
	sortedBy *tabular.Field[T]
}

// FilterHelp explains --filter, after a sentence about the columns of a list.
const FilterHelp = `Join comparisons with "and" (or only a space) and "or", and negate one with ! or "not". ` +
	`A text compares with = or !=, and may be a pattern. ` +
	`A word without an operator is a regular expression for the name, which ignores case.`

// Define adds --filter and the flags of [OfferList] to a command.
func (s *Selection[T]) Define(c *cobra.Command, examples string) {
	c.Flags().Var(NewListFlag(&s.filters), "filter", "list only the rows that match a filter, such as "+examples+"; may be repeated")
	OfferList(c, NameOutput)
	c.PreRunE = func(*cobra.Command, []string) error {
		if order, _ := c.Flags().GetString(sortFlag); order != "" {
			column, _, err := parseSort(order, s.fields().Columns())
			if err != nil {
				return err
			}
			s.sortedBy = s.fields()[column]
		}
		for _, filter := range s.filters {
			q, err := query.Parse(filter, s.fields().Columns())
			if problem, isWrong := errors.AsType[*query.Error](err); isWrong {
				return pointAt(filter, problem)
			}
			s.queries = append(s.queries, q)
		}
		return nil
	}
}

// pointAt returns an error that repeats a filter, with a mark below the place of its problem.
func pointAt(filter string, problem *query.Error) error {
	indent := strings.Repeat(" ", utf8.RuneCountInString(plain.Line(filter[:problem.At])))
	return Usagef("--filter: %s\n  %s\n  %s^", plain.Line(problem.Problem), plain.Line(filter), indent)
}

func (s *Selection[T]) fields() tabular.Fields[T] { return slices.Concat(s.Shown, s.Others) }

// IsFiltered reports whether the command line has a filter.
func (s *Selection[T]) IsFiltered() bool { return len(s.filters) > 0 }

// NeedsFigures reports whether the output, the filter or the order needs more than the names.
func (s *Selection[T]) NeedsFigures(w *Streams) bool {
	return w.Output != NameOutput || s.IsFiltered() || s.sortedBy != nil
}

// Compares reports whether the filter or the order needs one of some columns.
func (s *Selection[T]) Compares(fields ...*tabular.Field[T]) bool {
	return slices.ContainsFunc(fields, func(f *tabular.Field[T]) bool {
		column := slices.Index(s.fields(), f)
		return f == s.sortedBy || slices.ContainsFunc(s.queries, func(q query.Query) bool { return q.Compares(column) })
	})
}

// Match evaluates the filter for a row.
func (s *Selection[T]) Match(row *T) query.Result {
	result, cells := query.True, s.fields().Cells(row)
	for _, q := range s.queries {
		result = min(result, q.Match(cells, nil))
	}
	return result
}

// Filter returns the rows that match, and an omission for those that lack a value of the filter.
func (s *Selection[T]) Filter(all []*T) (matches []*T, undecided []listing.Omission) {
	if !s.IsFiltered() {
		return all, nil
	}
	var unknown []string
	for _, row := range all {
		switch s.Match(row) {
		case query.True:
			matches = append(matches, row)
		case query.Unknown:
			unknown = append(unknown, s.Shown[0].Cell(row).Text)
		}
	}
	if len(unknown) > 0 {
		undecided = []listing.Omission{{Subject: "filter", Reason: "a value of --filter is unknown for " + human.Some(unknown, 3)}}
	}
	return matches, undecided
}

// Print prints the rows in the chosen format. last are further columns.
func (s *Selection[T]) Print(w *Streams, rows []*T, asJSON func(*T) any, last ...*tabular.Field[T]) error {
	compared := slices.DeleteFunc(slices.Clone(s.Others), func(f *tabular.Field[T]) bool { return !s.Compares(f) })
	values := make([]T, len(rows))
	for i, row := range rows {
		values[i] = *row
	}
	return PrintRows(w, slices.Concat(s.Shown, compared, last), values, func(sorted []T) error {
		all := make([]any, len(sorted))
		for i := range sorted {
			all[i] = asJSON(&sorted[i])
		}
		return w.PrintJSON(all)
	})
}
