package cli

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"kdrill/admin/listing"
	"kdrill/internal/document"
	"kdrill/internal/human"
	"kdrill/tui/widgets/ui"
)

// Patterns are names, or patterns with *, ? and [a-z].
type Patterns []string

// Match reports whether a name is selected. Without patterns, each one is.
func (all Patterns) Match(name string) bool {
	return len(all) == 0 || slices.ContainsFunc(all, func(pattern string) bool {
		// Groups may have slashes, which no wildcard of path.Match matches.
		isMatch, _ := path.Match(strings.ReplaceAll(pattern, "/", "\x00"), strings.ReplaceAll(name, "/", "\x00"))
		return isMatch || pattern == name
	})
}

// Names returns the words that have no wildcard.
func (all Patterns) Names() []string {
	return slices.DeleteFunc(slices.Clone(all), func(word string) bool { return strings.ContainsAny(word, "*?[") })
}

// Check returns an error for a malformed pattern.
func (all Patterns) Check() error {
	for _, word := range all {
		if _, err := path.Match(word, ""); err != nil {
			return Usagef("%q is neither a name nor a pattern such as 'shop.*'", word)
		}
	}
	return nil
}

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
		return Patterns(args).Check()
	}
}

// Selection filters and prints a list whose columns the console has, too. The first column has the names.
type Selection[T any] struct {
	Shown  ui.Fields[T]
	Others ui.Fields[T] // they are shown if the filter compares them

	filter string
	table  ui.Table
}

// Define adds --filter and -o name to a command.
func (s *Selection[T]) Define(c *cobra.Command, examples string) {
	c.Flags().StringVar(&s.filter, "filter", "", "list only the rows that match a filter, such as "+examples)
	OfferNames(c)
	c.PreRunE = func(*cobra.Command, []string) error {
		s.table = slices.Concat(s.Shown, s.Others).NewTable()
		if s.table.SetFilter(s.filter); s.table.FilterProblem() != "" {
			return Usagef("--filter %q: %s", s.filter, strings.TrimSuffix(s.table.FilterProblem(), ": searching for this text"))
		}
		return nil
	}
}

// IsFiltered reports whether the command line has a filter.
func (s *Selection[T]) IsFiltered() bool { return s.filter != "" }

// Compares reports whether the filter needs one of some columns.
func (s *Selection[T]) Compares(fields ...*ui.Field[T]) bool {
	all := slices.Concat(s.Shown, s.Others)
	return slices.ContainsFunc(fields, func(f *ui.Field[T]) bool { return s.table.Compares(slices.Index(all, f)) })
}

// Filter returns the rows that match, and an omission for those that lack a figure of the filter.
func (s *Selection[T]) Filter(all []*T) (matches []*T, undecided []listing.Omission) {
	if !s.IsFiltered() {
		return all, nil
	}
	fields, rows, byName := slices.Concat(s.Shown, s.Others), make([]ui.Row, len(all)), map[string]*T{}
	for i, row := range all {
		cells := fields.Cells(row)
		rows[i], byName[cells[0].Text] = ui.Row{ID: cells[0].Text, Cells: cells}, row
	}
	s.table.SetRows(rows, time.Time{}, 0)
	for name := range s.table.Shown() {
		matches = append(matches, byName[name])
	}
	if names := s.table.Undecided(); len(names) > 0 {
		undecided = []listing.Omission{{Subject: "filter", Reason: "a figure of --filter is unknown for " + human.Some(names, 3)}}
	}
	return matches, undecided
}

// Print prints the rows in the chosen format. last are further columns.
func (s *Selection[T]) Print(w *Streams, rows []*T, asJSON func(*T) any, last ...*ui.Field[T]) error {
	if w.Output == "json" {
		all := make([]any, len(rows))
		for i, row := range rows {
			all[i] = asJSON(row)
		}
		return w.PrintJSON(all)
	}
	compared := slices.DeleteFunc(slices.Clone(s.Others), func(f *ui.Field[T]) bool { return !s.Compares(f) })
	fields := slices.Concat(s.Shown, compared, last)
	table := document.NewTable(fields.Columns()...)
	for _, row := range rows {
		var texts []any
		for _, cell := range fields.Cells(row) {
			texts = append(texts, cell.Text)
		}
		table.Add(texts...)
	}
	PrintNamed(w, table)
	return nil
}
