package records

import (
	"slices"
	"strings"
	"time"

	"kdrill/admin/records"
	"kdrill/admin/records/filter"
	"kdrill/internal/human"
	"kdrill/tui/screens/records/session"
)

// filterBar has the filter and the range of time as the user has typed them. A search copies them into its session.
type filterBar struct {
	text       string
	parsed     filter.List // of the last text without an error
	problem    string      // what is wrong with the text
	correction string      // the likely filter, after a search without a match

	restored string // the filter of the last time, empty after the user has changed it
	stored   string // the filter of the layout, which a filter in the screen's name does not replace

	since, until string // each search reads them again, because "10m" means ten minutes before it
	detour       detour
}

// detour is a start that the screen has chosen, to show the records around a match.
type detour struct {
	to   time.Time
	from records.Start // the user's choice
}

// set takes a text, and reports whether it is a filter.
func (b *filterBar) set(text string) bool {
	if text != b.text {
		b.text, b.restored = text, ""
	}
	parsed, err := filter.Parse(text)
	if err != nil {
		b.problem = err.Error()
		return false
	}
	b.parsed, b.problem = parsed, ""
	return true
}

func (b *filterBar) setRange(since, until string, now time.Time) error {
	since, until = strings.TrimSpace(since), strings.TrimSpace(until)
	_, _, err := human.ParseRange(since, until, now)
	if err == nil {
		b.since, b.until = since, until
	}
	return err
}

func (b *filterBar) hasRange() bool { return b.since != "" || b.until != "" }

func (b *filterBar) parseRange(now time.Time) (since, until time.Time) {
	since, until, _ = human.ParseRange(b.since, b.until, now) // setRange has checked them
	return since, until
}

// chosenStart returns the start that the user has chosen, given the start of the session.
func (b *filterBar) chosenStart(start records.Start) records.Start {
	if start.Kind == records.StartTime && !b.detour.to.IsZero() && start.Time.Equal(b.detour.to) {
		return b.detour.from
	}
	if start.Kind == records.StartEnd { // the end has moved, so the records on the screen would be left out
		return session.LastOnes(100)
	}
	return start
}

func (b *filterBar) matchesQuickly(r *records.Record) bool {
	return !slices.ContainsFunc(b.parsed, func(f filter.Filter) bool { return f.Quick() && !f.Match(r) })
}

// skipsLost reports whether the search has an expression. Those may be slow, so they run only in a tail, which cannot read lost records.
func (b *filterBar) skipsLost(searched string) bool {
	return b.text == searched && slices.ContainsFunc(b.parsed, func(f filter.Filter) bool { return !f.Quick() })
}

// hides reports whether a record is a probe that the list leaves out. Probes stay in the window, so that their count is exact. A search
// lists all that match, as "kdrill tail" does.
func (b *filterBar) hides(r *records.Record) bool { return b.text == "" && r.IsProbe() }

// withoutProbes returns the records that decide the columns of the list.
func (b *filterBar) withoutProbes(list []records.Record) []records.Record {
	isHidden := func(r records.Record) bool { return b.hides(&r) }
	if !slices.ContainsFunc(list, isHidden) {
		return list
	}
	return slices.DeleteFunc(slices.Clone(list), isHidden)
}

// reminder explains a restored filter until the user changes it. Otherwise, a topic could seem to be empty.
func (b *filterBar) reminder() string {
	if b.restored == "" {
		return ""
	}
	return "This filter is from last time. Press esc to show all records."
}
