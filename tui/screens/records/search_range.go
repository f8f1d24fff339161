package records

import (
	"strings"
	"time"

	"kdrill/themes"
	"kdrill/tui/contract"
	"kdrill/tui/widgets/ui"
)

// Range implements contract.Ranged.
func (s *Screen) Range() (since, until string) { return s.filter.since, s.filter.until }

// SetRange implements contract.Ranged. The range applies when the user starts the search.
func (s *Screen) SetRange(since, until string) error {
	return s.filter.setRange(since, until, s.data.Local(s.data.Now))
}

// describeRange returns the limits of a scope, each with a gap after it.
func describeRange(d contract.Data, scope contract.Scope) (line ui.Line) {
	add := func(label string, at time.Time) {
		if !at.IsZero() {
			moment := strings.TrimSuffix(d.Moment(at.Truncate(time.Second)), ".000")
			line = line.Dim(label).Add(themes.Accent, moment).Gap(2)
		}
	}
	add("since ", scope.Since)
	add("until ", scope.Until)
	return line
}
